//! A person's shifts of all rotations, for a calendar program.
//!
//! Nothing is stored but the secret link. Each request calculates the shifts from the rosters, so the calendar follows
//! swaps, and every node gives the same text.
//!
//! - `events` finds the person's shifts, and words them.
//! - `ics` writes them as iCalendar.
//! - `link` shows, replaces and checks the link. `accounts/facts/calendar_links.rs` says when it ends.

mod events;
mod ics;
pub(crate) mod link;

use std::sync::Arc;

use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use crate::handler::admin::invalid;
use crate::handler::{Actor, find_user, forbidden};
use crate::shared::Shared;

/// Answers `calendar`. The list of shifts shows the same to the same people.
pub(super) async fn export(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Calendar { user }: request::Calendar,
) -> Result<answer::Calendar, Refusal> {
    actor.require_password("see who is on call")?;
    let is_external = |uid| shared.access().is_external(uid);
    let uid = match (user, actor.uid()) {
        (Some(_), Some(own)) if is_external(own) => {
            return Err(forbidden(
                "an external member can get only their own calendar: name nobody".to_owned(),
            ));
        }
        (Some(user), _) => find_user(shared, &user)?.0,
        (None, Some(own)) => own.clone(),
        (None, None) => {
            return Err(invalid(
                "the operator has no shifts: say whose you want with --person NAME",
            ));
        }
    };
    calendar_of(shared, uid).await
}

/// Answers a bridge whose visitor has a calendar link.
pub(crate) async fn subscribed(
    shared: &Arc<Shared>,
    token: &str,
) -> Result<answer::Calendar, Refusal> {
    calendar_of(shared, link::owner_of(shared, token)?).await
}

async fn calendar_of(shared: &Arc<Shared>, uid: Uid) -> Result<answer::Calendar, Refusal> {
    let node = Arc::clone(shared);
    let writing = shared.tasks.spawn_blocking(move || {
        let team = (node.accounts).read(|accounts| accounts.team.name().map(str::to_owned));
        let person = node.named_user(&uid).name;
        let name = match team {
            Some(team) => format!("On call: {person} ({team})"),
            None => format!("On call: {person}"),
        };
        ics::write(&name, &events::events_of(&node, &uid))
    });
    let failed = |_| Refusal::new(ErrorCode::Internal, "the calendar cannot be calculated");
    let ics = writing.await.map_err(failed)?;
    Ok(answer::Calendar { ics })
}
