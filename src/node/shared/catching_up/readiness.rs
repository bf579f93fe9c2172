//! Decides when a starting node knows enough to let people in, and to delete expired messages. Another node may have
//! removed somebody, closed the chat, or ended a retention limit. This module does no I/O and reads no clock.
//!
//! A file beside the log says whether the log is new, restored or the node's own (`store::provenance`). Nodes read each other's
//! readiness from the kinds of their alarms, which every engine and version already carries.

use std::time::Duration;

use chat_protocol::health::{Alarm, AlarmKind};

use crate::store::provenance::Provenance;

/// A node stops waiting for the others after this long without any of them in reach.
pub(crate) const ALONE_WAIT: Duration = Duration::from_secs(5);

/// A node that has merely restarted waits at most this long for nodes that accept its connection and say nothing. It
/// lacks only the decisions of its downtime, and one hanging node must not keep the whole chat down.
const RESTART_WAIT_MAX: Duration = Duration::from_secs(30);

/// The results of a built-in engine's search for other nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct PeerSearch {
    /// True if the operator has named a place, with `--join` or `--nats`.
    pub(crate) is_told: bool,
    /// True while the first attempt at some place has no result.
    pub(crate) is_trying: bool,
    /// The named places that cannot be reached.
    pub(crate) unreached: Vec<String>,
    /// The places at which somebody accepts the connection, and has not yet said which facts it has.
    pub(crate) silent: Vec<String>,
    /// The same for the default ports of this machine, on which any program may listen.
    pub(crate) silent_nearby: Vec<String>,
}

/// How much a linked node knows, by its own account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PeerState {
    /// The node has not answered.
    Unknown,
    New,
    /// The node is new too, but knows that there was a chat.
    Emptied,
    Restored,
    /// The node has its own log, and still waits for others.
    Restarted,
    Ready,
}

/// All that a node knows about the others at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Surroundings {
    /// `None` with an engine that is not built in.
    pub(crate) search: Option<PeerSearch>,
    pub(crate) linked: Vec<PeerState>,
    /// Whether this node has the facts of the linked nodes; `None` if none has announced its facts.
    pub(crate) has_their_facts: Option<bool>,
    /// True if the data folder names other nodes.
    pub(crate) knows_others: bool,
    /// The known nodes that are neither linked nor forgotten.
    pub(crate) absent: Vec<String>,
    /// True if the log has events, or had some before it was lost.
    pub(crate) has_events: bool,
    pub(crate) has_facts: bool,
    /// True if the machine has had a chat, and the node has neither a message nor an owner of it.
    pub(crate) misses_data: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The node lets nobody in.
    Wait(Reason),
    /// The node serves what a backup knew, and deletes nothing.
    Unconfirmed,
    Ready,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    Looking,
    Fetching,
    DataMissing,
    DataMissingAtPeer,
    Silent(Vec<String>),
    Unreached(Vec<String>),
}

#[derive(Debug, Default)]
pub(crate) struct Readiness {
    pub(crate) provenance: Provenance,
    /// The uptime at which a node that may know more was last in reach.
    found_at: Option<Duration>,
    /// The uptime at which the first link was seen.
    linked_since: Option<Duration>,
}

impl Surroundings {
    /// Returns whether a linked node is neither restored nor new.
    pub(crate) fn has_survivor(&self) -> bool {
        self.linked
            .iter()
            .any(|peer| matches!(peer, PeerState::Ready | PeerState::Restarted))
    }
}

impl PeerSearch {
    /// Adds the findings of a second engine.
    pub(crate) fn and(mut self, other: PeerSearch) -> PeerSearch {
        self.is_told |= other.is_told;
        self.is_trying |= other.is_trying;
        self.unreached.extend(other.unreached);
        self.silent.extend(other.silent);
        self.silent_nearby.extend(other.silent_nearby);
        self
    }
}

