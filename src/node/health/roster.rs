//! The nodes and bridges that count. One that was seen counts until the operator forgets it, or another takes its place.
//! Nodes pass on whom they miss and whom they have forgotten, so all come to the same list.
//!
//! The list is kept in `health.json` and not as facts, because a node with a full disk must still judge, and a backup
//! should not bring back an old list of machines.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::health::{Absence, Forgotten, Member, Presence, Role};
use serde::{Deserialize, Serialize, Serializer};

use crate::clock::is_future;

/// Maximum nodes and bridges, and maximum forgotten ones that are remembered.
const ENTRIES_MAX: usize = 512;
const FORGOTTEN_MAX: usize = 128;

/// A bridge on another host takes the place of a lost one only within this many minutes.
const SUCCESSOR_MINUTES: u32 = 60;

/// A further bridge that is shut down within this many minutes after its first start was a trial.
const TRIAL_MINUTES: u32 = 10;

/// Two nodes may notice the same loss this far apart.
const NOTICE_SPREAD: Duration = Duration::from_secs(10);

/// All that a node knows about the others at one moment.
#[derive(Default)]
pub(crate) struct Sighting {
    pub own: Member,
    /// The other nodes and the bridges that some node is linked with. A node without a report has no host.
    pub up: Vec<Member>,
    /// The nodes whose link has ended without a goodbye.
    pub crashed: BTreeSet<String>,
    /// Those that other nodes miss, and bridges that are stopping.
    pub absent: Vec<Member>,
    pub forgotten: Vec<Forgotten>,
    /// True while a bridge may be linked with a node that cannot name it.
    pub hides_bridges: bool,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Roster {
    #[serde(serialize_with = "without_own_process")]
    entries: Vec<Entry>,
    forgotten: Vec<Forgotten>,
    #[serde(skip)]
    started: Ts,
    #[serde(skip)]
    minute: Duration,
    #[serde(skip)]
    own_host: String,
    #[serde(skip)]
    hides_bridges: bool,
    #[serde(skip)]
    is_changed: bool,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Entry {
    member: Member,
    /// True if only other nodes have seen it.
    is_hearsay: bool,
    /// When it first came, if that was since this node's start and it has taken nobody's place yet.
    #[serde(skip)]
    appeared: Option<Ts>,
    /// True if it was up when this node last ran, and has not been heard of since.
    #[serde(skip)]
    is_awaited: bool,
    #[serde(skip)]
    shares_process: bool,
}

/// Leaves out the nodes and the bridge of this process, because `chat up` may run other ones the next time.
fn without_own_process<S: Serializer>(entries: &[Entry], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(entries.iter().filter(|entry| !entry.shares_process))
}

impl Roster {
    /// Call this once, after the list was read.
    pub(super) fn begin(&mut self, now: Ts, minute: Duration) {
        self.started = now;
        self.minute = minute;
        self.is_changed = true;
        for entry in &mut self.entries {
            entry.is_awaited = entry.member.absence.is_none();
            entry.member.absence.get_or_insert(unplanned(now));
        }
    }

    /// Counts a node that this one had a link to before it had a list.
    pub(crate) fn inherit(&mut self, name: &str, seen_at: Ts) {
        if self.find(Role::Node, name).is_none() {
            let member = Member {
                name: name.to_owned(),
                seen_at,
                absence: Some(unplanned(seen_at)),
                ..Member::default()
            };
            self.add(member).is_awaited = true;
        }
    }

    /// Returns the nodes that no longer count.
    pub(crate) fn observe(&mut self, sighting: &Sighting, now: Ts) -> Vec<String> {
        self.hides_bridges = sighting.hides_bridges;
        self.own_host.clone_from(&sighting.own.host);
        // This node may have had another name, or taken that of another.
        self.entries
            .retain(|entry| !is_same(&entry.member, &sighting.own));
        for forgotten in &sighting.forgotten {
            self.remember_forgotten(forgotten.clone());
        }
        for member in sighting.up.iter().filter(|up| !is_same(up, &sighting.own)) {
            self.mark_up(member, sighting.own.process, now);
        }
        for entry in &mut self.entries {
            let member = &mut entry.member;
            if member.absence.is_none() && !sighting.up.iter().any(|up| is_same(up, member)) {
                let is_missed = sighting.absent.iter().any(|other| is_same(other, member));
                let has_crashed = is_missed || sighting.crashed.contains(&member.name);
                let is_planned = member.role == Role::Node && !has_crashed;
                member.absence = Some(Absence {
                    since: now,
                    is_planned,
                });
                self.is_changed = true;
            }
        }
        for member in &sighting.absent {
            let is_own_folder = member.folder.is_some() && member.folder == sighting.own.folder;
            if !is_same(member, &sighting.own) && !is_own_folder {
                self.hear_of_absence(member);
            }
        }
        self.limit_times(now);
        self.replace_predecessors(now);
        self.forget_trials(now);
        self.drop_forgotten()
    }

    /// Forgets the absent node or bridge with this name, and a node's absent bridges with it. Without a name, forgets all
    /// that are absent. Returns whether there was one.
    pub(crate) fn forget(&mut self, name: Option<&str>, now: Ts) -> bool {
        let absent = self.absent();
        let is_named = |member: &Member| name.is_none_or(|name| name == member.name);
        let is_on_named_machine = |bridge: &Member| {
            let mut nodes = absent
                .iter()
                .filter(|member| member.role == Role::Node && is_named(member));
            bridge.role == Role::Bridge && nodes.any(|node| node.host == bridge.host)
        };
        let mut has_forgotten = false;
        for member in absent
            .iter()
            .filter(|member| is_named(member) || is_on_named_machine(member))
        {
            self.remember_forgotten(forgotten(member, now));
            has_forgotten = true;
        }
        self.drop_forgotten();
        has_forgotten
    }

    /// Returns all but this node itself.
    pub(crate) fn members(&self, now: Ts) -> Vec<(Member, Presence)> {
        let with_state = |entry: &Entry| (entry.member.clone(), self.presence(entry, now));
        self.entries.iter().map(with_state).collect()
    }

    pub(crate) fn nodes_down(&self, now: Ts) -> Vec<Member> {
        let nodes = self
            .entries
            .iter()
            .filter(|entry| entry.member.role == Role::Node);
        let down = nodes.filter(|entry| self.presence(entry, now) == Presence::Down);
        down.map(|entry| entry.member.clone()).collect()
    }

    /// Returns the names of the nodes that were shut down normally, however long ago.
    pub(crate) fn nodes_shut_down(&self) -> BTreeSet<String> {
        let members = self.entries.iter().map(|entry| &entry.member);
        let nodes = members.filter(|member| member.role == Role::Node);
        nodes
            .filter(|node| node.absence.is_some_and(|absence| absence.is_planned))
            .map(|node| node.name.clone())
            .collect()
    }

    fn absent(&self) -> Vec<Member> {
        let members = self.entries.iter().map(|entry| &entry.member);
        members
            .filter(|member| member.absence.is_some())
            .cloned()
            .collect()
    }

    /// Returns what other nodes are told: not those whom this one has had no time to see.
    pub(crate) fn missed(&self, now: Ts) -> Vec<Member> {
        let is_missed =
            |entry: &&Entry| !entry.is_awaited || self.presence(entry, now) == Presence::Down;
        let entries = self.entries.iter().filter(is_missed);
        let members = entries.map(|entry| &entry.member);
        members
            .filter(|member| member.absence.is_some())
            .cloned()
            .collect()
    }

    pub(crate) fn forgotten(&self) -> Vec<Forgotten> {
        self.forgotten.clone()
    }

    /// Returns their names, each with its host name unless that is this machine's.
    pub(crate) fn nodes_of_other_processes(&self) -> BTreeMap<String, Option<String>> {
        let others = self.entries.iter().filter(|entry| !entry.shares_process);
        let nodes = others.filter(|entry| entry.member.role == Role::Node);
        let host =
            |entry: &Entry| Some(entry.member.host.clone()).filter(|host| *host != self.own_host);
        nodes
            .map(|entry| (entry.member.name.clone(), host(entry)))
            .collect()
    }

    pub(crate) fn has_node(&self, name: &str) -> bool {
        self.find(Role::Node, name).is_some()
    }

    pub(super) fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.is_changed)
    }

