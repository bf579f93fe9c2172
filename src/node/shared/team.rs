//! The team on this node: what each user is told about the team, and the landing of new members. `admission` decides
//! whether the chat is invite-only.

mod admission;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use chat_common::dial::is_loopback;
use chat_protocol::fact::{Change, Fact, Rank};
use chat_protocol::requests::TeamInfo;
use chat_protocol::{RoomName, ServerFrame, Uid};
use tokio::sync::Notify;

pub(crate) use self::admission::PendingAccess;
use super::trial::TrialControl;
use super::{Shared, own_rooms};
use crate::accounts::facts::Accounts;

#[derive(Default)]
pub(crate) struct TeamSetup {
    /// The value of `--team`.
    name: OnceLock<String>,
    /// False for a node that another program embeds, which has no `--open` and so leaves the access alone.
    decides_access: AtomicBool,
    /// True once the node knows that other machines can reach it, or one of its bridges.
    is_reachable_here: AtomicBool,
    /// True if the node, or one of its bridges, has `--open`.
    stays_open: AtomicBool,
    /// Tells the job that one of these two has changed.
    exposure_changed: Notify,
    /// True once the node has found guests from before the chat's recorded beginning.
    has_older_guests: AtomicBool,
    pub(super) trial: OnceLock<Arc<TrialControl>>,
}

impl Shared {
    /// Returns the rooms in which new members land, without those that have become private or are archived.
    pub(crate) fn landing_rooms(&self) -> Vec<RoomName> {
        let mut rooms = self.accounts.look(|accounts| accounts.team.rooms.clone());
        rooms.retain(|room| !self.access().is_private(room) && !self.access().is_archived(room));
        rooms
    }

    /// Returns what a user of this rank may know; `None` stands for somebody who has not signed in.
    pub(crate) fn team_info(&self, rank: Option<Rank>) -> TeamInfo {
        let rooms = rank.map(|_| self.landing_rooms()).unwrap_or_default();
        let is_due = |accounts: &Accounts| accounts.team.is_started() && !accounts.team.is_welcomed;
        TeamInfo {
            name: self.team_name(),
            rooms: rooms
                .iter()
                .map(|room| self.access().open_name(room).to_string())
                .collect(),
            welcome: rank == Some(Rank::Owner) && self.accounts.look(is_due),
            exposed: rank >= Some(Rank::Administrator) && self.is_exposed(),
            url: self.public_url().map(|url| url.to_string()),
            trial: rank.and_then(|_| self.trial()),
        }
    }

    /// Returns whether other machines can reach this node or any other.
    pub(super) fn is_reachable(&self) -> bool {
        let is_far = |address: &str| !address.is_empty() && !is_loopback(address);
        self.team.is_reachable_here.load(Ordering::Relaxed)
            || self.public_url().is_some_and(|url| !url.is_local())
            || (self.replicator().nodes().iter()).any(|node| is_far(&node.address))
    }

    /// After a restore, devices may have messages of an erased person for which no deletion will come.
    fn changes_offline_copies(&self, change: &Change) -> bool {
        match change {
            Change::OfflineCopies { .. } | Change::Restored(_) => true,
            Change::Erased { .. } => self
                .accounts
                .look(|accounts| !accounts.team.restores.is_empty()),
            _ => false,
        }
    }

    /// Tells the watchers how these facts change what they know about the team.
    pub(super) fn announce_team(&self, facts: &[Arc<Fact>]) {
        let has_news_of_ranks =
            || self.is_reachable() || self.accounts.look(|accounts| accounts.team.is_started());
        let mut concerns_all = false;
        let mut ranked = Vec::new();
        for change in facts.iter().flat_map(|fact| &fact.changes) {
            match change {
                Change::Rank { uid, .. } => ranked.push(uid),
                Change::Access { .. } => concerns_all |= self.is_reachable(),
                Change::TeamStarted { .. } | Change::Team { .. } => concerns_all = true,
                Change::RoomClosed { room }
                | Change::RoomRenamed { room, .. }
                | Change::RoomArchived { room, .. } => {
                    let is_listed = |accounts: &Accounts| accounts.team.rooms.contains(room);
                    concerns_all |= self.accounts.look(is_listed);
                }
                change if self.changes_offline_copies(change) => {
                    self.tell_watchers(&self.watchers.all(), ServerFrame::OfflineCopyChanged {});
                }
                _ => {}
            }
        }
        if concerns_all || (!ranked.is_empty() && has_news_of_ranks()) {
            self.tell_of_team(|uid, _| concerns_all || ranked.contains(&uid));
        }
    }

