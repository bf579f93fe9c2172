//! Text mode: the plain-text interface for a person at `telnet` or `nc`, who types lines and reads lines.
//!
//! Text mode lies between the connection and its session: typed lines become requests like those of any client, and the
//! frames that come back become plain text. It keeps the state that a client program would keep (the name, the current
//! room, the latest messages), and must never do what a client could not request itself.
//!
//! The connection creates a [`TextMode`] if the client's first line does not begin with `{`, and so is not a JSON
//! frame. From then on, the connection
//!
//! - handles all requests from [`TextMode::next_request`] before it takes the next line;
//! - takes no line while [`TextMode::is_waiting`] is true, because the pending response decides whether the next line
//!   is a user name or a chat message, and to which room a message goes;
//! - passes each line to [`TextMode::typed`], after first passing any held-back message from [`TextMode::next_held`];
//! - passes each frame for the client to [`TextMode::frame`] or, if it is already encoded, to `frame_lines`.
//!
//! So `printf 'bob\n/join ops\nhello\n' | nc` says hello in `ops`, and only after joining it.

pub(crate) mod greeting;
mod held_edits;
mod input;
mod line_editing;
mod line_parts;
mod links;
mod name_claim;
mod paging;
mod presence;
mod recent_messages;
mod render;
mod room_states;
#[cfg(test)]
mod tests;
mod unanswered_texts;

use std::collections::{BTreeMap, VecDeque};

use chat_common::debounce::Debouncer;
pub use chat_protocol::FIRST_ROOM;
use chat_protocol::MessageId;
use chat_protocol::accounts::Access;
use chat_protocol::names::RoomRef;
use chat_protocol::paging::PrintedUrgent;
use chat_protocol::requests::TeamInfo;
use chat_protocol::server::MessageUpdate;
use chat_protocol::{ClientFrame, Re, Refusal, Request, Response, ServerFrame, Ts, Uid};
pub use greeting::HINT;
use jiff::civil::Date;
use jiff::tz::TimeZone;
pub use name_claim::InputPause;
use name_claim::NameClaim;
use recent_messages::RecentMessages;
use unanswered_texts::UnansweredTexts;

/// Messages that are shown on joining a room: about a screen of a terminal.
pub const JOIN_MESSAGES: usize = 20;

/// Messages that `/history` shows by default.
pub const HISTORY_MESSAGES: usize = 50;

/// Maximum number of users that `/who` lists by name. Further users are only counted, as in `and 12 more`.
pub const WHO_USERS_MAX: usize = 200;

#[derive(Debug)]
pub struct TextMode {
    zone: TimeZone,
    /// Whether a name is enough to get in, for the greeting.
    access: Access,
    /// The team's details, as an administrator would get them.
    team: TeamInfo,
    /// The current time. The connection updates it before each call of [`TextMode::typed`].
    now: Ts,
    /// The progress of choosing a name, until the person is signed in.
    name_claim: NameClaim,
    /// The user as whom the person is signed in; `None` before the session is open.
    user: Option<CurrentUser>,
    /// The room to which typed texts are sent.
    current: Option<String>,
    /// The rooms that the session is in, with their topics.
    rooms: BTreeMap<String, String>,
    /// Requests that the connection has to handle.
    requests: VecDeque<Request>,
    printed_urgent: PrintedUrgent,
    /// The request whose response must arrive before the next line is handled.
    awaited: Option<AwaitedRequest>,
    /// The chat messages that the person has sent and the server has not yet confirmed or refused.
    unanswered: UnansweredTexts,
    /// The latest messages on the screen.
    recent: RecentMessages,
    held_edits: Debouncer<MessageId, MessageUpdate>,
    /// Where `/history more` continues: in this room, with the messages before this time.
    older_than: Option<(String, Ts)>,
    /// The date of the latest line on the screen. If the next message has a different date, text mode prints that date
    /// first.
    last_day: Option<Date>,
    /// The id and new name from the last `renamed` frame, to detect repeats. The frame arrives once for each room that
    /// the person shares with the renamed user, but the screen shows the rename only once.
    last_renamed: Option<(Uid, String)>,
    /// The limit in the last `sign_on_due`.
    sign_on_until: Option<Ts>,
    /// The message that `/resolve` ends.
    last_urgent: Option<MessageId>,
    room_states: room_states::RoomStates,
}

#[derive(Debug)]
struct CurrentUser {
    name: String,
    uid: Uid,
}

/// A request that text mode remembers until the response arrives, because the response changes what later lines mean or
/// is shown in a special way.
#[derive(Clone, Debug, PartialEq, Eq)]
enum AwaitedRequest {
    ClaimName,
    Join,
    /// Opens a direct conversation by requesting its latest messages.
    OpenDirect,
    Leave(String),
    Remove(String),
    /// Marks the user as away, or back.
    Away(bool),
    Topic,
    Who,
    Rooms,
    /// The list from which an external member's first room is chosen.
    FirstRoom,
    Search,
    Pins,
    /// A block of history: the newest messages or, if `older` is true, those before the block that was shown last.
    History {
        older: bool,
    },
}

impl TextMode {
    /// Creates a text mode. `zone` is the time zone of the times on the screen. `now` is the current time; text mode
    /// prints no date line before today's first message, unless it has shown another day in between.
    pub fn new(zone: TimeZone, now: Ts) -> TextMode {
        TextMode {
            last_day: line_parts::date(now, &zone),
            zone,
            access: Access::Open,
            team: TeamInfo::default(),
            now,
            name_claim: NameClaim::default(),
            user: None,
            current: None,
            rooms: BTreeMap::new(),
            requests: VecDeque::new(),
            printed_urgent: PrintedUrgent::default(),
            awaited: None,
            unanswered: UnansweredTexts::default(),
            recent: RecentMessages::default(),
            held_edits: Debouncer::default(),
            older_than: None,
            last_renamed: None,
            sign_on_until: None,
            last_urgent: None,
            room_states: Default::default(),
        }
    }

