//! https from a host name: orders the certificate of `--https` by ACME, keeps it, and renews it.
//!
//! This file decides when to order. `order` talks to the authority through `http`, `pause` is the wait after a failure,
//! `folder` has the files, and `turns` shares the name with other bridges. `super::tls` serves the certificate, and
//! answers the authority's check.
//!
//! The pause between two orders is stored, and no order may begin before it is over.

mod folder;
mod http;
mod order;
mod pause;
mod redirect;
mod renewal_info;
mod settings;
mod turns;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use instant_acme::Account;
use jiff::Timestamp;
use tokio::time::timeout;

pub use self::folder::certified_hosts;
use self::folder::{Folder, Unwritten};
use self::http::Http;
use self::order::{Issued, OrderError, Wish};
use self::pause::Pause;
use self::renewal_info::{ASK_EVERY_S, Advice};
use self::turns::Turn;
use super::app::App;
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
    /// The authority's last advice about renewing, and when to ask it again.
    advice: Option<Advice>,
    advice_due: i64,
}

/// The cost of a failed order.
enum Loss {
    Nothing,
    /// The authority may have issued one that the bridge will never get.
    Certificate,
}

impl Acme {
    /// Reads what earlier runs have stored. It writes nothing, and contacts nobody.
    pub fn open(settings: Settings) -> (Acme, Tls) {
        let folder = Folder::of(&settings);
        let (tls, ordered) = Tls::ordered(settings.host.as_str());
        folder::read(&folder.certificate, |pem| ordered.serve(pem));
        let pause = folder::read(&folder.pause, |text| serde_json::from_str::<Pause>(text));
        let mut acme = Acme {
            settings,
            folder,
            tls: ordered,
            pause: None,
            advice: None,
            advice_due: 0,
        };
        // The bridge may have been stopped between storing a certificate and removing the order's pause.
        let pause = pause.filter(|pause| !pause.is_about_other_names(&acme.hosts(), now()));
        acme.pause = pause.filter(|_| acme.wait_s() <= 0);
        acme.tls.set_failure(acme.failure());
        (acme, tls)
    }

    /// Orders a certificate whenever one is due. `listen` is the bridge's address. Never returns.
    pub(super) async fn run(self, app: Arc<App>, listen: SocketAddr) {
        let own_host = app
            .cluster
            .own_host()
            .filter(|own| own != self.settings.host.as_str());
        let source = turns::challenge_source(Arc::downgrade(&app), own_host);
        self.tls.answer_checks(self.hosts(), source);
        let origin = self.settings.host.url().origin();
        let redirects = self.settings.redirects;
        let redirecting = async {
            if redirects && listen.port() == 443 {
                redirect::run(&app, SocketAddr::new(listen.ip(), 80), &origin).await;
            }
        };
        tokio::join!(self.keep_supplied(&app, listen), redirecting);
    }

    async fn keep_supplied(mut self, app: &App, listen: SocketAddr) {
        if self.wait_s() > 0 {
            self.log_state();
        }
        loop {
            self.wait_until_due().await;
            self.tls.set_ordering(true);
            let before = self.tls.certificate();
            self.pause = self.order(app, listen).await.err();
            if self.tls.certificate() != before {
                self.advice = None;
                self.advice_due = now() + ASK_EVERY_S;
            }
            match &self.pause {
                Some(pause) => self
                    .store(pause)
                    .unwrap_or_else(|error| tracing::warn!("{error}")),
                None => folder::remove(&self.folder.pause),
            }
            self.tls.set_failure(self.failure());
            self.tls.set_ordering(false);
            self.log_state();
        }
    }

    fn hosts(&self) -> Vec<String> {
        let mut hosts = vec![self.settings.host.to_string()];
        for other in self.settings.other_hosts.iter().map(ToString::to_string) {
            if !hosts.contains(&other) {
                hosts.push(other);
            }
        }
        hosts
    }

    /// Returns the seconds until the next order.
    fn wait_s(&self) -> i64 {
        let now = now();
        let paused_s = self.pause.as_ref().map_or(0, |pause| pause.left_s(now));
        let has_all_names = self.hosts().iter().all(|host| self.tls.is_for(host));
        let usual = self
            .tls
            .renews_at()
            .filter(|_| has_all_names)
            .unwrap_or(now);
        let advised = self
            .advice
            .as_ref()
            .map_or(usual, |advice| advice.renews_at);
        paused_s.max(usual.min(advised) - now)
    }

    async fn ask_for_advice(&mut self) {
        let Some(certificate) = self.tls.certificate().filter(|_| now() >= self.advice_due) else {
            return;
        };
        self.advice_due = now() + ASK_EVERY_S;
        if let Some((advice, again_s)) = renewal_info::ask(&self.folder, &certificate).await {
            self.advice = Some(advice);
            self.advice_due = now() + again_s;
        }
    }

