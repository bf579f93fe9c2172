//! Lets a slow connection catch up from the event log. Connections normally read encoded frames from channels. If a
//! channel's ring has overwritten frames that a connection has not read yet, this module reads the missed events from
//! the log.
//!
//! A replay reads one page of events at a time, and only when the connection can send more. So a slow connection holds
//! at most one page in memory. A room's events are delivered once each, in time order, with every message in its
//! current state. After the last page, the connection returns to the ring buffer. If the connection has fallen behind
//! again by then, a new replay starts.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::server::Gap;
use chat_protocol::{RoomKey, ServerFrame, Uid, VersionVector};
use futures_util::stream::{self, BoxStream, StreamExt};

use crate::hub::{Channel, ChannelKey, Cursor, RingLine, SubscriptionId, Subscriptions, render};
use crate::monitoring::metrics::GaugeGuard;
use crate::online::people::RoomView;
use crate::shared::Shared;
use crate::store::{Replay, StoreError};

/// Maximum events of a room that a slow reader gets from the log. A reader that has missed more gets a `gap` frame, and
/// must request the missed events itself.
pub const REPLAY_EVENTS_MAX: u32 = 10_000;

/// If the list of a user's direct conversations cannot be read, the node tries again after this pause.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Maximum events that are read from the log at a time.
const PAGE_EVENTS: usize = 200;

/// Reads from the log the events that a slow connection has missed in one room (or in one user's direct conversations),
/// until the connection can read the ring buffer again.
pub struct LogReplay {
    slot: SubscriptionId,
    pages: BoxStream<'static, ReplayPage>,
    /// Whether the read of a page has begun.
    is_reading: bool,
    _counted: GaugeGuard,
}

/// The events that a connection has missed, and that the node still has to read from the event log for it.
struct ReplayTask {
    shared: Arc<Shared>,
    channel: Arc<Channel>,
    /// The version vector of the events that the reader had received when it fell behind.
    held: Arc<VersionVector>,
    /// The position in the ring buffer at which the reader will continue. Reading the first page
    /// sets it.
    target: Option<Cursor>,
    /// The rooms that remain to be replayed, each with the version vector of the events that the reader has received.
    rooms: VecDeque<(RoomKey, VersionVector)>,
}

/// One page of the encoded frames that the reader has missed.
#[derive(Debug, Default)]
pub struct ReplayPage {
    pub lines: Vec<RingLine>,
    /// Set only in the last page: the position in the ring buffer at which the subscription
    /// continues.
    pub caught_up: Option<Cursor>,
}

impl LogReplay {
    /// Starts reading the log for a subscription that has fallen behind. Returns `None` if the subscription has ended.
    pub fn start(
        shared: &Arc<Shared>,
        subscriptions: &Subscriptions,
        slot: SubscriptionId,
    ) -> Option<LogReplay> {
        let (channel, cursor) = subscriptions.at(slot)?;
        let task = ReplayTask {
            shared: Arc::clone(shared),
            channel: Arc::clone(channel),
            held: Arc::clone(&cursor.held),
            target: None,
            rooms: VecDeque::new(),
        };
        shared.metrics.replays.inc();
        let pages = stream::unfold(Some(task), |task| async move {
            let mut task = task?;
            let page = task.next_page().await;
            if page.caught_up.is_some() {
                tracing::debug!(channel = ?task.channel.key, node = %task.shared.config.name, "caught up");
                return Some((page, None));
            }
            Some((page, Some(task)))
        });
        Some(LogReplay {
            slot,
            pages: pages.fuse().boxed(),
            is_reading: false,
            _counted: shared.metrics.reads_from_log(),
        })
    }

    /// Returns the subscription's index in its connection's list of subscriptions.
    pub fn slot(&self) -> SubscriptionId {
        self.slot
    }

    /// Returns the next page of missed frames. After the last page, the future stays pending forever, so the connection
    /// can keep it in a `select!`. Cancel-safe.
    ///
    /// A read begins only if the connection has room for more output. Once it has begun, it goes on without room, because
    /// it would otherwise keep its place among the store's readers.
    pub async fn next(&mut self, has_room: bool) -> ReplayPage {
        self.is_reading |= has_room;
        if self.is_reading
            && let Some(page) = self.pages.next().await
        {
            self.is_reading = false;
            return page;
        }
        std::future::pending().await
    }
}

impl ReplayTask {
    async fn next_page(&mut self) -> ReplayPage {
        match self.read_page().await {
            Ok(page) => page,
            Err(error) => {
                tracing::error!(%error, "a slow reader cannot be given what it missed");
                self.shared.metrics.faults.inc();
                if self.target.is_none() && matches!(self.channel.key, ChannelKey::Personal(_)) {
                    // Reading the list of the user's direct conversations failed. A `gap` frame must name its
                    // conversation, so none can be sent; the node retries instead.
                    tokio::time::sleep(RETRY_PAUSE).await;
                    return ReplayPage::default();
                }
                // The log cannot be read. So the client gets a `gap` frame, which makes it request the missed events
                // itself.
                self.gap_page()
            }
        }
    }

