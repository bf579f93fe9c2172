//! `/admin`: the node's lists with their actions. This file has the requests, `input` the keys, and `layout` the screen.
//! `reloading` keeps the screen current, and `pages` has what is special about `/pages`.

pub(crate) mod input;
pub(crate) mod layout;
pub(crate) mod pages;
pub(crate) mod reloading;

use chat_protocol::admin::{Action, ChangeReport, ClientZone, FormValues, ListName, Table};
use chat_protocol::fact::Rank;
use chat_protocol::{MessageId, request};

use crate::dialogs::answers;
use crate::model::outcome::Outcome;
use crate::model::panel::Panel;
use crate::model::panel::admin::{AdminPanel, Content, Loading, TABS};
use crate::model::state::State;
use crate::model::state::asking::{Failure, Keepable, Topic};
use crate::threads::pane;

/// Handles `/admin [LIST] [FILTER]`.
pub(crate) fn open(state: &mut State, arguments: &str) -> Outcome {
    state.check_online()?;
    let (word, rest) = arguments.split_once(' ').unwrap_or((arguments, ""));
    let word = match word.to_lowercase().trim_end_matches('s') {
        "user" | "member" => "people".to_owned(),
        "webhook" | "bot" => "app".to_owned(),
        "invite" => "invitation".to_owned(),
        "setting" => "team".to_owned(),
        "oncall" | "shift" => "on".to_owned(),
        other => other.to_owned(),
    };
    let named = TABS.iter().find(|tab| {
        tab.1
            .to_lowercase()
            .split(' ')
            .next()
            .is_some_and(|first_word| first_word.trim_end_matches('s') == word)
    });
    let (list, filter) = named.map_or((tabs(state)[0].0, arguments), |tab| {
        (
            tab.0,
            if ["log", "call"].contains(&rest) {
                ""
            } else {
                rest
            },
        )
    });
    open_panel(state, list, filter);
    load(state);
    Ok(())
}

fn open_panel(state: &mut State, list: ListName, filter: &str) {
    let mut panel = AdminPanel::new(Some(list));
    panel.filter.set_text(filter);
    state.panel = Some(Panel::Admin(Box::new(panel)));
}

pub(crate) fn open_shifts(state: &mut State, filter: &str) -> Outcome {
    open(state, &format!("oncall {filter}"))
}

/// Sends the change of a slash command. The node's question opens the panel, and its result appears in the room.
pub(crate) fn change(state: &mut State, action: Action) -> Outcome {
    change_if(state, action, false)
}

/// Like [`change`]. `is_confirmed` answers the question in advance, for a command that ends with `confirm`.
pub(crate) fn change_if(state: &mut State, action: Action, is_confirmed: bool) -> Outcome {
    let request = request::AdminChange {
        change: (&action).into(),
        confirm: is_confirmed.then_some(true),
        zone: Some(zone(state)),
    };
    state.ask_node(request).then(|state, report| {
        if report.question.is_none() || state.has_dialog() || !state.composer().is_empty() {
            return show_in_room(state, report);
        }
        let mut panel = AdminPanel::new(None);
        panel.push(Content::Report(report));
        state.panel = Some(Panel::Admin(Box::new(panel)));
    })
}

/// A member has only their apps, the shifts and the pages, and an external member no apps.
fn tabs(state: &State) -> Vec<(ListName, &'static str)> {
    TABS.into_iter()
        .filter(|tab| match tab.0 {
            ListName::Shifts | ListName::Pages => true,
            ListName::Apps => !state.is_external(),
            _ => state.rank >= Rank::Administrator,
        })
        .collect()
}

fn zone(state: &State) -> ClientZone {
    ClientZone::new(&state.zone, state.now)
}

fn shown(state: &mut State) -> Option<&mut AdminPanel> {
    match state.panel.as_mut()? {
        Panel::Admin(panel) => Some(panel),
        _ => None,
    }
}

fn wanted_page(state: &mut State) -> Option<request::AdminList> {
    let zone = Some(zone(state));
    let panel = shown(state)?;
    let after = match panel.loading {
        Loading::Done => return None,
        Loading::NextPage => panel.table.next.clone(),
        Loading::FirstPage { .. } => None,
    };
    Some(request::AdminList {
        list: panel.list?,
        filter: Some(panel.filter.text()),
        after,
        limit: None,
        zone,
    })
}

fn load(state: &mut State) {
    load_or_else(state, |state, asked, failure| {
        page_arrived(state, asked, Err(failure.why))
    });
}

/// Has one request under way at a time, however fast the user types.
fn load_or_else(
    state: &mut State,
    on_failure: impl FnOnce(&mut State, &request::AdminList, Failure) + Keepable,
) {
    let Some(request) = wanted_page(state).filter(|_| !state.is_asking(Topic::AdminList)) else {
        return;
    };
    let answered = request.clone();
    let failed = request.clone();
    let asking = state
        .ask_node(request.clone())
        .about(Topic::AdminList)
        .on_failure(move |state, failure| on_failure(state, &failed, failure));
    if let Err(why) = asking.then(move |state, page| page_arrived(state, &answered, Ok(page))) {
        page_arrived(state, &request, Err(why));
    }
}

