//! Hides the passwords and keys in the body of a webhook, because everybody in the room reads its message, and so do
//! push services.
//!
//! The body passes through here before any format reads it. So nothing has yet been shortened, escaped or copied into a
//! link, and a new format needs no code for secrets. A secret is known by its name, or by its place in a URL.

use std::ops::Range;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde_json::Value;

const HIDDEN: &str = "(hidden)";

/// A name is that of a secret if one of its words ends like this, as in `PGPASSWORD` or `token_prod`.
const SECRET_WORDS: [&str; 13] = [
    "password",
    "passwd",
    "passphrase",
    "passcode",
    "pass",
    "pwd",
    "secret",
    "token",
    "credential",
    "key",
    "auth",
    "authorization",
    "cookie",
];

/// These words have such an end by chance.
const ORDINARY_WORDS: [&str; 4] = ["bypass", "compass", "hotkey", "monkey"];

/// A name with such a last word only describes a secret, as `secret_name` does.
const DESCRIBING_WORDS: [&str; 22] = [
    "name", "id", "type", "file", "path", "url", "user", "service", "method", "count", "total",
    "used", "rate", "size", "expiry", "expires", "expired", "at", "days", "status", "errors",
    "failures",
];

/// A key after such a word only identifies something, as `spaceKey` does in a link to Confluence.
const PUBLIC_KEY_KINDS: [&str; 9] = [
    "space", "issue", "project", "group", "item", "cache", "object", "sort", "public",
];

/// The parameters of signed links to S3 and Google's storage, such as Grafana's images. They open only that file.
const SIGNED_LINK_PREFIXES: [&str; 2] = ["X-Amz-", "X-Goog-"];

/// The fields that name the `value` beside them, as in the attachments of Slack, Discord and Teams.
const NAMING_FIELDS: [&str; 4] = ["title", "name", "key", "tag"];

/// Maximum length of a URL's password that has an unescaped `/`, `?` or `#`. The limit keeps the search linear.
const UNESCAPED_PASSWORD_BYTES_MAX: usize = 256;

/// The characters that are escaped in a query's value. `+` stays, because it stands for a space there.
const QUERY_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'+')
    .remove(b'-')
    .remove(b'.')
    .remove(b'_');

