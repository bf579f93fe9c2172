//! The actions that single keys perform on the selected message, such as a reply.

use chat_common::private_file::OnDisk;
use chat_markup::link_addresses;
use chat_protocol::text::clean_to_edit;
use chat_protocol::{MessageId, Nonce};

use crate::dialogs::{card, reaction_picker};
use crate::files::attaching;
use crate::input::keys::MessageAction;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::selection::{MessageTarget, SelectedMessage};
use crate::model::state::intent::Removal;
use crate::model::state::{Destination, State};
use crate::model::timeline::{HistoryEdge, Post};
use crate::reading::selection::{choose, chosen, leave, move_by, move_page};
use crate::reading::{jump, reader};
use crate::rooms::links;
use crate::text::message_links;
use crate::threads::following;
use crate::threads::pane;
use crate::writing::{outbox, pins, sending};

/// Maximum number of bytes to copy: more than a message can have, and no more than terminals accept.
const COPY_BYTES_MAX: usize = 32 * 1024;

pub fn perform(state: &mut State, message_action: MessageAction) -> Outcome {
    match message_action {
        MessageAction::Up => move_by(state, true, 1),
        MessageAction::Down => move_by(state, false, 1),
        MessageAction::First => move_by(state, true, usize::MAX),
        MessageAction::Last => {
            let room = state.room();
            let is_cut = room.is_some_and(|room| room.timeline.newer != HistoryEdge::End);
            if is_cut && state.is_online() {
                reader::to_newest(state);
                reader::seek(state, Destination::NewestMessage);
                return Ok(());
            }
            reader::note_jump(state);
            move_by(state, false, usize::MAX);
        }
        MessageAction::PageUp => move_page(state, true),
        MessageAction::PageDown => move_page(state, false),
        MessageAction::Leave => leave(state),
        MessageAction::RepliedTo => return go_to_replied(state),
        MessageAction::Reply if state.shows_folded_room() => return reply_in_thread(state),
        MessageAction::Reply => return reply(state),
        MessageAction::React => {
            let id = stored_message(state)?.message.id.clone();
            reaction_picker::open(state, id);
        }
        MessageAction::Copy => {
            let text = message_text(state)?;
            copy(state, &text);
        }
        MessageAction::CopyLinks => {
            let links = link_addresses(&message_text(state)?);
            if links.is_empty() {
                return Err("this message has no links".to_owned());
            }
            copy(state, &links.join("\n"));
        }
        MessageAction::Edit => return edit(state),
        MessageAction::Delete => {
            deletable_message(state)?;
            ask_for_confirmation(state);
        }
        MessageAction::Resend => {
            let nonce = failed_message(state)?;
            outbox::resend(state, |own| own.nonce == nonce);
            leave(state);
        }
        MessageAction::Discard => {
            failed_message(state)?;
            ask_for_confirmation(state);
        }
    }
    Ok(())
}

/// Selects the message that the selected one replies to, however old it is, or else follows its link to a message.
fn go_to_replied(state: &mut State) -> Outcome {
    let post = stored_message(state)?;
    let answered = post.message.reply_to.clone();
    let linked = post
        .message
        .text
        .as_deref()
        .and_then(message_links::first_in);
    if let (None, Some(id)) = (&answered, linked) {
        links::open(state, id)?;
        leave(state);
        return Ok(());
    }
    let id = answered.ok_or("this message is not a reply")?;
    let room = state
        .room_mut()
        .ok_or("no room is open: /join ROOM opens one")?;
    if room.timeline.position(&id).is_some() && !room.timeline.is_folded(&id) {
        room.timeline.reveal(&id);
        choose(state, MessageTarget::Post(id));
        return Ok(());
    }
    let name = room.name.clone();
    jump::to(state, &name, &id);
    Ok(())
}

fn reply_in_thread(state: &mut State) -> Outcome {
    let id = stored_message(state)?.message.id.clone();
    pane::open(state, id.clone())?;
    if let Some(pane) = state.thread.as_deref_mut().filter(|pane| pane.root != id) {
        pane.room.composer.reply(id);
    }
    Ok(())
}

fn reply(state: &mut State) -> Outcome {
    let id = stored_message(state)?.message.id.clone();
    leave(state);
    if let Some(room) = state.room_mut() {
        room.composer.reply(id);
    }
    Ok(())
}

/// Returns the text of the selected message.
fn message_text(state: &State) -> Result<String, String> {
    let text = match chosen(state) {
        Some(SelectedMessage::Post(post)) => post.message.text.clone(),
        Some(SelectedMessage::Pending(own)) => Some(own.text().to_owned()),
        None => None,
    };
    text.ok_or_else(|| "this message has no text any more".to_owned())
}

/// Copies the text to the terminal's clipboard and returns to the composer.
fn copy(state: &mut State, text: &str) {
    let text = clean_to_edit(text);
    let bytes = text.floor_char_boundary(COPY_BYTES_MAX);
    leave(state);
    state.effects.push(Effect::Copy(text[..bytes].to_owned()));
}

