//! The status of the nodes and bridges as a list.

use chat_protocol::Refusal;
use chat_protocol::admin::{Cell, Row, Table};
use chat_protocol::files::ByteSize;
use chat_protocol::health::{Alarm, AlarmLevel, Presence};

use crate::handler::admin::{Admin, Query};
use crate::shared::health_reports;

pub(crate) async fn status(admin: &Admin<'_>, query: &Query) -> Result<Table, Refusal> {
    let mut table = Table::new(&[
        ("name", "Name"),
        ("kind", "Kind"),
        ("status", "Status"),
        ("since", "Since"),
        ("details", "Details"),
    ]);
    let health = health_reports::fresh_health(admin.shared).await;
    let mut rows = Vec::new();
    let state = |presence: Presence| {
        if presence == Presence::Up {
            Cell::text(presence.name())
        } else {
            Cell::warning(presence.name())
        }
    };
    let mut add = |name: &str, kind, status, since, details: [Option<String>; 3]| {
        let details = Cell::Names(
            details
                .into_iter()
                .flatten()
                .filter(|detail| !detail.is_empty())
                .collect(),
        );
        rows.push((
            format!("{:06}", rows.len()),
            Row {
                id: None,
                cells: vec![
                    Cell::text(name),
                    Cell::text(kind),
                    status,
                    Cell::time(since),
                    details,
                ],
            },
        ));
    };
    for node in &health.nodes {
        let free = node
            .free_bytes
            .map(|bytes| format!("{} free", ByteSize(bytes)));
        let backup = node
            .last_backup
            .map(|time| format!("backup of {}", admin.format_time(time)));
        add(
            &node.name,
            "node",
            state(node.state),
            node.since,
            [Some(node.host.clone()), free, backup],
        );
    }
    for bridge in &health.bridges {
        let certificate = bridge
            .certificate_expires
            .map(|time| format!("certificate until {}", admin.format_day(time)));
        add(
            &bridge.name,
            "bridge",
            state(bridge.state),
            bridge.since,
            [
                Some(bridge.host.clone()),
                bridge.own_origin.clone(),
                certificate,
            ],
        );
    }
    query.fill(&mut table, rows, Row::clone)?;
    table.notes = alarm_lines(&health.alarms);
    Ok(table)
}

fn alarm_lines(alarms: &[Alarm]) -> Vec<String> {
    let mut lines = Vec::new();
    lines.extend(
        alarms
            .iter()
            .all(|alarm| alarm.level == AlarmLevel::Advice)
            .then(|| "All is well.".to_owned()),
    );
    for alarm in alarms {
        lines.push(format!("{}: {}", alarm.level.name(), alarm.line()));
        lines.extend(alarm.fix.lines().map(|fix| format!("  → {fix}")));
    }
    lines
}
