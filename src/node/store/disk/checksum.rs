//! The checksum of a backup. It stands in a block behind the database, which SQLite ignores.

use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::FileExt;
use std::path::Path;

/// The size of the block. It is that of a page, so the file still consists of whole pages.
pub(super) const BLOCK_BYTES: u64 = 4096;

/// The block has this text, the hash in hex digits, a line end, and then zeros.
const BLOCK_START: &[u8] = b"chat backup; BLAKE3 of all bytes before this text: ";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Checksum {
    Missing,
    Right,
    Wrong,
}

pub(super) fn append(path: &Path) -> io::Result<()> {
    let block = block_for(File::open(path)?)?;
    let mut file = OpenOptions::new().append(true).open(path)?;
    file.write_all(&block)
}

pub(super) fn verify(path: &Path) -> io::Result<Checksum> {
    let file = File::open(path)?;
    let Some(covered) = file.metadata()?.len().checked_sub(BLOCK_BYTES) else {
        return Ok(Checksum::Missing);
    };
    let mut block = vec![0; BLOCK_BYTES as usize];
    file.read_exact_at(&mut block, covered)?;
    if !block.starts_with(BLOCK_START) {
        return Ok(Checksum::Missing);
    }
    Ok(if block == block_for(file.take(covered))? {
        Checksum::Right
    } else {
        Checksum::Wrong
    })
}

fn block_for(content: impl Read) -> io::Result<Vec<u8>> {
    let hash = blake3::Hasher::new().update_reader(content)?.finalize();
    let mut block = [BLOCK_START, hash.to_hex().as_bytes(), b"\n"].concat();
    block.resize(BLOCK_BYTES as usize, 0);
    Ok(block)
}
