//! The requests that set a rank, and ban or remove a user.

use std::sync::Arc;

use chat_protocol::accounts::{Access, NewTicket, UserRef};
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::requests::{Banned, Either};
use chat_protocol::{Refusal, Uid, UserName, answer, request};

use super::external_members::requests;
use super::stricter_outcomes::store_stricter_outcomes;
use crate::accounts::facts::{Accounts, Occasion};
use crate::features::paging::empty_groups;
use crate::features::rooms::appoint_missing_managers;
use crate::features::sign_in::{self, removal_endings};
use crate::handler::{Actor, find_person, find_user, forbidden, wait_for_confirmations};
use crate::shared::Shared;

pub(super) async fn set_rank(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Rank { user, rank }: request::Rank,
) -> Result<Either<answer::Ok, answer::Ticket>, Refusal> {
    let (uid, name) = find_user(shared, &user).map_err(|mut unknown| {
        if rank == Rank::Owner && actor.user.is_none() {
            unknown.message += if shared.accounts.read(Accounts::has_owner) {
": `chat user list` lists the names, and `chat invitation create` lets somebody in"
} else {
                    ": `chat invitation create --owner` prints a link whose first user becomes the owner"
                };
        }
        unknown
    })?;
    let current = shared.accounts.read(|accounts| accounts.rank(&uid));
    if rank == Rank::Owner || current == Rank::Owner {
        if actor.user.is_some() {
            let message = "to appoint or remove an owner, run chat user role NAME owner (or member) on a node's machine";
            return Err(forbidden(message.to_owned()));
        }
    } else {
        actor.require(Rank::Owner, "appoint administrators")?;
    }
    if rank > current {
        check_not_removed(shared, &uid, &name)?;
        if shared.access().is_external(&uid) {
            return Err(forbidden(format!(
                "{name} is an external member, and has to become a full member first"
            )));
        }
    }
    if current == Rank::Guest && rank == Rank::Owner {
        // Only a user with a password can have a rank. So the answer contains a ticket with which the guest first
        // chooses a password.
        let user = UserRef::Uid(uid);
        let ticket =
            sign_in::create_ticket(shared, actor, NewTicket::Password { user }, None).await?;
        return Ok(Either::Second(ticket));
    }
    if current == Rank::Guest {
        return Err(forbidden(format!(
            "{name} has to choose a password first, because a role needs one"
        )));
    }
    if current != rank {
        let change = Change::Rank { uid, rank };
        shared.decide(actor.author(), "", vec![change]).await?;
        store_stricter_outcomes(shared).await;
        if rank < current {
            wait_for_confirmations(shared).await;
        }
    }
    Ok(Either::First(answer::Ok::default()))
}

/// Checks that the user was not removed from the chat, before a decision that would be of no use to a removed person.
pub(crate) fn check_not_removed(
    shared: &Shared,
    uid: &Uid,
    name: &UserName,
) -> Result<(), Refusal> {
    if shared.accounts.read(|accounts| accounts.is_removed(uid)) {
        Err(forbidden(format!("{name} is banned from this chat")))
    } else {
        Ok(())
    }
}

pub(super) async fn ban(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::Ban,
) -> Result<Banned, Refusal> {
    set_ban(shared, actor, &request.user, true, &request.why).await
}

/// Like [`ban`], with a shorter answer. This request also lifts a ban.
pub(super) async fn remove(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Remove { user, on, why }: request::Remove,
) -> Result<answer::Removed, Refusal> {
    let banned = set_ban(shared, actor, &user, on, &why).await?;
    Ok(banned.into_removed(on))
}

pub(super) async fn set_ban(
    shared: &Arc<Shared>,
    actor: &Actor,
    user: &UserRef,
    on: bool,
    why: &str,
) -> Result<Banned, Refusal> {
    actor.require(Rank::Administrator, "ban people")?;
    let (uid, name) = if on {
        find_person(shared, user)?
    } else {
        find_user(shared, user)?
    };
    let rank = shared.accounts.read(|accounts| accounts.rank(&uid));
    actor.require_above(rank, name.as_str())?;
    if !on
        && shared
            .accounts
            .read(|accounts| accounts.erased.contains(&uid))
    {
        return Err(forbidden(format!(
            "{name} was erased, which is final; the person can come back with a new account"
        )));
    }
    if !on {
        requests::check_may_return(shared, actor, &uid, &name)?;
    }
    let (mut changes, invitations) = if on {
        removal_endings(shared, Occasion::Ban, &uid)
    } else {
        Default::default()
    };
    changes.insert(
        0,
        Change::Removed {
            uid: uid.clone(),
            removed: on,
        },
    );
    shared.decide(actor.author(), why, changes).await?;
    store_stricter_outcomes(shared).await;
    appoint_missing_managers(shared, std::slice::from_ref(&uid)).await;
    let apps_that = |stop: bool| {
        shared.accounts.read(|accounts| {
            let apps = accounts.apps_made_by(&uid).filter(|_| on);
            let apps = apps.filter(|(id, app)| accounts.why_stopped(id, app).is_some() == stop);
            apps.map(|(id, _)| accounts.name_of(id)).collect()
        })
    };
    let now = shared.now();
    let emptied_groups: Vec<String> = shared.accounts.read(|accounts| {
        let own = empty_groups(accounts, now).filter(|(_, members)| members.contains(&uid));
        own.map(|(name, _)| name.to_owned()).collect()
    });
    let mut rotations = shared.paging().rotations_of(&uid);
    rotations.retain(|group| !emptied_groups.contains(group));
    Ok(Banned {
        user: name.to_string(),
        open: shared.accounts.read(|accounts| accounts.access()) == Access::Open,
        invitations,
        apps: apps_that(false),
        stopped_apps: apps_that(true),
        emptied_groups,
        rotations,
        nodes: wait_for_confirmations(shared).await,
    })
}

/// Stores a decision that ends somebody's access. It must outlast the loss of this node, so the other nodes get it first.
pub(crate) async fn end_access(
    shared: &Shared,
    by: Author,
    changes: Vec<Change>,
) -> Result<(), Refusal> {
    shared.decide(by, "", changes).await?;
    wait_for_confirmations(shared).await;
    Ok(())
}
