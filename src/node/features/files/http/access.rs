//! Says who has sent a request about files, and whether they may write to a room or read it. Each request is checked
//! anew, so a removal counts at once.

use chat_protocol::accounts::Access;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomRef, Ts, Uid};
use http::header;

use super::FileRequest;
use crate::accounts::facts::DeviceSignIn;
use crate::accounts::tokens::{TokenUser, Tokens};
use crate::features::apps::app_of_token;
use crate::features::sign_in::{self, check_device};
use crate::features::team;
use crate::handler::not_secure;
use crate::session::no_direct_messages;
use crate::shared::Shared;

/// Returns the user whose token is in `Authorization`; `None` if there is no token.
///
/// # Errors
/// `bad_token`, `forbidden`.
pub(super) fn bearer(request: &FileRequest) -> Result<Option<TokenUser>, Refusal> {
    let credentials = request.header(header::AUTHORIZATION);
    let credentials = credentials.and_then(|credentials| credentials.split_once(' '));
    // A proxy's password may stand there too.
    let Some((_, token)) = credentials.filter(|(kind, _)| kind.eq_ignore_ascii_case("bearer"))
    else {
        return Ok(None);
    };
    let shared = &request.shared;
    let token = token.trim();
    let Some((uid, name)) = app_of_token(shared, token)? else {
        return check_token(shared, &shared.tokens, token).map(Some);
    };
    if !request.is_secure() {
        return Err(not_secure());
    }
    let now = shared.now();
    let sign_in = shared.accounts.read(|accounts| DeviceSignIn {
        at: accounts.next_sign_in(&uid, now),
        password_at: accounts.password_at(&uid),
    });
    let app = TokenUser {
        uid,
        name,
        claimed_at: Ts(0),
        issued_at: now,
        sign_in,
    };
    check_device(shared, app).map(Some)
}

pub(super) fn check_token(
    shared: &Shared,
    tokens: &Tokens,
    token: &str,
) -> Result<TokenUser, Refusal> {
    let last_seen = |uid: &Uid| shared.lock_people().names.last_seen(uid);
    sign_in::check_token(shared, tokens, token, last_seen)
}

pub(super) fn no_token() -> Refusal {
    let message = "sign in first: send the token of a session or an app in `Authorization: Bearer`";
    Refusal::new(ErrorCode::NotJoined, message)
}

/// Checks that the user may send to the room.
pub(super) fn check_may_send(shared: &Shared, uid: &Uid, room: &RoomRef) -> Result<(), Refusal> {
    let key = shared.access().find_room(room, uid);
    let is_app = shared.accounts.read(|accounts| accounts.is_app(uid));
    let key = match key {
        _ if matches!(room, RoomRef::Direct(_) | RoomRef::DirectUid(_))
            && only_sends(shared, uid) =>
        {
            return Err(no_direct_messages());
        }
        Err(refusal) if is_app && refusal.code == ErrorCode::NoSuchRoom => {
            let message = format!(
                "this app may not send to {room}; its creator can add the room with `chat app rooms`"
            );
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        key => key?,
    };
    shared.access().check_may_write(uid, &key)
}

/// Returns whether the user may read the room. The open rooms of an open chat need no user, since anybody could join.
pub(super) fn may_read(shared: &Shared, uid: Option<&Uid>, room: &RoomKey) -> bool {
    match (uid, room) {
        (Some(uid), _) => shared.access().may_see(room, uid) && !only_sends(shared, uid),
        (None, RoomKey::Room(name)) => {
            team::announced_access(shared) == Access::Open && !shared.access().is_private(name)
        }
        (None, RoomKey::Direct(..)) => false,
    }
}

fn only_sends(shared: &Shared, uid: &Uid) -> bool {
    shared
        .accounts
        .read(|accounts| accounts.app_account(uid).is_some_and(|app| !app.read))
}
