//! The lines below a message that tell an agent its reactions and the state of its page.

use chat_protocol::requests::{URGENT_SIGN, UrgentMessage};
use chat_protocol::server::Message;
use chat_protocol::text::clean;
use chat_protocol::{ErrorCode, request};
use tokio::time::timeout;

use crate::cli::connection::asking::Ask;
use crate::cli::connection::requests::{ANSWER_TIMEOUT, explain};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};

/// A list of people names this many, and counts the others.
const NAMES_MAX: usize = 10;

pub(super) enum Pages {
    /// The unresolved pages, and the resolved ones of the last day.
    Known(Vec<UrgentMessage>),
    /// A node tells an app nothing about pages, so only the reactions show them.
    Forbidden,
}

impl Pages {
    pub(super) async fn fetch(script: &mut ScriptClient) -> Result<Pages, ExitError> {
        let request = request::UrgentMessages {
            after: None,
            resolved: Some(true),
        };
        let answer = timeout(ANSWER_TIMEOUT, script.ask_all_pages(request)).await;
        match answer.map_err(|_| failure("no node answers any more"))?? {
            Ok(pages) => Ok(Pages::Known(pages.messages)),
            Err(refusal) if refusal.code == ErrorCode::Forbidden => Ok(Pages::Forbidden),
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
        match self {
            Pages::Known(pages) => {
                let page = pages.iter().rfind(|page| page.id == message.id)?;
                let paged = names(page.people.iter().map(|person| &person.name));
                Some(format!(
                    "-- That message has paged {paged}. State: {}.",
                    page.state_text()
                ))
            }
            Pages::Forbidden => {
                let has_sign = message.reactions.get(URGENT_SIGN)?.contains(&message.from);
                let line = "-- Its author's 🚨 marks that message as an unresolved page. A paged person acknowledges with ✅.";
                has_sign.then(|| line.to_owned())
            }
        }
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
