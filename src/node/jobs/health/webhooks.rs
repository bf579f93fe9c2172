//! Finds the incoming webhooks and other apps that have a token, but may no longer send to their room.

use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::UserName;
use chat_protocol::health::{Alarm, AlarmKind};

use crate::shared::Shared;

/// Maximum alarms, because a member may have made many apps.
const ALARMS_MAX: usize = 10;

/// Never returns.
pub(super) async fn watch(shared: &Shared) {
    let found: Arc<Mutex<Vec<Alarm>>> = Arc::default();
    let read = Arc::clone(&found);
    shared.health.add_job(move || lock(&read).clone());
    shared.accounts.current().await;
    loop {
        let revision = shared.accounts.revision();
        let stopped = shared.accounts.look(|accounts| accounts.stopped_apps());
        *lock(&found) = stopped.iter().take(ALARMS_MAX).map(alarm).collect();
        shared.accounts.changed_since(revision).await;
        // An import brings thousands of changes.
        tokio::time::sleep(super::TICK).await;
    }
}

fn alarm(name: &UserName) -> Alarm {
    let text = format!(
        "the webhook {name} has stopped: its maker is banned, or no longer in its private room"
    );
    let fix =
        format!("let a member of that room make a new webhook, then:\nchat app {name} --revoke");
    Alarm::new(AlarmKind::WebhookStopped, text)
        .about(name.as_str())
        .with_fix(fix)
}