    async fn wait_until_due(&mut self) {
        while self.wait_s() > 0 {
            self.tls.set_ordering(false);
            self.ask_for_advice().await;
            let step = Duration::from_secs(self.wait_s().clamp(0, LOOK_EVERY_S).unsigned_abs());
            if timeout(step, self.tls.retry.notified()).await.is_ok() {
                self.advice_due = 0;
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
    async fn order(&self, app: &App, listen: SocketAddr) -> Result<(), Pause> {
        let host = &self.settings.host;
        let authority = self.settings.directory.host();
        match self.tls.renews_at() {
            Some(_) => tracing::info!("renewing the certificate for {host} at {authority}"),
            None => tracing::info!(
                "ordering a certificate for {host} from {authority}; the web app opens when it has arrived"
            ),
        }
        let turn = Turn::take(app).await;
        let http = Http::default();
        let pause = |reason| Pause::after(self.pause.as_ref(), reason, http.asked_pause_s(), now());
        let explained = async |error: OrderError| pause(error.explain(listen).await);
        let account = async {
            self.store(&pause(INTERRUPTED.to_owned()))?;
            order::account(&self.settings, &self.folder, &http).await
        };
        let account = match account.await {
            Ok(account) => account,
            Err(error) => return Err(explained(error).await),
        };
        // After a failure, the predecessor may count as replaced already.
        let advice = self.advice.as_ref().filter(|_| self.pause.is_none());
        let replaces = advice.map(|advice| advice.certificate.clone());
        let mut wish = Wish {
            hosts: self.hosts(),
            replaces,
            turn: &turn,
        };
        let interrupted = pause(INTERRUPTED.to_owned()).longest();
        let mut outcome = self.obtain(&account, &wish, &interrupted).await;
        let mut shortfall = None;
        // A name that leads nowhere must not keep the bridge from serving the shared one.
        let is_advised = self
            .advice
            .as_ref()
            .is_some_and(|advice| advice.renews_at <= now());
        let needs_shared = is_advised || self.tls.renews_at().is_none_or(|at| at <= now());
        while let Err((error @ OrderError::Check { host, .. }, _)) = &outcome
            && needs_shared
            && wish.hosts[1..].contains(host)
        {
            let why = error.explain(listen).await;
            shortfall = Some(pause(format!(
                "{host}, of --own-name or --former-url: {why}"
            )));
            wish.hosts.retain(|other| other != host);
            outcome = self.obtain(&account, &wish, &interrupted).await;
        }
        // Authorities issue only a few certificates a week for one name.
        match outcome {
            Ok(pem) => self
                .serve_and_keep(&pem)
                .map_err(|why| pause(why).longest())?,
            Err((error, Loss::Certificate)) => return Err(explained(error).await.longest()),
            Err((error, Loss::Nothing)) => return Err(explained(error).await),
        }
        shortfall.map_or(Ok(()), Err)
    }

    /// Returns the new key and its chain, in PEM. An order that an earlier attempt has left is finished first.
    async fn obtain(
        &self,
        account: &Account,
        wish: &Wish<'_>,
        interrupted: &Pause,
    ) -> Result<String, (OrderError, Loss)> {
        let harmless = |error| (error, Loss::Nothing);
        let left = folder::read(&self.folder.issued, |text| {
            serde_json::from_str::<Issued>(text)
        });
        let issued = match left {
            Some(issued) => issued,
            None => {
                let mut order = order::prepare(account, wish).await.map_err(harmless)?;
                self.store(interrupted)
                    .map_err(|error| harmless(error.into()))?;
                let issued = order::finalize(&mut order, &wish.hosts)
                    .await
                    .map_err(|error| {
                        if error.is_refusal() {
                            harmless(error)
                        } else {
                            (error, Loss::Certificate)
                        }
                    })?;
                let text = serde_json::to_string(&issued).expect("plain data always becomes JSON");
                folder::write(&self.folder.issued, &text)
                    .unwrap_or_else(|error| tracing::warn!("{error}"));
                issued
            }
        };
        match order::download(account, &issued).await {
            Err(error) if !error.is_final() => Err(harmless(error)),
            outcome => {
                folder::remove(&self.folder.issued);
                outcome.map_err(|error| (error, Loss::Certificate))
            }
        }
    }

    /// Returns what is wrong, for the log and the alarm.
    fn failure(&self) -> Option<String> {
        let host = &self.settings.host;
        let reason = &self.pause.as_ref()?.reason;
        let end = date(self.tls.expires());
        Some(match self.tls.renews_at() {
            Some(_) => {
                format!(
                    "the certificate for {host}, which expires {end}, was not renewed: {reason}"
                )
            }
            None => {
                format!(
                    "there is no certificate for {host}, so the web app does not open: {reason}"
                )
            }
        })
    }

    fn serve_and_keep(&self, pem: &str) -> Result<(), String> {
        let renews_at = self.tls.serve(pem);
        let renews_at =
            renews_at.map_err(|why| format!("the new certificate cannot be used: {why}"))?;
        folder::write(&self.folder.certificate, pem)
            .map_err(|error| format!("{error}, so a restart loses the new certificate"))?;
        if now() < renews_at + CLOCK_TOLERANCE_S {
            Ok(())
        } else {
            Err("the new certificate seems old already; check this machine's clock".to_owned())
        }
    }

    fn store(&self, pause: &Pause) -> Result<(), Unwritten> {
        let mut pause = pause.clone();
        pause.hosts = self.hosts();
        let text = serde_json::to_string(&pause).expect("plain data always becomes JSON");
        folder::write(&self.folder.pause, &text)
    }

    /// Tells the operator whether https works, and what comes next.
    fn log_state(&self) {
        let host = &self.settings.host;
        let now = now();
        let end = date(self.tls.expires());
        let next = self.wait_s();
        let (Some(pause), Some(failure)) = (&self.pause, self.failure()) else {
            let renewal = date(now + next);
            tracing::info!(
                "the certificate for {host} is ready: it expires {end}, and is renewed {renewal}"
            );
            return;
        };
        let sooner = if pause.can_be_ended(now) {
            format!("; {} tries at once", hangup_command(std::process::id()))
        } else {
            ", as the certificate authority asks".to_owned()
        };
        let minutes = ((next + 30) / 60).max(1);
        tracing::error!("{failure}. The next try is in {minutes} min{sooner}");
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
