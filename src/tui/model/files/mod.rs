//! The data of files: uploads, downloads and previews. The runtime takes
//! [`FileJob`]s from here, and answers with [`FileEvent`]s.

pub(crate) mod previews;
pub(crate) mod text_view;
pub(crate) mod uploads;

use std::collections::{HashMap, VecDeque};

use chat_client::file_transfer::{TransferError, Uploaded};
use chat_protocol::files::{FileKey, FileLink};
use chat_protocol::{MessageId, Nonce, RoomRef, Uid};

use self::previews::{Preview, Previews, Shape};
use self::uploads::{Attachment, MessageFiles, Upload};
use crate::input::composer::Purpose;
use crate::text::web_address::WebAddress;

/// Names an upload or a download.
pub(crate) type TransferId = u64;

#[derive(Clone, Debug, Default)]
pub(crate) struct Files {
    /// The files of composers, and of the messages in the outbox.
    pub unsent: Vec<MessageFiles>,
    /// The files that the user has asked to save. The first one is being fetched.
    pub saving: VecDeque<(TransferId, FileLink)>,
    /// Those of them that the desktop shows once they are saved.
    pub opening: Vec<FileKey>,
    /// The download of the text that the user waits for.
    pub reading: Option<TransferId>,
    /// The download of a pinned file for the offline copy.
    pub copying: Option<(TransferId, FileKey)>,
    /// Whether the user sits at this machine's desktop. It permits nothing: the runtime's `Confinement` does.
    pub has_desktop: bool,
    /// The composer whose text is in the user's editor.
    pub edited: Option<EditedPlace>,
    /// The bytes that each running transfer has moved.
    pub progress: HashMap<TransferId, u64>,
    pub previews: Previews,
    /// The paste that the attach key takes, until the user presses another key.
    pub pasted: Option<Pasted>,
    pub jobs: VecDeque<FileJob>,
    last_id: TransferId,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EditedPlace {
    pub room: Option<String>,
    pub thread: Option<MessageId>,
    pub purpose: Purpose,
}

/// Something for the desktop's browser, mail program or viewer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Launch {
    Address(WebAddress),
    /// The path of a file that the client has saved.
    Saved(String),
}

#[derive(Clone, Debug)]
pub(crate) struct Pasted {
    pub source: Source,
    /// False if the paste was too long for the composer.
    pub is_inserted: bool,
    /// The composer's text after the paste. It differs if a click has led to another room.
    pub text_after: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Source {
    Paths(Vec<String>),
    Text(String),
    Clipboard,
}

/// The input with which the user has attached something.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Trigger {
    /// This line, which returns to the composer after a failure.
    Command(String),
    /// A key after a paste, which leaves the composer after a success.
    Paste,
    /// A key on the composer's whole text, which then leaves too.
    WholeText,
    Key,
}

/// The runtime answers the first three before it reads the next key.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum FileJob {
    Open(Source, Trigger),
    /// Looks whether pasted paths name files.
    Look(Vec<String>),
    /// Lists the paths that begin with this text.
    Complete(String),
    Upload {
        id: TransferId,
        file: Attachment,
        room: RoomRef,
        nonce: Nonce,
    },
    Save(TransferId, FileLink),
    /// Fetches a text file into memory.
    Read(TransferId, FileLink),
    Launch(Launch),
    /// Runs the user's editor on this text.
    Edit(String),
    /// Asks whether all readers of the room can open the files of these links.
    CheckLinks(Vec<FileLink>, RoomRef),
    Preview {
        link: FileLink,
        shape: Shape,
        slot: u8,
    },
    /// Makes a profile picture of the image at this path.
    OwnPicture(String),
    /// Encodes a person's profile picture for the terminal.
    Portrait(Uid, Vec<u8>),
}

#[derive(Debug)]
pub(crate) enum FileEvent {
    Opened(Trigger, Result<Vec<Attachment>, String>),
    /// The pasted paths name this many files.
    Found(usize),
    /// The typed text, and the paths that begin with it. Those of folders end with a slash.
    Completed(String, Vec<String>),
    /// The link whose file not all readers of the room can open, if there is one.
    LinksChecked(Option<FileLink>),
    Uploaded(TransferId, Result<Uploaded, TransferError>),
    /// The result is the path of the new file.
    Saved(TransferId, Result<String, String>),
    Read(TransferId, Result<String, String>),
    Launched(Launch, Result<(), String>),
    Edited(Result<String, String>),
    Previewed(FileKey, Shape, Result<Preview, String>),
    /// The result is a JPEG.
    OwnPicture(Result<Vec<u8>, String>),
    Portrait(Uid, Result<Preview, String>),
}

impl Files {
    pub(crate) fn next_id(&mut self) -> TransferId {
        self.last_id += 1;
        self.last_id
    }

    /// Returns false once the user has cancelled the transfer. The runtime then ends it.
    pub(crate) fn wants(&self, id: TransferId) -> bool {
        let mut files = self.unsent.iter().flat_map(|message| &message.files);
        files.any(|file| file.upload == Upload::Running(id))
            || self.saving.front().is_some_and(|(first, _)| *first == id)
            || self.reading == Some(id)
            || self.is_copying(id)
    }

    pub(crate) fn is_copying(&self, id: TransferId) -> bool {
        self.copying.as_ref().is_some_and(|copying| copying.0 == id)
    }

    /// Returns the files of a message in the outbox.
    pub(crate) fn of_message(&self, nonce: &Nonce) -> Option<&MessageFiles> {
        self.unsent.iter().find(|message| message.nonce == *nonce)
    }

    pub(crate) fn of_message_mut(&mut self, nonce: &Nonce) -> Option<&mut MessageFiles> {
        let mut unsent = self.unsent.iter_mut();
        unsent.find(|message| message.nonce == *nonce)
    }

    pub(crate) fn percent(&self, id: TransferId, size: u64) -> u64 {
        let done = self.progress.get(&id).copied().unwrap_or(0);
        (done.saturating_mul(100) / size.max(1)).min(100)
    }
}
