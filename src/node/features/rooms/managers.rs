//! Gives a private room a manager if none of its managers can get in.
//!
//! The facts alone let the longest member follow a manager who has left or was removed. They do not say that a guest is
//! shut out, and all nodes must judge them alike. So here the node stores a fact that names the new manager,
//! and the guest stays a manager too, in case they come back.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::fact::{Change, RoomRole};
use chat_protocol::time::days;
use chat_protocol::{RoomName, Ts, Uid};

use crate::accounts::facts::{Accounts, DeviceSignIn, PrivateRoomMember};
use crate::accounts::tokens::TOKEN_VALID;
use crate::online::people::People;
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// For this many seconds after its start, a node may not have heard yet when the other nodes last saw a guest.
const LAST_SEEN_KNOWN_AFTER_S: u64 = 60;

/// A room waits this long for an imported moderator whom nobody has claimed yet: three days, so that a move on a Friday
/// appoints nobody. Meanwhile nobody can add people to the room.
const IMPORTED_AWAITED: Duration = days(3);

/// The reason that the room's audit log gives.
const WHY: &str = "no moderator can get in";

/// If no manager of this room can get in, appoints the member who has been there longest and can. Does nothing for an
/// open room.
pub(super) async fn appoint_manager(shared: &Shared, room: &RoomName) {
    loop {
        let revision = shared.accounts.revision();
        let Some(change) = appointment(shared, room) else {
            return;
        };
        // The chosen member may leave meanwhile, and the appointment would bring them back.
        match shared
            .decide_unless_changed(revision, WHY, vec![change])
            .await
        {
            Ok(false) => {}
            Ok(true) => return,
            // The request that has led here is complete without this fact, and the room's next visitor tries again.
            Err(refusal) => {
                return tracing::warn!(error = %refusal.message, "cannot appoint a moderator of a private room");
            }
        }
    }
}

/// Calls [`appoint_manager`] for the private rooms of these users.
pub(crate) async fn appoint_missing_managers(shared: &Shared, users: &[Uid]) {
    let rooms: BTreeSet<RoomName> = shared.accounts.read(|accounts| {
        let rooms = users.iter().flat_map(|uid| accounts.rooms.rooms_of(uid));
        rooms.cloned().collect()
    });
    for room in &rooms {
        appoint_manager(shared, room).await;
    }
}

/// Returns whether the user is a member of the room, but cannot get into the chat.
pub(super) fn is_shut_out(shared: &Shared, room: &RoomName, uid: &Uid) -> bool {
    let now = time_for_expiry(shared);
    let people = shared.lock_people();
    shared.accounts.read(|accounts| {
        let member = accounts.rooms.get(room).and_then(|room| room.member(uid));
        member.is_some_and(|member| !can_get_in(now, &people, accounts, uid, member))
    })
}

fn appointment(shared: &Shared, room: &RoomName) -> Option<Change> {
    let now = time_for_expiry(shared);
    let awaited_since = shared.expiry_time().unwrap_or_default() - IMPORTED_AWAITED;
    let people = shared.lock_people();
    shared.accounts.read(|accounts| {
        let private = accounts
            .rooms
            .get(room)
            .filter(|_| !room.is_of_conversation())?;
        let is_in = |(uid, member): &(&Uid, &PrivateRoomMember)| {
            can_get_in(now, &people, accounts, uid, member)
        };
        let mut managers = private.members().filter(|(_, member)| member.is_manager);
        let is_awaited = |(uid, member): &(&Uid, &PrivateRoomMember)| {
            member.has_manager_role
                && member.since > awaited_since
                && people.names.is_only_imported(uid)
        };
        if managers.any(|manager| is_in(&manager) || is_awaited(&manager)) {
            return None;
        }
        let members = private.members().filter(is_in);
        let (uid, _) = members.min_by_key(|(uid, member)| (member.since, *uid))?;
        Some(Change::RoomRole {
            room: room.clone(),
            uid: uid.clone(),
            role: RoomRole::Manager,
            label: accounts.rooms.label_of(room, uid)?.clone(),
        })
    })
}

/// Returns the time against which guests' tokens are measured; `None` if other nodes may have seen a guest more recently
/// than this one knows.
fn time_for_expiry(shared: &Shared) -> Option<Ts> {
    let is_informed = shared.started.elapsed().as_secs() >= LAST_SEEN_KNOWN_AFTER_S
        && shared.is_up_to_date(Need::MajorityFacts);
    shared.expiry_time().filter(|_| is_informed)
}

/// Returns whether a member of a room is a person of the team who can sign in. A guest cannot if the chat was closed without them,
/// or if their tokens have expired.
fn can_get_in(
    now: Option<Ts>,
    people: &People,
    accounts: &Accounts,
    uid: &Uid,
    member: &PrivateRoomMember,
) -> bool {
    if !accounts.is_guest(uid) {
        return !accounts.is_app(uid) && !accounts.is_removed(uid) && !accounts.is_external(uid);
    }
    let seen = people.names.last_seen(uid).unwrap_or_default();
    let has_expired = now.is_some_and(|now| now.since(seen.max(member.since)) > TOKEN_VALID)
        && !people.presence.is_here(uid);
    !has_expired && accounts.check_device(uid, DeviceSignIn::default()).is_ok()
}
