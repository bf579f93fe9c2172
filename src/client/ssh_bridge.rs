//! The connection of an SSH session's process to the bridge that has started it. Such a process has only the bridge's
//! two Unix sockets: every connection goes there, whatever address it is for.

use std::io;
use std::path::PathBuf;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::net::UnixStream;

use super::dialing::Progress;
use super::node_stream::NodeStream;

/// The name that stands for the bridge wherever the client shows an address.
pub const ADDRESS: &str = "ssh";

/// The client's name in the user's list of devices. The usual one would tell the server's host name.
pub(super) const DEVICE_NAME: &str = "SSH";

static ONLY_SERVER: OnceLock<SshBridge> = OnceLock::new();

static IS_GONE: AtomicBool = AtomicBool::new(false);

#[derive(Debug)]
pub struct SshBridge {
    /// Carries frames, one in each line.
    pub frames: PathBuf,
    /// Carries HTTP requests for files.
    pub files: PathBuf,
}

impl SshBridge {
    /// Makes this bridge the only server of all clients in this process.
    pub fn use_only(self) {
        // `set` fails only on a second call, and a process serves one SSH session.
        let _ = ONLY_SERVER.set(self);
    }

    pub(super) fn of_process() -> Option<&'static SshBridge> {
        ONLY_SERVER.get()
    }

    /// Returns whether nobody listens at the socket any more. No later bridge will, because it was for this process alone.
    pub fn is_gone() -> bool {
        IS_GONE.load(Ordering::Relaxed)
    }

    pub(super) async fn connect(&self) -> io::Result<NodeStream> {
        let stream = UnixStream::connect(&self.frames)
            .await
            .inspect_err(|error| {
                let gone = [io::ErrorKind::ConnectionRefused, io::ErrorKind::NotFound];
                IS_GONE.store(gone.contains(&error.kind()), Ordering::Relaxed);
            });
        let (reader, writer) = stream?.into_split();
        Ok(NodeStream {
            reader: Box::new(reader),
            writer: Box::new(writer),
            received: Vec::new(),
            key: None,
            former_key: None,
            proved_keys: Vec::new(),
            is_private: true,
            progress: Progress::new(),
        })
    }
}
