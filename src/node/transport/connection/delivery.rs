//! Delivers responses and the rooms' frames to the client.

use chat_protocol::requests::on_demand::is_presence_of_crowd;
use futures_util::FutureExt;
use tokio::time::Instant;

use super::{Connection, ConnectionPhase, OUTPUT_BYTES_HIGH};
use crate::features::sign_in;
use crate::hub::{ChannelKey, Drained, RingLine};
use crate::session::{Answer, Effect};
use crate::transport::output::Output;
use crate::transport::replay::{LogReplay, ReplayPage};

impl Connection {
    /// Writes the rooms' pending frames while the output buffer has space. A slow connection may miss frames, because a
    /// room's ring buffer keeps only the newest ones. This function then starts to read the missed events from the
    /// store.
    pub(super) fn fill_output(&mut self) -> Drained {
        if !matches!(
            self.phase,
            ConnectionPhase::Open | ConnectionPhase::Finishing { .. }
        ) {
            return Drained::Empty;
        }
        if !self.has_capacity() {
            return Drained::Full;
        }
        let budget = OUTPUT_BYTES_HIGH - self.output.len();
        let output = self.output.buffer();
        let session = &self.session;
        let start = output.len();
        let mut lines = 0;
        let mut newest = None;
        let drained = self.subscriptions.drain(budget, |_, line| {
            let except = line.except.as_ref();
            if except.is_some_and(|except| session.is_except(except)) {
                return;
            }
            if line.place.is_none() && is_presence_of_crowd(&line.bytes) && session.watches_people()
            {
                return;
            }
            lines += 1;
            newest = line.received_at.or(newest);
            output.extend_from_slice(&line.bytes);
        });
        self.mode.convert_lines(output, start, &self.shared);
        self.shared.metrics.deliveries.inc_by(lines);
        self.newest_received_at = newest.or(self.newest_received_at);
        if self.replay.is_none()
            && let Some(slot) = self.subscriptions.next_behind()
        {
            self.replay = LogReplay::start(&self.shared, &self.subscriptions, slot);
        }
        drained
    }

    pub(super) fn flush(&mut self) {
        if self.phase == ConnectionPhase::ClientGone || self.output.write(&mut self.socket).is_err()
        {
            self.mark_disconnected();
        }
        // The latency of a write is the age of the newest event among the written frames.
        if self.output.is_empty()
            && let Some(received_at) = self.newest_received_at.take()
            && self.shared.metrics.is_write_measured()
        {
            self.shared.metrics.delivery.record(received_at.elapsed());
        }
    }

    /// Marks the client as gone, because the socket is dead, and drops the output.
    pub(super) fn mark_disconnected(&mut self) {
        self.phase = match self.phase {
            ConnectionPhase::Open
            | ConnectionPhase::Finishing { stopping: false }
            | ConnectionPhase::ClientGone => ConnectionPhase::ClientGone,
            ConnectionPhase::Finishing { stopping: true }
            | ConnectionPhase::Handover(_)
            | ConnectionPhase::Closing
            | ConnectionPhase::Broken => ConnectionPhase::Broken,
        };
        self.output = Output::default();
    }

    /// Writes a response, and the following responses that are ready, so that one system call sends
    /// them all.
    pub(super) fn send_ready_responses(&mut self, first: Answer) {
        self.pong_at = None;
        self.send_response(first);
        while self.has_capacity()
            && self.phase != ConnectionPhase::Closing
            && let Some(answer) = self.responses.next().now_or_never()
        {
            self.send_response(answer);
        }
    }

    pub(super) fn send_response(&mut self, answer: Answer) {
        let answer = self.session.check_entry(answer);
        for effect in &answer.effects {
            if let Effect::Enter(entry) = effect {
                self.drain_channel(&entry.channel.key);
            }
        }
        for frame in &answer.frames {
            self.mode.write_frame(frame, self.output.buffer());
        }
        for effect in answer.effects {
            self.apply_effect(effect);
        }
    }

    /// Writes a room's pending frames when the client joins the same room a second time. These frames are older than
    /// the response to the second `join`, so the client must get them first.
    fn drain_channel(&mut self, key: &ChannelKey) {
        let output = self.output.buffer();
        let session = &self.session;
        let start = output.len();
        self.subscriptions.drain_channel(key, |line| {
            let except = line.except.as_ref();
            if !except.is_some_and(|except| session.is_except(except)) {
                output.extend_from_slice(&line.bytes);
            }
        });
        self.mode.convert_lines(output, start, &self.shared);
    }

    fn apply_effect(&mut self, effect: Effect) {
        match effect {
            Effect::Enter(entry) => {
                self.subscriptions.enter(entry);
            }
            Effect::Leave(key) => {
                let left = self.subscriptions.leave(&key);
                self.replay
                    .take_if(|replaying| left == Some(replaying.slot()));
            }
            Effect::Every(every) => {
                self.repeated_stats = every.map(|every| {
                    let first = Instant::now() + every.interval;
                    (every, first)
                });
            }
            Effect::SignIn(sign_in) => {
                let answer = sign_in::sign_in(&mut self.session, *sign_in);
                self.send_response(answer);
            }
            Effect::Close => self.phase = ConnectionPhase::Closing,
        }
    }

    /// Writes a page of missed events, which the connection has read from the store after falling behind.
    pub(super) fn send_page(&mut self, page: ReplayPage) {
        let Some(slot) = self.replay.as_ref().map(LogReplay::slot) else {
            return;
        };
        let known = |line: &&RingLine| self.subscriptions.knows(slot, line);
        let output = self.output.buffer();
        let start = output.len();
        for line in page.lines.iter().filter(|line| !known(line)) {
            output.extend_from_slice(&line.bytes);
        }
        self.mode.convert_lines(output, start, &self.shared);
        let lines = page.lines.len() as u64;
        self.shared.metrics.deliveries.inc_by(lines);
        if let Some(cursor) = page.caught_up {
            self.replay = None;
            self.subscriptions.resume(slot, cursor);
        }
    }
}
