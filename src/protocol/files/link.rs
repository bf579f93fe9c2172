//! The link to a file: `files/MESSAGE/FILE/NAME`, below the address of the web app.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::name::FileName;
use crate::{ErrorCode, MessageId, Nonce, Refusal, Uid};

const FOLDER: &str = "files/";

/// Maximum bytes of the nonce of a message with files.
const NONCE_BYTES_MAX: usize = 32;

/// The id of a message that can have files. Its nonce has only ASCII letters and digits, so the id is safe in a path.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileMessage(MessageId);

/// Says which bytes a file has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileId {
    /// The first half of the bytes' BLAKE3.
    hash: u128,
    pub size: u64,
    /// The width and the height of an image, as it is shown.
    pub pixels: Option<(u32, u32)>,
}

/// Names a stored file, as `MESSAGE/FILE`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct FileKey {
    pub message: FileMessage,
    pub file: FileId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileLink {
    pub key: FileKey,
    pub name: FileName,
}

impl FileMessage {
    pub fn new(uid: &Uid, nonce: &str) -> Result<FileMessage, Refusal> {
        if !(1..=NONCE_BYTES_MAX).contains(&nonce.len())
            || !nonce.bytes().all(|byte| byte.is_ascii_alphanumeric())
        {
            let message = format!(
                "a message with files has a nonce of 1 to {NONCE_BYTES_MAX} ASCII letters and digits"
            );
            return Err(Refusal::new(ErrorCode::BadNonce, message));
        }
        Ok(FileMessage(MessageId::new(uid, &Nonce::parse(nonce)?)))
    }

    pub fn parse(id: &str) -> Option<FileMessage> {
        let (uid, nonce) = id.split_once('.')?;
        FileMessage::new(&Uid::parse(uid).ok()?, nonce).ok()
    }

    pub fn id(&self) -> &MessageId {
        &self.0
    }

    pub fn key(&self, file: FileId) -> FileKey {
        let message = self.clone();
        FileKey { message, file }
    }

    /// Returns the files of this message if it has this text, each once. A link to a file of another message is none.
    pub fn attachments(&self, text: &str) -> Vec<FileLink> {
        let mut found: Vec<FileLink> = Vec::new();
        for link in FileLink::all_in(text) {
            if link.key.message == *self && found.iter().all(|known| known.key != link.key) {
                found.push(link);
            }
        }
        found
    }

    /// Returns the text with only the labels of this message's files.
    pub fn without_addresses(&self, text: &str) -> String {
        self.replace_addresses(text, |_| String::new())
    }

    /// Returns the text with this message's files at the web app's present address, which ends with a slash.
    pub fn with_address(&self, text: &str, public_url: &str) -> String {
        self.replace_addresses(text, |link| format!("{public_url}{}", link.path()))
    }

    fn replace_addresses(&self, text: &str, address: impl Fn(&FileLink) -> String) -> String {
        let mut pieces = text.split("](");
        let mut kept = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            kept.push_str("](");
            let end = piece.find([')', ' ', '\n']).unwrap_or(0);
            match self.attachments(&piece[..end]).first() {
                Some(link) => kept += &(address(link) + &piece[end..]),
                None => kept += piece,
            }
        }
        kept
    }
}

impl FileId {
    pub fn new(hash: &blake3::Hash, size: u64, pixels: Option<(u32, u32)>) -> FileId {
        let half = hash.as_bytes().first_chunk().copied().unwrap_or_default();
        let hash = u128::from_be_bytes(half);
        FileId { hash, size, pixels }
    }

    /// Accepts only the form that this type writes, so that a file has one path.
    pub fn parse(text: &str) -> Option<FileId> {
        let mut parts = text.splitn(3, '-');
        let hash = u128::from_str_radix(parts.next()?, 16).ok()?;
        let size = parts.next()?.parse().ok()?;
        let pixels = match parts.next() {
            Some(pixels) => {
                let (width, height) = pixels.split_once('x')?;
                Some((width.parse().ok()?, height.parse().ok()?))
            }
            None => None,
        };
        let id = FileId { hash, size, pixels };
        (id.to_string() == text).then_some(id)
    }

