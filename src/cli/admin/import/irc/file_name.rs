//! Tells from the name of a log whether it holds a channel, and which.

use std::path::Path;

/// Dates that people add to the names of logs, longest first. `0` stands for any digit.
const DATE_PATTERNS: [&str; 3] = ["0000-00-00", "00000000", "0000-00"];

#[derive(Debug, PartialEq)]
pub(super) enum LogKind {
    /// The name is in lower case, and lacks the first `#`.
    Channel(String),
    /// WeeChat's log of a private query, a server, or WeeChat itself.
    OtherBuffer,
    /// irssi's log of a private query or a server, or a log that somebody has renamed.
    Unknown,
}

impl LogKind {
    pub(super) fn of(path: &Path) -> LogKind {
        let name = lower_case_name(path);
        if let Some((buffer, _)) = name.rsplit_once(".weechatlog") {
            let channel = buffer
                .strip_prefix('#')
                .or_else(|| Some(buffer.split_once(".#")?.1));
            return channel.map_or(LogKind::OtherBuffer, |name| {
                LogKind::Channel(name.to_owned())
            });
        }
        let stem = name
            .rsplit_once(".log")
            .map_or(name.as_str(), |(stem, _)| stem);
        let target = match without_date(stem.trim_end_matches(".gz")) {
            "" => path.parent().map(lower_case_name).unwrap_or_default(),
            target => target.to_owned(),
        };
        let channel = target.strip_prefix('#');
        channel.map_or(LogKind::Unknown, |name| LogKind::Channel(name.to_owned()))
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_with_a_channel_count_as_channels() {
        let channel = |name: &str| LogKind::Channel(name.to_owned());
        for (path, expected) in [
            ("irclogs/libera/#Ops.log", channel("ops")),
            ("#ops.log.2.gz", channel("ops")),
            ("#ops.2021-01-05.log", channel("ops")),
            ("#ops/2021-01-05.log", channel("ops")),
            ("#camp-2019.log", channel("camp-2019")),
            ("irc.libera.#node.js.weechatlog.1.gz", channel("node.js")),
            ("irc.libera.##chat.weechatlog", channel("#chat")),
            ("irc.libera.kim.weechatlog", LogKind::OtherBuffer),
            ("irc.server.libera.weechatlog", LogKind::OtherBuffer),
            ("#ops/kim.log", LogKind::Unknown),
        ] {
            assert_eq!(LogKind::of(Path::new(path)), expected, "{path}");
        }
    }
}
