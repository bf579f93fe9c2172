//! Follows the urgent messages, and tells clients and other nodes of each change. `rounds` repeats an open message,
//! and `unanswered` tells its room if nobody has acknowledged it.

pub(super) mod pager;
pub(super) mod rhythm;
mod rounds;
mod unanswered;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::health::{NodeFrame, PagingNews};
use chat_protocol::requests::Urgency;
use chat_protocol::time_units::DAY_US;
use chat_protocol::{MessageId, ServerFrame, Ts, Uid};
use tokio::time::{sleep_until, timeout_at};

use self::rounds::Rounds;
pub(crate) use self::unanswered::is_unanswered_reply;
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::{LISTED_MAX, UrgentState};
use crate::features::paging::ringing::rhythm::end_of_first_hour;
use crate::job_order::JobOrder;
use crate::jobs::notifying::slots::Slots;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::StoreError;

const LOOK_INTERVAL: Duration = Duration::from_millis(500);

/// After a look that was this late, the turns begin anew, because this node may have slept into another one's turn.
const FROZEN: Duration = Duration::from_secs(5);

/// Maximum alarms about messages that have paged nobody. The newest count.
const ALARMS_MAX: usize = 10;

struct Ringing {
    shared: Arc<Shared>,
    rounds: Rounds,
    job_order: JobOrder,
    revision: Option<u64>,
    /// The urgent messages of the last day that are not `over`. An unanswered message stays, because an acknowledgement
    /// may come late, or from a node that was cut off.
    watched: Vec<Urgent>,
    over: HashSet<MessageId>,
    reported: HashSet<MessageId>,
    /// The open messages whose inherited wait has been reported to the owners.
    reported_waits: HashSet<MessageId>,
    told: HashMap<MessageId, Told>,
}

/// The parts of a message whose changes the watchers get at once. An edit waits for the next round, because IRC and
/// telnet ring for each change that they are told.
#[derive(PartialEq)]
struct Told {
    state: Urgency,
    round: u32,
    people: HashSet<Uid>,
    is_deleted: bool,
}

/// Never returns.
pub(super) async fn run(shared: Arc<Shared>) {
    shared.accounts.current().await;
    let waits = shared.notifier.waits();
    let mut ringing = Ringing {
        job_order: JobOrder::new(&shared.config.name, waits.settle, shared.now()),
        rounds: Rounds {
            shared: Arc::clone(&shared),
            slots: Arc::new(Slots::new()),
        },
        shared,
        revision: None,
        watched: Vec::new(),
        over: HashSet::new(),
        reported: HashSet::new(),
        reported_waits: HashSet::new(),
        told: HashMap::new(),
    };
    loop {
        let began = Instant::now();
        let revision = ringing.shared.accounts.revision();
        if let Err(error) = ringing.look().await {
            tracing::debug!(%error, "cannot look at the urgent messages yet");
        }
        let look_at = ticks::after(LOOK_INTERVAL.min(waits.urgent / 4));
        if ringing.watched.is_empty() && ringing.shared.replicator().nodes().is_empty() {
            let _ = timeout_at(
                ticks::after(ticks::IDLE),
                ringing.shared.accounts.changed_since(revision),
            )
            .await;
        }
        sleep_until(look_at).await;
        if began.elapsed() > FROZEN.max(waits.settle) {
            ringing.job_order.wake_up(ringing.shared.now());
        }
    }
}

