//! Measures time, and reads from /proc how much processor time and memory the server's processes use.

use std::fs;
use std::sync::LazyLock;
use std::time::Instant;

static START: LazyLock<Instant> = LazyLock::new(Instant::now);

/// One clock tick, the time unit of /proc, in microseconds.
const TICK_US: u64 = 10_000;

/// Returns the nanoseconds since the first call.
pub fn now_ns() -> u64 {
    u64::try_from(START.elapsed().as_nanos()).unwrap_or(u64::MAX)
}

/// Returns the processor time of all the processes together, in microseconds, in steps of 10 ms.
pub fn cpu_us(pids: &[u32]) -> u64 {
    let ticks = pids.iter().filter_map(|pid| {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        let fields: Vec<&str> = stat.rsplit_once(") ")?.1.split(' ').collect();
        Some(fields.get(11)?.parse::<u64>().ok()? + fields.get(12)?.parse::<u64>().ok()?)
    });
    ticks.sum::<u64>() * TICK_US
}

/// A snapshot of the processor time used so far, in microseconds.
pub struct Usage {
    pub server_us: u64,
    pub generator_us: u64,
    /// The busy time of the whole machine, and its steal time: what the hypervisor gave to other virtual machines.
    machine_us: (u64, u64),
}

impl Usage {
    pub fn take(pids: &[u32]) -> Usage {
        Usage {
            server_us: cpu_us(pids),
            generator_us: cpu_us(&[std::process::id()]),
            machine_us: machine_us(),
        }
    }

    pub fn since(&self, before: &Usage) -> Usage {
        Usage {
            server_us: self.server_us - before.server_us,
            generator_us: self.generator_us - before.generator_us,
            machine_us: (
                self.machine_us.0 - before.machine_us.0,
                self.machine_us.1 - before.machine_us.1,
            ),
        }
    }

    /// Returns the processor time used by everything except the server and this program, including steal time.
    pub fn others_us(&self) -> u64 {
        let ours = self.server_us + self.generator_us;
        self.machine_us.0.saturating_sub(ours) + self.machine_us.1
    }
}

fn machine_us() -> (u64, u64) {
    let stat = fs::read_to_string("/proc/stat").unwrap_or_default();
    let first = stat.lines().next().unwrap_or_default();
    let ticks: Vec<u64> = first
        .split_whitespace()
        .skip(1)
        .filter_map(|number| number.parse().ok())
        .collect();
    match ticks[..] {
        [user, nice, system, _, _, irq, softirq, steal, ..] => (
            (user + nice + system + irq + softirq) * TICK_US,
            steal * TICK_US,
        ),
        _ => (0, 0),
    }
}

/// Returns the resident memory of all the processes together, in KiB.
pub fn rss_kib(pids: &[u32]) -> u64 {
    let each = pids.iter().filter_map(|pid| {
        let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
        let line = status.lines().find(|line| line.starts_with("VmRSS:"))?;
        line.split_whitespace().nth(1)?.parse::<u64>().ok()
    });
    each.sum()
}
