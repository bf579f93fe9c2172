//! The queue of the packets that this node sends to other nodes. Callers never wait: a packet that does not fit, or
//! that finds no connection, is dropped. The receivers notice the loss, and ask again.

use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::peer::PeerFrame;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use super::broker::Broker;
use super::{packet, subjects};
use crate::cluster::replication::LinkId;

/// Maximum packets in the queue.
const PACKETS_MAX: usize = 4096;

/// Maximum bytes in the queue: two packets of the greatest size.
const BYTES_MAX: usize = 128 * 1024 * 1024;

pub struct PacketOutbox {
    id: LinkId,
    name: String,
    queue: mpsc::Sender<QueuedPacket>,
    space: Arc<Semaphore>,
    /// The numbers of the last broadcast packet and of the last direct one.
    last_broadcast: Mutex<u64>,
    last_direct: Mutex<u64>,
}

pub struct QueuedPacket {
    subject: String,
    fragments: Vec<Vec<u8>>,
    _space: OwnedSemaphorePermit,
}

impl PacketOutbox {
    /// Creates the queue of the node with this id and name. Pass its other end to [`publish_all`].
    pub fn new(id: LinkId, name: &str) -> (PacketOutbox, mpsc::Receiver<QueuedPacket>) {
        let (queue, packets) = mpsc::channel(PACKETS_MAX);
        let outbox = PacketOutbox {
            id,
            name: name.to_owned(),
            queue,
            space: Arc::new(Semaphore::new(BYTES_MAX)),
            last_broadcast: Mutex::default(),
            last_direct: Mutex::default(),
        };
        (outbox, packets)
    }

    pub fn broadcast(&self, frames: &[PeerFrame]) {
        let subject = subjects::broadcast(&self.name);
        self.enqueue(subject, &self.last_broadcast, frames);
    }

    pub fn send(&self, to: LinkId, frames: &[PeerFrame]) {
        let subject = subjects::direct(to, &self.name);
        self.enqueue(subject, &self.last_direct, frames);
    }

    /// Sends a packet that is encoded already.
    pub fn send_encoded(&self, to: LinkId, packet: &[u8]) {
        let subject = subjects::direct(to, &self.name);
        self.enqueue_packet(subject, &self.last_direct, packet);
    }

    pub fn last_broadcast(&self) -> u64 {
        *lock(&self.last_broadcast)
    }

    /// Leaves out a number, so that all other nodes ask this one to introduce itself again.
    pub fn renew_links(&self) {
        *lock(&self.last_broadcast) += 1;
    }

    /// Returns whether all packets have been passed to the connection.
    pub fn is_empty(&self) -> bool {
        self.space.available_permits() == BYTES_MAX
    }

    fn enqueue(&self, subject: String, last_number: &Mutex<u64>, frames: &[PeerFrame]) {
        let packet = match packet::encode_frames(frames) {
            Ok(packet) => packet,
            Err(error) => return tracing::error!(%error, "a frame for other nodes was left out"),
        };
        self.enqueue_packet(subject, last_number, &packet);
    }

    fn enqueue_packet(&self, subject: String, last_number: &Mutex<u64>, packet: &[u8]) {
        // The lock is held until the packet is queued, so that packets leave in the order of their numbers.
        let mut number = lock(last_number);
        *number += 1;
        if let Ok(space) = Arc::clone(&self.space).try_acquire_many_owned(packet.len() as u32) {
            let _ = self.queue.try_send(QueuedPacket {
                subject,
                fragments: packet::split(self.id, *number, packet),
                _space: space,
            });
        }
    }
}

/// Publishes the queued packets in order.
pub async fn publish_all(broker: Broker, mut packets: mpsc::Receiver<QueuedPacket>) {
    while let Some(packet) = packets.recv().await {
        for fragment in &packet.fragments {
            broker.publish(packet.subject.clone(), fragment).await;
        }
    }
}
