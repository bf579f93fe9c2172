//! Keeps the shown list or details current. The node reports no changes of them, except of groups and pages.

use std::time::Duration;

use chat_protocol::admin::{Form, Row, RowDetails, Table};
use chat_protocol::{ErrorCode, request};

use super::{shown, zone};
use crate::input::composer::Composer;
use crate::model::panel::admin::{AdminPanel, Content, Loading, input_with};
use crate::model::state::State;
use crate::model::state::asking::{Failure, Topic};

const REFRESH: Duration = Duration::from_secs(10);

/// A long list waits once more for each of this many rows, so that it sends no more requests than a short one.
const ROWS_PER_WAIT: usize = 100;

pub(crate) fn mark_stale(state: &mut State) {
    if let Some(panel) = shown(state) {
        panel.freshness.is_stale = true;
    }
}

/// Loads the shown screen again if that is due. A form stays as it is while the user fills it in.
pub(crate) fn follow_up(state: &mut State) {
    let now = state.now;
    let Some(panel) =
        shown(state).filter(|panel| panel.loading == Loading::Done && panel.awaited.is_none())
    else {
        return;
    };
    match panel.screens.last().map(|screen| &screen.content) {
        None => {
            let waits = panel.table.rows.len().div_ceil(ROWS_PER_WAIT).max(1);
            let age_max = REFRESH * u32::try_from(waits).unwrap_or(u32::MAX);
            if panel.freshness.take_due(now, Some(age_max)) {
                reload_table(state, None);
            }
        }
        Some(Content::Details(_)) => {
            if panel.freshness.take_due(now, Some(REFRESH)) {
                reload_row(state);
            }
        }
        Some(Content::Form(..) | Content::Filters(..) | Content::Report(_)) => {}
    }
}

/// Reads as many rows as the table has. `earlier` has the pages that are read already.
fn reload_table(state: &mut State, earlier: Option<Table>) {
    let zone = Some(zone(state));
    let Some((list, filter)) =
        shown(state).and_then(|panel| Some((panel.list?, panel.filter.text())))
    else {
        return;
    };
    let request = request::AdminList {
        list,
        filter: Some(filter.clone()),
        after: earlier.as_ref().and_then(|table| table.next.clone()),
        limit: None,
        zone,
    };
    let asking = state.ask_in_background(request).about(Topic::LiveList);
    let asking = asking.on_failure(move |state, failure: Failure| {
        if let Some(panel) = shown(state).filter(|panel| panel.list == Some(list))
            && failure.code == Some(ErrorCode::Forbidden)
        {
            show_refusal(panel, failure.why);
        }
    });
    let _ = asking.then(move |state, page| {
        let Some(panel) = shown(state).filter(|panel| {
            panel.list == Some(list)
                && panel.filter.text() == filter
                && panel.loading == Loading::Done
        }) else {
            return;
        };
        let has_more = page.next.is_some() && !page.rows.is_empty();
        let table = match earlier {
            Some(mut table) => {
                table.rows.extend(page.rows);
                table.next = page.next;
                table
            }
            None => page,
        };
        if has_more && table.rows.len() < panel.table.rows.len() {
            reload_table(state, Some(table));
        } else {
            replace_table(panel, table);
        }
    });
}

/// Replaces the rows, details and forms that the user may no longer see. A result stays, because it may show a new token.
fn show_refusal(panel: &mut AdminPanel, why: String) {
    panel.table = Table::default();
    panel.at = 0;
    panel
        .screens
        .retain(|screen| matches!(screen.content, Content::Report(_)));
    panel.problem = Some(why);
}

/// The selection stays on its row.
fn replace_table(panel: &mut AdminPanel, table: Table) {
    let row_at = panel.at.checked_sub(panel.first_row());
    let selected = row_at.and_then(|at| panel.table.rows.get(at));
    let is_selected = |row: &Row| {
        selected
            .is_some_and(|selected| row.id == selected.id && (row.id.is_some() || row == selected))
    };
    let same_row = table.rows.iter().position(is_selected);
    panel.table = table;
    let last = (panel.first_row() + panel.table.rows.len()).saturating_sub(1);
    panel.at = same_row.map_or(panel.at.min(last), |at| panel.first_row() + at);
    if panel.screens.is_empty() {
        panel.problem = None;
    }
}

/// Loads the open row again, with its forms.
pub(super) fn reload_row(state: &mut State) {
    let zone = Some(zone(state));
    let Some((list, id)) = shown(state).and_then(|panel| panel.list.zip(open_row(panel))) else {
        return;
    };
    let is_same = move |panel: &&mut AdminPanel, id: &str| {
        panel.list == Some(list) && open_row(panel).as_deref() == Some(id)
    };
    let request = request::AdminItem {
        list,
        id: id.clone(),
        zone,
    };
    let failed_id = id.clone();
    let _ = state
        .ask_in_background(request)
        .about(Topic::LiveList)
        .on_failure(move |state, failure: Failure| {
            let Some(panel) = shown(state).filter(|panel| is_same(panel, &failed_id)) else {
                return;
            };
            if failure.code == Some(ErrorCode::Forbidden) {
                show_refusal(panel, failure.why);
            } else if !failure.is_passing() {
                panel.problem.get_or_insert(failure.why);
            }
        })
        .then(move |state, details| {
            if let Some(panel) = shown(state).filter(|panel| is_same(panel, &id)) {
                replace_details(panel, details);
            }
        });
}

fn open_row(panel: &AdminPanel) -> Option<String> {
    let has_details = matches!(panel.screens.first()?.content, Content::Details(_));
    panel.open_row.clone().filter(|_| has_details)
}

fn replace_details(panel: &mut AdminPanel, details: RowDetails) {
    // Only a form whose rejection is on the screen is renewed, so that it overwrites nothing that the user has not seen.
    let is_rejected = panel.problem.is_some();
    let position = |label: &str| details.actions.iter().position(|form| form.label == label);
    for screen in &mut panel.screens {
        match &mut screen.content {
            Content::Details(known) => {
                // "Back" stands before the actions, and takes the selection from one that is gone.
                let action_at = screen.at.checked_sub(1);
                let same = action_at.and_then(|at| match known.actions.get(at) {
                    Some(form) => position(&form.label),
                    // "Open thread" stands behind the actions.
                    None => details.thread.as_ref().map(|_| details.actions.len()),
                });
                screen.at = same.map_or(0, |at| at + 1);
                *known = details.clone();
            }
            Content::Form(form, inputs) if is_rejected => {
                if let Some(at) = position(&form.label) {
                    renew_form(form, inputs, details.actions[at].clone());
                    screen.at = screen.at.min(inputs.len());
                }
            }
            Content::Form(..) | Content::Filters(..) | Content::Report(_) => {}
        }
    }
}

/// Gives a form the row's present values, except in the fields that the user has changed.
fn renew_form(form: &mut Form, inputs: &mut Vec<Composer>, present: Form) {
    let typed = |key: &str| {
        let at = form.fields.iter().position(|field| field.key == key)?;
        let is_changed = inputs[at].text() != input_with(form.change.0.get(key)).text();
        is_changed.then(|| inputs[at].clone())
    };
    let renewed = present.fields.iter().map(|field| {
        typed(&field.key).unwrap_or_else(|| input_with(present.change.0.get(&field.key)))
    });
    *inputs = renewed.collect();
    *form = present;
}
