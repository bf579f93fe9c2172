//! `chat-web`: runs the web bridge between browsers and nodes, but no node.

pub(super) mod bridge_setup;
mod entrances;
pub(crate) mod options;
pub(super) mod tls;

use chat_common::dial::is_loopback;
use tokio::sync::watch;

use self::bridge_setup::{BridgeSetup, entrance_addresses};
use self::options::Web;
use super::access_notice;
use crate::cli::connection::node_choice;
use crate::cli::process::exit_error::ExitError;
use crate::cli::process::ready_notice::{ReadyNotifier, ServingInfo};
use crate::cli::process::{port_check, stop_signal};
use crate::cli::saved_chats::known_nodes;
use crate::cli::settings::secret;

pub(crate) async fn run(args: &Web, ready: ReadyNotifier) -> Result<(), ExitError> {
    let (nodes, others) = node_choice::bridge_nodes(&args.node);
    let far = args.node.iter().find(|address| !is_loopback(address));
    let far = far.map(|address| format!("--node {address}"));
    let secret = secret::find(args.secret_file.as_deref(), far.as_deref())?;
    let setup = BridgeSetup::check(
        args.listen,
        &args.reached,
        &args.https,
        &args.bridge,
        args.open,
        &secret,
    )?;
    let wanted = setup.port_requests("--listen");
    port_check::check_distinct(&wanted)?;
    if args.check_config {
        return crate::cli::report_valid_config();
    }
    port_check::check_free(&wanted).await?;
    let stop = stop_signal::stop_signal()?;
    tls::reload_on_hangup(setup.tls.as_ref(), &stop)?;
    let warning = access_notice::at_bridge(args.open, nodes.clone());
    let bridge = setup.start(nodes, Some(others), secret).await?;
    ready.notify(&ServingInfo {
        program: "chat-web",
        nodes: Vec::new(),
        web: Some(bridge.address),
        metrics: None,
        entrances: entrance_addresses(&bridge),
    })?;
    super::warn_if_unoptimised();
    tokio::select! {
        () = stop.cancelled() => {}
        _ = futures_util::future::join(warning, save_cluster_nodes(bridge.cluster())) => {}
    }
    bridge.stop().await;
    Ok(())
}

/// Saves the cluster's nodes for later starts whenever they change. Never returns.
async fn save_cluster_nodes(mut cluster: watch::Receiver<Vec<String>>) {
    while cluster.changed().await.is_ok() {
        let nodes = cluster.borrow_and_update().clone();
        known_nodes::save_nodes(&nodes);
    }
    std::future::pending().await
}
