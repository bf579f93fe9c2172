//! Keeps a viewer, or a list of links, in step with the message that it shows.

use chat_protocol::server::Message;
use chat_protocol::{MessageId, request};

use super::opening;
use crate::model::live_list::{ListChange, ViewedMessage};
use crate::model::panel::Panel;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::text::file_lines::files_of;

pub(crate) fn apply_change(state: &mut State, change: ListChange<'_>) {
    let is_loading = state.is_asking(Topic::LiveList);
    let Some(viewed) = shown(state) else {
        return;
    };
    viewed.freshness.is_stale |= change.outdates(is_loading, |_| false);
    let mut message = viewed.message.clone();
    if change.apply(&mut message) {
        replace(state, message);
    } else if matches!(change, ListChange::RoomLost(_)) {
        close(state);
    } else {
        close_deleted(state);
    }
}

/// Asks the node for the message. `on_gone` runs if the node no longer shows it to the user.
pub(crate) fn reload(state: &mut State, id: MessageId, on_gone: fn(&mut State, &MessageId)) {
    let _ = state
        .ask_in_background(request::LinkedMessage { id: id.clone() })
        .about(Topic::LiveList)
        .on_failure(move |state, failure| {
            if !failure.is_passing() {
                on_gone(state, &id);
            } else if let Some(viewed) = shown(state) {
                viewed.freshness.needs_retry = true;
            }
        })
        .then(|state, answer| replace(state, *answer.message));
}

fn shown(state: &mut State) -> Option<&mut ViewedMessage> {
    state.panel.as_mut()?.viewed_mut()
}

/// Shows a newer version of the message. A viewer closes if its file has left the message.
fn replace(state: &mut State, message: Message) {
    let Some(viewed) = shown(state)
        .filter(|viewed| viewed.message.id == message.id && viewed.message.text != message.text)
    else {
        return;
    };
    viewed.message = message.clone();
    let Some(text) = &message.text else {
        return close_deleted(state);
    };
    let files = files_of(&message);
    let has_file = |key| files.iter().any(|file| file.key == key);
    let stays = match &mut state.panel {
        Some(Panel::Image(viewer)) if has_file(viewer.image().key.clone()) => {
            let shown = viewer.image().key.clone();
            viewer.images.retain(|image| has_file(image.key.clone()));
            let at = viewer.images.iter().position(|image| image.key == shown);
            viewer.at = at.unwrap_or(0);
            true
        }
        Some(Panel::Image(_)) => false,
        Some(Panel::Text(view, _)) => match &view.file {
            Some(file) => has_file(file.key.clone()),
            None => {
                view.set_text(text);
                true
            }
        },
        Some(_) | None => true,
    };
    if stays {
        opening::relist(state);
    } else {
        close_deleted(state);
    }
}

fn close_deleted(state: &mut State) {
    let what = match &state.panel {
        Some(Panel::Image(_)) => "image",
        Some(Panel::Text(view, _)) if view.file.is_some() => "file",
        Some(_) | None => "message",
    };
    close(state);
    state.flash_news(format!("the {what} was deleted"));
}

fn close(state: &mut State) {
    state.panel = state.panel.take().and_then(Panel::below);
}
