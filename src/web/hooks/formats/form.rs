//! Reads a body that is declared as a form. `curl -d` calls every text a form, and shell scripts often leave their
//! values unencoded, so that `&`, `+` and `%` in them mean themselves.

use serde_json::{Map, Value};

use super::{DATA_LIMITS, MESSAGE_LIMITS, looks_like_json};
use crate::hooks::json;

/// Without `payload` or one of these fields, a body is not taken for a form.
const TEXT_FIELDS: [&str; 3] = ["text", "message", "content"];

/// Further fields whose values may have unencoded spaces.
const NAME_FIELDS: [&str; 3] = ["title", "username", "channel"];

/// A body with more fields is not taken for a form.
const FIELDS_MAX: usize = 50;

/// Returns the JSON that a form stands for. Any other body stays as it is.
pub(super) fn to_json(mut body: String) -> String {
    let first_key = body.split_once('=').map_or("", |(key, _)| key);
    if first_key.is_empty() || first_key.contains(char::is_whitespace) {
        return body;
    }
    let start = match first_key {
        "payload" => Some(0),
        _ => body.find("&payload=").map(|at| at + 1),
    };
    let Some(start) = start else {
        return fields(&body).map_or(body, |fields| Value::Object(fields).to_string());
    };
    let is_json = |text: &str| json::parse(text, DATA_LIMITS).is_ok();
    let value_start = start + "payload=".len();
    let raw = &body[value_start..];
    if !is_json(raw)
        && let Some((_, decoded)) =
            form_urlencoded::parse(body[start..].trim_end().as_bytes()).next()
        && (!looks_like_json(raw) || is_json(&decoded))
    {
        return decoded.into_owned();
    }
    body.drain(..value_start);
    body
}

/// Returns `None` if the body is rather a text than a form.
fn fields(body: &str) -> Option<Map<String, Value>> {
    let mut fields = Map::new();
    for pair in body.trim_end().split('&').filter(|pair| !pair.is_empty()) {
        let (key, value) = form_urlencoded::parse(pair.as_bytes()).next()?;
        let is_known = TEXT_FIELDS.contains(&&*key) || NAME_FIELDS.contains(&&*key);
        // This is the rest of a text with an unencoded `&`.
        let is_rest_of_text =
            !is_known && (pair.contains(char::is_whitespace) || !pair.contains('='));
        if is_rest_of_text || fields.len() == FIELDS_MAX {
            return None;
        }
        // One character more than the limit lets the JSON parser notice the cut.
        let kept = &value[..value.ceil_char_boundary(MESSAGE_LIMITS.text_bytes + 1)];
        fields.insert(key.into_owned(), kept.into());
    }
    let has_text = TEXT_FIELDS.iter().any(|key| fields.contains_key(*key));
    has_text.then_some(fields)
}
