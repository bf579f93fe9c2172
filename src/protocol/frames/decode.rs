//! Parses a client's line into a [`Request`]. The table of requests says which fields each type has.

use serde_json::value::RawValue;

use crate::ClientFrame;
use crate::client::{Re, Request};
use crate::error::{ErrorCode, Refusal};
use crate::limits::{JSON_DEPTH_MAX, RE_BYTES_MAX};
use crate::requests::{Fields, needs_no_user};

/// A rejected line: its request id, if that could be parsed, and the reason for the rejection.
pub type Rejected = (Option<Re>, Refusal);

/// Parses one line with a request.
///
/// # Errors
/// `bad_json` if the line is not a JSON object or has too many levels, `unknown_type`, `bad_frame` with the
/// field's name, and the errors of the parsers for single values (`bad_name`, `text_too_long`, …).
pub fn decode(line: &str) -> Result<Request, Rejected> {
    let fields = split_fields(line).map_err(|refusal| (None, refusal))?;
    let re = fields
        .raw("re")
        .and_then(request_id)
        .map_err(|refusal| (None, refusal))?;
    match client_frame(&fields) {
        Ok(frame) => Ok(Request { re, frame }),
        Err(refusal) => Err((re, refusal)),
    }
}

/// Chooses the error for an invalid line from a client that has not signed in with `user_join` yet. If the frame's type
/// requires a signed-in user, the error asks for `user_join` instead of reporting what is wrong with the frame.
pub fn before_user_join(line: &str, refusal: Refusal) -> Refusal {
    if matches!(refusal.code, ErrorCode::BadJson | ErrorCode::UnknownType) {
        return refusal;
    }
    match split_fields(line).and_then(|fields| fields.request_type()) {
        Ok(name) if !needs_no_user(&name) => Refusal::not_joined(),
        Ok(_) | Err(_) => refusal,
    }
}

fn split_fields(line: &str) -> Result<Fields<'_>, Refusal> {
    let bad_json = |message: String| Refusal::new(ErrorCode::BadJson, message);
    if depth_exceeds(line, JSON_DEPTH_MAX) {
        return Err(bad_json(format!("nested more than {JSON_DEPTH_MAX} deep")));
    }
    if !line.trim_start().starts_with('{') {
        return Err(bad_json("a frame is a JSON object".to_owned()));
    }
    serde_json::from_str(line).map_err(|error| bad_json(format!("not JSON: {error}")))
}

fn client_frame(fields: &Fields<'_>) -> Result<ClientFrame, Refusal> {
    let name = fields.request_type()?;
    ClientFrame::read(&name, fields)?.ok_or_else(|| {
        let message = format!("there is no frame of type {:?}", shortened(&name));
        Refusal::new(ErrorCode::UnknownType, message)
    })
}

fn request_id(field: Option<&RawValue>) -> Result<Option<Re>, Refusal> {
    let Some(raw) = field else { return Ok(None) };
    let wrong = || {
        Refusal::field(
            "re",
            format!("is a string or an integer of {RE_BYTES_MAX} bytes at most"),
        )
    };
    let re: Re = serde_json::from_str(raw.get()).map_err(|_| wrong())?;
    match &re {
        Re::Text(text) if text.len() > RE_BYTES_MAX => Err(wrong()),
        Re::Text(_) | Re::Number(_) => Ok(Some(re)),
    }
}

/// Returns the first 64 characters, so that an answer does not repeat long input.
pub(crate) fn shortened(text: &str) -> String {
    text.chars().take(64).collect()
}

