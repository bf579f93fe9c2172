//! Keeps the pages that the user can acknowledge in the offline copy, so that a start without a node still shows them.

use std::cmp::Reverse;

use chat_protocol::requests::{UrgentAlert, UrgentMessage};

use crate::model::offline_copy::Unsaved;
use crate::model::state::State;
use crate::urgent::alerts;

/// The client writes all of them with each change of the copy, and a storm of alerts can have thousands.
const COPIED_MAX: usize = 100;

/// Copies the node's pages, if there is a copy. Those that wait for the user come first, and then the newest.
pub(super) fn copy(state: &mut State) {
    if state.offline.copy.stamp.is_none() {
        return;
    }
    let waits = |page: &UrgentMessage| page.alert_for(|uid| state.is_me(uid)) != UrgentAlert::None;
    let all = state.attention.urgent.iter();
    let mut kept = Vec::from_iter(all.filter(|page| waits(page) || alerts::is_offered(page)));
    kept.sort_by_key(|page| (!waits(page), Reverse(page.since)));
    kept.truncate(COPIED_MAX);
    kept.sort_by_key(|page| page.since);
    // A further round is no reason to write the copy.
    let pages = Vec::from_iter(kept.into_iter().map(|page| UrgentMessage {
        round: 0,
        ..page.clone()
    }));
    let copy = &mut state.offline.copy;
    if copy.pages != pages {
        copy.pages = pages;
        copy.mark(Unsaved::Urgent);
    }
}

/// Shows the pages that the copy has now, unless a node has answered since the start.
pub(super) fn show_copied(state: &mut State) {
    if state.me.is_none() {
        state.attention.urgent.clone_from(&state.offline.copy.pages);
    }
}
