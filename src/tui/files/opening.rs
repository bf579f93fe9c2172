//! Opens the links and files of messages: on the user's desktop if there is one, and else in the client.

use std::collections::HashSet;

use chat_markup::link_addresses;
use chat_protocol::MessageId;
use chat_protocol::files::{ByteSize, FileLink};
use chat_protocol::server::Message;
use chat_protocol::text::clean_to_edit;
use crossterm::event::KeyCode;

use super::reading;
use crate::input::keys::{Action, MessageAction};
use crate::layout;
use crate::model::files::text_view::{READ_BYTES_MAX, TextView};
use crate::model::files::{FileJob, Launch, TransferId};
use crate::model::live_list::{Freshness, ViewedMessage};
use crate::model::offline_copy::files::NOT_COPIED;
use crate::model::outcome::Outcome;
use crate::model::panel::{LinkList, LinkSource, Openable, Panel, PanelInput};
use crate::model::picker::{Picker, PickerAction};
use crate::model::selection::SelectedMessage;
use crate::model::state::State;
use crate::reading::selection::{self, chosen};
use crate::rows::screen::text_view_rows;
use crate::text::file_lines;
use crate::text::viewable::has_viewable_name;
use crate::text::web_address::WebAddress;

/// Returns the links in the words of a message, and then its files.
pub(crate) fn openables(message: &Message) -> Vec<Openable> {
    let text = message.text.as_deref().unwrap_or_default();
    let (words, files) = file_lines::split(&message.id, text);
    let addresses = link_addresses(&clean_to_edit(words));
    let addresses = addresses.iter().filter_map(|text| WebAddress::parse(text));
    let files = files.into_iter().map(|file| Openable::File(file.link));
    addresses.map(Openable::Address).chain(files).collect()
}

/// Opens the link or file of the chosen message, or lists them if it has several.
pub(crate) fn open_chosen(state: &mut State) -> Outcome {
    let message = match (&state.panel, chosen(state)) {
        (Some(Panel::Messages(shown)), _) => shown.list.chosen(),
        (_, Some(SelectedMessage::Post(post))) => Some(&post.message),
        (_, Some(SelectedMessage::Pending(_))) => {
            return Err("this message is not sent yet".to_owned());
        }
        (_, None) => None,
    };
    match (&message.map_or(Vec::new(), openables)[..], message) {
        ([one], _) => open(state, one.clone()),
        ([_, ..], Some(message)) => {
            let source = LinkSource::Message(ViewedMessage::new(message.clone()));
            list(state, source)
        }
        _ => Err("this message has no links and no files".to_owned()),
    }
}

/// Lists the links and files of the loaded messages, the newest first.
pub(crate) fn list_room(state: &mut State) -> Outcome {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let source = LinkSource::Room(room.name.clone(), Freshness::default());
    list(state, source)
}

fn list(state: &mut State, source: LinkSource) -> Outcome {
    let all = openables_of(state, &source);
    if all.is_empty() {
        return Err("the loaded messages have no links and no files".to_owned());
    }
    let mut list = Picker::default();
    list.set_items(all.clone());
    state.panel = Some(Panel::Links(Box::new(LinkList { source, all, list })));
    Ok(())
}

fn openables_of(state: &State, source: &LinkSource) -> Vec<Openable> {
    let room = match source {
        LinkSource::Room(name, _) => state.room().filter(|room| room.name == *name),
        LinkSource::Message(viewed) => return openables(&viewed.message),
        LinkSource::Files(viewed) => {
            let files = file_lines::files_of(&viewed.message).into_iter();
            return files.map(Openable::File).collect();
        }
    };
    let mut seen = HashSet::new();
    room.into_iter()
        .flat_map(|room| room.timeline.messages_newest_first())
        .filter(|message| !state.filters.ignored.contains(&message.from))
        .flat_map(openables)
        .filter(|openable| match openable {
            Openable::Address(address) => seen.insert(address.clone()),
            Openable::File(_) => true,
        })
        .collect()
}

/// Makes the open list of links follow its messages, and closes it if none has a link any more.
pub(crate) fn relist(state: &mut State) {
    let Some(Panel::Links(links)) = &state.panel else {
        return;
    };
    let all = openables_of(state, &links.source);
    if all.is_empty() {
        state.panel = None;
    } else if let Some(Panel::Links(links)) = &mut state.panel {
        links.all = all;
        links.list.replace_items(matching(links), Openable::clone);
    }
}

