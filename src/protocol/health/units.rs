//! Formats the figures in alarms and in the monitor compactly.

/// Formats a count: `999`, `12.3k`, `4.5M`.
pub fn count(n: u64) -> String {
    scaled(n as f64, 1000.0, &["", "k", "M", "G", "T", "P"])
}

/// Formats bytes, in units of 1,024: `512B`, `12.3M`, `1.5G`.
pub fn bytes(n: u64) -> String {
    scaled(n as f64, 1024.0, &["B", "K", "M", "G", "T", "P"])
}

/// Formats microseconds: `330µs`, `1.2ms`, `45ms`, `2.5s`.
pub fn micros(us: u64) -> String {
    match us {
        0..1_000 => format!("{us}µs"),
        1_000..10_000 => format!("{:.1}ms", us as f64 / 1e3),
        10_000..1_000_000 => format!("{}ms", us / 1_000),
        1_000_000..10_000_000 => format!("{:.1}s", us as f64 / 1e6),
        _ => format!("{}s", us / 1_000_000),
    }
}

pub fn percent(of_a_core: f64) -> String {
    if of_a_core < 9.95 {
        format!("{of_a_core:.1}%")
    } else {
        format!("{of_a_core:.0}%")
    }
}

/// Formats seconds as a duration: `12 s`, `4 min`, `3 h`, `2 d`.
pub fn duration(s: u64) -> String {
    match s {
        0..120 => format!("{s} s"),
        120..7_200 => format!("{} min", s / 60),
        7_200..172_800 => format!("{} h", s / 3_600),
        _ => format!("{} d", s / 86_400),
    }
}

fn scaled(n: f64, step: f64, units: &[&str]) -> String {
    let mut n = n;
    let mut at = 0;
    while n >= step && at + 1 < units.len() {
        n /= step;
        at += 1;
    }
    if at == 0 || n >= 99.95 {
        format!("{n:.0}{}", units[at])
    } else {
        format!("{n:.1}{}", units[at])
    }
}
