//! The messages that a node has stored, but may not have passed on because it is cut off. The client sends them again
//! at the next node. They keep their nonces, so everybody sees them once.

use std::collections::VecDeque;

use chat_protocol::health::Fitness;
use chat_protocol::server::{MessageUpdate, Sent};
use chat_protocol::{ClientFrame, MessageId, Nonce};

use super::Machine;

/// A node that is still fit this many milliseconds after it has stored a message was not cut off at that time.
pub(super) const DOUBT_MS: u64 = 30_000;

/// Older messages arrive when their node reaches the others again.
const KEPT_MAX: usize = 100;

#[derive(Debug, Default)]
pub(super) struct Unreplicated {
    /// The node of the last session.
    node: String,
    messages: VecDeque<Kept>,
}

#[derive(Debug)]
struct Kept {
    id: MessageId,
    nonce: Nonce,
    frame: ClientFrame,
    /// `None` while the node is unfit or lost.
    until_ms: Option<u64>,
}

impl Machine {
    pub(super) fn keep_if_unreplicated(&mut self, sent: &Sent, frame: Option<ClientFrame>) {
        let is_in_doubt = sent.copies < 2 || self.is_cut_off();
        let messages = &mut self.unreplicated.messages;
        messages.extend(frame.filter(|_| is_in_doubt).map(|frame| Kept {
            id: sent.id.clone(),
            nonce: sent.nonce.clone(),
            frame,
            until_ms: Some(self.now.ms + DOUBT_MS),
        }));
        messages.drain(..messages.len().saturating_sub(KEPT_MAX));
        self.review_unreplicated();
    }

    pub(super) fn review_unreplicated(&mut self) {
        let now_ms = self.now.ms;
        let is_fit = self.server.fitness == Fitness::Fit;
        self.unreplicated.messages.retain_mut(|kept| {
            let until_ms = kept.until_ms.unwrap_or(now_ms + DOUBT_MS);
            kept.until_ms = is_fit.then_some(until_ms);
            now_ms < until_ms
        });
    }

    /// The time without a connection proves nothing about the node.
    pub(super) fn hold_unreplicated(&mut self) {
        self.review_unreplicated();
        self.unreplicated
            .messages
            .iter_mut()
            .for_each(|kept| kept.until_ms = None);
    }

    /// A text that the user has deleted or replaced must not be sent again.
    pub(super) fn forget_if_changed(&mut self, update: &MessageUpdate) {
        if update.deleted || update.text.is_some() {
            self.unreplicated
                .messages
                .retain(|kept| kept.id != update.id);
        }
    }

    /// Call this for each session. The messages of a previous user are dropped.
    pub(super) fn resend_unreplicated(&mut self, node: &str) {
        self.review_unreplicated();
        if std::mem::replace(&mut self.unreplicated.node, node.to_owned()) != node {
            let messages = self.unreplicated.messages.drain(..).rev();
            for kept in messages.filter(|kept| Some(kept.id.uid()) == self.uid) {
                self.outbox.push_front(kept.nonce, kept.frame);
            }
        }
    }

    fn is_cut_off(&self) -> bool {
        matches!(self.server.fitness, Fitness::Isolated | Fitness::Minority)
    }
}
