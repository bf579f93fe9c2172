//! The commands for the user's full name, status and picture.

use chat_protocol::requests::Person;
use chat_protocol::times::split_time;
use chat_protocol::{Ts, request};

use super::support::{reject, split_word};
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::people::directory;
use crate::personal::picture;

pub(super) fn full_name(state: &mut State, arguments: &str) -> Outcome {
    match new_text(arguments) {
        None => show_own(state, "full name", "fullname", |_, me| me.full_name.clone()),
        full_name => save(state, full_name, None, None),
    }
}

pub(super) fn status(state: &mut State, arguments: &str) -> Outcome {
    if let ("--for", rest) = split_word(arguments) {
        return match split_time(rest, &state.zone, state.now) {
            None | Some((_, "" | "-")) => {
                reject("use /status --for WHEN TEXT, with 30m, 2h, 3d, 14:00 or tomorrow")
            }
            Some((until, text)) => save(state, None, Some(text.to_owned()), Some(until)),
        };
    }
    if arguments.split_whitespace().any(|word| word == "--for") {
        return reject("--for comes first: /status --for 1h TEXT");
    }
    match new_text(arguments) {
        None => show_own(state, "status", "status", State::status_of),
        status => save(state, None, status, None),
    }
}

pub(super) fn picture(state: &mut State, arguments: &str) -> Outcome {
    match arguments {
        "" => Err("which image? /picture PATH, or /picture off".to_owned()),
        "off" => picture::remove(state),
        path => picture::choose(state, path),
    }
}

fn new_text(arguments: &str) -> Option<String> {
    match arguments {
        "" => None,
        "-" => Some(String::new()),
        text => Some(text.to_owned()),
    }
}

fn show_own(
    state: &mut State,
    what: &str,
    command: &str,
    field: fn(&State, &Person) -> Option<String>,
) -> Outcome {
    let me = state
        .me
        .as_ref()
        .and_then(|me| state.directory.people.get(&me.uid));
    let text = match me.and_then(|me| field(state, me)) {
        Some(text) => format!("your {what}: {text}; /{command} - clears it"),
        None => format!("you have no {what}: /{command} TEXT sets one"),
    };
    state.show_flash(text);
    Ok(())
}

fn save(
    state: &mut State,
    full_name: Option<String>,
    status: Option<String>,
    status_until: Option<Ts>,
) -> Outcome {
    let asking = state.ask_node(request::Profile {
        full_name,
        status,
        status_until,
    });
    asking.then(move |state, changed| {
        match changed.people.first().filter(|_| status_until.is_some()) {
            Some(me) => state.show_flash(format!(
                "your status: {}",
                state.status_of(me).unwrap_or_default()
            )),
            None => state.show_flash("saved"),
        }
        directory::update(state, changed.people)
    })
}
