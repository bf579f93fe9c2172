//! Follows the pages, and tells clients and other nodes of each change. `rounds` repeats an open page, `unanswered`
//! tells its room if nobody has acknowledged it within an hour, `recording` stores whom it has reached, and `ending`
//! resolves those that nothing else would.
//!
//! A node of 0.7.0 rings each page only for an hour. Its turn then passes unused, and the next node rings.

mod ending;
pub(super) mod pager;
mod recording;
pub(super) mod rhythm;
mod rounds;
mod unanswered;
mod watchlist;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::health::NodeFrame;
use chat_protocol::requests::Urgency;
use chat_protocol::time::{DAY, SteadyTime};
use chat_protocol::{MessageId, Refusal, ServerFrame, Ts, Uid};
use tokio::time::{sleep, sleep_until, timeout_at};

use self::rhythm::end_of_first_hour;
use self::rounds::Rounds;
pub(crate) use self::unanswered::is_unanswered_reply;
use self::watchlist::Watchlist;
use super::pages::{LISTED_MAX, UrgentState};
use crate::accounts::facts::{Delivery, Urgent};
use crate::features::notifications::{Slots, Waits};
use crate::features::paging::pages::wait::WaitCause;
use crate::job_order::{JobOrder, Order};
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
    watchlist: Watchlist<Notes>,
}

/// This node's memory of one page.
#[derive(Default)]
struct Notes {
    told: Option<Told>,
    /// The last look at which the page was waiting for an acknowledgement.
    waited_at: Option<Ts>,
    /// The wait for which the chores and the records below were begun.
    wait: Option<MessageId>,
    begun: HashSet<Chore>,
    recorded: HashSet<(Uid, Delivery)>,
}

/// A node does each of these once for a page. Repeating one after a restart, or at another node, changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Chore {
    /// Lets a page that a node of 0.7.0 has made ring on.
    Adopt,
    /// Tells the owners of the hour that the page has completed together with earlier ones.
    ReportInheritedWait,
    ReportUnanswered,
    /// Corrects that report.
    ReportLateAnswer,
}

/// The parts of a message whose changes the watchers get at once. An edit waits for the next round, because IRC and
/// telnet ring for each change that they are told.
#[derive(PartialEq)]
struct Told {
    state: Urgency,
    round: u32,
    wait: MessageId,
    rings_at: Option<Ts>,
    people: HashSet<Uid>,
    is_deleted: bool,
}

