//! Describes what happens to one monitor's alerts, for the person who examines a violation.

use chat_protocol::Ts;
use chat_protocol::paging::report::Report;
use chat_protocol::soft::SoftRow;

use super::disk::Write;
use super::world::World;
use crate::features::paging::alerts::samples::START;

pub struct Trace {
    pub monitor: Option<usize>,
    pub lines: Vec<String>,
}

impl World {
    /// A line without a monitor concerns all of them.
    pub fn trace(&mut self, monitor: Option<usize>, line: impl FnOnce() -> String) {
        if let Some(trace) = self
            .trace
            .as_mut()
            .filter(|trace| monitor.is_none() || monitor == trace.monitor)
        {
            trace
                .lines
                .push(format!("{:>10} {}", seconds(self.now), line()));
        }
    }
}

pub fn describe_report(report: &Report) -> String {
    let alerts = report.alerts.iter().map(|alert| {
        let state = match (alert.end, alert.pages) {
            (Some(_), _) => "resolved",
            (None, true) => "pages",
            (None, false) => "fires",
        };
        let start = alert
            .start
            .map(|start| format!("@{}", seconds(start)))
            .unwrap_or_default();
        format!("{:.4}{start} {state}", alert.key.as_str())
    });
    let alerts = Vec::from_iter(alerts).join(", ");
    format!(
        "from {} for {:?}: {alerts}, {} more",
        report.sender, report.urgent, report.left_out
    )
}

pub fn describe_write(write: &Write) -> String {
    match write {
        Write::Message(nonce, write) => {
            format!("{:.6}: {:.60}", nonce.as_str(), format!("{write:?}"))
        }
        Write::Pause(pause) => format!(
            "a pause of {:?} until {}",
            pause.matching,
            seconds(pause.until)
        ),
        Write::Rows(rows) => describe_rows(rows),
    }
}

/// Returns the reports and closings of records, the ends and the generation, for the trace.
fn describe_rows(rows: &[SoftRow]) -> String {
    let time = |us: u64| seconds(Ts(us as i64));
    let described = rows.iter().filter_map(|row| {
        let SoftRow::Read {
            uid, origin, seq, ..
        } = row
        else {
            return None;
        };
        let own = &uid.as_str()[12..];
        match origin.as_str() {
            "alert:last" => {
                let what = if seq % 2 == 1 { "reported" } else { "closed" };
                Some(format!(
                    "{own:.6}/{:.4} {what} {}",
                    &own[10..],
                    time(seq << 2 >> 4)
                ))
            }
            "alert:ended" if *seq == 1 => Some(format!("{own:.6} resolved by a node")),
            "alert:ended" => Some(format!("{own:.4} ended {}", time(*seq))),
            "alert:generation" => Some(format!("generation {seq}")),
            _ => None,
        }
    });
    Vec::from_iter(described).join(", ")
}

fn seconds(time: Ts) -> String {
    format!("{:.3}", time.offset_us(START) as f64 / 1e6)
}
