//! Tells the type of a file by its first bytes. Its name says nothing, because the sender chooses it.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

use chat_common::text_file::guess_encoding;
use image::ImageFormat;

/// So many bytes decide whether a file is text.
const START_BYTES: usize = 1024;

/// So many bytes decide its encoding. The first umlaut of a table may come late.
const ENCODING_BYTES: usize = 64 * 1024;

/// The brands of MP4 files with video. HEIC and AVIF images have the same container. QuickTime counts as MP4,
/// because Chromium saves `video/quicktime` and does not play it.
const MP4_BRANDS: [&[u8]; 9] = [
    b"iso", b"mp4", b"avc", b"M4V", b"das", b"MSN", b"XAV", b"3g", b"qt ",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileKind {
    Image(ImageFormat),
    /// Audio or video, with its media type.
    Media(&'static str),
    /// Any text, also HTML and SVG, with its media type.
    Text(&'static str),
    Other,
}

impl FileKind {
    pub(super) fn of(file: &File) -> io::Result<FileKind> {
        let mut start = [0; START_BYTES];
        let length = file.read_at(&mut start, 0)?;
        let kind = FileKind::of_start(&start[..length]);
        if !matches!(kind, FileKind::Text(_)) || length < START_BYTES {
            return Ok(kind);
        }
        let mut more = vec![0; ENCODING_BYTES];
        let length = file.read_at(&mut more, 0)?;
        Ok(FileKind::of_text(&more[..length]).unwrap_or(kind))
    }

    pub(super) fn media_type(self) -> &'static str {
        match self {
            FileKind::Image(format) => format.to_mime_type(),
            FileKind::Media(media_type) | FileKind::Text(media_type) => media_type,
            FileKind::Other => "application/octet-stream",
        }
    }

    fn of_start(start: &[u8]) -> FileKind {
        let at = |offset: usize, magic: &[u8]| {
            let rest = start.get(offset..);
            rest.is_some_and(|rest| rest.starts_with(magic))
        };
        let has = |word: &[u8]| start.windows(word.len()).any(|bytes| bytes == word);
        match start {
            [0x89, b'P', b'N', b'G', b'\r', b'\n', 0x1a, b'\n', ..] => {
                FileKind::Image(ImageFormat::Png)
            }
            [0xff, 0xd8, 0xff, ..] => FileKind::Image(ImageFormat::Jpeg),
            _ if at(0, b"GIF87a") || at(0, b"GIF89a") => FileKind::Image(ImageFormat::Gif),
            _ if at(0, b"RIFF") && at(8, b"WEBP") => FileKind::Image(ImageFormat::WebP),
            _ if at(0, b"RIFF") && at(8, b"WAVE") => FileKind::Media("audio/wav"),
            _ if at(0, b"fLaC\0") || at(0, b"fLaC\x80") => FileKind::Media("audio/flac"),
            [0xff, 0xf0 | 0xf1 | 0xf8 | 0xf9, ..] => FileKind::Media("audio/aac"),
            [0, ..] if at(4, b"ftypM4A") || at(4, b"ftypM4B") => FileKind::Media("audio/mp4"),
            [0, ..] if at(4, b"ftyp") && MP4_BRANDS.iter().any(|brand| at(8, brand)) => {
                FileKind::Media("video/mp4")
            }
            // Old QuickTime files name no brand.
            [0, ..] if at(4, b"moov") || at(4, b"wide") => FileKind::Media("video/mp4"),
            [0x1a, 0x45, 0xdf, 0xa3, ..] if has(b"webm") => FileKind::Media("video/webm"),
            [0x1a, 0x45, 0xdf, 0xa3, ..] => FileKind::Media("video/x-matroska"),
            _ if at(0, b"OggS\0") && has(b"theora") => FileKind::Media("video/ogg"),
            _ if at(0, b"OggS\0") => FileKind::Media("audio/ogg"),
            [b'I', b'D', b'3', 2..=4, ..] | [0xff, 0xfa | 0xfb | 0xf2 | 0xf3 | 0xe2 | 0xe3, ..] => {
                FileKind::Media("audio/mpeg")
            }
            _ if at(0, b"%PDF-") => FileKind::Other,
            _ => FileKind::of_text(start).unwrap_or(FileKind::Other),
        }
    }

    fn of_text(start: &[u8]) -> Option<FileKind> {
        Some(FileKind::Text(match guess_encoding(start)?.name() {
            "UTF-16LE" => "text/plain; charset=utf-16le",
            "UTF-16BE" => "text/plain; charset=utf-16be",
            "windows-1252" => "text/plain; charset=windows-1252",
            _ => "text/plain; charset=utf-8",
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_bytes_decide_the_type() {
        let cases: [(&[u8], &str); 15] = [
            (b"", "text/plain"),
            (b"<svg onload='alert(1)'>", "text/plain"),
            (b"Gr\xc3", "text/plain"),
            (b"ID3 tags are", "text/plain"),
            (b"%PDF-1.7\n", "application/octet-stream"),
            (b"\xff\xfeh\0i\0", "text/plain; charset=utf-16le"),
            (b"M\xfcller", "text/plain; charset=windows-1252"),
            (b"\0\0\0\x14ftypqt  ", "video/mp4"),
            (b"\x1a\x45\xdf\xa3..matroska", "video/x-matroska"),
            (b"fLaC\0\0\0\x22", "audio/flac"),
            (b"\xff\xf1\x50\x80", "audio/aac"),
            (b"\0\0\0\x18ftypheic", "application/octet-stream"),
            (b"\0\0\0\x18ftypisom", "video/mp4"),
            (b"\x1a\x45\xdf\xa3..webm", "video/webm"),
            (b"RIFF\0\0\0\0WEBPVP8 ", "image/webp"),
        ];
        for (start, expected) in cases {
            let found = FileKind::of_start(start).media_type();
            assert!(found.starts_with(expected), "{start:?}: {found}");
        }
    }
}
