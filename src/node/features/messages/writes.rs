//! Requests that store events: sending, editing, deleting, reacting, topics.
//!
//! Each event is queued in the store immediately, so a session's events are stored in the order of its requests. The
//! response is sent once enough nodes have written the event to disk.

use chat_protocol::fact::{Author, Change};
use chat_protocol::limits::{REACTIONS_BYTES_MAX, REACTIONS_MAX};
use chat_protocol::server::{Done, Message, Sent, TopicChanged};
use chat_protocol::{
    Body, ErrorCode, MessageId, Nonce, Refusal, RoomKey, RoomRef, ServerFrame, Ts, Uid, UserName,
    answer, request,
};

use crate::accounts::facts::{DeviceSignIn, SignedOut};
use crate::features::apps;
use crate::features::people::deletion_author;
use crate::handler::{Reply, RequestContext, RequestError, Started, new_nonce};
use crate::online::names::Stay;
use crate::session::Rights;
use crate::store::{NewEvent, StoreError, WriteReceipt};

/// The response that a write gets. It holds the value that the answer repeats.
trait WriteResponse: Send + 'static {
    type Answer: 'static;

    fn reply(
        self,
        context: RequestContext,
        receipt: WriteReceipt,
        copies: u32,
    ) -> Reply<Self::Answer>;
}

struct MessageSent(Nonce);

struct TopicSet(String);

/// An edit, a deletion or a reaction.
struct MessageChanged;

impl WriteResponse for MessageSent {
    type Answer = Sent;

    fn reply(self, context: RequestContext, receipt: WriteReceipt, copies: u32) -> Reply<Sent> {
        let WriteReceipt {
            id, room, place, ..
        } = receipt;
        let notice = successor_notice(&context, &room);
        let sent = Sent {
            room: context.room_label(&room),
            nonce: self.0,
            id,
            ts: place.ts,
            origin: place.origin,
            seq: place.seq,
            copies,
        };
        Reply::to(context.re, sent).preceded_by(notice)
    }
}

impl WriteResponse for TopicSet {
    type Answer = TopicChanged;

    fn reply(self, context: RequestContext, receipt: WriteReceipt, _: u32) -> Reply<TopicChanged> {
        let WriteReceipt { room, place, .. } = receipt;
        let name = context
            .shared
            .lock_people()
            .name(&context.user.uid)
            .cloned();
        let changed = TopicChanged {
            room: context.room_label(&room),
            topic: self.0,
            user: name.map_or_else(String::new, |name| name.to_string()),
            ts: place.ts,
            origin: place.origin,
            seq: place.seq,
        };
        Reply::to(context.re, changed)
    }
}

impl WriteResponse for MessageChanged {
    type Answer = Done;

    fn reply(self, context: RequestContext, receipt: WriteReceipt, _: u32) -> Reply<Done> {
        Reply::to(context.re, Done::at(receipt.place))
    }
}

pub(super) fn send(context: RequestContext, request: request::Send) -> Started<answer::Sent> {
    let request::Send {
        room,
        text,
        nonce,
        reply_to,
        after,
    } = request;
    let nonce = nonce.unwrap_or_else(new_nonce);
    let response = MessageSent(nonce.clone());
    write_event(
        context,
        room,
        Body::Message { text, reply_to },
        nonce,
        after,
        response,
    )
}

pub(super) fn edit(context: RequestContext, request: request::Edit) -> Started<answer::Ok> {
    let request::Edit {
        room,
        id,
        text,
        nonce,
        after,
    } = request;
    let nonce = nonce.unwrap_or_else(new_nonce);
    write_event(
        context,
        room,
        Body::Edit { id, text },
        nonce,
        after,
        MessageChanged,
    )
}

pub(super) fn delete(context: RequestContext, request: request::Delete) -> Started<answer::Ok> {
    let request::Delete {
        room,
        id,
        nonce,
        after,
    } = request;
    let nonce = nonce.unwrap_or_else(new_nonce);
    write_event(
        context,
        room,
        Body::Delete { id },
        nonce,
        after,
        MessageChanged,
    )
}

pub(super) fn react(context: RequestContext, request: request::React) -> Started<answer::Ok> {
    let request::React {
        room,
        id,
        emoji,
        on,
        nonce,
        after,
    } = request;
    let nonce = nonce.unwrap_or_else(new_nonce);
    write_event(
        context,
        room,
        Body::React { id, emoji, on },
        nonce,
        after,
        MessageChanged,
    )
}