    fn presence(&self, entry: &Entry, now: Ts) -> Presence {
        let member = &entry.member;
        let Some(absence) = member.absence else {
            return Presence::Up;
        };
        let is_bridge = member.role == Role::Bridge;
        // A bridge that stops with its node has nobody to say goodbye to.
        let node = self.find(Role::Node, &member.node).filter(|_| is_bridge);
        let node = node.and_then(|at| self.entries[at].member.absence);
        let stopped_with_node = node.is_some_and(|node| {
            node.is_planned && node.since.abs_diff(absence.since) < NOTICE_SPREAD
        });
        let is_planned = absence.is_planned || stopped_with_node;
        // A bridge needs a few seconds to move to another node. Nodes link at once.
        let linking = self.minute / if is_bridge { 4 } else { 12 };
        let is_starting = (entry.is_awaited || is_planned) && now < self.started + linking;
        let is_moving = is_bridge && (self.hides_bridges || now < absence.since + linking);
        if is_planned && now < absence.since + self.grace() {
            Presence::Stopped
        } else if is_starting || is_moving {
            Presence::Awaited
        } else {
            Presence::Down
        }
    }

    /// After the clock was set back, a grace period that begins in the future would hide a dead node.
    fn limit_times(&mut self, now: Ts) {
        let absences = self
            .entries
            .iter_mut()
            .filter_map(|entry| entry.member.absence.as_mut());
        for time in absences
            .map(|absence| &mut absence.since)
            .chain([&mut self.started])
        {
            if is_future(*time, now) {
                *time = now;
            }
        }
    }