    /// Returns the size of the part that `?preview=top` shows, if this is an image like the screenshot of a long page.
    /// Phones' screens are up to 2.4 times as high as wide.
    pub fn top_pixels(&self) -> Option<(u32, u32)> {
        let (width, height) = self.pixels?;
        let is_long = 2 * u64::from(height) > 5 * u64::from(width) && height > 800;
        is_long.then(|| (width, width + width / 4))
    }

    /// Returns whether the bytes that `hasher` has read are this file.
    pub fn matches(&self, hasher: &blake3::Hasher) -> bool {
        *self == FileId::new(&hasher.finalize(), hasher.count(), self.pixels)
    }
}

impl FileKey {
    pub fn parse(text: &str) -> Option<FileKey> {
        let (message, file) = text.split_once('/')?;
        Some(FileMessage::parse(message)?.key(FileId::parse(file)?))
    }
}

impl FileLink {
    /// Returns the links in a text, whatever their base.
    pub fn all_in(text: &str) -> impl Iterator<Item = FileLink> {
        let starts = text.match_indices(FOLDER);
        starts.filter_map(|(at, _)| {
            let FileLink { key, name } = FileLink::at_start(&text[at + FOLDER.len()..])?;
            let label = name.has_gap().then(|| label_before(&text[..at])).flatten();
            let whole = label.and_then(|label| name.completed_by(label));
            let name = whole.unwrap_or(name);
            Some(FileLink { key, name })
        })
    }

    /// Reads a line as a node of any version writes it, so that showing the name alone hides no words. Also returns the
    /// link's base.
    pub fn of_line(line: &str) -> Option<(FileLink, &str)> {
        let inner = line.strip_prefix('[')?.strip_suffix(')')?;
        let (label, address) = inner.rsplit_once("](")?;
        let link = FileLink::all_in(line).last()?;
        let (base, name) = address.rsplit_once(&format!("{FOLDER}{}/", link.key))?;
        let is_name = FileName::decode(name).is_ok_and(|decoded| decoded.encoded() == name);
        let is_label = label == link.name.label() || label == link.name.plain_label();
        (is_name && is_label && !base.contains(char::is_whitespace)).then_some((link, base))
    }

    /// Reads `MESSAGE/FILE/NAME` at the start of a text. An edit that spoils the name does not lose the file.
    pub fn at_start(text: &str) -> Option<FileLink> {
        let mut parts = text.splitn(3, '/');
        let message = FileMessage::parse(parts.next()?)?;
        let key = message.key(FileId::parse(parts.next()?)?);
        let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | '%');
        let name = parts.next()?.split(|c| !is_of_name(c)).next()?;
        let name = FileName::decode(name).unwrap_or_else(|_| FileName::nearest(""));
        Some(FileLink { key, name })
    }

    /// Returns the path below the address of the web app.
    pub fn path(&self) -> String {
        format!("{FOLDER}{}/{}", self.key, self.name.encoded())
    }

    /// Returns the line for the message. `base` is the address of the web app, with its last slash.
    pub fn markdown(&self, base: &str) -> String {
        let label = self.name.label();
        let name = self.name.in_address().encoded();
        format!("[{label}]({base}{FOLDER}{}/{name})", self.key)
    }
}

/// Returns the label of the link at the start of the text's last line.
fn label_before(text: &str) -> Option<&str> {
    let line = text.rsplit('\n').next()?.strip_prefix('[')?;
    line.rsplit_once("](").map(|(label, _)| label)
}

impl fmt::Display for FileMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.as_str())
    }
}

impl fmt::Display for FileId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}-{}", self.hash, self.size)?;
        match self.pixels {
            Some((width, height)) => write!(f, "-{width}x{height}"),
            None => Ok(()),
        }
    }
}

impl fmt::Display for FileKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.message, self.file)
    }
}

impl TryFrom<String> for FileKey {
    type Error = &'static str;

    fn try_from(text: String) -> Result<FileKey, &'static str> {
        FileKey::parse(&text).ok_or("that is not a link to a file")
    }
}

impl From<FileKey> for String {
    fn from(key: FileKey) -> String {
        key.to_string()
    }
}
