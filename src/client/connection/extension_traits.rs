//! The methods of a client and its handle that only this project's programs use.

use std::sync::atomic::Ordering;

use chat_protocol::requests::AnyRequest;
use tokio::sync::mpsc;

use super::{Busy, Client, EventSender, Handle};
use crate::event::{Command, Options, Seek};
use crate::extensions::{AnyCommand, AnyEvent};
use crate::keyring::Keyring;

/// Methods of [`Client`] that are not in the public API.
pub trait ClientExt {
    /// Creates a client that also reports the frames that came after version 0.2.0. It waits for [`HandleExt::start`].
    /// `brief` is as in [`Client::connect_briefly`].
    fn prepare(
        options: Options,
        seek: Option<Box<dyn Seek>>,
        keyring: Option<Box<dyn Keyring>>,
        brief: bool,
    ) -> (Handle, mpsc::Receiver<AnyEvent>);
}

impl ClientExt for Client {
    fn prepare(
        options: Options,
        seek: Option<Box<dyn Seek>>,
        keyring: Option<Box<dyn Keyring>>,
        brief: bool,
    ) -> (Handle, mpsc::Receiver<AnyEvent>) {
        Client::spawn(options, seek, keyring, brief, EventSender::Any)
    }
}

/// Methods of [`Handle`] that are not in the public API.
pub trait HandleExt {
    /// Lets the client connect. It first handles the commands that it has been given, so that it does not join as a guest
    /// before a queued sign-in.
    fn start(&self);

    fn command_any(&self, command: AnyCommand) -> Result<(), Busy>;

    fn ask_any(&self, request: AnyRequest) -> Result<i64, Busy>;
}

impl HandleExt for Handle {
    fn start(&self) {
        self.may_start.notify_one();
    }

    fn command_any(&self, command: AnyCommand) -> Result<(), Busy> {
        self.commands.try_send(command).map_err(|_| Busy)
    }

    fn ask_any(&self, request: AnyRequest) -> Result<i64, Busy> {
        let re = self.last_re.fetch_add(1, Ordering::Relaxed) + 1;
        let command = match request {
            AnyRequest::Released(frame) => AnyCommand::Released(Command::Ask { re, frame }),
            AnyRequest::Extension(request) => AnyCommand::Ask { re, request },
        };
        self.command_any(command).map(|()| re)
    }
}
