//! The user's actions on the files of a stored message: previews, the viewer, and saving.

use std::time::Duration;

use chat_protocol::files::{FileKey, FileLink};
use crossterm::event::KeyCode;

use super::opening;
use crate::input::keys::{Action, MessageAction};
use crate::model::files::previews::{
    CachedPreview, Graphics, PREVIEWS_MAX, Preview, Shape, Viewer,
};
use crate::model::files::{FileJob, Launch, TransferId};
use crate::model::outcome::Outcome;
use crate::model::panel::{Panel, PanelInput};
use crate::model::selection::SelectedMessage;
use crate::model::state::State;
use crate::reading::selection::chosen;
use crate::text::file_lines::files_of;

/// Maximum previews that are being fetched at a time.
const LOADING_MAX: usize = 3;

/// A preview that has failed is fetched again after this time.
const PREVIEW_RETRY: Duration = Duration::from_secs(30);

/// Maximum files that wait to be saved.
const SAVING_MAX: usize = 100;

/// Returns the files of the message that the user has chosen, in a panel or in the timeline.
pub(super) fn chosen_files(state: &State) -> Result<Vec<FileLink>, &'static str> {
    let files = match (&state.panel, chosen(state)) {
        (Some(Panel::Image(viewer)), _) => vec![viewer.image().clone()],
        (Some(Panel::Text(view, _)), _) => Vec::from_iter(view.file.clone()),
        (Some(Panel::Messages(shown)), _) => shown.list.chosen().map_or(Vec::new(), files_of),
        (None, Some(SelectedMessage::Post(post))) => files_of(&post.message),
        (None, Some(SelectedMessage::Pending(_))) => return Err("this message is not sent yet"),
        (None, None)
        | (
            Some(
                Panel::KeyQuestion(..)
                | Panel::SecondFactor(_)
                | Panel::Threads(_)
                | Panel::Links(_)
                | Panel::Admin(_)
                | Panel::Card(_),
            ),
            _,
        ) => Vec::new(),
    };
    if files.is_empty() {
        return Err("this message has no files");
    }
    Ok(files)
}

/// Saves the files of the chosen message in the download folder, one after the other.
pub(crate) fn save(state: &mut State) -> Outcome {
    save_files(state, chosen_files(state)?)
}

pub(super) fn save_files(state: &mut State, files: Vec<FileLink>) -> Outcome {
    state.check_online()?;
    if state.files.saving.len() + files.len() > SAVING_MAX {
        return Err("too many files are being saved: wait for them".to_owned());
    }
    let is_idle = state.files.saving.is_empty();
    for link in files {
        let mut saving = state.files.saving.iter();
        if saving.all(|(_, waiting)| waiting.key != link.key) {
            let id = state.files.next_id();
            state.files.saving.push_back((id, link));
        }
    }
    if is_idle {
        save_next(state);
    }
    Ok(())
}

fn save_next(state: &mut State) {
    if let Some((id, link)) = state.files.saving.front().cloned() {
        state.files.jobs.push_back(FileJob::Save(id, link));
    }
}

pub(crate) fn saved(state: &mut State, id: TransferId, result: Result<String, String>) {
    let Some((_, link)) = state.files.saving.pop_front_if(|(first, _)| *first == id) else {
        return;
    };
    let opening = &mut state.files.opening;
    let opens = opening.extract_if(.., |key| *key == link.key).count() > 0;
    match result {
        Ok(path) if opens => state
            .files
            .jobs
            .push_back(FileJob::Launch(Launch::Saved(path))),
        Ok(path) => state.flash_news(format!("saved {path}")),
        Err(why) => {
            // The next file's flash would hide this one.
            let rest = match std::mem::take(&mut state.files.saving).len() {
                0 => String::new(),
                count => format!(" (nor {count} more)"),
            };
            state.flash_error(format!("{} is not saved{rest}: {why}", link.name));
        }
    }
    save_next(state);
}