impl PeerState {
    /// Reads a node's state from its alarms.
    pub(crate) fn from_alarms(alarms: &[Alarm]) -> PeerState {
        if alarms
            .iter()
            .any(|alarm| alarm.kind == AlarmKind::DataMissing)
        {
            return PeerState::Emptied;
        }
        let state = alarms.iter().find_map(|alarm| match alarm.kind {
            AlarmKind::WaitsAsNew => Some(PeerState::New),
            AlarmKind::WaitsAsRestored | AlarmKind::ServesBackup => Some(PeerState::Restored),
            AlarmKind::WaitsAfterRestart => Some(PeerState::Restarted),
            _ => None,
        });
        state.unwrap_or(PeerState::Ready)
    }
}

impl Readiness {
    pub(crate) fn new(provenance: Provenance) -> Readiness {
        Readiness {
            provenance,
            ..Readiness::default()
        }
    }

    /// Applies the first of these rules that fits:
    ///
    /// 1. A linked node has facts that this one lacks, or the machine's earlier chat is missing: wait.
    /// 2. A linked node is ready: so is this one.
    /// 3. All nodes that the log names have answered, and no place that was named is silent: ready.
    /// 4. There is no sign of other nodes: ready.
    /// 5. Somebody accepts a connection and has not answered: wait, but not for long after a mere restart.
    /// 6. Otherwise nobody in reach is ready, and the log's provenance decides.
    pub(crate) fn judge(&mut self, uptime: Duration, around: &Surroundings) -> Verdict {
        let is_linked = !around.linked.is_empty();
        self.linked_since = self.linked_since.or(is_linked.then_some(uptime));
        if around.has_their_facts == Some(false) {
            self.found_at = Some(uptime);
            return Verdict::Wait(Reason::Fetching);
        }
        if around.misses_data {
            return Verdict::Wait(Reason::DataMissing);
        }
        if let (None, Some(since)) = (&around.search, self.linked_since) {
            // Another engine need not say which facts its peers have, nor fetch their alarms.
            if around.has_their_facts.is_none() && uptime < since + ALONE_WAIT {
                return Verdict::Wait(Reason::Fetching);
            }
            let is_ready = |peer: &PeerState| matches!(peer, PeerState::Ready | PeerState::Unknown);
            // Such an engine cannot tell whether a lost link has brought the facts, so a new node does not wait for good.
            let is_lost = !is_linked && self.provenance == Provenance::New;
            if is_lost || around.linked.iter().any(is_ready) {
                return Verdict::Ready;
            }
        }
        let is_heard = !is_linked || around.has_their_facts.is_some() || around.search.is_none();
        if is_heard && around.linked.contains(&PeerState::Ready) {
            return Verdict::Ready;
        }
        let have_all_answered = is_heard && !around.linked.contains(&PeerState::Unknown);
        let search = around.search.clone().unwrap_or_default();
        // A backup does not name the nodes that have joined since.
        let knows_all_nodes = match self.provenance {
            Provenance::Own => true,
            Provenance::Restored => search.silent.is_empty() && !search.is_trying,
            Provenance::New | Provenance::FromRestored => false,
        };
        if knows_all_nodes && around.knows_others && around.absent.is_empty() && have_all_answered {
            return Verdict::Ready;
        }
        if !is_linked && !around.knows_others && !search.is_told {
            return if search.is_trying && self.provenance != Provenance::Own {
                Verdict::Wait(Reason::Looking)
            } else {
                Verdict::Ready
            };
        }
        let mut silent = search.silent.clone();
        if around.knows_others {
            silent.extend(search.silent_nearby.iter().cloned());
        }
        if silent.is_empty() && have_all_answered {
            return self.judge_without_ready_node(uptime, around, search);
        }
        self.found_at = Some(uptime);
        match self.provenance {
            Provenance::Own if uptime >= RESTART_WAIT_MAX => Verdict::Ready,
            _ if silent.is_empty() => Verdict::Wait(Reason::Fetching),
            _ => Verdict::Wait(Reason::Silent(silent)),
        }
    }

