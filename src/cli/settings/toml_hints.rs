//! Explains common mistakes in lines of a settings file that are not valid TOML.

use toml::de::DeTable;

use super::address::QUOTES;

/// Returns what is wrong with the line, and what to write instead. Returns `None` if the line is valid, or its
/// meaning is unclear.
pub(super) fn explain_line(line: &str) -> Option<String> {
    let line = line.trim_matches([' ', '\t']);
    if DeTable::parse(line).is_ok() {
        return None;
    }
    if line.starts_with(['{', '}']) {
        return Some(
            "this is JSON: write [node], and below it listen = \"127.0.0.1:9001\"".to_owned(),
        );
    }
    if line.starts_with("```") {
        return Some("this line was copied with the settings: remove it".to_owned());
    }
    if line.starts_with("//") || line.starts_with(';') {
        return Some("a comment begins with #".to_owned());
    }
    let is_curly = |c: char| !c.is_ascii() && QUOTES.contains(&c);
    let has_curly = line.contains(is_curly);
    if !has_curly && let Some(c) = outside_quotes(line).find(|c| is_invisible_space(*c)) {
        let what = if c == '\u{a0}' {
            "a no-break space"
        } else {
            "an invisible character"
        };
        let code = u32::from(c);
        return Some(format!(
            "there is {what} (U+{code:04X}): replace it with a plain space"
        ));
    }
    let (why, corrected) = correct_line(line)?;
    let why = if has_curly {
        "these are not plain quotes"
    } else {
        why
    };
    DeTable::parse(&corrected).ok()?;
    Some(format!("{why}: write {corrected}"))
}

/// Returns the mistake and the corrected line.
fn correct_line(line: &str) -> Option<(&'static str, String)> {
    if let Some(table) = line.strip_prefix('[') {
        return Some((
            "a table's name stands in brackets",
            format!("[{}]", table.trim_end_matches(']').trim()),
        ));
    }
    let separator = outside_quotes(line).find(|c| matches!(c, '=' | ':'));
    let (key, value) = match separator {
        Some(separator) => line.split_once(separator)?,
        None => line.split_once([' ', '\t'])?,
    };
    let key = key.trim().trim_matches(QUOTES);
    let is_of_key = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    if key.is_empty() || !key.chars().all(is_of_key) {
        return None;
    }
    let value = value.trim();
    if value.is_empty() {
        let is_yaml = separator == Some(':');
        return is_yaml.then(|| ("a table's name stands in brackets", format!("[{key}]")));
    }
    let without_comma = value.trim_end_matches([',', ';']).trim_end();
    let bare = without_comma.trim_matches(QUOTES);
    let quotes = without_comma.chars().filter(|c| QUOTES.contains(c)).count();
    let why = if separator != Some('=') {
        "put = between a key and its value"
    } else if quotes % 2 == 1 {
        "a quotation mark is missing"
    } else if without_comma != value {
        "remove the comma at the end"
    } else {
        "put quotes around it"
    };
    let value = match bare.to_ascii_lowercase().as_str() {
        _ if without_comma.starts_with('[') => without_comma.to_owned(),
        "true" | "yes" | "on" if quotes == 0 => "true".to_owned(),
        "false" | "no" | "off" if quotes == 0 => "false".to_owned(),
        number if quotes == 0 && number.bytes().all(|byte| byte.is_ascii_digit()) => {
            number.to_owned()
        }
        _ => format!("\"{bare}\""),
    };
    let why = if value == "true" || value == "false" {
        "it is true or false"
    } else {
        why
    };
    Some((why, format!("{key} = {value}")))
}

/// Returns the characters of the line that are not inside `"…"` or `'…'`.
fn outside_quotes(line: &str) -> impl Iterator<Item = char> {
    let mut open = None;
    line.chars().filter(move |c| match open {
        Some(quote) => {
            if *c == quote {
                open = None;
            }
            false
        }
        None => {
            if matches!(c, '"' | '\'') {
                open = Some(*c);
            }
            open.is_none()
        }
    })
}

/// Returns whether the character looks like a space or is invisible, but is not white space in TOML.
fn is_invisible_space(c: char) -> bool {
    (c.is_whitespace() && !c.is_ascii())
        || matches!(
            c,
            '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}'
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_toml_line_gets_a_hint_how_to_correct_it() {
        for (line, told) in [
            ("name = n1", "put quotes around it: write name = \"n1\""),
            (
                "name = “n1”",
                "these are not plain quotes: write name = \"n1\"",
            ),
            (
                "name =\u{a0}\"n1\"",
                "there is a no-break space (U+00A0): replace it with a plain space",
            ),
            (
                "\u{200b}name = \"n1\"",
                "there is an invisible character (U+200B): replace it with a plain space",
            ),
            (
                "name = \"n1",
                "a quotation mark is missing: write name = \"n1\"",
            ),
            (
                "name = n1\"",
                "a quotation mark is missing: write name = \"n1\"",
            ),
            (
                "name: n1",
                "put = between a key and its value: write name = \"n1\"",
            ),
            (
                "\"name\": \"n1\",",
                "put = between a key and its value: write name = \"n1\"",
            ),
            (
                "name n1",
                "put = between a key and its value: write name = \"n1\"",
            ),
            (
                "rate: 5",
                "put = between a key and its value: write rate = 5",
            ),
            (
                "name = \"n1\",",
                "remove the comma at the end: write name = \"n1\"",
            ),
            ("no-web = True", "it is true or false: write no-web = true"),
            ("[node", "a table's name stands in brackets: write [node]"),
            ("node:", "a table's name stands in brackets: write [node]"),
            (
                "{",
                "this is JSON: write [node], and below it listen = \"127.0.0.1:9001\"",
            ),
            ("// mine", "a comment begins with #"),
            (
                "```toml",
                "this line was copied with the settings: remove it",
            ),
        ] {
            assert_eq!(explain_line(line).as_deref(), Some(told), "{line}");
        }
        for plain in [
            "",
            "[node]",
            "name = \"n1\"",
            "name = \"a\u{a0}b\"",
            "name =",
            "= 5",
        ] {
            assert_eq!(explain_line(plain), None, "{plain}");
        }
    }
}
