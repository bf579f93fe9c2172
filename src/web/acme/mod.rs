//! https from a host name: orders the certificate of `--https` by ACME, keeps it, and renews it.
//!
//! This file decides when to order. `order` talks to the authority through `http`, `pause` is the wait after a failure,
//! and `folder` has the files. `super::tls` serves the certificate, and answers the authority's check.

mod folder;
mod http;
mod order;
mod pause;
mod settings;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::timeout;

pub use self::folder::certified_hosts;
use self::folder::{Folder, Unwritten};
use self::http::Http;
use self::order::OrderError;
use self::pause::Pause;
use super::tls::{Ordered, Tls, now};

pub use self::settings::{Directory, HostName, Settings};

/// The longest wait between two looks at the clock, in seconds. Timers notice neither a suspend nor a new time.
const LOOK_EVERY_S: i64 = 60;

/// A new certificate that is overdue for renewal by this many seconds shows that the clock is wrong.
const CLOCK_TOLERANCE_S: i64 = 60;

/// The reason of the pause that is stored while an order runs.
const INTERRUPTED: &str = "the bridge was stopped during the last order";

/// Keeps a bridge supplied with a certificate.
#[derive(Debug)]
pub struct Acme {
    settings: Settings,
    folder: Folder,
    tls: Arc<Ordered>,
    /// Set while the last order has failed.
    pause: Option<Pause>,
}

impl Acme {
    /// Reads what earlier runs have stored. It writes nothing, and contacts nobody.
    pub fn open(settings: Settings) -> (Acme, Tls) {
        let folder = Folder::of(&settings);
        let (tls, ordered) = Tls::ordered(settings.host.as_str());
        folder::read(&folder.certificate, |pem| ordered.serve(pem));
        let pause = folder::read(&folder.pause, |text| serde_json::from_str::<Pause>(text));
        // The bridge may have been stopped between storing a certificate and removing the order's pause.
        let pause = pause.filter(|_| ordered.renews_at().is_none_or(|at| at <= now()));
        ordered.set_failing(pause.is_some());
        let acme = Acme {
            settings,
            folder,
            tls: ordered,
            pause,
        };
        (acme, tls)
    }

    /// Orders a certificate whenever one is due. `listen` is the bridge's address. Never returns.
    pub(super) async fn run(mut self, listen: SocketAddr) {
        if self.wait_s() > 0 {
            self.log_state();
        }
        loop {
            self.wait_until_due().await;
            self.tls.set_ordering(true);
            self.pause = self.order(listen).await.err();
            match &self.pause {
                Some(pause) => self
                    .store(pause)
                    .unwrap_or_else(|error| tracing::warn!("{error}")),
                None => folder::remove(&self.folder.pause),
            }
            self.tls.set_failing(self.pause.is_some());
            self.tls.set_ordering(false);
            self.log_state();
        }
    }

    /// Returns the seconds until the next order.
    fn wait_s(&self) -> i64 {
        let now = now();
        let paused_s = self.pause.as_ref().map_or(0, |pause| pause.left_s(now));
        paused_s.max(self.tls.renews_at().map_or(0, |at| at - now))
    }

    async fn wait_until_due(&mut self) {
        while let wait_s @ 1.. = self.wait_s() {
            self.tls.set_ordering(false);
            let step = Duration::from_secs(wait_s.min(LOOK_EVERY_S).unsigned_abs());
            if timeout(step, self.tls.retry.notified()).await.is_ok() {
                if let Some(pause) = &mut self.pause {
                    pause.shorten();
                }
                if self.wait_s() > 0 {
                    self.log_state();
                }
            }
        }
    }

    /// Orders a certificate and serves it, or returns the pause that follows.
    ///
    /// Each step first stores the pause that its failure would cause, so a bridge that keeps crashing does not use up the
    /// authority's limits. That also shows that the folder could keep a certificate.
    async fn order(&self, listen: SocketAddr) -> Result<(), Pause> {
        let (host, authority) = (&self.settings.host, self.settings.directory.host());
        match self.tls.renews_at() {
            Some(_) => tracing::info!("renewing the certificate for {host} at {authority}"),
            None => tracing::info!(
                "ordering a certificate for {host} from {authority}; the page opens once it is here"
            ),
        }
        let http = Http::default();
        let pause = |reason| Pause::after(self.pause.as_ref(), reason, http.asked_pause_s(), now());
        // Authorities issue only a few certificates a week for one name.
        let longest_pause = |reason| pause(reason).longest();
        let preparing = async {
            self.store(&pause(INTERRUPTED.to_owned()))?;
            let order = order::prepare(&self.settings, &self.folder, &self.tls, &http).await?;
            self.store(&longest_pause(INTERRUPTED.to_owned()))?;
            Ok(order)
        };
        let explain = |error: OrderError| error.explain(listen);
        let order = preparing.await.map_err(explain).map_err(pause)?;
        let issued = order::finalize(order).await.map_err(explain);
        issued
            .and_then(|pem| self.serve_and_keep(&pem))
            .map_err(longest_pause)
    }

    fn serve_and_keep(&self, pem: &str) -> Result<(), String> {
        let renews_at = self.tls.serve(pem);
        let renews_at =
            renews_at.map_err(|why| format!("the new certificate cannot be used: {why}"))?;
        folder::write(&self.folder.certificate, pem)
            .map_err(|error| format!("{error}, so a restart loses the new certificate"))?;
        match now() < renews_at + CLOCK_TOLERANCE_S {
            true => Ok(()),
            false => {
                Err("the new certificate seems old already; check this machine's clock".to_owned())
            }
        }
    }

    fn store(&self, pause: &Pause) -> Result<(), Unwritten> {
        let text = serde_json::to_string(pause).expect("plain data always becomes JSON");
        folder::write(&self.folder.pause, &text)
    }

    /// Tells the operator whether https works, and what comes next.
    fn log_state(&self) {
        let (host, now) = (&self.settings.host, now());
        let (end, next) = (date(self.tls.expires()), self.wait_s());
        let Some(pause) = &self.pause else {
            let renewal = date(now + next);
            tracing::info!(
                "the certificate for {host} is ready: it ends {end}, and is renewed {renewal}"
            );
            return;
        };
        let state = match self.tls.renews_at() {
            Some(_) => format!("the certificate for {host}, which ends {end}, was not renewed"),
            None => format!("there is no certificate for {host}, so the page does not open"),
        };
        let sooner = match pause.can_be_ended(now) {
            true => format!("; {} tries at once", hangup_command(std::process::id())),
            false => ", as the certificate authority asks".to_owned(),
        };
        let minutes = ((next + 30) / 60).max(1);
        let reason = &pause.reason;
        tracing::error!("{state}: {reason}. The next try is in {minutes} min{sooner}");
    }
}

/// Returns how the operator sends this process SIGHUP. Process 1 is in a container: the image has no shell, and on the
/// host that number is the init system's.
fn hangup_command(process: u32) -> String {
    match process {
        1 => "on the container's host, `podman kill --signal HUP CONTAINER` (or `docker kill`, likewise)".to_owned(),
        _ => format!("`kill -HUP {process}`"),
    }
}

fn date(seconds: i64) -> String {
    let time = Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX);
    time.strftime("on %Y-%m-%d at %H:%M UTC").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_a_container_the_signal_comes_from_the_host() {
        assert_eq!(hangup_command(4711), "`kill -HUP 4711`");
        assert!(
            hangup_command(1).starts_with("on the container's host, `podman kill --signal HUP")
        );
    }
}
