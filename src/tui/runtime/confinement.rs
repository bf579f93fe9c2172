//! Limits the client's use of the machine that it runs on. In an SSH session that machine is the chat's server, and the
//! user is a visitor. All that the runtime does with the machine, apart from saving its own state, is decided here.

use std::future;

use chat_client::ClientEvent;
use chat_client::file_transfer::TransferError;
use chat_protocol::Uid;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::server::Session;
use chat_protocol::{ErrorCode, ServerFrame};
use tokio::sync::mpsc;

use super::{clipboard, desktop};
use crate::model::files::previews::Graphics;
use crate::model::files::{FileEvent, FileJob};
use crate::model::focus::FocusReports;
use crate::tty::focus;
use crate::tty::graphics::{ImageSetting, ImageSupport, output_of};
use crate::tty::terminal::Speaks;

const NO_ATTACHING: &str = "attaching files is off over SSH; use the web app or chat-tui";
const NO_PICTURE: &str = "setting a picture is off over SSH; use the web app or chat-tui";
const NO_SAVING: &str = "saving files is off over SSH; use the web app or chat-tui";
const NO_BROWSER: &str = "SSH opens no browser";
const NO_EDITOR: &str =
    "an editor is off over SSH, as it would run on the server; chat-tui can do it";

#[derive(Debug, Default)]
pub enum Confinement {
    /// The machine is the user's own.
    #[default]
    None,
    /// The client reads and writes no file for the user, has no clipboard, and starts no program.
    Ssh {
        events: mpsc::Sender<KeyEvent>,
        notices: mpsc::Receiver<KeyNotice>,
    },
}

/// An event that the client sends to the task that looks after the visitor's SSH key.
#[derive(Debug)]
pub enum KeyEvent {
    Session(Box<Session>),
    /// A node has refused to open a session.
    Refused(ErrorCode),
    /// This user wants the key to be remembered.
    Accepted(Uid),
    /// The user has typed `/logout`.
    SignedOut,
}

/// A notice that the key's task asks the client to show.
#[derive(Debug, PartialEq)]
pub enum KeyNotice {
    /// Asks whether the key shall sign this user in from now on.
    Question(KeyFingerprint, Uid),
    News(String),
}

impl Confinement {
    pub(super) fn is_ssh(&self) -> bool {
        matches!(self, Confinement::Ssh { .. })
    }

    /// For other ways than half blocks, the client may have to ask a program.
    pub(super) fn image_support(&self, setting: ImageSetting, has_colour: bool) -> ImageSupport {
        let setting = match self {
            Confinement::None => setting,
            Confinement::Ssh { .. } => ImageSetting::Fixed(Graphics::Blocks),
        };
        ImageSupport::detect(setting, has_colour)
    }

    pub(super) fn focus_reports(&self) -> FocusReports {
        let variable = |name: &str| std::env::var(name).unwrap_or_default();
        let run = |program: &str, arguments: &[&str]| match self {
            Confinement::None => output_of(program, arguments),
            Confinement::Ssh { .. } => String::new(),
        };
        focus::expected_reports(variable, run)
    }

    /// Returns whether a `tmux` on this machine has taken the text.
    pub(super) fn load_into_tmux(&self, terminal: Speaks, text: &str) -> bool {
        !self.is_ssh() && terminal.load_into_tmux(text)
    }

    /// Returns whether this machine is a Mac whose clipboard has taken the text.
    pub(super) fn copy_on_mac(&self, text: &str) -> bool {
        !self.is_ssh() && clipboard::copy_on_mac(text)
    }

    /// Returns whether the user sees the windows of this machine.
    pub(super) fn has_desktop(&self) -> bool {
        !self.is_ssh() && desktop::check().is_ok()
    }

