//! Every limit of the protocol, with its unit and its reason. `docs/PROTOCOL.md` lists them.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The version of the protocol. A server announces it in its first frame, `connect`.
pub const PROTOCOL_VERSION: u32 = 1;

/// Greatest length of a client's line in bytes, without its line end. The longest chat message fits even if JSON
/// escapes each of its characters.
pub const LINE_BYTES_MAX: usize = 64 * 1024;

/// Greatest size of the `client` and `rooms` of a request `receipts`, in bytes of JSON.
pub const RECEIPTS_BYTES_MAX: usize = 16 * 1024;

/// Greatest length of a line that a server sends, in bytes.
pub const SERVER_LINE_BYTES_MAX: usize = 1024 * 1024;

/// Bytes after which a page of messages ends, even if it has fewer messages than the client requested. The page's field
/// `more` then tells the client that further messages exist.
pub const PAGE_BYTES: usize = 256 * 1024;

/// Greatest length of a message's text, in Unicode scalar values.
pub const TEXT_CHARS_MAX: usize = 4000;

/// Greatest length of a topic, in Unicode scalar values. A topic must fit on one line above the room.
pub const TOPIC_CHARS_MAX: usize = 300;

/// Greatest length of a device's description, such as `Firefox on Linux`, in characters. The rest is cut off.
pub const DEVICE_CHARS_MAX: usize = 60;

/// Greatest length of a user's name, in characters.
pub const NAME_CHARS_MAX: usize = 32;

/// Maximum length of a room's name, in characters.
pub const ROOM_CHARS_MAX: usize = 48;

/// Greatest number of messages in one answer to a `history` request.
pub const HISTORY_MAX: usize = 200;

/// Number of messages in the answer to a `join` or `history` request, if the client does not request another number.
pub const HISTORY_DEFAULT: usize = 50;

/// Number of messages in the answer to a `search` request, if the client does not request another number.
pub const SEARCH_DEFAULT: usize = 20;

/// Greatest length of a search query, in Unicode scalar values: far more than anybody types, but still quick to parse.
pub const QUERY_CHARS_MAX: usize = 1000;

/// Greatest number of words, phrases and filters in a search query. Each of them costs a separate lookup.
pub const QUERY_TERMS_MAX: usize = 32;

/// Least length of a prefix in a search (`de*`), in characters. A shorter prefix would match nearly every message.
pub const QUERY_PREFIX_CHARS_MIN: usize = 2;

/// Greatest length of a nonce, in bytes.
pub const NONCE_BYTES_MAX: usize = 64;

/// Greatest length of `re` (the id that a client gives to a request), in bytes, without its quotes in JSON.
pub const RE_BYTES_MAX: usize = 64;

/// Greatest length of an emoji, in bytes. The longest ones, which show families, have about 40.
pub const EMOJI_BYTES_MAX: usize = 64;

/// Greatest number of logs that a client's version vector (`since`) may name: far more than any cluster has had.
pub const SINCE_ORIGINS_MAX: usize = 1024;

/// Greatest number of logs that a version vector between two nodes may name. More would not fit into a frame.
pub const PEER_ORIGINS_MAX: usize = 65_536;

/// Greatest number of levels of nested arrays and objects in a line.
pub const JSON_DEPTH_MAX: usize = 16;

/// Greatest number of rooms that a session may be in.
pub const SESSION_ROOMS_MAX: usize = 200;

/// Greatest number of users that a `room` frame lists. If a room has more, the answer to `who` lists them all.
pub const ROOM_USERS_LISTED: usize = 100;

/// How far an event's timestamp may be ahead of the local clock and still be trusted. To keep events in order, a node
/// gives each new event a later timestamp than all events that it has stored. It makes an exception for events that are
/// further ahead than this limit, because they probably come from a wrong clock.
pub const CLOCK_AHEAD_MAX: Duration = Duration::from_secs(10);

/// A node marks a message as late if the message arrives more than this long after its time `ts`, and the room already
/// has newer messages. Clients then show that the message came late.
pub const LATE_AFTER: Duration = Duration::from_secs(5);

/// Maximum connections from one address to a node. A team of 1,000 may share the address of its office, each person with
/// a terminal and some tabs.
pub const ADDRESS_CONNECTIONS_MAX: usize = 4_096;

/// Maximum connections from one address to a bridge. A tab that polls needs two.
pub const ADDRESS_WEB_CONNECTIONS_MAX: usize = 2 * ADDRESS_CONNECTIONS_MAX;

/// Maximum bytes of a password, after its normalization.
pub(crate) const PASSWORD_BYTES_MAX: usize = 256;

/// Maximum guests from one address who choose their first password in a day. Every node keeps each member forever.
pub const FIRST_PASSWORDS_PER_DAY: u32 = 5_000;

/// Maximum decisions of a member in 24 hours, such as adding somebody to a private room. Every node keeps each decision
/// forever. The number is enough to fill several rooms for a team of 1,000.
pub const MEMBER_DECISIONS_PER_DAY: usize = 5_000;

