//! A relay between one node and its NATS server, with which a test cuts the node off.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use chat_node::cluster::nats::NatsServer;

use super::documented_config::server_url;
use crate::support::relay::{Fault, Relay};

pub struct NatsRelay {
    relay: Relay,
    dropped: Arc<Mutex<Dropped>>,
}

/// The messages that do not reach the node.
#[derive(Default)]
struct Dropped {
    senders: BTreeSet<String>,
    subject_prefix: Option<&'static str>,
}

impl NatsRelay {
    pub async fn start(server: SocketAddr) -> NatsRelay {
        let relay = Relay::start(server).await;
        let dropped = Arc::new(Mutex::new(Dropped::default()));
        let shared = Arc::clone(&dropped);
        relay.set_filter(Arc::new(move |bytes: &mut Vec<u8>| {
            shared.lock().unwrap().filter(bytes)
        }));
        NatsRelay { relay, dropped }
    }

    /// Returns the relay's address, as the node's only NATS server.
    pub fn server(&self) -> NatsServer {
        server_url(self.relay.address).parse().unwrap()
    }

    pub fn isolate(&self) {
        self.relay.set_fault(Fault::Silent);
    }

    pub fn drop_messages_of(&self, node: &str) {
        self.dropped.lock().unwrap().senders.insert(node.to_owned());
    }

    pub fn drop_subjects(&self, prefix: &'static str) {
        self.dropped.lock().unwrap().subject_prefix = Some(prefix);
    }

    pub fn heal(&self) {
        *self.dropped.lock().unwrap() = Dropped::default();
        self.relay.heal();
    }
}

impl Dropped {
    /// Removes the complete operations of the NATS protocol from the front of `bytes`, and returns those that pass.
    fn filter(&self, bytes: &mut Vec<u8>) -> Vec<u8> {
        let mut passing = Vec::new();
        while let Some(line_end) = bytes.iter().position(|byte| *byte == b'\n') {
            let line = String::from_utf8_lossy(&bytes[..line_end]).into_owned();
            let words: Vec<&str> = line.split_whitespace().collect();
            let mut end = line_end + 1;
            let mut passes = true;
            if let ["MSG" | "HMSG", subject, .., size] = words[..] {
                end += size.parse::<usize>().unwrap() + "\r\n".len();
                passes = !self.contains(subject);
            }
            if bytes.len() < end {
                break;
            }
            if passes {
                passing.extend_from_slice(&bytes[..end]);
            }
            bytes.drain(..end);
        }
        passing
    }

    fn contains(&self, subject: &str) -> bool {
        // A subject ends with the name of its sender, or of the sender's log.
        let last = subject.rsplit('.').next().unwrap();
        let sender = last.split('-').next().unwrap();
        self.senders.contains(sender)
            || self
                .subject_prefix
                .is_some_and(|prefix| subject.starts_with(prefix))
    }
}
