//! The sentences of nodes up to version 0.3.0, whose alarms have no kind. Only this file decides by an alarm's wording.
//!
//! Those nodes read the constants below in the alarms of newer ones too, so they are part of the protocol.

use super::alarm::{Alarm, AlarmKind};
use super::judge::judge;
use super::limits::{RecentLoad, certificate_alarm, exceeded_limits};
use super::report::{Absence, Member, NodeReport};
use super::verdict::{Health, Presence};
use crate::Ts;
use crate::stats::{BridgeFigures, NodeFigures, NodeInfo, Stats};

/// A node's alarm about its readiness begins with one of these three.
pub const NEW: &str = "this node is new";
pub const RESTORED: &str = "this node has restored data";
pub const RESTARTED: &str = "this node has restarted";

/// These words follow while the node waits for the other nodes' decisions.
pub const LETS_NOBODY_IN: &str = "lets nobody in yet";

/// These words begin the alarm of a node whose subjects NATS does not permit, and then the `note` of `node_state`.
pub const NATS_REFUSES: &str = "NATS refuses to let this node";

/// The name of the other node follows.
pub const NO_LINK: &str = "there is no link to ";

/// Maximum alarms and bridges that are read from one node.
const READ_MAX: usize = 100;

/// How each sentence begins, its kind, and whether its subject follows.
#[rustfmt::skip]
const BEGINNINGS: [(&str, AlarmKind, bool); 25] = [
    (NEW, AlarmKind::WaitsAsNew, false),
    (RESTARTED, AlarmKind::WaitsAfterRestart, false),
    ("this node has restored data and has not heard", AlarmKind::ServesBackup, false),
    (RESTORED, AlarmKind::WaitsAsRestored, false),
    (NATS_REFUSES, AlarmKind::NatsRefuses, false),
    (NO_LINK, AlarmKind::NoLink, true),
    ("a decision about people is damaged", AlarmKind::DecisionDamaged, false),
    ("another node held more", AlarmKind::LogRolledBack, false),
    ("messages on NATS cannot", AlarmKind::OtherSecret, false),
    ("more than one node is called ", AlarmKind::DuplicateName, true),
    ("no other node confirms", AlarmKind::NoSecondCopy, false),
    ("notifications fail at more", AlarmKind::NotificationsFail, false),
    ("notifications through ", AlarmKind::NotificationsFail, true),
    ("only NATS reaches ", AlarmKind::OneEngineOnly, true),
    ("only the mesh reaches ", AlarmKind::OneEngineOnly, true),
    ("the clock of ", AlarmKind::Clock, true),
    ("the disk is nearly full", AlarmKind::DiskLow, false),
    ("the log has ", AlarmKind::TooManyOrigins, false),
    ("the log is damaged", AlarmKind::LogDamaged, false),
    ("the log of ", AlarmKind::LogsDiffer, true),
    ("the outgoing webhook ", AlarmKind::WebhookStopped, true),
    ("the store cannot write", AlarmKind::CannotStore, false),
    ("there is no connection to NATS", AlarmKind::NatsUnreachable, false),
    ("this machine's clock", AlarmKind::Clock, false),
    (" connections to the peer port", AlarmKind::OtherSecret, false),
];

/// Makes an alarm of a sentence. An unknown one has the kind `Other`, and its words without numbers as the subject.
pub fn alarm(sentence: &str) -> Alarm {
    let words = sentence.trim_start_matches(|c: char| c.is_ascii_digit());
    for (beginning, kind, has_subject) in BEGINNINGS {
        if let Some(rest) = words.strip_prefix(beginning) {
            let subject = rest.split([' ', ',']).next().filter(|_| has_subject);
            return Alarm::new(kind, sentence).about(subject.unwrap_or_default());
        }
    }
    let other = Alarm::new(AlarmKind::Other, sentence);
    let is_number = |word: &&str| word.starts_with(|c: char| c.is_ascii_digit());
    let words = Vec::from_iter(other.text.split(' ').filter(|word| !is_number(word)));
    let subject = words.join(" ");
    other.about(subject)
}

/// Returns the report that a released node would send.
pub fn report(figures: &NodeFigures, load: RecentLoad, now: Ts) -> NodeReport {
    let sentences = figures.alarms.iter().take(READ_MAX);
    let mut alarms: Vec<Alarm> = sentences.map(|sentence| alarm(sentence)).collect();
    alarms.extend(exceeded_limits(figures, load));
    alarms.extend(certificate_alarms(&figures.bridges, now));
    let alarms = alarms.into_iter().map(|alarm| alarm.at(&figures.node));
    let mut report = NodeReport {
        node: Member {
            name: figures.node.clone(),
            started: seconds_before(now, figures.uptime_s),
            ..Member::default()
        },
        server: figures.server.clone(),
        alarms: alarms.collect(),
        ..NodeReport::default()
    };
    let linked = figures.peers.iter().filter(|peer| peer.up);
    report.linked = linked.map(|peer| peer.name.clone()).collect();
    report
}