    /// How long a planned stop may last without an alarm.
    fn grace(&self) -> Duration {
        2 * self.minute
    }

    fn mark_up(&mut self, seen: &Member, own_process: Option<u64>, now: Ts) {
        let entry = match self.find(seen.role, &seen.name) {
            Some(at) => &mut self.entries[at],
            None if self.entries.len() >= ENTRIES_MAX => return,
            None => {
                let entry = self.add(Member {
                    started: now,
                    ..seen.clone()
                });
                entry.appeared = Some(now);
                entry
            }
        };
        let known = &entry.member;
        let or_known =
            |new: &String, known: &String| if new.is_empty() { known } else { new }.clone();
        let member = Member {
            address: or_known(&seen.address, &known.address),
            peer_address: or_known(&seen.peer_address, &known.peer_address),
            server: or_known(&seen.server, &known.server),
            seen_at: known.seen_at,
            absence: None,
            ..if seen.host.is_empty() { known } else { seen }.clone()
        };
        let is_changed = member != entry.member;
        entry.shares_process = own_process.is_some() && member.process == own_process;
        entry.member = Member {
            seen_at: now,
            ..member
        };
        entry.is_hearsay = false;
        entry.is_awaited = false;
        self.is_changed |= is_changed;
    }

    fn hear_of_absence(&mut self, heard: &Member) {
        let Some(theirs) = heard.absence else { return };
        let Some(at) = self.find(heard.role, &heard.name) else {
            if !self.is_forgotten(heard) && self.entries.len() < ENTRIES_MAX {
                self.add(heard.clone()).is_hearsay = true;
            }
            return;
        };
        let entry = &mut self.entries[at];
        // An absence that began before this node last saw it is over.
        let is_current = theirs.since + NOTICE_SPREAD >= entry.member.seen_at;
        let Some(own) = entry.member.absence.as_mut().filter(|_| is_current) else {
            return;
        };
        let before = *own;
        own.is_planned |= theirs.is_planned;
        if std::mem::take(&mut entry.is_awaited) {
            own.since = theirs.since;
        }
        self.is_changed |= *own != before;
    }

    fn replace_predecessors(&mut self, now: Ts) {
        for at in 0..self.entries.len() {
            let new = &self.entries[at];
            let mut former = self.entries.iter().filter(|old| self.replaces(new, old));
            if let Some(former) = former.next().map(|old| forgotten(&old.member, now)) {
                self.entries[at].appeared = None;
                self.remember_forgotten(former);
            }
        }
    }

    fn forget_trials(&mut self, now: Ts) {
        let bridges = || {
            self.entries
                .iter()
                .filter(|entry| entry.member.role == Role::Bridge)
        };
        let was_trial = |entry: &&Entry| {
            let stop = entry.member.absence.filter(|absence| absence.is_planned);
            let ran = stop
                .zip(entry.appeared)
                .map(|(stop, start)| stop.since.since(start));
            let is_older =
                |other: &Entry| other.member.absence.is_none() && other.appeared < entry.appeared;
            ran.is_some_and(|ran| ran < TRIAL_MINUTES * self.minute)
                && entry.member.own_origin.is_none()
                && bridges().any(is_older)
        };
        let trials = bridges()
            .filter(was_trial)
            .map(|entry| forgotten(&entry.member, now));
        for trial in Vec::from_iter(trials) {
            self.remember_forgotten(trial);
        }
    }

