//! Passes the client's lines to the session, and writes frames in the client's format: JSON or, in
//! text mode, plain text.

use std::sync::Arc;

use chat_protocol::fact::Rank;
use chat_protocol::line::{Line, TIMING_MARK_ANSWER, is_http_request};
use chat_protocol::{Refusal, Response, Uid};
use jiff::tz::TimeZone;

use super::{Connection, ConnectionPhase, Handover, Mode};
use crate::dispatch;
use crate::features::team;
use crate::shared::Shared;
use crate::transport::text_mode::TextMode;

impl Connection {
    /// Takes the client's lines one by one, and passes them to the session or to text mode. Stops when no complete line
    /// is left, or when too many responses or too much output wait for the client.
    pub(super) fn process_lines(&mut self) {
        while self.accepts_lines() {
            if let Mode::Text(text) = &mut self.mode {
                if let Some(request) = text.next_request() {
                    let handling = dispatch::handle_request(&mut self.session, request);
                    self.responses.push(handling);
                    continue;
                }
                if text.is_waiting() {
                    return;
                }
                text.set_now(self.shared.now());
                if let Some(line) = text.next_held() {
                    text.typed(&line, self.output.buffer());
                    continue;
                }
            }
            let line = self.input.next();
            for _ in 0..self.input.take_timing_marks() {
                self.output.buffer().extend(TIMING_MARK_ANSWER);
            }
            self.output
                .buffer()
                .extend(self.input.take_option_answers());
            match line {
                Some(Line::Text(line)) => self.handle_line(&line),
                Some(Line::Skipped(refusal)) => self.handle_skipped(refusal),
                None => return,
            }
        }
    }

    fn accepts_lines(&self) -> bool {
        let takes = match self.phase {
            ConnectionPhase::Open
            | ConnectionPhase::Finishing { stopping: false }
            | ConnectionPhase::ClientGone => true,
            ConnectionPhase::Finishing { stopping: true }
            | ConnectionPhase::Handover(_)
            | ConnectionPhase::Closing
            | ConnectionPhase::Broken => false,
        };
        takes && self.responses.has_room() && self.has_capacity()
    }

    /// Returns whether [`Connection::process_lines`] has something to process.
    pub(super) fn has_line_ready(&self) -> bool {
        let is_there = match &self.mode {
            Mode::Text(text) => {
                text.has_requests()
                    || (!text.is_waiting() && (self.input.has_unhandled() || text.has_held()))
            }
            Mode::Json | Mode::Unknown => self.input.has_unhandled(),
        };
        is_there && self.accepts_lines()
    }

    fn handle_line(&mut self, line: &str) {
        if is_http_request(line) {
            // An HTTP request means that a hostile web page has made a browser connect here, so the
            // node must not execute the lines that follow.
            self.phase = ConnectionPhase::Broken;
            return;
        }
        if matches!(self.mode, Mode::Unknown)
            && let Some(handover) = Handover::read(line)
        {
            self.phase = ConnectionPhase::Handover(Box::new(handover));
            return;
        }
        if matches!(self.mode, Mode::Unknown) {
            self.mode = Mode::detect(line, &self.shared);
            if matches!(self.mode, Mode::Text(_)) {
                self.session.begin_text_mode();
            }
        }
        match &mut self.mode {
            Mode::Text(text) => text.typed(line, self.output.buffer()),
            Mode::Json | Mode::Unknown => {
                let handling = dispatch::handle_line(&mut self.session, line);
                self.responses.push(handling);
            }
        }
    }

    fn handle_skipped(&mut self, refusal: Refusal) {
        let handling = match &mut self.mode {
            Mode::Text(text) => {
                text.skipped(&refusal, self.output.buffer());
                return;
            }
            Mode::Json | Mode::Unknown => dispatch::handle_skipped(&mut self.session, refusal),
        };
        self.responses.push(handling);
    }
}

impl Mode {
    /// Detects the client's format from its first line.
    fn detect(line: &str, shared: &Arc<Shared>) -> Mode {
        if line.trim_start().starts_with('{') {
            return Mode::Json;
        }
        let team = team::team_info(shared, Some(Rank::Administrator));
        let mode = TextMode::new(TimeZone::system(), shared.now());
        let accounts = Arc::clone(shared);
        let mode = mode
            .with_external_check(move |uid| accounts.access().is_external(uid))
            .with_access(team::announced_access(shared), team);
        Mode::Text(Box::new(mode))
    }

    /// Appends a frame in the client's format.
    pub(super) fn write_frame(&mut self, frame: &Response, output: &mut Vec<u8>) {
        match self {
            Mode::Text(text) => text.frame(frame, output),
            Mode::Json | Mode::Unknown => frame.encode_into(output),
        }
    }

    /// Converts the lines of JSON that `output` has from `start` on into the client's format. It looks at the accounts,
    /// so the caller must not hold the lock of a ring.
    pub(super) fn convert_lines(&mut self, output: &mut Vec<u8>, start: usize, shared: &Shared) {
        if let Mode::Text(text) = self {
            let lines = output.split_off(start);
            let is_guest = |uid: &Uid| shared.accounts.read(|accounts| accounts.is_guest(uid));
            let is_app = |uid: &Uid| shared.accounts.read(|accounts| accounts.is_app(uid));
            text.frame_lines(&lines, is_guest, is_app, output);
        }
    }
}
