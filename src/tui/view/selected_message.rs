//! The details of the selected message, and the actions for it.

use chat_protocol::Ts;
use ratatui::text::{Line, Span};

use crate::files::opening::openables;
use crate::input::keys::ListAction;
use crate::input::keys::{Action, MessageAction};
use crate::model::event::OutboxEntry;
use crate::model::selection::SelectedMessage;
use crate::model::state::State;
use crate::model::timeline::Post;
use crate::reading::selection::chosen;
use crate::reading::selection::chosen_pointer;
use crate::rows::screen::screen_regions;
use crate::text::file_lines::files_of;
use crate::text::file_lines::with_names;
use crate::text::sanitize::{sanitize_text, truncate, width};
use crate::writing::pins;

/// The label of the key that leaves the selection.
const LEAVE_LABEL: &str = "back";

/// Returns the details of the selected message that fit into `cells`, the most important first.
pub fn detail(state: &State, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let (parts, style) = match chosen(state) {
        Some(_) if chosen_pointer(state).is_some() => return Line::default(),
        Some(SelectedMessage::Post(post)) => (post_details(state, post), theme.strong()),
        Some(SelectedMessage::Pending(own)) => match own.failed {
            None => (unsent_details(state, own), theme.warning()),
            Some(_) => (unsent_details(state, own), theme.wrong()),
        },
        None => return Line::default(),
    };
    let mut told = String::new();
    for part in parts {
        let part = sanitize_text(&part, false);
        let gap = if told.is_empty() { "" } else { " · " };
        if !told.is_empty() && width(&told) + width(gap) + width(&part) > cells {
            continue;
        }
        told.push_str(gap);
        told.push_str(&part);
    }
    Line::from(Span::styled(truncate(&told, cells), style))
}

fn post_details(state: &State, post: &Post) -> Vec<String> {
    let message = &post.message;
    let mine = state.is_me(&message.uid);
    let mut parts = vec![if mine {
        "yours".to_owned()
    } else {
        message.from.clone()
    }];
    if mine && !message.deleted {
        parts.push(match post.copies {
            // The message came with the history, which does not tell how many nodes store it.
            0 => "stored".to_owned(),
            1 => "stored on 1 node".to_owned(),
            copies => format!("stored on {copies} nodes"),
        });
    }
    if message.deleted {
        parts.push("deleted".to_owned());
    }
    parts.push(format_time(state, message.ts));
    if let Some(edited) = message.edited {
        parts.push(format!("edited {}", state.format_time(edited, "%H:%M")));
    }
    if message.late {
        parts.push("came late".to_owned());
    }
    parts.extend(
        Some(state.directory.profile(&message.uid, state.now))
            .filter(|profile| !mine && !profile.is_empty()),
    );
    for (emoji, names) in &message.reactions {
        parts.push(format!("{emoji} {}", names.join(", ")));
    }
    parts
}

/// Formats a time, with the year if that is not the current one.
fn format_time(state: &State, ts: Ts) -> String {
    let year = |ts| state.format_time(ts, "%Y");
    if year(ts) == year(state.now) {
        state.format_time(ts, "%a %-d %b, %H:%M:%S")
    } else {
        state.format_time(ts, "%a %-d %b %Y, %H:%M:%S")
    }
}

fn unsent_details(state: &State, own: &OutboxEntry) -> Vec<String> {
    let written = state.format_time(own.ts, "%H:%M:%S");
    match &own.failed {
        None => vec![
            "yours".to_owned(),
            "no node has it yet".to_owned(),
            "retrying".to_owned(),
            written,
        ],
        Some(reason) => vec![format!("not sent: {reason}"), written],
    }
}

/// Returns as many key hints for the selected message as fit into `cells`. The key that ends the selection is always
/// included.
pub fn keys(state: &State, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let Some(selection) = &state.selection else {
        return Line::default();
    };
    let key = |message_action| state.keys.first(Action::Message(message_action));
    if selection.deleting {
        let key = state.keys.first(Action::Confirm).unwrap_or_default();
        let mut words = format!("{key} deletes it for good · any other key keeps it");
        if let Some(SelectedMessage::Post(post)) = chosen(state)
            && let Some(text) = with_names(&post.message)
        {
            let quoted = sanitize_text(&format!("{}: {text}", post.message.from), false);
            words.push_str(&format!(" · {quoted}"));
        }
        return Line::from(Span::styled(truncate(&words, cells), theme.wrong()));
    }
    let back = key(MessageAction::Leave).unwrap_or_default();
    let (mut told, _, left) = split_hints(hints(state), cells.saturating_sub(width(&back)));
    told.push((
        back,
        if left > LEAVE_LABEL.len() {
            LEAVE_LABEL
        } else {
            ""
        },
    ));
    hint_line(state, told)
}

/// Returns the key hints for which [`keys`] has no space, as far as they fit into `cells`.
pub fn more_keys(state: &State, cells: usize) -> Line<'static> {
    if state
        .selection
        .as_ref()
        .is_none_or(|selection| selection.deleting || state.panel.is_some())
    {
        return Line::default();
    }
    let back = state
        .keys
        .first(Action::Message(MessageAction::Leave))
        .unwrap_or_default();
    let first_cells =
        usize::from(screen_regions(state).composer.width).saturating_sub(width(&back));
    let (_, others, _) = split_hints(hints(state), first_cells);
    hint_line(state, split_hints(others, cells).0)
}

