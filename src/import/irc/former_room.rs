//! The room that version 0.2.0 made of a log's name. It is part of the ids of the messages that this version imported.

use std::path::Path;

/// Longest first. `0` stands for any digit.
const DATE_PATTERNS: [&str; 3] = ["0000-00-00", "00000000", "0000-00"];

/// Returns `None` if that version left the file out.
pub(super) fn former_room(path: &Path) -> Option<String> {
    let name = lower_case_name(path);
    if let Some((buffer, _)) = name.rsplit_once(".weechatlog") {
        let channel = buffer
            .strip_prefix('#')
            .or_else(|| Some(buffer.split_once(".#")?.1));
        return channel.map(str::to_owned);
    }
    let stem = name
        .rsplit_once(".log")
        .map_or(name.as_str(), |(stem, _)| stem);
    let target = match without_date(stem.trim_end_matches(".gz")) {
        "" => path.parent().map(lower_case_name).unwrap_or_default(),
        target => target.to_owned(),
    };
    target.strip_prefix('#').map(str::to_owned)
}

fn lower_case_name(path: &Path) -> String {
    path.file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .to_lowercase()
}

fn without_date(stem: &str) -> &str {
    let strip = |pattern: &&str| {
        let (before, end) = stem.split_at_checked(stem.len().checked_sub(pattern.len())?)?;
        let shape = end.replace(|c: char| c.is_ascii_digit(), "0");
        (shape == *pattern).then(|| before.strip_suffix(['.', '-', '_']).unwrap_or(before))
    };
    DATE_PATTERNS.iter().find_map(strip).unwrap_or(stem)
}
