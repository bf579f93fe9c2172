//! The connection's event loop: does all work that is ready, then waits for the next event.

#[cfg(test)]
mod tests;

use std::future::{self, poll_fn};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::Poll;

use chat_protocol::limits::{LINE_BYTES_MAX, Limits, PROTOCOL_VERSION};
use chat_protocol::server::{CloseReason, Connect};
use tokio::net::TcpStream;
use tokio::time::{sleep_until, timeout};
use tracing::Instrument;

use super::deadlines::JoinDeadline;
use super::input::InputBuffer;
use super::{Connection, ConnectionPhase, Mode, OUTPUT_BYTES_HIGH};
use crate::accounts::facts::SignedOut;
use crate::dispatch;
use crate::features::{rooms, team};
use crate::hub::{Drained, Subscriptions};
use crate::session::{Answer, AnswerQueue, Effect, LostRoom, NodeSession};
use crate::shared::{SERVER, Shared};
use crate::transport::client_socket::{ClientSocket, ReceiveOutcome};
use crate::transport::output::Output;
use crate::transport::replay::{LogReplay, ReplayPage};
use crate::transport::text_mode::greeting::{hint, write_connect};

/// The event that woke the loop.
enum Wakeup {
    Stop,
    Response(Answer),
    Page(ReplayPage),
    Rooms,
    Writable,
    Readable,
    Accounts,
    Deadline,
    /// [`Connection::deliver_while_listening`] has found work that only a whole round of the loop does.
    OtherWork,
}

/// The next step of the connection's loop.
#[derive(Debug, PartialEq, Eq)]
enum Round {
    /// More work is pending. Other tasks run first.
    Again,
    Wait,
    /// Only the client's next line or one of its channels can bring work.
    Listen,
    End,
}

/// Returns the `connect` frame, without what depends on the connection.
fn greeting(shared: &Shared) -> Connect {
    let access = team::announced_access(shared);
    Connect {
        protocol: PROTOCOL_VERSION,
        server: SERVER.to_owned(),
        node: shared.config.name.clone(),
        time: shared.now(),
        limits: Limits::CURRENT,
        secure: false,
        access,
        tls: None,
        hint: Some(hint(access, shared.team_name().as_deref())),
    }
}

impl Connection {
    pub(super) fn new(shared: Arc<Shared>, stream: TcpStream, address: SocketAddr) -> Connection {
        Connection {
            session: NodeSession::for_client(
                &shared,
                address.ip(),
                address.ip().to_canonical().is_loopback(),
            ),
            join_deadline: Some(JoinDeadline::within(shared.tuning.hello)),
            shared,
            socket: ClientSocket::new(stream),
            input: InputBuffer::default(),
            output: Output::default(),
            mode: Mode::Unknown,
            responses: AnswerQueue::default(),
            subscriptions: Subscriptions::default(),
            replay: None,
            repeated_stats: None,
            pong_at: None,
            newest_received_at: None,
            phase: ConnectionPhase::Open,
        }
    }

    /// Writes the `connect` frame. The server speaks first in this protocol.
    pub(super) fn greet(&mut self) {
        let connect = Connect {
            secure: self.session.is_secure(),
            tls: (!self.socket.is_tls()).then(|| self.shared.tls.fingerprint.clone()),
            ..greeting(&self.shared)
        };
        write_connect(connect, self.output.buffer());
    }

    /// Runs the loop until only the remaining output is left to write.
    ///
    /// The lines of the log name the session by a span. A connection that only listens logs nothing, so it has no span,
    /// which would cost memory and time for each delivery.
    pub(super) async fn serve(&mut self) {
        let mut wakeup = Wakeup::OtherWork;
        loop {
            let span = self.session.span();
            if self.work(wakeup).instrument(span).await == Round::End {
                return;
            }
            wakeup = self.deliver_while_listening().await;
        }
    }

