//! Asks the nodes whether this connection gets the app's events, and reports its progress to them.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use chat_client::connection::new_nonce;
use chat_common::lock::lock;
use chat_protocol::requests::TurnState;
use chat_protocol::{Nonce, Refusal, request};
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

use super::deliveries::Deliveries;
use crate::app_session::AppSession;

const ASK_EVERY: Duration = Duration::from_millis(500);
const RENEW_EVERY: Duration = Duration::from_secs(2);

/// Keeps the reports of a busy app within the session's limit of requests.
const REPORT_PAUSE: Duration = Duration::from_millis(25);

pub(super) struct Turn {
    session: Arc<AppSession>,
    connection: Nonce,
    state: watch::Sender<TurnState>,
    pub(super) deliveries: Mutex<Deliveries>,
    pub(super) progressed: Notify,
}

impl Turn {
    pub(super) fn new(session: Arc<AppSession>) -> Turn {
        Turn {
            session,
            connection: new_nonce(),
            state: watch::Sender::new(TurnState::Waiting),
            deliveries: Mutex::default(),
            progressed: Notify::new(),
        }
    }

    pub(super) async fn begun(&self) {
        let _ = self
            .state
            .subscribe()
            .wait_for(|state| *state == TurnState::Active)
            .await;
    }

    /// Returns when another connection has taken the turn, or the session has ended.
    pub(super) async fn keep(&self) {
        while !self.has_ended() {
            match self.report(self.state()).await {
                Ok(TurnState::Closed) => return,
                Ok(state) => drop(self.state.send_replace(state)),
                Err(_) => sleep(ASK_EVERY).await,
            }
            sleep(REPORT_PAUSE).await;
            if !lock(&self.deliveries).has_unreported() {
                let pause = if self.state() == TurnState::Active {
                    RENEW_EVERY
                } else {
                    ASK_EVERY
                };
                let _ = timeout(pause, self.progressed.notified()).await;
            }
        }
    }

    /// Reports all progress first, so that the successor repeats nothing that the app has confirmed.
    pub(super) async fn pass_on(&self) {
        while !self.has_ended() {
            let is_last = !lock(&self.deliveries).has_unreported();
            match self
                .report(if is_last {
                    TurnState::Closed
                } else {
                    self.state()
                })
                .await
            {
                Ok(_) if is_last => return,
                Ok(_) => {}
                Err(_) => sleep(ASK_EVERY).await,
            }
        }
    }

    async fn report(&self, state: TurnState) -> Result<TurnState, Refusal> {
        let done = lock(&self.deliveries).done();
        let deliveries = lock(&self.deliveries).unreported();
        let count = deliveries.len();
        let request = request::AppTurn {
            connection: self.connection.clone(),
            state,
            done,
            deliveries,
        };
        let state = self.session.ask(request).await?.state;
        lock(&self.deliveries).note_reported(count);
        Ok(state)
    }

    fn state(&self) -> TurnState {
        *self.state.borrow()
    }

    fn has_ended(&self) -> bool {
        self.session.session.outbox.has_ended()
    }
}
