//! A node's disk: an ext4 file system in an image file, so that the test can simulate power cuts.
//!
//! Data that the node has not flushed stays in memory and does not reach the image file. A copy of the image file
//! therefore has the same content as the disk after a power cut: everything that was written to the disk, and nothing
//! that was still pending. (The model does not include disks that lose data after confirming the write.)

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use tokio::time::{Instant, sleep};

use crate::shell;

/// The size of a disk without the space for messages. It has room for the write-ahead log, indices and the file
/// system's metadata.
const DISK_BYTES: u64 = 256 * 1024 * 1024;
/// A generous estimate of the disk space that one write operation of a client uses.
const WRITE_BYTES: u64 = 4 * 1024;
/// How long the kernel may go on writing to a disk after its node was suspended.
const FLUSH_DEADLINE: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The name of a file that takes up all free space, to simulate a full disk.
const FILLER: &str = "filler";

#[derive(Debug)]
pub struct Disk {
    image: PathBuf,
    mounted_at: PathBuf,
}

impl Disk {
    /// Creates and mounts an empty disk that has space for `ops` write operations.
    pub fn create(folder: &Path, name: &str, ops: u64) -> Result<Disk> {
        let disk = Disk {
            image: folder.join(format!("{name}.disk")),
            mounted_at: folder.join(name),
        };
        let file = std::fs::File::create(&disk.image)?;
        file.set_len(DISK_BYTES + ops * WRITE_BYTES)?;
        drop(file);
        // These options make `mkfs` initialize the whole file system now. Otherwise the kernel would do so later, and
        // would write to the disk even while the node is suspended.
        let image = path_str(&disk.image);
        let lazy = "lazy_itable_init=0,lazy_journal_init=0";
        shell::run_line(&format!("mkfs.ext4 -q -m 0 -J size=8 -E {lazy} {image}"))?;
        std::fs::create_dir_all(&disk.mounted_at)?;
        disk.mount()?;
        Ok(disk)
    }

    pub fn data(&self) -> PathBuf {
        self.mounted_at.join("data")
    }

    pub fn mount(&self) -> Result<()> {
        let image = path_str(&self.image);
        let at = path_str(&self.mounted_at);
        shell::run_line(&format!("mount -o loop,noatime {image} {at}")).map(|_| ())
    }

    pub fn unmount(&self) -> Result<()> {
        shell::run_line(&format!("umount {}", path_str(&self.mounted_at))).map(|_| ())
    }

    /// Copies the disk of a suspended node, in the state in which a power cut would leave the disk. Retries if the
    /// kernel writes to the disk during the copy: such a copy could contain a later write but lack an earlier one,
    /// which cannot happen in a real power cut.
    pub async fn copy_at_power_cut(&self, to: &str) -> Result<PathBuf> {
        let copy = self.image.with_extension(to);
        let deadline = Instant::now() + FLUSH_DEADLINE;
        while Instant::now() < deadline {
            let before = self.write_stats()?;
            if before.in_flight == 0 {
                self.copy_image(&copy)?;
                if self.write_stats()? == before {
                    return Ok(copy);
                }
            }
            sleep(POLL_INTERVAL).await;
        }
        bail!("{} goes on writing", self.image.display())
    }

    /// Copies the disk's image file. The disk must be unmounted or idle.
    pub fn copy_image(&self, copy: &Path) -> Result<()> {
        shell::run_line(&format!(
            "cp --sparse=always {} {}",
            path_str(&self.image),
            path_str(copy)
        ))
        .map(|_| ())
    }

    pub fn copy_name(&self, to: &str) -> PathBuf {
        self.image.with_extension(to)
    }

    /// Unmounts the disk, replaces its image file by `copy`, and mounts it again.
    pub fn replace_with(&self, copy: &Path) -> Result<()> {
        self.unmount()?;
        std::fs::rename(copy, &self.image)?;
        self.mount()
    }

    /// Fills the disk until no block is free.
    pub fn fill(&self) -> Result<()> {
        let filler = self.mounted_at.join(FILLER);
        // Allocates large pieces first, and halves their size whenever one no longer fits.
        let mut piece = DISK_BYTES;
        let mut length: u64 = 0;
        while piece >= 4096 {
            let words = format!("fallocate -o {length} -l {piece} {}", path_str(&filler));
            if shell::run_line(&words).is_ok() {
                length += piece;
            } else {
                length = std::fs::metadata(&filler).map_or(0, |file| file.len());
                length = length.next_multiple_of(4096);
                piece /= 2;
            }
        }
        Ok(())
    }

    pub fn free_space(&self) -> Result<()> {
        std::fs::remove_file(self.mounted_at.join(FILLER)).context("removing the filler")
    }

    /// Returns how much has been written to the disk's device so far.
    fn write_stats(&self) -> Result<WriteStats> {
        let device = shell::run_line(&format!(
            "findmnt -n -o SOURCE {}",
            path_str(&self.mounted_at)
        ))?;
        let device = device
            .trim()
            .rsplit('/')
            .next()
            .unwrap_or_default()
            .to_owned();
        let stat = std::fs::read_to_string(format!("/sys/block/{device}/stat"))?;
        let figures: Vec<u64> = stat
            .split_whitespace()
            .filter_map(|figure| figure.parse().ok())
            .collect();
        // See Documentation/block/stat.rst in the Linux kernel's sources for the fields.
        match figures[..] {
            [_, _, _, _, writes, _, sectors, _, in_flight, ..] => Ok(WriteStats {
                writes,
                sectors,
                in_flight,
            }),
            _ => bail!("/sys/block/{device}/stat says {stat:?}"),
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
struct WriteStats {
    writes: u64,
    sectors: u64,
    in_flight: u64,
}

/// Returns the path as text for `shell::run_line`, which splits its argument at spaces. The path must contain no
/// spaces.
fn path_str(path: &Path) -> String {
    path.display().to_string()
}
