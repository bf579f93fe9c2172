//! Reports the bridge and its alarms to the linked node, which answers with what it knows of the whole chat.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use chat_common::host::host_name;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_common::{crashes, output};
use chat_gateway::Certificate;
use chat_gateway::switchboard;
use chat_protocol::Ts;
use chat_protocol::bridge::asks::Ask;
use chat_protocol::health::{
    Alarm, AlarmCount, AlarmKind, BridgeReport, CertificateOrder, ClusterView, Member, Role,
    certificate_alarm,
};
use chat_protocol::public_url::PublicUrl;
use tokio::time::timeout;

use super::app::App;
use super::tls::Tls;

const REPORT_EVERY: Duration = Duration::from_secs(2);

/// How long a stopping bridge waits for the node to take its goodbye.
const GOODBYE_WAIT_MAX: Duration = Duration::from_millis(500);

/// The bridge's view of its own health, and of the cluster's.
#[derive(Debug, Default)]
pub struct ClusterWatch {
    /// Not set for a node's port for metrics, which is no bridge.
    own: OnceLock<Member>,
    pub order: Mutex<Option<CertificateOrder>>,
    /// The alarms that only a restart can end.
    lasting_alarms: Mutex<Vec<Alarm>>,
    is_stopping: AtomicBool,
    /// The last answer of a node.
    view: Mutex<ClusterView>,
    /// False if no node has answered the last report.
    is_current: AtomicBool,
}

impl ClusterWatch {
    pub(super) fn introduce(
        &self,
        listen: std::net::SocketAddr,
        own_origin: Option<String>,
        process: Option<u64>,
    ) {
        let host = host_name();
        let is_usual = listen.ip().is_unspecified() || listen.ip() == std::net::Ipv4Addr::LOCALHOST;
        let name = match own_origin
            .as_ref()
            .and_then(|origin| origin.split_once("://"))
        {
            Some((_, name)) => name.to_owned(),
            None if is_usual => format!("{host}:{}", listen.port()),
            None => format!("{host}/{listen}"),
        };
        self.own.get_or_init(|| Member {
            role: Role::Bridge,
            name,
            host,
            started: switchboard::now(),
            process,
            own_origin,
            ..Member::default()
        });
    }

    pub(super) fn add_lasting_alarm(&self, alarm: Alarm) {
        lock(&self.lasting_alarms).push(alarm);
    }

    /// Returns the origin of `--own-name`.
    pub fn own_origin(&self) -> Option<&str> {
        self.own.get()?.own_origin.as_deref()
    }

    pub fn own_host(&self) -> Option<String> {
        let url: PublicUrl = self.own_origin()?.parse().ok()?;
        Some(url.host().to_string())
    }

    /// Returns the own origins of all bridges that are not forgotten. They all have proved that they know the secret.
    pub fn own_origins(&self) -> Vec<String> {
        let mut all = lock(&self.view).own_origins.clone();
        all.extend(self.own_origin().map(str::to_owned));
        all.sort();
        all.dedup();
        all
    }

    /// Returns `None` without a link.
    pub fn alarms(&self) -> Option<Vec<AlarmCount>> {
        let is_current = self.is_current.load(Ordering::Relaxed);
        is_current.then(|| lock(&self.view).alarms.clone())
    }
}

/// Reports on each new link, and then regularly. Never returns.
pub async fn run(app: Arc<App>) {
    let mut link = app.gateway.switchboard.link.subscribe();
    loop {
        exchange(&app, false).await;
        let _ = tokio::time::timeout_at(ticks::after(REPORT_EVERY), link.changed()).await;
    }
}

/// Tells the nodes that this stop is planned.
pub async fn say_goodbye(app: &App) {
    app.cluster.is_stopping.store(true, Ordering::Relaxed);
    let _ = timeout(GOODBYE_WAIT_MAX, exchange(app, false)).await;
}

/// Sends the report. With `fresh`, the answer has the other bridges' orders as they are now.
pub async fn exchange(app: &App, fresh: bool) -> Option<ClusterView> {
    let bridge = report(app).map(Box::new);
    let answer = app
        .gateway
        .switchboard
        .ask_node(Ask::Report { bridge, fresh })
        .await;
    let view = answer.and_then(|json| ClusterView::decode(&json)).ok();
    app.cluster
        .is_current
        .store(view.is_some(), Ordering::Relaxed);
    lock(&app.cluster.view).clone_from(view.as_ref()?);
    view
}

fn report(app: &App) -> Option<BridgeReport> {
    let bridge = app.cluster.own.get()?.clone();
    let mut alarms = app.tls.as_ref().map(certificate_alarms).unwrap_or_default();
    alarms.extend(app.signon.as_ref().and_then(|signon| signon.alarm()));
    alarms.extend(crashes::alarm());
    alarms.extend(output::alarm());
    alarms.extend(app.proxy_warnings.alarm());
    alarms.extend_from_slice(&lock(&app.cluster.lasting_alarms));
    let tls = app.tls.as_ref().filter(|tls| has_certificate(tls));
    let order = lock(&app.cluster.order).clone();
    Some(BridgeReport {
        alarms: Vec::from_iter(alarms.into_iter().map(|alarm| alarm.at(&bridge.name))),
        bridge,
        server: concat!("chat/", env!("CARGO_PKG_VERSION")).to_owned(),
        certificate_expires: tls.map(|tls| time(tls.expires())),
        entrances: Vec::from_iter(
            app.gateway
                .ports
                .figures()
                .iter()
                .map(|port| port.kind.name().to_owned()),
        ),
        order,
        issuer: app.signon.as_ref().map(|signon| signon.issuer().to_owned()),
        is_stopping: app.cluster.is_stopping.load(Ordering::Relaxed),
    })
}

fn certificate_alarms(tls: &Tls) -> Vec<Alarm> {
    let expires =
        (has_certificate(tls) && !tls.is_fresh()).then(|| time(Certificate::expires(tls)));
    let alarm = |expires| certificate_alarm("the https certificate", expires, switchboard::now());
    let failure = tls.as_ordered().and_then(|ordered| ordered.failure());
    let failure = failure.map(|why| {
        let fix = "journalctl -u chat-web     # on that machine, has the whole reason\n\
                   systemctl reload chat-web     # tries again at once";
        Alarm::new(AlarmKind::CertificateNotRenewed, why).with_fix(fix)
    });
    expires.and_then(alarm).into_iter().chain(failure).collect()
}

fn has_certificate(tls: &Tls) -> bool {
    tls.as_ordered()
        .is_none_or(|ordered| ordered.renews_at().is_some())
}

fn time(seconds: i64) -> Ts {
    Ts(seconds.saturating_mul(1_000_000))
}
