//! The slash commands `/whois`, `/whoami` and `/ignore`.

use chat_protocol::UserName;
use chat_protocol::request;
use chat_protocol::requests::PersonPresence;
use chat_protocol::server::Message;

use super::support::reject;
use crate::dialogs::card;
use crate::model::outcome::Outcome;
use crate::model::room::TuiRoom;
use crate::model::state::{ConnectionState, RoomRequest, State, by_name, same_name};
use crate::people::notify;
use crate::reading::selection;
use crate::text::sanitize::sanitize_text;

/// Shows what is known about a user. The time of that user's last message comes from the node; the shared rooms come
/// from the lists of people in this client's open rooms.
pub(super) fn whois(state: &mut State, arguments: &str) -> Outcome {
    let Some(name) = parse_name(arguments)? else {
        return reject("who? /whois NAME");
    };
    if let Some(person) = state.directory.find(name.as_str()) {
        return card::open(state, person.uid.clone());
    }
    let room = state.room().map(|room| room.name.clone());
    let room = room.unwrap_or_default();
    if !state.is_online() {
        show_whois(state, &room, &name, None);
        return Ok(());
    }
    let newest = request::Search {
        query: format!("from:{name}"),
        room: None,
        before: None,
        limit: Some(1),
    };
    state
        .ask_node(newest)
        .for_room(room, RoomRequest::Whois(name))
}

/// Adds a note to the room with what is known about a user. `newest` is the newest message of this user that the node
/// has found.
pub fn show_whois(state: &mut State, room: &str, name: &UserName, newest: Option<&Message>) {
    let listed = |room: &&TuiRoom| by_name(room.people.list.values(), name.as_str()).is_some();
    let shared: Vec<String> = state
        .rooms
        .iter()
        .filter(listed)
        .map(TuiRoom::title)
        .collect();
    let shared = shared.join(", ");
    let person = state.directory.find(name.as_str());
    let profile = person
        .map(|person| state.beside_name(&person.uid))
        .filter(|profile| !profile.is_empty());
    let profile = profile.map_or(String::new(), |profile| format!(" ({profile})"));
    let known = match state.user_called(name) {
        Some(user) if user.away => Some(format!("{}{profile} is away, in {shared}", user.name)),
        Some(user) => Some(format!("{}{profile} is in {shared}", user.name)),
        None => person.map(|person| {
            let presence = match person.presence {
                PersonPresence::Online => "online",
                PersonPresence::Away => "away",
                PersonPresence::Offline | PersonPresence::Removed => "offline",
            };
            format!("{}{profile} is {presence}", person.name)
        }),
    };
    let wrote = newest.map(|message| {
        let year = |ts| state.format_time(ts, "%Y");
        let this_year = year(message.ts) == year(state.now);
        let day = state.format_time(message.ts, if this_year { "%-d %B" } else { "%-d %B %Y" });
        let at = state.format_time(message.ts, "%H:%M");
        let room = state.title_of(&message.room);
        format!("last wrote in {room} on {day} at {at}")
    });
    let ignored = state.filters.ignored.contains(name.as_str());
    let ignored = ignored.then(|| "you ignore them".to_owned());
    let known = known.unwrap_or_else(|| match wrote {
        Some(_) => format!("{name} is in none of your rooms"),
        None if state.is_online() => format!("nothing is known of {name}"),
        None => format!("there is no connection to ask about {name}"),
    });
    let parts = [Some(known), wrote, ignored].into_iter().flatten();
    let text = parts.collect::<Vec<_>>().join("; ");
    state.add_note(room, sanitize_text(&text, false));
}

/// Shows the user's name and how the connection is protected.
pub(super) fn whoami(state: &mut State) -> Outcome {
    let name = state.me.as_ref();
    let name = name.map_or("nobody yet", |me| me.name.as_str());
    let connection = match &state.connection.status {
        ConnectionState::Online { node, .. } if let Some(key) = &state.connection.node_key => {
            format!("the connection to {node} is encrypted, and the key of its cluster is {key}")
        }
        ConnectionState::Online { node, .. } if state.connection.is_secure => {
            format!("nobody can read the connection to {node} on the way")
        }
        ConnectionState::Online { node, .. } => {
            format!("the connection to {node} is not encrypted")
        }
        ConnectionState::Offline { reason, .. } | ConnectionState::Closed { reason } => {
            format!("there is no connection, because {reason}")
        }
        ConnectionState::NeedsName | ConnectionState::Connecting { .. } => {
            "there is no connection".to_owned()
        }
    };
    let trip = match state.connection.status {
        ConnectionState::Online {
            round_trip: Some(time),
            ..
        } => format!(
            "; a round trip takes {:.1} ms",
            time.as_micros() as f64 / 1000.0
        ),
        _ => String::new(),
    };
    let text = sanitize_text(&format!("you are {name}; {connection}{trip}"), false);
    match state.room().map(|room| room.name.clone()) {
        Some(room) => state.add_note(&room, text),
        None => state.show_flash(text),
    }
    Ok(())
}

pub(super) fn ignore(state: &mut State, arguments: &str) -> Outcome {
    let Some(name) = parse_name(arguments)? else {
        let names = state.filters.ignored.names();
        let names: Vec<&str> = names.iter().map(UserName::as_str).collect();
        state.show_flash(match names.as_slice() {
            [] => "nobody is ignored: /ignore NAME hides a person's messages".to_owned(),
            names => format!("ignored: {}; /ignore NAME undoes it", names.join(", ")),
        });
        return Ok(());
    };
    if state
        .me
        .as_ref()
        .is_some_and(|me| same_name(&me.name, name.as_str()))
    {
        return reject("that is you");
    }
    let ignored = !state.filters.ignored.contains(name.as_str());
    notify::toggle_ignored(state, &name)?;
    selection::leave(state);
    state.show_flash(if ignored {
        format!("messages of {name} are hidden; /ignore {name} shows them again")
    } else {
        format!("{name} is not ignored any more")
    });

    Ok(())
}

/// Parses the name of a user, or returns `None` if the command has no argument.
fn parse_name(arguments: &str) -> Result<Option<UserName>, String> {
    let name = arguments.trim_start_matches('@');
    if name.is_empty() {
        return Ok(None);
    }
    let name = UserName::parse(name).map_err(|refusal| refusal.message)?;
    Ok(Some(name))
}
