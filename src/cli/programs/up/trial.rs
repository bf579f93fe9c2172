//! Stops a node of a trial for a while, when its owner asks for that.

use std::sync::Arc;
use std::time::Duration;

use chat_node::config::PeerPort;
use chat_node::{Config, Node, TrialControl};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::cli::process::exit_error::ExitError;
use crate::cli::programs::node;
use crate::cli::settings::bundle::SettingsSource;

/// The node answers the request before it stops.
const ANSWER_TIME: Duration = Duration::from_millis(200);

pub(super) struct Trial<'a> {
    pub control: Arc<TrialControl>,
    pub source: &'a SettingsSource,
    pub stop: &'a CancellationToken,
}

impl Trial<'_> {
    /// Stops the node, and starts it again on the same ports. Returns early if the program is to stop.
    pub(super) async fn interrupt(
        &self,
        nodes: &mut Vec<Node>,
        name: &str,
    ) -> Result<(), ExitError> {
        let at = nodes
            .iter()
            .position(|node| node.name == name)
            .expect("the control knows only these nodes");
        sleep(ANSWER_TIME).await;
        let stopped = nodes.remove(at);
        let config = Config {
            listen: stopped.listen,
            peer: stopped.peer.map(|address| PeerPort {
                address,
                search: false,
            }),
            join: nodes
                .iter()
                .filter_map(|node| Some(node.peer?.to_string()))
                .collect(),
            ..stopped.shared().config.clone()
        };
        let tuning = stopped.shared().tuning.clone();
        node::stop_all(vec![stopped]).await;
        TrialControl::announce_stop(nodes[0].shared(), name).await;
        if self
            .stop
            .run_until_cancelled(sleep(TrialControl::STOP_TIME.get()))
            .await
            .is_none()
        {
            return Ok(());
        }
        let started = node::start_nodes(vec![config], &[], &tuning, self.source).await?;
        nodes.splice(at..at, started);
        self.control.attach(nodes[at].shared());
        self.stop
            .run_until_cancelled(self.control.announce_return(nodes[at].shared()))
            .await;
        Ok(())
    }
}
