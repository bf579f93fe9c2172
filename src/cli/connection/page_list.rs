//! Reads the node's list `pages`. Unlike the request `urgent_messages`, it reaches back any time, and apps may read it.

use chat_protocol::admin::{Cell, ListName, Row, Table};
use chat_protocol::{ErrorCode, MessageId, Refusal};

use super::asking::{Ask, Asked};
use super::context::read_list;

/// Returns the unresolved pages, and those since a time such as `7d`. The last note has their statistics.
pub(crate) async fn pages_since(node: &mut impl Ask, since: &str) -> Asked<Table> {
    read_pages(node, since_filter(since)).await
}

/// The same, with numbers of seconds in place of texts such as `5 min`.
pub(crate) async fn pages_in_seconds(node: &mut impl Ask, since: &str) -> Asked<Table> {
    read_pages(node, format!("unit:seconds {}", since_filter(since))).await
}

fn since_filter(since: &str) -> String {
    format!("since:{}", since.trim().replace(' ', "_"))
}

async fn read_pages(node: &mut impl Ask, filter: String) -> Asked<Table> {
    let answer = read_list(node, ListName::Pages, filter, usize::MAX).await?;
    Ok(answer.map_err(|refusal| {
        if refusal.message.starts_with("field \"list\"") {
            let why = "the node is too old to list earlier pages: upgrade the chat's machines";
            Refusal::new(ErrorCode::UnknownType, why)
        } else {
            refusal
        }
    }))
}

pub(crate) fn id_of(row: &Row) -> Option<MessageId> {
    MessageId::parse(row.id.as_ref()?).ok()
}

pub(crate) fn cell<'a>(table: &Table, row: &'a Row, key: &str) -> Option<&'a Cell> {
    let at = table.columns.iter().position(|column| column.key == key)?;
    row.cells.get(at)
}

/// Returns an empty text for a cell that is empty, missing or a time.
pub(crate) fn text_of(table: &Table, row: &Row, key: &str) -> String {
    cell(table, row, key).map_or_else(String::new, |cell| cell.display(|_| String::new()))
}
