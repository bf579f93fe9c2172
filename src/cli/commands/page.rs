//! `chat page`.

use chat_protocol::admin::{Cell, Table};
use chat_protocol::paging::{PageCommand, find_page, own_unresolved};
use chat_protocol::requests::{TypedRequest, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::text::clean;
use chat_protocol::{Uid, answer, request};
use clap::{Args, Subcommand};

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

const EXAMPLES: &str = "Examples:
  chat page list
  chat page list --unresolved
  chat page ack CertExpiry
  chat page ack all
  chat page resolve backup --json";

/// `chat page list` names this many acknowledged pages below its table, and counts the others.
const WORKED_ON_MAX: usize = 10;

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
    ///
    /// A note on standard error names the acknowledged pages that are not resolved yet.
    #[command(alias = "ls")]
    List {
        /// Also list the acknowledged pages, however old
        #[arg(long)]
        unresolved: bool,
        /// Also list the acknowledged pages, and the resolved ones of the last day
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
    let mut client = context.account().await?;
    let me = client.session().await?.1.uid;
    let verb = arguments.verb.unwrap_or(Verb::List {
        unresolved: false,
        all: false,
    });
    // Words that mean a resolved page must not take another one.
    let needs_resolved = !matches!(verb, Verb::List { all: false, .. });
    let request = request::UrgentMessages {
        after: None,
        resolved: needs_resolved.then_some(true),
    };
    let known = client
        .ask_all_pages(request)
        .await?
        .map_err(refused)?
        .messages;
    let as_json = context.options.json;
    match verb {
        Verb::List { unresolved, all } => {
            let (listed, others): (Vec<_>, Vec<_>) = known.into_iter().partition(|page| {
                all || page.state.waits() || (unresolved && page.state == Urgency::Acknowledged)
            });
            output::table(&table(&listed), as_json)?;
            if !as_json {
                name_acknowledged(others);
            }
            Ok(())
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
            let own = own_unresolved(&known, |uid| *uid == me);
            let request = request::Urgent {
                id: find(PageCommand::Resolve, &words.join(" "), &own, &known)?
                    .id
                    .clone(),
                on: Some(false),
                continued: None,
            };
            output::table(&table(&ask(&mut client, request).await?), as_json)
        }
    }
}

/// These pages stay out of the table, because scripts count its rows as the pages that wait.
fn name_acknowledged(mut pages: Vec<UrgentMessage>) {
    pages.retain(|page| page.state == Urgency::Acknowledged);
    if pages.is_empty() {
        return;
    }
    let count = pages.len();
    output::advise(&format!(
        "Acknowledged, but not resolved: {count}. `chat page list --unresolved` lists them all."
    ));
    for page in pages.iter().take(WORKED_ON_MAX) {
        output::advise(&format!("  {}: {}", page.state_text(), page.name()));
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
        return Ok(vec![find(
            PageCommand::Acknowledge,
            words,
            &waiting,
            known,
        )?]);
    }
    if waiting.is_empty() {
        return Err(failure("no page waits for you"));
    }
    Ok(waiting)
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
