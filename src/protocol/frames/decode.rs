//! Parses a client's line into a [`Request`], with errors that name the field.

mod accounts;

use serde::Deserialize;
use serde_json::value::RawValue;

use crate::client::{Claim, ClientFrame, HistoryRange, Re, Request};
use crate::error::{ErrorCode, Refusal};
use crate::ids::{MessageId, Nonce, Ts, VersionVector};
use crate::limits::{JSON_DEPTH_MAX, RE_BYTES_MAX};
use crate::names::RoomRef;
use crate::requests::needs_no_user;
use crate::text::{Text, device_name, parse_emoji, parse_topic};

/// A rejected line: its request id, if that could be parsed, and the reason for the rejection.
pub type Rejected = (Option<Re>, Refusal);

/// The latest time that a client can send, in microseconds: the greatest integer that every JSON parser represents
/// exactly. `decode` clamps later times to this value, because a client may send any large number to mean "no limit".
const TS_MAX_US: i64 = (1 << 53) - 1;

/// The fields of all frame types, with their values still unparsed. This is one flat struct, because serde would parse
/// the line twice for a tagged enum.
#[derive(Default, Deserialize)]
#[serde(default)]
struct RawFrame<'a> {
    // One `borrow` lets all fields borrow from the line.
    #[serde(rename = "type", borrow)]
    kind: Field<'a>,
    re: Field<'a>,
    room: Field<'a>,
    text: Field<'a>,
    nonce: Field<'a>,
    after: Field<'a>,
    reply_to: Field<'a>,
    id: Field<'a>,
    emoji: Field<'a>,
    on: Field<'a>,
    topic: Field<'a>,
    since: Field<'a>,
    before: Field<'a>,
    limit: Field<'a>,
    name: Field<'a>,
    password: Field<'a>,
    ticket: Field<'a>,
    #[serde(rename = "for")]
    purpose: Field<'a>,
    rooms: Field<'a>,
    days: Field<'a>,
    uses: Field<'a>,
    now: Field<'a>,
    user: Field<'a>,
    rank: Field<'a>,
    why: Field<'a>,
    access: Field<'a>,
    keep: Field<'a>,
    manager: Field<'a>,
    minutes: Field<'a>,
    device: Field<'a>,
    others: Field<'a>,
    revoke: Field<'a>,
    read: Field<'a>,
    new: Field<'a>,
    old: Field<'a>,
    undo: Field<'a>,
    token: Field<'a>,
    admin: Field<'a>,
    brief: Field<'a>,
    query: Field<'a>,
    every: Field<'a>,
    node: Field<'a>,
}

/// The raw JSON text of one field in the line. A missing field is treated like `null`.
type Field<'a> = Option<&'a RawValue>;

/// Parses one line with a request of version 0.2.0.
///
/// # Errors
/// `bad_json` if the line is not a JSON object or has too many levels, `unknown_type`, `bad_frame` with the
/// field's name, and the errors of the parsers for single values (`bad_name`, `text_too_long`, …).
pub fn decode(line: &str) -> Result<Request, Rejected> {
    if depth_exceeds(line, JSON_DEPTH_MAX) {
        let message = format!("nested more than {JSON_DEPTH_MAX} deep");
        return Err((None, Refusal::new(ErrorCode::BadJson, message)));
    }
    if !line.trim_start().starts_with('{') {
        return Err((
            None,
            Refusal::new(ErrorCode::BadJson, "a frame is a JSON object"),
        ));
    }
    let flat: RawFrame<'_> = serde_json::from_str(line).map_err(|e| (None, not_json(&e)))?;
    let re = request_id(flat.re).map_err(|refusal| (None, refusal))?;
    match client_frame(&flat) {
        Ok(frame) => Ok(Request { re, frame }),
        Err(refusal) => Err((re, refusal)),
    }
}

/// Parses a frame that is part of a larger JSON text, such as an HTTP body. The rules are those of [`decode`].
pub fn decode_value(value: &RawValue) -> Result<Request, Rejected> {
    decode(value.get())
}

