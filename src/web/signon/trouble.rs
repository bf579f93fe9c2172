//! The alarm of a bridge whose provider signs nobody on. Only faults count that a stranger cannot cause.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};

use super::failure::Failure;
use super::{SignOn, Source};
use crate::app::App;

/// The bridge asks the provider this long after its start and after each failure, and otherwise more rarely.
const PROBE_SOON: Duration = Duration::from_secs(10);
const PROBE_EVERY: Duration = Duration::from_secs(300);

/// This many bad ID tokens in a row are an alarm. One may be a browser's fault.
const BAD_TOKENS_ALARM: u32 = 3;

#[derive(Default)]
pub(super) struct Trouble(Mutex<State>);

#[derive(Default)]
struct State {
    unreachable: Option<String>,
    /// It ends with the next good sign-on, because nothing else shows that the provider takes the secret.
    refused: Option<String>,
    bad_tokens: u32,
}

impl Trouble {
    pub fn reached(&self, failure: Option<&Failure>) {
        lock(&self.0).unreachable = failure.map(|failure| failure.message.clone());
    }

    pub fn client_refused(&self, failure: &Failure) {
        lock(&self.0).refused = Some(failure.message.clone());
    }

    pub fn token_checked(&self, failure: Option<&Failure>) {
        let mut state = lock(&self.0);
        state.bad_tokens = failure.map_or(0, |_| state.bad_tokens.saturating_add(1));
        let is_alarming = state.bad_tokens >= BAD_TOKENS_ALARM;
        state.refused = failure
            .filter(|_| is_alarming)
            .map(|failure| failure.message.clone());
    }
}

impl SignOn {
    pub(crate) fn alarm(&self) -> Option<Alarm> {
        let Source::Provider(provider) = &self.settings.source else {
            return None;
        };
        let state = lock(&provider.trouble.0);
        let text = state.unreachable.as_ref().or(state.refused.as_ref())?;
        Some(Alarm::new(AlarmKind::SignOnFails, text))
    }
}

/// Raises and ends the alarm even if nobody signs on at this bridge.
pub(crate) async fn watch_provider(app: Arc<App>) {
    let Some(Source::Provider(provider)) =
        app.signon.as_ref().map(|signon| &signon.settings.source)
    else {
        return;
    };
    let mut due = Instant::now();
    loop {
        tokio::time::sleep(PROBE_SOON).await;
        if due <= Instant::now() || lock(&provider.trouble.0).unreachable.is_some() {
            provider.probe().await;
            due = Instant::now() + PROBE_EVERY;
        }
    }
}