/// Shows the files of the chosen message in the client: its images, or else its text.
pub(crate) fn view(state: &mut State) -> Outcome {
    let files = reading::chosen_files(state)?.into_iter();
    let (images, others): (Vec<_>, Vec<_>) = files.partition(is_image);
    match &others[..] {
        _ if !images.is_empty() => reading::view_images(state, images),
        [one] => read(state, one.clone()),
        _ => {
            let viewed = viewed(state, others[0].key.message.id());
            list(
                state,
                LinkSource::Files(viewed.ok_or("this message has no files")?),
            )
        }
    }
}

/// Returns a message for a viewer, from the open panel or from the shown room.
pub(super) fn viewed(state: &mut State, id: &MessageId) -> Option<ViewedMessage> {
    let is_wanted = |message: &&Message| message.id == *id;
    let in_panel = match &mut state.panel {
        Some(Panel::Messages(shown)) => shown.list.found.iter().find(is_wanted),
        Some(panel) => panel.viewed_mut().map(|viewed| &viewed.message),
        None => None,
    };
    let in_panel = in_panel.filter(is_wanted).cloned();
    let message = in_panel.or_else(|| state.room()?.timeline.message(id).cloned());
    message.map(ViewedMessage::new)
}

fn is_image(link: &FileLink) -> bool {
    link.key.file.pixels.is_some()
}

fn open(state: &mut State, what: Openable) -> Outcome {
    match what {
        Openable::Address(address) => {
            let job = FileJob::Launch(Launch::Address(address));
            state.files.jobs.push_back(job);
        }
        Openable::File(link)
            if state.files.has_desktop && has_viewable_name(link.name.as_str()) =>
        {
            reading::save_files(state, vec![link.clone()])?;
            state.files.opening.push(link.key);
        }
        Openable::File(link) if is_image(&link) => return reading::view_images(state, vec![link]),
        Openable::File(link) => return read(state, link),
    }
    state
        .panel
        .take_if(|panel| matches!(panel, Panel::Links(_)));
    selection::leave(state);
    Ok(())
}

/// Reports what the desktop has done. An address that it has not taken is shown for the user's own terminal.
pub(crate) fn launched(state: &mut State, what: Launch, result: Result<(), String>) {
    match (what, result) {
        (Launch::Address(address), Ok(())) => {
            state.flash_news(format!("opened {}", address.parts().1))
        }
        (Launch::Address(address), Err(why))
            if state.composer().is_empty() || !state.files.has_desktop =>
        {
            show_text(
                state,
                format!("{why}: click or select the address"),
                address.as_str(),
                None,
            );
        }
        // The answer comes late, and the user may be typing.
        (Launch::Address(_), Err(why)) => state.flash_error(why),
        (Launch::Saved(path), Ok(())) => state.flash_news(format!("saved and opened {path}")),
        (Launch::Saved(path), Err(why)) => state.flash_error(format!("saved {path}, but {why}")),
    }
}

/// Shows the selected message as it was typed.
pub(crate) fn show_bare(state: &mut State) -> Outcome {
    match chosen(state) {
        Some(SelectedMessage::Post(post)) if post.message.text.is_some() => {
            show_message(state, post.message.clone())
        }
        Some(SelectedMessage::Pending(own)) => {
            let text = own.text().to_owned();
            show_text(state, "yours".to_owned(), &text, None)
        }
        Some(SelectedMessage::Post(_)) | None => {
            return Err("this message has no text any more".to_owned());
        }
    }
    Ok(())
}

pub(crate) fn show_message(state: &mut State, message: Message) {
    let title = message.from.clone();
    let text = message.text.clone().unwrap_or_default();
    show_text(state, title, &text, Some(ViewedMessage::new(message)));
}

fn show_text(state: &mut State, title: String, text: &str, source: Option<ViewedMessage>) {
    let mut view = Box::<TextView>::default();
    view.title = title;
    view.source = source;
    view.set_text(text);
    let below = match state.panel.take() {
        Some(Panel::Text(_, below)) => below,
        below => below.map(Box::new),
    };
    state.panel = Some(Panel::Text(view, below));
}

fn read(state: &mut State, link: FileLink) -> Outcome {
    let copied = state.offline.copy.file(&link.key).cloned();
    if copied.is_none() && !state.has_node() {
        return Err(format!("not connected, and {} is {NOT_COPIED}", link.name));
    }
    let size = link.key.file.size;
    let part = if size > READ_BYTES_MAX as u64 {
        format!("only the first {} of ", ByteSize(READ_BYTES_MAX as u64))
    } else {
        String::new()
    };
    let source = viewed(state, link.key.message.id());
    show_text(
        state,
        format!("{part}{}", link.name),
        copied.as_deref().unwrap_or("loading …"),
        source,
    );
    if let Some(Panel::Text(view, _)) = &mut state.panel {
        view.file = Some(link.clone());
    }
    state.files.reading = copied.is_none().then(|| state.files.next_id());
    state
        .files
        .jobs
        .extend(state.files.reading.map(|id| FileJob::Read(id, link)));
    Ok(())
}