/// Returns the alarms that released bridges would report.
pub fn certificate_alarms(bridges: &[BridgeFigures], now: Ts) -> Vec<Alarm> {
    let alarm = |bridge: &BridgeFigures| {
        let name = &bridge.name;
        let address = &bridge.address;
        let certificate = format!("the https certificate of the bridge {name} at {address}");
        Some(certificate_alarm(&certificate, bridge.certificate_expires?, now)?.about(address))
    };
    bridges.iter().take(READ_MAX).filter_map(alarm).collect()
}

/// Judges the health from `stats`, for a client whose node does not answer `health`. `load` is asked for each node.
pub fn health(stats: &Stats, load: impl Fn(&str) -> RecentLoad, now: Ts) -> Health {
    let figures = stats.figures.iter();
    let reports = Vec::from_iter(figures.map(|figures| report(figures, load(&figures.node), now)));
    let member = |info: &NodeInfo| {
        let report = reports.iter().find(|report| report.node.name == info.name);
        let mut peers = stats.figures.iter().flat_map(|figures| &figures.peers);
        let peer = peers.find(|peer| peer.name == info.name);
        let absence = Absence {
            since: seconds_before(now, info.down_s.unwrap_or(0)),
            is_planned: false,
        };
        let node = Member {
            name: info.name.clone(),
            address: info.address.clone(),
            peer_address: peer.map(|peer| peer.address.clone()).unwrap_or_default(),
            started: report.map_or(now, |report| report.node.started),
            absence: (!info.up).then_some(absence),
            ..Member::default()
        };
        (
            node,
            if info.up {
                Presence::Up
            } else {
                Presence::Down
            },
        )
    };
    judge(
        &Vec::from_iter(stats.nodes.iter().map(member)),
        &reports,
        now,
    )
}

fn seconds_before(now: Ts, seconds: u64) -> Ts {
    let us = i64::try_from(seconds.saturating_mul(1_000_000)).unwrap_or(i64::MAX);
    Ts(now.0.saturating_sub(us).max(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use AlarmKind as K;

    /// Each sentence is as version 0.3.0 writes it, or its beginning.
    #[test]
    #[rustfmt::skip]
    fn the_sentences_of_released_nodes_get_their_kinds() {
        for (sentence, kind, subject) in [
            ("this node is new and lets nobody in yet: it is looking", K::WaitsAsNew, ""),
            ("this node has restarted and lets nobody in yet: it", K::WaitsAfterRestart, ""),
            ("this node has restored data and lets nobody in yet", K::WaitsAsRestored, ""),
            ("this node has restored data and has not heard from n2", K::ServesBackup, ""),
            ("NATS refuses to let this node publish to chat.main.a", K::NatsRefuses, ""),
            ("there is no link to n2 (127.0.0.1:9998)", K::NoLink, "n2"),
            ("there is no connection to NATS (nats://a:4222)", K::NatsUnreachable, ""),
            ("only the mesh reaches n3, NATS does not", K::OneEngineOnly, "n3"),
            ("the clock of n2 is 3.0 s ahead of this node's", K::Clock, "n2"),
            ("this machine's clock is 9.0 s behind the node's time", K::Clock, ""),
            ("20 connections to the peer port were refused in a minute", K::OtherSecret, ""),
            ("the store cannot write: is the disk full?", K::CannotStore, ""),
            ("the disk is nearly full: the node refuses files", K::DiskLow, ""),
            ("the log is damaged (page 7): stop the node", K::LogDamaged, ""),
            ("the log of n1-abcd is not the same here and on n2", K::LogsDiffer, "n1-abcd"),
            ("more than one node is called n1 (a and b)", K::DuplicateName, "n1"),
            ("notifications through ntfy.sh fail for 1 target: 500", K::NotificationsFail, "ntfy.sh"),
            ("the outgoing webhook timeclock is stuck: no answer", K::WebhookStopped, "timeclock"),
            ("the queue has 17 entries", K::Other, "the queue has entries"),
        ] {
            let alarm = alarm(sentence);
            assert_eq!((alarm.kind, &*alarm.subject), (kind, subject), "{sentence}");
            assert_eq!(alarm.text, sentence);
        }
    }

    #[test]
    fn released_nodes_recognise_a_waiting_node_by_these_words() {
        assert_eq!(LETS_NOBODY_IN, "lets nobody in yet");
    }
}
