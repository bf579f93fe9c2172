//! The keys and the mouse in `/admin`. Letters only ever go to the filter or to a field.

use chat_protocol::admin::{FormValue, ListName};
use crossterm::event::{KeyCode, KeyEvent};
use ratatui::layout::Position;

use super::layout::{self, Target};
use super::{load, open_panel, open_row, open_thread, send_change, shown, tabs};
use crate::input::composer::Composer;
use crate::input::keys::{Action, ListAction, typed};
use crate::model::event::Effect;
use crate::model::panel::admin::{
    AdminPanel, Content, Entry, Loading, choices, filled_in, input_with,
};
use crate::model::panel::{Panel, PanelInput};
use crate::model::state::State;

pub(crate) fn handle(state: &mut State, input: PanelInput<'_>) {
    match input {
        PanelInput::Key(key) => press(state, key),
        PanelInput::Paste(text) => edit(state, |input| {
            input.insert(&Vec::from_iter(text.lines()).join(" "))
        }),
        PanelInput::Wheel(by) => scroll(state, by),
        PanelInput::Click(at) => {
            let Some(Panel::Admin(panel)) = &state.panel else {
                return;
            };
            match (layout::screen(state, panel).target_at(at), shown(state)) {
                (Some(Target::Tab(list)), _) => show_list(state, list),
                (Some(Target::Entry(at)), Some(panel)) => {
                    panel.select(at);
                    // A double click on an action could land on its confirmation.
                    if !matches!(
                        panel.entries().get(at),
                        Some(Entry::Field(..) | Entry::Confirm(_))
                    ) {
                        activate(state);
                    }
                }
                _ => {}
            }
        }
    }
}

/// Returns the label of the button in this cell, if a click on it would send a change.
pub(crate) fn button_at(state: &State, panel: &AdminPanel, cell: Position) -> Option<String> {
    let Target::Entry(at) = layout::screen(state, panel).target_at(cell)? else {
        return None;
    };
    match panel.entries().get(at)? {
        Entry::Form(form) if form.fields.is_empty() => Some(form.label.clone()),
        Entry::Submit => Some("Submit".to_owned()),
        // A click only selects a confirmation.
        Entry::Confirm(_)
        | Entry::Form(_)
        | Entry::Row(_)
        | Entry::Filters
        | Entry::Field(..)
        | Entry::Copy(_)
        | Entry::Thread(_)
        | Entry::Back(_) => None,
    }
}

fn press(state: &mut State, key: &KeyEvent) {
    let page = isize::try_from(state.window.size.1 / 2).unwrap_or(1);
    let step = if matches!(key.code, KeyCode::Left | KeyCode::BackTab) {
        -1
    } else {
        1
    };
    let Some(panel) = shown(state) else {
        return;
    };
    let is_table = panel.screens.is_empty();
    let has_filter = !panel.filter.is_empty();
    match key.code {
        KeyCode::Tab | KeyCode::BackTab if is_table => next_list(state, step),
        KeyCode::Left | KeyCode::Right if is_table && !has_filter => next_list(state, step),
        KeyCode::Tab | KeyCode::BackTab => move_by(state, step),
        KeyCode::Left | KeyCode::Right | KeyCode::Char(' ') if next_choice(panel, step) => {}
        _ => match (state.keys.choice(key), state.keys.action(key)) {
            (Some(ListAction::Take), _) => activate(state),
            (Some(ListAction::Leave), _) | (None, Some(Action::Cancel)) => go_back(state),
            (Some(ListAction::Up), _) => move_by(state, -1),
            (Some(ListAction::Down), _) => move_by(state, 1),
            (Some(ListAction::PageUp), _) => scroll(state, -page),
            (Some(ListAction::PageDown), _) => scroll(state, page),
            (None, Some(Action::Interrupt)) => state.panel = None,
            (None, Some(Action::Quit)) => state.effects.push(Effect::Quit),
            (None, Some(Action::Redraw)) => state.effects.push(Effect::Redraw),
            (None, Some(action)) => edit(state, |input| input.apply_single_line(action)),
            (None, None) => {
                if let Some(c) = typed(key) {
                    edit(state, |input| input.insert(c.encode_utf8(&mut [0; 4])));
                }
            }
        },
    }
}

fn cycled(at: Option<usize>, step: isize, count: usize) -> usize {
    (at.unwrap_or(0) + count).saturating_add_signed(step) % count
}

fn next_list(state: &mut State, step: isize) {
    let tabs = tabs(state);
    let list = shown(state).and_then(|panel| panel.list);
    show_list(
        state,
        tabs[cycled(
            tabs.iter().position(|tab| Some(tab.0) == list),
            step,
            tabs.len(),
        )]
        .0,
    );
}

fn show_list(state: &mut State, list: ListName) {
    open_panel(state, list, "");
    load(state);
}

