//! Makes the chat invite-only when others can reach it, records a bridge's `--open`, and asks the owners of an older chat to
//! decide. `admission` has the rules.

use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;
use chat_protocol::health::{Alarm, AlarmKind};

use super::admission::{
    PendingAccess, exposure_changed, look_for_older_guests, pending_access, store_closing,
    store_opening,
};
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// Time between two checks while a machine is missing, the disk fails, or the owners have not decided.
const RETRY: Duration = Duration::from_secs(1);

/// Never returns, because a closing can turn out to be void.
pub(crate) async fn run(shared: Arc<Shared>) {
    shared.accounts.current().await;
    let mut has_logged_wait = false;
    loop {
        let revision = shared.accounts.revision();
        let mut pending = pending_access(&shared);
        if pending == PendingAccess::Closing {
            look_for_older_guests(&shared);
            pending = pending_access(&shared);
        }
        let alarm = (pending == PendingAccess::OwnersChoice).then(undecided_alarm);
        shared.health.set_alarms("access", Vec::from_iter(alarm));
        let stored = match pending {
            PendingAccess::Nothing => {
                tokio::select! {
                    () = shared.accounts.changed_since(revision) => {}
                    () = exposure_changed(&shared) => {}
                }
                continue;
            }
            PendingAccess::Opening => store_opening(&shared).await,
            // A missing node may have the decision that the chat is meant to be open.
            PendingAccess::Closing if shared.is_up_to_date(Need::AllFacts) => {
                tracing::info!("making the chat invite-only, because other machines can reach it");
                store_closing(&shared, String::new()).await
            }
            PendingAccess::Closing => {
                let missing = shared.unconfirmed_nodes().join(", ");
                if !missing.is_empty() && !std::mem::replace(&mut has_logged_wait, true) {
                    tracing::info!(
                        missing,
                        "this node rejects strangers, because other machines can reach it; the whole chat becomes invite-only once all nodes answer"
                    );
                }
                Ok(())
            }
            PendingAccess::OwnersChoice => Ok(()),
        };
        if let Err(error) = stored {
            tracing::debug!(%error, "the chat's access cannot be stored yet");
        }
        ticks::pause(RETRY).await;
    }
}

fn undecided_alarm() -> Alarm {
    let text = "other machines can reach the chat, and it is open: anybody there can read and write without an invitation";
    Alarm::new(AlarmKind::OpenToStrangers, text).about("access")
}
