//! The machine's time zone. The terminal client and `chat tail` reload it when it changes, because a laptop may travel
//! while they run.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;

/// The file with this machine's time zone, for all programs that use the C library.
const LOCAL_TIME: &str = "/etc/localtime";

#[derive(Debug)]
pub struct LocalZone {
    /// The file with the time zone, or `None` if the environment variable `TZ` sets the zone. That zone does not change
    /// while the process runs.
    file: Option<PathBuf>,
    was_checked: bool,
    last_stamp: Option<FileStamp>,
}

/// Device, inode and modification time of a file. They change when the file is replaced or rewritten.
type FileStamp = (u64, u64, i64, i64);

impl Default for LocalZone {
    fn default() -> LocalZone {
        LocalZone::new()
    }
}

impl LocalZone {
    pub fn new() -> LocalZone {
        let file = std::env::var_os("TZ").is_none().then(|| LOCAL_TIME.into());
        LocalZone {
            file,
            was_checked: false,
            last_stamp: None,
        }
    }

    /// Returns the zone if it has changed since the last call; the first call always returns it.
    pub fn take_change(&mut self) -> Option<TimeZone> {
        let stamp = self.file.as_ref().and_then(|file| {
            let file = fs::metadata(file).ok()?;
            Some((file.dev(), file.ino(), file.mtime(), file.mtime_nsec()))
        });
        let is_first = !std::mem::replace(&mut self.was_checked, true);
        if !is_first && stamp == self.last_stamp {
            return None;
        }
        self.last_stamp = stamp;
        // Read the file directly, because the library `jiff` caches the zone for minutes.
        let read = self.file.as_ref().and_then(|file| fs::read(file).ok());
        let name = self.file.as_deref().and_then(zone_name);
        let name = name.as_deref().unwrap_or("Local");
        let read = read.and_then(|rules| TimeZone::tzif(name, &rules).ok());
        read.or_else(|| is_first.then(TimeZone::system))
    }
}

/// Returns a name such as `Europe/Berlin`, if the file is a link into the time zone database.
fn zone_name(file: &Path) -> Option<String> {
    let target = fs::read_link(file).ok()?;
    Some(target.to_str()?.split_once("zoneinfo/")?.1.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a time zone file (TZif, RFC 9636) for a zone that is always `east` hours ahead of UTC.
    fn tzif_file(east: i8) -> Vec<u8> {
        let header = |version: u8| {
            let mut header = b"TZif".to_vec();
            header.push(version);
            header.extend([0; 15]);
            // The counts in the header: `isutcnt`, `isstdcnt`, `leapcnt`, `timecnt`, `typecnt` and `charcnt`.
            for count in [0u32, 0, 0, 0, 1, 4] {
                header.extend(count.to_be_bytes());
            }
            header.extend((i32::from(east) * 3600).to_be_bytes());
            header.extend([0, 0]);
            header.extend(b"LOC\0");
            header
        };
        let mut file = header(b'2');
        file.extend(header(b'2'));
        file.extend(format!("\nLOC{}\n", -east).bytes());
        file
    }

    #[test]
    fn a_time_zone_from_the_environment_is_reported_once() {
        let mut zone = LocalZone {
            file: None,
            was_checked: false,
            last_stamp: None,
        };
        assert!(zone.take_change().is_some());
        assert_eq!(zone.take_change(), None);
    }

    #[test]
    fn a_change_of_the_machines_time_zone_is_noticed() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("localtime");
        let mut zone = LocalZone {
            file: Some(file.clone()),
            was_checked: false,
            last_stamp: None,
        };
        let hour = |zone: TimeZone| jiff::Timestamp::UNIX_EPOCH.to_zoned_datetime(zone).hour();
        for east in [1, 9] {
            // Replace the file, as the system does.
            let new = folder.path().join("new");
            fs::write(&new, tzif_file(east)).unwrap();
            fs::rename(&new, &file).unwrap();
            assert_eq!(zone.take_change().map(hour), Some(east));
            assert_eq!(zone.take_change(), None);
        }
        fs::remove_file(&file).unwrap();
        assert_eq!(
            zone.take_change(),
            None,
            "what was known is better than nothing"
        );
    }
}