    /// Decides after all nodes in reach have answered, and none of them is ready.
    fn judge_without_ready_node(
        &mut self,
        uptime: Duration,
        around: &Surroundings,
        search: PeerSearch,
    ) -> Verdict {
        let is_linked = !around.linked.is_empty();
        let has_waited = uptime >= self.found_at.unwrap_or_default() + ALONE_WAIT;
        let when = |is_due: bool, verdict| {
            if is_due {
                verdict
            } else {
                Verdict::Wait(Reason::Looking)
            }
        };
        if around.linked.contains(&PeerState::Restarted) {
            return when(has_waited || !search.is_trying, Verdict::Ready);
        }
        match self.provenance {
            Provenance::Own if is_linked => when(has_waited || !search.is_trying, Verdict::Ready),
            Provenance::Own => {
                let expects_facts = around.has_facts && around.knows_others;
                let has_nothing_to_expect = !expects_facts && self.found_at.is_none();
                when(has_waited || has_nothing_to_expect, Verdict::Ready)
            }
            Provenance::Restored | Provenance::FromRestored => {
                when(has_waited, Verdict::Unconfirmed)
            }
            Provenance::New if around.linked.contains(&PeerState::Restored) => {
                if has_waited {
                    self.provenance = Provenance::FromRestored;
                }
                when(has_waited, Verdict::Unconfirmed)
            }
            Provenance::New if around.linked.contains(&PeerState::Emptied) => {
                Verdict::Wait(Reason::DataMissingAtPeer)
            }
            Provenance::New => {
                let is_empty = !around.has_events && !around.has_facts && around.absent.is_empty();
                if is_empty && (is_linked || search.unreached.is_empty()) {
                    return when(!search.is_trying, Verdict::Ready);
                }
                Verdict::Wait(Reason::Unreached(
                    [search.unreached, around.absent.clone()].concat(),
                ))
            }
        }
    }

    /// Returns the alarm of a node that lets nobody in.
    pub(crate) fn waiting_alarm(&self, reason: &Reason) -> Alarm {
        let why = match reason {
            Reason::Looking => "it is looking for the other nodes".to_owned(),
            Reason::Fetching => "it is fetching the other nodes' account changes. If that does not finish, check whether one of them reports damage".to_owned(),
            Reason::DataMissing => "the chat's data is missing. Mount its volume, start another node, or restore a backup. \
                 To begin a new, empty chat, run `chat machine forget all` on its machine".to_owned(),
            Reason::DataMissingAtPeer => "the node that it has joined has lost the chat's data, and waits for it".to_owned(),
            Reason::Silent(places) => format!(
                "it waits for the other nodes' account changes, and has a connection but no answer at {}. \
                 If no node will answer there, run `chat machine forget all` on this node's machine; \
                 bans that only those nodes know of will then not apply",
                places.join(", ")
            ),
            Reason::Unreached(places) => format!(
                "it needs the other nodes' account changes, and cannot reach {}. \
                 To begin a chat alone, run `chat machine forget all` on its machine, or start it with an empty data folder and without --join or --nats",
                or_the_others(places)
            ),
        };
        self.alarm_for(&why)
    }

    pub(crate) fn alarm_for(&self, why: &str) -> Alarm {
        let (kind, state) = match self.provenance {
            Provenance::New => (AlarmKind::WaitsAsNew, "is new"),
            Provenance::Restored | Provenance::FromRestored => {
                (AlarmKind::WaitsAsRestored, "has restored data")
            }
            Provenance::Own => (AlarmKind::WaitsAfterRestart, "has restarted"),
        };
        Alarm::new(
            kind,
            format!("this node {state} and lets nobody in yet: {why}"),
        )
    }
}

