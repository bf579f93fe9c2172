//! Tells the linked node about the web bridge itself: when its certificate expires, the web app's public URL, and its other
//! ports. Older nodes do not understand these announcements, so the web bridge sends only those that the node has asked for.

use std::sync::Arc;

use chat_protocol::bridge::entrances::{EntranceFigures, write_entrances};
use chat_protocol::bridge::{BridgeReady, ToNode};
use chat_protocol::public_url::PublicUrl;
use tokio::sync::watch;

use super::entrance::OpenPorts;
use super::{Certificate, Gateway};

/// Tracks what the web bridge has to tell the linked node.
pub struct Announcements {
    /// The web bridge's certificate, if the node accepts reports of its expiry.
    certificate: Option<Arc<dyn Certificate>>,
    /// The expiry time that the web bridge last sent to the node, in seconds since the epoch.
    told_expiry: Option<i64>,
    /// The web app's public URL, if the node has asked for it. The receiver's `has_changed` stays true until the web
    /// bridge has sent the URL to the node.
    public_url: Option<watch::Receiver<Option<PublicUrl>>>,
    /// The ports for SSH and IRC, if the node accepts reports of them.
    ports: Option<Arc<OpenPorts>>,
    told_ports: Vec<EntranceFigures>,
}

impl Announcements {
    /// Creates the announcements for a new link. `ready` is the node's last answer in the handshake, and tells which
    /// announcements the node understands.
    pub fn new(gateway: &Gateway, ready: &BridgeReady) -> Announcements {
        let public_url = ready.public_url.then(|| {
            let mut url = gateway.public_url.subscribe();
            url.mark_changed();
            url
        });
        Announcements {
            certificate: gateway.certificate.clone().filter(|_| ready.certificate),
            told_expiry: None,
            public_url,
            ports: ready
                .accepts_entrances()
                .then(|| Arc::clone(&gateway.ports)),
            told_ports: Vec::new(),
        }
    }

    /// Returns the announcements that have not been sent to the node yet, encoded for the link. After a renewal of the
    /// certificate, this includes the new expiry.
    pub fn take_lines(&mut self) -> Vec<u8> {
        let mut lines = Vec::new();
        if let Some(expires) = self.certificate.as_ref().map(|shown| shown.expires())
            && self.told_expiry.replace(expires) != Some(expires)
        {
            ToNode::Certificate { number: 1, expires }.write(&mut lines);
        }
        if let Some(url) = &mut self.public_url
            && url.has_changed().unwrap_or(false)
            && let Some(url) = &*url.borrow_and_update()
        {
            let url = &url.to_string();
            ToNode::PublicUrl { number: 1, url }.write(&mut lines);
        }
        if let Some(ports) = self.ports.as_ref().map(|ports| ports.figures())
            && ports != self.told_ports
        {
            write_entrances(&ports, &mut lines);
            self.told_ports = ports;
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nodes::Nodes;

    fn ready(line: &str) -> BridgeReady {
        serde_json::from_str(line).unwrap()
    }

    #[test]
    fn an_older_node_hears_nothing_and_a_newer_one_hears_each_address_once() {
        let gateway = Gateway::new(Nodes::new(&[], Vec::new()));
        let newer =
            ready(r#"{"type":"bridge_ready","node":"n1","mac":"00","public_url":true,"song":1}"#);
        let mut to_newer = Announcements::new(&gateway, &newer);
        assert!(to_newer.take_lines().is_empty());
        let announce = |url: &str| gateway.public_url.send_replace(Some(url.parse().unwrap()));
        announce("https://chat.example");
        assert_eq!(to_newer.take_lines(), b"u1 https://chat.example/\n");
        assert!(to_newer.take_lines().is_empty());

        // The web bridge moves to another node, which does not know the public URL yet.
        let mut to_next = Announcements::new(&gateway, &newer);
        assert_eq!(to_next.take_lines(), b"u1 https://chat.example/\n");
        let older = ready(r#"{"type":"bridge_ready","node":"n1","mac":"00"}"#);
        assert!(Announcements::new(&gateway, &older).take_lines().is_empty());
    }
}
