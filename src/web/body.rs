//! Reads the body of a `POST`. The body may be compressed, begin with a byte order mark, or be a form.
//!
//! U+FFFD replaces a character that cannot be decoded, because one flaw in a text must not cost the whole message.

use std::io::Read;
use std::time::Duration;

use axum::body::{Body, to_bytes};
use axum::http::{HeaderMap, StatusCode, header};
use chat_common::json_text;
use chat_protocol::ErrorCode;
use encoding_rs::UTF_8;
use flate2::read::{DeflateDecoder, MultiGzDecoder, ZlibDecoder};
use serde_json::{Map, Value};
use tokio::time::timeout;

use super::http_error::HttpError;

/// The accepted encodings, in the form of `Accept-Encoding`.
const ACCEPTED_ENCODINGS: &str = "gzip, deflate, br";

/// The first bits of a "large window" Brotli stream. The standard (RFC 7932, section 9.1) does not allow such streams,
/// and decoding one could allocate up to a gigabyte.
const LARGE_WINDOW: u8 = 0b001_0001;
const LARGE_WINDOW_MASK: u8 = 0b111_1111;

/// Reads a body of at most `bytes_max` bytes as JSON text, which is not validated yet.
///
/// # Errors
/// When the body takes too long, is too large, or is no text.
pub async fn read(
    bytes_max: usize,
    headers: &HeaderMap,
    body: Body,
    deadline: Duration,
) -> Result<String, HttpError> {
    let bytes = match timeout(deadline, to_bytes(body, bytes_max)).await {
        Ok(Ok(bytes)) => bytes,
        Ok(Err(error)) => return Err(too_long(bytes_max, &format!(" ({error})"))),
        Err(_) => return Err(too_slow()),
    };
    let text = text(bytes_max, headers, bytes.into())?;
    if is_form(headers, &text) {
        form_to_json(&text)
    } else {
        Ok(json_text::repair(text.as_bytes()))
    }
}

/// Returns the text of a body that has arrived, unpacked to at most `bytes_max` bytes.
///
/// # Errors
/// When the body is too large, or is no text.
pub(super) fn text(
    bytes_max: usize,
    headers: &HeaderMap,
    bytes: Vec<u8>,
) -> Result<String, HttpError> {
    let text = decode_text(bytes_max, &decompressed(bytes_max, headers, bytes)?)?;
    if media_type(headers) == "multipart/form-data" && !is_json(&text) {
        let message =
            "multipart forms are not supported: send JSON, or a URL-encoded form (curl -d, not -F)";
        return Err(unsupported(message));
    }
    Ok(text)
}

pub(super) fn is_form(headers: &HeaderMap, text: &str) -> bool {
    // `curl -d` sends this `Content-Type` by default, even for JSON.
    media_type(headers) == "application/x-www-form-urlencoded"
        && !is_json(text)
        && text.contains('=')
}

fn is_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '['])
}

pub(super) fn too_slow() -> HttpError {
    let error = HttpError::new(ErrorCode::BadFrame, "the body took too long to come");
    error.with_status(StatusCode::REQUEST_TIMEOUT)
}

pub(super) fn too_long(bytes_max: usize, why: &str) -> HttpError {
    let message = format!("a body can have {bytes_max} bytes at most{why}");
    HttpError::new(ErrorCode::LineTooLong, message)
}

fn unsupported(message: &str) -> HttpError {
    let error = HttpError::new(ErrorCode::BadFrame, message);
    error.with_status(StatusCode::UNSUPPORTED_MEDIA_TYPE)
}

/// Returns `Content-Type` without its parameters.
fn media_type(headers: &HeaderMap) -> String {
    let value = headers.get(header::CONTENT_TYPE);
    let value = value
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default();
    let kind = value.split(';').next().unwrap_or_default();
    kind.trim().to_ascii_lowercase()
}

fn decompressed(
    bytes_max: usize,
    headers: &HeaderMap,
    bytes: Vec<u8>,
) -> Result<Vec<u8>, HttpError> {
    let lists = headers.get_all(header::CONTENT_ENCODING).iter();
    let codings: Vec<String> = lists
        .flat_map(|list| list.to_str().unwrap_or("unreadable").split(','))
        .map(|coding| coding.trim().to_ascii_lowercase())
        // Some clients send `Content-Encoding: utf-8`, which names a charset and not a compression.
        .filter(|coding| !["", "identity", "utf-8"].contains(&coding.as_str()))
        .collect();
    let packed = bytes.as_slice();
    match codings.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [] => Ok(bytes),
        ["gzip" | "x-gzip"] => decompress(bytes_max, "gzip", MultiGzDecoder::new(packed)),
        // Some programs omit the zlib header that the standard requires.
        ["deflate"] if has_zlib_header(packed) => {
            decompress(bytes_max, "deflate", ZlibDecoder::new(packed))
        }
        ["deflate"] => decompress(bytes_max, "deflate", DeflateDecoder::new(packed)),
        ["br"]
            if packed
                .first()
                .is_some_and(|b| b & LARGE_WINDOW_MASK == LARGE_WINDOW) =>
        {
            Err(encoding_mismatch("br"))
        }
        ["br"] => decompress(
            bytes_max,
            "br",
            brotli_decompressor::Decompressor::new(packed, 0),
        ),
        _ => {
            let message =
                format!("a body is compressed by one of {ACCEPTED_ENCODINGS}, or not at all");
            Err(unsupported(&message).with_header(header::ACCEPT_ENCODING, ACCEPTED_ENCODINGS))
        }
    }
}

