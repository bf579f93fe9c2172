//! Tells the parent process that a program is ready: on the file descriptor `--ready-fd`, and through systemd.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write};
use std::net::SocketAddr;
use std::os::fd::FromRawFd;

use chat_common::output::{self, Stream};
use chat_protocol::bridge::entrances::EntranceKind;
use nix::libc::{F_GETFD, fcntl};
use serde::Serialize;

use super::exit_error::{ExitError, failure, usage_error};
use super::service_notice;
use crate::cli::settings::shared_options::Ready;

/// The addresses at which a program serves.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ServingInfo {
    pub program: &'static str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<ServingNode>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub web: Option<SocketAddr>,
    /// The address of a node's `/metrics`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metrics: Option<SocketAddr>,
    /// The ports for SSH and IRC, each under its own key.
    #[serde(flatten)]
    pub entrances: BTreeMap<EntranceKind, SocketAddr>,
}

#[derive(Debug, Serialize)]
pub(crate) struct ServingNode {
    pub name: String,
    pub listen: SocketAddr,
    pub peer: Option<SocketAddr>,
}

/// The receiver of the notice that the program is ready.
#[derive(Debug)]
pub(crate) enum ReadyNotifier {
    Disabled,
    Stdout,
    Stderr,
    File(File),
}

impl Ready {
    /// Takes ownership of the file descriptor `--ready-fd`. Call this before the program opens any file, so that an
    /// open descriptor with this number can only be one that the parent process has passed.
    ///
    /// # Errors
    /// When the descriptor is not open.
    #[expect(
        unsafe_code,
        reason = "a descriptor that is handed down has no other way in"
    )]
    pub(crate) fn open_notifier(&self) -> Result<ReadyNotifier, ExitError> {
        match self.ready_fd {
            None => Ok(ReadyNotifier::Disabled),
            Some(1) => Ok(ReadyNotifier::Stdout),
            Some(2) => Ok(ReadyNotifier::Stderr),
            Some(number) => {
                // SAFETY: the call only reads the descriptor's flags, and fails for a number that is not open.
                if unsafe { fcntl(number.cast_signed(), F_GETFD) } == -1 {
                    return Err(usage_error(format!(
                        "--ready-fd {number}: no such file descriptor is open"
                    )));
                }
                // SAFETY: the check above found the descriptor open, and the parent process passed it for this use,
                // so nothing else in this process owns it.
                let file = unsafe { File::from_raw_fd(number.cast_signed()) };
                Ok(ReadyNotifier::File(file))
            }
        }
    }
}

impl ReadyNotifier {
    /// Writes the addresses at which the program serves, closes the descriptor, and tells systemd.
    ///
    /// # Errors
    /// When the write fails. A reader that has closed its end is no error.
    pub(crate) fn notify(self, serving: &ServingInfo) -> Result<(), ExitError> {
        // The parent may expect that all which the start has printed is there.
        output::flush();
        service_notice::ready(serving);
        let line = serde_json::to_string(serving).map_err(failure)? + "\n";
        let written = match self {
            ReadyNotifier::Disabled => Ok(()),
            ReadyNotifier::Stdout => Stream::Stdout.write(&line),
            ReadyNotifier::Stderr => Stream::Stderr.write(&line),
            ReadyNotifier::File(mut file) => file.write_all(line.as_bytes()),
        };
        match written {
            Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(usage_error(format!(
                "--ready-fd cannot be written to: {error}"
            ))),
            Ok(()) | Err(_) => Ok(()),
        }
    }
}
