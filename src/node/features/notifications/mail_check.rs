//! Tries the mail server regularly. Otherwise its alarm would end in every quiet hour, and with every restart.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::health::{Alarm, AlarmKind};
use tokio::time::sleep;

use super::delivery::mail::check_server;
use super::other_mail::mail_options;
use crate::shared::Shared;

const STEP_LIMIT: Duration = Duration::from_secs(30);

/// Minutes between two tries. A wrong password is tried no more often, because that may lock the account.
const TRY_EVERY_MINUTES: u32 = 60;

pub(super) async fn watch(shared: Arc<Shared>) {
    let Some(options) = mail_options(&shared) else {
        return;
    };
    let minute = shared.health.minute();
    let host = options.server.host();
    sleep(minute / 2).await;
    loop {
        let failure = check_server(options, STEP_LIMIT).await.err();
        let is_passing = failure
            .as_ref()
            .is_some_and(|(_, is_permanent)| !is_permanent);
        let alarm = failure.map(|(why, _)| {
            let text = format!("the mail server {host} cannot be used: {why}");
            let fix = "check --smtp and its password, then: systemctl restart chat-node";
            Alarm::new(AlarmKind::NotificationsFail, text)
                .about(host)
                .with_fix(fix)
        });
        shared.health.set_alarms("mail", alarm);
        sleep(if is_passing {
            minute / 2
        } else {
            minute * TRY_EVERY_MINUTES
        })
        .await;
    }
}
