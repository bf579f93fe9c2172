//! `chat doctor`: checks a chat for what operators get wrong, and says what to type. It changes nothing.
//!
//! `cluster` shows the alarms and figures of the nodes, `ports` dials them, `machine` reads this machine's files, `page` uses
//! the public address as a browser would, and `entrances` tries SSH and IRC. Each returns the findings that `report` prints.

mod cluster;
mod entrances;
mod machine;
mod page;
mod ports;
mod report;

use std::path::PathBuf;

use chat_protocol::Ts;
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{Alarm, RecentLoad, released};

use self::report::{Finding, Level, Topic};
use super::admin::control_client::ControlClient;
use super::args::DoctorArgs;
use super::discovery::local_nodes;
use super::process::exit_error::{ExitError, print_output};
use super::process::how_to_run;

const DAY_US: i64 = 24 * 60 * 60 * 1_000_000;

pub(super) async fn run(args: &DoctorArgs) -> Result<(), ExitError> {
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let node = ask_node(args.shell.data.as_ref(), now).await;
    let checkup = node.as_ref().ok().map(|(_, checkup)| checkup);
    let announced = checkup.and_then(|checkup| checkup.public_url.as_ref()?.parse().ok());
    let url = args.public_url.clone().or(announced);
    let mut findings = match &node {
        Ok((data, checkup)) => [
            ports::check(checkup).await,
            cluster::check(checkup, url.as_ref(), now),
            machine::check(data, now),
            entrances::check(checkup, url.as_ref()).await,
        ]
        .concat(),
        Err(ExitError::Failed(reason)) => {
            let fix = "systemctl restart chat-node     # without a package: chat up";
            vec![Finding::problem(Topic::Node, reason, fix)]
        }
        Err(_) => return node.map(drop),
    };
    if let Some(url) = &url {
        findings.extend(page::check(url, checkup, now).await);
    }
    findings.sort_by_key(|finding| finding.topic);
    findings.dedup();
    print_output(&match args.shell.json {
        true => report::as_json(&findings),
        false => report::as_text(&findings, &how_to_run::chat_command()),
    })?;
    match findings.iter().any(|one| one.level == Level::Problem) {
        true => Err(ExitError::Quietly),
        false => Ok(()),
    }
}

/// Returns the data folder of this machine's node, and what the node says.
async fn ask_node(data: Option<&PathBuf>, now: Ts) -> Result<(PathBuf, Checkup), ExitError> {
    let data = local_nodes::node_data(data)?;
    let mut checkup = ControlClient::connect(Some(&data)).await?.checkup().await?;
    let stats = &checkup.stats;
    (checkup.health).get_or_insert_with(|| released::health(stats, |_| RecentLoad::default(), now));
    Ok((data, checkup))
}

/// Returns the alarms as the node has judged them.
fn alarms(checkup: &Checkup) -> &[Alarm] {
    checkup.health.as_ref().map_or(&[], |health| &health.alarms)
}