/// Returns whether the bytes begin with a zlib header (RFC 1950). The two bytes of this header, read as one number, are
/// a multiple of 31, and the first byte names the compression method.
fn has_zlib_header(bytes: &[u8]) -> bool {
    match bytes {
        [first, second, ..] => {
            first & 0x0f == 8 && u16::from_be_bytes([*first, *second]).is_multiple_of(31)
        }
        _ => false,
    }
}

fn decompress(bytes_max: usize, coding: &str, from: impl Read) -> Result<Vec<u8>, HttpError> {
    let mut plain = Vec::new();
    let one_too_many = bytes_max as u64 + 1;
    let read = from.take(one_too_many).read_to_end(&mut plain);
    read.map_err(|_| encoding_mismatch(coding))?;
    if plain.len() > bytes_max {
        return Err(too_long(bytes_max, " when it is unpacked"));
    }
    Ok(plain)
}

fn encoding_mismatch(coding: &str) -> HttpError {
    let message = format!("the body is not {coding}, as `Content-Encoding` says");
    HttpError::new(ErrorCode::BadFrame, message)
}

/// Returns the text without its byte order mark. Besides UTF-8, it accepts UTF-16 with a byte order mark, which the
/// Windows shell writes.
///
/// # Errors
/// If the bytes are binary data, as when a compressed body lacks its header.
fn decode_text(bytes_max: usize, bytes: &[u8]) -> Result<String, HttpError> {
    let (text, encoding, is_malformed) = UTF_8.decode(bytes);
    if is_malformed && encoding == UTF_8 && bytes.contains(&0) && !bytes.starts_with(b"{") {
        return Err(HttpError::new(
            ErrorCode::NotUtf8,
            "the body is binary data; send text in UTF-8",
        ));
    }
    if is_malformed && text.len() > bytes_max {
        return Err(too_long(bytes_max, " in UTF-8"));
    }
    Ok(text.trim_start_matches('\u{feff}').to_owned())
}

