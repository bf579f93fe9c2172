//! Help, generated from the tables of keys and commands.

use chat_protocol::slash_commands::TerminalCommand;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Margin, Rect};
use ratatui::text::{Line, Span};

use super::drawing::BORDER;
use super::drawing::{draw_lines, draw_panel};
use crate::input::key::Key;
use crate::input::keys::{Action, HelpSection};
use crate::model::state::State;
use crate::text::sanitize::truncate;
use crate::text::sanitize::{pad, width};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;

/// The columns that the help takes at most: on a usual screen, and on one that is wider than the second number.
const COLUMNS: u16 = 80;
const WIDE_COLUMNS: u16 = 120;
/// The columns between the frame and the text, on each side.
const PADDING: u16 = 1;

/// The column with keys or commands takes the help's width divided by this number.
const CELLS_PER_LABEL_CELL: usize = 3;

/// The minimum width in cells at which a description is shown beside its key or command instead of below.
const BESIDE_FROM_CELLS: usize = 60;

/// The minimum width in cells at which the essentials stand in two columns.
const TWO_COLUMNS_FROM_CELLS: usize = 70;
/// The width in cells of a key or command among the essentials.
const ESSENTIAL_CELLS: usize = 13;

/// The first screen, below the commands of a working day. Each entry has the name of a key binding, or else a text to type.
#[rustfmt::skip]
const ESSENTIALS: [(&str, &[(&str, &str)]); 4] = [
    ("Move around", &[
        ("switcher", "find a room or person"), ("active-room", "next unread"), ("show-mentions", "your mentions"),
        ("show-threads", "your threads"), ("show-pins", "pinned messages"), ("search", "search messages"),
    ]),
    ("Write", &[
        ("send", "send"), ("new-line", "new line"), ("complete", "complete a name"), ("edit-last", "edit your last message"),
        ("/file PATH", "attach a file"), ("/", "list the commands"),
    ]),
    ("Act on a message", &[
        ("select", "select one, and then:"), ("message-reply", "reply"), ("message-thread", "open its thread"),
        ("message-react", "react"), ("message-pin", "pin"), ("message-later", "save for later"),
    ]),
    ("More", &[
        ("acknowledge-urgent", "acknowledge a page"), ("/notify", "notifications"), ("/admin", "administration"),
        ("alt-prefix", "use in place of Alt"), ("cancel", "close or cancel"), ("quit", "quit"),
    ]),
];

/// Explanations of what the screen shows.
#[rustfmt::skip]
const SIGNS: &[(&str, &str)] = &[
    ("!2 5", "five unread messages, two of them mentions or direct messages"),
    ("✎", "the room has a draft"),
    ("↳ 3 replies", "a thread: click it, or select the message"),
    ("… sending", "not stored yet; the client keeps trying"),
    ("✓   ✓✓", "stored on one node, on two or more"),
    ("✗ not sent", "rejected; /resend tries again"),
    ("(came late)", "reached your node after newer messages"),
    ("@NAME", "a mention: notifies a person"),
    ("@GROUP", "notifies its people; /group lists the groups"),
    ("@here, @room", "notify the room's online members, or all members"),
    ("//", "begins a text with a slash"),
];

/// A key, a command or a sign.
struct Entry {
    section: &'static str,
    label: String,
    help: &'static str,
    /// A key's name in the settings.
    name: &'static str,
    /// A command's names, which the search finds too.
    aliases: &'static [&'static str],
}

/// Returns how many rows the help can be scrolled down.
pub fn last_row(state: &State) -> usize {
    let cells = area(Rect::new(0, 0, state.window.size.0, state.window.size.1))
        .width
        .saturating_sub(BORDER + 2 * PADDING);
    text(state, usize::from(cells))
        .len()
        .saturating_sub(page_rows(state))
}

/// Returns the number of rows below the search line.
pub(crate) fn page_rows(state: &State) -> usize {
    usize::from(
        area(Rect::new(0, 0, state.window.size.0, state.window.size.1))
            .height
            .saturating_sub(BORDER + 1),
    )
    .max(1)
}

fn area(screen: Rect) -> Rect {
    let width = if screen.width > WIDE_COLUMNS {
        WIDE_COLUMNS
    } else {
        screen.width.min(COLUMNS)
    };
    let height = screen.height.saturating_sub(2).max(screen.height.min(3));
    screen.centered(Constraint::Length(width), Constraint::Length(height))
}

pub fn draw(state: &State, row: usize, screen: Rect, buffer: &mut Buffer) {
    let area = area(screen);
    let key = |action, does: &str| {
        let label = state.keys.label(action);
        if label.is_empty() {
            return String::new();
        }
        format!(" · {label} {does}")
    };
    let on = key(Action::PageDown, "for more");
    let off = key(Action::Cancel, "closes");
    let title = format!(" help{on}{off} ");
    let inner =
        draw_panel(&title, state.theme.quiet(), area, buffer).inner(Margin::new(PADDING, 0));
    let lines = text(state, usize::from(inner.width));
    let last = lines.len().saturating_sub(page_rows(state));
    let search = match state.input.help_query.as_str() {
        _ if state.monitor.open => Line::default(),
        "" => Line::from(vec![
            Span::styled("Search: ▏", state.theme.strong()),
            Span::styled("a key, command or word", state.theme.quiet()),
        ]),
        query => Line::styled(
            truncate(&format!("Search: {query}▏"), usize::from(inner.width)),
            state.theme.strong(),
        ),
    };
    draw_lines(
        std::iter::once(search).chain(lines.into_iter().skip(row.min(last))),
        inner,
        buffer,
    );
}

