//! The commands about whom messages notify: followed threads, groups and urgent messages.

use chat_protocol::requests::Group;
use chat_protocol::{answer, request};

use super::administration::parse_users;
use super::support::{reject, split_word};
use super::target::{picked, picked_or_newest};
use crate::dialogs::thread_list;
use crate::model::outcome::Outcome;
use crate::model::state::{State, same_name};
use crate::text::sanitize::sanitize_text;
use crate::threads::following;
use crate::urgent::{alerts, correcting, sending};

pub(super) fn threads(state: &mut State, _: &str) -> Outcome {
    thread_list::open(state)
}

pub(super) fn follow(state: &mut State, _: &str) -> Outcome {
    set_following(state, true)
}

pub(super) fn unfollow(state: &mut State, _: &str) -> Outcome {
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

/// A page that arrives while the user types the command keeps paging.
pub(super) fn acknowledge(state: &mut State, arguments: &str) -> Outcome {
    let mut pages = Vec::from_iter(state.awaiting_me().map(|urgent| urgent.id.clone()));
    if let Some(seen) = state.intent.command.as_ref().filter(|_| !pages.is_empty()) {
        pages = Vec::from_iter(seen.pages.iter().filter(|id| pages.contains(id)).cloned());
        if pages.is_empty() {
            return reject(
                "a new page has arrived while you were typing: read it, and type /ack again",
            );
        }
    }
    if !arguments.eq_ignore_ascii_case("all") || pages.is_empty() {
        return alerts::acknowledge(state, picked(state)?.or(pages.into_iter().next()));
    }
    let mut effects = Vec::new();
    for id in pages {
        effects.extend(alerts::acknowledge(state, Some(id))?);
    }
    Ok(effects)
}

pub(super) fn resolve(state: &mut State, _: &str) -> Outcome {
    alerts::resolve(state, picked(state)?)
}

pub(super) fn group(state: &mut State, arguments: &str) -> Outcome {
    state.check_v0_4_requests()?;
    let (name, people) = split_word(arguments);
    let name = name.trim_start_matches('@').to_owned();
    let users = match people {
        "" => return show_groups(state, &name),
        "off" => Vec::new(),
        people => match parse_users(state, &people.replace(',', " "))? {
            users if users.is_empty() => return reject("who is in it? /group NAME PERSON…"),
            users => users,
        },
    };
    let asking = state.ask_node(request::SetGroup {
        name: name.clone(),
        users,
    });
    asking.then(move |state, answer::Groups { groups, warning }| {
        let group = groups.iter().find(|group| same_name(&group.name, &name));
        let done = group.map_or(format!("@{name} is removed"), |group| group.line());
        state.show_flash(Vec::from_iter(warning.into_iter().chain([done])).join("; "));
        state.attention.groups = groups;
    })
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
    Ok(Vec::new())
}