/// Converts a form such as `name=cron&room=ops&text=backup+done` to a JSON object.
fn form_to_json(form: &str) -> Result<String, HttpError> {
    let mut fields = Map::new();
    for (key, value) in form_urlencoded::parse(form.trim_end_matches(['\r', '\n']).as_bytes()) {
        let value = match (&*key, &*value) {
            ("plain", "true" | "1" | "on" | "yes") => Value::Bool(true),
            ("plain", "false" | "0" | "off" | "no" | "") => Value::Bool(false),
            (_, value) => Value::from(value),
        };
        if fields.insert(key.to_string(), value).is_some() {
            let message = format!("the form has \"{key}\" twice");
            return Err(HttpError::new(ErrorCode::BadFrame, message));
        }
    }
    Ok(Value::Object(fields).to_string())
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use axum::response::IntoResponse;
    use chat_protocol::limits::LINE_BYTES_MAX;
    use flate2::Compression;
    use flate2::write::{DeflateEncoder, GzEncoder, ZlibEncoder};

    use super::*;

    const CALL: &str = r#"{"name":"cron","room":"ops","text":"backup done"}"#;

    async fn take(lines: &[(&'static str, &str)], body: Vec<u8>) -> Result<String, StatusCode> {
        let mut headers = HeaderMap::new();
        for (name, value) in lines {
            headers.append(*name, value.parse().unwrap());
        }
        let read = read(
            LINE_BYTES_MAX,
            &headers,
            Body::from(body),
            Duration::from_secs(5),
        )
        .await;
        read.map_err(|error| error.into_response().status())
    }

    fn gzip(text: &[u8]) -> Vec<u8> {
        let mut packer = GzEncoder::new(Vec::new(), Compression::best());
        packer.write_all(text).unwrap();
        packer.finish().unwrap()
    }

    fn brotli(text: &[u8]) -> Vec<u8> {
        let mut packed = Vec::new();
        brotli::BrotliCompress(&mut &*text, &mut packed, &Default::default()).unwrap();
        packed
    }

    #[tokio::test]
    async fn a_compressed_request_body_is_decompressed() {
        let mut zlib = ZlibEncoder::new(Vec::new(), Compression::best());
        zlib.write_all(CALL.as_bytes()).unwrap();
        let mut raw = DeflateEncoder::new(Vec::new(), Compression::best());
        raw.write_all(CALL.as_bytes()).unwrap();
        for (coding, packed) in [
            ("gzip", gzip(CALL.as_bytes())),
            ("X-GZIP", gzip(CALL.as_bytes())),
            ("deflate", zlib.finish().unwrap()),
            ("deflate", raw.finish().unwrap()),
            ("br", brotli(CALL.as_bytes())),
            ("identity", CALL.into()),
            ("UTF-8", CALL.into()),
        ] {
            let read = take(&[("content-encoding", coding)], packed).await;
            assert_eq!(read.as_deref(), Ok(CALL), "{coding}");
        }
    }

    #[tokio::test]
    async fn a_request_body_larger_than_the_limit_is_refused() {
        let zeros = vec![b' '; 30_000_000];
        let exact = vec![b' '; LINE_BYTES_MAX];
        let br = [("content-encoding", "br")];
        let gz = [("content-encoding", "gzip")];
        let too_large = Err(StatusCode::PAYLOAD_TOO_LARGE);
        assert_eq!(take(&gz, gzip(&zeros)).await, too_large);
        assert_eq!(take(&br, brotli(&zeros)).await, too_large);
        assert_eq!(take(&gz, gzip(&exact)).await.unwrap().len(), LINE_BYTES_MAX);
        // A Brotli stream with a window of a gigabyte, which the standard does not allow.
        let wide = vec![LARGE_WINDOW, 30, 0, 0, 0];
        assert_eq!(take(&br, wide).await, Err(StatusCode::BAD_REQUEST));
    }

    #[tokio::test]
    async fn a_request_body_that_contradicts_its_headers_is_refused() {
        let plain = || CALL.as_bytes().to_vec();
        for coding in ["gzip", "deflate", "br"] {
            let read = take(&[("content-encoding", coding)], plain()).await;
            assert_eq!(read, Err(StatusCode::BAD_REQUEST), "{coding}");
        }
        for unknown in ["zstd", "gzip, gzip"] {
            let read = take(&[("content-encoding", unknown)], plain()).await;
            assert_eq!(read, Err(StatusCode::UNSUPPORTED_MEDIA_TYPE), "{unknown}");
        }
        let parts = [("content-type", "multipart/form-data; boundary=x")];
        let read = take(&parts, b"--x\r\n".to_vec()).await;
        assert_eq!(read, Err(StatusCode::UNSUPPORTED_MEDIA_TYPE));
    }

    #[tokio::test]
    async fn a_request_body_may_be_utf16_or_have_a_byte_order_mark() {
        let marked = format!("\u{feff}{CALL}");
        let wide: Vec<u16> = marked.encode_utf16().collect();
        let little = wide.iter().flat_map(|unit| unit.to_le_bytes()).collect();
        let big = wide.iter().flat_map(|unit| unit.to_be_bytes()).collect();
        for body in [marked.into_bytes(), little, big] {
            assert_eq!(take(&[], body).await.as_deref(), Ok(CALL));
        }
    }

    #[tokio::test]
    async fn a_flawed_character_is_replaced_but_binary_data_is_refused() {
        for (body, text) in [
            (&b"{\"text\":\"caf\xe9\"}"[..], "{\"text\":\"caf\u{fffd}\"}"),
            (br#"{"text":"cut \ud83d"}"#, r#"{"text":"cut \ufffd"}"#),
            (b"\xff\xfea\0\x3d\xd8", "a\u{fffd}"),
        ] {
            assert_eq!(take(&[], body.to_vec()).await.as_deref(), Ok(text));
        }
        let binary = take(&[], gzip(CALL.as_bytes())).await;
        assert_eq!(binary, Err(StatusCode::BAD_REQUEST));
        let grown = take(&[], vec![0xe9; LINE_BYTES_MAX / 3 + 1]).await;
        assert_eq!(grown, Err(StatusCode::PAYLOAD_TOO_LARGE));
    }

    #[tokio::test]
    async fn a_request_sent_as_a_form_equals_the_same_request_in_json() {
        let form = [(
            "content-type",
            "Application/X-WWW-Form-Urlencoded; charset=utf-8",
        )];
        let read = async |body: &str| take(&form, body.into()).await;
        let call = read("name=cron&room=ops&text=a%26b+c%20%C3%A9%0A&plain=1\n").await;
        let call: Value = serde_json::from_str(&call.unwrap()).unwrap();
        let text = "a&b c é\n";
        let same = serde_json::json!({"name": "cron", "room": "ops", "text": text, "plain": true});
        assert_eq!(call, same);
        // `curl -d` uses the `Content-Type` of a form even for JSON.
        assert_eq!(read(CALL).await.as_deref(), Ok(CALL));
        assert_eq!(read("text=a&text=b").await, Err(StatusCode::BAD_REQUEST));
        assert_eq!(read("text=%ff").await.unwrap(), "{\"text\":\"\u{fffd}\"}");
    }
}
