//! Chooses the message that a command such as `/reply` acts on. The choice is made when the user types the slash, so a
//! message that arrives during typing never takes its place.

use chat_protocol::MessageId;
use chat_protocol::server::Message;
use chat_protocol::slash_commands::TerminalCommand;
use chat_protocol::times::split_reminder;

use crate::model::selection::SelectedMessage;
use crate::model::state::State;
use crate::model::state::intent::{CommandTargets, TargetKind};
use crate::model::unsent;
use crate::reading::selection;
use crate::text::message_links;
use crate::threads::pane;
use crate::writing::{pins, sending};

/// Keeps the targets of the command that is being typed, and shows the one for `command`.
pub(super) fn hold(state: &mut State, command: Option<TerminalCommand>, arguments: &str) {
    let mark = state.room().and_then(|room| room.found.clone());
    let place = state.composer_place();
    let held = state.intent.command.take();
    let held = held.filter(|held| held.place == place && held.mark == mark);
    let mut targets = match held {
        Some(held) if held.newest.is_some() => held,
        // The messages may have been loaded meanwhile. The pages do not depend on them.
        Some(held) => CommandTargets {
            pages: held.pages,
            ..capture(state)
        },
        None => capture(state),
    };
    let kind = command.and_then(|command| kind_for(state, command, arguments));
    targets.shown = kind.and_then(|kind| {
        let newest = targets.newest.as_ref()?;
        targets.marked.as_ref().or(newest.get(&kind)).cloned()
    });
    state.intent.command = Some(targets);
}

fn capture(state: &State) -> CommandTargets {
    use TargetKind::{Any, OfOthers, Own, Pinned, Thread, WithLink};
    let kinds = [Any, OfOthers, Own, Pinned, WithLink, Thread].into_iter();
    let newest = kinds.filter_map(|kind| Some((kind, newest_now(state, kind).ok()??)));
    CommandTargets {
        place: state.composer_place(),
        mark: state.room().and_then(|room| room.found.clone()),
        marked: selection::marked(state),
        newest: sending::newest_first(state)
            .is_ok()
            .then(|| newest.collect()),
        shown: None,
        pages: state
            .awaiting_me()
            .map(|urgent| urgent.id.clone())
            .collect(),
    }
}

fn kind_for(state: &State, command: TerminalCommand, arguments: &str) -> Option<TargetKind> {
    use TerminalCommand::{
        Delete, Edit, Follow, Forward, Link, Open, Pin, React, Remind, Reply, Save, Thread,
        Unfollow, Unpin, Unread,
    };
    Some(match command {
        Remind
            if split_reminder(arguments, &state.zone, state.now)
                .is_some_and(|(_, text)| !text.is_empty()) =>
        {
            return None;
        }
        React | Forward | Pin | Save | Remind | Link | Unread => TargetKind::Any,
        Follow | Unfollow if state.thread.is_none() => TargetKind::Any,
        Reply => TargetKind::OfOthers,
        Edit => TargetKind::Own,
        Delete if arguments.is_empty() => TargetKind::Own,
        Unpin => TargetKind::Pinned,
        Open if arguments.is_empty() => TargetKind::WithLink,
        Thread => TargetKind::Thread,
        _ => return None,
    })
}

/// Returns the message that the user has selected, is answering, or has marked.
pub(super) fn picked(state: &State) -> Result<Option<MessageId>, String> {
    let marked = || match &state.intent.command {
        Some(targets) => targets.marked.clone(),
        None => selection::marked(state),
    };
    match selection::chosen(state) {
        Some(_) if selection::chosen_pointer(state).is_some() => {
            Err("open the thread first".to_owned())
        }
        Some(SelectedMessage::Post(post)) => Ok(Some(post.message.id.clone())),
        Some(SelectedMessage::Pending(_)) => Err("this message is not sent yet".to_owned()),
        None => Ok(state.links.answered.clone().or_else(marked)),
    }
}

pub(super) fn picked_or_newest(state: &State) -> Result<MessageId, String> {
    picked_or(state, TargetKind::Any)
}

pub(super) fn picked_or(state: &State, kind: TargetKind) -> Result<MessageId, String> {
    picked(state)?.map_or_else(|| newest(state, kind), Ok)
}

/// Returns the message that was the newest of its kind when the user began the command.
pub(super) fn newest(state: &State, kind: TargetKind) -> Result<MessageId, String> {
    let targets = state.intent.command.as_ref();
    let id = match targets.and_then(|targets| targets.newest.as_ref()) {
        Some(newest) => newest.get(&kind).cloned(),
        None => newest_now(state, kind)?,
    };
    let id = id.ok_or(match kind {
        TargetKind::Any | TargetKind::Thread => "there is no message here",
        TargetKind::OfOthers => "nobody else has said anything yet",
        TargetKind::Own => "there is no message of yours here",
        TargetKind::Pinned => "no recent message is pinned: /pins lists all",
        TargetKind::WithLink => NO_LINK,
    })?;
    match state.room().and_then(|room| room.timeline.message(&id)) {
        _ if kind == TargetKind::Thread => Ok(id),
        Some(message) if message.deleted => {
            Err("that message was deleted while you were typing".to_owned())
        }
        Some(_) => Ok(id),
        None => sending::check_none_pending(state).map(|()| id),
    }
}

pub(super) const NO_LINK: &str =
    "which message? /open LINK; a link to a message has #message= in it";

pub(super) fn link_in(message: &Message) -> Option<MessageId> {
    message_links::first_in(message.text.as_deref()?)
}

fn newest_now(state: &State, kind: TargetKind) -> Result<Option<MessageId>, String> {
    let preferred = match kind {
        TargetKind::Thread => pane::newest(state),
        TargetKind::Any | TargetKind::Own => being_sent(state),
        TargetKind::OfOthers | TargetKind::Pinned | TargetKind::WithLink => None,
    };
    if preferred.is_some() {
        return Ok(preferred);
    }
    let fits = |message: &Message| match kind {
        TargetKind::Any | TargetKind::Thread => true,
        TargetKind::OfOthers => !state.is_me(&message.uid),
        TargetKind::Own => state.can_edit(message),
        TargetKind::Pinned => pins::is_pinned(message),
        TargetKind::WithLink => link_in(message).is_some(),
    };
    let found = sending::newest_first(state)?.find(|message| {
        !message.deleted && fits(message) && !unsent::is_being_deleted(state, &message.id)
    });
    Ok(found.map(|message| message.id.clone()))
}

/// The user's newest message is the last one on the screen even before a node has stored it.
fn being_sent(state: &State) -> Option<MessageId> {
    let own = unsent::messages_in(state, &state.room()?.name).rfind(|own| own.failed.is_none())?;
    Some(MessageId::new(&state.me.as_ref()?.uid, &own.nonce))
}