    /// Runs rounds of the loop until the client only listens, or the loop must end.
    async fn work(&mut self, mut wakeup: Wakeup) -> Round {
        loop {
            self.handle_wakeup(wakeup);
            // Boxed, so that a connection without TLS needs no memory for this future.
            if self.input.begins_tls() && !self.socket.is_tls() && !Box::pin(self.start_tls()).await
            {
                return Round::End;
            }
            wakeup = match self.step() {
                Round::Again => {
                    tokio::task::yield_now().await;
                    Wakeup::OtherWork
                }
                Round::Wait => self.wait().await,
                last @ (Round::Listen | Round::End) => return last,
            };
        }
    }

    /// Does the work of one round.
    fn step(&mut self) -> Round {
        if self.shared.is_stopping() {
            self.stop_reading();
        }
        let revision = self.shared.accounts.revision();
        match self.session.check_accounts() {
            Ok(lost) => lost.into_iter().for_each(|room| self.leave_lost_room(room)),
            Err(why) => {
                self.end_signed_out(why);
                return Round::End;
            }
        }
        self.tell_fitness();
        self.process_lines();
        if self.is_behind_background_read() {
            dispatch::look_ahead(&mut self.session, self.input.waiting_lines());
        }
        let drained = self.fill_output();
        self.flush();
        self.advance_phase();
        match self.phase {
            ConnectionPhase::Handover(_) | ConnectionPhase::Closing | ConnectionPhase::Broken => {
                return Round::End;
            }
            ConnectionPhase::Open
            | ConnectionPhase::Finishing { .. }
            | ConnectionPhase::ClientGone => {}
        }
        if (drained == Drained::Full && self.has_capacity()) || self.has_line_ready() {
            return Round::Again;
        }
        if self.shared.accounts.revision() != revision {
            // The accounts have changed during this round, and `fill_output` may have consumed the wake-up for that.
            return Round::Again;
        }
        if self.only_listens() {
            Round::Listen
        } else {
            Round::Wait
        }
    }

    fn handle_wakeup(&mut self, wakeup: Wakeup) {
        match wakeup {
            Wakeup::Response(answer) => self.send_ready_responses(answer),
            Wakeup::Page(page) => self.send_page(page),
            Wakeup::Rooms
            | Wakeup::Writable
            | Wakeup::Accounts
            | Wakeup::Stop
            | Wakeup::OtherWork => {}
            Wakeup::Readable => self.receive(),
            Wakeup::Deadline => self.handle_deadline(),
        }
    }

    /// Does the TLS handshake that the client has begun, and greets the client again inside TLS. Returns false if the
    /// handshake fails.
    async fn start_tls(&mut self) -> bool {
        let config = Arc::clone(&self.shared.tls.server);
        let stop = self.shared.stop.clone();
        let time = self.shared.tuning.hello;
        let handshake = async {
            // The client may have begun the handshake before it got the whole plain-text greeting. The rest of the
            // greeting must go out before the node's first TLS bytes.
            self.write_remaining().await;
            let received = self.input.unhandled_mut();
            self.socket.start_tls(config, received).await
        };
        let outcome = tokio::select! {
            () = stop.cancelled() => Err(io::Error::other("the node is stopping")),
            done = timeout(time, handshake) => done.unwrap_or_else(|late| Err(late.into())),
        };
        if let Err(error) = outcome {
            tracing::debug!(%error, "a client's TLS handshake has failed");
            self.phase = ConnectionPhase::Broken;
            return false;
        }
        self.session.set_secure();
        self.greet();
        true
    }

    /// Returns whether only the client's next line or one of its channels can give this connection work.
    fn only_listens(&self) -> bool {
        // In text mode, a frame can cause a request.
        matches!(self.mode, Mode::Json)
            // A session that reads no channel must watch the accounts and the shutdown itself.
            && self.session.hears_of_stop()
            && self.join_deadline.is_none()
            && self.repeated_stats.is_none()
            && self.responses.is_empty()
            && !self.input.has_unhandled()
            && self.is_open_and_up_to_date()
    }

