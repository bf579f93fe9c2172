//! The team on this node: the start with `--team`, what each user is told about the team, and the landing of new members.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use chat_common::dial::is_loopback;
use chat_protocol::accounts::Access;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::{Author, Change, Fact, Rank};
use chat_protocol::requests::{ExtensionBody, TeamInfo};
use chat_protocol::{
    AccessExt, ChangeErasure, ChangeExt, ErrorCode, PublicUrlExt, Refusal, RoomName, Uid,
};
use tokio::time::timeout;

use super::catching_up::readiness::ALONE_WAIT;
use super::trial::TrialControl;
use super::{Shared, own_rooms};
use crate::accounts::facts::Accounts;

/// `--team` leaves a chat with more guests open, because one fact has to name all who may stay.
const KEPT_GUESTS_MAX: usize = 1000;

#[derive(Default)]
pub(crate) struct TeamSetup {
    /// The value of `--team`.
    name: OnceLock<String>,
    /// True once the node knows that other machines can reach it, although its addresses do not show that.
    is_reachable: AtomicBool,
    pub(super) trial: OnceLock<Arc<TrialControl>>,
}

impl Shared {
    /// Takes the value of `--team`. Call this before the node catches up.
    pub(crate) fn prepare_team(&self, name: Option<String>) {
        if let Some(name) = name {
            self.team.name.get_or_init(|| name);
        }
    }

    /// Applies `--team`, unless that is done. The node calls this when it has the other nodes' decisions, and before it
    /// lets anybody in. `is_own_log` is false for a node that has just joined or was restored.
    ///
    /// # Errors
    /// The chat has to be closed, and the node cannot do that yet.
    pub(super) async fn start_team(&self, is_own_log: bool) -> Result<(), Refusal> {
        let Some(name) = self.team.name.get().cloned() else {
            return Ok(());
        };
        let team = self.accounts.look(|accounts| accounts.team.clone());
        let kept = self.guests_with_a_name();
        let closes = (team.began_as_trial || !team.has_had_owner())
            && !team.is_access_decided
            && kept.len() <= KEPT_GUESTS_MAX
            && (is_own_log || self.is_chat_unused().await?);
        if team.is_started() && !closes {
            return Ok(());
        }
        let mut changes = vec![ExtensionChange::TeamStarted { name }.into_change()];
        if closes {
            let access = Access::Closed;
            changes.push(Change::Access { access, kept });
        }
        let deciding = async {
            self.check_facts_possible()?;
            if closes && team.has_had_owner() {
                // Nodes of all versions void a fact that both starts a team and closes a chat with an owner.
                self.decide(Author::Machine, "", changes.split_off(1))
                    .await?;
            }
            self.decide(Author::Machine, "", changes).await
        };
        match deciding.await {
            Err(refusal) if closes => return Err(refusal),
            Err(error) => tracing::warn!(%error, "the team gets its name at a later start"),
            Ok(_) => {}
        }
        Ok(())
    }

    fn guests_with_a_name(&self) -> Vec<Uid> {
        let people = self.people();
        self.accounts.look(|accounts| {
            let users = people.names.records().map(|record| &record.uid);
            let guests = users.filter(|uid| accounts.is_guest(uid) && !people.names.is_script(uid));
            guests.cloned().collect()
        })
    }

    /// Returns whether nobody has an account, and nothing was written on any node in reach.
    async fn is_chat_unused(&self) -> Result<bool, Refusal> {
        let silent = |_| Refusal::new(ErrorCode::Unavailable, "another node does not answer");
        let others = timeout(ALONE_WAIT, self.replicator().figures(None)).await;
        Ok(others.map_err(silent)?.iter().all(|node| node.events == 0)
            && self.store.held().is_empty()
            && self
                .accounts
                .look(|accounts| accounts.users().next().is_none()))
    }

    /// Returns who gets in. With `--team`, a node that is still starting lets nobody expect an open chat.
    pub(crate) fn announced_access(&self) -> Access {
        if self.team.name.get().is_some() && !self.accounts.is_current() {
            Access::Closed
        } else {
            self.accounts.look(Accounts::access)
        }
    }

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

    pub(super) fn is_reachable(&self) -> bool {
        let is_far = |address: &str| !address.is_empty() && !is_loopback(address);
        self.team.is_reachable.load(Ordering::Relaxed)
            || !self.listen.ip().is_loopback()
            || self.public_url().is_some_and(|url| !url.is_local())
            || (self.replicator().nodes().iter()).any(|node| is_far(&node.address))
    }

    /// After a restore, devices may have messages of an erased person for which no deletion will come.
    fn changes_offline_copies(&self, change: &Change) -> bool {
        let was_restored = || {
            self.accounts
                .look(|accounts| !accounts.team.restores.is_empty())
        };
        matches!(
            change.extension(),
            Some(ExtensionChange::OfflineCopies { .. } | ExtensionChange::Restored(_))
        ) || (change.erased_user().is_some() && was_restored())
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
                Change::RoomClosed { room } => {
                    let is_listed = |accounts: &Accounts| accounts.team.rooms.contains(room);
                    concerns_all |= self.accounts.look(is_listed);
                }
                change if self.changes_offline_copies(change) => {
                    self.tell_watchers(&self.watchers.all(), ExtensionBody::OfflineCopyChanged {});
                }
                change => {
                    concerns_all |= match change.extension() {
                        Some(
                            ExtensionChange::TeamStarted { .. } | ExtensionChange::Team { .. },
                        ) => true,
                        Some(
                            ExtensionChange::RoomRenamed { room, .. }
                            | ExtensionChange::RoomArchived { room, .. },
                        ) => self
                            .accounts
                            .look(|accounts| accounts.team.rooms.contains(&room)),
                        _ => false,
                    };
                }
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
            let body = ExtensionBody::Team(self.team_info(Some(rank)));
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
        let settings =
            newcomers
                .iter()
                .filter(|_| is_team)
                .map(|uid| ExtensionChange::CallSettings {
                    uid: uid.clone(),
                    bare_names: Some(false),
                    urgent_when_quiet: None,
                    alarms_when_quiet: None,
                });
        settings.map(ExtensionChange::into_change).collect()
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
}

/// Methods of [`Shared`] that are not in the public API.
pub trait SharedTeam {
    fn team_name(&self) -> Option<String>;

    /// Records that other machines can reach the chat.
    fn set_reachable(&self);

    /// Returns whether the chat is open, and other machines can reach it.
    fn is_exposed(&self) -> bool;
}

impl SharedTeam for Shared {
    fn team_name(&self) -> Option<String> {
        self.accounts
            .look(|accounts| accounts.team.name().map(str::to_owned))
    }

    fn set_reachable(&self) {
        if let Some(trial) = self.team.trial.get() {
            trial.is_reachable.store(true, Ordering::Relaxed);
        }
        if !self.team.is_reachable.swap(true, Ordering::Relaxed) && self.is_exposed() {
            self.tell_of_team(|_, rank| rank >= Rank::Administrator);
        }
    }

    fn is_exposed(&self) -> bool {
        self.accounts.look(Accounts::access).is_open() && self.is_reachable()
    }
}
