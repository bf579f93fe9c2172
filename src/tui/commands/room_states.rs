//! `/room`, which renames and archives rooms, and the commands about external members.

use chat_protocol::dates::parse_last_day;
use chat_protocol::{RoomRef, Ts, request};

use super::administration::{self, parse_user};
use super::support::{reject, split_word};
use crate::dialogs::answers;
use crate::model::outcome::Outcome;
use crate::model::room::room_title;
use crate::model::state::State;

const ROOM_USAGE: &str = "/room rename NEW, /room archive, /room unarchive or /room archived";
const EXTERNAL_USAGE: &str = "/external NAME add ROOM…, remove ROOM…, until DATE, or off";

pub(super) fn room(state: &mut State, arguments: &str) -> Outcome {
    let mut words = Vec::from_iter(arguments.split_whitespace());
    let confirm = words
        .pop_if(|last| *last == "confirm" && arguments.starts_with("archive "))
        .map(|_| true);
    match words[..] {
        ["archived"] => list_archived(state),
        ["rename"] => reject("which new name? /room rename NEW"),
        // Without its sign, the first of two words could be a part of the new name.
        ["rename", room, name] if is_room(state, room) => {
            rename_room(state, parse_room(room)?, name.to_owned())
        }
        ["rename", ref name @ ..] => {
            rename_room(state, named_or_shown(state, None)?, name.join(" "))
        }
        [action @ ("archive" | "unarchive"), ref room @ ..] if room.len() <= 1 => {
            let request = request::ArchiveRoom {
                room: named_or_shown(state, room.first().copied())?,
                on: Some(action == "archive"),
                confirm,
            };
            state.ask_node(request).then(|state, answer| {
                let hint = format!("to do it, type /room archive {} confirm", answer.room);
                let hint = answer.needs_confirmation().then_some(hint);
                answers::show_with(state, answer, hint);
            })
        }
        _ => reject(ROOM_USAGE),
    }
}

fn rename_room(state: &mut State, room: RoomRef, name: String) -> Outcome {
    let asking = state.ask_node(request::RenameRoom { room, name });
    asking.then(|state, told| {
        let former = Vec::from_iter(told.former.iter().map(|name| room_title(name)));
        let mut text = format!("the room is called {}", room_title(&told.room));
        if !former.is_empty() {
            text += &format!("; links and webhooks with {} still work", former.join(", "));
        }
        answers::show_lines(state, &[text]);
        crate::rooms::room_states::apply(state, &told)
    })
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
            room(state, &format!("rename {arguments}"))
        }
    } else if rest.is_empty() {
        reject("/room rename NEW renames this room, /rename NAME NEWNAME a person")
    } else {
        administration::rename(state, arguments)
    }
}

/// Handles `/invite [ROOM…] external [until DATE]`. Returns `None` for another kind of invitation.
pub(super) fn invite_external(state: &mut State, words: &[&str]) -> Option<Outcome> {
    let at = words
        .iter()
        .position(|word| word.trim_start_matches("--") == "external")?;
    let request = || {
        let until = match words[at + 1..] {
            [] => None,
            ["until" | "--until", ref day @ ..] => Some(parse_day(state, &day.join(" "))?),
            _ => return Err("/invite ROOM… external [until 2027-03-31]".to_owned()),
        };
        let rooms = match &words[..at] {
            [] => vec![named_or_shown(state, None)?],
            rooms => parse_rooms(rooms)?,
        };
        Ok(request::InviteExternal {
            rooms,
            days: None,
            uses: None,
            until,
        })
    };
    Some(request().and_then(|request| {
        state.ask_node(request).then(|state, invitation| {
            let lines = answers::lines(state, invitation.clone());
            answers::offer_link(state, &lines, invitation.ticket.url.as_ref());
            answers::show_lines(state, &lines);
        })
    }))
}

pub(super) fn external(state: &mut State, arguments: &str) -> Outcome {
    let (name, rest) = split_word(arguments);
    let words = Vec::from_iter(rest.split([' ', ',']).filter(|word| !word.is_empty()));
    let mut on = None;
    let mut until = None;
    let mut add = None;
    let mut remove = None;
    let rooms = |rooms: &[&str]| match rooms {
        [] => named_or_shown(state, None).map(|room| vec![room]),
        rooms => parse_rooms(rooms),
    };
    match words[..] {
        [] if name.is_empty() => return list_externals(state),
        ["add", ref named @ ..] => add = Some(rooms(named)?),
        ["remove", ref named @ ..] => remove = Some(rooms(named)?),
        ["until", "never"] => until = Some(Ts(0)),
        ["until", ref day @ ..] => until = Some(parse_day(state, &day.join(" "))?),
        ["off"] => on = Some(false),
        _ => return reject(EXTERNAL_USAGE),
    }
    let (user, _) = parse_user(state, name)?;
    let person = state.directory.find(name.trim_start_matches('@'));
    let question = match (person.map(|person| person.external), on) {
        (is_external @ (Some(false) | None), None)
            if is_external.is_some() || state.directory.on_demand.lacks_people =>
        {
            Some("would lose all other rooms, also the lobby")
        }
        (Some(true) | None, Some(false)) => Some("could read all open rooms"),
        _ => None,
    };
    if let Some(effect) = question.filter(|_| state.to_confirm.as_deref() != Some(arguments)) {
        state.to_confirm = Some(arguments.to_owned());
        return reject(format!("{name} {effect}: Enter again does it"));
    }
    let request = request::SetExternal {
        user,
        on,
        until,
        add,
        remove,
    };
    state.ask_node(request).then(answers::show)
}

fn is_room(state: &State, word: &str) -> bool {
    word.starts_with(['#', '&']) || (!word.starts_with('@') && state.knows_room(word))
}

fn named_or_shown(state: &State, name: Option<&str>) -> Result<RoomRef, String> {
    let shown = state.room().filter(|room| !room.is_conversation());
    match (name, shown.and_then(|room| room.to_room_ref())) {
        (Some(name), _) => parse_room(name),
        (None, shown) => shown.ok_or_else(|| "go to the room first, or name it".to_owned()),
    }
}

fn parse_room(name: &str) -> Result<RoomRef, String> {
    RoomRef::parse(name.trim_start_matches('#')).map_err(|refusal| refusal.message)
}

fn parse_rooms(names: &[&str]) -> Result<Vec<RoomRef>, String> {
    names.iter().map(|name| parse_room(name)).collect()
}

fn parse_day(state: &State, day: &str) -> Result<Ts, String> {
    parse_last_day(day, &state.zone, state.now)
        .ok_or_else(|| "write the day as 2027-03-31, 30d or 1 month".to_owned())
}
