//! Commands for catching up, threads, pins and links. Those about one message take the selected one, if there is any.

use super::rooms::find_open_room;
use super::support::reject;
use super::target::{NO_LINK, link_in, picked_or, picked_or_newest};
use chat_protocol::MessageId;

use crate::dialogs::message_list;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::intent::TargetKind;
use crate::reading::refresh;
use crate::reading::selection;
use crate::rooms::links;
use crate::text::message_links;
use crate::threads::next_unread;
use crate::threads::pane;
use crate::unread::{counts, marks};
use crate::writing::{pins, sending};

pub(super) fn mentions(state: &mut State) -> Outcome {
    message_list::open_mentions(state)
}

pub(super) fn next(state: &mut State) -> Outcome {
    next_unread::show(state);
    Ok(())
}

pub(super) fn read(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() && state.thread.is_some() {
        return marks::mark_thread_read(state);
    }
    let at = find_open_room(state, arguments)?;
    marks::mark_read(state, Some(at))
}

pub(super) fn read_all(state: &mut State) -> Outcome {
    marks::mark_read(state, None)
}

pub(super) fn unread(state: &mut State) -> Outcome {
    let id = picked_or_newest(state)?;
    marks::mark_unread(state, id)
}

pub(super) fn thread(state: &mut State) -> Outcome {
    pane::open(state, picked_or(state, TargetKind::Thread)?)
}

pub(super) fn replies(state: &mut State, arguments: &str) -> Outcome {
    let before = state.device.shows_replies;
    state.device.shows_replies = match arguments {
        "" => state.device.shows_replies,
        "fold" => false,
        "show" => true,
        _ => return reject("use /replies fold or /replies show"),
    };
    if state.device.shows_replies != before {
        counts::changed(state, None);
    }
    for at in 0..state.rooms.len() {
        if state.device.shows_replies && state.rooms[at].timeline.folded.has_dropped {
            refresh::reload(state, at);
        }
    }
    state.show_flash(if state.device.shows_replies {
        "replies appear in the room too; /replies fold hides them"
    } else {
        "replies appear only in their threads; /replies show changes that"
    });
    Ok(())
}

pub(super) fn pins(state: &mut State) -> Outcome {
    message_list::open_pins(state)
}

pub(super) fn pin(state: &mut State) -> Outcome {
    sending::check_none_pending(state)?;
    let id = picked_or_newest(state)?;
    pins::pin(state, id)
}

pub(super) fn unpin(state: &mut State) -> Outcome {
    pins::unpin(state, picked_or(state, TargetKind::Pinned)?)
}

pub(super) fn link(state: &mut State) -> Outcome {
    let id = picked_or_newest(state)?;
    links::copy(state, id)?;
    selection::leave(state);
    Ok(())
}

/// Follows the typed link or message id, or else the newest link that somebody has written here.
pub(super) fn open(state: &mut State, arguments: &str) -> Outcome {
    let id = match arguments {
        "" => {
            let linking = picked_or(state, TargetKind::WithLink)?;
            state
                .room()
                .and_then(|room| link_in(room.timeline.message(&linking)?))
        }
        // `chat unread` and `chat thread` print an id in brackets.
        typed => message_links::first_in(typed)
            .or_else(|| MessageId::parse(typed.trim_matches(['[', ']'])).ok()),
    };
    links::open(state, id.ok_or(NO_LINK)?)
}
