//! Decides whether a chat is invite-only, as long as no person has decided that.
//!
//! `--team` makes a new chat invite-only, and `--open` keeps a chat open. Without either, a chat is open only while nobody
//! but its own machine can reach it. A chat from before version 0.8.0 keeps its access, and its owners are asked.
//!
//! Each node judges only its own listener and its own bridges. It rejects strangers from the moment at which it knows that
//! the chat has to be closed, and `access_job` stores that decision once the node has those of all other nodes.

use std::cmp::Reverse;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_protocol::accounts::Access;
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::fact::{Author, Change};
use chat_protocol::version::{Version, WITH_INVITE_ONLY_DEFAULT};
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};
use tokio::time::timeout;

use super::info::set_reachable;
use crate::accounts::facts::Accounts;
use crate::shared::Shared;
use crate::shared::catching_up::readiness::ALONE_WAIT;

/// One fact has to name all guests who may stay. `--team` leaves a chat with more guests open. A chat that has become
/// reachable keeps those who were seen last.
const KEPT_GUESTS_MAX: usize = 1000;

/// The clocks of two nodes may differ by this much without an alarm.
const CLOCK_SKEW: Duration = Duration::from_secs(2);

/// The decision about the chat's access that is not stored yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PendingAccess {
    Nothing,
    Opening,
    Closing,
    OwnersChoice,
}

/// Takes the node's settings. Call this before the node catches up.
pub(crate) fn prepare_team(shared: &Shared, name: Option<String>, exposure: Option<Exposure>) {
    let setup = shared.team();
    if let Some(name) = name {
        setup.name.get_or_init(|| name);
    }
    setup.decides_access.store(exposure.is_some(), Relaxed);
    let exposure = exposure.unwrap_or_default();
    let is_reachable = exposure.is_public || !shared.listen.ip().is_loopback();
    setup.is_reachable_here.store(is_reachable, Relaxed);
    setup.stays_open.store(exposure.stays_open, Relaxed);
}

/// Takes the settings of a bridge that has just connected.
pub(crate) fn note_exposure(shared: &Shared, exposure: Exposure) {
    if exposure.stays_open {
        shared.team().stays_open.store(true, Relaxed);
        shared.team().exposure_changed.notify_one();
    }
    if exposure.is_public {
        set_reachable(shared);
    }
}

/// Waits until the node learns that it is reachable, or that the chat is to stay open. Only one task may wait.
pub(super) async fn exposure_changed(shared: &Shared) {
    shared.team().exposure_changed.notified().await;
}

pub(super) fn pending_access(shared: &Shared) -> PendingAccess {
    let setup = shared.team();
    let (is_decided, began_at) = shared.accounts.read(|accounts| {
        (
            accounts.team.is_access_decided,
            accounts.team.began_locally_at,
        )
    });
    if is_decided || !setup.decides_access.load(Relaxed) {
        PendingAccess::Nothing
    } else if setup.stays_open.load(Relaxed) {
        PendingAccess::Opening
    } else if !setup.is_reachable_here.load(Relaxed) {
        PendingAccess::Nothing
    } else if began_at.is_some() && !setup.has_older_guests.load(Relaxed) {
        PendingAccess::Closing
    } else {
        PendingAccess::OwnersChoice
    }
}

/// An older chat without an owner has no facts that contradict the beginning which an empty node has recorded before the
/// others found it. But its guests were there earlier.
pub(super) fn look_for_older_guests(shared: &Shared) {
    let people = shared.lock_people();
    let has_older_guests = shared.accounts.read(|accounts| {
        let Some(began_at) = accounts.team.began_locally_at else {
            return false;
        };
        people.names.records().any(|user| {
            (Ts(1)..began_at - CLOCK_SKEW).contains(&user.claimed_at)
                && accounts.is_guest(&user.uid)
                && !accounts.imported.has_had(&user.uid)
        })
    });
    shared
        .team()
        .has_older_guests
        .store(has_older_guests, Relaxed);
}

/// Returns who gets in at this node. With `--team`, a node that is still starting lets nobody expect an open chat.
pub(crate) fn announced_access(shared: &Shared) -> Access {
    let is_starting_team = shared.team().name.get().is_some() && !shared.accounts.is_current();
    if is_starting_team || pending_access(shared) == PendingAccess::Closing {
        Access::Closed
    } else {
        shared.accounts.read(Accounts::access)
    }
}