pub(crate) fn text_arrived(state: &mut State, id: TransferId, result: Result<String, String>) {
    let is_wanted = state
        .files
        .reading
        .take_if(|wanted| *wanted == id)
        .is_some();
    let Some(Panel::Text(view, _)) = state.panel.as_mut().filter(|_| is_wanted) else {
        return;
    };
    match result {
        Ok(text) => view.set_text(&text),
        Err(why) => {
            let name = view.file.as_ref().map_or("", |link| link.name.as_str());
            let text = format!("{name} cannot be shown: {why}");
            state.panel = state.panel.take().and_then(Panel::below);
            state.flash_error(text);
        }
    }
}

/// Fits the shown text to the screen, or ends its download if it is closed. The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    // The user may have cancelled a file that was to be opened.
    let saving = &state.files.saving;
    let opening = &mut state.files.opening;
    opening.retain(|key| saving.iter().any(|(_, link)| link.key == *key));
    match &mut state.panel {
        Some(Panel::Text(view, _)) => view.fit(state.window.size.0),
        Some(_) | None => state.files.reading = None,
    }
}

pub(crate) fn handle_in_text(state: &mut State, input: PanelInput<'_>) {
    let height = text_view_rows(state);
    let page = isize::try_from(height.saturating_sub(1).max(1)).unwrap_or(1);
    let by = match input {
        PanelInput::Key(key) if key.code == KeyCode::Char(' ') => page,
        PanelInput::Key(key) => match state.keys.message_action(key) {
            Some(Action::Message(MessageAction::Up)) => -1,
            Some(Action::Message(MessageAction::Down)) => 1,
            Some(Action::Message(MessageAction::PageUp)) => -page,
            Some(Action::Message(MessageAction::PageDown)) => page,
            Some(Action::Message(MessageAction::First)) => isize::MIN,
            Some(Action::Message(MessageAction::Last)) => isize::MAX,
            Some(Action::Message(MessageAction::Leave) | Action::View | Action::Bare) => {
                state.panel = state.panel.take().and_then(Panel::below);
                0
            }
            Some(Action::Save) => {
                let outcome = reading::save(state);
                state.flash_if_failed(outcome);
                return;
            }
            Some(_) | None => 0,
        },
        PanelInput::Wheel(by) => by,
        PanelInput::Paste(_) | PanelInput::Click(_) => 0,
    };
    if let Some(Panel::Text(view, _)) = &mut state.panel {
        view.scroll(by, height);
    }
}

pub(crate) fn handle_in_list(state: &mut State, input: PanelInput<'_>) {
    let Some(Panel::Links(links)) = &mut state.panel else {
        return;
    };
    let parts = layout::switcher(state.window.size);
    let in_sight = usize::from(parts.list.height);
    let action = match input {
        PanelInput::Key(key) if state.keys.action(key) == Some(Action::Complete) => {
            let outcome = match links.list.chosen().cloned() {
                Some(Openable::Address(address)) => {
                    show_text(state, address.parts().1.to_owned(), address.as_str(), None);
                    Ok(())
                }
                Some(Openable::File(link)) if is_image(&link) => {
                    reading::view_images(state, vec![link])
                }
                Some(Openable::File(link)) => read(state, link),
                None => Ok(()),
            };
            state.flash_if_failed(outcome);
            return;
        }
        PanelInput::Key(key) => links.list.press(&state.keys, key, in_sight),
        PanelInput::Paste(text) => links.list.insert(text),
        PanelInput::Wheel(by) => PickerAction::Move(by),
        PanelInput::Click(at) => links.list.click(at, &parts, 1),
    };
    match action {
        PickerAction::Accept => {
            let chosen = links.list.chosen().cloned();
            let outcome = chosen.map_or(Ok(()), |what| open(state, what));
            state.flash_if_failed(outcome);
        }
        PickerAction::Close => state.panel = None,
        PickerAction::Move(by) => links.list.move_by(by, in_sight),
        PickerAction::Typed => links.list.set_items(matching(links)),
        PickerAction::Program(effect) => state.effects.push(effect),
        PickerAction::Nothing => {}
    }
}

/// Returns the links and files that contain the typed text.
fn matching(links: &LinkList) -> Vec<Openable> {
    let wanted = links.list.input.text().to_lowercase();
    let found = links.all.iter().filter(|what| {
        let text = match what {
            Openable::Address(address) => address.as_str(),
            Openable::File(link) => link.name.as_str(),
        };
        text.to_lowercase().contains(wanted.trim())
    });
    found.cloned().collect()
}