    fn tell_of_team(&self, is_concerned: impl Fn(&Uid, Rank) -> bool) {
        let watchers = self.watchers.all();
        for rank in [Rank::Guest, Rank::Member, Rank::Administrator, Rank::Owner] {
            let is_told = |uid: &&Uid| {
                self.accounts.look(|accounts| accounts.rank(uid)) == rank && is_concerned(uid, rank)
            };
            let body = ServerFrame::Team(self.team_info(Some(rank)));
            self.tell_watchers(watchers.iter().filter(is_told), body);
        }
    }

    /// Returns the users whom these changes would make members.
    pub(super) fn newcomers(&self, changes: &[Change]) -> Vec<Uid> {
        let users = changes.iter().filter_map(|change| match change {
            Change::Password { uid, .. } => Some(uid),
            _ => None,
        });
        self.accounts.look(|accounts| {
            users
                .filter(|uid| accounts.is_guest(uid))
                .cloned()
                .collect()
        })
    }

    /// In a team's chat, the name of a new member notifies them within a sentence only with `@`: "I will check" is not for Will.
    pub(super) fn defaults_of(&self, newcomers: &[Uid]) -> Vec<Change> {
        let is_team =
            !newcomers.is_empty() && self.accounts.look(|accounts| accounts.team.is_started());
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

    pub(super) async fn land_newcomers(&self, newcomers: &[Uid]) {
        for uid in newcomers {
            self.land(uid, &self.landing_rooms()).await;
        }
    }

    /// Makes the user a member of these rooms. A failure is only logged, because the user can join them later.
    pub(crate) async fn land(&self, uid: &Uid, rooms: &[RoomName]) {
        for room in rooms
            .iter()
            .filter(|room| self.access().visible_channel(room, uid).is_some())
        {
            if let Err(error) = own_rooms::make_member(self, uid, room, None).await {
                tracing::warn!(%uid, %room, %error, "cannot add a member to a room of the team");
            }
        }
    }

    pub fn team_name(&self) -> Option<String> {
        self.accounts
            .look(|accounts| accounts.team.name().map(str::to_owned))
    }

    /// Records that other machines can reach the chat.
    pub fn set_reachable(&self) {
        if let Some(trial) = self.team.trial.get() {
            trial.is_reachable.store(true, Ordering::Relaxed);
        }
        if self.team.is_reachable_here.swap(true, Ordering::Relaxed) {
            return;
        }
        self.team.exposure_changed.notify_one();
        if self.is_exposed() {
            self.tell_of_team(|_, rank| rank >= Rank::Administrator);
        }
    }

    /// Returns whether the chat is open, and other machines can reach it.
    pub fn is_exposed(&self) -> bool {
        !self.is_invite_only() && self.is_reachable()
    }

    /// Returns whether strangers are kept out.
    pub fn is_invite_only(&self) -> bool {
        !self.announced_access().is_open()
    }

    /// Returns whether a node has made the chat invite-only, and nobody has become its owner yet.
    pub fn awaits_owner(&self) -> bool {
        let (is_started, has_owner) = self
            .accounts
            .look(|accounts| (accounts.team.is_started(), accounts.has_owner()));
        let is_closing = self.pending_access() == PendingAccess::Closing;
        !has_owner && (is_closing || (is_started && self.is_invite_only()))
    }
}