    async fn read_page(&mut self) -> Result<ReplayPage, StoreError> {
        let to = match &self.target {
            Some(to) => to.clone(),
            None => self.prepare().await?,
        };
        let mut page = ReplayPage::default();
        match self.rooms.front().cloned() {
            Some((room, held)) if self.is_visible(&room) => {
                self.read_room(room, held, &to, &mut page).await?;
            }
            _ => drop(self.rooms.pop_front()),
        }
        if self.rooms.is_empty() {
            page.lines.extend(self.user_list_line());
            page.caught_up = Some(to);
        }
        Ok(page)
    }

    /// Sets `target` to the current end of the ring buffer, where the reader will continue. Sets `rooms` to the rooms
    /// whose earlier events must be read from the log.
    async fn prepare(&mut self) -> Result<Cursor, StoreError> {
        let to = self.shared.hub.now(&self.channel);
        let rooms = match &self.channel.key {
            ChannelKey::Room(name) => vec![RoomKey::Room(name.clone())],
            ChannelKey::Private(private) => {
                let earlier = self
                    .shared
                    .lock_people()
                    .names
                    .earlier_rooms(&private.room)
                    .to_vec();
                earlier
                    .into_iter()
                    .chain([private.room.clone()])
                    .map(RoomKey::Room)
                    .collect()
            }
            ChannelKey::Personal(uid) => self.direct_rooms(uid.clone()).await?,
        };
        let held = VersionVector::clone(&self.held);
        self.rooms = rooms.into_iter().map(|room| (room, held.clone())).collect();
        self.target = Some(to.clone());
        Ok(to)
    }

    async fn direct_rooms(&self, uid: Uid) -> Result<Vec<RoomKey>, StoreError> {
        let users = self.shared.lock_people().identities(&uid);
        let read = self.shared.store.read(move |reader| {
            let mut rooms = BTreeSet::new();
            for uid in &users {
                rooms.extend(reader.directs(uid)?.into_iter().map(|summary| summary.room));
            }
            Ok(rooms)
        });
        Ok(read.await?.into_iter().collect())
    }

    /// Returns whether the reader may still see the room. Access can end during a replay: a user may read the direct
    /// conversations of their former guest account, but only as long as nobody is signed in as that guest.
    fn is_visible(&self, room: &RoomKey) -> bool {
        match &self.channel.key {
            ChannelKey::Personal(uid) => self.shared.access().may_see(room, uid),
            ChannelKey::Room(_) | ChannelKey::Private(_) => true,
        }
    }

    async fn read_room(
        &mut self,
        room: RoomKey,
        held: VersionVector,
        to: &Cursor,
        page: &mut ReplayPage,
    ) -> Result<(), StoreError> {
        let view = self.shared.access().view_in(&self.channel.key, &room);
        let asked = room.clone();
        let from = held.clone();
        let up_to = Arc::clone(&to.held);
        let read = self.shared.store.read(move |reader| {
            let missed = reader.missed(&asked, &from, &up_to, REPLAY_EVENTS_MAX + 1)?;
            if missed > REPLAY_EVENTS_MAX {
                return Ok(None);
            }
            reader.replay(&asked, &from, PAGE_EVENTS, &up_to).map(Some)
        });
        match read.await? {
            None => page.lines.push(self.gap_line(view.label, held)),
            Some(replay) => {
                page.lines.extend(lines(&replay, &view));
                if replay.more {
                    self.rooms[0].1 = replay.since;
                    return Ok(());
                }
            }
        }
        self.rooms.pop_front();
        Ok(())
    }

    /// Returns a frame that lists the room's current users. The reader needs it because missed joins and leaves are not
    /// in the log.
    fn user_list_line(&self) -> Option<RingLine> {
        let name = self.channel.key.room()?;
        let label = self.channel.key.room_label()?;
        let frame = self.shared.lock_people().present(name, label);
        Some(RingLine::passing(frame.encode(), None))
    }

    fn gap_line(&self, room: String, since: VersionVector) -> RingLine {
        self.shared.metrics.gaps.inc();
        let since = self.shared.retirement().shorten(&since);
        RingLine::passing(ServerFrame::Gap(Gap { room, since }).encode(), None)
    }

    fn gap_page(&mut self) -> ReplayPage {
        let mut rooms: Vec<_> = self.rooms.drain(..).collect();
        if rooms.is_empty()
            && let Some(name) = self.channel.key.room()
        {
            rooms.push((
                RoomKey::Room(name.clone()),
                VersionVector::clone(&self.held),
            ));
        }
        rooms.retain(|(room, _)| self.is_visible(room));
        let gaps = rooms.into_iter().map(|(room, held)| {
            let view = self.shared.access().view_in(&self.channel.key, &room);
            self.gap_line(view.label, held)
        });
        let lines = gaps.collect();
        let cursor = self.target.clone();
        ReplayPage {
            lines,
            caught_up: Some(cursor.unwrap_or_else(|| self.shared.hub.now(&self.channel))),
        }
    }
}

fn lines(replay: &Replay, view: &RoomView) -> Vec<RingLine> {
    let shown = replay.items.iter();
    shown
        .filter_map(|item| render::event_line(&item.event, &item.outcome, view))
        .collect()
}
