//! `/room`, which renames and archives rooms, and the commands about external members.

use chat_protocol::admin::Action;
use chat_protocol::fact::Rank;
use chat_protocol::request;
use chat_protocol::typed_line::words_of;

use super::administration::{self, named_user, room_names};
use super::support::{reject, split_word};
use crate::admin;
use crate::dialogs::answers;
use crate::model::outcome::Outcome;
use crate::model::room::room_title;
use crate::model::state::State;

const ROOM_USAGE: &str = "/room rename NEW, /room archive, /room unarchive or /room archived";
const EXTERNAL_USAGE: &str = "/external NAME add ROOM…, remove ROOM…, until DATE, or off";

pub(super) fn room(state: &mut State, arguments: &str) -> Outcome {
    let mut words = Vec::from_iter(arguments.split_whitespace());
    let confirm = words.pop_if(|last| *last == "confirm" && arguments.starts_with("archive "));
    let action = match words[..] {
        ["archived"] => return list_archived(state),
        ["rename"] => return reject("which new name? /room rename NEW"),
        // Without its sign, the first of two words could be a part of the new name.
        ["rename", room, name]
            if is_room(state, room)
                && room_or_shown(state, None).as_deref() != Ok(room.trim_start_matches('&')) =>
        {
            Action::RenameRoom {
                room: room_or_shown(state, Some(room))?,
                name: name.to_owned(),
            }
        }
        ["rename", ref name @ ..] => Action::RenameRoom {
            room: room_or_shown(state, None)?,
            name: name.join(" "),
        },
        ["archive"] | ["archive", _] => Action::ArchiveRoom {
            room: room_or_shown(state, words.get(1).copied())?,
        },
        ["unarchive"] | ["unarchive", _] => Action::UnarchiveRoom {
            room: room_or_shown(state, words.get(1).copied())?,
        },
        _ => return reject(ROOM_USAGE),
    };
    admin::change_if(state, action, confirm.is_some())
}

fn list_archived(state: &mut State) -> Outcome {
    let asking = state.ask_node(request::ArchivedRooms { after: None });
    asking.then_all_pages(|state, all| {
        let mut lines = vec![if all.rooms.is_empty() {
            "no room is archived".to_owned()
        } else {
            "archived rooms; /join ROOM reads one:".to_owned()
        }];
        let rooms = all.rooms.iter();
        lines.extend(rooms.map(|room| format!("{}  {}", room_title(&room.room), room.topic)));
        answers::show_lines(state, &lines);
    })
}

fn list_externals(state: &mut State) -> Outcome {
    let asking = state.ask_node(request::ExternalMembers { after: None });
    asking.then_all_pages(|state, mut all| {
        all.people
            .sort_by_cached_key(|person| person.name.to_lowercase());
        let hint = if all.people.is_empty() {
            "nobody is external; /invite ROOM… external invites somebody"
        } else {
            "/external NAME add ROOM…, remove ROOM…, until DATE|never, or off"
        };
        answers::show_with(state, all, Some(hint.to_owned()));
    })
}

/// Handles `/rename`, which is for people, but which people also try on rooms.
pub(super) fn rename(state: &mut State, arguments: &str) -> Outcome {
    let (first, rest) = split_word(arguments);
    if is_room(state, first) && state.directory.find(first).is_none() {
        if rest.is_empty() {
            reject(format!("which new name? /room rename {first} NEW"))
        } else {
            let sign = if first.starts_with(['#', '&']) {
                ""
            } else {
                "#"
            };
            room(state, &format!("rename {sign}{arguments}"))
        }
    } else {
        administration::rename(state, arguments)
    }
}

/// Handles `/invite [ROOM…] external [until DATE]`. `terms` are the words after `external`.
pub(super) fn invite_external(state: &mut State, rooms: &[&str], terms: &[&str]) -> Outcome {
    let until = match terms {
        [] => String::new(),
        ["until" | "--until", day @ ..] if !day.is_empty() => day.join(" "),
        _ => return reject("/invite ROOM… external [until 2027-03-31]"),
    };
    let action = Action::InviteExternal {
        rooms: rooms_or_shown(state, rooms)?,
        until,
        days: String::new(),
        uses: String::new(),
    };
    admin::change(state, action)
}

pub(super) fn external(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return list_externals(state);
    }
    let (name, rest) = split_word(arguments);
    let user = named_user(state, name)?;
    let person = state.directory.find(name.trim_start_matches('@'));
    let mut add = Vec::new();
    let mut remove = Vec::new();
    let mut until = String::new();
    match words_of(rest)[..] {
        ["add", ref rooms @ ..] => add = rooms_or_shown(state, rooms)?,
        ["remove", ref rooms @ ..] => remove = rooms_or_shown(state, rooms)?,
        ["until", ref day @ ..] if !day.is_empty() => until = day.join(" "),
        // The same change would take an administrator's role away.
        ["off"] if person.is_some_and(|person| !person.external) => {
            return reject(format!("{name} is not external"));
        }
        ["off"] => {
            return admin::change(
                state,
                Action::SetRole {
                    user,
                    role: Rank::Member,
                },
            );
        }
        _ => return reject(EXTERNAL_USAGE),
    }
    admin::change(
        state,
        Action::SetExternal {
            user,
            add,
            remove,
            until,
        },
    )
}

fn is_room(state: &State, word: &str) -> bool {
    word.starts_with(['#', '&']) || (!word.starts_with('@') && state.knows_room(word))
}

fn room_or_shown(state: &State, name: Option<&str>) -> Result<String, &'static str> {
    let shown = state.room().filter(|room| !room.is_conversation());
    let name = name.or(shown.map(|room| room.name.as_str()));
    Ok(name
        .ok_or("go to the room first, or name it")?
        .trim_start_matches('#')
        .to_owned())
}

fn rooms_or_shown(state: &State, names: &[&str]) -> Result<Vec<String>, &'static str> {
    match names {
        [] => Ok(vec![room_or_shown(state, None)?]),
        names => Ok(room_names(names)),
    }
}