pub(super) fn set_topic(
    context: RequestContext,
    request: request::Topic,
) -> Started<answer::Topic> {
    let request::Topic {
        room,
        topic,
        nonce,
        after,
    } = request;
    if matches!(room, RoomRef::Direct(_) | RoomRef::DirectUid(_)) {
        let message = "a direct conversation has no topic";
        return context.refuse(Refusal::new(ErrorCode::BadRoom, message));
    }
    let nonce = nonce.unwrap_or_else(new_nonce);
    let response = TopicSet(topic.clone());
    write_event(context, room, Body::Topic { topic }, nonce, after, response)
}

/// Stores the user's event, and responds once enough nodes have written it to disk.
fn write_event<R: WriteResponse>(
    context: RequestContext,
    room: RoomRef,
    body: Body,
    nonce: Nonce,
    after: Option<Ts>,
    response: R,
) -> Started<R::Answer> {
    let room = match context.authorize_room(&room) {
        Ok(room) => room,
        Err(denied) => return context.deny(denied),
    };
    let claimed = claimed_people(&context, &body);
    if let Err(refusal) = check_may_change(&context, &room, &body, &claimed) {
        return context.refuse(refusal);
    }
    if matches!(body, Body::Message { .. })
        && let Err(refusal) = check_recipient(&context, &room)
    {
        return context.refuse(refusal);
    }
    if let Body::Delete { id } = &body
        && id.uid() != context.user.uid
        && !claimed.contains(&id.uid())
        && let Some(by) = deletion_author(&context.shared, &context.user.uid, &room, &id.uid())
    {
        let id = id.clone();
        return context
            .run_alone(|context| delete_of_other(context, by, room, id, nonce, response));
    }
    // The user may have chatted under a guest account earlier. The message to edit, delete or react to may be in a
    // direct conversation of that account.
    let other_rooms = match &body {
        Body::Message { .. } | Body::Topic { .. } => Vec::new(),
        Body::Edit { .. } | Body::Delete { .. } | Body::React { .. } => {
            context.stored_rooms(&room).split_off(1)
        }
    };
    let event = match build_event(&context, room, body, nonce, after) {
        Ok(event) => as_author(event, &claimed),
        Err(refusal) => return context.refuse(refusal),
    };
    let elsewhere = other_rooms.into_iter().map(|room| NewEvent {
        room,
        ..event.clone()
    });
    let elsewhere: Vec<NewEvent> = elsewhere.collect();
    if matches!(event.body, Body::React { on: true, .. }) {
        return context.run_alone(|context| async move {
            check_reaction_fits(&context, &event, &elsewhere).await?;
            Ok(store_and_respond(context, event, elsewhere, response).await)
        });
    }
    if matches!(event.body, Body::React { .. }) && !claimed.is_empty() {
        return context.run_alone(|context| async move {
            remove_imported_reactions(&context, &event, &claimed).await?;
            Ok(store_and_respond(context, event, elsewhere, response).await)
        });
    }
    submit(context, event, elsewhere, response)
}

/// A pasted password must be removable wherever it can be read. So only a moderator who is muted may not delete.
fn check_may_change(
    context: &RequestContext,
    room: &RoomKey,
    body: &Body,
    claimed: &[Uid],
) -> Result<(), Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    match (body, room) {
        (Body::Delete { id }, _) if id.uid() == *uid || claimed.contains(&id.uid()) => Ok(()),
        (Body::Delete { .. }, RoomKey::Room(name)) => {
            shared.access().check_not_muted(uid, Some(name))
        }
        _ => shared.access().check_may_write(uid, room),
    }
}

fn submit<R: WriteResponse>(
    context: RequestContext,
    event: NewEvent,
    elsewhere: Vec<NewEvent>,
    response: R,
) -> Started<R::Answer> {
    if !elsewhere.is_empty() {
        // The rooms are tried one by one until the message is found. Running alone makes the session's next
        // requests wait, so that they cannot overtake this event.
        return Started::alone(store_and_respond(context, event, elsewhere, response));
    }
    match context.shared.store.try_reserve() {
        Ok(slot) => {
            let ticket = slot.submit(event);
            Started::stored(async move {
                let stored = ticket.await;
                respond(context, stored, response).await
            })
        }
        // The store's queue is full, so this session's next requests wait until this event is stored.
        Err(StoreError::Busy) => {
            Started::alone(store_and_respond(context, event, elsewhere, response))
        }
        Err(error) => context.deny(error.into()),
    }
}