pub(super) fn hide_in_json(json: &Value) -> Value {
    match json {
        Value::String(text) => hide_in_text(text).into(),
        Value::Array(values) => values.iter().map(hide_in_json).collect(),
        Value::Object(fields) => {
            let name_of_value = NAMING_FIELDS.iter().find_map(|field| json[field].as_str());
            let shown = fields.iter().map(|(field, value)| {
                let is_secret = match field.as_str() {
                    "value" => name_of_value.is_some_and(is_secret_name),
                    "key" if fields.contains_key("value") => false,
                    name => is_secret_name(name),
                };
                let is_filled = !(value.is_null() || value.is_boolean() || value == "");
                let value = if is_secret && is_filled {
                    HIDDEN.into()
                } else {
                    hide_in_json(value)
                };
                (hide_in_text(field), value)
            });
            shown.collect()
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => json.clone(),
    }
}

/// Hides the logins in URLs, and the values in `password=…`, `"token": "…"` and the like.
pub(super) fn hide_in_text(text: &str) -> String {
    replace_all(text, |text, at| {
        secret_at(text, at).or_else(|| query_value_at(text, at))
    })
}

/// A part of a text, and what is shown in its place.
type Replacement = (Range<usize>, String);

/// Asks `find` at each `:` and `=` for a replacement behind it.
fn replace_all(text: &str, find: fn(&str, usize) -> Option<Replacement>) -> String {
    let mut shown = String::new();
    let mut done = 0;
    for (at, _) in text.match_indices([':', '=']) {
        if at >= done
            && let Some((range, replacement)) = find(text, at)
        {
            shown.push_str(&text[done..range.start]);
            shown.push_str(&replacement);
            done = range.end;
        }
    }
    shown + &text[done..]
}

fn secret_at(text: &str, at: usize) -> Option<Replacement> {
    // PHP escapes the slashes in its JSON.
    match ["://", r":\/\/"]
        .iter()
        .find(|mark| text[at..].starts_with(*mark))
    {
        Some(mark) => login(text, &text[..at], at + mark.len()),
        None => named_secret(text, at),
    }
}

/// Finds the login of the URL whose authority begins at `start`.
fn login(text: &str, before: &str, start: usize) -> Option<Replacement> {
    let rest = &text[start..];
    let authority = up_to(rest, |c| ends_url(c) || "/?#".contains(c));
    let length = authority.rfind('@').or_else(|| {
        let (_, port) = authority.split_once(':')?;
        let is_port = port
            .trim_end_matches(|c: char| c.is_ascii_punctuation())
            .parse::<u16>()
            .is_ok();
        let near = &rest[..rest.floor_char_boundary(UNESCAPED_PASSWORD_BYTES_MAX)];
        up_to(near, ends_url).find('@').filter(|_| !is_port)
    })?;
    let user = up_to(&rest[..length], |c| c == ':');
    if user.contains([',', ';', '(', ')', '[', ']']) {
        return None;
    }
    if before.ends_with("http") || before.ends_with("https") {
        // The user may be a token too. And the clients let nobody click a link with a login.
        return Some((start..start + length + 1, String::new()));
    }
    let password = start + user.len() + 1..start + length;
    (!password.is_empty()).then(|| (password, HIDDEN.to_owned()))
}

/// Finds the value behind the `:` or `=` at `at`, if the name before it is that of a secret.
fn named_secret(text: &str, at: usize) -> Option<Replacement> {
    let before = text[..at].trim_end_matches(' ');
    let bare = before.trim_end_matches(['"', '\'', '\\', '`', '*']);
    let (before_name, name) = bare.split_at(bare.trim_end_matches(is_name_char).len());
    // Go's errors quote a URL, whose path may end in `/token`.
    let is_json_key = before.ends_with(['"', '\'']) && !before_name.ends_with('/');
    let is_assignment = text[at..].starts_with('=') || is_json_key;
    if !is_secret_name(name) || !(is_assignment || is_secret_in_prose(name)) {
        return None;
    }
    let mut rest = &text[at + 1..];
    // In `token= user=ann` the value is empty.
    if text[at..].starts_with(':') || before.len() < at {
        rest = rest.trim_start_matches([' ', '*', '>']);
    }
    for scheme in ["Bearer ", "Basic ", "Token "] {
        rest = rest.strip_prefix(scheme).unwrap_or(rest);
    }
    let quote = [r#"\""#, "\"", "'", "`"]
        .into_iter()
        .find(|quote| rest.starts_with(quote));
    let value = match quote {
        Some(quote) => {
            rest = &rest[quote.len()..];
            quoted_value(rest, quote)
        }
        // A comparison has no secret, and the fields of an object have their own names.
        None if rest.starts_with(['=', '~', '{']) => return None,
        None => unquoted_value(rest),
    };
    let start = text.len() - rest.len();
    (!value.is_empty()).then(|| (start..start + value.len(), HIDDEN.to_owned()))
}

/// Looks into a parameter of a URL's query. Grafana's link for a silence has all labels there, in percent-encoding.
fn query_value_at(text: &str, at: usize) -> Option<Replacement> {
    let before_name = text[..at].trim_end_matches(is_name_char);
    if !text[at..].starts_with('=') || !before_name.ends_with(['?', '&']) {
        return None;
    }
    let value = unquoted_value(&text[at + 1..]);
    let decoded = percent_decode_str(value).decode_utf8_lossy();
    let hidden = replace_all(&decoded, secret_at);
    let shown = if hidden == decoded {
        value.to_owned()
    } else {
        utf8_percent_encode(&hidden, QUERY_ESCAPES).to_string()
    };
    Some((at + 1..at + 1 + value.len(), shown))
}

/// Returns the text up to the closing quotation mark, or else to the end of the line.
fn quoted_value<'a>(text: &'a str, quote: &str) -> &'a str {
    let mut is_escaped = false;
    for (at, c) in text.char_indices() {
        if c == '\n' || (!is_escaped && text[at..].starts_with(quote)) {
            return &text[..at];
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    text
}

/// Leaves out the punctuation that closes a sentence or a Markdown link.
fn unquoted_value(text: &str) -> &str {
    up_to(text, |c| ends_url(c) || c == '&')
        .trim_end_matches([',', '.', ';', ')', ']', '}', '*', '\'', '\\'])
}

fn is_secret_name(name: &str) -> bool {
    let words = words(name);
    let Some((last, earlier)) = words.split_last() else {
        return false;
    };
    let is_public_key = last == "key"
        && earlier
            .last()
            .is_some_and(|kind| PUBLIC_KEY_KINDS.contains(&kind.as_str()));
    let is_of_signed_link = SIGNED_LINK_PREFIXES
        .iter()
        .any(|prefix| name.starts_with(prefix));
    if is_public_key || is_of_signed_link || DESCRIBING_WORDS.contains(&last.as_str()) {
        return false;
    }
    let mut words = words.iter().map(|word| singular(word));
    words.any(|word| {
        SECRET_WORDS.iter().any(|end| word.ends_with(end)) && !ORDINARY_WORDS.contains(&word)
    })
}

/// Before a bare colon, a single word is mostly prose, as in "invalid token: expired". So is the name of an alert or a
/// service, as in "token-server: down".
fn is_secret_in_prose(name: &str) -> bool {
    match words(name).as_slice() {
        [only] => [
            "password",
            "passwd",
            "passphrase",
            "apikey",
            "authorization",
        ]
        .contains(&only.as_str()),
        [.., last] => ["password", "secret", "token", "key"].contains(&last.as_str()),
        [] => false,
    }
}

/// Returns `db` and `password` for `DB_PASSWORD`, `dbPassword2` and `db.password`.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lower_case = false;
    for c in name.chars() {
        if follows_lower_case && c.is_uppercase() {
            spaced.push(' ');
        }
        follows_lower_case = c.is_lowercase();
        spaced.push(c.to_ascii_lowercase());
    }
    let words = spaced.split(|c: char| !c.is_alphabetic());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

fn singular(word: &str) -> &str {
    word.strip_suffix('s')
        .filter(|stem| !stem.ends_with('s'))
        .unwrap_or(word)
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "_-.".contains(c)
}

/// Slack writes a link as `<URL|label>`.
fn ends_url(c: char) -> bool {
    c.is_whitespace() || "\"`<>|".contains(c)
}

fn up_to(text: &str, is_end: impl Fn(char) -> bool) -> &str {
    &text[..text.find(is_end).unwrap_or(text.len())]
}
