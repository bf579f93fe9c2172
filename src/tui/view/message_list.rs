//! Draws the list of mentions and replies or of saved messages, or that of a room's pins or files.

use chat_protocol::server::Message;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use super::drawing::{draw_lines, draw_panel, key_hint};
use crate::files::attaching::key_of;
use crate::input::keys::{Action, ListAction};
use crate::layout;
use crate::model::message_list::{ListKind, MessageList};
use crate::model::state::State;
use crate::model::unsent;
use crate::rows::file_rows::{self, FILE_SIGN};
use crate::rows::list_rows::{self, ListRows};
use crate::text::file_lines;
use crate::text::sanitize::{pad, truncate, width};
use crate::text::wrap::wrap;

pub fn draw(state: &State, shown: &MessageList, buffer: &mut Buffer) {
    let theme = state.theme;
    let parts = layout::search(state.window.size);
    Clear.render(
        Rect {
            x: 0,
            width: state.window.size.0,
            ..parts.frame
        },
        buffer,
    );
    let name = match shown.kind {
        ListKind::Mentions => "mentions and replies",
        ListKind::Pins(_) => "pinned messages",
        ListKind::Files(_) => "files",
        ListKind::Saved => "saved messages",
        ListKind::Lost => "lost messages",
    };
    let pin_key = state
        .keys
        .first(Action::Pin)
        .filter(|_| matches!(shown.kind, ListKind::Pins(_)));
    let unpins = pin_key.map_or(String::new(), |key| format!(" · {key} unpins"));
    let takes = match shown.kind {
        ListKind::Files(_) => {
            let [save, view] = [Action::Save, Action::View].map(|action| key_of(state, action));
            format!(" · {save} saves · {view} shows")
        }
        ListKind::Saved => format!(" · {} unsaves", key_of(state, Action::SaveForLater)),
        ListKind::Mentions | ListKind::Pins(_) | ListKind::Lost => String::new(),
    };
    let goes = key_hint(
        state,
        Action::Choice(ListAction::Take),
        if shown.is_copy {
            "shows it"
        } else {
            "goes there"
        },
    );
    let closes = key_hint(state, Action::Choice(ListAction::Leave), "closes");
    draw_panel(
        &format!(" {name}{goes}{unpins}{takes}{closes} "),
        theme.quiet(),
        parts.frame,
        buffer,
    );
    let cells = usize::from(parts.list.width);
    let style = if shown.failure.is_some() {
        theme.warning()
    } else {
        theme.quiet()
    };
    let summary = super::files::saving(state).unwrap_or_else(|| summary(state, shown));
    let age = state
        .copy_label()
        .filter(|_| shown.is_copy && shown.kind != ListKind::Lost)
        .map_or(String::new(), |label| label + " · ");
    let summary = truncate(&format!("  {age}{summary}"), cells);
    draw_lines(
        [Line::from(Span::styled(summary, style))],
        parts.input,
        buffer,
    );
    let ListRows {
        mut entries,
        mut whole,
    } = list_rows::lay_out(state, shown);
    entries.dedup();
    let rows = entries.into_iter().flat_map(|at| {
        let message = &*unsent::with_waiting(state, &shown.list.found[at]);
        let label = match shown.reminders.get(&message.id) {
            Some(at) => state.format_time(*at, " reminder %a %-d %b %H:%M ·"),
            None if shown.unread.contains(&message.id) => " new".to_owned(),
            None => copied_replies(state, shown, message).unwrap_or_default(),
        };
        let label = unsent::pending_labels(state, &message.id).concat() + &label;
        let heading = heading(state, message, label, at == shown.list.at, cells);
        let whole = whole.take_if(|_| at == shown.list.at);
        std::iter::once(heading).chain(whole.unwrap_or_else(|| text(state, message, cells)))
    });
    draw_lines(rows, parts.list, buffer);
}

/// Points out the replies to a pin in the offline copy, because they may correct it.
fn copied_replies(state: &State, shown: &MessageList, pin: &Message) -> Option<String> {
    let (copy, root) = state.copied_thread(shown, pin)?;
    Some(
        match (copy.reply_count(root), copy.replies_left_out(root)) {
            (1, 0) => " 1 reply ·".to_owned(),
            (count, 0) => format!(" {count} replies ·"),
            (count, left_out) => format!(" {} of {count} replies ·", count - left_out),
        },
    )
}