/// Returns whether arrays and objects are nested more than `max` levels deep. Brackets in strings do not count.
fn depth_exceeds(line: &str, max: usize) -> bool {
    let mut depth = 0usize;
    let mut in_string = false;
    let mut escaped = false;
    for byte in line.bytes() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if in_string => escaped = true,
            b'"' => in_string = !in_string,
            _ if in_string => {}
            b'{' | b'[' => {
                depth += 1;
                if depth > max {
                    return true;
                }
            }
            b'}' | b']' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HistoryRange, RoomRef, Ts};

    fn code(line: &str) -> (Option<Re>, ErrorCode, String) {
        let (re, refusal) = decode(line).unwrap_err();
        (re, refusal.code, refusal.message)
    }

    #[test]
    fn a_send_request_is_decoded_with_all_its_fields() {
        let line = r#"{"type":"send","re":3,"room":"Lobby","text":"hé\"","nonce":"n","reply_to":"k7q2.x","after":5,"extra":[1]}"#;
        let request = decode(line).unwrap();
        assert_eq!(request.re, Some(Re::Number(3)));
        let ClientFrame::Send {
            room,
            text,
            nonce,
            reply_to,
            after,
        } = request.frame
        else {
            panic!("{request:?}")
        };
        assert_eq!(room, RoomRef::parse("lobby").unwrap());
        assert_eq!((text.as_str(), after), ("hé\"", Some(Ts(5))));
        assert_eq!(nonce.unwrap().as_str(), "n");
        assert_eq!(reply_to.unwrap().as_str(), "k7q2.x");
    }

    #[test]
    fn a_decoding_error_names_the_field_and_keeps_the_request_id() {
        let (re, at, message) = code(r#"{"type":"send","re":"a","room":5,"text":"x"}"#);
        assert_eq!((re, at), (Some(Re::Text("a".into())), ErrorCode::BadFrame));
        assert!(
            message.contains("\"room\"") && message.contains("expected a string"),
            "{message}"
        );
        let (_, at, message) = code(r#"{"type":"send","room":"a"}"#);
        assert_eq!(at, ErrorCode::BadFrame);
        assert!(message.contains("\"text\": is missing"), "{message}");
        assert_eq!(code(r#"{"type":"fly"}"#).1, ErrorCode::UnknownType);
        assert_eq!(code(r#"{"re":1}"#).1, ErrorCode::BadFrame);
        for bad in ["", "[]", "nonsense", r#"{"type":"ping""#, "{]"] {
            assert_eq!(code(bad).1, ErrorCode::BadJson, "{bad}");
        }
    }

    #[test]
    fn requests_before_sign_in_get_the_error_not_joined_even_if_malformed() {
        for (line, code) in [
            (r#"{"type":"send","room":"lobby"}"#, ErrorCode::NotJoined),
            (r#"{"type":"join","room":"a b"}"#, ErrorCode::NotJoined),
            (r#"{"type":"user_join"}"#, ErrorCode::BadFrame),
            (r#"{"type":"stats","every":"x"}"#, ErrorCode::BadFrame),
            (r#"{"type":"fly"}"#, ErrorCode::UnknownType),
            (r#"{"type":5}"#, ErrorCode::BadFrame),
            (r#"{"re":5}"#, ErrorCode::BadFrame),
            ("{", ErrorCode::BadJson),
        ] {
            let (_, refusal) = decode(line).unwrap_err();
            assert_eq!(before_user_join(line, refusal).code, code, "{line}");
        }
    }

    #[test]
    fn a_too_large_timestamp_is_reduced_to_the_maximum() {
        let line = format!(r#"{{"type":"history","room":"a","before":{}}}"#, i64::MAX);
        let ClientFrame::History { range, .. } = decode(&line).unwrap().frame else {
            panic!("no history")
        };
        assert_eq!(range, HistoryRange::Before(Ts((1 << 53) - 1)));
        assert_eq!(
            code(r#"{"type":"history","room":"a","before":-1}"#).1,
            ErrorCode::BadFrame
        );
    }

    #[test]
    fn a_field_that_is_given_twice_is_refused() {
        for line in [
            r#"{"type":"send","room":"a","r\u006fom":"b","text":"x"}"#,
            r#"{"type":"ping","type":"quit"}"#,
            r#"{"type":"access","room":null,"room":"ops","access":"closed"}"#,
            r#"{"type":"save","id":"k7q2.x","remind_at":1,"remind_at":2}"#,
        ] {
            let (_, at, message) = code(line);
            assert_eq!(at, ErrorCode::BadFrame, "{line}");
            assert!(message.contains("twice"), "{message}");
        }
    }

    #[test]
    fn a_wrong_value_does_not_select_another_row_of_the_type() {
        for line in [
            r#"{"type":"access","room":false,"access":"closed"}"#,
            r#"{"type":"nick","name":"rob","user":false}"#,
            r#"{"type":"password","undo":"yes","new":"tea at four"}"#,
        ] {
            assert_eq!(code(line).1, ErrorCode::BadFrame, "{line}");
        }
    }

    #[test]
    fn a_request_id_may_have_at_most_64_bytes() {
        let ping = |re: &str| format!(r#"{{"type":"ping","re":"{re}"}}"#);
        assert!(decode(&ping(&"x".repeat(64))).is_ok());
        assert_eq!(code(&ping(&"x".repeat(65))).1, ErrorCode::BadFrame);
        assert_eq!(code(r#"{"type":"ping","re":1.5}"#).1, ErrorCode::BadFrame);
    }

    #[test]
    fn json_may_nest_16_deep_and_no_deeper() {
        let nested = |n: usize| {
            format!(
                r#"{{"type":"ping","x":{}{}}}"#,
                "[".repeat(n),
                "]".repeat(n)
            )
        };
        assert!(decode(&nested(15)).is_ok());
        assert_eq!(code(&nested(16)).1, ErrorCode::BadJson);
        assert!(decode(r#"{"type":"ping","x":"[[[[[[[[[[[[[[[[[[[[[["}"#).is_ok());
    }
}
