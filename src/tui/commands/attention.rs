//! The commands about whom messages notify: followed threads and groups.

use chat_protocol::admin::Action;
use chat_protocol::requests::Group;

use super::administration::named_users;
use super::support::{is_verb, reject, split_word};
use super::target::picked_or_newest;
use crate::admin;
use crate::dialogs::thread_list;
use crate::model::outcome::Outcome;
use crate::model::state::{State, same_name};
use crate::text::sanitize::sanitize_text;
use crate::threads::following;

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
