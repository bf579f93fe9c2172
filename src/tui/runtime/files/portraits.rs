//! Profile pictures: the user's own from a file, and another's for the terminal. Both functions block.

use std::fs;

use chat_protocol::Uid;
use ratatui::layout::Size;

use super::local;
use super::transfers::Finished;
use crate::model::files::FileEvent;
use crate::model::files::previews::{Graphics, PREVIEWS_MAX};
use crate::tty::graphics::ImageSupport;
use crate::tty::pictures::{self, Encoder};

/// The client reads no larger image, because it holds the whole file in memory.
const FILE_BYTES_MAX: u64 = 64 << 20;

/// The cells of the picture on a card, which are about square.
const CARD_PICTURE: Size = Size::new(24, 12);

pub(super) fn scale(path: &str) -> Finished {
    let jpeg = local::describe(path).and_then(|file| {
        if file.size > FILE_BYTES_MAX {
            return Err(format!("{path} is too large for a picture"));
        }
        let bytes = fs::read(&file.path).map_err(|error| format!("{path}: {error}"))?;
        pictures::profile_picture(&bytes)
            .ok_or(format!("{path} is not a JPEG, PNG, GIF or WebP image"))
    });
    FileEvent::OwnPicture(jpeg).into()
}

pub(super) fn encode(uid: Uid, jpeg: &[u8], mut support: ImageSupport, cell: Size) -> Finished {
    if support.graphics != Graphics::Kitty {
        support.graphics = Graphics::Blocks;
    }
    // No preview of a file has this slot.
    let encoder = Encoder {
        support,
        cell,
        size: CARD_PICTURE,
        slot: PREVIEWS_MAX,
    };
    let (preview, transmission) = match encoder.encode(jpeg) {
        Ok(picture) => (Ok(picture.preview), picture.transmission),
        Err(why) => (Err(why), None),
    };
    Finished {
        event: FileEvent::Portrait(uid, preview),
        transmission,
    }
}
