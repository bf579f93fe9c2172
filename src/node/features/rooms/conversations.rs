//! The request `conversation`. A conversation of three or more is a private room whose name in the log follows from its
//! people. It has no managers, so nobody can add a person or an app to it.

use std::collections::BTreeSet;

use chat_protocol::fact::{Author, Change, RoomRole};
use chat_protocol::limits::{CONVERSATION_PEOPLE_MAX, ROOM_CHARS_MAX};
use chat_protocol::requests::NamedUser;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, Uid, answer, request};

use super::members::check_may_add;
use crate::handler::{RequestContext, find_person, find_recipient};
use crate::shared::Shared;

/// The label of a conversation whose people's names make no valid name of a room.
const FALLBACK_LABEL: &str = "conversation";

pub(super) async fn open(
    context: &RequestContext,
    request::Conversation { users }: request::Conversation,
) -> Result<answer::Conversation, Refusal> {
    let shared = &context.shared;
    let own = &context.user.uid;
    let too_many = || {
        let why = format!(
            "a conversation can have {CONVERSATION_PEOPLE_MAX} people at most: create a private room instead"
        );
        Refusal::new(ErrorCode::BadFrame, why)
    };
    let mut people = BTreeSet::from([own.clone()]);
    for user in &users {
        context.find_known_user(user)?;
        people.insert(find_person(shared, user)?.0);
        if people.len() > CONVERSATION_PEOPLE_MAX {
            return Err(too_many());
        }
    }
    // A conversation that exists stays readable when one of its people is banned.
    let exists = people.len() > 2
        && shared
            .access()
            .private_members(&RoomName::of_conversation(&people))
            .len()
            == people.len();
    // The owner of an imported person reads a direct message after claiming that person.
    let is_imported = |uid: &Uid| {
        uid != own
            && shared
                .accounts
                .read(|accounts| accounts.imported.get(uid).is_some() && !accounts.is_removed(uid))
    };
    let is_bot = |uid: &Uid| shared.accounts.read(|accounts| accounts.is_bot(uid));
    let has_reader = people.len() == 2 && people.iter().any(|uid| is_imported(uid) || is_bot(uid));
    for user in users.iter().filter(|_| !exists && !has_reader) {
        find_recipient(shared, user)?;
    }
    let room = match people.len() {
        _ if users.is_empty() => return Err(Refusal::field("users", "is empty")),
        ..=2 => RoomKey::direct(own, people.iter().find(|uid| *uid != own).unwrap_or(own)),
        _ => RoomKey::Room(find_or_begin(context, &people).await?),
    };
    Ok(answer::Conversation {
        room: context.room_label(&room),
        people: conversation_people(shared, &room, own).unwrap_or_default(),
    })
}

async fn find_or_begin(
    context: &RequestContext,
    people: &BTreeSet<Uid>,
) -> Result<RoomName, Refusal> {
    let shared = &context.shared;
    let own = &context.user.uid;
    let room = RoomName::of_conversation(people);
    let _alone = shared.exclusive_change.lock().await;
    let mut members = shared.access().private_members(&room);
    if members.iter().any(|member| !people.contains(member)) {
        let message = "somebody else was added to this conversation: create a private room instead";
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    if members.len() == people.len() {
        return Ok(room);
    }
    people
        .iter()
        .try_for_each(|other| check_may_add(context, other))?;
    shared.access().check_not_muted(own, None)?;
    shared
        .access()
        .check_may_talk(&Vec::from_iter(people.iter().cloned()))?;

    // A user may create a private room only alone. That fact counts towards the user's daily limit,
    // and the node adds the others.
    if members.is_empty() {
        let by = Author::Self_ { uid: own.clone() };
        shared
            .decide(by, "", vec![role(shared, &room, people, own)])
            .await?;
        members.push(own.clone());
    }
    let others = people.iter().filter(|uid| !members.contains(uid));
    let roles = others.map(|uid| role(shared, &room, people, uid)).collect();
    shared.decide(Author::Machine, "", roles).await?;
    Ok(room)
}

/// Returns a label with the names of a member's partners, for clients that show a conversation as a private room.
pub(crate) fn conversation_label(others: impl Iterator<Item = String>) -> RoomName {
    let mut names: Vec<String> = others.map(|name| name.to_lowercase()).collect();
    names.sort_unstable();
    let wanted: String = names.join("-").chars().take(ROOM_CHARS_MAX).collect();
    let wanted = RoomName::parse(&wanted).or_else(|_| RoomName::parse(FALLBACK_LABEL));
    wanted.expect("the fallback is a room's name")
}

/// Returns the change that makes a user a member.
fn role(shared: &Shared, room: &RoomName, people: &BTreeSet<Uid>, uid: &Uid) -> Change {
    let others = people.iter().filter(|other| *other != uid);
    let wanted = conversation_label(others.map(|other| shared.named_user(other).name));
    Change::RoomRole {
        room: room.clone(),
        uid: uid.clone(),
        role: RoomRole::Member,
        label: shared
            .accounts
            .read(|accounts| accounts.rooms.free_label(&wanted, uid)),
    }
}

/// Returns the other people of a conversation, in the order of their names; `None` for a room.
pub(crate) fn conversation_people(
    shared: &Shared,
    room: &RoomKey,
    uid: &Uid,
) -> Option<Vec<NamedUser>> {
    let others: Vec<Uid> = match room {
        RoomKey::Direct(..) => vec![shared.lock_people().shown_partner(room, uid)?.clone()],
        RoomKey::Room(name) if name.is_of_conversation() => {
            let mut members = shared.access().private_members(name);
            members.retain(|member| member != uid);
            members
        }
        RoomKey::Room(_) => return None,
    };
    let mut people: Vec<NamedUser> = others.iter().map(|uid| shared.named_user(uid)).collect();
    people.sort_by_cached_key(|user| user.name.to_lowercase());
    Some(people)
}
