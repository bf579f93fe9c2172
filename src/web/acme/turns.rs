//! Several bridges have one name, so the authority's check may arrive at any of them. They pass challenges on through
//! the nodes. A check does not say for which order it is, so they order one at a time.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_gateway::switchboard::LinkState;
use chat_protocol::health::{CertificateOrder, Challenge};
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};

use crate::app::App;
use crate::reporting::exchange;
use crate::tls::ChallengeSource;

/// How long a bridge that has just started waits for a node, before it orders without asking.
const LINK_WAIT_MAX: Duration = Duration::from_secs(2);

/// After this time, a bridge orders although another still does. An order takes a few minutes at worst.
const TURN_WAIT_MAX: Duration = Duration::from_secs(900);

/// A bridge that has to wait asks again after a random time up to this, so that two do not keep colliding.
const BACKOFF_MS_MAX: u64 = 4000;

/// Anybody can send a check, so the bridge asks the nodes only this often.
const LOOKUP_PAUSE: Duration = Duration::from_millis(200);

/// The right to order. Dropping it lets the next bridge go on.
pub(super) struct Turn<'a>(&'a App);

impl<'a> Turn<'a> {
    /// Each bridge announces its order before it looks for others. So of two, at least one sees the other, and waits.
    pub async fn take(app: &'a App) -> Turn<'a> {
        let mut link = app.gateway.switchboard.link.subscribe();
        let linking = link.wait_for(|link| matches!(link, LinkState::Up { .. }));
        drop(timeout(LINK_WAIT_MAX, linking).await);
        let began = Instant::now();
        loop {
            let id = getrandom::u64().unwrap_or_default();
            *lock(&app.cluster.order) = Some(CertificateOrder {
                id,
                challenges: Vec::new(),
            });
            let turn = Turn(app);
            let orders = exchange(app, true).await.unwrap_or_default().orders;
            if orders.iter().all(|order| order.id == id) || began.elapsed() > TURN_WAIT_MAX {
                return turn;
            }
            drop(turn);
            exchange(app, false).await;
            sleep(Duration::from_millis(id % BACKOFF_MS_MAX) + LOOKUP_PAUSE).await;
        }
    }

    /// Returns when every bridge can find the challenge.
    pub async fn publish(&self, challenge: Challenge) {
        if let Some(order) = &mut *lock(&self.0.cluster.order) {
            order
                .challenges
                .retain(|known| known.host != challenge.host);
            order.challenges.push(challenge);
        }
        exchange(self.0, false).await;
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        *lock(&self.0.cluster.order) = None;
    }
}

/// Finds the challenge of this bridge's order, or else of another's. No other bridge gets a certificate for `own_host`.
pub(super) fn challenge_source(app: Weak<App>, own_host: Option<String>) -> ChallengeSource {
    let last = Arc::new(Mutex::new((Instant::now(), Vec::new())));
    ChallengeSource(Box::new(move |host| {
        let app = app.clone();
        let last = Arc::clone(&last);
        let is_shared = own_host.as_ref() != Some(&host);
        Box::pin(async move {
            let app = app.upgrade()?;
            let arrived = Instant::now();
            let own = lock(&app.cluster.order).clone();
            let digest = find(own.as_slice(), &host);
            if digest.is_some() || !is_shared {
                return digest;
            }
            // Checks that wait together share one answer.
            let mut last = last.lock().await;
            if last.0 <= arrived {
                sleep(LOOKUP_PAUSE.saturating_sub(last.0.elapsed())).await;
                last.0 = Instant::now();
                last.1 = exchange(&app, true).await.unwrap_or_default().orders;
            }
            find(&last.1, &host)
        })
    }))
}

fn find(orders: &[CertificateOrder], host: &str) -> Option<[u8; 32]> {
    let mut challenges = orders.iter().flat_map(|order| &order.challenges);
    Some(challenges.find(|challenge| challenge.host == host)?.digest)
}
