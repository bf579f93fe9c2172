//! The deadlines of a connection: for signing in with `user_join`, for repeated `stats` frames, for `keep_alive`, and for
//! pauses in text mode, the plain-text interface for people at `telnet`.
//!
//! A session's answers come in order, so a `ping` would wait behind a long count of unread messages. After
//! `keep_alive`, a node sends `pong` by itself while it works, and a bridge does so every two seconds.

use std::time::Duration;

use chat_protocol::requests::Lane;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use tokio::time::Instant;

use super::{Connection, ConnectionPhase, Mode};
use crate::dispatch;
use crate::features::status;
use crate::session::Answer;

/// How often a client that has sent `keep_alive` gets a `pong` while it waits for an answer. Clients allow three seconds
/// of silence. A write gets that help only if the client has asked for `fitness`: other clients notice a hung disk by
/// the silence.
const BUSY_PONG_EVERY: Duration = Duration::from_secs(1);

/// The time by which a client must have logged in with `user_join`.
pub(super) struct JoinDeadline {
    at: Instant,
    /// Whether the deadline was already extended for text mode, because a person needs more time to type.
    is_text: bool,
    /// The id and end time of the current pause. After refusing a name, text mode pauses before it reports the refusal.
    /// A line that arrives during the pause indicates a script, which sends its message right after the name.
    pause: Option<(u32, Instant)>,
}

impl JoinDeadline {
    pub(super) fn within(time: Duration) -> JoinDeadline {
        JoinDeadline {
            at: Instant::now() + time,
            is_text: false,
            pause: None,
        }
    }
}

impl Connection {
    pub(super) fn next_deadline(&mut self) -> Option<Instant> {
        if self.session.is_open() {
            self.join_deadline = None;
        }
        self.update_text_mode_deadlines();
        let hello = self.join_deadline.as_ref().map(|hello| hello.at);
        let stats = self.repeated_stats.as_ref().map(|every| every.1);
        let is_busy = match self.session.told_fitness {
            Some(_) => !self.responses.is_empty(),
            None => self.responses.runs_alone() && self.session.lane != Lane::Write,
        };
        if self.session.wants_pongs && is_busy && self.has_capacity() {
            self.pong_at
                .get_or_insert_with(|| Instant::now() + BUSY_PONG_EVERY);
        }
        let edit = match &self.mode {
            Mode::Text(text) => text.next_edit_at().map(Instant::from_std),
            Mode::Json | Mode::Unknown => None,
        };
        let while_open = [hello, stats, self.pong_at, edit].into_iter().flatten();
        let while_open = while_open.filter(|_| self.phase == ConnectionPhase::Open);
        let pause = self.join_deadline.as_ref().and_then(|hello| hello.pause);
        while_open.chain(pause.map(|(_, at)| at)).min()
    }

    /// Extends the sign-in deadline for a person in text mode. Also updates [`JoinDeadline::pause`], the time for which
    /// text mode waits for another line after it has refused a name.
    fn update_text_mode_deadlines(&mut self) {
        let (Mode::Text(text), Some(hello)) = (&self.mode, &mut self.join_deadline) else {
            return;
        };
        if !hello.is_text {
            hello.is_text = true;
            hello.at = Instant::now() + self.shared.tuning.text_hello;
        }
        hello.pause = text.pause().map(|pause| match hello.pause {
            Some((number, at)) if number == pause.number => (number, at),
            Some(_) | None => (pause.number, Instant::now() + pause.length),
        });
    }

    pub(super) fn handle_deadline(&mut self) {
        let now = Instant::now();
        let is_late = self
            .join_deadline
            .as_ref()
            .is_some_and(|hello| hello.at <= now);
        if is_late && !self.session.is_open() {
            let message = "no user_join came in time; connect again and send it first";
            let refusal = Refusal::new(ErrorCode::NotJoined, message);
            self.send_response(Answer::refused(None, refusal));
            self.phase = ConnectionPhase::Closing;
            return;
        }
        if let (Mode::Text(text), Some(hello)) = (&mut self.mode, &mut self.join_deadline)
            && hello.pause.take_if(|(_, at)| *at <= now).is_some()
        {
            text.pause_is_over(self.output.buffer());
        }
        if let Mode::Text(text) = &mut self.mode {
            text.show_rested_edits(now.into_std(), self.output.buffer());
        }
        if self.pong_at.take_if(|at| *at <= now).is_some() {
            self.send_response(Answer::frame(ServerFrame::Pong(status::pong(&self.shared))));
        }
        let is_keeping_up = self.responses.has_room() && self.has_capacity();
        if let Some((every, at)) = &mut self.repeated_stats
            && *at <= now
        {
            *at = now + every.interval;
            if is_keeping_up {
                self.responses
                    .push(dispatch::repeated_stats(&self.session, every));
            }
        }
    }
}
