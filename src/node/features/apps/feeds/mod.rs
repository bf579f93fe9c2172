//! The events of running apps: which connection gets them (`turn`), and which the app has handled (`progress`). Both are pure.
//!
//! Nodes tell each other every change in a `NodeFrame`, because a connection's successor may ask another node a moment
//! later. `sharing` sends these frames, and `apps/jobs.rs` saves the state for a restart.

mod progress;
pub(super) mod sharing;
#[cfg(test)]
mod tests;
mod turn;

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::Uid;
use chat_protocol::health::{AppConnection, AppNews};
use chat_protocol::time::SteadyTime;

use self::progress::Progress;
use self::turn::Connections;

/// The state of an app without a connection is dropped after this time, when its events are long past their replay.
const KEPT_FOR: Duration = Duration::from_secs(3_600);

/// Keeps a frame far below the limits of both engines.
const DELIVERIES_OF_FRAME_MAX: usize = 1_000;

#[derive(Default)]
pub(crate) struct AppFeeds(BTreeMap<Uid, AppFeed>);

#[derive(Default)]
pub(crate) struct AppFeed {
    pub connections: Connections,
    pub progress: Progress,
    used_at: SteadyTime,
}

impl AppFeeds {
    pub(crate) fn of(&mut self, app: &Uid, now: SteadyTime) -> &mut AppFeed {
        let feed = self.0.entry(app.clone()).or_default();
        feed.used_at = now;
        feed
    }

    /// Returns whether the news names a connection that is new at its node, so that this node may lack earlier news.
    pub(crate) fn hear(&mut self, news: AppNews, now: SteadyTime) -> bool {
        let feed = self.of(&news.app, now);
        feed.progress.merge(&news.done, news.deliveries);
        news.connection
            .is_some_and(|connection| feed.connections.hear(connection, now))
    }

    /// The saved connection may be long gone. Until it asks again, it belongs to no node, and only makes others wait.
    pub(crate) fn restore(&mut self, mut news: AppNews, now: SteadyTime) {
        news.connection
            .iter_mut()
            .for_each(|connection| connection.node.clear());
        self.hear(news, now);
    }

    pub(crate) fn forget_unused(&mut self, now: SteadyTime) {
        self.0.retain(|_, feed| now < feed.used_at + KEPT_FOR);
    }

    /// Returns news from which the state can be restored.
    pub(crate) fn snapshot(&self, now: SteadyTime) -> Vec<AppNews> {
        let all = self
            .0
            .iter()
            .flat_map(|(app, feed)| feed.whole_news(app, feed.connections.active(now)));
        all.collect()
    }

    /// Returns whether there are new confirmations that the database does not cover, and marks them as saved.
    pub(crate) fn take_unsaved(&mut self) -> bool {
        let feeds = self.0.values_mut();
        feeds.fold(false, |any, feed| feed.progress.take_unsaved() | any)
    }
}

impl AppFeed {
    /// Returns all the progress, followed by this connection.
    pub(crate) fn whole_news(&self, app: &Uid, connection: Option<&AppConnection>) -> Vec<AppNews> {
        let news = |deliveries, connection| AppNews {
            app: app.clone(),
            done: self.progress.done().clone(),
            deliveries,
            connection,
        };
        let deliveries = Vec::from_iter(self.progress.all().cloned());
        let parts = deliveries
            .chunks(DELIVERIES_OF_FRAME_MAX)
            .map(|part| news(part.to_vec(), None));
        parts
            .chain([news(Vec::new(), connection.cloned())])
            .collect()
    }
}
