//! The command `/retain`, which shows or sets how long messages are kept.

use chat_protocol::accounts::AccountRequest;

use super::support::reject;
use crate::model::outcome::Outcome;
use crate::model::state::{RoomRequest, State};

const USAGE: &str =
    "for how many days? /retain 30, or /retain forever; add everywhere for the whole chat";

/// Handles `/retain [DAYS|forever] [everywhere]`. Asks for no confirmation, because the node begins to delete only an
/// hour later.
pub(super) fn retain(state: &mut State, arguments: &str) -> Outcome {
    let arguments = arguments.to_lowercase();
    let mut words: Vec<&str> = arguments.split_whitespace().collect();
    let is_everywhere = words.pop_if(|word| *word == "everywhere").is_some();
    let days = match words.as_slice() {
        [] => None,
        [word] => Some(parse_days(word).ok_or(USAGE)?),
        _ => return reject(USAGE),
    };
    let Some(shown) = state.room() else {
        return reject("no room is open: /join ROOM opens one");
    };
    let room = match (is_everywhere, shown.is_direct(), days) {
        (true, ..) | (false, true, None) => None,
        (false, true, Some(_)) => {
            return reject("direct conversations have the limit of the whole chat");
        }
        (false, false, _) => Some(
            shown
                .to_room_ref()
                .ok_or("no room is open: /join ROOM opens one")?,
        ),
    };
    let typed_in = shown.name.clone();
    let now = false;
    let request = AccountRequest::Retention { room, days, now };
    let effects = state
        .ask_node(request)
        .for_room(typed_in, RoomRequest::Retention { days })?;
    if let Some(shown) = state.room_mut() {
        shown.awaits_retention_notice |= days.is_some();
    }
    Ok(effects)
}

/// Returns the days as the protocol has them, where 0 means no limit. Refuses a typed 0, because the user may mean
/// "keep nothing".
fn parse_days(word: &str) -> Option<u32> {
    match word {
        "forever" => Some(0),
        number => number.parse().ok().filter(|days| *days > 0),
    }
}
