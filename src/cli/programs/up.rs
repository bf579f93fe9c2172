//! `chat up`: runs nodes and a web bridge in one process, and prints how to connect.

use chat_common::output::Stream;
use chat_node::{Config, Features, SharedTeam};

use super::bridge_setup::{BridgeSetup, entrance_addresses};
use super::start_text::Started;
use super::{earlier_chat, node, tls};
use crate::cli::args::{FileOptions, Up};
use crate::cli::process::exit_error::ExitError;
use crate::cli::process::how_to_run::chat_command;
use crate::cli::process::port_check::{self, PortRequest};
use crate::cli::process::ready_notice::{ReadyNotifier, ServingInfo};
use crate::cli::process::stop_signal;
use crate::cli::settings::secret;

fn features(options: &FileOptions, configs: &[Config]) -> Features {
    Features {
        files: options.up.settings(None),
        notify: options.up_notify.options(),
        health: options.up_health.options(),
        team: options.up_team.team.clone(),
        password_min: options.up_team.password_min,
        earlier_chat: earlier_chat::find(&options.up_health, configs),
        ..Features::default()
    }
}

pub(crate) async fn run(
    args: &Up,
    newer: &FileOptions,
    ready: ReadyNotifier,
) -> Result<(), ExitError> {
    let mut secret = secret::find(None, None)?;
    if let Some(file) = &newer.up_secret.former_secret_file {
        secret = secret.replacing(secret::find(Some(file), None)?);
    }
    let setup = BridgeSetup::check(
        args.web,
        &args.reached,
        &args.https,
        &newer.up_bridge,
        &secret,
    )?;
    let configs = node::configs_for_ports(&args.ports, args.data.as_deref(), &secret)?;
    let has_bridge = !args.no_web;
    let mut wanted: Vec<PortRequest> = configs
        .iter()
        .map(|config| node::client_port_request(config, "--ports"))
        .collect();
    if has_bridge {
        wanted.extend(setup.port_requests("--web"));
    }
    port_check::check_distinct(&wanted)?;
    if args.check_config {
        return crate::cli::report_valid_config();
    }
    port_check::check_free(&wanted).await?;
    let stop = stop_signal::stop_signal()?;
    tls::reload_on_hangup(setup.tls.as_ref(), &stop)?;

    let features = features(newer, &configs);
    let nodes = node::start_nodes(configs, &[], features, &newer.source).await?;
    let addresses = nodes.iter().map(|node| node.listen.to_string()).collect();
    let is_public = has_bridge && setup.is_public();
    for node in &nodes {
        match is_public {
            true => node.shared().set_reachable(),
            false => node.shared().set_trial_command(chat_command()),
        }
    }
    let (public_url, has_https) = (setup.reached.public_url.clone(), setup.tls.is_some());
    let bridge = match has_bridge {
        true => match setup.start(addresses, None, secret).await {
            Ok(bridge) => Some(bridge),
            Err(error) => {
                node::stop_all(nodes).await;
                return Err(error);
            }
        },
        false => None,
    };
    let started = Started {
        nodes: &nodes,
        bridge: bridge.as_ref(),
        public_url,
        has_https,
        is_public,
    };
    let access = started.access(newer.up_team.team.as_deref());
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
    stop.run_until_cancelled(node::protect_data(&newer.up_health, &nodes))
        .await;
    stop.cancelled().await;
    if let Some(bridge) = bridge {
        bridge.stop().await;
    }
    node::stop_all(nodes).await;
    Ok(())
}
