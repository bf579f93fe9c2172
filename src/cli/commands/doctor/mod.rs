//! `chat doctor`: checks a chat for what operators get wrong, and says what to type. It changes nothing.
//!
//! `cluster` shows the alarms and figures of the nodes, `ports` dials them, `machine` reads this machine's files, `names`
//! finds the machines behind the chat's names, `web_app` uses each as a browser would, `entrances` tries SSH and IRC, and
//! `survival` draws the conclusion. Each returns the findings that `report` prints. Every step has a time limit.

mod cluster;
mod entrances;
mod machine;
mod names;
mod ports;
mod report;
mod survival;
mod web_app;

use std::path::PathBuf;
use std::time::Duration;

use chat_common::timers::Timer;
use chat_protocol::Ts;
use chat_protocol::checkup::Checkup;
use chat_protocol::control::{ControlAnswer, request};
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::public_url::PublicUrl;
use clap::Args;
use tokio::time::timeout;

use self::report::{Finding, Level, Topic};
use crate::cli::connection::control_client::{
    ControlClient, UPGRADE_ALL_AT_ONCE, no_answer, too_old_sentence,
};
use crate::cli::connection::target::operator_folder;
use crate::cli::local_nodes::stopped_node::{self, StartFailure};
use crate::cli::local_nodes::{self};
use crate::cli::output::{local_time, print_lines};
use crate::cli::process::exit_error::{ExitError, failure, print_output};
use crate::cli::process::how_to_run;
use crate::cli::settings::shared_options::Common;

/// How long the node may take. It waits a moment for the other nodes, but never for its disk.
const NODE_WAIT: Timer = Timer("doctor-node", Duration::from_secs(10));

/// How long reading a few small files may take.
const DISK_WAIT: Duration = Duration::from_secs(5);

const DISK_HANGS: &str =
    "the node's files cannot be read, because this machine's disk does not answer";

/// Check this machine's chat for common mistakes, and say how to fix them
///
/// It checks ports, secret, clocks, disks, versions, access, the last backup, the public address, its certificate, and
/// a proxy's WebSocket and upload size. It changes nothing. The exit code is 1 if it finds a problem; warnings leave it 0.
#[derive(Debug, Args)]
pub(crate) struct DoctorArgs {
    /// Check the web app at this address [default: the bridge's --public-url or --https]
    #[arg(long, value_name = "URL")]
    pub public_url: Option<PublicUrl>,
    /// For https, trust only this certificate authority
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Only send a test e-mail to this address, and show the mail server's answer
    #[arg(long, value_name = "ADDRESS")]
    pub mail: Option<String>,
    /// The data folder of a node that runs here [default: the node that started last]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub common: Common,
}

pub(super) async fn run(args: &DoctorArgs) -> Result<(), ExitError> {
    if let Some(to) = &args.mail {
        return send_test_mail(args, to).await;
    }
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let node = match ask_node(args.data.clone()).await {
        Err(ExitError::Failed(reason)) => Err(reason),
        node => Ok(node?),
    };
    let checkup = node.as_ref().ok().map(|(_, checkup)| checkup);
    let announced = checkup.and_then(|checkup| checkup.public_url.as_ref()?.parse().ok());
    let url = args.public_url.clone().or(announced);
    let names = async {
        match &url {
            Some(url) => names::check(url, checkup, now).await,
            None => names::Names::default(),
        }
    };
    let (mut all, names) = tokio::join!(check_node(&node, url.as_ref(), now), names);
    all.extend(names.findings);
    if let Some(checkup) = checkup {
        let is_trial = url.as_ref().is_none_or(PublicUrl::is_local);
        all.extend(survival::check(
            checkup,
            &names.reached_hosts,
            is_trial,
            &all,
        ));
    }
    let mut findings = Vec::new();
    for finding in all {
        if !findings.contains(&finding) {
            findings.push(finding);
        }
    }
    findings.sort_by_key(|finding| finding.topic);
    print_output(&if args.json {
        report::as_json(&findings)
    } else {
        report::as_text(&findings, &how_to_run::chat_command())
    })?;
    if findings.iter().any(|one| one.level == Level::Problem) {
        Err(ExitError::Quietly)
    } else {
        Ok(())
    }
}

