//! The lists, and the details of one row.

use serde::{Deserialize, Serialize};

use super::{Form, FormField};
use crate::{MessageId, Ts};

/// The most rows on one page.
pub const ROWS_MAX: u32 = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "snake_case")]
pub enum ListName {
    People,
    Invitations,
    Rooms,
    Groups,
    Apps,
    AuditLog,
    Settings,
    Status,
    /// The on-call shifts. All members may read this list, and external ones their own rotations.
    Shifts,
    /// The pages that the user can read: all unresolved ones, and those since the filter's `since:`, or of the last week.
    Pages,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Table {
    pub columns: Vec<Column>,
    pub rows: Vec<Row>,
    /// A value for one of these fields becomes the word `key:value` in the filter.
    pub filters: Vec<FormField>,
    /// The forms that add something to the list.
    pub actions: Vec<Form>,
    pub notes: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Column {
    /// The name in filters, and in the JSON that commands print.
    pub key: String,
    pub title: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Row {
    /// For `admin_item`. It is absent if the cells say everything.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<String>,
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(untagged)]
pub enum Cell {
    Empty,
    Count(u64),
    Text(String),
    Names(Vec<String>),
    Time {
        time: Ts,
    },
    /// A text that should catch the eye.
    Warning {
        warning: String,
    },
}

/// One row with all its details, and the changes that the user may make to it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct RowDetails {
    pub title: String,
    pub details: Vec<Detail>,
    pub actions: Vec<Form>,
    /// The row stands for this message, whose thread a client offers to open.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub thread: Option<MessageId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Detail {
    pub column: Column,
    pub value: Cell,
}

impl Table {
    /// Takes the key and the title of each column.
    pub fn new(columns: &[(&str, &str)]) -> Table {
        Table {
            columns: columns
                .iter()
                .map(|(key, title)| Column::new(key, title))
                .collect(),
            ..Table::default()
        }
    }

    pub fn details(&self, title: impl Into<String>, row: Row) -> RowDetails {
        let details = self
            .columns
            .iter()
            .cloned()
            .zip(row.cells)
            .map(|(column, value)| Detail { column, value });
        RowDetails {
            title: title.into(),
            details: details.collect(),
            ..RowDetails::default()
        }
    }
}

impl Column {
    fn new(key: &str, title: &str) -> Column {
        Column {
            key: key.to_owned(),
            title: title.to_owned(),
        }
    }
}

impl RowDetails {
    pub fn add(&mut self, key: &str, title: &str, value: Cell) {
        self.details.push(Detail {
            column: Column::new(key, title),
            value,
        });
    }
}

impl Cell {
    pub fn text(text: impl Into<String>) -> Cell {
        Some(text.into())
            .filter(|text| !text.is_empty())
            .map_or(Cell::Empty, Cell::Text)
    }

    pub fn warning(text: impl Into<String>) -> Cell {
        Cell::Warning {
            warning: text.into(),
        }
    }

    /// The time 0 means never.
    pub fn time(time: impl Into<Option<Ts>>) -> Cell {
        time.into()
            .filter(|time| time.0 > 0)
            .map_or(Cell::Empty, |time| Cell::Time { time })
    }

    /// The result is not sanitized.
    pub fn display(&self, format_time: impl Fn(Ts) -> String) -> String {
        match self {
            Cell::Empty => String::new(),
            Cell::Count(count) => count.to_string(),
            Cell::Text(text) | Cell::Warning { warning: text } => text.clone(),
            Cell::Names(names) => names.join(", "),
            Cell::Time { time } => format_time(*time),
        }
    }
}
