//! The messages of the chat itself. The app `alarms` sends them, so they notify as any others do.

use std::sync::LazyLock;

use chat_protocol::fact::{Author, Change};
use chat_protocol::presence::UserRecord;
use chat_protocol::{
    Body, ErrorCode, MessageId, Nonce, Refusal, RoomKey, Text, Ts, Uid, UserName, message_link,
};

use super::Shared;
use crate::accounts::ALARMS_APP;
use crate::store::NewEvent;

/// The nonce of an alarm about a page that nobody has got or answered begins with this, and so with
/// [`ALARM_NONCE_PREFIX`](chat_protocol::health::ALARM_NONCE_PREFIX).
pub(crate) const PAGE_ALARM_NONCE_PREFIX: &str = "alarm-page-";

/// The app has the first of these names that is free.
static NAMES: LazyLock<Vec<UserName>> = LazyLock::new(|| {
    let others = (2..100).map(|number| format!("alarms-{number}"));
    let names = std::iter::once("alarms".to_owned()).chain(others);
    names
        .filter_map(|name| UserName::parse(&name).ok())
        .collect()
});

/// `text` is Markdown. Messages with the same nonce are one, whichever nodes post them.
pub(crate) async fn post_own_message(
    shared: &Shared,
    room: RoomKey,
    nonce: Nonce,
    text: &str,
) -> Result<(), Refusal> {
    post_own_reply(shared, room, nonce, text, None).await
}

/// Replies to a message, unless a reply with this `topic` was sent before.
pub(crate) async fn reply_once(
    shared: &Shared,
    room: &RoomKey,
    to: &MessageId,
    topic: &str,
    text: &str,
) -> Result<(), Refusal> {
    post_own_reply(
        shared,
        room.clone(),
        reply_id(to, topic).nonce(),
        text,
        Some(to.clone()),
    )
    .await
}

/// Returns the time of the reply with this `topic`, if one was sent.
pub(crate) async fn replied_at(
    shared: &Shared,
    to: &MessageId,
    topic: &str,
) -> Result<Option<Ts>, Refusal> {
    let id = reply_id(to, topic);
    Ok(shared
        .store
        .read(move |reader| reader.message(&id))
        .await?
        .map(|message| message.ts))
}

/// Returns a link to a message, for the text of another.
pub(crate) fn link_to(shared: &Shared, id: &MessageId) -> String {
    message_link::link_to(shared.public_url().as_ref(), id)
}

async fn post_own_reply(
    shared: &Shared,
    room: RoomKey,
    nonce: Nonce,
    text: &str,
    reply_to: Option<MessageId>,
) -> Result<(), Refusal> {
    let text = Text::parse(text)?;
    store_own_event(shared, room, nonce, Body::Message { text, reply_to }).await
}

pub(crate) async fn react_as_chat(
    shared: &Shared,
    room: RoomKey,
    id: MessageId,
    emoji: &str,
    on: bool,
) -> Result<(), Refusal> {
    let nonce = nonce_of(&format!("{id} {emoji} {}", shared.now().0));
    let emoji = emoji.to_owned();
    store_own_event(shared, room, nonce, Body::React { id, emoji, on }).await
}

pub(crate) async fn store_own_event(
    shared: &Shared,
    room: RoomKey,
    nonce: Nonce,
    body: Body,
) -> Result<(), Refusal> {
    let event = NewEvent {
        nonce,
        room,
        uid: ALARMS_APP.clone(),
        name: app_name(shared).await?,
        body,
        after: None,
    };
    shared.store.reserve().await?.submit(event).await?;
    Ok(())
}

/// Sends the member a direct message, unless one with this `topic` was sent before.
pub(crate) async fn tell_member(
    shared: &Shared,
    uid: &Uid,
    topic: &str,
    text: &str,
) -> Result<(), Refusal> {
    let nonce = nonce_of(&format!("{uid} {topic}"));
    post_own_message(shared, RoomKey::direct(&ALARMS_APP, uid), nonce, text).await
}

pub(crate) fn reply_id(to: &MessageId, topic: &str) -> MessageId {
    MessageId::new(&ALARMS_APP, &nonce_of(&format!("{to} {topic}")))
}

pub(crate) fn nonce_of(topic: &str) -> Nonce {
    Nonce::parse(&blake3::hash(topic.as_bytes()).to_hex()[..24])
        .expect("hexadecimal digits are a nonce")
}

/// Creates the app at its first message. It has no token, and its name is reserved like that of any app.
async fn app_name(shared: &Shared) -> Result<UserName, Refusal> {
    let uid = &*ALARMS_APP;
    if let Some(name) = shared
        .accounts
        .read(|accounts| accounts.get(uid)?.name.clone())
    {
        return Ok(name);
    }
    let name = NAMES
        .iter()
        .find(|name| shared.check_name_free(uid, name).is_ok());
    let name =
        name.ok_or_else(|| Refusal::new(ErrorCode::NameTaken, "all names for the app are taken"))?;
    let changes = vec![
        Change::App {
            uid: uid.clone(),
            token: None,
            rooms: Vec::new(),
            read: false,
        },
        Change::Name {
            uid: uid.clone(),
            name: name.clone(),
        },
    ];
    let fact = shared.decide(Author::Machine, "", changes).await?;
    shared.learn_of(UserRecord {
        uid: uid.clone(),
        name: name.clone(),
        claimed_at: fact.ts,
        last_seen: fact.ts,
    });
    Ok(name.clone())
}
