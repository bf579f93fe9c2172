//! Chooses the rows of one page. A word of the filter matches any part of a text, and `key:value` a whole word of one column.
//! A time of day such as `11:32` also matches the times, in the viewer's zone.

use chat_protocol::admin::{Cell, ROWS_MAX, Row, Table};
use chat_protocol::{Refusal, request};
use jiff::tz::TimeZone;

use super::invalid;
use crate::handler::pagination;

const ROWS_DEFAULT: u32 = 100;
/// Each word is compared with each row.
const WORDS_MAX: usize = 20;

/// The columns that `key:value` can name besides a list's own filters. Times and counts would match nothing.
const TEXT_COLUMNS: [&str; 4] = ["name", "rooms", "creator", "retention"];

pub(crate) struct Query {
    pub words: Vec<String>,
    pub after: Option<String>,
    pub limit: usize,
    zone: TimeZone,
}

pub(crate) struct Filter {
    /// Each word has the index of its column, if it names one.
    words: Vec<(Option<usize>, String)>,
    zone: TimeZone,
}

impl Query {
    pub(crate) fn new(asked: request::AdminList) -> Result<Query, Refusal> {
        let words = Vec::from_iter(
            asked
                .filter
                .unwrap_or_default()
                .split_whitespace()
                .map(str::to_lowercase),
        );
        if words.len() > WORDS_MAX {
            return Err(Refusal::field(
                "filter",
                format!("has more than {WORDS_MAX} words"),
            ));
        }
        Ok(Query {
            words,
            after: asked.after,
            limit: asked.limit.unwrap_or(ROWS_DEFAULT).clamp(1, ROWS_MAX) as usize,
            zone: asked.zone.unwrap_or_default().resolve(),
        })
    }

    /// Removes a word `key:value` that the list applies itself, and returns the value.
    pub(crate) fn take(&mut self, key: &str) -> Option<String> {
        let at = self
            .words
            .iter()
            .position(|word| word.split_once(':').is_some_and(|pair| pair.0 == key))?;
        Some(self.words.remove(at).split_off(key.len() + 1)).filter(|value| !value.is_empty())
    }

    /// A misspelt filter is an error, because an empty list would pass for an answer.
    pub(crate) fn filter(&self, table: &Table) -> Result<Filter, Refusal> {
        let mut words = Vec::new();
        for word in &self.words {
            let Some((key, value)) = word.split_once(':').filter(|(key, value)| {
                !key.contains('.') && !value.starts_with('/') && !is_time_of_day(word)
            }) else {
                words.push((None, word.trim_start_matches(['#', '@']).to_owned()));
                continue;
            };
            let is_offered =
                TEXT_COLUMNS.contains(&key) || table.filters.iter().any(|filter| filter.key == key);
            let Some(column) = table
                .columns
                .iter()
                .position(|column| is_offered && column.key == key)
            else {
                let known = String::from_iter(
                    table
                        .filters
                        .iter()
                        .map(|filter| format!(" {}:", filter.key)),
                );
                return Err(invalid(format!(
                    "cannot filter by {word}. Use plain words, and each of these once:{known}"
                )));
            };
            let field = table
                .filters
                .iter()
                .find(|filter| filter.key == key && !filter.choices.is_empty());
            if let Some(field) =
                field.filter(|filter| !filter.choices.iter().any(|choice| choice == value))
            {
                return Err(invalid(format!(
                    "{key}: takes one of {}",
                    field.choices.join(", ")
                )));
            }
            words.push((
                Some(column),
                value.trim_start_matches(['#', '@']).to_owned(),
            ));
        }
        Ok(Filter {
            words,
            zone: self.zone.clone(),
        })
    }

    /// Fills the table with the matching rows, in the order of their unique keys, and returns their items. It builds only as
    /// many rows as that takes.
    pub(crate) fn fill<T>(
        &self,
        table: &mut Table,
        mut all: Vec<(String, T)>,
        row: impl Fn(&T) -> Row,
    ) -> Result<Vec<T>, Refusal> {
        let filter = self.filter(table)?;
        all.retain(|(key, _)| Some(key) > self.after.as_ref());
        all.sort_unstable_by(|one, other| one.0.cmp(&other.0));
        let matching = all
            .into_iter()
            .map(|keyed| (row(&keyed.1), keyed))
            .filter(|(row, _)| filter.matches(row));
        let (mut rows, items): (Vec<Row>, Vec<_>) = matching.take(self.limit + 1).unzip();
        let count = pagination::fitting(&rows, pagination::PAGE_BYTES_MAX).min(self.limit);
        table.next = (count < rows.len()).then(|| items[count - 1].0.clone());
        rows.truncate(count);
        table.rows = rows;
        Ok(items.into_iter().take(count).map(|keyed| keyed.1).collect())
    }
}

