//! `chat page ack`: acknowledges, snoozes or hands over.

use chat_protocol::paging::{AckIntent, AckWords, taken_by};
use chat_protocol::requests::{Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::{ErrorCode, Uid, answer};
use clap::Args;

use super::{find, known_pages, table};
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::{Context, zone};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

const NEEDS_UPGRADE: &str = "nothing changed, because the node is too old to snooze a page or hand it over: upgrade the chat's machines";

#[derive(Debug, Args)]
pub(super) struct Ack {
    /// Words of the page, its id or its link; or all [default: the oldest that waits for you]
    #[arg(value_name = "WORD")]
    words: Vec<String>,
    /// Snooze: ring again after this time or at it, such as 30m or 08:00, unless the page has ended
    #[arg(long = "for", value_name = "TIME", conflicts_with = "to")]
    snooze: Option<String>,
    /// Hand over: page this person instead. Without an answer, the page comes back to you
    #[arg(long, value_name = "NAME")]
    to: Option<String>,
}

impl Ack {
    fn parse(self) -> Result<AckWords, ExitError> {
        // A script may pass a page's own text in quotes, which can have a mention or a time.
        let is_quoted = |words: &String| words.contains(char::is_whitespace);
        let (quoted, words): (Vec<_>, Vec<_>) = self.words.into_iter().partition(is_quoted);
        let mut asked = AckWords::parse(&words.join(" ")).map_err(usage_error)?;
        asked.page = format!("{} {}", quoted.join(" "), asked.page)
            .trim()
            .to_owned();
        let snooze = self.snooze.map(AckIntent::Snooze);
        if let Some(intent) = snooze.or(self.to.map(AckIntent::HandOver)) {
            if asked.intent != AckIntent::Acknowledge {
                return Err(usage_error(
                    "nothing changed: with --for or --to, the words cannot have a time or an @name too",
                ));
            }
            asked.intent = intent;
        }
        Ok(asked)
    }
}

pub(super) async fn run(context: &Context, arguments: Ack) -> Result<(), ExitError> {
    let asked = arguments.parse()?;
    let mut client = context.account().await?;
    let me = client.session().await?.1.uid;
    // After a storm, the resolved pages take several round trips, and only words can mean one of them.
    let has_words = !asked.page.is_empty() && !asked.page.eq_ignore_ascii_case("all");
    let known = known_pages(&mut client, has_words).await?;
    let mut changed = Vec::new();
    let mut outcome = Ok(());
    for page in choose(&asked, &known, &me)? {
        match change(&mut client, page, &asked.intent).await {
            Ok(pages) => changed.extend(pages),
            Err(error) => outcome = outcome.and(Err(error)),
        }
    }
    if !changed.is_empty() {
        table::print(&changed, context.options.json)?;
    }
    outcome
}

fn choose<'a>(
    asked: &AckWords,
    known: &'a [UrgentMessage],
    me: &Uid,
) -> Result<Vec<&'a UrgentMessage>, ExitError> {
    let is_me = |uid: &Uid| uid == me;
    let waits_for_me = |page: &&UrgentMessage| page.alert_for(is_me) != UrgentAlert::None;
    let mut waiting = Vec::from_iter(known.iter().filter(waits_for_me));
    waiting.sort_by_key(|page| page.state != Urgency::Open);
    let command = asked.intent.command();
    let chosen = match asked.page.as_str() {
        all if all.eq_ignore_ascii_case("all") => waiting,
        words if waiting.is_empty() && asked.intent != AckIntent::Acknowledge => {
            vec![find(command, words, &taken_by(known, is_me), known)?]
        }
        "" => Vec::from_iter(waiting.first().copied()),
        words => vec![find(command, words, &waiting, known)?],
    };
    if chosen.is_empty() {
        return Err(failure("no page waits for you"));
    }
    Ok(chosen)
}

async fn change(
    client: &mut ScriptClient,
    page: &UrgentMessage,
    intent: &AckIntent,
) -> Result<Vec<UrgentMessage>, ExitError> {
    let request = intent.request(page, Some(zone()));
    let answer = client.exchange(request).await?;
    match answer.into_answer::<answer::UrgentMessages>() {
        Ok(changed) => Ok(changed.messages),
        Err(refusal) if refusal.code == ErrorCode::UnknownType => Err(failure(NEEDS_UPGRADE)),
        Err(refusal) => Err(refused(refusal)),
    }
}
