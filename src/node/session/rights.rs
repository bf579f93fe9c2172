//! Restricts which requests a session may make, independently of the user's rank. Most sessions may make every request.
//! An app may only write to some rooms. If it may read them, it also takes part in direct conversations.

use chat_protocol::requests::{Right, Rule};
use chat_protocol::{ClientFrame, ErrorCode, Refusal, RoomName, RoomRef, Uid};

use crate::accounts::facts::Accounts;

/// The requests that a session may make.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rights {
    Everything,
    /// Only requests for statistics. A client gets these rights in a closed chat if it has the node's administrator
    /// token but no account.
    Figures,
    /// The session of an app, which sends to these rooms.
    App {
        rooms: Vec<RoomName>,
        /// Whether the app may also read these rooms.
        read: bool,
    },
}

impl Rights {
    /// Checks that the session may make this request. `find` resolves a room name in the request to the room's name in
    /// the log. The two names can differ for a private room.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check(
        &self,
        frame: &ClientFrame,
        find: impl Fn(&RoomRef) -> Option<RoomName>,
    ) -> Result<(), Refusal> {
        self.check_rule(&frame.rule(), find)
    }

    /// Like [`Rights::check`], for a request's row in the table of requests.
    pub(crate) fn check_rule(
        &self,
        rule: &Rule<'_>,
        find: impl Fn(&RoomRef) -> Option<RoomName>,
    ) -> Result<(), Refusal> {
        if rule.right == Right::Anybody {
            return Ok(());
        }
        match self {
            Rights::Everything => Ok(()),
            Rights::Figures => Err(forbidden(
                "this chat is invite-only, and you see only the statistics of its nodes until you sign in: type /code \
                 CODE or /signin NAME"
                    .to_owned(),
            )),
            Rights::App { rooms, read } => check_app(rooms, *read, rule, find),
        }
    }

    /// Returns whether the session may send to rooms, but not read them.
    pub fn only_sends(&self) -> bool {
        matches!(self, Rights::App { read: false, .. })
    }
}

fn check_app(
    rooms: &[RoomName],
    read: bool,
    rule: &Rule<'_>,
    find: impl Fn(&RoomRef) -> Option<RoomName>,
) -> Result<(), Refusal> {
    let verb = match rule.right {
        Right::AppSends => "send to",
        Right::AppReads if read => "read",
        Right::AppReads => return Err(forbidden("this app may send, but not read".to_owned())),
        _ => {
            return Err(forbidden(
                "an app may only send to its rooms and read them".to_owned(),
            ));
        }
    };
    let room = match rule.room.room() {
        // `room_access` keeps the app's other rooms out of the answer.
        None => return Ok(()),
        Some(RoomRef::Direct(_) | RoomRef::DirectUid(_)) if read => return Ok(()),
        Some(RoomRef::Direct(_) | RoomRef::DirectUid(_)) => return Err(no_direct_messages()),
        Some(room) => room,
    };
    let is_named = |name: &RoomName| rooms.contains(name);
    match (find(room), room) {
        (Some(name), _) if is_named(&name) => Ok(()),
        // The room is in the app's list, but the app's creator has lost access to it. The check passes anyway, so that
        // the request's handler can return the more specific error.
        (None, RoomRef::Room(name)) if is_named(name) => Ok(()),
        _ => Err(forbidden(format!(
            "this app may not {verb} {room}; its creator can add the room with `chat app rooms`"
        ))),
    }
}

pub(crate) fn no_direct_messages() -> Refusal {
    forbidden(
        "an app needs read access to send direct messages; create it again with --read".to_owned(),
    )
}

fn forbidden(message: String) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}

pub(crate) fn rights_of(accounts: &Accounts, uid: &Uid) -> Rights {
    match accounts.get(uid).and_then(|account| account.app.as_ref()) {
        Some(app) => Rights::App {
            rooms: app.rooms.clone(),
            read: app.read,
        },
        None => Rights::Everything,
    }
}
