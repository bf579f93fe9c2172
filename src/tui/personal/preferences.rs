//! Favourites, muted rooms, and the two settings about notifications. Muting also works without a connection,
//! because each change waits on this device until a node has taken it.

use std::time::Duration;

use chat_client::Priority;
use chat_protocol::fact::Rank;
use chat_protocol::requests::UserPreferences;
use chat_protocol::{ErrorCode, RoomRef, request};

use crate::conversation;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Topic;

/// After a failure, the next attempt to send a muted room waits for this long.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// Asks for the preferences.
pub fn request(state: &mut State) {
    let asking = state
        .ask_node(request::Preferences::default())
        .queued(Some(Priority::High));
    let asking = asking.on_failure(|state, failure| {
        // Without another attempt, the client would lack the preferences for the whole session.
        if failure.code.is_some_and(ErrorCode::is_passing) {
            state.attention.refused_at = Some(state.now);
        }
    });
    let _ = asking.then(apply);
}

fn save(state: &mut State, change: request::Preferences, done: String) -> Outcome {
    state.ask_node(change).then(|state, stored| {
        state.show_flash(done);
        apply(state, stored)
    })
}

pub fn apply(state: &mut State, preferences: UserPreferences) {
    let was_known = std::mem::replace(&mut state.personal.has_preferences, true);
    let before = std::mem::replace(&mut state.personal.preferences, preferences.clone());
    state.counting.are_all_stale |= was_known && before.bare_names != preferences.bare_names;
    let is_new_conversation =
        |name: &&String| name.starts_with('@') && !before.favourites.contains(name);
    for name in preferences.favourites.iter().filter(is_new_conversation) {
        if RoomRef::parse(name).is_ok() {
            conversation::open(state, name, None);
        }
    }
    let device = &mut state.device;
    device.favourites = preferences.favourites.into_iter().collect();
    if !std::mem::replace(&mut device.has_moved_muted, true) {
        for room in state
            .filters
            .muted
            .iter()
            .filter(|room| !preferences.muted.contains(room))
        {
            device.unsent_muting.insert(room.clone(), true);
        }
    }
    let mut muted = preferences.muted;
    muted.retain(|room| !device.unsent_muting.contains_key(room));
    muted.extend(
        device
            .unsent_muting
            .iter()
            .filter(|(_, on)| **on)
            .map(|(room, _)| room.clone()),
    );
    let muted = muted.into_iter().collect();
    if state.filters.muted == muted {
        return;
    }
    state.filters.muted = muted;
    store_muted(state);
}

/// Makes the room at this index a favourite, or ends that.
pub fn toggle_favourite(state: &mut State, at: usize) -> Outcome {
    let room = &state.rooms[at];
    let on = !state.device.favourites.contains(&room.name);
    let text = if on {
        format!("{} is a favourite; /favourite removes it", room.title())
    } else {
        format!("{} is not a favourite any more", room.title())
    };
    let change = request::Preferences {
        room: Some(
            room.to_room_ref()
                .ok_or("no room is open: /join ROOM opens one")?,
        ),
        favourite: Some(on),
        ..Default::default()
    };
    save(state, change, text)
}

pub fn set_bare_names(state: &mut State, on: bool) -> Outcome {
    let change = request::Preferences {
        bare_names: Some(on),
        ..Default::default()
    };
    save(state, change, bare_names_text(on).to_owned())
}

pub fn set_urgent_when_quiet(state: &mut State, on: bool) -> Outcome {
    let change = request::Preferences {
        urgent_when_quiet: Some(on),
        ..Default::default()
    };
    save(state, change, urgent_text(on).to_owned())
}

pub fn set_alarms_when_quiet(state: &mut State, on: bool) -> Outcome {
    let change = request::Preferences {
        alarms_when_quiet: Some(on),
        ..Default::default()
    };
    save(state, change, alarms_text(on).to_owned())
}

/// Returns the lines of `/notify` about these settings.
pub fn lines(state: &State) -> Vec<String> {
    let preferences = &state.personal.preferences;
    let lines = [
        format!(
            "{} (/notify names on|off)",
            bare_names_text(preferences.bare_names)
        ),
        format!(
            "{} (/notify urgent on|off)",
            urgent_text(preferences.urgent_when_quiet)
        ),
    ];
    let alarms = alarms_text(preferences.alarms_when_quiet.unwrap_or_default());
    let alarms = (state.rank == Rank::Owner).then(|| format!("{alarms} (/notify alarms on|off)"));
    lines
        .into_iter()
        .chain(alarms)
        .filter(|_| state.personal.has_preferences)
        .collect()
}

fn bare_names_text(on: bool) -> &'static str {
    if on {
        "your name notifies you, also without @"
    } else {
        "within a sentence, your name notifies you only with @"
    }
}

fn urgent_text(on: bool) -> &'static str {
    if on {
        "pages notify you in quiet hours and pauses too"
    } else {
        "pages are silent in quiet hours and pauses"
    }
}

fn alarms_text(on: bool) -> &'static str {
    if on {
        "alarms notify you in quiet hours and pauses too"
    } else {
        "alarms are silent in quiet hours and pauses"
    }
}

pub fn set_muted(state: &mut State, room: String, on: bool) {
    state.device.unsent_muting.insert(room.clone(), on);
    if on {
        state.filters.muted.insert(room);
    } else {
        state.filters.muted.remove(&room);
    };
    store_muted(state);
}

fn store_muted(state: &mut State) {
    for room in &mut state.rooms {
        room.muted = state.filters.muted.contains(&room.name);
    }
    let muted = state
        .filters
        .muted
        .iter()
        .filter_map(|name| RoomRef::parse(name).ok());
    state.effects.push(Effect::KeepMuted(muted.collect()));
}

/// Sends the next change of muting that no node knows of. The client calls this after each event.
pub fn send_muting(state: &mut State) {
    let Some((room, on)) = state
        .device
        .unsent_muting
        .first_key_value()
        .filter(|_| state.personal.has_preferences)
    else {
        return;
    };
    let has_just_failed = state
        .personal
        .muting_failed_at
        .is_some_and(|at| at.is_within_last(RETRY_AFTER, state.now));
    if has_just_failed || state.is_asking(Topic::Muting) {
        return;
    }
    let room = room.clone();
    let on = *on;
    let Ok(reference) = RoomRef::parse(&room) else {
        return muting_answered(state, &room, on);
    };
    let change = request::Preferences {
        room: Some(reference),
        muted: Some(on),
        ..Default::default()
    };
    let same = room.clone();
    let asking = state.ask_node(change).about(Topic::Muting);
    let _ = asking
        .on_failure(move |state, failure| {
            muting_failed(state, &same, on, failure.code, &failure.why)
        })
        .then(move |state, stored| {
            muting_answered(state, &room, on);
            apply(state, stored)
        });
}

/// Forgets the change, unless the user has made another meanwhile.
fn muting_answered(state: &mut State, room: &str, on: bool) {
    state
        .device
        .unsent_muting
        .retain(|name, wanted| name != room || *wanted != on);
}

/// Handles a request that has failed. `code` is absent if the answer was lost.
fn muting_failed(state: &mut State, room: &str, on: bool, code: Option<ErrorCode>, why: &str) {
    if code.is_none_or(ErrorCode::is_passing) {
        state.personal.muting_failed_at = Some(state.now);
    } else {
        muting_answered(state, room, on);
        state.flash_news(format!(
            "muting {} was not saved: {why}",
            state.title_of(room)
        ));
    }
}