impl Filter {
    pub(crate) fn matches(&self, row: &Row) -> bool {
        let text = |cell: &Cell| cell.display(|_| String::new()).to_lowercase();
        self.words.iter().all(|(column, word)| match column {
            Some(at) => {
                word.is_empty()
                    || text(&row.cells[*at])
                        .split([' ', ',', ':'])
                        .any(|part| part == word || part.strip_prefix('&') == Some(word))
            }
            None => row.cells.iter().any(|cell| match cell {
                Cell::Time { time } if is_time_of_day(word) => {
                    time.format(&self.zone, "%H:%M") == format!("{word:0>5}")
                }
                _ => text(cell).contains(word),
            }),
        })
    }
}

fn is_time_of_day(word: &str) -> bool {
    word.contains(':') && word.chars().all(|c| c.is_ascii_digit() || c == ':')
}

#[cfg(test)]
mod tests {
    use chat_protocol::admin::{FieldKind, ListName};

    use super::*;

    fn query(filter: &str) -> Result<Query, Refusal> {
        Query::new(request::AdminList {
            list: ListName::Apps,
            filter: Some(filter.to_owned()),
            after: None,
            limit: None,
            zone: None,
        })
    }

    /// Returns the names of the matching rows.
    fn found(filter: &str) -> Result<Vec<&'static str>, Refusal> {
        let mut table = Table::new(&["name", "rooms", "status", "url"].map(|key| (key, key)));
        let status = FieldKind::OneOf.field("status", "Status");
        table.filters = vec![
            status.choices(["works", "stopped"]),
            FieldKind::Text.field("rooms", "Rooms"),
        ];
        let rows = [
            ["pager", "ops, &leads", "works", "https://a.example"],
            ["Cron", "devops", "stopped: banned", "b.example:8080"],
        ];
        let keyed = rows.map(|row| (row[0].to_owned(), row));
        let rows = query(filter)?.fill(&mut table, keyed.into(), |row| Row {
            id: None,
            cells: row.map(Cell::text).into(),
        })?;
        Ok(rows.iter().map(|row| row[0]).collect())
    }

    #[test]
    fn the_colon_of_a_url_or_a_port_names_no_column() {
        assert_eq!(found("https://a.example").unwrap(), ["pager"]);
        assert_eq!(found("b.example:8080").unwrap(), ["Cron"]);
    }

    #[test]
    fn a_time_of_day_matches_the_times() {
        let row = Row {
            id: None,
            cells: vec![Cell::time(chat_protocol::Ts((9 * 60 + 32) * 60_000_000))],
        };
        for (filter, expected) in [
            ("09:32", true),
            ("9:32", true),
            ("9:33", false),
            ("32", false),
        ] {
            let words = query(filter).unwrap().filter(&Table::default()).unwrap();
            assert_eq!(words.matches(&row), expected, "{filter}");
        }
    }

    #[test]
    fn a_plain_word_matches_any_part_and_a_column_needs_a_whole_word() {
        for (filter, expected) in [
            ("#ops", &["Cron", "pager"][..]),
            ("ops @CRO", &["Cron"]),
            ("rooms:#ops", &["pager"]),
            ("rooms:leads rooms:&leads", &["pager"]),
            ("rooms:", &["Cron", "pager"]),
            ("status:stopped name:@cron", &["Cron"]),
            ("name:ops", &[]),
        ] {
            assert_eq!(found(filter).unwrap(), expected, "{filter}");
        }
    }

    #[test]
    fn a_filter_that_the_list_lacks_or_one_word_too_many_is_explained() {
        assert!(found(&"a ".repeat(WORDS_MAX)).is_ok());
        for (filter, expected) in [
            ("state:works", "once: status: rooms:"),
            ("url:https", "cannot filter by url:https"),
            ("creator:bob", "cannot filter by creator:bob"),
            ("status:banned", "takes one of works, stopped"),
            (&"a ".repeat(WORDS_MAX + 1), "more than 20 words"),
        ] {
            let message = found(filter).unwrap_err().message;
            assert!(message.contains(expected), "{message}");
        }
    }

    #[test]
    fn a_list_takes_only_its_own_word_and_an_empty_one_filters_nothing() {
        let mut query = query("room rooms:dev Room:Ops person:").unwrap();
        assert_eq!(query.take("room").as_deref(), Some("ops"));
        assert_eq!(query.take("person"), None);
        assert_eq!(query.words, ["room", "rooms:dev"]);
    }
}