/// Returns false if the selected entry has no choices.
fn next_choice(panel: &mut AdminPanel, step: isize) -> bool {
    let Some((input, Some(field))) = panel.input() else {
        return false;
    };
    let Some(all) = choices(field) else {
        return false;
    };
    input.set_text(
        all[cycled(
            all.iter().position(|choice| *choice == input.text()),
            step,
            all.len(),
        )],
    );
    true
}

fn edit(state: &mut State, change: impl FnOnce(&mut Composer)) {
    let Some(panel) = shown(state) else { return };
    let before = panel.filter.text();
    match panel.input() {
        Some((input, field)) if field.and_then(choices).is_none() => change(input),
        Some(_) => {}
        // The Enter at the end of a sentence must not find a confirmation selected.
        None => panel.select(0),
    }
    if panel.filter.text() != before {
        reload(state);
    }
}

fn reload(state: &mut State) {
    if let Some(panel) = shown(state) {
        panel.loading = Loading::FirstPage { opens: false };
        panel.at = panel.first_row();
        panel.problem = None;
    }
    load(state);
}

fn move_by(state: &mut State, by: isize) {
    let rows = usize::from(state.window.size.1);
    let Some(panel) = shown(state) else { return };
    panel.select(panel.selected().saturating_add_signed(by));
    if panel.loading == Loading::Done
        && panel.table.next.is_some()
        && panel.at + rows >= panel.table.rows.len()
    {
        panel.loading = Loading::NextPage;
        load(state);
    }
}

fn scroll(state: &mut State, by: isize) {
    let Some(Panel::Admin(panel)) = &state.panel else {
        return;
    };
    let hidden = layout::screen(state, panel).hidden_rows;
    match shown(state).and_then(|panel| panel.screens.last_mut()) {
        Some(screen) => {
            screen.scroll = screen
                .scroll
                .saturating_add_signed(by.clamp(-4, 4))
                .min(hidden)
        }
        None => move_by(state, by),
    }
}

fn go_back(state: &mut State) {
    let Some(panel) = shown(state) else { return };
    panel.awaited = None;
    // The screen below was not kept current while it was covered.
    panel.freshness.is_stale = true;
    panel.problem = None;
    if panel.screens.pop().is_none() || (panel.list.is_none() && panel.screens.is_empty()) {
        state.panel = None;
    }
}

/// Handles Enter on the selected entry.
pub(super) fn activate(state: &mut State) {
    let Some(panel) = shown(state).filter(|panel| panel.awaited.is_none()) else {
        return;
    };
    if let (Loading::FirstPage { opens }, []) = (&mut panel.loading, &panel.screens[..]) {
        *opens = true;
        return;
    }
    match panel.entries().get(panel.selected()).copied() {
        Some(Entry::Row(row)) => match panel.list.zip(row.id.clone()) {
            Some((list, id)) => open_row(state, list, id),
            None => {
                let details = panel.table.details("Details", row.clone());
                panel.open_row = None;
                panel.push(Content::Details(details));
            }
        },
        Some(Entry::Filters) => {
            let fields = panel.table.filters.clone();
            let filter = panel.filter.text();
            let value = |key: &str| {
                filter.split(' ').find_map(|word| {
                    Some(FormValue::Text(
                        word.strip_prefix(key)?.strip_prefix(':')?.to_owned(),
                    ))
                })
            };
            let inputs = fields
                .iter()
                .map(|field| input_with(value(&field.key).as_ref()))
                .collect();
            panel.push(Content::Filters(fields, inputs));
        }
        Some(Entry::Form(form)) if form.fields.is_empty() => {
            let change = form.change.clone();
            send_change(state, change, false);
        }
        Some(Entry::Form(form)) => panel.push(Content::Form(
            form.clone(),
            form.fields
                .iter()
                .map(|field| input_with(form.change.0.get(&field.key)))
                .collect(),
        )),
        Some(Entry::Field(..)) => move_by(state, 1),
        Some(Entry::Submit) => submit(state),
        Some(Entry::Confirm(question)) => {
            let change = question.change.clone();
            send_change(state, change, true);
        }
        Some(Entry::Copy(credential)) => {
            let text = credential.text().to_owned();
            state.effects.push(Effect::Copy(text));
        }
        Some(Entry::Thread(id)) => {
            let id = id.clone();
            open_thread(state, id);
        }
        Some(Entry::Back(_)) => go_back(state),
        None => {}
    }
}

fn submit(state: &mut State) {
    let Some(panel) = shown(state) else { return };
    match panel.screens.last().map(|screen| &screen.content) {
        Some(Content::Form(form, inputs)) => {
            let change = filled_in(form, inputs);
            send_change(state, change, false);
        }
        Some(Content::Filters(fields, inputs)) => {
            let words = fields
                .iter()
                .zip(inputs)
                .filter(|filter| !filter.1.is_empty())
                .map(|(field, input)| format!("{}:{} ", field.key, input.text().trim()));
            panel.filter.set_text(&String::from_iter(words));
            panel.screens.clear();
            reload(state);
        }
        _ => {}
    }
}
