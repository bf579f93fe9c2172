//! `chat up`: runs nodes and a web bridge in one process, and prints how to connect.

pub(crate) mod options;
mod start_text;
mod trial;

use chat_common::output::Stream;
use chat_common::timers::Timers;
use chat_node::{Config, Node, TrialControl, Tuning};
use chat_protocol::bridge::handshake::Exposure;

use self::options::Up;
use self::start_text::Started;
use self::trial::Trial;
use super::node::{self, earlier_chat};
use super::web::bridge_setup::{BridgeSetup, entrance_addresses};
use super::web::tls;
use crate::cli::process::exit_error::ExitError;
use crate::cli::process::how_to_run::chat_command;
use crate::cli::process::port_check::{self, PortRequest};
use crate::cli::process::ready_notice::{ReadyNotifier, ServingInfo};
use crate::cli::process::stop_signal;
use crate::cli::settings::secret;

fn tuning(args: &Up, configs: &[Config], is_public: bool) -> Tuning {
    let timers = args.notify.set_timers(Timers::default());
    Tuning {
        files: args.files.settings(None),
        notify: args.notify.options(),
        health: args.health.options(),
        team: args.team.team.clone(),
        exposure: Some(Exposure {
            is_public,
            stays_open: args.team.open,
        }),
        password_min: args.team.password_min,
        earlier_chat: earlier_chat::find(&args.health, configs),
        timers: args.health.set_timers(timers),
        ..Tuning::default()
    }
}

fn port_requests(configs: &[Config], bridge: Option<&BridgeSetup>) -> Vec<PortRequest> {
    let of_nodes = configs
        .iter()
        .map(|config| node::client_port_request(config, "--ports"));
    of_nodes
        .chain(
            bridge
                .into_iter()
                .flat_map(|bridge| bridge.port_requests("--web")),
        )
        .collect()
}

pub(crate) async fn run(args: &Up, ready: ReadyNotifier) -> Result<(), ExitError> {
    let mut secret = secret::find(None, None)?;
    if let Some(file) = &args.former_secret_file {
        secret = secret.replacing(secret::read_former(file)?);
    }
    let setup = BridgeSetup::check(
        args.web,
        &args.reached,
        &args.https,
        &args.bridge,
        args.team.open,
        &secret,
    )?;
    let configs = node::configs_for_ports(&args.ports, args.data.as_deref(), &secret)?;
    let has_bridge = !args.no_web;
    let wanted = port_requests(&configs, has_bridge.then_some(&setup));
    port_check::check_distinct(&wanted)?;
    if args.check_config {
        return crate::cli::report_valid_config();
    }
    port_check::check_free(&wanted).await?;
    let stop = stop_signal::stop_signal()?;
    tls::reload_on_hangup(setup.tls.as_ref(), &stop)?;

    let is_public = has_bridge && setup.is_public();
    let tuning = tuning(args, &configs, is_public);
    let mut nodes = node::start_nodes(configs, &[], &tuning, &args.source).await?;
    let control = TrialControl::new(
        chat_command(),
        nodes.iter().map(|node| node.name.clone()).collect(),
    );
    let addresses = nodes.iter().map(|node| node.listen.to_string()).collect();
    if !is_public && tuning.team.is_none() {
        nodes.iter().for_each(|node| control.attach(node.shared()));
    }
    let public_url = setup.reached.public_url.clone();
    let has_https = setup.tls.is_some();
    let bridge = if has_bridge {
        match setup.start(addresses, None, secret).await {
            Ok(bridge) => Some(bridge),
            Err(error) => {
                node::stop_all(nodes).await;
                return Err(error);
            }
        }
    } else {
        None
    };
    let started = Started {
        nodes: &nodes,
        bridge: bridge.as_ref(),
        public_url,
        has_https,
    };
    let access = started.access(&args.team);
    let access = stop.run_until_cancelled(access).await.unwrap_or_default();
    let text = started.connection_guide() + &access + &started.forgotten_https();
    Stream::Stdout.print(&text);
    ready.notify(&ServingInfo {
        program: "chat",
        nodes: node::serving_nodes(&nodes),
        web: bridge.as_ref().map(|bridge| bridge.address),
        metrics: None,
        entrances: bridge.iter().flat_map(entrance_addresses).collect(),
    })?;
    super::warn_if_unoptimised();
    let trial = Trial {
        control,
        source: &args.source,
        stop: &stop,
    };
    let outcome = serve(&mut nodes, args, &trial).await;
    if let Some(bridge) = bridge {
        bridge.stop().await;
    }
    node::stop_all(nodes).await;
    outcome
}

/// Returns when the program is to stop, or if a node of a trial cannot start again.
async fn serve(nodes: &mut Vec<Node>, args: &Up, trial: &Trial<'_>) -> Result<(), ExitError> {
    loop {
        let protecting = async {
            node::protect_data(&args.health, nodes).await;
            std::future::pending().await
        };
        let name: String = tokio::select! {
            biased;
            () = trial.stop.cancelled() => return Ok(()),
            name = trial.control.wanted_stop() => name,
            never = protecting => never,
        };
        trial.interrupt(nodes, &name).await?;
    }
}
