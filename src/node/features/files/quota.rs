//! Limits how much a user uploads in a day, and how many files at a time. Each node counts for itself, in memory.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use chat_protocol::files::ByteSize;
use chat_protocol::{ErrorCode, Refusal, Uid};

/// Maximum uploads of a user at the same time.
const UPLOADS_MAX: usize = 4;

/// A smaller file counts as this many bytes, because it takes blocks of the disk and a folder.
const CHARGED_BYTES_MIN: u64 = 8 * 1024;

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Maximum payers that the node remembers. Beyond it, the node forgets the one whose day ends first.
const PAYERS_MAX: usize = 100_000;

/// The owner of the quota that an upload uses. Users whose accounts anybody can make share the quota of their address.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Payer {
    User(Uid),
    Address(IpAddr),
}

#[derive(Clone, Debug)]
pub(crate) struct Uploader {
    pub uid: Uid,
    pub payer: Payer,
}

#[derive(Debug, Default)]
pub(super) struct Quotas {
    days: HashMap<Payer, Day>,
    running: HashMap<Uid, usize>,
}

/// A payer's day begins with the first upload.
#[derive(Debug)]
struct Day {
    ends: Instant,
    bytes: u64,
}

impl Quotas {
    /// Counts an upload of `size` bytes. Each success needs one [`Quotas::end`].
    pub(super) fn begin(
        &mut self,
        uploader: &Uploader,
        size: u64,
        per_day: u64,
        now: Instant,
    ) -> Result<(), Refusal> {
        if self.running.get(&uploader.uid) >= Some(&UPLOADS_MAX) {
            let message =
                format!("{UPLOADS_MAX} uploads at a time at most: wait for one to finish");
            return Err(later(message, Duration::from_secs(1)));
        }
        let day = self.day_of(&uploader.payer, now);
        let bytes = day.bytes.saturating_add(size.max(CHARGED_BYTES_MIN));
        if per_day > 0 && bytes > per_day {
            let who = match uploader.payer {
                Payer::User(_) => "you",
                Payer::Address(_) => "the people at your address",
            };
            let message = format!(
                "{who} may upload {} a day, and have {} left",
                ByteSize(per_day),
                ByteSize(per_day.saturating_sub(day.bytes))
            );
            return Err(later(message, day.ends - now));
        }
        day.bytes = bytes;
        *self.running.entry(uploader.uid.clone()).or_default() += 1;
        Ok(())
    }

    /// Ends an upload. One that has stored nothing costs nothing.
    pub(super) fn end(&mut self, uploader: &Uploader, size: u64, is_stored: bool) {
        if let Some(running @ 2..) = self.running.remove(&uploader.uid) {
            self.running.insert(uploader.uid.clone(), running - 1);
        }
        if !is_stored && let Some(day) = self.days.get_mut(&uploader.payer) {
            day.bytes = day.bytes.saturating_sub(size.max(CHARGED_BYTES_MIN));
        }
    }

    fn day_of(&mut self, payer: &Payer, now: Instant) -> &mut Day {
        if self.days.len() >= PAYERS_MAX && !self.days.contains_key(payer) {
            let first = self.days.values().map(|day| day.ends).min();
            let until = first.map_or(now, |first| first.max(now));
            self.days.retain(|_, day| day.ends > until);
        }
        let ends = now + DAY;
        let bytes = 0;
        let day = self.days.entry(payer.clone());
        let day = day.or_insert(Day { ends, bytes });
        if day.ends <= now {
            *day = Day { ends, bytes };
        }
        day
    }
}

fn later(message: String, after: Duration) -> Refusal {
    Refusal {
        retry_after_ms: u64::try_from(after.as_millis()).ok(),
        ..Refusal::new(ErrorCode::RateLimited, message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn ann() -> Uploader {
        let uid = Uid::parse("uidann").unwrap();
        let payer = Payer::User(uid.clone());
        Uploader { uid, payer }
    }

    #[test]
    fn a_used_up_quota_comes_back_after_a_day_and_a_failed_upload_costs_nothing() {
        let mut quotas = Quotas::default();
        let now = Instant::now();
        for is_stored in [false, true] {
            quotas.begin(&ann(), MIB, MIB, now).unwrap();
            quotas.end(&ann(), MIB, is_stored);
        }
        let refusal = quotas.begin(&ann(), 0, MIB, now).unwrap_err();
        assert_eq!(refusal.retry_after_ms, Some(86_400_000));
        quotas.begin(&ann(), MIB, MIB, now + DAY).unwrap();
    }

    #[test]
    fn the_fifth_upload_waits_for_one_of_four() {
        let mut quotas = Quotas::default();
        let now = Instant::now();
        for _ in 0..UPLOADS_MAX {
            quotas.begin(&ann(), MIB, 0, now).unwrap();
        }
        assert!(quotas.begin(&ann(), MIB, 0, now).is_err());
        quotas.end(&ann(), MIB, true);
        quotas.begin(&ann(), MIB, 0, now).unwrap();
    }
}
