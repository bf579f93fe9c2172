//! Shows the progress of a transfer on a terminal.

use std::convert::Infallible;
use std::io::{IsTerminal, Write};
use std::sync::atomic::Ordering;
use std::time::Duration;

use chat_client::file_transfer::{BytesDone, TransferError};
use chat_protocol::files::ByteSize;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// Time between two updates of the line. A shorter transfer shows none.
const UPDATE_INTERVAL: Duration = Duration::from_millis(200);

const CLEAR_LINE: &str = "\r\x1b[K";

pub(crate) struct Progress {
    pub done: BytesDone,
    size: u64,
    stop: CancellationToken,
}

impl Progress {
    pub(crate) fn new(size: u64, stop: &CancellationToken) -> Progress {
        Progress {
            done: BytesDone::default(),
            size,
            stop: stop.clone(),
        }
    }

    /// Runs a transfer until it ends or is interrupted.
    pub(crate) async fn watch<T>(
        &self,
        transfer: impl Future<Output = Result<T, TransferError>>,
    ) -> Result<T, TransferError> {
        let outcome = tokio::select! {
            outcome = transfer => outcome,
            () = self.stop.cancelled() => Err(TransferError::for_good("interrupted")),
            never = self.keep_showing() => match never {},
        };
        show("");
        outcome
    }

    async fn keep_showing(&self) -> Infallible {
        loop {
            sleep(UPDATE_INTERVAL).await;
            let done = self.done.load(Ordering::Relaxed);
            let percent = done.saturating_mul(100) / self.size.max(1);
            show(&format!("{percent:3} % of {}", ByteSize(self.size)));
        }
    }
}

fn show(line: &str) {
    let mut terminal = std::io::stderr();
    if terminal.is_terminal() {
        let _ = write!(terminal, "{CLEAR_LINE}{line}");
    }
}
