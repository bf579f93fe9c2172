//! `chat search`.

use chat_protocol::admin::Cell;
use chat_protocol::{RoomRef, UserName, dates, request};
use clap::Args;
use jiff::tz::TimeZone;

use super::{Context, ExitError, context, output};
use crate::cli::args::Person;
use crate::cli::discovery::chats::names;
use crate::cli::exit_error::usage_error;
use crate::cli::process::asking::{Ask, refused};
use crate::cli::scripts::script_client::{ScriptClient, SignIn};
use crate::cli::settings::value_parsers::room;

const EXAMPLES: &str = "Examples:
  chat search certificate renewal
  chat search timeout --without staging
  chat search from:bob after:2027-01-01 --room ops";

/// Search the messages that you can read, the newest first
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// Words, and the filters from: in: has: on: before: after:
    #[arg(value_name = "WORD", required = true)]
    words: Vec<String>,
    /// Leave out the messages with this word, phrase or filter; can be repeated
    #[arg(long, value_name = "WORD")]
    without: Vec<String>,
    /// Search only this room; `@name` for the conversation with a person
    #[arg(long, value_parser = room)]
    room: Option<RoomRef>,
    /// Number of messages
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 50)]
    lines: usize,
    /// Your name in the chat [default: the login name]
    #[arg(long, value_parser = UserName::parse)]
    name: Option<UserName>,
}

pub(super) async fn run(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    if context.options.data.is_some() {
        return Err(usage_error(
            "a search uses your account, so choose the chat by --chat or --node",
        ));
    }
    let usual = &context.settings.person;
    // Here, `--node` has always replaced only the address of `chat login`.
    let login = names::logged_in()
        .filter(|_| context.options.chat.is_none() && !context.options.server.is_empty());
    let person = Person {
        node: usual.node.clone(),
        name: asked
            .name
            .or(login.map(|chat| chat.user))
            .or(usual.name.clone()),
        ca: None,
    };
    let mut client = ScriptClient::connect("chat search", &person, SignIn::Exact).await?;
    client.session().await?;
    let query = dates::in_microseconds(
        &query(&asked.words, &asked.without),
        &TimeZone::system(),
        context::now(),
    );
    let first = request::Find {
        query,
        room: asked.room,
        before: None,
        limit: None,
        exclude: (!asked.without.is_empty()).then_some(true),
    };
    let found = client
        .ask_pages(first, |next, all| {
            (all.messages.len() < asked.lines).then_some(next)
        })
        .await?
        .map_err(refused)?;
    if !asked.without.is_empty() && found.notes.is_none() {
        return Err(usage_error(
            "--without needs a word, and a node of version 0.6.0 or later",
        ));
    }
    let messages = found.messages.iter().take(asked.lines);
    let rows = messages.clone().map(|message| {
        [
            Cell::time(message.ts),
            Cell::text(&message.room),
            Cell::text(&message.from),
            Cell::text(message.text.clone().unwrap_or_default()),
        ]
    });
    let mut table = output::local_table(
        [
            ("time", "Time"),
            ("room", "Room"),
            ("from", "From"),
            ("text", "Text"),
        ],
        rows,
    );
    table
        .rows
        .iter_mut()
        .zip(messages)
        .for_each(|(row, message)| row.id = Some(message.id.to_string()));
    table.notes.extend(
        (found.more || found.messages.len() > asked.lines)
            .then(|| "There are older results; -n COUNT shows more.".to_owned()),
    );
    table.notes.extend((!found.indexed).then(|| {
        "The node is still building its search index, so results may be missing.".to_owned()
    }));
    table.notes.extend(found.notes.into_iter().flatten());
    output::table(&table, context.options.json)
}

fn query(words: &[String], without: &[String]) -> String {
    let excluded = without.iter().map(|term| {
        let needs_quotes = term.starts_with('-') || (term.contains(' ') && !term.contains('"'));
        match term.strip_prefix("from:") {
            _ if !needs_quotes => format!("-{term}"),
            Some(name) => format!("-from:\"{name}\""),
            None => format!("-\"{term}\""),
        }
    });
    Vec::from_iter(words.iter().cloned().chain(excluded)).join(" ")
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_exclusion_stays_one_part_of_the_query() {
        let without = ["staging", "on fire", "-rf", "from:Anna Berg"].map(str::to_owned);
        assert_eq!(
            super::query(&["rm".to_owned()], &without),
            r#"rm -staging -"on fire" -"-rf" -from:"Anna Berg""#
        );
    }
}
