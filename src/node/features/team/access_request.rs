//! The request `access`: opens the chat to strangers, or makes it invite-only.

use std::collections::HashSet;
use std::sync::Arc;

use chat_protocol::accounts::{Access, PersonInfo, UnconfirmedNode, UserRef};
use chat_protocol::fact::{Change, Rank};
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::requests::Either;
use chat_protocol::{Refusal, Uid, answer, request};

use crate::features::people::{self, guests};
use crate::features::rooms::appoint_missing_managers;
use crate::handler::{Actor, find_user, pagination, wait_for_confirmations};
use crate::shared::Shared;

pub(super) async fn access(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::Access,
) -> Result<Either<answer::Access, answer::Ok>, Refusal> {
    match request.access {
        Some(access) => set_access(shared, actor, access, &request.keep).await,
        None => show_access(shared, actor).map(Either::First),
    }
}

fn show_access(shared: &Shared, actor: &Actor) -> Result<answer::Access, Refusal> {
    actor.require(Rank::Administrator, "see who would be kept")?;
    Ok(access_answer(shared, guests(shared), Vec::new()))
}

pub(super) async fn set_access(
    shared: &Arc<Shared>,
    actor: &Actor,
    access: Access,
    keep: &[UserRef],
) -> Result<Either<answer::Access, answer::Ok>, Refusal> {
    actor.require(Rank::Owner, "make the chat invite-only or open")?;
    if access != Access::Closed {
        people::check_no_externals(shared, actor)?;
    }
    let kept = keep.iter().map(|user| Ok(find_user(shared, user)?.0));
    let mut kept = kept.collect::<Result<Vec<Uid>, Refusal>>()?;
    if access == Access::Closed {
        // `keep` lists guests who stay signed in although the chat is closed. If the chat is closed already, the guests
        // who were kept earlier stay in the list.
        kept.extend(
            shared
                .accounts
                .read(|accounts| accounts.kept().cloned().collect::<Vec<_>>()),
        );
        kept.sort_unstable();
        kept.dedup();
    }
    let earlier_guests: Vec<Uid> = guests(shared).into_iter().map(|guest| guest.uid).collect();
    // Each closing revokes all invitations, so a repeated one must store nothing.
    if access != Access::Closed || !is_closed_with(shared, &kept) {
        shared
            .decide(actor.author(), "", vec![Change::Access { access, kept }])
            .await?;
    }
    people::store_stricter_outcomes(shared).await;
    appoint_missing_managers(shared, &earlier_guests).await;
    let nodes = wait_for_confirmations(shared).await;
    // The change is made, so its answer must not fail for its length. Those who were named to be kept always fit.
    let keep = guests(shared);
    Ok(
        if pagination::fitting(&keep, SERVER_LINE_BYTES_MAX * 7 / 8) == keep.len() {
            Either::First(access_answer(shared, keep, nodes))
        } else {
            Either::Second(answer::Ok::default())
        },
    )
}

/// Returns whether the chat is invite-only, and all these people may stay.
pub(super) fn is_closed_with(shared: &Shared, kept: &[Uid]) -> bool {
    shared.accounts.read(|accounts| {
        let known: HashSet<&Uid> = accounts.kept().collect();
        accounts.access() == Access::Closed
            && kept
                .iter()
                .all(|uid| known.contains(uid) || !accounts.is_guest(uid))
    })
}

fn access_answer(
    shared: &Shared,
    keep: Vec<PersonInfo>,
    nodes: Vec<UnconfirmedNode>,
) -> answer::Access {
    let access = shared.accounts.read(|accounts| accounts.access());
    answer::Access {
        room: None,
        access,
        keep,
        nodes,
    }
}
