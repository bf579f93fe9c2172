//! Tries the mail server regularly. Otherwise its alarm would end in every quiet hour, and with every restart.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use tokio::time::sleep;

use crate::notify::check_server;
use crate::shared::Shared;

const STEP_LIMIT: Duration = Duration::from_secs(30);

/// Minutes between two tries. A wrong password is tried no more often, because that may lock the account.
const TRY_EVERY_MINUTES: u32 = 60;

/// Never returns.
pub(super) async fn watch(shared: &Shared) {
    let Some(options) = shared.mail_options() else {
        return std::future::pending().await;
    };
    let found: Arc<Mutex<Option<Alarm>>> = Arc::default();
    let read = Arc::clone(&found);
    shared
        .health
        .add_job(move || Vec::from_iter(lock(&read).clone()));
    let (minute, host) = (shared.health.options().minute, options.server.host());
    sleep(minute / 2).await;
    loop {
        let failure = check_server(options, STEP_LIMIT).await.err();
        let is_passing = failure
            .as_ref()
            .is_some_and(|(_, is_permanent)| !is_permanent);
        *lock(&found) = failure.map(|(why, _)| {
            let text = format!("the mail server {host} cannot be used: {why}");
            let fix = "check --smtp and its password, then: systemctl restart chat-node";
            Alarm::new(AlarmKind::NotificationsFail, text)
                .about(host)
                .with_fix(fix)
        });
        sleep(if is_passing {
            minute / 2
        } else {
            minute * TRY_EVERY_MINUTES
        })
        .await;
    }
}