/// Maximum decisions of a guest in 24 hours.
pub const GUEST_DECISIONS_PER_DAY: usize = 2_000;

/// Maximum decisions of all guests together in 24 hours, because a guest can come back under another name.
pub const ALL_GUESTS_DECISIONS_PER_DAY: usize = 20_000;

/// Maximum messages of others that a manager deletes in 24 hours: enough to clean up after a spammer.
pub const DELETIONS_PER_DAY: usize = 10_000;

/// Maximum new names of a member in 24 hours. Each former name stays reserved.
pub const RENAMES_PER_DAY: usize = 100;

/// Maximum changes of a member's full name, status and notification settings in 24 hours.
pub const SETTINGS_PER_DAY: usize = 200;

/// Maximum changes of a member's password, with the old one, in 24 hours. A thief needs the password to use them up.
pub const PASSWORD_CHANGES_PER_DAY: usize = 200;

/// Maximum people who use one invitation, and maximum days for which it is valid.
pub const INVITATION_USES_MAX: u32 = 10_000;
pub const INVITATION_DAYS_MAX: u32 = 365;

/// Maximum rooms of an invitation. The invited person's session enters them, and the first room too.
pub const INVITATION_ROOMS_MAX: usize = SESSION_ROOMS_MAX - 1;

/// Maximum characters of a team's name, which has to fit into titles.
pub(crate) const TEAM_NAME_CHARS_MAX: usize = 60;

/// Maximum rooms in which new members land. Each costs a write while the person waits to get in.
pub const TEAM_ROOMS_MAX: usize = 20;

/// Maximum devices on which a member is signed in. Their list fits into one line.
pub const DEVICES_MAX: usize = 2_000;

/// A device that was used for less than [`DEVICE_IN_USE`] is signed out after this many later sign-ins of its user.
/// Otherwise a script that keeps signing in with a password would use up [`DEVICES_MAX`].
pub const ABANDONED_DEVICE_SIGN_INS: usize = 1_000;

/// The time between a device's sign-in and its last use from which the device counts as being in use.
pub const DEVICE_IN_USE: Duration = Duration::from_hours(1);

/// Maximum reactions to one message, and maximum bytes of their emoji and names. A page with the message fits into a
/// line.
pub const REACTIONS_MAX: usize = 5_000;
pub const REACTIONS_BYTES_MAX: usize = 256 * 1024;

/// Maximum rooms to which an app may send.
pub const APP_ROOMS_MAX: usize = 50;

/// Maximum minutes for which somebody can be muted: a year.
pub const MUTE_MINUTES_MAX: u32 = 365 * 24 * 60;

/// Maximum entries on a page of the audit log.
pub const AUDIT_PAGE_MAX: usize = 200;

/// Counting a room's unread messages stops at this number, which means "so many or more".
pub const UNREAD_MAX: u32 = 1_000;

/// Counting a thread's replies stops at this number, which means "so many or more".
pub const THREAD_REPLIES_COUNTED: u32 = 1_000;

/// Maximum keywords of a user, and maximum characters of one. The node looks for each in every unread message.
pub const KEYWORDS_MAX: usize = 20;
pub const KEYWORD_CHARS_MAX: usize = 64;

/// Maximum notification targets of a user. Each message can cause a request for each.
pub const TARGETS_MAX: usize = 10;

/// Maximum bytes of a target's URL. Those of Microsoft's push service have up to about 1,000.
pub const TARGET_URL_BYTES_MAX: usize = 2048;

/// Maximum codes that a member has mailed in 24 hours, because the address may be a stranger's.
pub const MAIL_CODES_PER_DAY: usize = 3;

/// Maximum minutes of "do not disturb": 30 days.
pub const PAUSE_MINUTES_MAX: u32 = 30 * 24 * 60;

/// Maximum people whom a user ignores. Every node keeps each version of the list forever.
pub const IGNORED_MAX: usize = 200;

/// Maximum characters of a full name and of a status text. Both fit into a row of the list of people.
pub const FULL_NAME_CHARS_MAX: usize = 64;
pub const STATUS_CHARS_MAX: usize = 100;

/// Maximum people in a conversation. More would not be told apart by their names; they need a private room.
pub const CONVERSATION_PEOPLE_MAX: usize = 12;

/// The limits that `connect` reports to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Limits {
    /// Maximum length of a line from a client, in bytes.
    pub line: u32,
    /// Maximum length of a text, in Unicode scalar values.
    pub text: u32,
    /// Maximum length of a user's name, in Unicode scalar values.
    pub name: u32,
    /// Maximum length of a room's name, in characters.
    pub room: u32,
    /// Maximum number of messages in one answer to a `history` request.
    pub history: u32,
}

impl Limits {
    /// The limits of this version.
    pub const CURRENT: Limits = Limits {
        line: LINE_BYTES_MAX as u32,
        text: TEXT_CHARS_MAX as u32,
        name: NAME_CHARS_MAX as u32,
        room: ROOM_CHARS_MAX as u32,
        history: HISTORY_MAX as u32,
    };
}