    pub(crate) fn with_access(self, access: Access, team: TeamInfo) -> TextMode {
        TextMode {
            access,
            team,
            ..self
        }
    }

    /// Handles a typed line, which must not contain its line ending. Writes a reply to `out` at once, unless the line
    /// needs a request. [`TextMode::next_request`] returns the requests.
    pub fn typed(&mut self, line: &str, out: &mut Vec<u8>) {
        input::handle_line(self, line, out);
    }

    /// Sets the time at which the next lines are typed.
    pub fn set_now(&mut self, now: Ts) {
        self.now = now;
    }

    /// Takes the chat message that was held back because the person typed it before a name was accepted. Call it only
    /// if [`TextMode::is_waiting`] returns false, and pass the text to [`TextMode::typed`] before any other line.
    pub fn next_held(&mut self) -> Option<String> {
        self.name_claim.take_held_text()
    }

    /// If a user name was just refused, returns how long the connection should wait for another line. Text mode reports
    /// the refusal only if no line arrives during this pause, because a script sends its chat message right after the
    /// name. A line that does arrive is handled, and may start another pause.
    pub fn pause(&self) -> Option<InputPause> {
        self.name_claim.pause()
    }

    /// Ends the pause that follows a refused name. Call it when no line has arrived during the pause, or when the
    /// client has closed its side of the connection.
    pub fn pause_is_over(&mut self, out: &mut Vec<u8>) {
        name_claim::end_pause(self, out);
    }

    pub fn next_request(&mut self) -> Option<Request> {
        self.requests.pop_front()
    }

    pub fn has_requests(&self) -> bool {
        !self.requests.is_empty()
    }

    /// Returns whether the next line must wait for the response to a request.
    pub fn is_waiting(&self) -> bool {
        self.awaited.is_some() || (self.user.is_none() && self.name_claim.has_held_text())
    }

    /// Returns whether text mode still holds back a chat message that the person typed before a name was accepted.
    pub fn has_held(&self) -> bool {
        self.name_claim.has_held_text()
    }

    /// Returns whether earlier input is still pending: a request is queued, or a chat message is held back until the
    /// person has a name.
    pub fn has_more(&self) -> bool {
        self.has_requests() || self.has_held()
    }

    /// Writes a frame from the server to `out` as plain text. Leaves out frames that are of no interest to a person.
    pub fn frame(&mut self, response: &Response, out: &mut Vec<u8>) {
        render::frame(self, response, out);
    }

    /// Writes a frame to `out` as plain text, like [`TextMode::frame`]. The frame is already encoded as a line of JSON.
    pub fn frame_line(&mut self, line: &[u8], out: &mut Vec<u8>) {
        self.frame_lines(line, |_| true, |_| false, out);
    }

    /// Writes lines of JSON to `out` as plain text. Only guests get a notice when they come or go.
    pub(crate) fn frame_lines(
        &mut self,
        lines: &[u8],
        is_guest: impl Fn(&Uid) -> bool,
        is_app: impl Fn(&Uid) -> bool,
        out: &mut Vec<u8>,
    ) {
        let lines = std::str::from_utf8(lines).unwrap_or_default().lines();
        for Response { frame, re } in lines.filter_map(|line| Response::decode(line).ok()) {
            match presence::of_guests_only(frame, &is_guest) {
                Some(ServerFrame::MessageUpdate(update)) if is_app(&update.id.uid()) => {
                    self.update_of_app(update, tokio::time::Instant::now().into_std(), out);
                }
                Some(frame) => self.frame(&Response { frame, re }, out),
                None => {}
            }
        }
    }

    /// Tells the person that the connection has skipped a line, because it was too long or not UTF-8.
    pub fn skipped(&mut self, refusal: &Refusal, out: &mut Vec<u8>) {
        line_parts::write_notice(out, &format!("not sent: {}", refusal.message));
    }

    /// Queues a request whose response must arrive before the next line is handled.
    fn send_and_wait(&mut self, asked: AwaitedRequest, frame: ClientFrame) {
        self.awaited = Some(asked);
        self.queue(AWAITED_RE, frame);
    }

    /// Queues a request. The next line need not wait for its response.
    fn send(&mut self, frame: ClientFrame) {
        let re = match &frame {
            ClientFrame::Send { .. } => TEXT_RE,
            _ => COMMAND_RE,
        };
        self.queue(re, frame);
    }

    fn queue(&mut self, re: &str, frame: ClientFrame) {
        let re = Some(Re::Text(re.to_owned()));
        self.requests.push_back(Request { re, frame });
    }

    fn is_current(&self, room: &str) -> bool {
        self.current.as_deref() == Some(room)
    }

    /// Returns the current room in the form that requests use.
    fn current_room(&self) -> Option<RoomRef> {
        self.current
            .as_deref()
            .and_then(|room| RoomRef::parse(room).ok())
    }
}

/// The id (`re`) of a request whose response must arrive before the next line is handled. The response repeats this id.
const AWAITED_RE: &str = "asked";

/// The request id (`re`) of every chat message that the person sends. The response repeats this id. Text mode handles
/// the next line without waiting for the response.
const TEXT_RE: &str = "sent";

/// The request id (`re`) of all other requests. The response repeats this id. Text mode handles the next line without
/// waiting for the response.
const COMMAND_RE: &str = "command";
