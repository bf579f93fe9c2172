//! Tells the other nodes how much each app has written, reports apps at their rate limit, and saves the apps' progress.

use std::sync::Arc;
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::{private_file, ticks};
use chat_protocol::health::{Alarm, AlarmKind, AppNews, NodeFrame};

use crate::shared::Shared;

/// The file in the data folder. It matters for minutes only, so it is in no backup.
const FILE_NAME: &str = "app-events.json";

const TICK: Duration = Duration::from_secs(1);

/// A member may have created many apps.
const ALARMS_MAX: usize = 10;

/// Never returns.
pub async fn watch_rates(shared: Arc<Shared>) {
    loop {
        ticks::pause(TICK).await;
        let now = shared.steady();
        let writes = lock(&shared.apps().limits).take_untold(now);
        if !writes.is_empty() {
            shared
                .health
                .peers
                .send_to_all(&NodeFrame::AppWrites(writes));
        }
        let limited = lock(&shared.apps().limits).limited(now);
        let alarms = limited.iter().take(ALARMS_MAX).map(|(app, rejected)| {
            let name = shared.accounts.read(|accounts| accounts.name_of(app));
            let text = format!("the app {name} has hit its rate limit, so its messages may be missing (rejected so far: {rejected})");
            Alarm::new(AlarmKind::AppRateLimited, text).about(name)
        });
        shared
            .health
            .set_alarms("app rates", Vec::from_iter(alarms));
    }
}

/// Call it before the node accepts clients.
pub fn restore_progress(shared: &Shared) {
    let Ok(text) = std::fs::read_to_string(shared.config.data.join(FILE_NAME)) else {
        return;
    };
    let saved: Vec<AppNews> = serde_json::from_str(&text).unwrap_or_else(|error| {
        tracing::warn!(%error, "{FILE_NAME} is damaged, so bots may get their last events again");
        Vec::new()
    });
    let now = shared.steady();
    for news in saved {
        lock(&shared.apps().feeds).restore(news, now);
    }
}

/// Saves new confirmations, and everything when the node has stopped serving.
pub async fn keep_progress_saved(shared: Arc<Shared>) {
    while shared
        .stop
        .run_until_cancelled(ticks::pause(TICK))
        .await
        .is_some()
    {
        let now = shared.steady();
        lock(&shared.apps().feeds).forget_unused(now);
        if lock(&shared.apps().feeds).take_unsaved() {
            save(&shared).await;
        }
    }
    let _ = tokio::time::timeout(TICK, shared.connections.wait()).await;
    save(&shared).await;
}

async fn save(shared: &Shared) {
    let path = shared.config.data.join(FILE_NAME);
    let now = shared.steady();
    let all = lock(&shared.apps().feeds).snapshot(now);
    let writing = shared.tasks.spawn_blocking(move || {
        if all.is_empty() && !path.exists() {
            Ok(())
        } else {
            private_file::replace(&path, &serde_json::to_string(&all)?)
        }
    });
    // A failing disk has an alarm already.
    if let Ok(Err(error)) = writing.await {
        tracing::debug!(%error, "the progress of bots cannot be saved");
    }
}