/// A key, and what it does.
type Hint = (String, &'static str);

fn hints(state: &State) -> Vec<Hint> {
    if chosen_pointer(state).is_some() {
        let key = state.keys.first(Action::Choice(ListAction::Take));
        return Vec::from_iter(key.map(|key| (key, "open thread")));
    }
    let key = |message_action| state.keys.first(Action::Message(message_action));
    let available = available_actions(state)
        .into_iter()
        .filter_map(|(action, words)| Some((key(action)?, words)));
    let mut hints: Vec<Hint> = file_hints(state).chain(available).collect();
    if let Some(SelectedMessage::Post(post)) = chosen(state)
        && !post.message.deleted
    {
        let features = [
            (Action::Thread, "thread"),
            (
                Action::Pin,
                if pins::is_pinned(&post.message) {
                    "unpin"
                } else {
                    "pin"
                },
            ),
            (Action::MarkUnread, "mark unread"),
            (Action::CopyLink, "copy link"),
            (Action::Follow, "follow"),
            (Action::SaveForLater, "later"),
            (Action::Remind, "remind"),
            (Action::Card, "who"),
        ];
        if state
            .awaiting_me()
            .any(|urgent| urgent.id == post.message.id)
        {
            let key = state.keys.first(Action::Acknowledge);
            hints.splice(..0, key.map(|key| (key, "acknowledge")));
        }
        let features = features
            .into_iter()
            .skip(usize::from(state.thread.is_some()));
        hints.extend(
            features.filter_map(|(action, words)| Some((state.keys.first(action)?, words))),
        );
    }
    if let (Some(up), Some(down)) = (key(MessageAction::Up), key(MessageAction::Down)) {
        hints.push((format!("{up}/{down}"), "move"));
    }
    if state.shows_archived_room() {
        let writes = ["reply", "react", "edit", "pin", "unpin"];
        hints.retain(|(_, words)| !writes.contains(words));
    }
    hints
}

fn file_hints(state: &State) -> impl Iterator<Item = Hint> {
    let (files, opens) = match chosen(state) {
        Some(SelectedMessage::Post(post)) => (
            files_of(&post.message),
            !openables(&post.message).is_empty(),
        ),
        Some(SelectedMessage::Pending(_)) | None => (Vec::new(), false),
    };
    let actions = [
        opens.then_some((Action::Open, "open")),
        (!files.is_empty() && !state.ssh.is_in_use).then_some((Action::Save, "save")),
        (!files.is_empty()).then_some((Action::View, "view")),
    ];
    actions
        .into_iter()
        .flatten()
        .filter_map(|(action, words)| Some((state.keys.first(action)?, words)))
}

/// Returns the hints that fit into `cells`, the others, and the cells that are left.
fn split_hints(hints: Vec<Hint>, mut cells: usize) -> (Vec<Hint>, Vec<Hint>, usize) {
    let (fitting, others) = hints.into_iter().partition(|(key, words)| {
        let left = cells.checked_sub(width(key) + width(words) + 3);
        cells = left.unwrap_or(cells);
        left.is_some()
    });
    (fitting, others, cells)
}

fn hint_line(state: &State, hints: Vec<Hint>) -> Line<'static> {
    let spans = hints.into_iter().flat_map(|(key, words)| {
        [
            Span::styled(key, state.theme.strong()),
            Span::raw(format!(" {words}  ")),
        ]
    });
    Line::from(spans.collect::<Vec<_>>())
}

/// Returns the actions for the selected message, the most useful first.
fn available_actions(state: &State) -> Vec<(MessageAction, &'static str)> {
    match chosen(state) {
        Some(SelectedMessage::Post(post)) if post.message.deleted => Vec::new(),
        Some(SelectedMessage::Post(post)) => {
            let mut message_actions = vec![
                (MessageAction::Reply, "reply"),
                (MessageAction::React, "react"),
                (MessageAction::Copy, "copy"),
            ];
            let text = post.message.text.as_deref();
            if text.is_some_and(|text| text.contains("://")) {
                message_actions.push((MessageAction::CopyLinks, "copy URLs"));
            }
            if state.can_edit(&post.message) {
                message_actions.extend([
                    (MessageAction::Edit, "edit"),
                    (MessageAction::Delete, "delete"),
                ]);
            } else if state.may_moderate() {
                message_actions.push((MessageAction::Delete, "delete"));
            }
            if post.message.reply_to.is_some() {
                message_actions.push((MessageAction::RepliedTo, "original"));
            }
            message_actions
        }
        Some(SelectedMessage::Pending(own)) => match own.failed {
            None => vec![(MessageAction::Copy, "copy")],
            Some(_) => vec![
                (MessageAction::Resend, "send again"),
                (MessageAction::Discard, "drop"),
                (MessageAction::Edit, "edit"),
                (MessageAction::Copy, "copy"),
            ],
        },
        None => Vec::new(),
    }
}
