//! The task of one outgoing webhook. It runs on every node, and posts while it is this node's turn.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::outbound::Destination;
use chat_common::timers::Timer;
use chat_protocol::fact::{Change, Forward};
use chat_protocol::register::Register;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, RoomName, UserName, VersionVector};
use tokio::time::{sleep, timeout};

use super::post::{PostError, post};
use super::problems::WebhookStatus;
use crate::hub::{ChannelKey, Subscriptions};
use crate::job_order::Order;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::{Outcome, Reader, Replay, StoreError};

const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1)).obeying(RETRY_AFTER_MAX);

/// The longest pause that a receiver can ask for, so that a wrong date does not stop the webhook for good.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(24 * 3600);

/// Why a webhook has ended, in the audit log.
const GONE: &str = "the receiver has answered 410 Gone";

/// Another node takes over when the webhook's node has been unreachable or unfit for this long. A restart takes less.
const TAKE_OVER_AFTER: Timer = Timer("webhook-takeover", Duration::from_secs(10));

/// An idle task checks this often whether it is its turn, and records the messages that it has skipped.
const TURN_INTERVAL: Duration = Duration::from_secs(1);

/// Time that the webhook's node gives its peers to report what they have delivered in its absence.
const PROGRESS_WAIT: Duration = Duration::from_secs(3);

pub struct Worker {
    shared: Arc<Shared>,
    name: UserName,
    webhook: Forward,
    status: Arc<WebhookStatus>,
    /// The events that need no delivery any more.
    done: VersionVector,
    /// The part of `done` that this task has stored, or that the webhook began with.
    saved: VersionVector,
    /// The events that the node had when this task began.
    earlier: VersionVector,
    /// When this task first skipped a message that the saved progress does not cover yet.
    skipped_at: Option<Instant>,
    /// When another node last had the webhook, or may have had it.
    left_to_others_at: Instant,
    backoff: Backoff,
}

impl Worker {
    pub fn new(
        shared: Arc<Shared>,
        name: UserName,
        webhook: Forward,
        status: Arc<WebhookStatus>,
    ) -> Worker {
        Worker {
            done: webhook.since.clone(),
            saved: webhook.since.clone(),
            earlier: shared.store.held(),
            skipped_at: None,
            left_to_others_at: shared.started,
            backoff: BACKOFF,
            shared,
            name,
            webhook,
            status,
        }
    }

    /// Posts the room's messages. Returns only if the webhook's settings are unusable.
    pub async fn run(mut self) {
        let destination = match Destination::parse(&self.webhook.url, &self.webhook.allow) {
            Ok(destination) => destination,
            Err(error) => return self.report(&error.to_string(), RETRY_AFTER_MAX),
        };
        loop {
            self.shared.up_to_date(Need::CaughtUp).await;
            if self.shared.access().is_private(&self.webhook.room) {
                return self.report("the room is private now", RETRY_AFTER_MAX);
            }
            if !self.is_my_turn(&destination) {
                self.check_orphaned(&destination);
                sleep(TURN_INTERVAL).await;
            } else if let Err(error) = self.step(&destination).await {
                self.pause_after_failure(&error.to_string(), None).await;
            }
        }
    }

    /// Returns whether this node posts. The node at which the webhook was created is preferred.
    fn is_my_turn(&mut self, destination: &Destination) -> bool {
        let shared = &self.shared;
        let home = &self.webhook.node;
        let is_home = *home == shared.config.name;
        let leads = if destination.is_loopback() && !shared.tuning.shares_loopback {
            is_home
        } else {
            shared.job_order().leads(Order::Preferring(home))
        };
        if !leads {
            self.left_to_others_at = Instant::now();
        }
        let wait = if !is_home {
            self.shared.timer(TAKE_OVER_AFTER)
        } else if shared.replicator().nodes().is_empty() {
            Duration::ZERO
        } else {
            PROGRESS_WAIT
        };
        leads && self.left_to_others_at.elapsed() >= wait
    }