/// Chooses the error for an invalid line from a client that has not signed in with `user_join` yet. If the frame's type
/// requires a signed-in user, the error asks for `user_join` instead of reporting what is wrong with the frame.
pub fn before_user_join(line: &str, refusal: Refusal) -> Refusal {
    if matches!(refusal.code, ErrorCode::BadJson | ErrorCode::UnknownType) {
        return refusal;
    }
    let flat: Result<RawFrame<'_>, _> = serde_json::from_str(line);
    let kind = flat.and_then(|flat| serde_json::from_str(flat.kind.map_or("null", RawValue::get)));
    match kind {
        Ok(name) if !needs_no_user(name) => Refusal::not_joined(),
        Ok(_) | Err(_) => refusal,
    }
}

fn client_frame(flat: &RawFrame<'_>) -> Result<ClientFrame, Refusal> {
    let kind: String = required("type", flat.kind)?;
    Ok(match kind.as_str() {
        "send" | "edit" | "delete" | "react" | "topic" => return write_frame(&kind, flat),
        "user_join" => ClientFrame::user_join(
            claim(flat)?,
            optional("admin", flat.admin)?,
            optional("brief", flat.brief)?.unwrap_or(false),
            optional::<String>("device", flat.device)?.map(|name| device_name(&name)),
        ),
        "join" => ClientFrame::Join {
            room: room(flat)?,
            since: vector(flat.since)?,
            limit: limit(flat)?,
        },
        "leave" => ClientFrame::Leave { room: room(flat)? },
        "remove_room" => ClientFrame::RemoveRoom { room: room(flat)? },
        "history" => ClientFrame::History {
            room: room(flat)?,
            range: range(flat)?,
            limit: limit(flat)?,
        },
        "typing" => {
            let on = optional("on", flat.on)?.unwrap_or(true);
            ClientFrame::Typing {
                room: room(flat)?,
                on,
            }
        }
        "read" => {
            let since = vector(flat.since)?.ok_or_else(|| Refusal::field("since", "is missing"))?;
            ClientFrame::Read {
                room: room(flat)?,
                since,
            }
        }
        "search" => ClientFrame::Search {
            query: required("query", flat.query)?,
            room: flat.room.map(|_| room(flat)).transpose()?,
            before: time("before", flat.before)?,
            limit: limit(flat)?,
        },
        "rooms" => ClientFrame::Rooms,
        "who" => ClientFrame::Who { room: room(flat)? },
        "away" => ClientFrame::Away {
            on: required("on", flat.on)?,
        },
        "ping" => ClientFrame::Ping,
        "stats" => {
            let every = optional("every", flat.every)?;
            ClientFrame::Stats {
                every,
                node: optional("node", flat.node)?,
            }
        }
        "quit" => ClientFrame::Quit,
        _ => {
            if let Some(request) = accounts::account_request(&kind, flat)? {
                return Ok(ClientFrame::Account(request));
            }
            let message = format!("there is no frame of type {:?}", shortened(&kind));
            return Err(Refusal::new(ErrorCode::UnknownType, message));
        }
    })
}

/// Parses the frames that write an event to the log.
fn write_frame(kind: &str, flat: &RawFrame<'_>) -> Result<ClientFrame, Refusal> {
    let room = room(flat)?;
    let nonce = optional::<String>("nonce", flat.nonce)?;
    let nonce = nonce.map(|nonce| Nonce::parse(&nonce)).transpose()?;
    let after = time("after", flat.after)?;
    let id = || MessageId::parse(&required::<String>("id", flat.id)?);
    let text = || Text::parse(&required::<String>("text", flat.text)?);
    Ok(match kind {
        "send" => {
            let reply_to = optional::<String>("reply_to", flat.reply_to)?;
            let reply_to = reply_to.map(|id| MessageId::parse(&id)).transpose()?;
            ClientFrame::Send {
                room,
                text: text()?,
                nonce,
                reply_to,
                after,
            }
        }
        "edit" => ClientFrame::Edit {
            room,
            id: id()?,
            text: text()?,
            nonce,
            after,
        },
        "delete" => ClientFrame::Delete {
            room,
            id: id()?,
            nonce,
            after,
        },
        "react" => {
            let emoji = parse_emoji(&required::<String>("emoji", flat.emoji)?)?;
            let on = optional("on", flat.on)?.unwrap_or(true);
            ClientFrame::React {
                room,
                id: id()?,
                emoji,
                on,
                nonce,
                after,
            }
        }
        _ => {
            let topic = parse_topic(&required::<String>("topic", flat.topic)?)?;
            ClientFrame::Topic {
                room,
                topic,
                nonce,
                after,
            }
        }
    })
}

