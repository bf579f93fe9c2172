//! The empty lobby of an open chat, which shows other ways to join it.

use chat_protocol::FIRST_ROOM;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};
use ratatui::text::Line;

use crate::input::keys::Action;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::timeline::HistoryEdge;
use crate::text::wrap::wrap;
use crate::view::drawing::draw_lines;

/// Returns false if this is not an empty lobby, or if the text does not fit.
pub(super) fn draw(state: &State, room: &TuiRoom, area: Rect, buffer: &mut Buffer) -> bool {
    let is_empty = room.timeline.older == HistoryEdge::End && room.timeline.oldest_ts().is_none();
    let is_wanted = is_empty
        && room.name == FIRST_ROOM
        && state.thread.is_none()
        && state.has_node()
        && state.shell.is_chat_open;
    let Some(chat) = state.shell.chat_command.as_ref().filter(|_| is_wanted) else {
        return false;
    };
    let theme = state.theme;
    let cells = usize::from(area.width);
    let mut lines = wrap(
        &[(
            "Welcome. Write below, or join in another way:",
            theme.strong(),
        )],
        cells,
    );
    for (title, command) in examples(state, chat) {
        lines.push(Line::default());
        lines.extend(wrap(&[(&title, theme.quiet())], cells));
        lines.extend(wrap(&[(&command, theme.inline_code())], cells));
    }
    lines.push(Line::default());
    lines.extend(wrap(
        &[("To copy a line, hold Shift and select it.", theme.quiet())],
        cells,
    ));
    if lines.len() > usize::from(area.height) {
        lines.retain(|line| line.width() > 0);
    }
    if lines.len() > usize::from(area.height) {
        return false;
    }
    let width = lines.iter().map(Line::width).max().unwrap_or(0);
    let area = area.centered(
        Constraint::Length(width as u16),
        Constraint::Length(lines.len() as u16),
    );
    draw_lines(lines, area, buffer);
    true
}

fn examples(state: &State, chat: &str) -> Vec<(String, String)> {
    let address = &state.shell.address;
    // A shell would expand the brackets of an IPv6 address.
    let node = if address.contains('[') {
        format!("'{address}'")
    } else {
        address.clone()
    };
    // The terminal client can be built or installed without `chat`.
    let is_alone = chat.trim_end_matches('\'').ends_with("chat-tui");
    let tui = if is_alone {
        chat.to_owned()
    } else {
        format!("{chat} tui")
    };
    let name = if state.directory.find("sam").is_some() {
        "kim"
    } else {
        "sam"
    };
    let mut examples = vec![(
        "From another terminal".to_owned(),
        format!("{tui} {node} --name {name}"),
    )];
    examples.extend(
        state
            .directory
            .team
            .url
            .clone()
            .map(|url| ("In a browser".to_owned(), url)),
    );
    if let Some((host, port)) = address
        .rsplit_once(':')
        .filter(|_| !address.contains("://"))
    {
        examples.push((
            "Without a client".to_owned(),
            format!("telnet {} {port}", host.trim_matches(['[', ']'])),
        ));
    }
    if !is_alone {
        examples.push((
            "From a script".to_owned(),
            format!("{chat} send --node {node} {FIRST_ROOM} hello"),
        ));
    }
    if state.me.as_ref().is_some_and(|me| me.admin) {
        let key = state
            .keys
            .first(Action::Monitor)
            .map_or(String::new(), |key| format!(" (or press {key})"));
        examples.push((
            format!("Watch the servers{key}"),
            format!("{tui} {node} --monitor"),
        ));
    }
    if state.directory.team.trial.is_some() {
        examples.push((
            "See a failover, an alert, and reading offline".to_owned(),
            "/trial".to_owned(),
        ));
    }
    examples
}
