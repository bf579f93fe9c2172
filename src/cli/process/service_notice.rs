//! Tells systemd when a service is ready and when it stops, as `Type=notify` in its unit demands. If systemd did not
//! start the program, these functions do nothing.

use sd_notify::NotifyState;

use super::ready_notice::ServingInfo;

/// Tells systemd that the program is ready. `systemctl status` shows the addresses.
pub(crate) fn ready(serving: &ServingInfo) {
    let nodes = serving
        .nodes
        .iter()
        .map(|node| format!("{} at {}", node.name, node.listen));
    let web = serving.web.map(|address| format!("browsers at {address}"));
    let addresses: Vec<String> = nodes.chain(web).collect();
    send(&[
        NotifyState::Ready,
        NotifyState::Status(&addresses.join(", ")),
    ]);
}

/// Reports that the program has begun to stop.
pub(crate) fn stopping() {
    send(&[NotifyState::Stopping]);
}

fn send(state: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(state) {
        tracing::warn!("cannot notify systemd of the state of this service: {error}");
    }
}
