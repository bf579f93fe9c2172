//! Reads an app's events from the node's log. Live frames only say that there is something to read, so catching up, a
//! change of node and a slow app need no code of their own.

use std::time::Duration;

use chat_protocol::{ServerFrame, Ts, VersionVector, request};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

use super::deliveries::Batch;
use super::envelopes::envelopes;
use crate::slack_api::bot::Bot;
use crate::slack_api::error::ApiError;

/// How often the feed asks for the app's rooms, and reads on without a live frame. Each reading skips over the events of
/// other rooms, so those must not pile up.
const REFRESH_EVERY: Duration = Duration::from_secs(10);

const RETRY_AFTER: Duration = Duration::from_secs(1);

pub(super) struct Feed {
    bot: Bot,
    /// The ids of the rooms whose live frames come.
    joined: Vec<String>,
    refresh_at: Instant,
    /// The time before which events are left out, as the node has first named it.
    after: Option<Ts>,
    /// The position up to which the feed has read.
    since: VersionVector,
}

impl Feed {
    pub(super) fn new(bot: Bot) -> Feed {
        Feed {
            bot,
            joined: Vec::new(),
            refresh_at: Instant::now(),
            after: None,
            since: VersionVector::new(),
        }
    }

    /// Returns when the session has ended, as after the token was revoked.
    pub(super) async fn run(&mut self, batches: mpsc::Sender<Batch>) {
        while !self.bot.outbox().has_ended() {
            match self.read(&batches).await {
                Ok(true) => {}
                Ok(false) => self.wait_for_news().await,
                Err(error) if error.refusal.code.is_passing() => sleep(RETRY_AFTER).await,
                Err(error) => {
                    tracing::warn!(app = self.bot.name(), error = %error.refusal, "an app's events cannot be read");
                    return;
                }
            }
        }
    }

    /// Returns whether more events wait.
    async fn read(&mut self, batches: &mpsc::Sender<Batch>) -> Result<bool, ApiError> {
        if Instant::now() >= self.refresh_at {
            self.join_rooms().await?;
            self.refresh_at = Instant::now() + REFRESH_EVERY;
        }
        let page = self
            .bot
            .ask(request::AppEvents {
                after: self.after,
                since: Some(self.since.clone()),
                done: None,
            })
            .await?;
        let since = page.since;
        self.after = Some(page.after);
        let envelopes = envelopes(&self.bot, &page.events).await?;
        self.since = since.clone();
        if !envelopes.is_empty() {
            let _ = batches.send(Batch { envelopes, since }).await;
        }
        Ok(page.more)
    }

    async fn join_rooms(&mut self) -> Result<(), ApiError> {
        self.bot.read_rooms().await?;
        for room in self
            .bot
            .rooms
            .iter()
            .filter(|room| !self.joined.contains(&room.id))
        {
            self.bot.join(room).await?;
        }
        self.joined = self.bot.rooms.iter().map(|room| room.id.clone()).collect();
        Ok(())
    }

    async fn wait_for_news(&mut self) {
        let outbox = self.bot.outbox();
        loop {
            let taken = outbox.take(usize::MAX);
            for frame in &taken.frames {
                match ServerFrame::decode(frame) {
                    Ok(
                        ServerFrame::NewMessage(_)
                        | ServerFrame::MessageUpdate(_)
                        | ServerFrame::Gap(_)
                        | ServerFrame::Session(_),
                    ) => {
                        return;
                    }
                    // The session has lost a room, or the room has become private.
                    Ok(
                        ServerFrame::Expelled { .. }
                        | ServerFrame::Invited { .. }
                        | ServerFrame::Joined { .. },
                    ) => {
                        self.joined = Vec::new();
                        self.refresh_at = Instant::now();
                    }
                    _ => {}
                }
            }
            tokio::select! {
                () = outbox.changed.notified(), if !taken.ended => {}
                () = std::future::ready(()), if taken.ended => return,
                () = sleep_until(self.refresh_at) => return,
            }
        }
    }
}