/// Applies the node's settings, unless that is done. The node calls this when it has the other nodes' decisions, and
/// before it lets anybody in. `is_own_log` is false for a node that has just joined or was restored.
///
/// # Errors
/// The node cannot store who gets in yet.
pub(crate) async fn start_team(shared: &Shared, is_own_log: bool) -> Result<(), Refusal> {
    if let Some(name) = shared.team().name.get() {
        return apply_team_option(shared, name.clone(), is_own_log).await;
    }
    if pending_access(shared) == PendingAccess::Opening {
        // A node on a full disk has to serve too, and the job tries again.
        let _ = store_opening(shared).await;
        return Ok(());
    }
    let is_known = shared.accounts.read(|accounts| {
        accounts.team.is_access_decided || accounts.team.began_locally_at.is_some()
    });
    let may_begin = !is_own_log && !is_known && shared.team().decides_access.load(Relaxed);
    if !may_begin || !is_chat_unused(shared, WITH_INVITE_ONLY_DEFAULT).await? {
        return Ok(());
    }
    if shared.team().is_reachable_here.load(Relaxed) {
        store_closing(shared, String::new()).await
    } else {
        let beginning = Change::BeganLocally {};
        decide_as_machine(shared, vec![beginning]).await
    }
}

async fn apply_team_option(shared: &Shared, name: String, is_own_log: bool) -> Result<(), Refusal> {
    let team = shared.accounts.read(|accounts| accounts.team.clone());
    let closes = (team.began_as_trial || !team.has_had_owner())
        && !team.is_access_decided
        && guests_with_a_name(shared).len() <= KEPT_GUESTS_MAX
        && (is_own_log || is_chat_unused(shared, Version::default()).await?);
    if closes {
        return store_closing(shared, name).await;
    }
    let naming = if !team.is_started() {
        Change::TeamStarted { name }
    } else if !team.was_named() {
        Change::Team {
            name: Some(name),
            rooms: None,
            welcomed: None,
        }
    } else {
        return Ok(());
    };
    if let Err(error) = decide_as_machine(shared, vec![naming]).await {
        tracing::warn!(%error, "the team gets its name at a later start");
    }
    Ok(())
}

/// Makes the chat invite-only. The guests who have used it may stay. `name` is the team's, or empty.
pub(super) async fn store_closing(shared: &Shared, name: String) -> Result<(), Refusal> {
    let mut kept = guests_with_a_name(shared);
    kept.truncate(KEPT_GUESTS_MAX);
    let access = Access::Closed;
    let closing = Change::Access { access, kept };
    let start = Change::TeamStarted { name };
    if shared
        .accounts
        .read(|accounts| accounts.team.has_had_owner())
    {
        // A fact that both starts a team and closes a chat with an owner is void.
        decide_as_machine(shared, vec![closing]).await?;
        decide_as_machine(shared, vec![start]).await
    } else {
        decide_as_machine(shared, vec![start, closing]).await
    }
}

/// Records that the chat is meant to be open. If another node has closed it meanwhile, that stricter decision wins.
pub(super) async fn store_opening(shared: &Shared) -> Result<(), Refusal> {
    let access = Access::Open;
    let kept = Vec::new();
    decide_as_machine(shared, vec![Change::Access { access, kept }]).await
}

async fn decide_as_machine(shared: &Shared, changes: Vec<Change>) -> Result<(), Refusal> {
    shared.decide(Author::Machine, "", changes).await.map(drop)
}

/// Those who were seen last come first.
fn guests_with_a_name(shared: &Shared) -> Vec<Uid> {
    let people = shared.lock_people();
    let mut guests = Vec::from_iter(people.names.records());
    shared.accounts.read(|accounts| {
        guests.retain(|user| accounts.is_guest(&user.uid) && !people.names.is_script(&user.uid));
    });
    guests.sort_by_key(|guest| Reverse(guest.last_seen));
    guests.iter().map(|guest| guest.uid.clone()).collect()
}

/// Returns whether nobody has an account, nothing was written on any node in reach, and none of these nodes is older
/// than `oldest`.
async fn is_chat_unused(shared: &Shared, oldest: Version) -> Result<bool, Refusal> {
    let has_accounts = shared
        .accounts
        .read(|accounts| accounts.users().next().is_some());
    if has_accounts || !shared.store.held().is_empty() {
        return Ok(false);
    }
    let silent = |_| Refusal::new(ErrorCode::Unavailable, "another node does not answer");
    let others = timeout(ALONE_WAIT, shared.replicator().figures(None)).await;
    let mut others = others.map_err(silent)?.into_iter();
    Ok(others.all(|node| node.events == 0 && Version::of_server(&node.server) >= oldest))
}