    /// Returns whether `new` is `old` under another name: on another port, or in another container.
    fn replaces(&self, new: &Entry, old: &Entry) -> bool {
        let (Some(appeared), Some(absence)) = (new.appeared, old.member.absence) else {
            return false;
        };
        let is_own_loss = !old.is_hearsay && !self.is_forgotten(&old.member);
        let new = &new.member;
        let old = &old.member;
        if !is_own_loss || new.absence.is_some() || new.role != old.role {
            return false;
        }
        if new.role == Role::Node {
            let came_after = absence.since <= appeared + NOTICE_SPREAD;
            return came_after && new.folder.is_some() && new.folder == old.folder;
        }
        if new.host == old.host {
            return absence.since <= appeared;
        }
        let follows = absence
            .since
            .is_within_last(SUCCESSOR_MINUTES * self.minute, appeared);
        // A rolling update starts the new container before it stops the old one.
        let overlaps = absence.is_planned
            && new.started > old.started
            && absence.since <= new.started + self.grace();
        let is_machine = |host: &str| {
            let mut members = self.entries.iter().map(|entry| &entry.member);
            host == self.own_host
                || members.any(|member| member.role == Role::Node && member.host == host)
        };
        old.own_origin.is_none() && !is_machine(&old.host) && (follows || overlaps)
    }

    fn drop_forgotten(&mut self) -> Vec<String> {
        let all = std::mem::take(&mut self.entries);
        let is_gone = |entry: &Entry| {
            let is_absent = entry.member.absence.is_some();
            is_absent && (entry.shares_process || self.is_forgotten(&entry.member))
        };
        let (gone, kept): (Vec<Entry>, Vec<Entry>) = all.into_iter().partition(is_gone);
        self.entries = kept;
        self.is_changed |= !gone.is_empty();
        let is_node = |entry: &Entry| entry.member.role == Role::Node && !entry.shares_process;
        Vec::from_iter(
            gone.into_iter()
                .filter(is_node)
                .map(|entry| entry.member.name),
        )
    }

    fn is_forgotten(&self, member: &Member) -> bool {
        let mut all = self.forgotten.iter();
        all.any(|known| {
            (known.role, &known.name) == (member.role, &member.name) && known.at >= member.seen_at
        })
    }

    fn remember_forgotten(&mut self, new: Forgotten) {
        let is_same_member = |known: &Forgotten| (known.role, &known.name) == (new.role, &new.name);
        let is_full = self.forgotten.len() >= FORGOTTEN_MAX;
        if self
            .forgotten
            .iter()
            .any(|known| is_same_member(known) && known.at >= new.at)
            || is_full && self.forgotten[0].at >= new.at
        {
            return;
        }
        self.forgotten.retain(|known| !is_same_member(known));
        self.forgotten.push(new);
        self.forgotten.sort_by_key(|known| known.at);
        self.forgotten
            .drain(..self.forgotten.len().saturating_sub(FORGOTTEN_MAX));
        self.is_changed = true;
    }

    fn find(&self, role: Role, name: &str) -> Option<usize> {
        let mut members = self.entries.iter().map(|entry| &entry.member);
        members.position(|member| member.role == role && member.name == name)
    }

    fn add(&mut self, member: Member) -> &mut Entry {
        self.is_changed = true;
        self.entries.push(Entry {
            member,
            ..Entry::default()
        });
        self.entries.last_mut().expect("one was just added")
    }
}

fn is_same(one: &Member, other: &Member) -> bool {
    (one.role, &one.name) == (other.role, &other.name)
}

fn unplanned(since: Ts) -> Absence {
    Absence {
        since,
        is_planned: false,
    }
}

fn forgotten(member: &Member, now: Ts) -> Forgotten {
    Forgotten {
        role: member.role,
        name: member.name.clone(),
        at: now.max(member.seen_at),
    }
}

#[cfg(test)]
mod tests;