/// Returns the imported people whom the user has claimed for their account, if the event changes a message.
fn claimed_people(context: &RequestContext, body: &Body) -> Vec<Uid> {
    match body {
        Body::Message { .. } | Body::Topic { .. } => Vec::new(),
        _ => context
            .shared
            .accounts
            .read(|accounts| accounts.with_claimed(&context.user.uid))
            .split_off(1),
    }
}

/// Nodes take an edit or a deletion only from the message's author, so it goes in the claimed person's name.
fn as_author(mut event: NewEvent, claimed: &[Uid]) -> NewEvent {
    if let Body::Edit { id, .. } | Body::Delete { id } = &event.body
        && claimed.contains(&id.uid())
    {
        event.uid = id.uid();
    }
    event
}

/// Repeats the removal of a reaction for each of the `claimed` people who has it, because it is shown as the user's own.
async fn remove_imported_reactions(
    context: &RequestContext,
    event: &NewEvent,
    claimed: &[Uid],
) -> Result<(), StoreError> {
    let Body::React { id, emoji, .. } = event.body.clone() else {
        return Ok(());
    };
    let rooms = context.stored_rooms(&event.room);
    let read = context.shared.store.read(move |reader| {
        let room = reader.message_log(&id)?.map(|(_, room)| room);
        Ok((
            room.filter(|room| rooms.contains(room)),
            reader.reacted_by(&id, &emoji)?,
        ))
    });
    let (Some(room), users) = read.await? else {
        return Ok(());
    };
    for (uid, _) in users.into_iter().filter(|(uid, _)| claimed.contains(uid)) {
        let room = room.clone();
        store(
            context,
            NewEvent {
                room,
                uid,
                ..event.clone()
            },
        )
        .await?;
    }
    Ok(())
}

/// Checks that the other user of a direct conversation can get in to read a message.
fn check_recipient(context: &RequestContext, room: &RoomKey) -> Result<(), Refusal> {
    let Some(other) = room.other_side(&context.user.uid) else {
        return Ok(());
    };
    let is_known = context.shared.access().may_know(other, &context.user.uid);
    let people = context.shared.lock_people();
    let reader = people.names.successor(other, &people.presence);
    let reader = reader.unwrap_or(other);
    let why = context.shared.accounts.read(|accounts| {
        match accounts.check_device(reader, DeviceSignIn::default()) {
            // The message waits for the next sign-on.
            Err(SignedOut::Removed) if accounts.has_lapsed(reader) => None,
            Err(SignedOut::Removed) => Some("is banned from this chat"),
            // The owner of an imported person reads the messages after claiming that person.
            Err(SignedOut::Closed) if accounts.imported.get(reader).is_none() => {
                Some("has had no access since this chat became invite-only")
            }
            _ if accounts.is_app(reader) && !accounts.is_bot(reader) => {
                Some("is an app without read access")
            }
            _ => (!is_known).then_some("is an external member who shares no room with you"),
        }
    });
    match (why, people.name(reader)) {
        (Some(why), Some(name)) => Err(Refusal::new(
            ErrorCode::Forbidden,
            format!("{name} {why}, and cannot read your message"),
        )),
        _ => Ok(()),
    }
}

/// Checks that the message has room for the reaction in `event`. The message may also be in the rooms of `elsewhere`.
async fn check_reaction_fits(
    context: &RequestContext,
    event: &NewEvent,
    elsewhere: &[NewEvent],
) -> Result<(), RequestError> {
    let Body::React { id, emoji, .. } = &event.body else {
        return Ok(());
    };
    let asked = id.clone();
    let found = context
        .shared
        .store
        .read(move |reader| reader.message(&asked));
    let is_here = |message: &Message| {
        let mut events = std::iter::once(event).chain(elsewhere);
        events.any(|event| event.room.to_string() == message.room)
    };
    let Some(Message { reactions, .. }) = found.await?.filter(is_here) else {
        return Ok(());
    };
    let new = (emoji.as_str(), event.name.as_str());
    let all = reactions.iter().flat_map(|(emoji, names)| {
        names
            .iter()
            .map(move |name| (emoji.as_str(), name.as_str()))
    });
    let others = all.filter(|reaction| *reaction != new);
    let (count, bytes) = others
        .chain([new])
        .fold((0, 0), |(count, bytes), (emoji, name)| {
            (count + 1, bytes + emoji.len() + name.len())
        });
    if count > REACTIONS_MAX || bytes > REACTIONS_BYTES_MAX {
        let message = format!(
            "this message has {} reactions, which is the limit",
            count - 1
        );
        return Err(Refusal::new(ErrorCode::Forbidden, message).into());
    }
    Ok(())
}

