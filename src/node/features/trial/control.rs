//! Connects the nodes of a trial with the program that runs them, so that its owner can stop one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_common::timers::Timer;
use chat_protocol::requests::Trial;
use chat_protocol::{ErrorCode, FIRST_ROOM, MessageId, Refusal, RoomKey, RoomName};
use tokio::sync::watch;

use crate::accounts::ALARMS_APP;
use crate::features::team;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::shared::own_messages::{self, nonce_of};

/// Connects the nodes of a trial with the program that runs them.
pub struct TrialControl {
    /// Runs the program `chat`.
    command: String,
    nodes: Vec<String>,
    /// Set once any of the nodes has been reached from another machine.
    pub(super) is_reachable: AtomicBool,
    /// The name of the node that is stopped, or about to be.
    stopped: watch::Sender<Option<String>>,
}

impl TrialControl {
    pub const STOP_TIME: Timer = Timer("trial-stop", Duration::from_secs(30));

    pub fn new(command: String, nodes: Vec<String>) -> Arc<TrialControl> {
        Arc::new(TrialControl {
            command,
            nodes,
            is_reachable: AtomicBool::new(false),
            stopped: watch::Sender::new(None),
        })
    }

    pub fn attach(self: &Arc<Self>, node: &Shared) {
        node.trial().control.get_or_init(|| Arc::clone(self));
    }

    /// Returns false once the chat is invite-only, or other machines can reach it.
    pub fn is_running(node: &Shared) -> bool {
        trial_control(node).is_some()
    }

    /// Waits until a node is to be stopped, and returns its name.
    pub async fn wanted_stop(&self) -> String {
        let mut changes = self.stopped.subscribe();
        let name = changes.wait_for(Option::is_some).await;
        name.ok().and_then(|name| name.clone()).unwrap_or_default()
    }

    /// Lets a node that still runs tell the lobby.
    pub async fn announce_stop(survivor: &Shared, stopped: &str) {
        let seconds = Self::STOP_TIME.get().as_secs();
        let name = &survivor.config.name;
        let text = format!(
            "**{stopped} is stopped** for {seconds} seconds, and {name} has taken over. Keep writing: nothing gets lost. Next step: `/trial alert`"
        );
        announce(survivor, &text).await;
    }

    /// Lets the node that has started again tell the lobby, and allows the next stop.
    pub async fn announce_return(&self, node: &Shared) {
        node.up_to_date(Need::CaughtUp).await;
        self.stopped.send_replace(None);
        announce(
            node,
            &format!(
                "**{} is back,** and has fetched the messages that it missed.",
                node.config.name
            ),
        )
        .await;
    }

    pub(crate) fn request_stop(&self, name: String) -> Result<(), Refusal> {
        let why = if !self.nodes.contains(&name) {
            format!("the nodes of this trial are {}", self.nodes.join(", "))
        } else if self.nodes.len() < 2 {
            "this trial has only one node: start it with two --ports".to_owned()
        } else if self
            .stopped
            .send_if_modified(|stopped| stopped.is_none() && stopped.replace(name).is_none())
        {
            return Ok(());
        } else {
            "a node is stopped already: wait until it is back".to_owned()
        };
        Err(Refusal::new(ErrorCode::Forbidden, why))
    }
}

async fn announce(node: &Shared, text: &str) {
    if let Err(error) = post_in_lobby(node, text).await {
        tracing::warn!(%error, "cannot write in the lobby of the trial");
    }
}

pub(crate) fn trial_control(shared: &Shared) -> Option<&TrialControl> {
    let control = shared
        .trial()
        .control
        .get()
        .filter(|control| !control.is_reachable.load(Ordering::Relaxed))?;
    (shared.accounts.read(|accounts| accounts.access().is_open()) && !team::is_reachable(shared))
        .then_some(control)
}

pub(crate) fn trial_info(shared: &Shared) -> Option<Trial> {
    Some(Trial {
        command: trial_control(shared)?.command.clone(),
        node: shared.listen.to_string(),
    })
}

pub(super) async fn post_in_lobby(
    shared: &Shared,
    text: &str,
) -> Result<(RoomKey, MessageId), Refusal> {
    let lobby = RoomKey::Room(RoomName::parse(FIRST_ROOM)?);
    let nonce = nonce_of(&format!("trial {}", shared.now().0));
    own_messages::post_own_message(shared, lobby.clone(), nonce.clone(), text).await?;
    Ok((lobby, MessageId::new(&ALARMS_APP, &nonce)))
}
