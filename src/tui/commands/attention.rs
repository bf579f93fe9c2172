//! The commands about whom messages notify: followed threads, groups and urgent messages.

use chat_protocol::MessageId;
use chat_protocol::admin::Action;
use chat_protocol::paging::{PageCommand, choose_page, list_pages, own_unresolved};
use chat_protocol::requests::{Group, Urgency, UrgentMessage};

use super::administration::named_users;
use super::support::{is_verb, reject, split_word};
use super::target::{picked, picked_or_newest};
use crate::admin;
use crate::dialogs::thread_list;
use crate::model::outcome::Outcome;
use crate::model::state::{State, same_name};
use crate::text::sanitize::sanitize_text;
use crate::threads::following;
use crate::urgent::{alerts, correcting, sending};

const NEW_PAGE: &str = "a new page has arrived while you were typing: read it, and type /ack again";

pub(super) fn threads(state: &mut State) -> Outcome {
    thread_list::open(state)
}

pub(super) fn follow(state: &mut State) -> Outcome {
    set_following(state, true)
}

pub(super) fn unfollow(state: &mut State) -> Outcome {
    set_following(state, false)
}

fn set_following(state: &mut State, on: bool) -> Outcome {
    let id = match &state.thread {
        Some(pane) => pane.root.clone(),
        None => picked_or_newest(state)?,
    };
    following::follow(state, id, on)
}

pub(super) fn urgent(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return correcting::page_again(state);
    }
    sending::send(state, arguments)
}

pub(super) fn acknowledge(state: &mut State, words: &str) -> Outcome {
    let is_all = words.eq_ignore_ascii_case("all");
    // A page that arrives while the user types the command keeps paging.
    let was_shown = |id: &MessageId| {
        let typing = state.intent.command.as_ref();
        typing.is_none_or(|targets| targets.pages.contains(id))
    };
    let waiting = Vec::from_iter(state.awaiting_me());
    if !is_all && !words.is_empty() {
        let own = if let Some(page) = picked_page(state)?.filter(|page| page.state.waits()) {
            vec![page]
        } else if waiting.is_empty() {
            state.offered_in_shown_room().collect()
        } else {
            waiting
        };
        let choice = choose_page(
            PageCommand::Acknowledge,
            words,
            &own,
            &state.attention.urgent,
        );
        return match choice {
            Ok(page) if state.is_awaited_by(page) && !was_shown(&page.id) => reject(NEW_PAGE),
            Ok(page) => alerts::acknowledge(state, Some(page.id.clone())),
            Err(refusal) => {
                let lines = refusal.lines();
                let summary = refusal.summary();
                refuse_choice(state, summary, &lines)
            }
        };
    }
    if waiting.is_empty() {
        return alerts::acknowledge(state, picked(state)?);
    }
    let mut shown = Vec::from_iter(waiting.iter().map(|page| page.id.clone()));
    shown.retain(was_shown);
    if shown.is_empty() {
        reject(NEW_PAGE)
    } else if is_all {
        alerts::acknowledge_all(state, shown)
    } else {
        alerts::acknowledge(state, picked(state)?.or(shown.into_iter().next()))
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
    match choose_page(PageCommand::Resolve, words, &own, &state.attention.urgent) {
        Ok(page) => alerts::resolve(state, page.id.clone()),
        Err(refusal) => {
            let lines = refusal.lines();
            let summary = refusal.summary();
            refuse_choice(state, summary, &lines)
        }
    }
}

pub(super) fn pages(state: &mut State, words: &str) -> Outcome {
    let text = list_pages(words, &state.attention.urgent)?;
    let room = state.room().map(|room| room.name.clone());
    state.add_note(&room.unwrap_or_default(), sanitize_text(&text, true));
    Ok(())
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

/// Returns the selected or answered message, if it is an unresolved page. A remark such as "fixed" is then about that one.
fn picked_page(state: &State) -> Result<Option<&UrgentMessage>, String> {
    let page = picked(state)?.and_then(|id| state.urgent_message(&id));
    Ok(page.filter(|page| page.state != Urgency::Resolved))
}

/// Rejects a command whose words mean no single page, and shows the pages to choose from.
fn refuse_choice(state: &mut State, summary: String, lines: &[String]) -> Outcome {
    if !lines.is_empty() {
        let room = state.room().map(|room| room.name.clone());
        let note = format!("{summary}\n{}", lines.join("\n"));
        state.add_note(&room.unwrap_or_default(), sanitize_text(&note, true));
    }
    reject(summary)
}

pub(super) fn group(state: &mut State, arguments: &str) -> Outcome {
    let (name, people) = split_word(arguments);
    let name = name.trim_start_matches('@').to_owned();
    let action = match people {
        "" => return show_groups(state, &name),
        "off" => Action::DeleteGroup { name },
        _ if is_verb(split_word(arguments).0) || is_verb(split_word(people).0) => {
            return reject(
                "/group NAME PERSON… sets all its people, and /group NAME off deletes it",
            );
        }
        people => Action::SetGroup {
            name,
            members: named_users(state, people)?,
        },
    };
    admin::change(state, action)
}

/// Shows the group with this name, or all if the name is empty.
fn show_groups(state: &mut State, name: &str) -> Outcome {
    let groups = state
        .attention
        .groups
        .iter()
        .filter(|group| name.is_empty() || same_name(&group.name, name));
    let text = match (Vec::from_iter(groups.map(Group::line)), name) {
        (lines, "") if lines.is_empty() => {
            "there are no groups: /group NAME PERSON… creates one".to_owned()
        }
        (lines, _) if lines.is_empty() => {
            return reject(format!("there is no group @{name}: /group lists them"));
        }
        (lines, _) => lines.join("\n"),
    };
    let room = state.room().map(|room| room.name.clone());
    state.add_note(&room.unwrap_or_default(), sanitize_text(&text, true));
    Ok(())
}
