//! Keeps the connection of a call for the next one.
//!
//! Meanwhile its session is in no room, and it is brief, so its user does not count as online and gets all notifications.
//! A connection that fails is dropped and not repaired, so the next call connects and fails exactly like a first one.

use std::cell::RefCell;
use std::time::Duration;

use chat_client::ClientEvent;
use chat_protocol::health::Fitness;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::cli::connection::script_client::ScriptClient;

/// An agent often runs all day beside its user, and an idle connection still exchanges signs of life.
const IDLE_MAX: Duration = Duration::from_secs(300);

#[derive(Default)]
pub(super) struct KeptConnection(RefCell<Option<Idle>>);

struct Idle {
    /// The account with which it has signed in. `chat login`, or a new token in an app's file, may replace that meanwhile.
    account: Option<String>,
    /// Dropping it ends the task.
    wake: DropGuard,
    task: JoinHandle<Option<ScriptClient>>,
}

impl KeptConnection {
    /// Replaces the connection of any call that has run at the same time.
    pub(super) fn keep(&self, mut script: ScriptClient, account: Option<String>) {
        if script.leave_rooms().is_err() {
            return;
        }
        // The signal of the finished call must not end the connection.
        script.stop = CancellationToken::new();
        let wake = CancellationToken::new();
        let idling = timeout(IDLE_MAX, drop_events(script, wake.clone()));
        self.0.replace(Some(Idle {
            account,
            wake: wake.drop_guard(),
            task: tokio::spawn(async { idling.await.ok().flatten() }),
        }));
    }

    /// Returns the connection, if it was opened with this account, and still works as far as the client knows.
    pub(super) async fn take(&self, account: Option<&str>) -> Option<ScriptClient> {
        let idle = self.0.take();
        let idle = idle.filter(|idle| idle.account.as_deref() == account)?;
        drop(idle.wake);
        idle.task.await.ok().flatten()
    }
}

/// Returns the client after `wake`, or `None` as soon as its connection is lost or its server is not fit.
async fn drop_events(mut script: ScriptClient, wake: CancellationToken) -> Option<ScriptClient> {
    while script.fitness == Fitness::Fit {
        let event = tokio::select! {
            biased;
            event = script.next_event() => event.ok()?,
            () = wake.cancelled() => return Some(script),
        };
        if let ClientEvent::Offline { .. } = event {
            break;
        }
    }
    None
}
