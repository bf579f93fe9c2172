//! The requests `find_writers` and `reactions`, with which a script learns who can answer its question, and who has.
//! A message's own `reactions` cannot decide that: they have only names, and a name can pass to somebody else.
//! With `sync_nodes`, the script learns whether another run has used the answer.

use std::collections::BTreeSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::Reaction;
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use crate::handler::{RequestContext, RequestError, readable_message};
use crate::shared::catching_up;

pub(super) async fn writers(
    context: &RequestContext,
    asked: request::FindWriters,
) -> Result<answer::Writers, RequestError> {
    let shared = &context.shared;
    let room = shared.access().find_room(&asked.room, &context.user.uid)?;
    let mut people = members(context, &asked.users)?;
    people.retain(|uid| {
        shared.access().may_see(&room, uid) && shared.access().check_may_write(uid, &room).is_ok()
    });
    Ok(answer::Writers {
        people: people.iter().map(|uid| shared.named_user(uid)).collect(),
    })
}

pub(super) async fn reactions(
    context: &RequestContext,
    asked: request::Reactions,
) -> Result<answer::Reactions, RequestError> {
    let shared = &context.shared;
    readable_message(context, &asked.id).await?;
    let all = shared
        .store
        .read(move |reader| reader.own_reactions(&asked.id))
        .await?;
    let mut people = members(context, &asked.users)?;
    people.insert(context.user.uid.clone());
    let reactions = all.into_iter().filter(|(uid, _)| people.contains(uid));
    let reactions = reactions.map(|(uid, emoji)| Reaction {
        emoji,
        user: shared.named_user(&uid),
    });
    Ok(answer::Reactions {
        reactions: reactions.collect(),
    })
}

pub(super) async fn sync_nodes(
    context: &RequestContext,
    request::SyncNodes { id }: request::SyncNodes,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    catching_up::sync_with_all_nodes(shared).await?;
    let (_, question) = readable_message(context, &id).await?;
    if let Some(node) = catching_up::node_forgotten_since(shared, question.ts) {
        let why = format!(
            "{node} was forgotten after the question, and may have had replies that no other node has"
        );
        return Err(Refusal::new(ErrorCode::Forbidden, why).into());
    }
    Ok(answer::Done {})
}

/// Leaves out unknown users, guests, apps and banned people.
fn members(context: &RequestContext, users: &[UserRef]) -> Result<BTreeSet<Uid>, Refusal> {
    if users.len() > HISTORY_MAX {
        return Err(Refusal::field(
            "users",
            format!("has more than {HISTORY_MAX} users"),
        ));
    }
    let known = users
        .iter()
        .filter_map(|user| context.find_known_user(user).ok());
    let mut people = BTreeSet::from_iter(known.map(|(uid, _)| uid));
    context.shared.accounts.read(|accounts| {
        people.retain(|uid| {
            accounts.is_member(uid) && !accounts.is_app(uid) && !accounts.is_removed(uid)
        });
    });
    Ok(people)
}
