//! Files as plain data: their links, the lines that open a connection for them, and the frames between nodes.
//!
//! A file belongs to one message, and is an ordinary link in its text. So the log says which files exist and who may read
//! them. `docs/FILES.md` is the manual.
//!
//! A long name is whole only in the label of its link, because an address has room for 100 bytes of it.

mod byte_size;
mod link;
mod name;
pub mod peer;
pub mod range;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

pub use self::byte_size::{ByteSize, count};
pub use self::link::{FileId, FileKey, FileLink, FileMessage};
pub use self::name::{FileName, NAME_BYTES_MAX, start_of};

/// Maximum files that a client attaches to one message. Their links have to fit into its text.
pub const MESSAGE_FILES_MAX: usize = 10;

/// An import writes this, the name and a backtick for a file that does not come.
pub const NAMED_FILE_PREFIX: &str = "file: `";

/// The base of links if neither a public URL nor a bridge says where the web app is.
pub const DEFAULT_WEB_URL: &str = "http://localhost:8080/";

/// A bridge sets this header to the address at which it was asked, such as `https://chat.example/`.
pub const WEB_URL_HEADER: &str = "chat-page";

/// A bridge sets this header if nobody can eavesdrop between it and its client.
pub const SECURE_HEADER: &str = "chat-secure";

/// A forwarded message begins with this, its author's name and a colon. By that line, readers know that it mentions nobody.
pub const FORWARDED_PREFIX: &str = "Forwarded from ";

/// Returns the text with which a message is forwarded, without its files. It does not name the room, which may be private.
pub fn forwarded_text(author: &str, words: &str) -> String {
    let quoted = words.trim_end().lines().map(|line| format!("\n> {line}"));
    format!("{FORWARDED_PREFIX}{author}:{}", quoted.collect::<String>())
}

/// The first line of a connection for files. After the node's answer, both sides speak HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum FilesHello {
    Files {
        /// Shows that the client is a bridge of this cluster.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<String>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum FilesAnswer {
    /// Answers [`FilesHello`]. `max` is the size of the largest file that the node takes, in bytes.
    Files { max: u64 },
    /// Answers an upload. `link` is Markdown, and `copies` counts the disks that have the file.
    File {
        link: String,
        copies: u32,
        /// Tells the sender that the file keeps its location. The words follow the file's name.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        warning: Option<String>,
    },
}

/// A bridge gets a list of `ExtraFigures` at this path of a node.
pub const FIGURES_PATH: &str = "/figures";

impl FilesHello {
    pub fn read(line: &str) -> Option<FilesHello> {
        serde_json::from_str(line).ok()
    }

    pub fn encode(&self) -> String {
        serde_json::to_string(self).expect("plain data always becomes JSON") + "\n"
    }
}

impl FilesAnswer {
    pub fn encode(&self) -> String {
        serde_json::to_string(self).expect("plain data always becomes JSON") + "\n"
    }
}
