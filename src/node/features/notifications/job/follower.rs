//! Gives the job each new message and edit once, and those of each log in their order. They come from the publishing task, which
//! has them before an edit can erase their first text. After a start or a full queue, they come from the store.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use chat_protocol::{Event, Origin, Seq, Ts, VersionVector};
use tokio::sync::mpsc;

use super::noting::{Noting, Source};
use crate::features::notifications::schedule::Schedule;
use crate::features::notifications::schedule::attempt::MAIL_FRESH;
use crate::shared::Shared;
use crate::store::{Committed, Outcome, Reader, StoreError, UpdateKind};

/// Maximum messages that wait.
const QUEUE_MAX: usize = 8192;

/// Maximum events, and their bytes, that are read from the store at a time.
const PAGE_EVENTS_MAX: usize = 1000;
const PAGE_BYTES_MAX: usize = 1 << 20;

/// The publishing task's end of the queue.
pub(crate) struct MessageQueue {
    messages: mpsc::Sender<Arc<Event>>,
    has_gap: Arc<AtomicBool>,
}

pub(super) struct Follower {
    messages: mpsc::Receiver<Arc<Event>>,
    /// The messages that have left the queue.
    taken: Vec<Arc<Event>>,
    /// Set if the queue lacks messages that are in the store.
    has_gap: Arc<AtomicBool>,
    followed: VersionVector,
    /// The events that the store had at the start.
    earlier: Option<VersionVector>,
}

pub(super) fn new() -> (MessageQueue, Follower) {
    let (sender, messages) = mpsc::channel(QUEUE_MAX);
    let has_gap = Arc::new(AtomicBool::new(true));
    let queue = MessageQueue {
        messages: sender,
        has_gap: Arc::clone(&has_gap),
    };
    let follower = Follower {
        messages,
        taken: Vec::new(),
        has_gap,
        followed: VersionVector::new(),
        earlier: None,
    };
    (queue, follower)
}

impl MessageQueue {
    pub(crate) fn offer(&self, batch: &[Committed]) {
        for Committed { event, outcome, .. } in batch {
            if matches!(
                outcome,
                Outcome::Message(_)
                    | Outcome::Updated {
                        kind: UpdateKind::Edit,
                        ..
                    }
            ) && !event.origin.is_of_import()
                && self.messages.try_send(Arc::clone(event)).is_err()
            {
                self.has_gap.store(true, Ordering::SeqCst);
            }
        }
    }
}

impl Follower {
    /// Waits for a message. Dropping the future loses none.
    pub async fn has_news(&mut self) {
        if self.messages.recv_many(&mut self.taken, QUEUE_MAX).await == 0 {
            std::future::pending().await
        }
    }

    /// Notes all new messages.
    pub async fn follow(&mut self, shared: &Shared, noting: &mut Noting, schedule: &mut Schedule) {
        while self.taken.len() < QUEUE_MAX
            && let Ok(event) = self.messages.try_recv()
        {
            self.taken.push(event);
        }
        let taken = std::mem::take(&mut self.taken);
        if self.has_gap.swap(false, Ordering::SeqCst)
            && let Err(error) = self.read_store(shared, noting, schedule).await
        {
            tracing::debug!(%error, "cannot read the messages for notifications yet");
            return self.has_gap.store(true, Ordering::SeqCst);
        }
        for event in taken {
            if !self.followed.covers(&event.origin, event.seq) {
                self.followed.advance(&event.origin, event.seq);
                noting.note(&event, Source::New, schedule).await;
            }
        }
    }

    async fn read_store(
        &mut self,
        shared: &Shared,
        noting: &mut Noting,
        schedule: &mut Schedule,
    ) -> Result<(), StoreError> {
        let held = shared.store.held();
        let earlier = self.earlier.get_or_insert_with(|| held.clone()).clone();
        let oldest = shared.now() - MAIL_FRESH;
        let written = || held.iter().filter(|(origin, _)| !origin.is_of_import());
        let mut logs = Vec::new();
        if !noting.audience().is_empty() {
            logs.extend(
                written().map(|(origin, last)| (origin, last, VecDeque::<Arc<Event>>::new())),
            );
        }
        loop {
            for (origin, last, page) in &mut logs {
                let last = *last;
                let after = self.followed.get(origin);
                if page.is_empty() && after < last {
                    let log = Origin::clone(origin);
                    let read = move |reader: &Reader| {
                        let after = last_before(reader, &log, after..last, oldest)?;
                        reader.readable_events(&log, after..last, PAGE_EVENTS_MAX, PAGE_BYTES_MAX)
                    };
                    page.extend(shared.store.read(read).await?);
                }
            }
            logs.retain(|(_, _, page)| !page.is_empty());
            // The logs are merged by time, so that the same `@room` counts as before the restart.
            let pages = logs.iter_mut().map(|(_, _, page)| page);
            let earliest = pages.min_by_key(|page| page.front().map(|event| event.ts));
            let Some(event) = earliest.and_then(VecDeque::pop_front) else {
                break;
            };
            self.followed.advance(&event.origin, event.seq);
            let source = if earlier.covers(&event.origin, event.seq) {
                Source::BeforeStart
            } else {
                Source::New
            };
            noting.note(&event, source, schedule).await;
        }
        for (origin, last) in written() {
            self.followed.advance(origin, last);
        }
        Ok(())
    }
}

/// Returns the log's last event before `time`, or the nearest end of the range. Times rise with `seq`.
fn last_before(
    reader: &Reader,
    log: &Origin,
    range: std::ops::Range<Seq>,
    time: Ts,
) -> Result<Seq, StoreError> {
    let mut low = range.start;
    let mut high = range.end;
    while low < high {
        let middle = low + (high - low).div_ceil(2);
        let next = reader.readable_events(log, middle - 1..high, 1, PAGE_BYTES_MAX)?;
        if next.first().is_some_and(|event| event.ts < time) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    Ok(low)
}
