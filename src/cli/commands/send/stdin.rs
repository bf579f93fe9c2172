//! Reads the standard input of `chat send`: text in any encoding.

use std::io::Read;

use chat_common::text_file::{self, DecodeError};
use encoding_rs::{Encoding, UTF_8};

use crate::cli::process::exit_error::{ExitError, failure};

/// Maximum number of bytes read from standard input. This is enough for 100 messages of the maximum length, 4,000
/// letters each.
const BYTES_MAX: u64 = 400_000;

/// Reads all of standard input. `encoding` is the encoding that the user named, if any.
///
/// # Errors
/// When the input cannot be read, is too long, or has an unknown encoding.
pub(crate) fn read(encoding: Option<&'static Encoding>) -> Result<String, ExitError> {
    decode(&read_bytes(BYTES_MAX)?, encoding, locale_encoding()).map_err(failure)
}

/// Reads all of standard input as UTF-8 or UTF-16, for a command that has no option for the encoding.
///
/// # Errors
/// As [`read`].
pub(crate) fn read_unicode(bytes_max: u64) -> Result<String, ExitError> {
    let bytes = read_bytes(bytes_max)?;
    text_file::decode(&bytes).map_err(|error| {
        let advice = "Convert it first with iconv -f ENCODING -t utf-8";
        failure(format!("{}. {advice}", encoding_error(&error)))
    })
}

fn read_bytes(bytes_max: u64) -> Result<Vec<u8>, ExitError> {
    let mut bytes = Vec::new();
    let mut input = std::io::stdin().take(bytes_max + 1);
    let read = input.read_to_end(&mut bytes);
    read.map_err(|error| failure(format!("standard input cannot be read: {error}")))?;
    if bytes.len() as u64 > bytes_max {
        return Err(failure(format!(
            "standard input has more than {bytes_max} bytes: nothing was sent; attach it as a file"
        )));
    }
    Ok(bytes)
}

/// Decodes the bytes with the encoding from `--encoding`. Without that option, decodes them as UTF-8 if they are valid,
/// and otherwise with the locale's encoding. A byte order mark overrides all of these.
fn decode(
    bytes: &[u8],
    named: Option<&'static Encoding>,
    of_locale: Option<&'static Encoding>,
) -> Result<String, String> {
    if let Some(encoding) = named {
        return decode_as(bytes, encoding).ok_or_else(|| {
            format!(
                "standard input is not {}: nothing was sent",
                encoding.name()
            )
        });
    }
    text_file::decode(bytes).or_else(|error| {
        let (text, advice) = match error {
            DecodeError::Malformed { .. } => {
                let text = of_locale.and_then(|encoding| decode_as(bytes, encoding));
                (text, "Name its encoding, such as --encoding windows-1252")
            }
            DecodeError::UnmarkedUtf16 => (None, "Add --encoding utf-16le or utf-16be"),
            DecodeError::Utf32 => (None, "Convert it first with iconv -f utf-32 -t utf-8"),
        };
        text.ok_or_else(|| format!("{}. {advice}", encoding_error(&error)))
    })
}

fn decode_as(bytes: &[u8], encoding: &'static Encoding) -> Option<String> {
    let (text, _, is_malformed) = encoding.decode(bytes);
    (!is_malformed).then(|| text.into_owned())
}

fn encoding_error(error: &DecodeError) -> String {
    let cause = match error {
        DecodeError::Malformed { line, encoding } => format!("is not {encoding} in line {line}"),
        DecodeError::UnmarkedUtf16 => "looks like UTF-16 without a byte order mark".to_owned(),
        DecodeError::Utf32 => "is in UTF-32".to_owned(),
    };
    format!("standard input {cause}: nothing was sent")
}

/// Returns the encoding that the locale names (`de_DE.ISO-8859-1`), if it is not UTF-8.
fn locale_encoding() -> Option<&'static Encoding> {
    let variables = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter();
    let mut set = variables.filter_map(|name| std::env::var(name).ok());
    parse_locale(&set.find(|value| !value.is_empty())?)
}

fn parse_locale(locale: &str) -> Option<&'static Encoding> {
    let (_, charset) = locale.split_once('.')?;
    let charset = charset.split('@').next()?.to_ascii_lowercase();
    // `for_label` knows `euc-jp` and `koi8-r`, but locales write `eucJP` and `KOI8R`.
    let usual = charset.replace("euc", "euc-").replace("koi8", "koi8-");
    let usual = usual.replace("--", "-");
    let encoding = Encoding::for_label(charset.as_bytes())
        .or_else(|| Encoding::for_label(usual.as_bytes()))?;
    (encoding != UTF_8).then_some(encoding)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::settings::value_parsers::parse_encoding;

    #[test]
    fn utf16_input_needs_a_byte_order_mark_or_the_encoding_option() {
        let utf16 =
            |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
        let latin = parse_encoding("latin1").ok();
        let marked = utf16("\u{feff}Köln");
        for bytes in ["Köln".as_bytes(), "\u{feff}Köln".as_bytes(), &marked] {
            assert_eq!(decode(bytes, None, latin).unwrap(), "Köln");
        }
        assert_eq!(decode(&marked, latin, None).unwrap(), "Köln");
        assert!(decode(&marked[..5], None, latin).is_err());
        let refused = decode(&utf16("Köln"), None, latin).unwrap_err();
        assert!(refused.contains("--encoding utf-16le"), "{refused}");
        let named = parse_encoding("utf-16le").ok();
        assert_eq!(decode(&utf16("Köln"), named, None).unwrap(), "Köln");
    }

    #[test]
    fn other_encodings_need_a_matching_locale_or_the_encoding_option() {
        let bytes = b"up\nK\xf6ln";
        assert_eq!(
            decode(bytes, None, parse_locale("de_DE.ISO-8859-1")).unwrap(),
            "up\nKöln"
        );
        assert_eq!(
            decode(bytes, parse_encoding("latin1").ok(), None).unwrap(),
            "up\nKöln"
        );
        let refused = decode(bytes, None, parse_locale("de_DE.UTF-8")).unwrap_err();
        for word in ["is not UTF-8 in line 2", "--encoding"] {
            assert!(refused.contains(word), "{refused}");
        }
        let refused = decode(bytes, parse_encoding("utf-8").ok(), None).unwrap_err();
        assert!(refused.contains("is not UTF-8"), "{refused}");
        assert!(parse_encoding("no-such").is_err());
    }

    #[test]
    fn locale_names_of_the_c_library_give_the_right_text_encoding() {
        for (locale, name) in [
            ("ja_JP.eucJP", Some("EUC-JP")),
            ("ru_RU.KOI8-R", Some("KOI8-R")),
            ("ja_JP.SJIS", Some("Shift_JIS")),
            ("de_DE.iso885915@euro", Some("ISO-8859-15")),
            ("de_DE", None),
            ("C", None),
            ("en_US.utf8", None),
        ] {
            assert_eq!(parse_locale(locale).map(Encoding::name), name, "{locale}");
        }
    }
}