impl Ringing {
    async fn look(&mut self) -> Result<(), StoreError> {
        let shared = Arc::clone(&self.shared);
        let waits = shared.notifier.waits();
        let now = shared.now();
        let was_caught_up = shared.is_up_to_date(Need::CaughtUp);
        let has_other_nodes = self.job_order.observe(shared.candidates(), now);
        self.update_watched(now);
        // A resolved message cannot change, so until its hour is over, only a node that joins needs to hear of it.
        let rests = |urgent: &&Urgent| {
            let is_told = self
                .told
                .get(&urgent.id)
                .is_some_and(|told| !told.state.waits());
            urgent.is_resolved()
                && is_told
                && !has_other_nodes
                && now < end_of_first_hour(urgent.since, waits)
        };
        let changing = Vec::from_iter(self.watched.iter().filter(|urgent| !rests(urgent)).cloned());
        let states = if changing.is_empty() {
            Vec::new()
        } else {
            shared.paging().urgent_states(changing).await?
        };
        let mut open = Vec::new();
        let is_caught_up = was_caught_up && shared.is_up_to_date(Need::CaughtUp);
        let mut changed = Vec::new();
        for urgent_state in states {
            let told = Told {
                state: urgent_state.state,
                round: urgent_state.round,
                people: urgent_state.people().into_iter().cloned().collect(),
                is_deleted: urgent_state.text.is_empty(),
            };
            let is_new = self.told.get(&urgent_state.urgent.id) != Some(&told);
            self.told.insert(urgent_state.urgent.id.clone(), told);
            changed.extend(is_new.then(|| urgent_state.clone()));
            let end = end_of_first_hour(urgent_state.urgent.since, waits);
            if (is_new || has_other_nodes) && now < end {
                tell_nodes(&shared, &urgent_state);
            }
            if urgent_state.state == Urgency::Open {
                let wait_ends = end_of_first_hour(urgent_state.urgent.waiting_since(), waits);
                if is_caught_up
                    && self.job_order.has_turn(wait_ends, waits.turn, now)
                    && self.reported_waits.insert(urgent_state.urgent.id.clone())
                {
                    let state = urgent_state.clone();
                    self.spawn(unanswered::report_wait(
                        Arc::clone(&shared),
                        state,
                        wait_ends,
                    ));
                }
                open.push(urgent_state);
            } else if is_caught_up && self.job_order.has_turn(end, waits.turn, now) {
                self.close(urgent_state);
            }
        }
        changed
            .chunks(LISTED_MAX)
            .for_each(|chunk| tell_watchers(&shared, chunk));
        if is_caught_up {
            let alarms = self.rounds.page(&self.job_order, &open).await?;
            let newest = alarms.into_iter().rev().take(ALARMS_MAX);
            shared.health.set_alarms("paging", newest);
        }
        Ok(())
    }

    fn update_watched(&mut self, now: Ts) {
        let revision = Some(self.shared.accounts.facts_revision());
        if std::mem::replace(&mut self.revision, revision) != revision {
            self.watched = self.shared.paging().listed_pages();
            let recent: HashSet<&MessageId> =
                self.watched.iter().map(|urgent| &urgent.id).collect();
            self.over.retain(|id| recent.contains(id));
            self.reported.retain(|id| recent.contains(id));
            self.reported_waits.retain(|id| recent.contains(id));
            self.told.retain(|id, _| recent.contains(id));
        }
        self.watched
            .retain(|urgent| !self.over.contains(&urgent.id));
        lock(&self.shared.paging().state.pager).forget_before(Ts(now.0 - DAY_US));
    }

    fn close(&mut self, urgent_state: UrgentState) {
        let closed = match urgent_state.state {
            Urgency::Unanswered => &mut self.reported,
            _ => &mut self.over,
        };
        if closed.insert(urgent_state.urgent.id.clone()) {
            self.spawn(unanswered::reply(Arc::clone(&self.shared), urgent_state));
        }
    }

    /// Messages are written by tasks of their own, so that no page waits for the disk.
    fn spawn(&self, writing: impl Future<Output = ()> + Send + 'static) {
        self.shared
            .tasks
            .spawn_boxed(self.shared.stop.clone().run_until_cancelled_owned(writing));
    }
}

fn tell_watchers(shared: &Shared, changed: &[UrgentState]) {
    for uid in shared.watchers.all() {
        let messages = Vec::from_iter(
            changed
                .iter()
                .filter_map(|urgent_state| shared.paging().show_urgent(urgent_state, &uid)),
        );
        if !messages.is_empty() {
            shared.tell_watchers([&uid], ServerFrame::UrgentMessages { messages });
        }
    }
}

fn tell_nodes(shared: &Shared, urgent_state: &UrgentState) {
    let news = PagingNews {
        acknowledged_by: urgent_state.acknowledged_by.clone(),
        is_resolved: urgent_state.state == Urgency::Resolved,
        ..lock(&shared.paging().state.pager).news(&urgent_state.urgent.id)
    };
    shared.health.peers.send_to_all(&NodeFrame::Paging(news));
}