async fn send_test_mail(args: &DoctorArgs, to: &str) -> Result<(), ExitError> {
    let mut node = ControlClient::connect(args.data.as_ref()).await?;
    let request = request::TestMail { to: to.to_owned() };
    let answer = node.control(request).await?;
    let line = if args.json {
        serde_json::to_string(&ControlAnswer::from(answer)).map_err(failure)?
    } else {
        format!(
            "the mail server has taken a mail to {to}; see whether it arrives, also among the spam"
        )
    };
    print_lines(&[line])
}

async fn check_node(
    node: &Result<(PathBuf, Checkup), String>,
    url: Option<&PublicUrl>,
    now: Ts,
) -> Vec<Finding> {
    let (data, checkup) = match node {
        Ok((data, checkup)) => (data.clone(), checkup),
        Err(reason) => return vec![without_node(reason).await],
    };
    let files = read_disk(move || machine::check(&data, now));
    let (ports, files, entrances) =
        tokio::join!(ports::check(checkup), files, entrances::check(checkup, url));
    let hangs = || {
        vec![Finding::problem(
            Topic::Disk,
            DISK_HANGS,
            "dmesg | tail     # shows errors of the disk",
        )]
    };
    let mut findings = [
        ports,
        cluster::check(checkup, url, now),
        files.unwrap_or_else(hangs),
        entrances,
    ]
    .concat();
    let is_empty_here =
        |alarm: &Alarm| alarm.kind == AlarmKind::DataMissing && alarm.node == checkup.stats.node;
    if checkup.health.alarms.iter().any(is_empty_here) {
        // These would describe the empty folder, and not the chat.
        findings.retain(|finding| !matches!(finding.topic, Topic::Access | Topic::Backup));
    }
    findings
}

/// `reason` says why the node has not answered.
async fn without_node(reason: &str) -> Finding {
    if let Some(sentence) = too_old_sentence(reason) {
        return Finding::problem(Topic::Versions, sentence, UPGRADE_ALL_AT_ONCE);
    }
    let restart = "systemctl restart chat-node     # without a package: chat up";
    let log = "journalctl -u chat-node -n 20     # shows its log";
    let failure = read_disk(|| {
        local_nodes::node_data(None)
            .err()
            .and(stopped_node::last_failure())
    });
    match failure.await.flatten() {
        Some(StartFailure { at, reason }) => {
            let text = format!(
                "the node's last start, at {}, has failed: {reason}",
                local_time(at)
            );
            Finding::problem(
                Topic::Node,
                text,
                format!("{log}\nfix the cause, and then run\n{restart}"),
            )
        }
        None => Finding::problem(Topic::Node, reason, format!("{log}\n{restart}")),
    }
}

/// Returns `None` if the disk hangs. The reading thread then stays behind until the program exits.
async fn read_disk<T: Send + 'static>(read: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    timeout(DISK_WAIT, tokio::task::spawn_blocking(read))
        .await
        .ok()?
        .ok()
}

/// Returns the data folder of this machine's node, and what the node says.
async fn ask_node(data: Option<PathBuf>) -> Result<(PathBuf, Checkup), ExitError> {
    let runtime = tokio::runtime::Handle::current();
    let found = read_disk(move || {
        let data = operator_folder(data.as_ref())?;
        let node = runtime.block_on(ControlClient::connect(Some(&data)));
        node.map(|node| (data, node))
    });
    let (data, mut node) = found.await.ok_or_else(|| failure(DISK_HANGS))??;
    let checkup = timeout(NODE_WAIT.get(), node.checkup())
        .await
        .map_err(|_| failure(no_answer(NODE_WAIT.get())))??;
    Ok((data, checkup))
}
