//! Tells from its first bytes whether a file is compressed or an archive. The name of a file proves nothing.

use std::io::{self, Cursor, Read};

use flate2::read::MultiGzDecoder;

/// Enough for the header of a tar file, and for the first lines of a text.
const HEAD_BYTES: u64 = 4096;

const TAR_HEADER_BYTES: usize = 512;
const TAR_CHECKSUM: std::ops::Range<usize> = 148..156;

const SIGNATURES: [(&[u8], Wrapping); 8] = [
    (b"PK\x03\x04", Wrapping::Zip),
    (b"PK\x05\x06", Wrapping::Zip),
    (b"\x1f\x8b", Wrapping::Other("gzip")),
    (b"BZh", Wrapping::Other("bzip2")),
    (b"\xfd7zXZ\0", Wrapping::Other("xz")),
    (b"\x28\xb5\x2f\xfd", Wrapping::Other("zstd")),
    (b"7z\xbc\xaf\x27\x1c", Wrapping::Other("7-Zip")),
    (b"Rar!\x1a\x07", Wrapping::Other("RAR")),
];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Wrapping {
    Zip,
    Tar,
    Other(&'static str),
}

/// A file without its outer layer of gzip, if it has one.
pub(super) struct Unwrapped<'a> {
    /// The first bytes of `content`.
    pub head: Vec<u8>,
    pub content: Box<dyn Read + 'a>,
    pub was_gzip: bool,
}

impl<'a> Unwrapped<'a> {
    pub(super) fn new(file: impl Read + 'a) -> io::Result<Unwrapped<'a>> {
        let outer = Unwrapped::peek(file, false)?;
        match outer.wrapping() {
            Some(Wrapping::Other("gzip")) => {
                Unwrapped::peek(MultiGzDecoder::new(outer.content), true)
            }
            Some(_) | None => Ok(outer),
        }
    }

    pub(super) fn wrapping(&self) -> Option<Wrapping> {
        let mut signatures = SIGNATURES.iter();
        let signed = signatures.find(|(signature, _)| self.head.starts_with(signature));
        let is_tar = || is_tar_header(&self.head).then_some(Wrapping::Tar);
        signed.map(|(_, wrapping)| *wrapping).or_else(is_tar)
    }

    fn peek(mut file: impl Read + 'a, was_gzip: bool) -> io::Result<Unwrapped<'a>> {
        let mut head = Vec::new();
        file.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
        Ok(Unwrapped {
            content: Box::new(Cursor::new(head.clone()).chain(file)),
            head,
            was_gzip,
        })
    }
}

impl Wrapping {
    pub(super) fn refusal(self) -> String {
        let program = match self {
            Wrapping::Zip => "ZIP",
            Wrapping::Tar => "tar",
            Wrapping::Other(program) => program,
        };
        format!("is packed with {program}: unpack it first")
    }
}

/// Old tar files have no signature, but every header has the sum of its bytes, in which the sum itself counts as spaces.
fn is_tar_header(head: &[u8]) -> bool {
    let Some(header) = head.get(..TAR_HEADER_BYTES) else {
        return false;
    };
    let written = String::from_utf8_lossy(&header[TAR_CHECKSUM]);
    let Ok(written) = u32::from_str_radix(written.trim_matches([' ', '\0']), 8) else {
        return false;
    };
    let counted = |(at, byte): (usize, &u8)| {
        if TAR_CHECKSUM.contains(&at) {
            u32::from(b' ')
        } else {
            u32::from(*byte)
        }
    };
    header.iter().enumerate().map(counted).sum::<u32>() == written
}