fn page_arrived(state: &mut State, asked: &request::AdminList, page: Result<Table, String>) {
    let is_wanted = wanted_page(state).as_ref() == Some(asked);
    let Some(panel) = shown(state).filter(|_| is_wanted) else {
        return load(state);
    };
    match (std::mem::replace(&mut panel.loading, Loading::Done), page) {
        (Loading::FirstPage { opens }, Ok(table)) => {
            panel.table = table;
            panel.at = panel
                .at
                .min(panel.first_row() + panel.table.rows.len().saturating_sub(1))
                .max(panel.first_row());
            if opens {
                input::activate(state);
            }
        }
        (Loading::FirstPage { .. }, Err(why)) => {
            panel.table.rows = Vec::new();
            panel.table.next = None;
            panel.problem = Some(why);
            panel.at = panel.first_row();
        }
        (_, Ok(page)) => {
            panel.table.rows.extend(page.rows);
            panel.table.next = page.next;
        }
        (_, Err(why)) => panel.problem = Some(why),
    }
}

/// Returns the panel if it still waits for the answer to this request.
fn waiting(state: &mut State, id: i64) -> Option<&mut AdminPanel> {
    let panel = shown(state)?;
    panel.awaited.take_if(|awaited| *awaited == id)?;
    Some(panel)
}

fn failed(state: &mut State, id: i64, why: String) {
    match waiting(state, id) {
        Some(panel) => panel.problem = Some(why),
        None => state.flash_error(why),
    }
}

fn note_sent(state: &mut State, id: i64, sent: Outcome) {
    if let Some(panel) = shown(state) {
        panel.awaited = sent.is_ok().then_some(id);
        panel.problem = sent.err();
    }
}

fn open_row(state: &mut State, list: ListName, row: String) {
    let id = state.requests.next_id();
    let request = request::AdminItem {
        list,
        id: row.clone(),
        zone: Some(zone(state)),
    };
    let sent = state
        .ask_node(request)
        .on_failure(move |state, failure| failed(state, id, failure.why))
        .then(move |state, item| {
            if let Some(panel) = waiting(state, id) {
                panel.open_row = Some(row);
                panel.push(Content::Details(item));
            }
        });
    note_sent(state, id, sent);
}

fn open_thread(state: &mut State, message: MessageId) {
    let id = state.requests.next_id();
    let sent = state
        .ask_node(request::Locate { id: message })
        .on_failure(move |state, failure| failed(state, id, failure.why))
        .then(move |state, located| {
            if waiting(state, id).is_some() {
                state.panel = None;
                state.monitor.open = false;
                pane::open_in(state, &located.room, located.id);
            }
        });
    note_sent(state, id, sent);
}

fn send_change(state: &mut State, change: FormValues, confirm: bool) {
    let id = state.requests.next_id();
    let request = request::AdminChange {
        change: change.clone(),
        confirm: Some(confirm),
        zone: Some(zone(state)),
    };
    let sent = state
        .ask_node(request)
        .on_failure(move |state, failure| {
            let is_awaited = shown(state).is_some_and(|panel| panel.awaited == Some(id));
            if is_awaited && !failure.is_passing() {
                reloading::reload_row(state);
            }
            failed(state, id, failure.why)
        })
        .then(move |state, mut report| {
            let Some(panel) = waiting(state, id) else {
                return show_in_room(state, report);
            };
            if panel.list.is_none() && link_of(&report).is_some() {
                state.panel = None;
                return show_in_room(state, report);
            }
            if report.question.is_none() {
                // The other suggestions of an earlier result are still to be done.
                for screen in panel.screens.drain(..) {
                    if let Content::Report(earlier) = screen.content {
                        report.actions.extend(
                            earlier
                                .actions
                                .into_iter()
                                .filter(|action| action.change != change),
                        );
                    }
                }
                panel.loading = Loading::FirstPage { opens: false };
            }
            panel.push(Content::Report(report));
            load(state);
        });
    note_sent(state, id, sent);
}

/// A new token must not be lost because the user has left the panel meanwhile.
fn show_in_room(state: &mut State, mut report: ChangeReport) {
    let link = link_of(&report).cloned();
    report
        .lines
        .extend(report.credentials.iter().map(|credential| {
            format!(
                "{}: {}",
                credential.label,
                layout::credential_text(credential)
            )
        }));
    report.lines.extend(
        report
            .question
            .map(|_| "Nothing has changed yet. Repeat the command, and confirm it.".to_owned()),
    );
    answers::offer_link(state, &report.lines, link.as_ref());
    answers::show_lines(state, &report.lines);
}

/// Returns the URL of a link that signs somebody in, which is worth a QR code.
fn link_of(report: &ChangeReport) -> Option<&String> {
    let link = report.credentials.first()?;
    link.path
        .as_ref()
        .filter(|path| path.starts_with('#'))
        .and(link.url.as_ref())
}