    fn is_open_and_up_to_date(&self) -> bool {
        self.phase == ConnectionPhase::Open && self.output.is_empty() && self.replay.is_none()
    }

    /// Returns whether the node stops, or its accounts or fitness have changed. [`Connection::step`] must handle that before the
    /// client gets another frame.
    fn must_check_session(&self) -> bool {
        self.shared.is_stopping()
            || self.session.has_unchecked_accounts()
            || self.untold_fitness().is_some()
    }

    /// Calls `fill_output` and `flush` whenever a channel has new frames, until the client sends something or the rest
    /// of [`Connection::step`] has work. Most connections are here most of the time. Leaving out the rest of `step` saves
    /// processor time in a large room.
    async fn deliver_while_listening(&mut self) -> Wakeup {
        poll_fn(|context| {
            self.subscriptions.register_waker(context.waker());
            if self.must_check_session() {
                return Poll::Ready(Wakeup::OtherWork);
            }
            let is_done = self.fill_output() == Drained::Empty;
            self.flush();
            // Checks the session again, because `fill_output` may have consumed the wake-up for a change.
            if !is_done || !self.is_open_and_up_to_date() || self.must_check_session() {
                return Poll::Ready(Wakeup::OtherWork);
            }
            let readable = self.socket.tcp().poll_read_ready(context);
            readable.map(|_| Wakeup::Readable)
        })
        .await
    }

    async fn wait(&mut self) -> Wakeup {
        // At shutdown, the node wakes this task through the rooms' channels. That wake-up is lost if the task was just
        // reading from the channels, so check for the shutdown before waiting.
        if self.shared.is_stopping()
            && matches!(
                self.phase,
                ConnectionPhase::Open | ConnectionPhase::ClientGone
            )
        {
            return Wakeup::Stop;
        }
        let room = self.has_capacity();
        let open = self.phase == ConnectionPhase::Open;
        let wants_lines = self.responses.has_room() && !self.input.has_unhandled();
        let reads = open && room && (wants_lines || self.watches_for_write());
        let deadline = self.next_deadline();
        let time = async {
            match deadline {
                Some(deadline) => sleep_until(deadline).await,
                None => future::pending().await,
            }
        };
        let stream = self.socket.tcp();
        let gone = self.phase == ConnectionPhase::ClientGone;
        tokio::select! {
            biased;
            // Work that has begun goes on while the output is full, because it may hold a lock or a place among the store's
            // readers. Only new work waits for room, so the output stays bounded.
            answer = self.responses.next() => Wakeup::Response(answer),
            () = self.subscriptions.woken(), if room && !gone => Wakeup::Rooms,
            page = next_page(&mut self.replay, room) => Wakeup::Page(page),
            _ = poll_fn(|context| stream.poll_write_ready(context)), if !self.output.is_empty() => Wakeup::Writable,
            _ = poll_fn(|context| stream.poll_read_ready(context)), if reads => Wakeup::Readable,
            // The `stop` branch is enabled only where it is needed, because polling it would double the cost of each
            // wait. A connection that waits for room frames does not need it: at shutdown, the `subscriptions.woken()`
            // branch wakes that connection.
            () = self.shared.stop.cancelled(), if (!self.session.hears_of_stop() || !room) && !self.shared.is_stopping() => Wakeup::Stop,
            () = self.session.accounts_changed(), if self.session.waits_for_accounts() => Wakeup::Accounts,
            () = super::fitness::changed(&self.shared, self.session.told_fitness), if self.session.told_fitness.is_some() => Wakeup::OtherWork,
            () = time => Wakeup::Deadline,
        }
    }

    fn is_behind_background_read(&self) -> bool {
        matches!(self.mode, Mode::Json)
            && self.session.background_read.is_some()
            && !self.responses.has_room()
    }

    /// Returns whether the connection reads lines that it cannot take yet, because a write among them hurries its read.
    fn watches_for_write(&self) -> bool {
        self.is_behind_background_read() && self.input.size() < LINE_BYTES_MAX
    }

