//! The task that publishes committed events: it encodes each event once, puts it into the ring buffers from which the
//! connections read, and passes it on to the other nodes.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::{RoomKey, RoomName, VersionVector};

use crate::features::notifications::MessageQueue;
use crate::features::unread::MentionQueue;
use crate::hub::ring::RING_LINES_MAX;
use crate::hub::{ChannelKey, Publishing, RingLine, render};
use crate::online::people::RoomView;
use crate::shared::Shared;
use crate::store::{Commits, Committed, Outcome};

/// The task combines commits into one batch until the batch has this many events. The limit is half the capacity of a
/// room's ring buffer, so that one batch cannot overwrite frames before even a fast reader has read them.
const BATCH_EVENTS_MAX: usize = RING_LINES_MAX / 2;

/// The events of a batch that go to one channel. They must be pushed in a single call: the first push marks the whole
/// batch as published in the channel, so readers could miss the events of a second push.
struct ChannelBatch<'a> {
    key: ChannelKey,
    /// Each event, with its room's name as the channel's readers see it.
    events: Vec<(Arc<RoomView>, &'a Committed)>,
    lines: Option<Vec<RingLine>>,
}

/// Publishes committed events until the store is closed.
pub(crate) async fn run(
    shared: Arc<Shared>,
    mut commits: Commits,
    mentions: MentionQueue,
    messages: MessageQueue,
) {
    while let Some(batch) = commits.next().await {
        let published = publish_waiting(&shared, batch, &mut commits);
        mentions.offer(&published);
        messages.offer(&published);
    }
}

/// Publishes `batch` together with the commits that wait behind it, and returns them all.
pub(crate) fn publish_waiting(
    shared: &Shared,
    mut batch: Vec<Committed>,
    commits: &mut Commits,
) -> Vec<Committed> {
    while batch.len() < BATCH_EVENTS_MAX
        && let Some(mut more) = commits.try_next()
    {
        batch.append(&mut more);
    }
    publish(shared, &batch);
    count_events(shared, &batch);
    if let Some(newest) = batch.iter().rfind(|committed| !committed.local) {
        shared
            .clock
            .record_peer_event(newest.event.ts, shared.store.last_written());
    }
    // Most peers already have this node's own events, because the node sends them just before the commit. This call
    // reaches the remaining peers, and also forwards events that came from other nodes.
    shared.replicator().committed(&batch);
    batch
}

fn publish(shared: &Shared, batch: &[Committed]) {
    let stored: VersionVector = batch
        .iter()
        .map(|c| (c.event.origin.clone(), c.event.seq))
        .collect();
    // Retries if the accounts change while the events are being grouped by ring buffer. A private room has one buffer
    // per label, so with stale groups a member with a new label could miss events.
    while !publish_grouped(shared, batch, &stored) {}
}

/// Groups the batch by channel and publishes it. Returns false and publishes nothing if the accounts changed during the
/// grouping, because the groups may be stale. The caller then retries.
fn publish_grouped(shared: &Shared, batch: &[Committed], stored: &VersionVector) -> bool {
    let revision = shared.accounts.revision();
    let mut groups = group_by_channel(shared, batch);
    for group in &mut groups {
        if shared.hub.find(&group.key).is_some() {
            group.encode();
        }
    }
    shared.hub.try_publish(stored, |hub| {
        let is_current = shared.accounts.revision() == revision;
        if is_current {
            for group in &mut groups {
                group.push(hub);
            }
        }
        is_current
    })
}

/// The channels that carry the events of a room, each with the room's name as its readers see it.
type RoomChannels = Vec<(ChannelKey, Arc<RoomView>)>;

/// Groups the events by the channels that carry them. Also looks up the rooms' names in advance, because the lookup
/// takes a lock, and [`publish`] must not wait for that lock while it holds the hub's lock.
fn group_by_channel<'a>(shared: &Shared, batch: &'a [Committed]) -> Vec<ChannelBatch<'a>> {
    let mut channels: HashMap<&RoomKey, RoomChannels> = HashMap::new();
    let mut index: HashMap<ChannelKey, usize> = HashMap::new();
    let mut groups: Vec<ChannelBatch<'a>> = Vec::new();
    for committed in batch {
        if committed.outcome == Outcome::Hidden {
            continue;
        }
        let room = &committed.event.room;
        let channels = channels.entry(room).or_insert_with(|| {
            let channels = shared.access().channels_of(room).into_iter();
            channels.map(|(key, view)| (key, Arc::new(view))).collect()
        });
        for (key, view) in channels {
            let at = *index.entry(key.clone()).or_insert_with(|| {
                groups.push(ChannelBatch {
                    key: key.clone(),
                    events: Vec::new(),
                    lines: None,
                });
                groups.len() - 1
            });
            groups[at].events.push((Arc::clone(view), committed));
        }
    }
    groups
}

impl ChannelBatch<'_> {
    fn encode(&mut self) {
        let lines = self.events.iter();
        let lines = lines.filter_map(|(view, c)| {
            let line = render::event_line(&c.event, &c.outcome, view)?;
            let received_at = Some(c.received_at);
            Some(RingLine {
                received_at,
                ..line
            })
        });
        self.lines = Some(lines.collect());
    }

    /// Pushes the encoded events into the channel's ring buffer, if the channel has readers. The events are usually
    /// encoded already; they are encoded here only if the channel has just got its first reader.
    fn push(&mut self, hub: &mut Publishing<'_>) {
        if self.lines.is_none() && hub.is_read(&self.key) {
            self.encode();
        }
        if let Some(lines) = self.lines.take() {
            hub.push(&self.key, lines);
        }
    }
}

/// The statistics of the busiest rooms ignore messages that are older than this.
const RECENT_FOR: Duration = Duration::from_mins(1);

fn count_events(shared: &Shared, batch: &[Committed]) {
    let metrics = &shared.metrics;
    let now = shared.now();
    metrics.events.inc_by(batch.len() as u64);
    let messages = batch
        .iter()
        .filter_map(|committed| match &committed.outcome {
            Outcome::Message(message) => {
                Some((&committed.event.room, message.late, committed.event.ts))
            }
            Outcome::Moved(_)
            | Outcome::Updated { .. }
            | Outcome::Early(_)
            | Outcome::Topic
            | Outcome::Hidden => None,
        });
    let (all, late) = messages
        .clone()
        .fold((0, 0), |(all, late), (_, is_late, _)| {
            (all + 1, late + u64::from(is_late))
        });
    metrics.messages.inc_by(all);
    metrics.late.inc_by(late);
    // The list of busy rooms leaves out messages older than a minute, which the node has fetched late from a peer. It
    // also leaves out private rooms, because administrators can see the list.
    let recent = messages.filter_map(|(room, _, ts)| match room {
        RoomKey::Room(name) if now.since(ts) < RECENT_FOR => Some(name),
        RoomKey::Room(_) | RoomKey::Direct(..) => None,
    });
    let recent: Vec<&RoomName> = shared.accounts.read(|accounts| {
        let is_open = |name: &&RoomName| !accounts.rooms.is_private(name);
        recent.filter(is_open).collect()
    });
    metrics.busy_rooms.count(recent.into_iter());
}