/// Never returns.
pub(super) async fn run(shared: Arc<Shared>) {
    shared.accounts.current().await;
    let waits = shared.notifications().waits();
    let mut ringing = Ringing {
        job_order: JobOrder::new(&shared.config.name, waits.settle, shared.now()),
        rounds: Rounds {
            shared: Arc::clone(&shared),
            slots: Arc::new(Slots::new()),
        },
        shared,
        revision: None,
        watchlist: Watchlist::default(),
    };
    loop {
        let began = Instant::now();
        let revision = ringing.shared.accounts.revision();
        if let Err(error) = ringing.look().await {
            tracing::debug!(%error, "cannot look at the urgent messages yet");
        }
        let look_at = ticks::after(LOOK_INTERVAL.min(waits.urgent / 4));
        if ringing.watchlist.is_at_rest() && ringing.shared.replicator().nodes().is_empty() {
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
        let waits = shared.notifications().waits();
        let now = shared.now();
        let was_caught_up = shared.is_up_to_date(Need::CaughtUp);
        let candidates = shared.candidates();
        let is_any_damaged = candidates.values().any(|node| node.is_damaged);
        let has_other_nodes = self.job_order.observe(candidates, now);
        self.update_watchlist(now);
        // A node that joins may lack the latest news. A damaged one may also have lost an old acknowledgement.
        let is_missed = |page: &Urgent, notes: &Notes| {
            has_other_nodes
                && (notes.is_recent(page, waits, now) || (is_any_damaged && !page.is_resolved()))
        };
        if has_other_nodes {
            self.watchlist.wake_if(is_missed);
        }
        let due = self.watchlist.due(shared.steady());
        let mut states = HashMap::<MessageId, UrgentState>::new();
        if !due.is_empty() {
            let read = shared.paging().urgent_states(due.clone()).await?;
            states.extend(
                read.into_iter()
                    .map(|state| (state.urgent.id.clone(), state)),
            );
        }
        let is_caught_up = was_caught_up && shared.is_up_to_date(Need::CaughtUp);
        let mut open = Vec::new();
        let mut changed = Vec::new();
        for page in due {
            let Some(notes) = self.watchlist.notes(&page.id) else {
                continue;
            };
            let Some(state) = states.remove(&page.id) else {
                // The message of a recent page may still be on its way.
                if is_caught_up && now.since(page.since) >= DAY {
                    self.rest(page, None);
                }
                continue;
            };
            let is_new = notes.take(&state, now);
            let is_recent = notes.is_recent(&state.urgent, waits, now);
            if (is_new && is_recent) || is_missed(&state.urgent, notes) {
                tell_nodes(&shared, &state);
            }
            changed.extend(is_new.then(|| state.clone()));
            self.begin_chores(&page, &state, is_caught_up, now);
            if is_caught_up && state.state == Urgency::Open {
                self.record_deliveries(&state, now);
            }
            match state.state {
                Urgency::Open => open.push(state),
                // A reaction may come or go.
                Urgency::Acknowledged | Urgency::Unanswered if is_recent => {}
                Urgency::Acknowledged | Urgency::Unanswered | Urgency::Resolved => {
                    self.rest(page, Some(&state))
                }
            }
        }
        changed
            .chunks(LISTED_MAX)
            .for_each(|chunk| tell_watchers(&shared, chunk));
        if is_caught_up {
            open.sort_by_key(|state| state.wait.since);
            let alarms = self.rounds.page(&self.job_order, &open).await?;
            let newest = alarms.into_iter().rev().take(ALARMS_MAX);
            shared.health.set_alarms("paging", newest);
        }
        Ok(())
    }

    fn update_watchlist(&mut self, now: Ts) {
        let revision = Some(self.shared.accounts.facts_revision());
        if std::mem::replace(&mut self.revision, revision) != revision {
            let paging = self.shared.paging();
            let listed = paging.listed_pages();
            let waits: HashSet<_> = listed.iter().map(|page| paging.wait_of(page).id).collect();
            self.watchlist.update(listed);
            // Somebody may have ended a pause early.
            self.watchlist.wake_if(|page, notes| {
                !page.is_resolved() && notes.wait.as_ref().is_some_and(|id| !waits.contains(id))
            });
            let is_listed = |id: &MessageId| waits.contains(id);
            lock(&paging.state.pager).forget_before(now - DAY, is_listed);
        }
    }

    /// `page` is as its facts have it, and `state` has its beginning by this node's time.
    fn begin_chores(&mut self, page: &Urgent, state: &UrgentState, is_caught_up: bool, now: Ts) {
        let Some(notes) = self.watchlist.notes(&page.id) else {
            return;
        };
        let waits = self.shared.notifications().waits();
        let has_turn = |due| is_caught_up && self.job_order.has_turn(due, waits.turn, now);
        let is_open = state.state == Urgency::Open;
        let hour_ends = end_of_first_hour(state.wait.since, waits);
        let wait_ends = end_of_first_hour(state.wait.unanswered_since, waits);
        // A node that starts catches up on the reports of the last day only.
        let is_timely = now.since(hour_ends) < DAY;
        let is_answered_late = state.acknowledged_by.is_some()
            && hour_ends <= now
            && (is_timely || notes.waited_at.is_some());
        let mut due = Vec::new();
        if is_open && !page.cause.rings_on && has_turn(state.urgent.since) {
            due.push(Chore::Adopt);
        }
        if is_open && is_timely && wait_ends < hour_ends && has_turn(wait_ends) {
            due.push(Chore::ReportInheritedWait);
        }
        if state.state.waits() && is_timely && has_turn(hour_ends) {
            due.push(Chore::ReportUnanswered);
        }
        if is_answered_late {
            due.push(Chore::ReportLateAnswer);
        }
        due.retain(|chore| notes.begun.insert(*chore));
        for chore in due {
            self.spawn(keep_trying(Arc::clone(&self.shared), chore, page.clone()));
        }
    }

    fn record_deliveries(&mut self, state: &UrgentState, now: Ts) {
        let Some(notes) = self.watchlist.notes(&state.urgent.id) else {
            return;
        };
        let turn = self.shared.notifications().waits().turn;
        let mut new = self.shared.paging().unrecorded_deliveries(state);
        // Only the node that has tried a device knows of its failure.
        new.retain(|(at, uid, delivery)| {
            (*delivery == Delivery::Failed || self.job_order.has_turn(*at, turn, now))
                && notes.recorded.insert((uid.clone(), *delivery))
        });
        if !new.is_empty() {
            let UrgentState { urgent, wait, .. } = state;
            let has_rung = wait.cause == WaitCause::Beginning
                || urgent.deliveries.iter().any(|(at, ..)| *at >= wait.since);
            recording::date_late(&mut new, has_rung.then_some(wait.since), now);
            let id = urgent.id.clone();
            self.spawn(recording::store(Arc::clone(&self.shared), id, new));
        }
    }

    /// A resolved page cannot change. Another one is read again after a round, or when its snooze or pause ends.
    fn rest(&mut self, page: Urgent, state: Option<&UrgentState>) {
        let shared = &self.shared;
        let until = if page.is_resolved() {
            SteadyTime::NEVER
        } else {
            let round = shared.notifications().waits().urgent;
            let silence = state
                .and_then(UrgentState::rings_at)
                .map(|end| end.since(shared.now()));
            shared.steady() + silence.map_or(round, |silence| silence.min(round))
        };
        self.watchlist.rest(&page.id, until);
        if ending::may_be_over(shared, &page, state)
            && self.job_order.leads(Order::ByName)
            && shared.is_up_to_date(Need::CaughtUp)
        {
            self.spawn(ending::resolve_if_over(Arc::clone(shared), page));
        }
    }

    /// Messages are written by tasks of their own, so that no page waits for the disk.
    fn spawn(&self, writing: impl Future<Output = ()> + Send + 'static) {
        self.shared
            .tasks
            .spawn_boxed(self.shared.stop.clone().run_until_cancelled_owned(writing));
    }
}

impl Notes {
    /// Returns whether the watchers have to be told of the page.
    fn take(&mut self, state: &UrgentState, now: Ts) -> bool {
        if self.wait.as_ref() != Some(&state.wait.id) {
            self.wait = Some(state.wait.id.clone());
            self.begun.clear();
            self.recorded.clear();
        }
        if state.state.waits() {
            self.waited_at = Some(now);
        }
        let told = Some(Told {
            state: state.state,
            round: state.round,
            wait: state.wait.id.clone(),
            rings_at: state.rings_at(),
            people: state.people().into_iter().cloned().collect(),
            is_deleted: state.text.is_empty(),
        });
        let is_new = self.told != told;
        self.told = told;
        is_new
    }

    /// Returns whether the page has begun or waited in the last hour.
    fn is_recent(&self, page: &Urgent, waits: Waits, now: Ts) -> bool {
        now < end_of_first_hour(self.waited_at.unwrap_or(page.since), waits)
    }
}

/// Tries until the chore's result is stored, or cannot be.
async fn keep_trying(shared: Arc<Shared>, chore: Chore, page: Urgent) {
    let mut backoff = Backoff::new(shared.notifications().waits().retry);
    while let Err(error) = try_chore(&shared, chore, &page).await {
        if shared.store.is_damage(&error) {
            return tracing::warn!(%error, "cannot store the progress of a page");
        }
        tracing::debug!(%error, "cannot store the progress of a page yet");
        sleep(backoff.fail(None)).await;
    }
}

async fn try_chore(shared: &Shared, chore: Chore, page: &Urgent) -> Result<(), Refusal> {
    let paging = shared.paging();
    let Some(state) = paging.urgent_states(vec![page.clone()]).await?.pop() else {
        return Ok(());
    };
    match chore {
        Chore::Adopt => {
            let cause = PageCause {
                rings_on: true,
                ..page.cause.clone()
            };
            paging.adopt(page, cause).await
        }
        Chore::ReportInheritedWait => unanswered::report_inherited_wait(shared, &state).await,
        Chore::ReportUnanswered => unanswered::report(shared, &state).await,
        Chore::ReportLateAnswer => unanswered::report_late_answer(shared, &state).await,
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
            shared.tell_watchers(
                [&uid],
                ServerFrame::UrgentMessages {
                    messages,
                    next: None,
                },
            );
        }
    }
}

fn tell_nodes(shared: &Shared, state: &UrgentState) {
    let mut news = lock(&shared.paging().state.pager).news(&state.wait.id);
    news.acknowledged_by.clone_from(&state.acknowledged_by);
    // A page that only counts as resolved may still turn out to be about an open alert.
    news.is_resolved =
        state.state == Urgency::Resolved && !shared.paging().has_lapsed(&state.urgent);
    shared.health.peers.send_to_all(&NodeFrame::Paging(news));
}
