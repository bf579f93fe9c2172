//! Reads the paths that a terminal pastes when the user drags files onto it: quoted, escaped, bare or as `file://`.

use percent_encoding::percent_decode_str;

/// A longer paste is no list of paths. One path has 4,096 bytes at most.
const TEXT_BYTES_MAX: usize = 16 * 1024;

const SCHEME: &str = "file://";

/// Returns the paths if the text consists of nothing else. Each begins with `/` or `~/`.
pub(crate) fn parse(text: &str) -> Option<Vec<String>> {
    let text = Some(text).filter(|text| text.len() <= TEXT_BYTES_MAX)?;
    let mut paths = Vec::new();
    let lines = text.split(['\r', '\n']).map(str::trim_ascii_start);
    for line in lines.filter(|line| !line.is_empty()) {
        paths.extend(parse_line(line)?);
    }
    (!paths.is_empty()).then_some(paths)
}

/// Returns the paths behind `/file`. A single one may be relative, and needs no quotes.
pub(crate) fn parse_typed(text: &str) -> Vec<String> {
    let quoted = || shell_words(text).filter(|words| words.len() == 1);
    let paths = parse(text).or_else(quoted);
    paths.unwrap_or_else(|| vec![text.to_owned()])
}

fn parse_line(line: &str) -> Option<Vec<String>> {
    // An address has no quotes, and an apostrophe in it is a letter.
    let words = if line.starts_with(SCHEME) {
        Some(line.split_ascii_whitespace().map(str::to_owned).collect())
    } else {
        shell_words(line)
    };
    let paths = words.and_then(|words| words.iter().map(|word| path_of(word)).collect());
    paths.or_else(|| Some(vec![path_of(line.trim_ascii_end())?]))
}

fn path_of(word: &str) -> Option<String> {
    let Some(address) = word.strip_prefix(SCHEME) else {
        return (word.starts_with('/') || word.starts_with("~/")).then(|| word.to_owned());
    };
    // Some programs put the name of the machine before the path.
    let path = &address[address.find('/')?..];
    Some(percent_decode_str(path).decode_utf8().ok()?.into_owned())
}

/// Splits a line as a POSIX shell does, without expanding anything. Returns `None` if a quote stays open.
fn shell_words(line: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    let mut chars = line.chars().peekable();
    while let Some(c) = chars.next() {
        match (quote, c) {
            (None, ' ' | '\t') => words.push(std::mem::take(&mut word)),
            (None, '\'' | '"') => quote = Some(c),
            (None, '\\') => word.push(chars.next()?),
            (Some('"'), '\\') => {
                let escaped = chars.next_if(|next| matches!(next, '"' | '\\' | '$' | '`'));
                word.push(escaped.unwrap_or(c));
            }
            (Some(open), _) if open == c => quote = None,
            _ => word.push(c),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    quote.is_none().then_some(words)
}

#[cfg(test)]
mod tests {
    use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// Writes a path in each way in which terminals do.
    fn written(path: &str, way: usize) -> String {
        let escape = |is_special: fn(char) -> bool| -> String {
            let each = path.chars().map(|c| {
                if is_special(c) {
                    format!("\\{c}")
                } else {
                    c.to_string()
                }
            });
            each.collect()
        };
        let encoded = utf8_percent_encode(path, NON_ALPHANUMERIC).to_string();
        match way {
            0 => format!("'{}'", path.replace('\'', r"'\''")),
            1 => format!("\"{}\"", escape(|c| "\"\\$`".contains(c))),
            2 => escape(|c| !c.is_alphanumeric() && c != '/'),
            3 => format!("file://{}", encoded.replace("%2F", "/")),
            _ => format!("file://localhost{}", encoded.replace("%2F", "/")),
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn dragged_paths_are_read_back_however_they_are_written(
            paths in prop::collection::vec(r#"/[a-c/ '"\\$%#()~äß漢😀\u{a0}]{1,12}"#, 1..4),
            way in 0..5usize,
            gap in prop::sample::select(vec![" ", "\n", "\r\n"]),
            end in prop::sample::select(vec!["", " ", "\n"]),
        ) {
            let each: Vec<String> = paths.iter().map(|path| written(path, way)).collect();
            prop_assert_eq!(parse(&(each.join(gap) + end)), Some(paths));
        }

        #[test]
        fn any_text_gives_absolute_paths_or_nothing(text in r#"(file://|[/~'"\\% \n]|\PC){0,20}"#) {
            for path in parse(&text).unwrap_or_default() {
                prop_assert!(path.starts_with('/') || path.starts_with("~/"));
            }
        }
    }

    #[test]
    fn a_bare_path_may_have_spaces_and_words_are_no_paths() {
        for path in ["/tmp/my plan.png", "/tmp/ann's.png", "~/a.png"] {
            assert_eq!(parse(path), Some(vec![path.to_owned()]));
        }
        for text in [
            "",
            " ",
            "see /tmp/a",
            "/tmp/a\nand more",
            "file://",
            "a.png",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
        assert_eq!(parse(&"/a".repeat(TEXT_BYTES_MAX / 2 + 1)), None);
        for typed in ["my plan.png", "'my plan.png'", r"my\ plan.png"] {
            assert_eq!(parse_typed(typed), ["my plan.png"]);
        }
    }
}