fn summary(state: &State, shown: &MessageList) -> String {
    let more = if shown.next.is_some() {
        " and more"
    } else {
        ""
    };
    match (&shown.failure, shown.list.found.len(), &shown.kind) {
        (Some(why), ..) => why.clone(),
        (None, 0, _) if shown.is_loading => "loading …".to_owned(),
        (None, count, _) if shown.is_incomplete => {
            format!("{count}{more} so far: the node is still building its index")
        }
        (None, 0, ListKind::Files(_)) => {
            "there are no files here: /file PATH attaches one".to_owned()
        }
        (None, 1, ListKind::Files(_)) if more.is_empty() => "1 message has files".to_owned(),
        (None, count, ListKind::Files(_)) => format!("{count}{more} messages have files"),
        (None, 0, ListKind::Mentions) => "nobody has mentioned you or replied to you".to_owned(),
        (None, 0, ListKind::Pins(_)) => {
            let select = state
                .keys
                .first(Action::Select)
                .zip(state.keys.first(Action::Pin));
            let how = select.map_or(
                "/pin pins the newest message".to_owned(),
                |(select, pin)| format!("{select} selects a message, {pin} pins it"),
            );
            format!("nothing is pinned here: {how}")
        }
        (None, count, ListKind::Mentions) => {
            format!("{count}{more} in all, {} unread", shown.unread.len())
        }
        (None, 0, ListKind::Saved) => {
            "nothing is saved: /save and /remind keep a message for later".to_owned()
        }
        (None, count, ListKind::Saved) => format!("{count}{more} saved"),
        (None, count, ListKind::Lost) if state.offline.copy.lost.is_provisional => {
            format!("{count} not on this server; another machine may still bring them")
        }
        (None, count, ListKind::Lost) => {
            let backup = state.format_time(state.offline.copy.lost.backup_at, "%-d %b %H:%M");
            format!("{count} not in the backup of {backup} · /lost resend · /lost dismiss")
        }
        (None, count, ListKind::Pins(_)) => format!("{count}{more} pinned"),
    }
}

/// Returns the row with a message's author, room and time.
fn heading(
    state: &State,
    message: &Message,
    label: String,
    is_chosen: bool,
    cells: usize,
) -> Line<'static> {
    let theme = state.theme;
    let sign = if is_chosen { "▸ " } else { "  " };
    let when = state.format_time(message.ts, " %-d %b %H:%M ");

    let mark = state.directory.mark_of(&message.uid);
    let who = format!(
        "{sign}{}{mark} in {}",
        message.from,
        state.title_of(&message.room)
    );
    let who = pad(&who, cells.saturating_sub(width(&when) + width(&label)));
    let line = Line::from(vec![
        Span::styled(who, theme.strong()),
        Span::styled(label, theme.accent()),
        Span::styled(when, theme.quiet()),
    ]);
    if is_chosen {
        line.style(theme.chosen())
    } else {
        line
    }
}

fn text(state: &State, message: &Message, cells: usize) -> Vec<Line<'static>> {
    let rows = layout::result_rows(state.window.size) - 1;
    let cells = cells.saturating_sub(3);
    let (words, _) = file_lines::split(&message.id, message.text.as_deref().unwrap_or_default());
    let files = file_lines::files_of(message).into_iter();
    let files = files.map(|link| format!("{FILE_SIGN}{}{} ", link.name, file_rows::details(&link)));
    let plain = files.collect::<String>() + &state.display.markup_cache.plain_text(words);
    let plain = plain.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut lines: Vec<String> = wrap(&[(&plain, state.theme.plain())], cells)
        .iter()
        .map(ToString::to_string)
        .collect();
    if lines.len() > rows {
        let rest = lines.split_off(rows - 1).join(" ");
        lines.push(truncate(&rest, cells));
    }
    lines.resize(rows, String::new());
    lines
        .into_iter()
        .map(|line| Line::from(format!("  {line}")))
        .collect()
}
