//! The commands about pages: sending, acknowledging, snoozing, handing over, resolving and pausing.

use chat_protocol::MessageId;
use chat_protocol::admin::Action;
use chat_protocol::paging::{
    AckIntent, AckWords, PageCommand, choose_page, own_unresolved, taken_by,
};
use chat_protocol::requests::{Urgency, UrgentMessage};

use super::support::{reject, split_word};
use super::target::picked;
use crate::admin;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::text::sanitize::sanitize_text;
use crate::urgent::{alerts, correcting, deferring, sending};

const NEW_PAGE: &str = "a new page has arrived while you were typing: read it, and type /ack again";

const PAGE_GONE: &str =
    "that page has stopped waiting for you while you were typing: nothing has changed";

/// The reason why a command means no page, and the lines of the pages among which the user can choose.
struct NoPage {
    why: String,
    choices: Vec<String>,
}

pub(super) fn page(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return correcting::page_again(state);
    }
    sending::send(state, arguments)
}

pub(super) fn acknowledge(state: &mut State, typed: &str) -> Outcome {
    let AckWords { page, intent } = AckWords::parse(typed)?;
    let ids = match pages_to_answer(state, intent.command(), &page) {
        Ok(ids) => ids,
        Err(refusal) => return refusal.show(state),
    };
    match intent {
        AckIntent::Acknowledge => alerts::acknowledge_all(state, ids),
        AckIntent::Snooze(until) => deferring::snooze(state, ids, &until),
        AckIntent::HandOver(name) => deferring::hand_over(state, ids, &name),
    }
}

pub(super) fn resolve(state: &mut State, words: &str) -> Outcome {
    if words.is_empty()
        && let Some(id) = picked(state)?
    {
        return alerts::resolve(state, id);
    }
    let own = match picked_page(state)? {
        Some(page) => vec![page],
        None => own_unresolved(&state.attention.urgent, |uid| state.is_me(uid)),
    };
    match choose(state, PageCommand::Resolve, words, &own) {
        Ok(id) => alerts::resolve(state, id),
        Err(refusal) => refusal.show(state),
    }
}

pub(super) fn pause(state: &mut State, arguments: &str) -> Outcome {
    let (name, rest) = split_word(arguments);
    let (until, matching) = split_word(rest);
    if until.is_empty() {
        return reject("/pause APP 2h pauses an app's alerts, and /pause APP off ends the pause");
    }
    let action = Action::PauseApp {
        name: name.trim_start_matches('@').to_owned(),
        until: until.to_owned(),
        from: String::new(),
        matching: matching.to_owned(),
    };
    admin::change(state, action)
}

/// Returns the pages that `/ack` means. Only the word `all` means several.
fn pages_to_answer(
    state: &State,
    command: PageCommand,
    words: &str,
) -> Result<Vec<MessageId>, NoPage> {
    // A page that arrives while the user types the command keeps paging.
    let was_shown = |id: &MessageId| {
        let typing = state.intent.command.as_ref();
        typing.is_none_or(|targets| targets.pages.contains(id))
    };
    let waiting = Vec::from_iter(state.awaiting_me().map(|page| page.id.clone()));
    let is_all = words.eq_ignore_ascii_case("all");
    if !is_all && !words.is_empty() {
        let id = choose(state, command, words, &own_pages(state, command)?)?;
        if waiting.contains(&id) && !was_shown(&id) {
            return Err(NEW_PAGE.to_owned().into());
        }
        return Ok(vec![id]);
    }
    if waiting.is_empty() {
        return Ok(vec![page_when_none_waits(state, command)?]);
    }
    let mut shown = Vec::from_iter(waiting.into_iter().filter(was_shown));
    if shown.is_empty() {
        return Err(NEW_PAGE.to_owned().into());
    }
    if is_all {
        return Ok(shown);
    }
    if let Some(id) = picked(state)? {
        return Ok(vec![id]);
    }
    if has_lost_shown_page(state) {
        return Err(PAGE_GONE.to_owned().into());
    }
    shown.truncate(1);
    Ok(shown)
}

/// Returns whether somebody else has taken or ended the page that was shown when the user began to type. No other page
/// may take its place then.
fn has_lost_shown_page(state: &State) -> bool {
    let typing = state.intent.command.as_ref();
    let Some(shown) = typing.and_then(|targets| targets.pages.first()) else {
        return false;
    };
    let taken = taken_by(&state.attention.urgent, |uid| state.is_me(uid));
    let mut own = state.awaiting_me().chain(taken);
    !own.any(|page| page.id == *shown)
}

fn page_when_none_waits(state: &State, command: PageCommand) -> Result<MessageId, NoPage> {
    if let Some(id) = picked(state)? {
        return Ok(id);
    }
    if has_lost_shown_page(state) {
        return Err(PAGE_GONE.to_owned().into());
    }
    let own = own_pages(state, command)?;
    match own.first() {
        None => Err(alerts::why_none_waits(state).into()),
        Some(page) if page.state.waits() => Ok(page.id.clone()),
        Some(_) => choose(state, command, "", &own),
    }
}

/// Returns the pages that go before the others when words choose one, and to which a remark refers.
fn own_pages(state: &State, command: PageCommand) -> Result<Vec<&UrgentMessage>, String> {
    let is_deferring = command == PageCommand::Defer;
    let applies =
        |page: &&UrgentMessage| is_deferring || page.state.waits() || page.rings_at.is_some();
    if let Some(page) = picked_page(state)?.filter(applies) {
        return Ok(vec![page]);
    }
    if has_lost_shown_page(state) {
        return Ok(Vec::new());
    }
    let mut own = Vec::from_iter(state.awaiting_me());
    if own.is_empty() && is_deferring {
        own = taken_by(&state.attention.urgent, |uid| state.is_me(uid));
    }
    if own.is_empty() {
        own.extend(state.offered_in_shown_room());
    }
    Ok(own)
}

fn choose(
    state: &State,
    command: PageCommand,
    words: &str,
    own: &[&UrgentMessage],
) -> Result<MessageId, NoPage> {
    match choose_page(command, words, own, &state.attention.urgent) {
        Ok(page) => Ok(page.id.clone()),
        Err(refusal) => Err(NoPage {
            why: refusal.summary(),
            choices: refusal.lines(),
        }),
    }
}

/// Returns the selected or answered message, if it is an unresolved page. A remark such as "fixed" is then about that one.
fn picked_page(state: &State) -> Result<Option<&UrgentMessage>, String> {
    let page = picked(state)?.and_then(|id| state.urgent_message(&id));
    Ok(page.filter(|page| page.state != Urgency::Resolved))
}

impl NoPage {
    /// Rejects the command, and shows the pages to choose from.
    fn show(self, state: &mut State) -> Outcome {
        if !self.choices.is_empty() {
            let room = state.room().map(|room| room.name.clone());
            let note = format!("{}\n{}", self.why, self.choices.join("\n"));
            state.add_note(&room.unwrap_or_default(), sanitize_text(&note, true));
        }
        reject(self.why)
    }
}

impl From<String> for NoPage {
    fn from(why: String) -> NoPage {
        NoPage {
            why,
            choices: Vec::new(),
        }
    }
}
