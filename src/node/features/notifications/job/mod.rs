//! Follows the log, and sends notifications when they are due. It runs beside the publishing task, so that no message
//! waits for it. It stores no queue: a starting node reads the end of its log again.
//!
//! Reading order: `follower` (the new messages), `noting` (whom each notifies), `sending` (the attempts),
//! `recording` (their results). Beside them, `reminding` sends reminders.

pub(super) mod follower;
mod noting;
mod recording;
mod reminding;
mod sending;
pub(super) mod slots;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_common::crashes::keep_running;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::Uid;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use self::follower::{Follower, MessageQueue};
use self::noting::Noting;
use super::audience::QuietTime;
use super::schedule::Schedule;
use super::sending::sweep_target_problems;
use crate::clock::AGREEMENT;
use crate::features::people;
use crate::shared::Shared;
use crate::shared::supervision::start_job;

/// The job rests this long after each round, so that a busy node handles many messages in one.
const REST: Duration = Duration::from_millis(25);

/// The job looks at least this often which nodes are up.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// Time between two searches for people whose quiet hours have begun.
const QUIET_INTERVAL: Duration = Duration::from_secs(30);

/// Maximum attempts in the channel to the sending task, and in the one back. Further ones wait for space.
const ATTEMPTS_QUEUED_MAX: usize = 1024;

/// Returns the publishing task's end of the queue, and the task that works until the node stops.
pub(crate) fn start_notifying(shared: Arc<Shared>) -> (MessageQueue, impl Future<Output = ()>) {
    let (queue, follower) = follower::new();
    start_job(&shared, "quiet hours", announce_quiet_hours);
    start_job(&shared, "reminders", reminding::run);
    let task = async move {
        let follower = tokio::sync::Mutex::new(follower);
        let job = || async { notify(&shared, &mut *follower.lock().await).await };
        shared
            .stop
            .run_until_cancelled(keep_running("notifications", job))
            .await;
    };
    (queue, task)
}

async fn notify(shared: &Arc<Shared>, follower: &mut Follower) {
    let options = shared.notifications().options();
    if options.is_off {
        return;
    }
    // Somebody may have lost a room or a device while this node was down.
    shared.accounts.current().await;
    let mut schedule = Schedule::new(
        &shared.config.name,
        shared.notifications().waits(),
        shared.now(),
    );
    let mut last_round = shared.now();
    let mut noting = Noting::new(Arc::clone(shared));
    let (start_attempt, due) = mpsc::channel(ATTEMPTS_QUEUED_MAX);
    let (report, mut finished) = mpsc::channel(ATTEMPTS_QUEUED_MAX);
    let sending = sending::run_all(Arc::clone(shared), due, report);
    shared.tasks.spawn_boxed(sending);
    loop {
        schedule.observe(shared.candidates(), shared.now());
        follower.follow(shared, &mut noting, &mut schedule).await;
        while let Ok(attempt) = finished.try_recv() {
            schedule.finish(attempt, shared.now());
        }
        let now = shared.now();
        if std::mem::replace(&mut last_round, now).since(now) > AGREEMENT {
            schedule.set_back(now);
        }
        let is_present = |uid: &Uid| {
            shared
                .lock_people()
                .presence
                .face(uid)
                .is_some_and(|face| !face.away)
        };
        for attempt in schedule.due(shared.now(), is_present) {
            let _ = start_attempt.send((attempt, noting.audience())).await;
        }
        shared
            .notifications()
            .health
            .waiting
            .store(schedule.notes() as u64, Relaxed);
        let rested_at = Instant::now() + REST;
        let look_at = ticks::after(LOOK_INTERVAL);
        let due_at = schedule.next_wakeup().map_or(look_at, |at| {
            let wait = at.since(shared.now());
            Instant::now() + wait.min(LOOK_INTERVAL)
        });
        tokio::select! {
            () = sleep_until(due_at) => {}
            () = follower.has_news() => {}
            Some(attempt) = finished.recv() => schedule.finish(attempt, shared.now()),
        }
        if Instant::now() < rested_at {
            sleep_until(rested_at).await;
        }
    }
}

/// Tells the clients when somebody's quiet hours begin. They know the end from that notice.
async fn announce_quiet_hours(shared: Arc<Shared>) {
    let mut quiet_before = BTreeSet::new();
    loop {
        let all: Vec<_> = shared.accounts.read(|accounts| {
            let all = accounts.all_settings();
            all.filter_map(|(uid, settings)| Some((uid.clone(), settings.quiet_hours()?)))
                .collect()
        });
        let now = shared.now();
        let quiet = all.into_iter().filter_map(|(uid, (hours, zone))| {
            QuietTime::new(hours, &zone)?.end_after(now).map(|_| uid)
        });
        let quiet: BTreeSet<Uid> = quiet.collect();
        people::announce_persons(&shared, &(&quiet - &quiet_before));
        quiet_before = quiet;
        sweep_target_problems(&shared);
        ticks::pause(QUIET_INTERVAL).await;
    }
}