/// Returns the essentials followed by everything, or else the entries that have all words of the search.
pub(crate) fn text(state: &State, cells: usize) -> Vec<Line<'static>> {
    let theme = state.theme;
    let query = state.input.help_query.trim().to_lowercase();
    let mut found = entries(state, !query.is_empty());
    found.retain(|entry| {
        let text = [
            &entry.label,
            entry.help,
            entry.name,
            &entry.aliases.join(" "),
        ]
        .join(" ")
        .to_lowercase();
        query.split_whitespace().all(|word| text.contains(word))
    });
    let mut lines = Vec::new();
    if state.monitor.open {
        found.sort_by_key(|entry| entry.section != HelpSection::Monitoring.title());
    } else if query.is_empty() {
        lines = essentials(state, cells);
    } else if found.is_empty() {
        return wrap(
            &[(
                "\nNo key or command matches. To write a message, close the help first.",
                theme.plain(),
            )],
            cells,
        );
    }
    for section in found.chunk_by(|one, next| one.section == next.section) {
        lines.push(Line::default());
        lines.extend(wrap(&[(section[0].section, theme.strong())], cells));
        lines.extend(
            section
                .iter()
                .flat_map(|listed| entry(theme, &listed.label, (listed.help, listed.name), cells)),
        );
    }
    lines
}

fn essentials(state: &State, cells: usize) -> Vec<Line<'static>> {
    let theme = state.theme;
    let columns = if cells < TWO_COLUMNS_FROM_CELLS { 1 } else { 2 };
    let cell = |(name, help): (&str, &str)| {
        let binding = state
            .keys
            .all_keys()
            .find(|(binding, _)| binding.name == name);
        let label = binding.map_or(name.to_owned(), |(_, keys)| {
            keys.first().map_or("no key".to_owned(), Key::label)
        });
        let is_second_key =
            binding.is_some_and(|(binding, _)| binding.topic == HelpSection::Selecting);
        let indent = if is_second_key { "   " } else { " " };
        [
            Span::styled(
                pad(&format!("{indent}{label}"), ESSENTIAL_CELLS),
                theme.inline_code(),
            ),
            Span::raw(pad(help, (cells / columns).saturating_sub(ESSENTIAL_CELLS))),
        ]
    };
    let mut lines = daily_commands(theme, cells);
    for groups in ESSENTIALS.chunks(columns) {
        lines.push(Line::default());
        lines.push(
            groups
                .iter()
                .map(|(title, _)| Span::styled(pad(title, cells / columns), theme.strong()))
                .collect(),
        );
        for row in 0..groups[0].1.len() {
            lines.push(
                groups
                    .iter()
                    .filter_map(|(_, entries)| entries.get(row).copied())
                    .flat_map(cell)
                    .collect(),
            );
        }
    }
    lines
}

/// Returns the names in the table's first section. They are explained right after the essentials.
fn daily_commands(theme: Theme, cells: usize) -> Vec<Line<'static>> {
    let section = TerminalCommand::ROWS[0].section;
    let rows = TerminalCommand::ROWS.iter();
    let daily = rows.take_while(|row| row.section == section);
    let names = Vec::from_iter(daily.map(|row| format!("/{}", row.name()))).join(" ");
    let mut lines = wrap(&[(&names, theme.inline_code())], cells.saturating_sub(1));
    for line in &mut lines {
        line.spans.insert(0, Span::raw(" "));
    }
    lines.insert(0, Line::styled(section, theme.strong()));
    lines
}

fn entries(state: &State, with_administration: bool) -> Vec<Entry> {
    let mut entries = Vec::new();
    let commands = TerminalCommand::ROWS.iter();
    for command in commands.filter(|command| with_administration || !command.is_administration()) {
        entries.push(Entry {
            section: command.section,
            label: format!("/{}", command.usage()),
            help: command.help,
            name: "",
            aliases: command.names,
        });
    }
    for topic in HelpSection::ALL {
        for (binding, keys) in state
            .keys
            .all_keys()
            .filter(|(binding, _)| binding.topic == topic)
        {
            let label = match keys {
                [] => "no key".to_owned(),
                keys => Vec::from_iter(keys.iter().map(Key::label)).join(", "),
            };
            entries.push(Entry {
                section: topic.title(),
                label,
                help: binding.help,
                name: binding.name,
                aliases: &[],
            });
        }
    }
    entries.extend(SIGNS.iter().map(|&(label, help)| Entry {
        section: "Signs and mentions",
        label: label.to_owned(),
        help,
        name: "",
        aliases: &[],
    }));
    entries
}

/// Returns a key or command (`label`) with its description and its name in the settings. They stand beside the label, or
/// below it if that is long or the screen is narrow.
fn entry(
    theme: Theme,
    label: &str,
    (help, name): (&str, &str),
    cells: usize,
) -> Vec<Line<'static>> {
    let label = label.trim_end();
    let label_cells = if cells < BESIDE_FROM_CELLS {
        1
    } else {
        cells / CELLS_PER_LABEL_CELL
    };
    let gap = if help.is_empty() || name.is_empty() {
        ""
    } else {
        " · "
    };
    let pieces = [
        (help, theme.plain()),
        (gap, theme.quiet()),
        (name, theme.quiet()),
    ];
    let mut lines = Vec::new();
    let mut beside = label;
    if cells < BESIDE_FROM_CELLS || width(label) > label_cells {
        lines = wrap(&[(label, theme.inline_code())], cells.saturating_sub(1));
        for line in &mut lines {
            line.spans.insert(0, Span::raw(" "));
        }
        beside = "";
    }
    for mut line in wrap(&pieces, cells.saturating_sub(label_cells + 2)) {
        let label = format!(" {} ", pad(std::mem::take(&mut beside), label_cells));
        line.spans
            .insert(0, Span::styled(label, theme.inline_code()));
        lines.push(line);
    }
    lines
}
