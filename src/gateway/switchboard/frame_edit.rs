//! Edits one field of a frame, and leaves every other byte unchanged.
//!
//! In the field `re`, a browser gives each of its requests an id, and the answer repeats it. The web bridge replaces
//! this id by its own, because several browsers may choose the same one. The web bridge also adds a nonce to requests
//! without one. Thanks to the nonce, another node can recognize a repeated request. All frames were validated before:
//! each is one JSON object.

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// The fields to edit. A JSON `null` is parsed as `Some` and a missing field as `None`, because a `null` must be
/// replaced, whereas a missing field must be added.
#[derive(Deserialize)]
struct Fields<'a> {
    #[serde(borrow, default, deserialize_with = "deserialize_present")]
    re: Option<&'a RawValue>,
    #[serde(borrow, default, deserialize_with = "deserialize_present")]
    nonce: Option<&'a RawValue>,
}

/// A client's request as the web bridge sends it to the node, with the web bridge's own request id (`re`).
#[derive(Debug, PartialEq, Eq)]
pub struct TaggedRequest {
    pub json: String,
    /// The request id (`re`) that the client has chosen, exactly as it stood in the client's frame.
    pub client_re: Option<Box<str>>,
}

/// Sets the request id (`re`) of a client's frame to `mark`, and adds `nonce` if the frame has no nonce. Returns `None`
/// if the frame is no JSON object.
pub fn tag_request(frame: &str, mark: i64, nonce: Option<&str>) -> Option<TaggedRequest> {
    // The link to the node has one frame per line. Replacing line breaks changes no text, because JSON does not allow
    // them within strings.
    let frame = frame.trim().replace(['\n', '\r'], " ");
    let fields: Fields<'_> = serde_json::from_str(&frame).ok()?;
    let client_re = fields.re.map(RawValue::get).filter(|re| *re != "null");
    let client_re = client_re.map(Box::from);
    let has_nonce = fields.nonce.filter(|nonce| nonce.get() != "null");
    let mut changes = Vec::with_capacity(2);
    let mut front = String::new();
    match fields.re {
        Some(re) => changes.push((range_in(&frame, re.get()), mark.to_string())),
        None => front.push_str(&format!(r#""re":{mark},"#)),
    }
    if let (Some(nonce), None) = (nonce, has_nonce) {
        let nonce = format!("\"{nonce}\"");
        match fields.nonce {
            Some(null) => changes.push((range_in(&frame, null.get()), nonce)),
            None => front.push_str(&format!(r#""nonce":{nonce},"#)),
        }
    }
    changes.sort_by_key(|(range, _)| std::cmp::Reverse(range.start));
    let mut json = frame.clone();
    for (range, value) in changes {
        json.replace_range(range, &value);
    }
    json.insert_str(1, &front);
    Some(TaggedRequest { json, client_re })
}

/// Returns the request id that a node's frame has as `re`.
pub fn request_id(frame: &str) -> Option<i64> {
    let fields: Fields<'_> = serde_json::from_str(frame).ok()?;
    fields.re?.get().parse().ok()
}

/// Returns the node's answer with the request id (`re`) that the client has chosen, or without `re` if the client chose
/// none.
pub fn restore_re(frame: &str, client_re: Option<&str>) -> String {
    let Ok(Fields { re: Some(re), .. }) = serde_json::from_str::<Fields<'_>>(frame) else {
        return frame.to_owned();
    };
    let value = range_in(frame, re.get());
    let Some(client_re) = client_re else {
        return remove_re(frame, value);
    };
    let mut json = frame.to_owned();
    json.replace_range(value, client_re);
    json
}

/// Appends a field to a frame. `value` is JSON.
pub fn add_field(frame: &str, key: &str, value: &str) -> String {
    let body = frame.trim_end().strip_suffix('}').unwrap_or(frame);
    format!(r#"{body},"{key}":{value}}}"#)
}

/// Returns the `session` frame with an empty `token`, because whoever has the token can sign in as the user.
pub fn without_token(frame: &str) -> String {
    #[derive(Deserialize)]
    struct Secret<'a> {
        #[serde(borrow)]
        token: &'a RawValue,
    }
    let Ok(Secret { token }) = serde_json::from_str::<Secret<'_>>(frame) else {
        return frame.to_owned();
    };
    let mut json = frame.to_owned();
    json.replace_range(range_in(frame, token.get()), "\"\"");
    json
}

/// Returns the frame without the field `re`: removes the key, the value and one comma. `value` is the byte range of the
/// field's value in the frame.
fn remove_re(frame: &str, value: std::ops::Range<usize>) -> String {
    let key = frame[..value.start].rfind("\"re\"").unwrap_or(value.start);
    let before = &frame[..key];
    let after = &frame[value.end..];
    if let Some(after) = after.trim_start().strip_prefix(',') {
        return format!("{before}{after}");
    }
    let before = before.trim_end();
    let before = before.strip_suffix(',').unwrap_or(before);
    format!("{before}{after}")
}

/// Returns the range of `part`, which must be a slice of `whole`.
fn range_in(whole: &str, part: &str) -> std::ops::Range<usize> {
    let start = part.as_ptr() as usize - whole.as_ptr() as usize;
    start..start + part.len()
}

fn deserialize_present<'de, D: Deserializer<'de>>(
    field: D,
) -> Result<Option<&'de RawValue>, D::Error> {
    <&RawValue>::deserialize(field).map(Some)
}

#[cfg(test)]
mod tests {
    use chat_protocol::decode::decode;
    use chat_protocol::{ClientFrame, Re};

    use super::*;

    fn marked(frame: &str) -> (String, Option<String>) {
        let marked = tag_request(frame, 7, Some("N")).unwrap();
        (marked.json, marked.client_re.map(String::from))
    }

    #[test]
    fn the_bridge_adds_its_own_request_id_and_a_missing_nonce() {
        let own = |re: &str| Some(re.to_owned());
        assert_eq!(
            marked(r#"{"type":"ping"}"#),
            (r#"{"re":7,"nonce":"N","type":"ping"}"#.to_owned(), None)
        );
        assert_eq!(
            marked(r#" {"nonce":"x","re":"a\"b","type":"send"} "#),
            (
                r#"{"nonce":"x","re":7,"type":"send"}"#.to_owned(),
                own(r#""a\"b""#)
            )
        );
        assert_eq!(
            marked("{\"re\": null ,\r\n\"nonce\":null,\"type\":\"send\"}"),
            (r#"{"re": 7 ,  "nonce":"N","type":"send"}"#.to_owned(), None)
        );
        assert_eq!(
            marked(r#"{"\u0072e":5,"text":"\"re\":1"}"#).1,
            own("5"),
            "an escaped key is the same key"
        );
    }

    #[test]
    fn a_request_with_a_replaced_id_still_has_the_same_contents() {
        let text = r#"{"type":"send","room":"lobby","text":"x{\"re\":3}\n","re":"mine"}"#;
        let sent = tag_request(text, 9, Some("made-up")).unwrap();
        let request = decode(&sent.json).unwrap();
        assert_eq!(request.re, Some(Re::Number(9)));
        let ClientFrame::Send { nonce, text, .. } = request.frame else {
            panic!("{request:?}")
        };
        assert_eq!(nonce.unwrap().as_str(), "made-up");
        assert_eq!(text.as_str(), "x{\"re\":3}\n");
    }

    #[test]
    fn an_answer_gets_back_the_request_id_that_the_browser_chose() {
        let answer = r#"{"type":"ok","re":7,"ts":1}"#;
        assert_eq!(request_id(answer), Some(7));
        assert_eq!(
            restore_re(answer, Some("\"a\"")),
            r#"{"type":"ok","re":"a","ts":1}"#
        );
        assert_eq!(restore_re(answer, None), r#"{"type":"ok","ts":1}"#);
        assert_eq!(
            restore_re(r#"{"type":"ok","re":7}"#, None),
            r#"{"type":"ok"}"#
        );
        assert_eq!(restore_re(r#"{"re":7}"#, None), "{}");
        assert_eq!(restore_re(r#"{"type":"ok"}"#, None), r#"{"type":"ok"}"#);
        assert_eq!(request_id(r#"{"type":"ok"}"#), None);
    }

    #[test]
    fn a_field_is_added_at_the_end_of_a_frame() {
        let told = add_field(r#"{"a":1}"#, "created", "true");
        assert_eq!(told, r#"{"a":1,"created":true}"#);
    }

    #[test]
    fn only_the_token_is_removed_from_a_session_frame() {
        let session = r#"{"type":"session","token":"k7.\"x","node":"token"}"#;
        let expected = r#"{"type":"session","token":"","node":"token"}"#;
        assert_eq!(without_token(session), expected);
        assert_eq!(without_token(r#"{"type":"ok"}"#), r#"{"type":"ok"}"#);
    }
}
