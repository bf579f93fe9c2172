//! The handlers of the monitoring pane. Its data is in [`model::monitor`](super::model::monitor), and
//! [`view`](super::view) draws it.
//!
//! This module is pure: it receives statistics and keys, and never reads a clock.

use std::time::Duration;

use chat_protocol::fact::Rank;
use chat_protocol::server::ErrorFrame;
use chat_protocol::stats::Stats;
use chat_protocol::{Ts, request};
use crossterm::event::{KeyCode, KeyEvent};

use super::input::keys::{Action, MonitorAction};
use super::model::monitor::{Detail, List, NOT_ADMIN_TEXT, may_watch};
use super::model::state::{ConnectionState, State};
use super::view::monitor::detail;
use crate::model::state::asking::{Failure, Topic};

/// Milliseconds between two updates of the nodes' statistics.
pub const UPDATE_INTERVAL_MS: u64 = 1_000;

/// Maximum nodes that are asked for their earlier samples in one second, which stays within the limit on requests.
const HISTORIES_AT_ONCE: usize = 4;

const FILTER_CHARS_MAX: usize = 64;

/// The number of rows that Page Up and Page Down move by.
const PAGE_ROWS: usize = 10;

/// Opens or closes the monitoring pane. Users who may not see it get an explanation.
pub fn toggle(state: &mut State) {
    let may = state.me.is_none() || may_watch(state);
    if !state.monitor.open && state.is_online() && !may {
        state.show_flash(if state.rank >= Rank::Administrator {
"/health shows the servers' state; for the monitor, run chat-tui --monitor on a server, as the user who runs the node"
} else {
NOT_ADMIN_TEXT
});
        return;
    }
    state.monitor.open = !state.monitor.open;
    state.monitor.is_whole_program = false;
}

/// Subscribes to the nodes' statistics while the pane is open, and unsubscribes when it is closed.
pub fn update_subscription(state: &mut State) {
    let wanted = state.monitor.open && state.is_online() && may_watch(state);
    if wanted
        && state
            .monitor
            .retry_at
            .is_some_and(|until| state.now < until)
    {
        return;
    }
    let every = match (wanted, state.monitor.subscription) {
        (true, None) => UPDATE_INTERVAL_MS,
        (false, Some(_)) => {
            state.monitor.subscription = None;
            if !state.is_online() {
                return;
            }
            0
        }
        (true, Some(_)) | (false, None) => return,
    };
    let node = (every > 0).then(|| "*".to_owned());
    let every = Some(every);
    state.monitor.subscription = wanted.then_some(state.requests.next_id());
    let _ = state
        .ask_node(request::Stats { every, node })
        .on_failure(subscription_failed)
        .then(|state, stats| update_stats(state, *stats));
}

pub(crate) fn subscription_failed(state: &mut State, failure: Failure) {
    let Some(error) = failure.error else {
        return connection_lost(state);
    };
    stats_refused(state, &error);
    state.flash_news(error.message);
}

/// Forgets the subscription when the connection is lost, so that the client subscribes again after reconnecting.
pub fn connection_lost(state: &mut State) {
    state.monitor.subscription = None;
    state.monitor.retry_at = None;
}

/// If the client was trying to connect, records that this has failed. The client tries again after `retry_in`.
pub(crate) fn attempt_failed(state: &mut State, retry_in: Duration) {
    if let ConnectionState::Connecting { address, .. } = &state.connection.status
        && state.monitor.open
    {
        let cluster = &mut state.monitor.live;
        cluster.attempt_failed(state.now, address.clone(), retry_in);
    }
}

/// Handles a refusal to send statistics. After a temporary error, the client subscribes again after the error's
/// `retry_after_ms`, but waits at least a second. After any other error, it does not subscribe again over this
/// connection.
pub fn stats_refused(state: &mut State, error: &ErrorFrame) {
    let wait_ms = error.retry_after_ms.unwrap_or(0).max(UPDATE_INTERVAL_MS);

    let until = if error.code.is_passing() {
        state.now + Duration::from_millis(wait_ms)
    } else {
        Ts(i64::MAX)
    };
    state.monitor.subscription = None;
    state.monitor.retry_at = Some(until);
}