/// Returns the alarm of a node that serves what a backup knew.
pub(crate) fn unconfirmed_alarm(absent: &[String]) -> Alarm {
    let text = format!(
        "this node has restored data and has not heard from {}: it serves what the backup knew, so people who were banned since can sign \
         in, and it deletes no expired messages. If the other nodes are gone for good, run `chat machine forget all` on its machine",
        or_the_others(absent)
    );
    Alarm::new(AlarmKind::ServesBackup, text)
}

fn or_the_others(names: &[String]) -> String {
    match names {
        [] => "the other nodes".to_owned(),
        names => names.join(", "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);
    const HOUR: Duration = Duration::from_secs(3600);

    /// The node was told to join n1, which refuses the connection.
    fn unreached() -> Surroundings {
        Surroundings {
            search: Some(PeerSearch {
                is_told: true,
                unreached: vec!["n1:9999".to_owned()],
                ..PeerSearch::default()
            }),
            ..Surroundings::default()
        }
    }

    /// The same, for a node whose log names n1.
    fn with_log() -> Surroundings {
        Surroundings {
            knows_others: true,
            absent: vec!["n1".to_owned()],
            has_events: true,
            has_facts: true,
            ..unreached()
        }
    }

    fn slow(mut around: Surroundings) -> Surroundings {
        let search = around.search.as_mut().unwrap();
        search.silent = std::mem::take(&mut search.unreached);
        around
    }

    fn linked(peer: PeerState, around: Surroundings) -> Surroundings {
        Surroundings {
            linked: vec![peer],
            has_their_facts: Some(true),
            ..around
        }
    }

    fn judge(provenance: Provenance, uptime: Duration, around: &Surroundings) -> Verdict {
        Readiness::new(provenance).judge(uptime, around)
    }

    fn waits(provenance: Provenance, uptime: Duration, around: &Surroundings) -> bool {
        matches!(judge(provenance, uptime, around), Verdict::Wait(_))
    }

    #[test]
    fn a_slow_node_is_awaited_for_good_unless_this_one_has_merely_restarted() {
        assert!(waits(Provenance::New, HOUR, &slow(unreached())));
        assert!(waits(Provenance::Restored, HOUR, &slow(with_log())));
        assert!(waits(
            Provenance::Own,
            RESTART_WAIT_MAX - SECOND,
            &slow(with_log())
        ));
        assert!(!waits(Provenance::Own, RESTART_WAIT_MAX, &slow(with_log())));
    }

    #[test]
    fn a_restored_node_waits_for_a_slow_node_that_its_backup_does_not_name() {
        let mut around = linked(PeerState::New, slow(with_log()));
        around.absent.clear();
        assert!(waits(Provenance::Restored, HOUR, &around));
    }

    #[test]
    fn announced_facts_are_awaited_however_long_they_take() {
        let mut around = linked(PeerState::Ready, with_log());
        assert_eq!(judge(Provenance::Restored, SECOND, &around), Verdict::Ready);
        around.has_their_facts = Some(false);
        assert!(waits(Provenance::Own, HOUR, &around));
    }

    #[test]
    fn a_restored_node_serves_unconfirmed_five_seconds_after_the_last_sign_of_another() {
        let mut node = Readiness::new(Provenance::Restored);
        node.judge(HOUR, &slow(with_log()));
        assert_eq!(
            node.judge(HOUR + SECOND, &with_log()),
            Verdict::Wait(Reason::Looking)
        );
        assert_eq!(
            node.judge(HOUR + ALONE_WAIT, &with_log()),
            Verdict::Unconfirmed
        );
    }

    #[test]
    fn nodes_that_know_no_more_than_the_backup_confirm_nothing() {
        for peer in [PeerState::New, PeerState::Restored] {
            assert!(waits(
                Provenance::Restored,
                HOUR,
                &linked(peer, slow(with_log()))
            ));
            let around = linked(peer, with_log());
            assert_eq!(
                judge(Provenance::Restored, HOUR, &around),
                Verdict::Unconfirmed
            );
        }
        let mut around = linked(PeerState::Restored, with_log());
        around.absent.clear();
        let mut new = Readiness::new(Provenance::New);
        for _ in 0..2 {
            assert_eq!(new.judge(HOUR, &around), Verdict::Unconfirmed);
        }
    }

    #[test]
    fn a_restored_node_is_confirmed_when_no_known_node_is_absent() {
        let mut around = linked(PeerState::New, with_log());
        around.absent.clear();
        assert_eq!(judge(Provenance::Restored, SECOND, &around), Verdict::Ready);
    }

    #[test]
    fn a_new_node_begins_a_chat_only_alone_or_with_other_empty_nodes() {
        assert!(!waits(Provenance::New, SECOND, &Surroundings::default()));
        assert!(!waits(
            Provenance::New,
            SECOND,
            &linked(PeerState::New, unreached())
        ));
        assert!(waits(Provenance::New, HOUR, &unreached()));
        assert!(waits(
            Provenance::New,
            HOUR,
            &linked(PeerState::New, slow(unreached()))
        ));
        assert!(waits(
            Provenance::New,
            HOUR,
            &linked(PeerState::New, with_log())
        ));
    }

    #[test]
    fn with_evidence_of_an_earlier_chat_only_a_peer_with_data_ends_the_wait() {
        let emptied = Surroundings {
            misses_data: true,
            ..Surroundings::default()
        };
        assert!(waits(Provenance::New, HOUR, &emptied));
        let mut around = linked(PeerState::Ready, emptied);
        assert!(waits(Provenance::New, HOUR, &around));
        around.misses_data = false;
        assert_eq!(judge(Provenance::New, HOUR, &around), Verdict::Ready);
    }

    #[test]
    fn a_new_node_begins_no_chat_beside_a_node_that_misses_its_data() {
        let around = linked(PeerState::Emptied, unreached());
        assert!(waits(Provenance::New, HOUR, &around));
    }

    #[test]
    fn another_program_on_a_default_port_does_not_keep_a_chat_from_beginning() {
        let around = Surroundings {
            search: Some(PeerSearch {
                silent_nearby: vec!["127.0.0.1:9999".to_owned()],
                ..PeerSearch::default()
            }),
            ..Surroundings::default()
        };
        assert!(!waits(Provenance::New, ALONE_WAIT, &around));
        assert!(!waits(
            Provenance::New,
            ALONE_WAIT,
            &linked(PeerState::New, around)
        ));
    }

    #[test]
    fn an_engine_that_does_not_report_facts_gets_five_seconds_from_its_first_link() {
        let mut around = Surroundings {
            search: None,
            ..with_log()
        };
        let mut node = Readiness::new(Provenance::Restored);
        assert_eq!(node.judge(HOUR, &around), Verdict::Unconfirmed);
        around.linked = vec![PeerState::Unknown];
        assert_eq!(node.judge(HOUR, &around), Verdict::Wait(Reason::Fetching));
        assert_eq!(node.judge(HOUR + ALONE_WAIT, &around), Verdict::Ready);
    }

    #[test]
    fn other_nodes_read_the_standing_from_the_alarm() {
        let state =
            |alarm: Alarm| PeerState::from_alarms(&[Alarm::new(AlarmKind::DiskLow, ""), alarm]);
        let waiting = |provenance| Readiness::new(provenance).waiting_alarm(&Reason::Looking);
        assert_eq!(state(waiting(Provenance::New)), PeerState::New);
        assert_eq!(state(waiting(Provenance::Own)), PeerState::Restarted);
        assert_eq!(
            state(waiting(Provenance::FromRestored)),
            PeerState::Restored
        );
        assert_eq!(state(unconfirmed_alarm(&[])), PeerState::Restored);
        assert_eq!(state(Alarm::new(AlarmKind::Other, "")), PeerState::Ready);
    }
}