/// Opens the viewer with these images, of which there is at least one.
pub(super) fn view_images(state: &mut State, images: Vec<FileLink>) -> Outcome {
    if state.files.previews.graphics == Graphics::Off {
        return Err(if state.ssh.is_in_use {
            "images are off, because NO_COLOR is set".to_owned()
        } else {
            "images are off here: start with --images blocks".to_owned()
        });
    }
    let source = opening::viewed(state, images[0].key.message.id()).map(Box::new);
    let list = match state.panel.take() {
        Some(Panel::Messages(list)) => Some(list),
        Some(_) | None => None,
    };
    let at = 0;
    state.panel = Some(Panel::Image(Viewer {
        images,
        at,
        source,
        list,
    }));
    Ok(())
}

pub(crate) fn handle_in_viewer(state: &mut State, input: PanelInput<'_>) {
    let (code, action) = match input {
        PanelInput::Key(key) => (Some(key.code), state.keys.message_action(key)),
        PanelInput::Click(_) => (None, Some(Action::View)),
        PanelInput::Paste(_) | PanelInput::Wheel(_) => return,
    };
    let Some(Panel::Image(viewer)) = &mut state.panel else {
        return;
    };
    let last = viewer.images.len() - 1;
    match (code, action) {
        (_, Some(Action::Save)) => {
            let outcome = save(state);
            state.flash_if_failed(outcome);
        }
        (Some(KeyCode::Left), _) | (_, Some(Action::Message(MessageAction::Up))) => {
            viewer.at = viewer.at.saturating_sub(1);
        }
        (Some(KeyCode::Right), _) | (_, Some(Action::Message(MessageAction::Down))) => {
            viewer.at = last.min(viewer.at + 1);
        }
        (_, Some(Action::View)) if viewer.at < last => viewer.at += 1,
        (_, Some(Action::View | Action::Message(MessageAction::Leave))) => {
            state.panel = state.panel.take().and_then(Panel::below);
        }
        _ => {}
    }
}

/// Fetches the previews that the last screen has lacked, and drops others to make room.
pub(crate) fn request_previews(state: &mut State) {
    let now = state.now;
    let is_online = state.is_online();
    let previews = &mut state.files.previews;
    let wanted = previews.wanted.take();
    let is_full = previews.cached.len() >= usize::from(PREVIEWS_MAX);
    previews.cached.retain(|(key, shape), cached| {
        let is_wanted = || (wanted.iter()).any(|(link, of)| link.key == *key && of == shape);
        match &cached.preview {
            Preview::Loading => true,
            Preview::Failed { at, .. } if !at.is_within_last(PREVIEW_RETRY, now) => false,
            _ if is_full || matches!(shape, Shape::Viewer(_)) => is_wanted(),
            _ => true,
        }
    });
    // The viewer is drawn last, and covers the other previews.
    let (viewed, others): (Vec<_>, Vec<_>) = wanted
        .into_iter()
        .partition(|(_, shape)| matches!(shape, Shape::Viewer(_)));
    for (link, shape) in viewed.into_iter().chain(others).filter(|_| is_online) {
        let cached = &mut previews.cached;
        if cached.contains_key(&(link.key.clone(), shape)) {
            continue;
        }
        let is_loading = |entry: &&CachedPreview| matches!(entry.preview, Preview::Loading);
        let has_turn = cached.values().filter(is_loading).count() < LOADING_MAX;
        let slot = (0..PREVIEWS_MAX).find(|slot| cached.values().all(|entry| entry.slot != *slot));
        let Some(slot) = slot.filter(|_| has_turn) else {
            return;
        };
        let preview = Preview::Loading;
        cached.insert((link.key.clone(), shape), CachedPreview { preview, slot });
        let job = FileJob::Preview { link, shape, slot };
        state.files.jobs.push_back(job);
    }
}

pub(crate) fn previewed(
    state: &mut State,
    key: FileKey,
    shape: Shape,
    result: Result<Preview, String>,
) {
    let at = state.now;
    if let Some(cached) = state.files.previews.cached.get_mut(&(key, shape)) {
        cached.preview = result.unwrap_or_else(|why| Preview::Failed { why, at });
    }
}
