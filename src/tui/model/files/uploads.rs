//! The files that the user has attached, until a node has acknowledged their message. The client saves them beside the
//! drafts and the outbox.

use std::time::Duration;

use chat_protocol::files::{FileLink, FileName};
use chat_protocol::time::days;
use chat_protocol::{MessageId, Nonce, Ts, Uid};
use serde::{Deserialize, Serialize};

use super::TransferId;
use crate::model::room::TuiRoom;
use crate::text::file_lines;

/// Nodes remove an upload without a message after seven days. So the client repeats one that is older than this.
const UPLOAD_AGAIN: Duration = days(1);

/// If that fails, the earlier upload serves up to this age.
const UPLOAD_LASTS: Duration = UPLOAD_AGAIN.saturating_mul(6);

/// The characters of a link besides the file's name, with room for a long address of the web app.
const LINK_CHARS_USUAL: usize = 200;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct MessageFiles {
    /// The nonce of the message, which the uploads need in advance.
    pub nonce: Nonce,
    pub place: Place,
    pub files: Vec<Attachment>,
    /// The text without the links, once the message is in the outbox.
    pub words: Option<String>,
    /// Whether the network task has the message.
    #[serde(skip)]
    pub is_sent: bool,
}

/// Names a composer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Place {
    pub room: String,
    /// The other user of a direct conversation, whose name may go to somebody else.
    pub with: Option<Uid>,
    /// The first message of the thread.
    pub thread: Option<MessageId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Attachment {
    pub name: String,
    pub path: String,
    pub size: u64,
    pub stored: Option<Stored>,
    /// Whether the file is forwarded. `path` is then that of the original's link.
    #[serde(default)]
    pub is_copy: bool,
    /// The node's warning about the file.
    #[serde(skip)]
    pub warning: Option<String>,
    #[serde(skip)]
    pub upload: Upload,
    /// How often the connection has broken during the upload.
    #[serde(skip)]
    pub breaks: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Stored {
    /// The line for the message.
    pub line: String,
    pub at: Ts,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Upload {
    #[default]
    Idle,
    Running(TransferId),
    /// The connection has broken, and the upload begins again at this time.
    Paused(Ts),
    /// The upload cannot be repeated, and the earlier one serves.
    NotRepeated,
    Failed(String),
}

impl MessageFiles {
    /// Returns whether the files are still in the composer at this place.
    pub(crate) fn is_draft_in(&self, room: &TuiRoom, thread: Option<&MessageId>) -> bool {
        self.words.is_none() && self.place.is_in(room) && self.place.thread.as_ref() == thread
    }

    /// Returns the whole text of the message, once nodes have all its files.
    pub(crate) fn text(&self, author: &Uid, now: Ts) -> Option<String> {
        let id = MessageId::new(author, &self.nonce);
        let lines = self.files.iter().map(|file| file.line(&id, now));
        let lines: Vec<&str> = lines.collect::<Option<_>>()?;
        Some(file_lines::join(self.words.as_deref()?, lines))
    }

    /// Estimates how many characters of the message the links take.
    pub(crate) fn link_chars(&self) -> usize {
        let chars = self.files.iter().map(|file| match &file.stored {
            Some(stored) => stored.line.chars().count() + 1,
            None => FileName::nearest(&file.name).link_chars() + LINK_CHARS_USUAL,
        });
        chars.sum()
    }
}

impl Place {
    pub(crate) fn is_in(&self, room: &TuiRoom) -> bool {
        match &self.with {
            Some(_) => self.with == room.with,
            None => self.room == room.name,
        }
    }
}

impl Attachment {
    pub(crate) fn new(name: &str, path: String, size: u64) -> Attachment {
        Attachment {
            name: FileName::nearest(name).as_str().to_owned(),
            path,
            size,
            stored: None,
            is_copy: false,
            warning: None,
            upload: Upload::Idle,
            breaks: 0,
        }
    }

    pub(crate) fn copy_of(link: &FileLink) -> Attachment {
        Attachment {
            is_copy: true,
            ..Attachment::new(link.name.as_str(), link.path(), link.key.file.size)
        }
    }

    /// Returns the file in the chat of which this is a copy.
    pub(crate) fn original(&self) -> Option<FileLink> {
        FileLink::all_in(&self.path).find(|_| self.is_copy)
    }

    /// Returns the line for the message `id`, unless the file has to be uploaded first.
    pub(crate) fn line(&self, id: &MessageId, now: Ts) -> Option<&str> {
        let lasts = match self.upload {
            Upload::NotRepeated => UPLOAD_LASTS,
            _ => UPLOAD_AGAIN,
        };
        let stored = self.stored.as_ref()?;
        let is_own = self.link()?.key.message.id() == id;
        (is_own && now.since(stored.at) < lasts).then_some(&stored.line)
    }

    pub(crate) fn link(&self) -> Option<FileLink> {
        FileLink::all_in(&self.stored.as_ref()?.line).last()
    }

    pub(crate) fn failure(&self) -> Option<&str> {
        match &self.upload {
            Upload::Failed(why) => Some(why),
            _ => None,
        }
    }
}
