//! Repairs the characters at which a JSON parser would reject a whole document.

/// The length of an escape such as `\u00e9`, in bytes.
const ESCAPE_BYTES: usize = 6;

/// Returns JSON text in which U+FFFD replaces invalid UTF-8, and each escape of half a surrogate pair. JavaScript writes
/// such an escape when it has cut a string within an emoji.
pub fn repair(json: &[u8]) -> String {
    let mut text = String::from_utf8_lossy(json).into_owned();
    let mut at = 0;
    while let Some(distance) = text.bytes().skip(at).position(|byte| byte == b'\\') {
        at += distance;
        match (code_unit(&text, at), code_unit(&text, at + ESCAPE_BYTES)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => at += 2 * ESCAPE_BYTES,
            (Some(0xd800..=0xdfff), _) => text.replace_range(at..at + ESCAPE_BYTES, r"\ufffd"),
            // The escaped character may be another backslash.
            _ => at += 2,
        }
    }
    text
}

/// Returns the UTF-16 code unit of the escape that begins at this byte.
fn code_unit(text: &str, at: usize) -> Option<u16> {
    let digits = text.get(at..at + ESCAPE_BYTES)?.strip_prefix(r"\u")?;
    u16::from_str_radix(digits, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(json: &[u8]) -> String {
        serde_json::from_str(&repair(json)).unwrap()
    }

    #[test]
    fn half_a_surrogate_pair_is_replaced() {
        assert_eq!(parsed(br#""cut \ud83d""#), "cut \u{fffd}");
        assert_eq!(parsed(br#""\uDE80 cut""#), "\u{fffd} cut");
        assert_eq!(parsed(br#""\ud83d\ud83d\ude80\n""#), "\u{fffd}🚀\n");
    }

    #[test]
    fn invalid_utf8_is_replaced() {
        assert_eq!(parsed(b"\"caf\xe9\""), "caf\u{fffd}");
    }

    #[test]
    fn other_text_stays_as_it_is() {
        for json in [r#""\ud83d\ude80 \u00e9 C:\\ud83d""#, r"\é \u12é \"] {
            assert_eq!(repair(json.as_bytes()), json);
        }
    }
}
