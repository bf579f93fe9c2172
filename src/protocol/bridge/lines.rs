//! The lines between a web bridge and a node after the handshake. Each begins with a letter and a number. Depending on
//! the letter, the number is one of these:
//!
//! - the id of a session, which the web bridge chooses and uses only once on a link,
//! - the handle of a room, which the node chooses,
//! - for `p` and `f`, the number of a request, which the answer repeats,
//! - for `t` and `u`, always 1.
//!
//! If a web bridge loses its node, it moves its sessions to another one. With the lines `j` and `d`, it tells the new
//! node which events these sessions already have.
//!
//! ```text
//! bridge → node
//!   o7 192.0.2.1                 session 7 opens, for a browser at that address
//!   o7 192.0.2.1 secure          the same, and the browser's connection is safe from eavesdropping
//!   s7 {frame}                   session 7 sends this frame
//!   j7,8 lobby {vector}          moved sessions 7 and 8 are in the room and have its events up to the vector
//!   d7 {vector}                  moved session 7 has its direct conversations up to the vector
//!   x7                           session 7 has ended
//!   p1                           a ping
//!   f1                           a request for the statistics of all nodes; only one may be open at a time
//!   t1 1798761600                the bridge's HTTPS certificate expires at this time, in seconds since the epoch
//!   u1 https://chat.example/     people open the bridge's web app at this address
//! node → bridge
//!   s7,8 {frame}                 a frame for sessions 7 and 8 only
//!   s7,8 154:n1-4f2a {frame}     the same; the frame is event 154 of the log n1-4f2a
//!   n3 lobby {vector}            handle 3 stands for this room; the events after the vector follow
//!   m3 7                         session 7 has entered room 3 and receives its later lines
//!   l3 7                         session 7 has left room 3; once all have left, the handle is invalid
//!   r3 {frame}                   a frame for all sessions in room 3
//!   r3!7,8 154:n1-4f2a {frame}   the same event as above, for all sessions in room 3 except 7 and 8
//!   v3 {vector}                  the node has sent all events of room 3 up to the vector
//!   d7 {vector}                  the node has sent all direct conversations of session 7 up to the vector
//!   c7                           the node has closed session 7, after a frame with the reason
//!   p1                           the answer to a ping
//!   p1 closed                    the same, and the chat is closed to strangers
//!   f1 {frame}                   the answer to `f1`: a `stats` frame with the statistics of all nodes
//! ```
//!
//! A `{frame}` is one JSON object without line ends. A `{vector}` is a version vector: a JSON object that maps each log
//! to the `seq` of its last known event. Parsing never panics, whatever the input.
//!
//! The lines with the letter `k` are the web bridge's own questions, and have their own module, `asks`.

use std::io::Write as _;
use std::net::IpAddr;

use crate::ids::{Origin, Seq, VersionVector};
use crate::limits::PEER_ORIGINS_MAX;
use crate::names::RoomName;

/// The number that stands for one browser session on the link between a web bridge and a node.
pub type SessionId = u32;

/// The number that stands for a room on the link between a web bridge and a node.
pub type Handle = u32;

/// The position of an event: the id of its log, and its sequence number in that log. The web bridge tracks which events
/// each session has received, so that another node can resume from there after a failover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventPosition {
    pub origin: Origin,
    pub seq: Seq,
}

/// A line from a web bridge to a node.
#[derive(Clone, Debug, PartialEq)]
pub enum ToNode<'a> {
    Open {
        id: SessionId,
        address: IpAddr,
        /// Whether the browser's connection is safe from eavesdropping. If so, the line contains the word `secure`.
        secure: bool,
    },
    Frame {
        id: SessionId,
        json: &'a str,
    },
    Resume {
        ids: Vec<SessionId>,
        room: RoomName,
        held: VersionVector,
    },
    ResumeDirect {
        id: SessionId,
        held: VersionVector,
    },
    Gone {
        id: SessionId,
    },
    Ping {
        number: u32,
    },
    Figures {
        number: u32,
    },
    /// The time at which the certificate that browsers see expires, in seconds since the epoch.
    Certificate {
        number: u32,
        expires: i64,
    },
    /// The public URL of the web app. The node ignores a URL that it cannot parse, because a later version
    /// may allow more forms of URL.
    PublicUrl {
        number: u32,
        url: &'a str,
    },
}

