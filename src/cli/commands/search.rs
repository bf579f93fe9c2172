//! `chat search`.

use std::path::PathBuf;

use chat_protocol::admin::Cell;
use chat_protocol::{RoomRef, UserName};
use clap::Args;

use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::reading::options::print_listing;
use crate::cli::reading::{NOT_INDEXED, Reader, Search};
use crate::cli::saved_chats::names;
use crate::cli::settings::shared_options::Person;
use crate::cli::settings::value_parsers::room;

const EXAMPLES: &str = "Examples:
  chat search certificate renewal
  chat search timeout --without staging
  chat search 502 --ids --token-file agent.token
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
    /// Print the messages with their ids, for `chat thread` and `chat send --reply-to`
    #[arg(long)]
    ids: bool,
    /// Search the rooms of the app whose token is in this file (see `chat app create --read`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    token_file: Option<PathBuf>,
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
    if asked.token_file.is_none() && context.settings.token_file.is_some() {
        output::advise(
            "This searches with your own account. To search as the app, add --token-file.",
        );
    }
    let sign_in = asked.token_file.map_or(SignIn::Exact, SignIn::App);
    let script = &mut ScriptClient::connect("chat search", &person, sign_in).await?;
    script.session().await?;
    let search = Search {
        query: query(&asked.words, &asked.without),
        room: asked.room,
        excludes: !asked.without.is_empty(),
        before: None,
        count: asked.lines,
    };
    let mut reader = Reader {
        script,
        reads_private: true,
        bytes_max: usize::MAX,
        shows_state: false,
    };
    if asked.ids && !context.options.json {
        return print_listing(reader.search(&search).await?, false, "-n COUNT");
    }
    let found = reader.find(&search).await?;
    if !asked.without.is_empty() && found.notes.is_none() {
        return Err(usage_error("--without needs a word"));
    }
    let messages = found.messages.iter();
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
        found
            .more
            .then(|| "There are older results; -n COUNT shows more.".to_owned()),
    );
    table
        .notes
        .extend((!found.indexed).then(|| NOT_INDEXED.to_owned()));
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