pub fn update_stats(state: &mut State, stats: Stats) {
    if state.monitor.open && state.monitor.subscription.is_some() {
        state.monitor.live.update(state.now, stats);
        ask_for_more(state);
    }
}

/// Asks for what the statistics lack, unless the last such request is still open.
fn ask_for_more(state: &mut State) {
    if state.is_asking(Topic::Monitor) {
        return;
    }
    // After a failure, the next statistics ask again.
    if matches!(state.monitor.detail, Some(Detail::Node(_))) {
        let _ = state
            .ask_node(request::ExtraFigures {})
            .about(Topic::Monitor)
            .on_failure(|state, failure| {
                if failure.code.is_some() {
                    state.monitor.live.extra.clear();
                }
            })
            .then(|state, figures| state.monitor.live.extra = figures.nodes);
    }
    let asking = state.ask_node(request::Health {}).about(Topic::Monitor);
    let _ = asking.quietly().then(|state, health| {
        if !std::mem::replace(&mut state.monitor.has_earlier_events, true) {
            state.monitor.live.begin_events(state.now, &health);
        }
        state.monitor.live.set_health(state.now, *health);
    });
    let cluster = &mut state.monitor.live;
    let names = Vec::from_iter(cluster.nodes_up().map(|node| node.name.clone()));
    let new = names
        .into_iter()
        .filter(|name| cluster.asked_for_samples.insert(name.clone()));
    for node in Vec::from_iter(new.take(HISTORIES_AT_ONCE)) {
        let asking = state.ask_node(request::LoadHistory { node });
        let _ = asking
            .about(Topic::Monitor)
            .quietly()
            .then(|state, history| {
                let live = &mut state.monitor.live;
                live.begin_samples(state.now, &history.node, history.time, &history.samples);
            });
    }
}

/// Handles a key while the user types the filter. Returns false if the key is not for the filter.
pub(crate) fn edit_filter(state: &mut State, key: &KeyEvent, typed: Option<char>) -> bool {
    let monitor = &mut state.monitor;
    match (typed, state.keys.pane_action(key)) {
        (Some(c), _) if monitor.filter.chars().count() < FILTER_CHARS_MAX => monitor.filter.push(c),
        (Some(_), _) => {}
        _ if key.code == KeyCode::Backspace => drop(monitor.filter.pop()),
        (_, Some(Action::Pane(MonitorAction::Open))) => monitor.is_typing_filter = false,
        _ => return false,
    }
    monitor.events_row = 0;
    true
}

pub(crate) fn perform(state: &mut State, pane: MonitorAction) {
    let monitor = &mut state.monitor;
    match pane {
        MonitorAction::Up => move_by(state, -1),
        MonitorAction::Down => move_by(state, 1),
        MonitorAction::PageUp => move_by(state, -(PAGE_ROWS as isize)),
        MonitorAction::PageDown => move_by(state, PAGE_ROWS as isize),
        MonitorAction::First => move_by(state, isize::MIN),
        MonitorAction::Last => move_by(state, isize::MAX),
        MonitorAction::Open => {
            if monitor.detail.is_none() {
                monitor.open_selected();
            }
        }
        MonitorAction::Back if monitor.detail.is_some() => monitor.detail = None,
        MonitorAction::Back => {
            monitor.filter = String::new();
            monitor.is_typing_filter = false;
        }
        MonitorAction::NextList => {
            monitor.detail = None;
            monitor.list = monitor.list.step(1);
        }
        MonitorAction::PreviousList => {
            monitor.detail = None;
            monitor.list = monitor.list.step(List::ALL.len() - 1);
        }
        MonitorAction::Sort => monitor.sort(false),
        MonitorAction::Reverse => monitor.sort(true),
        MonitorAction::Pause => monitor.pause(),
    }
}

/// Moves the selection in a list, or scrolls the details if they are open.
pub fn move_by(state: &mut State, by: isize) {
    let Some(about) = &state.monitor.detail else {
        return state.monitor.move_selection(by);
    };
    let last = detail::last_row(state, about);
    let row = &mut state.monitor.detail_row;
    // Clamp the row before moving too, because the details may have become shorter since the last key.
    *row = (*row).min(last).saturating_add_signed(by).min(last);
}
