//! `chat page`.

mod ack;
mod list;
mod table;

use chat_protocol::paging::{PageCommand, find_page, own_unresolved};
use chat_protocol::request;
use chat_protocol::requests::UrgentMessage;
use chat_protocol::text::clean;
use clap::{Args, Subcommand};

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

const EXAMPLES: &str = "Examples:
  chat page list
  chat page list --unresolved
  chat page list --since 7d
  chat page ack CertExpiry
  chat page ack disk --for 30m
  chat page ack disk --to bo
  chat page ack all
  chat page resolve backup --json";

/// List, acknowledge, snooze, hand over and resolve pages (urgent messages), with your account
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the pages that wait for an answer, the oldest first
    ///
    /// A note on standard error names the acknowledged, snoozed and paused pages that are not resolved yet.
    #[command(alias = "ls")]
    List(list::List),
    /// Acknowledge a page, so that it stops repeating; or snooze it, or hand it over
    ///
    /// Words that fit several pages or none change nothing, and the exit code is 1.
    /// A time among the words is like --for, and an @name like --to.
    #[command(alias = "acknowledge")]
    Ack(ack::Ack),
    /// Resolve a page that you have sent or may acknowledge; administrators can resolve any
    ///
    /// Words that fit several pages or none change nothing, and the exit code is 1.
    Resolve {
        /// Words of the page, its id or its link [default: your newest open page, or the only one that you have sent or acknowledged]
        #[arg(value_name = "WORD")]
        words: Vec<String>,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    if context.options.data.is_some() {
        return Err(usage_error(
            "pages need your account, so choose the chat by --chat or --node",
        ));
    }
    match arguments.verb.unwrap_or(Verb::List(list::List::default())) {
        Verb::List(asked) => list::run(context, asked).await,
        Verb::Ack(asked) => ack::run(context, asked).await,
        Verb::Resolve { words } => resolve(context, &words.join(" ")).await,
    }
}

async fn resolve(context: &Context, words: &str) -> Result<(), ExitError> {
    let mut client = context.account().await?;
    let me = client.session().await?.1.uid;
    let known = known_pages(&mut client, true).await?;
    let own = own_unresolved(&known, |uid| *uid == me);
    let request = request::Urgent {
        id: find(PageCommand::Resolve, words, &own, &known)?.id.clone(),
        on: Some(false),
        continued: None,
    };
    let changed = client.ask(request).await?.map_err(refused)?.messages;
    table::print(&changed, context.options.json)
}

/// A command that changes a page needs the resolved ones too, because words that mean one of them must not take another.
async fn known_pages(
    client: &mut ScriptClient,
    with_resolved: bool,
) -> Result<Vec<UrgentMessage>, ExitError> {
    let request = request::UrgentMessages {
        after: None,
        resolved: with_resolved.then_some(true),
    };
    let answer = client.ask_all_pages(request).await?;
    Ok(answer.map_err(refused)?.messages)
}

/// Unlike a person, a script makes no remarks such as "on it". So words that fit no page never take the only one.
fn find<'a>(
    command: PageCommand,
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, ExitError> {
    find_page(command, words, own, known).map_err(|refusal| {
        refusal.lines().iter().for_each(|line| output::advise(line));
        failure(clean(&refusal.summary(), false))
    })
}
