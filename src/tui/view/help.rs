//! Help, generated from the tables of keys and commands.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Block;

use super::drawing::{draw_lines, draw_panel};
use crate::commands::{COMMAND_SECTIONS, COMMANDS};
use crate::input::bindings::{FeatureAction, KeyAction};
use crate::input::keys::{Action, HelpSection};
use crate::model::state::State;
use crate::text::sanitize::{pad, truncate};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;

/// Maximum number of columns that the help takes.
const COLUMNS_MAX: u16 = 76;

/// The width of the column with keys or commands, in cells.
const LABEL_CELLS: usize = 24;

/// The minimum width in cells at which a description is shown beside its key or command instead of below.
const BESIDE_FROM_CELLS: usize = 60;

/// The keys that a new user needs first.
const FIRST_KEYS: [KeyAction; 5] = [
    KeyAction::Released(Action::Switcher),
    KeyAction::Released(Action::ActiveRoom),
    KeyAction::Feature(FeatureAction::Mentions),
    KeyAction::Released(Action::Select),
    KeyAction::Released(Action::Quit),
];

/// Returns how many rows the help can be scrolled down.
pub fn last_row(state: &State) -> usize {
    let (width, height) = state.size;
    let inner = Block::bordered().inner(area(Rect::new(0, 0, width, height)));
    let lines = text(state, usize::from(inner.width)).len();
    lines.saturating_sub(usize::from(inner.height))
}

fn area(screen: Rect) -> Rect {
    let width = screen.width.min(COLUMNS_MAX);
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
    let inner = draw_panel(&title, state.theme.quiet(), area, buffer);
    let lines = text(state, usize::from(inner.width));
    let last = lines.len().saturating_sub(usize::from(inner.height));
    draw_lines(lines.into_iter().skip(row.min(last)), inner, buffer);
}

fn text(state: &State, cells: usize) -> Vec<Line<'static>> {
    let theme = state.theme;
    let heading = |title: &str| Line::from(Span::styled(truncate(title, cells), theme.strong()));
    let entry = |label: &str, help: &str| entry(state.theme, label, help, cells);
    let keys = |topic: HelpSection| {
        let bindings = state.keys.all_labelled().filter(|(binding, label)| {
            binding.topic == topic && !binding.help.is_empty() && !label.is_empty()
        });
        let mut lines = vec![heading(topic.title())];
        lines.extend(bindings.flat_map(|(binding, label)| entry(&label, binding.help)));
        lines.push(Line::default());
        lines
    };
    let mut lines = Vec::new();
    if state.monitor.open {
        // The monitoring pane is open, so its keys come first.
        lines.extend(keys(HelpSection::Monitoring));
    }
    lines.push(heading("To begin with"));
    for action in FIRST_KEYS {
        let mut bindings = state.keys.all_labelled();
        let found = bindings.find(|(binding, label)| binding.action == action && !label.is_empty());
        lines.extend(
            found
                .into_iter()
                .flat_map(|(binding, label)| entry(&label, binding.help)),
        );
    }
    for command in COMMANDS {
        if let Some((_, title)) = COMMAND_SECTIONS
            .iter()
            .find(|(first, _)| *first == command.names[0])
        {
            lines.extend([Line::default(), heading(title)]);
        }
        let label = format!("/{} {}", command.names[0], command.arguments);
        lines.extend(entry(&label, command.help));
    }
    lines.push(Line::default());
    for topic in HelpSection::ALL {
        if topic != HelpSection::Monitoring || !state.monitor.open {
            lines.extend(keys(topic));
        }
    }
    lines.push(heading("Your messages"));
    lines.extend(entry(
        "… sending",
        "no node has it yet; it is sent again by itself",
    ));
    lines.extend(entry("✓   ✓✓", "stored on one node, on two or more"));
    let again = match state.keys.first(Action::Resend) {
        Some(key) => format!("refused; {key} sends it again"),
        None => "refused; /resend sends it again".to_owned(),
    };
    lines.extend(entry("✗ not sent", &again));
    lines.push(Line::default());
    lines.push(heading("Mentions"));
    lines.extend(entry("@NAME", "notifies a person, as a reply does"));
    lines.extend(entry(
        "@GROUP",
        "notifies its people; /group lists the groups",
    ));
    lines.extend(entry(
        "@here, @room",
        "notify those who are online here, or all members",
    ));
    lines.push(Line::default());
    lines.push(heading("Others' messages"));
    lines.extend(entry(
        "(came late)",
        "reached your node after newer ones, and stands before them",
    ));
    lines
}

/// Returns a key or command (`label`) with its description beside it, or below it on a narrow screen.
fn entry(theme: Theme, label: &str, help: &str, cells: usize) -> Vec<Line<'static>> {
    if cells < BESIDE_FROM_CELLS {
        let label = truncate(label, cells.saturating_sub(1));
        let label = Line::from(Span::styled(format!(" {label}"), theme.accent()));
        let below = wrap(&[(help, theme.plain())], cells.saturating_sub(3));
        let below = below.into_iter().map(|mut line| {
            line.spans.insert(0, Span::raw("   "));
            line
        });
        return std::iter::once(label).chain(below).collect();
    }
    let beside = wrap(
        &[(help, theme.plain())],
        cells.saturating_sub(LABEL_CELLS + 2),
    );
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    let lines = beside.into_iter().zip(labels).map(|(mut line, label)| {
        let label = format!(" {} ", pad(label, LABEL_CELLS));
        line.spans.insert(0, Span::styled(label, theme.accent()));
        line
    });
    lines.collect()
}
