//! Tells users about the team, and gives new members its defaults.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use chat_common::dial::is_loopback;
use chat_protocol::fact::{Change, Fact, Rank};
use chat_protocol::requests::TeamInfo;
use chat_protocol::{ServerFrame, Uid};

use super::admission::{PendingAccess, announced_access, pending_access};
use crate::accounts::facts::Accounts;
use crate::features::{rooms, trial};
use crate::shared::Shared;

/// Returns what a user of this rank may know; `None` stands for somebody who has not signed in.
pub(crate) fn team_info(shared: &Shared, rank: Option<Rank>) -> TeamInfo {
    let rooms = rank
        .map(|_| rooms::landing_rooms(shared))
        .unwrap_or_default();
    let is_due = |accounts: &Accounts| accounts.team.is_started() && !accounts.team.is_welcomed;
    TeamInfo {
        name: shared.team_name(),
        rooms: rooms
            .iter()
            .map(|room| shared.access().open_name(room).to_string())
            .collect(),
        welcome: rank == Some(Rank::Owner) && shared.accounts.read(is_due),
        exposed: rank >= Some(Rank::Administrator) && is_exposed(shared),
        url: shared.public_url().map(|url| url.to_string()),
        trial: rank.and_then(|_| trial::trial_info(shared)),
    }
}

/// Returns whether other machines can reach this node or any other.
pub(crate) fn is_reachable(shared: &Shared) -> bool {
    let is_far = |address: &str| !address.is_empty() && !is_loopback(address);
    shared.team().is_reachable_here.load(Ordering::Relaxed)
        || shared.public_url().is_some_and(|url| !url.is_local())
        || (shared.replicator().nodes().iter()).any(|node| is_far(&node.address))
}

/// After a restore, devices may have messages of an erased person for which no deletion will come.
fn changes_offline_copies(shared: &Shared, change: &Change) -> bool {
    match change {
        Change::OfflineCopies { .. } | Change::Restored(_) => true,
        Change::Erased { .. } => shared
            .accounts
            .read(|accounts| !accounts.team.restores.is_empty()),
        _ => false,
    }
}

/// Tells the watchers how these facts change what they know about the team.
pub(crate) fn announce_team(shared: &Shared, facts: &[Arc<Fact>]) {
    let has_news_of_ranks =
        || is_reachable(shared) || shared.accounts.read(|accounts| accounts.team.is_started());
    let mut concerns_all = false;
    let mut ranked = Vec::new();
    for change in facts.iter().flat_map(|fact| &fact.changes) {
        match change {
            Change::Rank { uid, .. } => ranked.push(uid),
            Change::Access { .. } => concerns_all |= is_reachable(shared),
            Change::TeamStarted { .. } | Change::Team { .. } => concerns_all = true,
            Change::RoomClosed { room }
            | Change::RoomRenamed { room, .. }
            | Change::RoomArchived { room, .. } => {
                let is_listed = |accounts: &Accounts| accounts.team.rooms.contains(room);
                concerns_all |= shared.accounts.read(is_listed);
            }
            change if changes_offline_copies(shared, change) => {
                shared.tell_watchers(&shared.watchers.all(), ServerFrame::OfflineCopyChanged {});
            }
            _ => {}
        }
    }
    if concerns_all || (!ranked.is_empty() && has_news_of_ranks()) {
        tell_of_team(shared, |uid, _| concerns_all || ranked.contains(&uid));
    }
}

fn tell_of_team(shared: &Shared, is_concerned: impl Fn(&Uid, Rank) -> bool) {
    let watchers = shared.watchers.all();
    for rank in [Rank::Guest, Rank::Member, Rank::Administrator, Rank::Owner] {
        let is_told = |uid: &&Uid| {
            shared.accounts.read(|accounts| accounts.rank(uid)) == rank && is_concerned(uid, rank)
        };
        let body = ServerFrame::Team(team_info(shared, Some(rank)));
        shared.tell_watchers(watchers.iter().filter(is_told), body);
    }
}

/// Returns the users whom these changes would make members.
pub(crate) fn newcomers(shared: &Shared, changes: &[Change]) -> Vec<Uid> {
    let users = changes.iter().filter_map(|change| match change {
        Change::Password { uid, .. } => Some(uid),
        _ => None,
    });
    shared.accounts.read(|accounts| {
        users
            .filter(|uid| accounts.is_guest(uid))
            .cloned()
            .collect()
    })
}

/// In a team's chat, the name of a new member notifies them within a sentence only with `@`: "I will check" is not for Will.
pub(crate) fn newcomer_defaults(shared: &Shared, newcomers: &[Uid]) -> Vec<Change> {
    let is_team =
        !newcomers.is_empty() && shared.accounts.read(|accounts| accounts.team.is_started());
    let settings = newcomers
        .iter()
        .filter(|_| is_team)
        .map(|uid| Change::CallSettings {
            uid: uid.clone(),
            bare_names: Some(false),
            urgent_when_quiet: None,
            alarms_when_quiet: None,
        });
    settings.collect()
}

/// Records that other machines can reach the chat.
pub fn set_reachable(shared: &Shared) {
    shared.trial().end();
    if shared
        .team()
        .is_reachable_here
        .swap(true, Ordering::Relaxed)
    {
        return;
    }
    shared.team().exposure_changed.notify_one();
    if is_exposed(shared) {
        tell_of_team(shared, |_, rank| rank >= Rank::Administrator);
    }
}

/// Returns whether the chat is open, and other machines can reach it.
pub fn is_exposed(shared: &Shared) -> bool {
    !is_invite_only(shared) && is_reachable(shared)
}

/// Returns whether strangers are kept out.
pub fn is_invite_only(shared: &Shared) -> bool {
    !announced_access(shared).is_open()
}

/// Returns whether a node has made the chat invite-only, and nobody has become its owner yet.
pub fn awaits_owner(shared: &Shared) -> bool {
    let (is_started, has_owner) = shared
        .accounts
        .read(|accounts| (accounts.team.is_started(), accounts.has_owner()));
    let is_closing = pending_access(shared) == PendingAccess::Closing;
    !has_owner && (is_closing || (is_started && is_invite_only(shared)))
}