/// A line from a node to a web bridge.
#[derive(Clone, Debug, PartialEq)]
pub enum ToBridge<'a> {
    Direct {
        ids: Vec<SessionId>,
        place: Option<EventPosition>,
        json: &'a str,
    },
    Handle {
        handle: Handle,
        room: RoomName,
        held: VersionVector,
    },
    Entered {
        handle: Handle,
        id: SessionId,
    },
    Left {
        handle: Handle,
        id: SessionId,
    },
    Room {
        handle: Handle,
        except: Vec<SessionId>,
        place: Option<EventPosition>,
        json: &'a str,
    },
    Held {
        handle: Handle,
        held: VersionVector,
    },
    HeldDirect {
        id: SessionId,
        held: VersionVector,
    },
    Closed {
        id: SessionId,
    },
    Pong {
        number: u32,
        /// Whether the chat is closed to strangers. If so, the line contains the word `closed`.
        closed: bool,
    },
    Figures {
        number: u32,
        json: &'a str,
    },
}

impl<'a> ToNode<'a> {
    /// Parses a line without its line end; `None` if it is invalid.
    pub fn read(line: &'a str) -> Option<ToNode<'a>> {
        let (letter, number, rest) = parse_head(line)?;
        Some(match letter {
            b'o' => {
                let address = after_space(rest)?;
                let (address, secure) = match address.strip_suffix(" secure") {
                    Some(address) => (address, true),
                    None => (address, false),
                };
                ToNode::Open {
                    id: number,
                    address: address.parse().ok()?,
                    secure,
                }
            }
            b's' => ToNode::Frame {
                id: number,
                json: frame(after_space(rest)?)?,
            },
            b'j' => {
                let (more, rest) = rest.split_once(' ')?;
                let ids = parse_ids_after(number, more)?;
                let (room, held) = room_and_vector(rest)?;
                ToNode::Resume { ids, room, held }
            }
            b'd' => ToNode::ResumeDirect {
                id: number,
                held: vector(after_space(rest)?)?,
            },
            b'x' if rest.is_empty() => ToNode::Gone { id: number },
            b'p' if rest.is_empty() => ToNode::Ping { number },
            b'f' if rest.is_empty() => ToNode::Figures { number },
            b't' => ToNode::Certificate {
                number,
                expires: after_space(rest)?.parse().ok()?,
            },
            b'u' => ToNode::PublicUrl {
                number,
                url: after_space(rest)?,
            },
            _ => return None,
        })
    }

    /// Appends the line with its line end.
    pub fn write(&self, to: &mut Vec<u8>) {
        let written = match self {
            ToNode::Open {
                id,
                address,
                secure,
            } => {
                let secure = if *secure { " secure" } else { "" };
                writeln!(to, "o{id} {address}{secure}")
            }
            ToNode::Frame { id, json } => writeln!(to, "s{id} {json}"),
            ToNode::Resume { ids, room, held } => {
                writeln!(to, "j{} {} {}", id_list(ids), room.stored(), json_of(held))
            }
            ToNode::ResumeDirect { id, held } => writeln!(to, "d{id} {}", json_of(held)),
            ToNode::Gone { id } => writeln!(to, "x{id}"),
            ToNode::Ping { number } => writeln!(to, "p{number}"),
            ToNode::Figures { number } => writeln!(to, "f{number}"),
            ToNode::Certificate { number, expires } => writeln!(to, "t{number} {expires}"),
            ToNode::PublicUrl { number, url } => writeln!(to, "u{number} {url}"),
        };
        written.expect("writing to a `Vec` cannot fail");
    }
}

impl<'a> ToBridge<'a> {
    /// Parses a line without its line end; `None` if it is invalid.
    pub fn read(line: &'a str) -> Option<ToBridge<'a>> {
        let (letter, number, rest) = parse_head(line)?;
        Some(match letter {
            b's' => {
                let (more, rest) = rest.split_once(' ')?;
                let ids = parse_ids_after(number, more)?;
                let (place, json) = place_and_frame(rest)?;
                ToBridge::Direct { ids, place, json }
            }
            b'n' => {
                let (room, held) = room_and_vector(after_space(rest)?)?;
                ToBridge::Handle {
                    handle: number,
                    room,
                    held,
                }
            }
            b'm' => ToBridge::Entered {
                handle: number,
                id: digits(after_space(rest)?)?,
            },
            b'l' => ToBridge::Left {
                handle: number,
                id: digits(after_space(rest)?)?,
            },
            b'r' => {
                let (except, rest) = rest.split_once(' ')?;
                let except = match except.strip_prefix('!') {
                    Some(list) => ids(list)?,
                    None if except.is_empty() => Vec::new(),
                    None => return None,
                };
                let (place, json) = place_and_frame(rest)?;
                ToBridge::Room {
                    handle: number,
                    except,
                    place,
                    json,
                }
            }
            b'v' => ToBridge::Held {
                handle: number,
                held: vector(after_space(rest)?)?,
            },
            b'd' => ToBridge::HeldDirect {
                id: number,
                held: vector(after_space(rest)?)?,
            },
            b'c' if rest.is_empty() => ToBridge::Closed { id: number },
            b'p' => ToBridge::Pong {
                number,
                closed: match rest {
                    "" => false,
                    " closed" => true,
                    _ => return None,
                },
            },
            b'f' => ToBridge::Figures {
                number,
                json: frame(after_space(rest)?)?,
            },
            _ => return None,
        })
    }

    /// Appends the line with its line end.
    pub fn write(&self, to: &mut Vec<u8>) {
        let written = match self {
            ToBridge::Direct { ids, place, json } => {
                writeln!(to, "s{} {}{json}", id_list(ids), place_prefix(place))
            }
            ToBridge::Handle { handle, room, held } => {
                writeln!(to, "n{handle} {} {}", room.stored(), json_of(held))
            }
            ToBridge::Entered { handle, id } => writeln!(to, "m{handle} {id}"),
            ToBridge::Left { handle, id } => writeln!(to, "l{handle} {id}"),
            ToBridge::Room {
                handle,
                except,
                place,
                json,
            } => {
                let mark = if except.is_empty() { "" } else { "!" };
                let except = id_list(except);
                let place = place_prefix(place);
                writeln!(to, "r{handle}{mark}{except} {place}{json}")
            }
            ToBridge::Held { handle, held } => writeln!(to, "v{handle} {}", json_of(held)),
            ToBridge::HeldDirect { id, held } => writeln!(to, "d{id} {}", json_of(held)),
            ToBridge::Closed { id } => writeln!(to, "c{id}"),
            ToBridge::Pong { number, closed } => {
                let closed = if *closed { " closed" } else { "" };
                writeln!(to, "p{number}{closed}")
            }
            ToBridge::Figures { number, json } => writeln!(to, "f{number} {json}"),
        };
        written.expect("writing to a `Vec` cannot fail");
    }
}

/// Returns the letter, the number after it, and the rest of the line.
pub(super) fn parse_head(line: &str) -> Option<(u8, u32, &str)> {
    let letter = *line.as_bytes().first()?;
    if !letter.is_ascii_lowercase() {
        return None;
    }
    let rest = &line[1..];
    let end = rest
        .bytes()
        .position(|b| !b.is_ascii_digit())
        .unwrap_or(rest.len());
    Some((letter, digits(&rest[..end])?, &rest[end..]))
}

pub(super) fn after_space(rest: &str) -> Option<&str> {
    rest.strip_prefix(' ')
}

/// Parses a number that consists only of digits. `str::parse` alone would also accept a leading `+`.
fn digits(text: &str) -> Option<u32> {
    let only = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    only.then(|| text.parse().ok()).flatten()
}

fn ids(list: &str) -> Option<Vec<SessionId>> {
    list.split(',').map(digits).collect()
}

/// Returns a list of session ids: `first`, then the ids in the string `more`, which is empty or looks like `,8,9`.
fn parse_ids_after(first: SessionId, more: &str) -> Option<Vec<SessionId>> {
    let mut all = vec![first];
    match more.strip_prefix(',') {
        Some(list) => all.extend(ids(list)?),
        None if more.is_empty() => {}
        None => return None,
    }
    Some(all)
}

pub(super) fn frame(text: &str) -> Option<&str> {
    text.starts_with('{').then_some(text)
}

fn place_and_frame(text: &str) -> Option<(Option<EventPosition>, &str)> {
    if text.starts_with('{') {
        return Some((None, text));
    }
    let (place, json) = text.split_once(' ')?;
    let (seq, origin) = place.split_once(':')?;
    if !seq.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    let place = EventPosition {
        origin: Origin::parse(origin).ok()?,
        seq: seq.parse().ok()?,
    };
    Some((Some(place), frame(json)?))
}

fn room_and_vector(text: &str) -> Option<(RoomName, VersionVector)> {
    let (room, held) = text.split_once(' ')?;
    Some((RoomName::from_stored(room).ok()?, vector(held)?))
}

fn vector(text: &str) -> Option<VersionVector> {
    let vector: VersionVector = serde_json::from_str(text).ok()?;
    // A bridge adds the log of each live event to its vectors, so they can outgrow the limit for clients.
    vector.check_up_to(PEER_ORIGINS_MAX).ok()
}

fn json_of(vector: &VersionVector) -> String {
    serde_json::to_string(vector).expect("a map of numbers always becomes JSON")
}

fn id_list(ids: &[SessionId]) -> String {
    let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
    ids.join(",")
}

/// Returns the position with the space that follows it, or an empty text for a frame that is no event.
fn place_prefix(place: &Option<EventPosition>) -> String {
    match place {
        Some(EventPosition { origin, seq }) => format!("{seq}:{origin} "),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests;
