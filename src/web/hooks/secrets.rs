//! Hides the passwords and keys in the body of a webhook, because everybody in the room reads its message, and so do
//! push services.
//!
//! The body passes through here before any format reads it. So nothing has yet been shortened, escaped or copied into a
//! link, and a new format needs no code for secrets. A secret is known by its name, or by its place in a URL.

use std::ops::Range;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde_json::Value;

const HIDDEN: &str = "(hidden)";

/// A name that has one of these anywhere is that of a secret, as `PGPASSWORD` and `token_prod` are.
const SECRET_PARTS: [&str; 12] = [
    "password",
    "passwd",
    "passphrase",
    "passcode",
    "secret",
    "token",
    "credential",
    "apikey",
    "authorization",
    "authcode",
    "authheader",
    "cookie",
];

/// A name that ends with one of these may be that of a secret, but also of a status or a count, as in `auth=ok pass=12`.
const DOUBTFUL_ENDS: [&str; 4] = ["pass", "pwd", "key", "auth"];

/// Under a doubtful name, a shorter value is no secret.
const DOUBTFUL_CHARS_MIN: usize = 6;

/// These words have such an end by chance.
const ORDINARY_WORDS: [&str; 4] = ["bypass", "compass", "hotkey", "monkey"];

/// A name with such a last word only describes a secret, as `secret_name` does.
const DESCRIBING_WORDS: [&str; 19] = [
    "name", "type", "file", "path", "service", "method", "count", "total", "used", "rate", "size",
    "expiry", "expires", "expired", "at", "days", "status", "errors", "failures",
];

/// These only describe a token, as in `token_url`. But Vault's `secret_id` is a secret.
const TOKEN_DESCRIBING_WORDS: [&str; 3] = ["id", "url", "user"];

/// A key after such a word only identifies something, as `spaceKey` does in a link to Confluence.
const PUBLIC_KEY_KINDS: [&str; 8] = [
    "space", "issue", "group", "item", "cache", "object", "sort", "public",
];

/// The schemes of an `Authorization` header that are shown.
const SCHEMES: [&str; 3] = ["bearer ", "basic ", "token "];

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

/// The likelihood that a value is a secret, judged by its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Secrecy {
    Public,
    Doubtful,
    Secret,
}

impl Secrecy {
    fn hides(self, value: &str) -> bool {
        match self {
            Secrecy::Public => false,
            Secrecy::Doubtful => value.chars().count() >= DOUBTFUL_CHARS_MIN,
            Secrecy::Secret => !value.is_empty(),
        }
    }
}

pub(crate) fn hide_in_json(json: &Value) -> Value {
    hide_in_value(json, Secrecy::Public)
}

