//! The alarms about the disk. They use the last measurement, because a hung disk would block whoever asked it.

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, AlarmKind};

use crate::store::DiskState;

/// With less free space than this, a failed write is blamed on a full disk. The write-ahead log alone takes 16 MiB.
const FULL_BELOW_BYTES: u64 = 64 * 1024 * 1024;

#[derive(Clone, Copy, Default)]
pub(crate) struct DiskUsage {
    pub free_bytes: u64,
    pub total_bytes: Option<u64>,
    pub store_bytes: u64,
    pub last_backup: Option<Ts>,
}

impl DiskUsage {
    pub(crate) fn alarm(&self, state: DiskState) -> Option<Alarm> {
        Some(match state {
            DiskState::Well | DiskState::Waiting => return None,
            DiskState::Stalled | DiskState::Hung => Alarm::new(
                AlarmKind::StoreStalled,
                "the disk is stalled: writes take several seconds, or do not finish",
            ),
            DiskState::Failing if self.free_bytes < FULL_BELOW_BYTES => {
                Alarm::new(AlarmKind::CannotStore, "the store cannot write: is the disk full?")
            }
            DiskState::Failing => Alarm::new(
                AlarmKind::CannotStore,
                "the store cannot write, although the disk has free space: is it read-only, failing, or over a quota?",
            )
            .with_fix(
                "dmesg | tail     # on that machine, shows errors of the disk\n\
                 journalctl -u chat-node     # has the error of the write",
            ),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_full_disk_gets_the_advice_to_enlarge_it() {
        let fix = |free_bytes| {
            let usage = DiskUsage {
                free_bytes,
                ..DiskUsage::default()
            };
            usage.alarm(DiskState::Failing).unwrap().fix
        };
        assert!(fix(FULL_BELOW_BYTES - 1).contains("enlarge"));
        assert!(!fix(FULL_BELOW_BYTES).contains("enlarge"));
    }
}