/// Deletes another user's message. `by` names the person who deletes it, for the audit log.
async fn delete_of_other<R: WriteResponse>(
    context: RequestContext,
    by: Author,
    room: RoomKey,
    id: MessageId,
    nonce: Nonce,
    response: R,
) -> Result<Reply<R::Answer>, RequestError> {
    let asked = id.clone();
    let found = context
        .shared
        .store
        .read(move |reader| reader.message(&asked));
    let is_here = |message: Message| !message.deleted && message.room == room.to_string();
    if !found.await?.is_some_and(is_here) {
        return Err(StoreError::NoSuchMessage.into());
    }
    let author = id.uid();
    let name = context.shared.lock_people().name(&author).cloned();
    let name = name.or_else(|| UserName::parse(author.as_str()).ok());
    let (Some(name), RoomKey::Room(room_name)) = (name, room.clone()) else {
        return Err(StoreError::NoSuchMessage.into());
    };
    // Writes the audit record before the deletion, so that nobody can delete a message without a trace.
    let recorded = Change::MessageDeleted {
        id: id.clone(),
        room: room_name,
    };
    if let Err(mut refusal) = context.shared.decide(by, "", vec![recorded]).await {
        if refusal.code == ErrorCode::RateLimited {
            // Reports `forbidden` instead, because a client retries a `rate_limited` request again and again, which
            // would hold up its later messages.
            refusal.code = ErrorCode::Forbidden;
        }
        return Err(refusal.into());
    }
    // Every node accepts a deletion only from the message's author. So the event carries the author's `uid`, not that
    // of the person who deletes the message.
    let event = NewEvent {
        room,
        uid: author,
        name,
        nonce,
        body: Body::Delete { id },
        after: None,
    };
    let stored = context.shared.store.submit(event).await;
    Ok(respond(context, stored, response).await)
}

async fn store(context: &RequestContext, event: NewEvent) -> Result<WriteReceipt, StoreError> {
    context.shared.store.reserve().await?.submit(event).await
}

/// Stores the event. If its target message is not in `event.room`, tries each event in `elsewhere` instead. Those are
/// copies of the event for the direct conversations of the user's former guest accounts.
async fn store_and_respond<R: WriteResponse>(
    context: RequestContext,
    event: NewEvent,
    elsewhere: Vec<NewEvent>,
    response: R,
) -> Reply<R::Answer> {
    let mut stored = store(&context, event).await;
    for event in elsewhere {
        if !matches!(stored, Err(StoreError::NoSuchMessage)) {
            break;
        }
        stored = store(&context, event).await;
    }
    respond(context, stored, response).await
}

/// Returns the response, once enough nodes have written the event to disk.
async fn respond<R: WriteResponse>(
    context: RequestContext,
    stored: Result<WriteReceipt, StoreError>,
    response: R,
) -> Reply<R::Answer> {
    let placed = match stored {
        Ok(placed) => placed,
        Err(error) => {
            let refusal = context.store_failure(error);
            return context.refusal_reply(refusal);
        }
    };
    if matches!(context.user.rights, Rights::App { .. }) && !placed.repeated {
        let user = &context.user;
        apps::count_app_write(
            &context.shared,
            &user.uid,
            (user.session, placed.id.clone()),
        );
    }
    let copies = context.shared.copies(&placed).await;
    response.reply(context, placed, copies)
}

/// If the recipient of a direct message is a guest who has moved to another account, returns a notice that points the
/// sender to the new account. Each session gets the notice only once for each guest.
fn successor_notice(context: &RequestContext, room: &RoomKey) -> Option<ServerFrame> {
    let uid = &context.user.uid;
    let write_to = context.shared.lock_people().successor_room(room, uid)?;
    let is_new = context.user.learn_successor(room.other_side(uid)?);
    is_new.then(|| ServerFrame::Successor {
        room: context.room_label(room),
        write_to: context.room_label(&write_to),
    })
}

fn build_event(
    context: &RequestContext,
    room: RoomKey,
    body: Body,
    nonce: Nonce,
    after: Option<Ts>,
) -> Result<NewEvent, Refusal> {
    let uid = context.user.uid.clone();
    let people = context.shared.lock_people();
    if context.user.stay == Stay::Brief {
        let now = context.shared.now();
        people.names.still_free(&uid, &people.presence, now)?;
    }
    let name = people.name(&uid).cloned().ok_or_else(|| {
        // This should not happen, because the node knows the name of every open session's user.
        Refusal::new(
            ErrorCode::Internal,
            "the session has lost its user; connect again",
        )
    })?;
    Ok(NewEvent {
        room,
        uid,
        name,
        nonce,
        body,
        after,
    })
}