    /// No node takes over a receiver on another machine's loopback. While that node is down, its own alarm says so.
    fn check_orphaned(&self, destination: &Destination) {
        let node = &self.webhook.node;
        let is_known = *node == self.shared.config.name
            || lock(&self.shared.health.record).roster.has_node(node);
        if destination.is_loopback()
            && !is_known
            && self.shared.started.elapsed() > self.shared.timer(TAKE_OVER_AFTER)
        {
            let problem = format!("only {node} reaches its receiver, and that node is gone");
            self.report(&problem, RETRY_AFTER_MAX);
        } else {
            self.status.clear();
        }
    }

    /// Handles the room's next event, or waits for one. After a failed attempt, the next step reads the message from the
    /// log again, so that an edit or a deletion takes effect.
    async fn step(&mut self, destination: &Destination) -> Result<(), StoreError> {
        if self
            .skipped_at
            .is_some_and(|at| at.elapsed() >= TURN_INTERVAL)
        {
            // Otherwise the skipped messages would be posted after a change of the webhook's word.
            self.save_progress().await?;
        }
        // Subscribes before reading the log, so that a later message ends the wait below.
        let entry = self
            .shared
            .hub
            .enter(&ChannelKey::open(&self.webhook.room, &self.room_name()));
        let published = Arc::clone(&entry.cursor.held);
        let mut subscriptions = Subscriptions::default();
        subscriptions.enter(entry);
        let (replay, skipped) = self.read_next(published).await?;
        if skipped > 0 {
            // This node may have met its first damage just now, and a node without any skips nothing.
            if !self.is_my_turn(destination) {
                return Ok(());
            }
            tracing::warn!(webhook = %self.name, skipped, "the database is damaged; events that may be for the webhook are skipped");
            self.skipped_at.get_or_insert_with(Instant::now);
        }
        let Replay {
            mut items,
            since,
            more,
        } = replay;
        let Some(next) = items.pop() else {
            self.done = since;
            if !more {
                // The message that has waited may have been deleted, or posted by another node.
                self.status.clear();
            }
            let mut has_news = more;
            subscriptions.drain(usize::MAX, |_, _| has_news = true);
            if !has_news {
                let _ = timeout(TURN_INTERVAL, subscriptions.woken()).await;
            }
            return Ok(());
        };
        // The room may have become private while the log was read.
        if let Outcome::Message(mut message) = next.outcome
            && self.is_wanted(&message)
            && !self.shared.access().is_private(&self.webhook.room)
        {
            message.room = self.room_name().to_string();
            match post(destination, &self.keys(), message, self.shared.now()).await {
                Ok(()) => {}
                Err(PostError::Rejected(status)) => {
                    tracing::warn!(webhook = %self.name, %status, "the receiver rejects a message; it is skipped");
                }
                Err(PostError::Gone) => {
                    self.end().await;
                    return Ok(());
                }
                Err(PostError::Failed {
                    reason,
                    retry_after,
                }) => {
                    self.pause_after_failure(&reason, retry_after).await;
                    return Ok(());
                }
            }
            self.backoff.reset();
            if self.status.clear() {
                tracing::info!(webhook = %self.name, "messages are posted again");
            }
            self.done = since;
            return self.save_progress().await;
        }
        self.done = since;
        self.skipped_at.get_or_insert_with(Instant::now);
        Ok(())
    }

    /// Returns the name that the room had when the webhook was set up, because the receiver may depend on it.
    fn room_name(&self) -> RoomName {
        self.shared.accounts.read(|accounts| {
            let set_at = accounts.forwards_set_at.get(&self.webhook.id);
            let name = accounts
                .room_names
                .name_at(&self.webhook.room, set_at.copied().unwrap_or_default());
            name.clone()
        })
    }

