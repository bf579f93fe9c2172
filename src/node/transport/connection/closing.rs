//! Closes a connection: leaves its rooms, and delivers the last lines to a client that still reads.

use chat_protocol::presence::LeaveReason;
use tokio::time::timeout;

use super::{Connection, ConnectionPhase, FINAL_WRITE_MAX, LINGER};
use crate::session::AnswerQueue;
use crate::transport::client_socket::{ClientSocket, ReceiveOutcome};

impl Connection {
    /// Returns the leave reason that the other users in the rooms see when this connection closes. If the session is
    /// already closed, nobody sees this reason, because the user has already left the rooms.
    fn leave_reason(&self) -> LeaveReason {
        match self.phase {
            _ if self.shared.stop.is_cancelled() => LeaveReason::ShuttingDown,
            ConnectionPhase::Broken | ConnectionPhase::ClientGone => LeaveReason::Lost,
            ConnectionPhase::Open
            | ConnectionPhase::Finishing { .. }
            | ConnectionPhase::Handover(_)
            | ConnectionPhase::Closing => LeaveReason::Quit,
        }
    }

    /// Writes the pending output, and returns the socket for another protocol. Returns `None` if
    /// writing fails. Also returns `None` if the client has sent anything after its `hello` line, because a real client
    /// waits for the node's answer first.
    pub(super) async fn into_socket(mut self) -> Option<ClientSocket> {
        let is_ready = self.write_remaining().await && !self.input.has_unhandled();
        is_ready.then_some(self.socket)
    }

    /// Leaves the rooms and writes the remaining output. Then discards what the client still sends,
    /// because closing a socket with unread input would reset the connection, and the client could
    /// lose the last lines.
    pub(super) async fn shutdown(&mut self) {
        // Nothing drives these any more, so they must not keep their locks while the last lines wait for the client.
        self.responses = AnswerQueue::default();
        self.replay = None;
        self.subscriptions.leave_all();
        self.session.close(self.leave_reason());
        if self.phase == ConnectionPhase::Broken {
            return;
        }
        if !self.write_remaining().await {
            tracing::debug!("a client did not take its last lines");
            return;
        }
        self.socket.close_output();
        let _ = timeout(LINGER, self.drain_input()).await;
    }

    /// Writes the remaining output, and returns whether the socket accepted all of it in time.
    pub(super) async fn write_remaining(&mut self) -> bool {
        let written = timeout(FINAL_WRITE_MAX, async {
            self.flush();
            while !self.output.is_empty() {
                let _ = self.socket.tcp().writable().await;
                self.flush();
            }
        });
        written.await.is_ok() && self.phase != ConnectionPhase::Broken
    }

    /// Discards what the client still sends, until the client closes its side too.
    async fn drain_input(&mut self) {
        loop {
            let _ = self.socket.tcp().readable().await;
            self.input.clear();
            match self.input.receive(&mut self.socket) {
                Ok(ReceiveOutcome::Open) => {}
                Ok(ReceiveOutcome::Closed) | Err(_) => return,
            }
        }
    }
}