fn limit(flat: &RawFrame<'_>) -> Result<Option<usize>, Refusal> {
    Ok(optional::<u32>("limit", flat.limit)?.map(|limit| limit as usize))
}

fn claim(flat: &RawFrame<'_>) -> Result<Claim, Refusal> {
    let name = accounts::name(flat)?;
    if let Some(ticket) = accounts::ticket(flat)? {
        let password = optional("password", flat.password)?;
        return Ok(Claim::Ticket {
            ticket,
            name,
            password,
        });
    }
    match (optional("token", flat.token)?, name) {
        (Some(token), name) => Ok(Claim::Token { token, name }),
        (None, Some(name)) => Ok(Claim::Name {
            name,
            password: optional("password", flat.password)?,
        }),
        (None, None) => Err(Refusal::field(
            "name",
            "is missing: say who you are by name or token",
        )),
    }
}

fn range(flat: &RawFrame<'_>) -> Result<HistoryRange, Refusal> {
    let id = optional::<String>("id", flat.id)?;
    let id = id.map(|id| MessageId::parse(&id)).transpose()?;
    let said = [
        time("before", flat.before)?.map(HistoryRange::Before),
        time("after", flat.after)?.map(HistoryRange::After),
        vector(flat.since)?.map(HistoryRange::Since),
        id.map(HistoryRange::UpTo),
    ];
    let mut said = said.into_iter().flatten();
    let range = said.next().unwrap_or(HistoryRange::Newest);
    match said.next() {
        None => Ok(range),
        Some(_) => Err(Refusal::field(
            "before",
            "stands alone: say one of \"before\", \"after\", \"since\", \"id\"",
        )),
    }
}

fn room(flat: &RawFrame<'_>) -> Result<RoomRef, Refusal> {
    RoomRef::parse(&required::<String>("room", flat.room)?)
}

fn vector(field: Field<'_>) -> Result<Option<VersionVector>, Refusal> {
    optional::<VersionVector>("since", field)?
        .map(VersionVector::check)
        .transpose()
}

pub(crate) fn time(name: &str, field: Field<'_>) -> Result<Option<Ts>, Refusal> {
    let ts = optional::<i64>(name, field)?;
    match ts {
        Some(us) if us < 0 => Err(Refusal::field(
            name,
            "is not a time in microseconds since 1970",
        )),
        ts => Ok(ts.map(|us| Ts(us.min(TS_MAX_US)))),
    }
}

fn request_id(field: Field<'_>) -> Result<Option<Re>, Refusal> {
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

pub(crate) fn required<'a, T: Deserialize<'a>>(name: &str, field: Field<'a>) -> Result<T, Refusal> {
    optional(name, field)?.ok_or_else(|| Refusal::field(name, "is missing"))
}

fn optional<'a, T: Deserialize<'a>>(name: &str, field: Field<'a>) -> Result<Option<T>, Refusal> {
    let Some(raw) = field else { return Ok(None) };
    serde_json::from_str(raw.get()).map(Some).map_err(|e| {
        // serde ends its messages with a position ("… at line 1 column 7"). That position would mislead, because it
        // counts from the start of the field, not of the line.
        let said = e.to_string();
        let wrong = said
            .rsplit_once(" at line ")
            .map_or(said.as_str(), |(wrong, _)| wrong);
        Refusal::field(name, shortened(wrong))
    })
}

pub(crate) fn not_json(error: &serde_json::Error) -> Refusal {
    match error.classify() {
        serde_json::error::Category::Data => Refusal::new(ErrorCode::BadFrame, error.to_string()),
        _ => Refusal::new(ErrorCode::BadJson, format!("not JSON: {error}")),
    }
}

/// Returns the first 64 characters, so that an answer does not repeat long input.
fn shortened(text: &str) -> String {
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
        assert_eq!(range, HistoryRange::Before(Ts(TS_MAX_US)));
        assert_eq!(
            code(r#"{"type":"history","room":"a","before":-1}"#).1,
            ErrorCode::BadFrame
        );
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
