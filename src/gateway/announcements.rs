//! Tells the linked node about the web bridge itself: when its certificate expires, the web app's public URL, and its other
//! ports.

use std::sync::Arc;

use chat_protocol::bridge::ToNode;
use chat_protocol::bridge::entrances::{EntranceFigures, write_entrances};
use chat_protocol::public_url::PublicUrl;
use tokio::sync::watch;

use super::entrance::OpenPorts;
use super::{Certificate, Gateway};

/// Tracks what the web bridge has to tell the linked node.
pub struct Announcements {
    certificate: Option<Arc<dyn Certificate>>,
    /// The expiry time that the web bridge last sent to the node, in seconds since the epoch.
    told_expiry: Option<i64>,
    /// The receiver's `has_changed` stays true until the web bridge has sent the URL to the node.
    public_url: watch::Receiver<Option<PublicUrl>>,
    /// The ports for SSH and IRC.
    ports: Arc<OpenPorts>,
    told_ports: Vec<EntranceFigures>,
}

impl Announcements {
    /// Creates the announcements for a new link.
    pub fn new(gateway: &Gateway) -> Announcements {
        let mut public_url = gateway.public_url.subscribe();
        public_url.mark_changed();
        Announcements {
            certificate: gateway.certificate.clone(),
            told_expiry: None,
            public_url,
            ports: Arc::clone(&gateway.ports),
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
        if self.public_url.has_changed().unwrap_or(false)
            && let Some(url) = &*self.public_url.borrow_and_update()
        {
            let url = &url.to_string();
            ToNode::PublicUrl { number: 1, url }.write(&mut lines);
        }
        let ports = self.ports.figures();
        if ports != self.told_ports {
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

    #[test]
    fn each_node_hears_each_address_once() {
        let gateway = Gateway::new(Nodes::new(&[], Vec::new()));
        let mut to_first = Announcements::new(&gateway);
        assert!(to_first.take_lines().is_empty());
        let announce = |url: &str| gateway.public_url.send_replace(Some(url.parse().unwrap()));
        announce("https://chat.example");
        assert_eq!(to_first.take_lines(), b"u1 https://chat.example/\n");
        assert!(to_first.take_lines().is_empty());

        // The web bridge moves to another node, which does not know the public URL yet.
        let mut to_next = Announcements::new(&gateway);
        assert_eq!(to_next.take_lines(), b"u1 https://chat.example/\n");
    }
}