/// Tells the user whether the text was copied.
pub fn copied(state: &mut State, chars: usize, arrives: bool) {
    let text = match (state.links.copied.take(), arrives) {
        (Some(link), true) => format!("copied {link}"),
        (Some(link), false) => {
            return state.flash_error(format!("hold Shift and select with the mouse: {link}"));
        }
        (None, true) => format!("copied {chars} characters"),
        (None, false) => {
            "this terminal has no clipboard access: hold Shift and select with the mouse".to_owned()
        }
    };
    state.show_flash(text);
}

/// Follows the thread of the selected message, or stops that.
pub fn toggle_follow(state: &mut State) -> Outcome {
    following::toggle(state, stored_message(state)?.message.id.clone())?;
    leave(state);
    Ok(())
}

/// Begins a line such as `/remind` as an answer to the selected message, which the command then takes.
pub fn begin_command(state: &mut State, start: &str) -> Outcome {
    if !state.composer().is_idle() {
        return Err("you have a draft here: send or clear it first".to_owned());
    }
    reply(state)?;
    state.composer_mut().insert(start);
    Ok(())
}

pub fn show_author(state: &mut State) -> Outcome {
    card::open(state, stored_message(state)?.message.uid.clone())?;
    leave(state);
    Ok(())
}

/// Pins the selected message, or unpins it.
pub fn toggle_pin(state: &mut State) -> Outcome {
    let message = &stored_message(state)?.message;
    let id = message.id.clone();
    let is_pinned = pins::is_pinned(message);
    if is_pinned {
        state.ask_to_remove(Removal::Pin, id)?;
    } else {
        pins::pin(state, id)?;
    }
    leave(state);
    Ok(())
}

/// Loads one of the user's messages into the composer: a stored message to edit it, a failed one to send it again.
fn edit(state: &mut State) -> Outcome {
    if let Some(SelectedMessage::Pending(own)) = chosen(state) {
        let text = own.text().to_owned();
        let reply_to = own.reply_to().cloned();
        let nonce = failed_message(state)?;
        if !state.composer().is_idle() || state.attached().is_some() {
            return Err("you have a draft here: send or clear it first".to_owned());
        }
        leave(state);
        outbox::remove(state, &nonce);
        let text = attaching::take_back(state, &nonce).unwrap_or(text);
        if let Some(room) = state.room_mut() {
            if let Some(id) = reply_to {
                room.composer.reply(id);
            }
            room.composer.insert(&text);
        }
        // The text has moved from the outbox into the composer, where it is a draft. Save the drafts first, so that a
        // crash before the outbox is saved does not lose the text.
        state.effects.push(Effect::KeepDrafts(OnDisk::Now));
        state.save_outbox();
        return Ok(());
    }
    let id = own_message(state)?;
    // Load the text into the composer first, because ending the selection may unload this message from the timeline.
    sending::edit_in_composer(state, id);
    leave(state);
    Ok(())
}

fn ask_for_confirmation(state: &mut State) {
    if let Some(selection) = &mut state.selection {
        selection.deleting = true;
    }
}

/// Deletes the selected message, or drops it if it has failed. The user has already confirmed this.
pub fn delete(state: &mut State) -> Outcome {
    if let Ok(nonce) = failed_message(state) {
        leave(state);
        outbox::discard(state, |own| own.nonce == nonce);
        return Ok(());
    }
    let id = deletable_message(state)?;
    sending::delete(state, id)?;
    leave(state);
    Ok(())
}

/// Returns the selected message if the user may try to delete it. For messages of other users, the node makes the final
/// check: administrators may delete them in public rooms, and managers in private rooms.
fn deletable_message(state: &State) -> Result<MessageId, String> {
    if state.may_moderate() {
        Ok(stored_message(state)?.message.id.clone())
    } else {
        own_message(state)
    }
}

/// Returns the selected message if a node has stored it and nobody has deleted it.
fn stored_message(state: &State) -> Result<&Post, String> {
    match chosen(state) {
        Some(SelectedMessage::Post(post)) if !post.message.deleted => Ok(post),
        Some(SelectedMessage::Post(_)) | None => Err("this message was deleted".to_owned()),
        Some(SelectedMessage::Pending(_)) => Err("this message is not sent yet".to_owned()),
    }
}

fn own_message(state: &State) -> Result<MessageId, String> {
    let message = &stored_message(state)?.message;
    if state.can_edit(message) {
        Ok(message.id.clone())
    } else if state.is_me(&message.uid) {
        Err("you wrote it as a guest, and only the guest can change it".to_owned())
    } else {
        Err(format!("it is {}'s, not yours", message.from))
    }
}

fn failed_message(state: &State) -> Result<Nonce, String> {
    match chosen(state) {
        Some(SelectedMessage::Pending(own)) if own.failed.is_some() => Ok(own.nonce.clone()),
        Some(SelectedMessage::Pending(_)) => Err("this message is still being sent".to_owned()),
        Some(SelectedMessage::Post(_)) | None => Err("this message was sent already".to_owned()),
    }
}
