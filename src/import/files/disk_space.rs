//! Keeps temporary files from filling the disk. A small archive can unpack to terabytes.

use std::fs::File;
use std::io;

/// An import leaves this much free, or a twentieth of a small disk, because a node may use the same disk.
const SPARE_BYTES: u64 = 256 << 20;

/// Fails unless the file may grow by so many bytes.
pub(crate) fn check_space(file: &File, bytes: u64) -> io::Result<()> {
    // Some file systems tell no size.
    let Some(disk) = rustix::fs::fstatvfs(file)
        .ok()
        .filter(|disk| disk.f_blocks > 0)
    else {
        return Ok(());
    };
    let [size, free] =
        [disk.f_blocks, disk.f_bavail].map(|blocks| blocks.saturating_mul(disk.f_frsize));
    if bytes <= free.saturating_sub(SPARE_BYTES.min(size / 20)) {
        Ok(())
    } else {
        Err(io::Error::other("the unpacked export would fill the disk"))
    }
}
