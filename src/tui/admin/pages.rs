//! `/pages`: the node's list of pages. If no node can give it, the client lists the unresolved pages that it knows.

use chat_protocol::ErrorCode;
use chat_protocol::admin::ListName;
use chat_protocol::paging::list_pages;

use super::{load_or_else, open_panel, page_arrived, shown};
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::text::sanitize::sanitize_text;

pub(crate) fn open(state: &mut State, words: &str) -> Outcome {
    if !state.has_node() {
        return show_known(state, words, "no server answers");
    }
    open_panel(state, ListName::Pages, words);
    let words = words.to_owned();
    load_or_else(state, move |state, asked, failure| {
        // A node of 0.7.0 rejects the list with the same code as a newer one rejects a wrong `state:` or `since:`.
        let is_rejected = failure.code == Some(ErrorCode::BadFrame);
        let is_shown = shown(state).is_some_and(|panel| panel.list == Some(ListName::Pages));
        if !is_shown || (is_rejected && words.contains(':')) {
            page_arrived(state, asked, Err(failure.why));
            return;
        }
        state.panel = None;
        let why = if is_rejected {
            "the full list needs an upgrade of this node"
        } else {
            &failure.why
        };
        let outcome = show_known(state, &words, why);
        state.flash_if_failed(outcome);
    });
    Ok(())
}

fn show_known(state: &mut State, words: &str, why: &str) -> Outcome {
    let pages = list_pages(words, &state.attention.urgent)?;
    let note = format!("{why}. Of the pages known here, /ack WORDS acknowledges one:\n{pages}");
    let room = state.room().map(|room| room.name.clone());
    state.add_note(&room.unwrap_or_default(), sanitize_text(&note, true));
    Ok(())
}
