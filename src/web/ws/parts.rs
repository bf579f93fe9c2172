//! Large frames in several WebSocket messages, for clients that ask for `/ws?parts`.
//!
//! A browser tells the web app nothing of a message until it is complete, so a large frame on a slow line looks like a dead
//! server. Each part shows the web app that its connection makes progress.

use axum::http::Uri;
use tokio_tungstenite::tungstenite::Error;
use tokio_tungstenite::tungstenite::protocol::frame::FrameHeader;
use tokio_tungstenite::tungstenite::protocol::frame::coding::{Data, OpCode};

/// Maximum bytes of a frame in one part. They take half a second at 64 kbit/s, and the web app allows six of silence.
const PART_BYTES: usize = 4096;

/// The first character of a part says whether another follows. A whole frame begins with `{`.
const MORE_FOLLOWS: &str = "+";
const LAST_PART: &str = "=";

/// How a client wants to get large frames.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Framing {
    Whole,
    Parts,
}

impl Framing {
    pub(super) fn asked_by(uri: &Uri) -> Framing {
        let mut parameters = uri.query().unwrap_or_default().split('&');
        if parameters.any(|parameter| parameter.split('=').next() == Some("parts")) {
            Framing::Parts
        } else {
            Framing::Whole
        }
    }

    /// Appends the WebSocket messages that carry `frame`.
    pub(super) fn encode(self, mut frame: &str, bytes: &mut Vec<u8>) -> Result<(), Error> {
        let mut last_prefix = "";
        while self == Framing::Parts && frame.len() > PART_BYTES {
            let (part, rest) = frame.split_at(frame.floor_char_boundary(PART_BYTES));
            text_message(MORE_FOLLOWS, part, bytes)?;
            frame = rest;
            last_prefix = LAST_PART;
        }
        text_message(last_prefix, frame, bytes)
    }
}

fn text_message(prefix: &str, text: &str, bytes: &mut Vec<u8>) -> Result<(), Error> {
    let header = FrameHeader {
        opcode: OpCode::Data(Data::Text),
        ..FrameHeader::default()
    };
    header.format((prefix.len() + text.len()) as u64, bytes)?;
    bytes.extend_from_slice(prefix.as_bytes());
    bytes.extend_from_slice(text.as_bytes());
    Ok(())
}
