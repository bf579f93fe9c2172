//! `nick`: changes a user's name.

use std::sync::Arc;

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::presence::UserRecord;
use chat_protocol::soft::SoftRow;
use chat_protocol::{ErrorCode, Refusal, Uid, UserName, answer, request};

use crate::handler::{Actor, RequestContext, find_user};
use crate::shared::Shared;

pub(super) async fn rename_self(
    context: &RequestContext,
    request: request::Nick,
) -> Result<answer::Ok, Refusal> {
    rename(
        &context.shared,
        &Actor::of(context),
        request.name,
        None,
        false,
    )
    .await?;
    Ok(answer::Ok::default())
}

pub(super) async fn rename_other(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::NickOf,
) -> Result<answer::Ok, Refusal> {
    rename(shared, actor, request.name, Some(&request.user), false).await?;
    Ok(answer::Ok::default())
}

pub(super) async fn rename_keeping_former(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::Rename,
) -> Result<answer::Done, Refusal> {
    let name = UserName::parse(&request.name)?;
    rename(
        shared,
        actor,
        name,
        Some(&request.user),
        request.keep_former,
    )
    .await?;
    Ok(answer::Done {})
}

/// Gives a user another name. If `user` is `None`, renames the person who sent the request. A member who renames
/// themselves always keeps the former name for a while; otherwise `keeps_former` decides.
pub(super) async fn rename(
    shared: &Arc<Shared>,
    actor: &Actor,
    name: UserName,
    user: Option<&UserRef>,
    keeps_former: bool,
) -> Result<(), Refusal> {
    let own = actor.user.as_ref().map(|(uid, _)| uid.clone());
    let (uid, current) = match (user, &own) {
        (Some(user), _) => find_user(shared, user)?,
        (None, Some(own)) => find_user(shared, &UserRef::Uid(own.clone()))?,
        (None, None) => return Err(Refusal::field("user", "is missing")),
    };
    let is_self = own.as_ref() == Some(&uid);
    let rank = shared.accounts.read(|accounts| accounts.rank(&uid));
    if is_self {
        shared.access().check_not_muted(&uid, None)?;
    } else {
        actor.require(Rank::Administrator, "rename other people")?;
        actor.require_above(rank, current.as_str())?;
    }
    shared.check_name_free(&uid, &name)?;
    // A guest is renamed directly. Members and apps have reserved names, so renaming them requires a stored account
    // fact.
    if rank == Rank::Guest && !shared.accounts.read(|accounts| accounts.is_app(&uid)) {
        if keeps_former && !is_self {
            let message = format!(
                "{current} is a guest, and only a member's name can stay reserved: rename with free"
            );
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        rename_guest(shared, &uid, name);
    } else {
        let by = if is_self {
            Author::Self_ { uid: uid.clone() }
        } else {
            actor.author()
        };
        let kept = Change::FormerNameKept { uid: uid.clone() };
        let mut changes = vec![Change::Name {
            uid: uid.clone(),
            name,
        }];
        changes.extend((keeps_former && !is_self).then_some(kept));
        shared.decide(by, "", changes).await?;
    }
    // Reactions are shown under the stored name, which the node would otherwise save a moment after the answer.
    let record = shared.lock_people().names.record(&uid).cloned();
    shared
        .remember_rows(Vec::from_iter(record.map(SoftRow::User)))
        .await;
    Ok(())
}

/// Gives a guest another name.
fn rename_guest(shared: &Shared, uid: &Uid, name: UserName) {
    let now = shared.now();
    let records = shared.change_people(|people| {
        // First creates the guest's name record from the list of online users. This node may lack that record if
        // the guest has just signed in on another node.
        if let Some(face) = people.presence.face(uid) {
            let known = UserRecord {
                uid: uid.clone(),
                name: face.name.clone(),
                claimed_at: face.named_at,
                last_seen: now,
            };
            people.names.merge(&known, now);
        }
        let record = people.names.rename(uid, name, now);
        let renamed = record.iter().flat_map(|record| {
            let name = record.name.clone();
            let claimed_at = record.claimed_at;
            people.presence.rename(uid, name, claimed_at)
        });
        let notices = renamed.collect();
        (record.into_iter().collect(), notices)
    });
    shared.remember_from_anywhere(records);
}
