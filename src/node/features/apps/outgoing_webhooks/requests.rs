//! The operator's requests that create, end and list outgoing webhooks.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_common::outbound::{Destination, DestinationError, Proxy};
use chat_protocol::control::{ForwardInfo, answer, request};
use chat_protocol::fact::{Author, Change, Forward};
use chat_protocol::{ErrorCode, Refusal, UserName};

use crate::handler::{OperatorSession, random_uid};
use crate::shared::Shared;

/// Maximum number of webhooks. Each has a task on every node.
const WEBHOOKS_MAX: usize = 100;

/// Creates a webhook, and returns its signing secret. If a webhook with this name posts the same room already, it keeps
/// its secret and its undelivered messages.
///
/// # Errors
/// `bad_frame`, `forbidden`, `no_such_room`, `unavailable`.
pub(crate) async fn create(
    session: &mut OperatorSession,
    request::Forward {
        name,
        room,
        url,
        word,
        allow,
    }: request::Forward,
) -> Result<answer::Forwarding, Refusal> {
    let shared = &session.shared;
    let refused = |error: DestinationError| Refusal::new(ErrorCode::BadFrame, error.to_string());
    let destination = Destination::parse(&url, &allow).map_err(refused)?;
    let proxy = Proxy::from_environment(&destination);
    let proxy = proxy.map_err(|reason| Refusal::new(ErrorCode::Unavailable, reason))?;
    // Behind a proxy, the node itself may be unable to look up names.
    if proxy.is_none() || !destination.allows_all() {
        destination.resolve().await.map_err(refused)?;
    }
    if word
        .as_ref()
        .is_some_and(|word| word.is_empty() || word.contains(char::is_whitespace))
    {
        return Err(Refusal::field("word", "is one word, without spaces"));
    }
    let asked = room.clone();
    let room = shared.access().log_name(&room);
    if !shared.room_exists(&room).await? || shared.access().is_private(&room) {
        let message = format!("there is no public room {asked}");
        return Err(Refusal::new(ErrorCode::NoSuchRoom, message));
    }
    let earlier = find(shared, &name);
    if earlier.is_none() && shared.accounts.read(|accounts| accounts.forwards.len()) >= WEBHOOKS_MAX
    {
        let message =
            format!("a chat can have {WEBHOOKS_MAX} outgoing webhooks at most; revoke one first");
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    let (id, since) = match earlier.filter(|earlier| earlier.room == room) {
        Some(earlier) => (earlier.id, earlier.since),
        None => (random_uid()?, shared.store.held()),
    };
    let secret = STANDARD.encode(shared.config.secret.webhook_key(id.as_str()));
    let to = Some(Box::new(Forward {
        id,
        room,
        url,
        word,
        allow,
        node: shared.config.name.clone(),
        since,
    }));
    let change = Change::Forward { name, to };
    shared.decide(Author::Machine, "", vec![change]).await?;
    Ok(answer::Forwarding {
        secret: format!("whsec_{secret}"),
    })
}

/// Ends a webhook. Messages that it has not delivered yet are not posted.
///
/// # Errors
/// `bad_name`, `unavailable`.
pub(crate) async fn end(
    session: &mut OperatorSession,
    request::EndForward { name }: request::EndForward,
) -> Result<answer::Done, Refusal> {
    let shared = &session.shared;
    if find(shared, &name).is_none() {
        let message = format!("there is no outgoing webhook {name}; chat app list lists them");
        return Err(Refusal::new(ErrorCode::BadName, message));
    }
    let change = Change::Forward { name, to: None };
    shared.decide(Author::Machine, "", vec![change]).await?;
    Ok(answer::Done {})
}

pub(crate) async fn list(
    session: &mut OperatorSession,
    _: request::Forwards,
) -> Result<answer::Forwards, Refusal> {
    let shared = &session.shared;
    let webhooks = shared.accounts.read(|accounts| accounts.forwards.clone());
    let info = |(name, webhook): (UserName, Forward)| ForwardInfo {
        name,
        to: Destination::parse(&webhook.url, &[])
            .map(|destination| destination.url.origin().ascii_serialization())
            .unwrap_or_default(),
        problem: shared.apps().webhook_problems.get(&webhook.id),
        room: shared.access().open_name(&webhook.room),
        word: webhook.word,
        node: webhook.node,
    };
    let forwards = webhooks.into_iter().map(info).collect();
    Ok(answer::Forwards { forwards })
}

fn find(shared: &Shared, name: &UserName) -> Option<Forward> {
    shared.accounts.read(|accounts| {
        let mut webhooks = accounts.forwards.iter();
        let found = webhooks.find(|(known, _)| known.key() == name.key());
        found.map(|(_, webhook)| webhook.clone())
    })
}
