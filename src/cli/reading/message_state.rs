//! The lines below a message that tell an agent its reactions and the state of its page.

use chat_protocol::admin::{Cell, Row, Table};
use chat_protocol::requests::UrgentMessage;
use chat_protocol::server::Message;
use chat_protocol::text::clean;
use chat_protocol::{ErrorCode, request};
use jiff::tz::TimeZone;
use tokio::time::timeout;

use crate::cli::connection::asking::Ask;
use crate::cli::connection::context::now;
use crate::cli::connection::page_list::{cell, pages_since, text_of};
use crate::cli::connection::requests::{ANSWER_TIMEOUT, explain};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};

/// A list of people names this many, and counts the others.
const NAMES_MAX: usize = 10;

/// The unresolved pages, and the resolved ones of the last day.
pub(super) enum Pages {
    OfPerson(Vec<UrgentMessage>),
    /// An app may read only the list `pages`.
    OfApp(Table),
}

impl Pages {
    pub(super) async fn fetch(script: &mut ScriptClient) -> Result<Pages, ExitError> {
        let pages = timeout(ANSWER_TIMEOUT, Pages::ask(script)).await;
        pages.map_err(|_| failure("no node answers any more"))?
    }

    async fn ask(script: &mut ScriptClient) -> Result<Pages, ExitError> {
        let request = request::UrgentMessages {
            after: None,
            resolved: Some(true),
        };
        match script.ask_all_pages(request).await? {
            Ok(pages) => return Ok(Pages::OfPerson(pages.messages)),
            Err(refusal) if refusal.code == ErrorCode::Forbidden => {}
            Err(refusal) => return Err(explain(refusal)),
        }
        match pages_since(script, "1d").await? {
            Ok(table) => Ok(Pages::OfApp(table)),
            // A node of 0.7.0 tells an app nothing about pages.
            Err(refusal)
                if matches!(refusal.code, ErrorCode::Forbidden | ErrorCode::UnknownType) =>
            {
                Ok(Pages::OfApp(Table::default()))
            }
            Err(refusal) => Err(explain(refusal)),
        }
    }

    /// People choose their reactions, so those do not stand in a line of the program itself.
    pub(super) fn lines_below(&self, message: &Message) -> String {
        let reactions = message
            .reactions
            .iter()
            .map(|(emoji, people)| format!("    + {emoji} {}", names(people.iter())));
        let lines = reactions.chain(self.page_line(message));
        lines.map(|line| clean_line(&line)).collect()
    }

    fn page_line(&self, message: &Message) -> Option<String> {
        let (paged, state) = match self {
            Pages::OfPerson(pages) => {
                let page = pages.iter().rfind(|page| page.id == message.id)?;
                let people = page.people.iter().map(|person| &person.name);
                let paged = page.paused_by.is_none().then(|| names(people));
                (paged, page.state_text_in(&TimeZone::system(), now()))
            }
            Pages::OfApp(table) => {
                let is_page = |row: &&Row| row.id.as_deref() == Some(message.id.as_str());
                let row = table.rows.iter().find(is_page)?;
                let paged = match cell(table, row, "paged") {
                    Some(Cell::Names(people)) if !people.is_empty() => Some(names(people.iter())),
                    _ => None,
                };
                (paged, state_in_row(table, row))
            }
        };
        let paged = paged.as_deref().unwrap_or("nobody");
        Some(format!(
            "-- That message has paged {paged}. State: {state}."
        ))
    }
}

fn state_in_row(table: &Table, row: &Row) -> String {
    let state = text_of(table, row, "state");
    let taker = text_of(table, row, "taken_by");
    match state.as_str() {
        _ if taker.is_empty() => state,
        "acknowledged" | "snoozed" => format!("{state} by {taker}"),
        "resolved" => format!("resolved after {taker} had taken it"),
        _ => state,
    }
}

fn clean_line(line: &str) -> String {
    clean(line, false) + "\n"
}

fn names<'a>(people: impl ExactSizeIterator<Item = &'a String>) -> String {
    let others = people.len().saturating_sub(NAMES_MAX);
    let named = Vec::from_iter(people.take(NAMES_MAX).map(String::as_str)).join(", ");
    if others == 0 {
        named
    } else {
        format!("{named} and {others} more")
    }
}