    /// Returns the job if it may run, and else the answer that takes its place, if it needs one.
    pub(super) fn admit(&self, job: FileJob) -> Result<FileJob, Option<Box<FileEvent>>> {
        if !self.is_ssh() {
            return Ok(job);
        }
        let answer = match job {
            // A preview or a text comes from the chat, and stays in memory.
            job @ (FileJob::Preview { .. }
            | FileJob::Read(..)
            | FileJob::Portrait(..)
            | FileJob::CheckLinks(..)) => {
                return Ok(job);
            }
            // A node makes the copy of a forwarded file from its own disk.
            FileJob::Upload { ref file, .. } if file.original().is_some() => return Ok(job),
            FileJob::Look(_) => return Err(None),
            FileJob::OwnPicture(_) => FileEvent::OwnPicture(Err(NO_PICTURE.to_owned())),
            FileJob::Complete(typed) => FileEvent::Completed(typed, Vec::new()),
            FileJob::Open(_, trigger) => FileEvent::Opened(trigger, Err(NO_ATTACHING.to_owned())),
            FileJob::Upload { id, .. } => {
                FileEvent::Uploaded(id, Err(TransferError::for_good(NO_ATTACHING)))
            }
            FileJob::Launch(what) => FileEvent::Launched(what, Err(NO_BROWSER.to_owned())),
            FileJob::Edit(_) => FileEvent::Edited(Err(NO_EDITOR.to_owned())),
            FileJob::Save(id, _) => FileEvent::Saved(id, Err(NO_SAVING.to_owned())),
        };
        Err(Some(Box::new(answer)))
    }

    /// Returns false if the key's task is so far behind that the event is lost.
    pub(super) fn tell(&self, event: KeyEvent) -> bool {
        match self {
            Confinement::None => true,
            Confinement::Ssh { events, .. } => events.try_send(event).is_ok(),
        }
    }

    pub(super) async fn next_notice(&mut self) -> Option<KeyNotice> {
        match self {
            Confinement::None => future::pending().await,
            Confinement::Ssh { notices, .. } => notices.recv().await,
        }
    }
}

impl KeyEvent {
    pub(super) fn of(event: &ClientEvent) -> Option<KeyEvent> {
        match event {
            ClientEvent::NameRefused { error, .. } => Some(KeyEvent::Refused(error.code)),
            event => session_of(event).map(|session| KeyEvent::Session(Box::new(session.clone()))),
        }
    }
}

/// Returns the session that the event contains, if any, so that the caller can save its token.
pub(super) fn session_of(event: &ClientEvent) -> Option<&Session> {
    match event {
        ClientEvent::Online { session, .. } => Some(session),
        ClientEvent::Frame(response) => match &response.frame {
            ServerFrame::Session(session) => Some(session),
            _ => None,
        },
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::{Nonce, RoomRef};

    use super::*;
    use crate::model::files::uploads::Attachment;
    use crate::model::files::{Launch, Source, Trigger};
    use crate::text::web_address::WebAddress;

    #[test]
    fn over_ssh_no_job_with_a_path_a_program_or_the_clipboard_runs() {
        let path = || "notes.txt".to_owned();
        let ssh = Confinement::Ssh {
            events: mpsc::channel(1).0,
            notices: mpsc::channel(1).1,
        };
        for job in [
            FileJob::Open(Source::Paths(vec![path()]), Trigger::Key),
            FileJob::Open(Source::Text(path()), Trigger::Paste),
            FileJob::Open(Source::Clipboard, Trigger::Key),
            FileJob::Look(vec![path()]),
            FileJob::Complete(path()),
            FileJob::Edit(String::new()),
            FileJob::Launch(Launch::Saved(path())),
            FileJob::Launch(Launch::Address(
                WebAddress::parse("https://a.test").unwrap(),
            )),
            FileJob::Upload {
                id: 2,
                file: Attachment {
                    is_copy: true,
                    ..Attachment::new("notes.txt", path(), 1)
                },
                room: RoomRef::parse("ops").unwrap(),
                nonce: Nonce::parse("n2").unwrap(),
            },
            FileJob::Upload {
                id: 1,
                file: Attachment::new("notes.txt", path(), 1),
                room: RoomRef::parse("ops").unwrap(),
                nonce: Nonce::parse("n1").unwrap(),
            },
        ] {
            assert_eq!(Confinement::None.admit(job.clone()).unwrap(), job);
            assert!(ssh.admit(job.clone()).is_err(), "{job:?}");
        }
    }
}