    pub(super) fn has_capacity(&self) -> bool {
        self.output.len() < OUTPUT_BYTES_HIGH
    }

    /// Stops reading, because the node stops. Earlier requests still get their responses.
    fn stop_reading(&mut self) {
        match self.phase {
            ConnectionPhase::Open => {
                self.input.clear();
                self.phase = ConnectionPhase::Finishing { stopping: true };
            }
            ConnectionPhase::ClientGone => self.phase = ConnectionPhase::Broken,
            ConnectionPhase::Finishing { .. }
            | ConnectionPhase::Handover(_)
            | ConnectionPhase::Closing
            | ConnectionPhase::Broken => {}
        }
    }

    /// Ends the connection once it has stopped reading and has answered all requests.
    fn advance_phase(&mut self) {
        let stopping = match self.phase {
            ConnectionPhase::Finishing { stopping } => stopping,
            ConnectionPhase::ClientGone => false,
            ConnectionPhase::Open
            | ConnectionPhase::Handover(_)
            | ConnectionPhase::Closing
            | ConnectionPhase::Broken => return,
        };
        if self.input.has_unhandled() {
            return;
        }
        if let Mode::Text(text) = &mut self.mode
            && !stopping
        {
            if text.has_more() {
                return;
            }
            // After a refused name, text mode waits for another line, because a script may send its message right after
            // the name. This client can send nothing more, so the wait ends now.
            text.pause_is_over(self.output.buffer());
        }
        if self.phase == ConnectionPhase::ClientGone {
            // The client is gone, so the responses do not matter. But the connection must still wait for a running
            // `Handling::Alone` request, because that request may not have reached the store yet.
            if self.responses.has_room() && !self.input.receive_last(&mut self.socket) {
                self.phase = ConnectionPhase::Broken;
            }
        } else if self.responses.is_empty() {
            self.phase = ConnectionPhase::Closing;
            if stopping {
                let reason = CloseReason::ShuttingDown;
                let message = "the node is shutting down; another one may be up";
                self.send_response(Answer::close(reason, message));
            }
        }
    }

    /// Ends the session, because its device was signed out. Drops the frames that are queued in the output, so that the
    /// client does not get them.
    fn end_signed_out(&mut self, why: SignedOut) {
        self.output.drop_whole_lines(self.socket.encrypted());
        self.phase = ConnectionPhase::Closing;
        self.send_response(self.session.signed_out_answer(why));
    }

    /// Takes the session out of a room that its user may not see any more. Drops that room's queued frames from the
    /// output.
    fn leave_lost_room(&mut self, lost: LostRoom) {
        if let (Some(user), Some(room)) = (self.session.user(), lost.channel.room()) {
            rooms::leave_room(&self.shared, user, room);
        }
        let encrypted = self.socket.encrypted();
        match (&self.mode, lost.channel.room_label()) {
            // The user can still read this room under its new name, so the room's queued frames stay in the output.
            _ if lost.has_new_name() => {}
            (Mode::Json, Some(label)) => self.output.drop_lines_about(&label, encrypted),
            // In text mode, a line does not always name its room, so all queued lines are dropped.
            _ => self.output.drop_whole_lines(encrypted),
        }
        let answer = Answer::frame(lost.frame).and(Effect::Leave(lost.channel));
        self.send_response(answer);
    }

    fn receive(&mut self) {
        match self.input.receive(&mut self.socket) {
            Ok(ReceiveOutcome::Open) => {}
            Ok(ReceiveOutcome::Closed) => {
                self.phase = ConnectionPhase::Finishing { stopping: false }
            }
            Err(error) => {
                tracing::debug!(%error, "a connection broke");
                self.mark_disconnected();
            }
        }
    }
}

async fn next_page(replaying: &mut Option<LogReplay>, has_room: bool) -> ReplayPage {
    match replaying {
        Some(replaying) => replaying.next(has_room).await,
        None => future::pending().await,
    }
}
