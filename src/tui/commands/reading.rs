//! Commands for catching up, threads, pins and links. Those about one message take the selected one, if there is any.

use chat_protocol::MessageId;
use chat_protocol::server::Message;

use super::rooms::find_open_room;
use super::support::reject;
use crate::dialogs::message_list;
use crate::model::outcome::Outcome;
use crate::model::selection::SelectedMessage;
use crate::model::state::State;
use crate::reading::refresh;
use crate::reading::selection;
use crate::rooms::links;
use crate::text::message_links;
use crate::threads::following;
use crate::threads::pane;
use crate::unread::marks;
use crate::writing::{pins, sending};

const NO_MESSAGE: &str = "there is no message here";

pub(super) fn mentions(state: &mut State, _: &str) -> Outcome {
    message_list::open_mentions(state)
}

pub(super) fn next(state: &mut State, _: &str) -> Outcome {
    Ok(following::show_next_unread(state))
}

pub(super) fn read(state: &mut State, arguments: &str) -> Outcome {
    let at = find_open_room(state, arguments)?;
    marks::mark_read(state, Some(at))
}

pub(super) fn read_all(state: &mut State, _: &str) -> Outcome {
    marks::mark_read(state, None)
}

pub(super) fn unread(state: &mut State, _: &str) -> Outcome {
    let id = picked_or_newest(state)?;
    marks::mark_unread(state, id)
}

pub(super) fn thread(state: &mut State, _: &str) -> Outcome {
    let id = match pane::newest(state).filter(|_| picked(state) == Ok(None)) {
        Some(root) => root,
        None => picked_or_newest(state)?,
    };
    pane::open(state, id)
}

pub(super) fn replies(state: &mut State, arguments: &str) -> Outcome {
    state.device.shows_replies = match arguments {
        "" => state.device.shows_replies,
        "fold" => false,
        "show" => true,
        _ => return reject("use /replies fold or /replies show"),
    };
    for at in 0..state.rooms.len() {
        if state.device.shows_replies && state.rooms[at].timeline.folded.has_dropped {
            refresh::reload(state, at);
        }
    }
    state.show_flash(match state.device.shows_replies {
        false => "replies appear only in their threads; /replies show changes that",
        true => "replies appear in the room too; /replies fold hides them",
    });
    Ok(Vec::new())
}

pub(super) fn pins(state: &mut State, _: &str) -> Outcome {
    message_list::open_pins(state)
}

pub(super) fn pin(state: &mut State, _: &str) -> Outcome {
    sending::check_none_pending(state)?;
    let id = picked_or_newest(state)?;
    pins::pin(state, id)
}

pub(super) fn unpin(state: &mut State, _: &str) -> Outcome {
    let id = target(state, pins::is_pinned)?;
    pins::unpin(
        state,
        id.ok_or("no recent message is pinned: /pins lists all")?,
    )
}

pub(super) fn link(state: &mut State, _: &str) -> Outcome {
    let id = picked_or_newest(state)?;
    links::copy(state, id)?;
    Ok(selection::leave(state))
}

/// Follows the typed link, or else the newest one that somebody has written here.
pub(super) fn open(state: &mut State, arguments: &str) -> Outcome {
    let link_in = |message: &Message| message_links::first_in(message.text.as_deref()?);
    let id = match arguments {
        "" => {
            let linking = target(state, |message| link_in(message).is_some())?;
            linking.and_then(|id| link_in(state.room()?.timeline.message(&id)?))
        }
        typed => message_links::first_in(typed),
    };
    links::open(
        state,
        id.ok_or("which message? /open LINK; a link to a message has #message= in it")?,
    )
}

/// Returns the message that the user has selected, is answering, or has marked.
pub(super) fn picked(state: &State) -> Result<Option<MessageId>, String> {
    match selection::chosen(state) {
        Some(_) if selection::chosen_pointer(state).is_some() => {
            Err("open the thread first".to_owned())
        }
        Some(SelectedMessage::Post(post)) => Ok(Some(post.message.id.clone())),
        Some(SelectedMessage::Pending(_)) => Err("this message is not sent yet".to_owned()),
        None => Ok(state
            .links
            .answered
            .clone()
            .or_else(|| selection::marked(state))),
    }
}

/// Returns the [`picked`] message, or else the newest one.
pub(super) fn picked_or_newest(state: &State) -> Result<MessageId, String> {
    Ok(target(state, |_| true)?.ok_or(NO_MESSAGE)?)
}

/// Returns the [`picked`] message, or else the newest one that `fits`.
fn target(state: &State, fits: impl Fn(&Message) -> bool) -> Result<Option<MessageId>, String> {
    if let Some(id) = picked(state)? {
        return Ok(Some(id));
    }
    let found = sending::newest_first(state)?.find(|message| !message.deleted && fits(message));
    Ok(found.map(|message| message.id.clone()))
}
