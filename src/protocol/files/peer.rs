//! The frames with which nodes copy files. They travel like those of [`PeerFrame`](crate::peer::PeerFrame).
//!
//! A frame is JSON. In `file_part`, a line end and the raw bytes follow.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::FileKey;

/// Maximum bytes of a file in one frame.
pub const PART_BYTES_MAX: u64 = 256 * 1024;

const START: &[u8] = br#"{"file_"#;

/// An answer repeats the `id` and the `file` of its request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileFrame {
    /// Asks for a part. With a `length` of 0, it asks only whether the node has the file.
    #[serde(rename = "file_ask")]
    Ask {
        id: u64,
        file: FileKey,
        offset: u64,
        length: u64,
    },
    #[serde(rename = "file_part")]
    Part {
        id: u64,
        file: FileKey,
        #[serde(skip)]
        bytes: Bytes,
    },
    /// Asks the node to fetch the file from the sender.
    #[serde(rename = "file_keep")]
    Keep { id: u64, file: FileKey },
    /// Says that the file is on the node's disk, and stays there.
    #[serde(rename = "file_kept")]
    Kept { id: u64, file: FileKey },
    /// Says that the node lacks the file, or does not keep it.
    #[serde(rename = "file_missing")]
    Missing { id: u64, file: FileKey },
}

impl FileFrame {
    /// Returns the length field and the frame.
    pub fn encode(&self) -> Bytes {
        let head = serde_json::to_vec(self).expect("plain data always becomes JSON");
        let (gap, bytes): (&[u8], &[u8]) = match self {
            FileFrame::Part { bytes, .. } => (b"\n", bytes),
            _ => (b"", b""),
        };
        let length = (head.len() + gap.len() + bytes.len()) as u32;
        [&length.to_be_bytes()[..], &head[..], gap, bytes]
            .concat()
            .into()
    }

    /// Parses a frame without its length field. Returns `None` for all other frames.
    pub fn decode(frame: &Bytes) -> Option<FileFrame> {
        frame.starts_with(START).then_some(())?;
        let end = frame.iter().position(|byte| *byte == b'\n');
        let mut decoded = serde_json::from_slice(&frame[..end.unwrap_or(frame.len())]).ok()?;
        if let FileFrame::Part { bytes, .. } = &mut decoded {
            *bytes = frame.slice(end? + 1..);
        }
        Some(decoded)
    }
}
