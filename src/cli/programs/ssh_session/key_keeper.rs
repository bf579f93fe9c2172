//! Decides whom the visitor's SSH key signs in next time. It remembers a guest at once, who has no other way back. It
//! remembers a member only after a yes, and then has the bridge tie the key to the device, for all bridges.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_protocol::bridge::ssh_session::{KeyFingerprint, RememberKey, Start};
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::server::Session;
use chat_protocol::{ErrorCode, Uid};
use chat_tui::{KeyEvent, KeyNotice};
use futures_util::StreamExt;
use tokio::io::AsyncWriteExt;
use tokio::net::UnixStream;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::codec::{FramedRead, LinesCodec};

use super::key_folder::KeyFolder;
use crate::cli::saved_chats::identity::decode_payload;

/// How long the bridge may take for a tie. It gives up on its node earlier.
const TIE_TIMEOUT: Duration = Duration::from_secs(15);

pub(super) struct KeyKeeper {
    key: Option<KeyFingerprint>,
    /// Why there is no key, until the user has been told.
    key_problem: Option<String>,
    folder: KeyFolder,
    socket: PathBuf,
    notices: mpsc::Sender<KeyNotice>,
    /// The latest session, with the newest token.
    session: Option<Box<Session>>,
    /// The member's device that the key may sign in as.
    accepted: Option<Device>,
    /// The device that the user was last asked about.
    asked: Option<Device>,
    /// The device and the password of this session's last tie.
    tied: Option<(Device, Option<i64>)>,
}

/// A user, and the time of their sign-in.
type Device = (Uid, Option<i64>);

impl KeyKeeper {
    pub(super) fn new(
        start: Start,
        folder: KeyFolder,
        notices: mpsc::Sender<KeyNotice>,
    ) -> KeyKeeper {
        // A member's token is in the folder only after a yes.
        let claims = folder.token().and_then(decode_payload);
        let of_member = claims.filter(|claims| claims.password != Some(0));
        KeyKeeper {
            key: start.key,
            key_problem: start.key_problem,
            folder,
            socket: start.socket,
            notices,
            session: None,
            accepted: of_member.map(|claims| (claims.uid, claims.signed_in)),
            asked: None,
            tied: None,
        }
    }

    /// Runs until the terminal client has ended, and has saved its files.
    pub(super) async fn run(mut self, mut events: mpsc::Receiver<KeyEvent>) {
        while let Some(event) = events.recv().await {
            let notice = self.handle(event).await.unwrap_or_else(|error| {
                Some(KeyNotice::News(format!(
                    "the server cannot store whose key this is: {error}"
                )))
            });
            if let Some(notice) = notice {
                // The client may have ended.
                let _ = self.notices.send(notice).await;
            }
        }
        self.folder.close();
    }

    async fn handle(&mut self, event: KeyEvent) -> io::Result<Option<KeyNotice>> {
        match event {
            KeyEvent::Session(session) => {
                self.session = Some(session);
                self.follow_session(false).await
            }
            KeyEvent::Accepted(uid) => {
                self.accepted = self.asked.clone().filter(|(asked, _)| *asked == uid);
                self.follow_session(true).await
            }
            // The first attempt is with the token. That of a removed user works again once they are let in.
            KeyEvent::Refused(code) if self.session.is_none() && code != ErrorCode::Forbidden => {
                self.folder.forget().map(|()| None)
            }
            KeyEvent::Refused(_) => Ok(None),
            KeyEvent::SignedOut => self.folder.forget().map(|()| None),
        }
    }

    /// `is_answer` says that the user has just said yes, and waits for the result.
    async fn follow_session(&mut self, is_answer: bool) -> io::Result<Option<KeyNotice>> {
        let (Some(key), Some(session)) = (&self.key, &self.session) else {
            return Ok(self.key_problem.take().map(KeyNotice::News));
        };
        if session.guest {
            return self.folder.keep(&session.token).map(|()| None);
        }
        let claims = decode_payload(&session.token).ok_or(io::ErrorKind::InvalidData)?;
        let device = (claims.uid, claims.signed_in);
        if self.accepted.as_ref() != Some(&device) {
            self.folder.forget()?;
            let is_new = self.asked.replace(device.clone()).as_ref() != Some(&device);
            return Ok(is_new.then(|| KeyNotice::Question(key.clone(), device.0)));
        }
        self.folder.keep(&session.token)?;
        // Each session ties the key again, which makes up for a yes that no node has stored. So does a new password.
        let sign_in = Some((device, claims.password));
        if self.tied == sign_in {
            return Ok(None);
        }
        let result = timeout(TIE_TIMEOUT, tie(&self.socket, session.token.clone())).await;
        let result = result.unwrap_or_else(|_| Err("the bridge does not answer".to_owned()));
        let only_here = "the key is remembered, but only on this server";
        let news = match result {
            Ok(true) => {
                self.tied = sign_in;
                "the key is remembered; /devices lists it".to_owned()
            }
            Ok(false) => only_here.to_owned(),
            Err(why) => format!("{only_here}: {why}"),
        };
        Ok(is_answer.then_some(KeyNotice::News(news)))
    }
}

/// Returns false if no node that the bridge is linked with can store the tie.
async fn tie(socket: &Path, token: String) -> Result<bool, String> {
    let ask = async {
        let mut stream = UnixStream::connect(socket).await?;
        let request = RememberKey { token }.encode() + "\n";
        stream.write_all(request.as_bytes()).await?;
        io::Result::Ok(stream)
    };
    let stream = ask.await.map_err(|error| error.to_string())?;
    let mut lines = FramedRead::new(
        stream,
        LinesCodec::new_with_max_length(SERVER_LINE_BYTES_MAX),
    );
    while let Some(Ok(line)) = lines.next().await {
        if let Some(result) = RememberKey::read_answer(&line) {
            return result;
        }
    }
    Err("the bridge has closed the connection".to_owned())
}
