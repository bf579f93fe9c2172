//! The commands for the user's full name, status and picture.

use chat_protocol::request;
use chat_protocol::requests::Person;

use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::people::directory;
use crate::personal::picture;

pub(super) fn full_name(state: &mut State, arguments: &str) -> Outcome {
    match new_text(arguments) {
        None => show_own(state, "full name", "fullname", |me| &me.full_name),
        full_name => save(state, full_name, None),
    }
}

pub(super) fn status(state: &mut State, arguments: &str) -> Outcome {
    match new_text(arguments) {
        None => show_own(state, "status", "status", |me| &me.status),
        status => save(state, None, status),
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
    field: fn(&Person) -> &Option<String>,
) -> Outcome {
    let me = state
        .me
        .as_ref()
        .and_then(|me| state.directory.people.get(&me.uid));
    let text = match me.and_then(|me| field(me).as_ref()) {
        Some(text) => format!("your {what}: {text}; /{command} - clears it"),
        None => format!("you have no {what}: /{command} TEXT sets one"),
    };
    state.show_flash(text);
    Ok(Vec::new())
}

fn save(state: &mut State, full_name: Option<String>, status: Option<String>) -> Outcome {
    let asking = state.ask_node(request::Profile { full_name, status });
    asking.then(|state, changed| {
        state.show_flash("saved");
        directory::update(state, changed.people)
    })
}
