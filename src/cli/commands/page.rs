//! `chat page`.

use chat_protocol::admin::{Cell, Table};
use chat_protocol::paging::find_page;
use chat_protocol::requests::{TypedRequest, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::text::clean;
use chat_protocol::{Uid, answer, request};
use clap::{Args, Subcommand};

use super::{Context, ExitError, output};
use crate::cli::exit_error::{failure, usage_error};
use crate::cli::process::asking::{Ask, refused};
use crate::cli::scripts::script_client::ScriptClient;

const EXAMPLES: &str = "Examples:
  chat page list
  chat page ack CertExpiry
  chat page ack all
  chat page resolve backup --json";

/// List, acknowledge and resolve pages (urgent messages), with your account
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the pages that nobody has acknowledged, the oldest first
    #[command(alias = "ls")]
    List {
        /// Also list those of the last day that have ended
        #[arg(long)]
        all: bool,
    },
    /// Acknowledge a page, so that it stops repeating
    ///
    /// Words that fit several pages or none change nothing, and the exit code is 1.
    #[command(alias = "acknowledge")]
    Ack {
        /// Words of the page, its id or its link; or all [default: the oldest that waits for you]
        #[arg(value_name = "WORD")]
        words: Vec<String>,
    },
    /// Resolve a page that you have sent; administrators can resolve any
    ///
    /// Words that fit several pages or none change nothing, and the exit code is 1.
    Resolve {
        /// Words of the page, its id or its link [default: your newest]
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
    let mut client = context.account().await?;
    let me = client.session().await?.1.uid;
    let mut known = ask(&mut client, request::UrgentMessages {}).await?;
    let as_json = context.options.json;
    match arguments.verb.unwrap_or(Verb::List { all: false }) {
        Verb::List { all } => {
            known.retain(|page| all || page.state.waits());
            output::table(&table(&known), as_json)
        }
        Verb::Ack { words } => {
            let mut changed = Vec::new();
            let mut outcome = Ok(());
            for page in to_acknowledge(&words.join(" "), &known, &me)? {
                let id = Some(page.id.clone());
                match ask(&mut client, request::Acknowledge { id }).await {
                    Ok(pages) => changed.extend(pages),
                    Err(error) => outcome = outcome.and(Err(error)),
                }
            }
            if !changed.is_empty() {
                output::table(&table(&changed), as_json)?;
            }
            outcome
        }
        Verb::Resolve { words } => {
            let request = request::Urgent {
                id: to_resolve(&words.join(" "), &known, &me)?.id.clone(),
                on: Some(false),
                continued: None,
            };
            output::table(&table(&ask(&mut client, request).await?), as_json)
        }
    }
}

async fn ask(
    client: &mut ScriptClient,
    request: impl TypedRequest<Answer = answer::UrgentMessages>,
) -> Result<Vec<UrgentMessage>, ExitError> {
    Ok(client.ask(request).await?.map_err(refused)?.messages)
}

fn to_acknowledge<'a>(
    words: &str,
    known: &'a [UrgentMessage],
    me: &Uid,
) -> Result<Vec<&'a UrgentMessage>, ExitError> {
    let waits_for_me = |page: &&UrgentMessage| page.alert_for(|uid| uid == me) != UrgentAlert::None;
    let mut waiting = Vec::from_iter(known.iter().filter(waits_for_me));
    waiting.sort_by_key(|page| page.state != Urgency::Open);
    if words.is_empty() {
        waiting.truncate(1);
    } else if !words.eq_ignore_ascii_case("all") {
        return Ok(vec![find(words, &waiting, known)?]);
    }
    if waiting.is_empty() {
        return Err(failure("no page waits for you"));
    }
    Ok(waiting)
}

fn to_resolve<'a>(
    words: &str,
    known: &'a [UrgentMessage],
    me: &Uid,
) -> Result<&'a UrgentMessage, ExitError> {
    let is_own = |page: &&UrgentMessage| page.state.waits() && page.id.uid() == *me;
    let mut own = Vec::from_iter(known.iter().filter(is_own));
    if words.is_empty() {
        own.pop().ok_or_else(|| failure("you have no open page"))
    } else {
        find(words, &own, known)
    }
}

/// Unlike a person, a script makes no remarks such as "on it". So words that fit no page never take the only one.
fn find<'a>(
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, ExitError> {
    find_page(words, own, known).map_err(|refusal| {
        refusal.lines().iter().for_each(|line| output::advise(line));
        failure(clean(&refusal.summary(), false))
    })
}

fn table(pages: &[UrgentMessage]) -> Table {
    let columns = [
        ("since", "Since"),
        ("state", "State"),
        ("who", "Who"),
        ("room", "Room"),
        ("from", "From"),
        ("page", "Page"),
    ];
    let mut table = output::local_table(columns, pages.iter().map(cells));
    for (row, page) in table.rows.iter_mut().zip(pages) {
        row.id = Some(page.id.to_string());
    }
    table
}

fn cells(page: &UrgentMessage) -> [Cell; 6] {
    let state = match page.state {
        Urgency::Open => "open",
        Urgency::Acknowledged => "acknowledged",
        Urgency::Resolved => "resolved",
        Urgency::Unanswered => "unanswered",
    };
    let who = match &page.acknowledged_by {
        Some(person) => person.name.clone(),
        None => Vec::from_iter(page.people.iter().map(|person| person.name.as_str())).join(", "),
    };
    [
        Cell::time(page.since),
        Cell::text(state),
        Cell::text(who),
        Cell::text(&page.room),
        Cell::text(&page.from),
        Cell::text(page.name()),
    ]
}