/// `secrecy` comes from the names of the fields that contain the value.
fn hide_in_value(json: &Value, secrecy: Secrecy) -> Value {
    match json {
        Value::String(text) if secrecy.hides(text) => HIDDEN.into(),
        Value::Number(number) if secrecy.hides(&number.to_string()) => HIDDEN.into(),
        Value::Array(_) | Value::Object(_) if secrecy == Secrecy::Secret => HIDDEN.into(),
        Value::String(text) => hide_in_text(text).into(),
        Value::Array(values) => {
            let shown = values.iter().map(|value| hide_in_value(value, secrecy));
            shown.collect()
        }
        Value::Object(fields) => {
            let title = NAMING_FIELDS.iter().find_map(|field| json[field].as_str());
            let shown = fields.iter().map(|(field, value)| {
                let of_field = match field.as_str() {
                    "value" => title.map_or(Secrecy::Public, secrecy_of_title),
                    "key" if fields.contains_key("value") => Secrecy::Public,
                    name => secrecy_of(name),
                };
                (
                    hide_in_text(field),
                    hide_in_value(value, secrecy.max(of_field)),
                )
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
    let secrecy = secrecy_of(name);
    if secrecy == Secrecy::Public || !(is_assignment || is_secret_in_prose(before_name, name)) {
        return None;
    }
    let mut rest = &text[at + 1..];
    // In `token= user=ann` the value is empty.
    if text[at..].starts_with(':') || before.len() < at {
        rest = rest.trim_start_matches([' ', '*', '>']);
    }
    let scheme = SCHEMES.into_iter().find(|scheme| {
        let start = rest.get(..scheme.len());
        start.is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    });
    rest = &rest[scheme.map_or(0, str::len)..];
    let quote = [r#"\""#, "\"", "'", "`"]
        .into_iter()
        .find(|quote| rest.starts_with(quote));
    let value = match quote {
        Some(quote) => {
            rest = &rest[quote.len()..];
            quoted_value(rest, quote)
        }
        // A comparison has no secret, and the fields of an object have their own names.
        None if ["=", "~\"", "{\"", "{\\", "{ ", "{\n"]
            .iter()
            .any(|start| rest.starts_with(start)) =>
        {
            return None;
        }
        // The first word may be a scheme that is not known here.
        None if scheme.is_none() && name.to_lowercase().ends_with("authorization") => {
            let first = unquoted_value(rest);
            let second = rest[first.len()..].strip_prefix(' ').map(unquoted_value);
            &rest[..first.len() + second.map_or(0, |second| second.len() + 1)]
        }
        None => unquoted_value(rest),
    };
    let start = text.len() - rest.len();
    secrecy
        .hides(value)
        .then(|| (start..start + value.len(), HIDDEN.to_owned()))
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

/// Ends before a query's next parameter. Leaves out the punctuation that closes a sentence or a Markdown link.
fn unquoted_value(text: &str) -> &str {
    let begins_parameter = |rest: &str| {
        let name = rest.strip_prefix("amp;").unwrap_or(rest);
        let after_name = name.trim_start_matches(|c| is_name_char(c) || "[]%".contains(c));
        after_name.starts_with('=')
    };
    let mut characters = text.char_indices();
    let end =
        characters.find(|(at, c)| ends_url(*c) || (*c == '&' && begins_parameter(&text[at + 1..])));
    text[..end.map_or(text.len(), |(at, _)| at)]
        .trim_end_matches([',', '.', ';', ')', ']', '}', '*', '\'', '\\'])
}

fn secrecy_of(name: &str) -> Secrecy {
    let words = words(name);
    let Some((last, earlier)) = words.split_last() else {
        return Secrecy::Public;
    };
    let joined = words.concat();
    let has = |part: &str| joined.contains(part);
    let describes = DESCRIBING_WORDS.contains(&last.as_str())
        || (TOKEN_DESCRIBING_WORDS.contains(&last.as_str()) && !has("secret") && !has("password"));
    let is_public_key = last == "key"
        && earlier
            .last()
            .is_some_and(|kind| PUBLIC_KEY_KINDS.contains(&kind.as_str()));
    let is_of_signed_link = SIGNED_LINK_PREFIXES
        .iter()
        .any(|prefix| name.starts_with(prefix));
    let last = singular(last);
    if describes || is_public_key || is_of_signed_link {
        Secrecy::Public
    } else if SECRET_PARTS.into_iter().any(has) {
        Secrecy::Secret
    } else if DOUBTFUL_ENDS.iter().any(|end| last.ends_with(end)) && !ORDINARY_WORDS.contains(&last)
    {
        Secrecy::Doubtful
    } else {
        Secrecy::Public
    }
}

/// A title is often a sentence, such as "Token service is down". It names a secret only by its last word, in the singular.
fn secrecy_of_title(title: &str) -> Secrecy {
    let is_sentence = title.contains(' ');
    match words(title).last() {
        Some(last) if is_sentence && singular(last) == last => secrecy_of(last),
        _ if is_sentence => Secrecy::Public,
        _ => secrecy_of(title),
    }
}

/// Before a bare colon, a single word is mostly prose, as in "invalid token: expired". So is the name of an alert or a
/// service, as in "token-server: down".
fn is_secret_in_prose(before_name: &str, name: &str) -> bool {
    match words(name).as_slice() {
        [only] if only == "key" || only == "token" => before_name.ends_with("API "),
        [only] => [
            "password",
            "passwd",
            "passphrase",
            "apikey",
            "authorization",
        ]
        .contains(&only.as_str()),
        [.., last] => [
            "password",
            "pass",
            "pwd",
            "secret",
            "token",
            "key",
            "authorization",
        ]
        .contains(&last.as_str()),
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
