//! Prints the present state of pages.

use chat_protocol::admin::{Cell, Row, Table};
use chat_protocol::requests::{Urgency, UrgentMessage};

use crate::cli::output;
use crate::cli::process::exit_error::ExitError;

const COLUMNS: [(&str, &str); 7] = [
    ("since", "Since"),
    ("state", "State"),
    ("who", "Who"),
    ("room", "Room"),
    ("from", "From"),
    ("rings_at", "Rings at"),
    ("page", "Page"),
];

const RINGS_AT: usize = 5;

/// Scripts take the rest of a line as the page, so the text has the time of the next ring only if a page needs it.
pub(super) fn print(pages: &[UrgentMessage], as_json: bool) -> Result<(), ExitError> {
    let mut table = Table::new(&COLUMNS);
    table.rows.extend(pages.iter().map(|page| Row {
        id: Some(page.id.to_string()),
        cells: cells(page).into(),
    }));
    if !as_json && pages.iter().all(|page| page.rings_at.is_none()) {
        table.columns.remove(RINGS_AT);
        for row in &mut table.rows {
            row.cells.remove(RINGS_AT);
        }
    }
    output::table(&table, as_json)
}

fn cells(page: &UrgentMessage) -> [Cell; COLUMNS.len()] {
    let state = match page.state {
        Urgency::Open => "open",
        Urgency::Acknowledged if page.paused_by.is_some() => "paused",
        Urgency::Acknowledged if page.rings_at.is_some() => "snoozed",
        Urgency::Acknowledged => "acknowledged",
        Urgency::Resolved => "resolved",
        Urgency::Unanswered => "unanswered",
    };
    let who = match (&page.paused_by, &page.acknowledged_by) {
        (Some(name), _) => name.clone(),
        (None, Some(person)) => person.name.clone(),
        (None, None) => {
            Vec::from_iter(page.people.iter().map(|person| person.name.as_str())).join(", ")
        }
    };
    [
        Cell::time(page.since),
        Cell::text(state),
        Cell::text(who),
        Cell::text(&page.room),
        Cell::text(&page.from),
        Cell::time(page.rings_at),
        Cell::text(page.name()),
    ]
}