    /// Reads the first event that neither this node nor another one has handled. Also returns how many events it has
    /// skipped because of damage.
    async fn read_next(&self, up_to: Arc<VersionVector>) -> Result<(Replay, u64), StoreError> {
        let progress = self.progress();
        let mut done = self.done.clone();
        let earlier = self.earlier.clone();
        let read = move |reader: &Reader| {
            let stored = reader.unless_damaged(reader.register(&progress))?;
            // Without its progress, the webhook would post all messages since its creation again.
            let unknown = earlier.iter().filter(|_| stored.is_none());
            let unknown: u64 = unknown
                .map(|(log, last)| last.saturating_sub(done.get(log)))
                .sum();
            done.merge(&stored.unwrap_or(earlier));
            let replay = reader.unless_damaged(reader.replay(&progress.room, &done, 1, &up_to))?;
            let (replay, unreadable) = match replay {
                Some(replay) => (replay, 0),
                None => reader.replay_readable(&progress.room, &done, &up_to)?,
            };
            Ok((replay, unknown + unreadable))
        };
        self.shared.store.read(read).await
    }

    /// Returns whether the message is to be posted. Messages of an app with the webhook's name are not, so that a
    /// receiver can answer in the room without getting its own answers.
    fn is_wanted(&self, message: &Message) -> bool {
        let Some(text) = &message.text else {
            return false;
        };
        let is_own_answer = self.shared.accounts.read(|accounts| {
            accounts.is_app(&message.uid) && accounts.holder(&self.name.key()) == Some(&message.uid)
        });
        let first_word = text.split_whitespace().next();
        let word = self.webhook.word.as_deref();
        !is_own_answer && word.is_none_or(|word| first_word == Some(word))
    }

    /// Returns the signing keys. There are two while the cluster's secret is being changed.
    fn keys(&self) -> Vec<[u8; 32]> {
        let secret = &self.shared.config.secret;
        let secrets = std::iter::once(secret).chain(secret.former());
        secrets
            .map(|secret| secret.webhook_key(self.webhook.id.as_str()))
            .collect()
    }

    async fn save_progress(&mut self) -> Result<(), StoreError> {
        let rows = self.progress().rows(&self.saved, &self.done);
        match self.shared.store_rows(rows).await {
            // Another attempt would fail too, and this task remembers the progress.
            Ok(_) | Err(StoreError::Damaged(_)) => {}
            Err(error) => return Err(error),
        }
        self.saved.clone_from(&self.done);
        self.skipped_at = None;
        Ok(())
    }

    /// Ends the webhook on all nodes, unless the operator has just changed it. The end of the webhook cancels this task.
    async fn end(&mut self) {
        tracing::warn!(webhook = %self.name, "{GONE}; the webhook is revoked");
        loop {
            let accounts = &self.shared.accounts;
            let revision = accounts.revision();
            let is_this = |(_, webhook): &(UserName, Forward)| *webhook == self.webhook;
            if !accounts.read(|accounts| accounts.forwards.iter().any(is_this)) {
                return std::future::pending().await;
            }
            let name = self.name.clone();
            let to = None;
            let change = Change::Forward { name, to };
            if let Err(refusal) = self
                .shared
                .decide_unless_changed(revision, GONE, vec![change])
                .await
            {
                let reason = format!(
                    "{GONE}, but the webhook cannot be revoked: {}",
                    refusal.message
                );
                self.pause_after_failure(&reason, None).await;
            }
        }
    }

    async fn pause_after_failure(&mut self, reason: &str, asked: Option<Duration>) {
        let pause = self.backoff.fail(asked);
        self.report(reason, pause);
        sleep(pause).await;
    }

    /// Records the webhook's problem, and logs it if it has changed. `pause` is the time until the next attempt.
    fn report(&self, problem: &str, pause: Duration) {
        if self.status.fail(problem, Instant::now(), pause) {
            tracing::warn!(webhook = %self.name, problem, "cannot post messages");
        }
    }

    fn progress(&self) -> Register<VersionVector> {
        Register::webhook_progress(
            self.webhook.id.clone(),
            RoomKey::Room(self.webhook.room.clone()),
        )
    }
}
