//! Notifications: the window's title, the bell and desktop notifications.

use std::time::Duration;

use chat_protocol::health::is_alarm_message;
use chat_protocol::notify::NotifyLevel;
use chat_protocol::requests::ThreadState;
use chat_protocol::server::Message;
use chat_protocol::{Ts, counted};

use super::visibility;
use crate::model::event::{DesktopNotification, Effect};
use crate::model::held_back::HeldBack;
use crate::model::state::State;
use crate::model::unread::RECENT_NOTIFICATIONS_MAX;
use crate::text::file_lines;
use crate::text::sanitize::truncate;
use crate::text::unread_label::unread_label;

/// The shortest time between two bells, so that many messages at once ring the bell only once.
const RING_INTERVAL: Duration = Duration::from_secs(2);

/// The largest width in cells of the window's title and of a notification's title.
const TITLE_CELLS_MAX: usize = 60;
const BODY_CELLS_MAX: usize = 200;

/// Returns whether the level of the room at index `at` asks for a notification of a message.
pub(crate) fn is_wanted(state: &State, at: usize, message: &Message, is_live: bool) -> bool {
    match state.level_of(&state.rooms[at]) {
        NotifyLevel::All => true,
        NotifyLevel::Mentions => state.is_named_in(message, is_live),
        NotifyLevel::None => false,
    }
}

/// Notifies the user of a message, except during "do not disturb" and the quiet hours, or while the user reads the
/// message in its room.
pub fn ring(state: &mut State, at: usize, message: &Message) {
    let passes =
        state.personal.preferences.alarms_when_quiet == Some(true) && is_alarm_message(&message.id);
    let is_folded = message.reply_to.is_some() && state.folds_replies_in(&state.rooms[at]);
    if (visibility::is_reading(state, at) && !is_folded)
        || (state.is_silenced_at(message.ts) && !passes)
    {
        return;
    }
    remember_ring(state, at, message.ts);
    let unconfirmed = &mut state.notifications.unconfirmed;
    let since = unconfirmed.entry(state.rooms[at].name.clone()).or_default();
    since.advance(&message.origin, message.seq);
    let room = &state.rooms[at];
    let from = if room.is_direct() {
        message.from.clone()
    } else {
        format!("{} in {}", message.from, room.title())
    };
    let words = file_lines::with_names(message).unwrap_or_default();
    let notice = DesktopNotification {
        title: truncate(&from, TITLE_CELLS_MAX),
        words: truncate(&words, BODY_CELLS_MAX),
    };
    ring_or_hold_back(state, at, notice, is_folded);
}

/// Returns whether the message has rung before it arrived in its room.
pub(crate) fn has_rung(state: &State, at: usize, message: &Message) -> bool {
    let counted = state.rooms[at].count.rung_for.as_ref();
    state.counting.announced.contains(&message.id)
        || counted.is_some_and(|since| since.covers(&message.origin, message.seq))
        || has_rung_for(state, at, message.ts)
}

fn has_rung_for(state: &State, at: usize, ts: Ts) -> bool {
    let mut bells = state.counting.recent_bells.iter();
    bells.any(|(room, time)| *time == ts && *room == state.rooms[at].name)
}

fn remember_ring(state: &mut State, at: usize, ts: Ts) {
    let bells = &mut state.counting.recent_bells;
    bells.truncate(RECENT_NOTIFICATIONS_MAX - 1);
    bells.push_front((state.rooms[at].name.clone(), ts));
}

/// Notifies the user of mentions from the time without a connection, of which the client has only the number.
pub(crate) fn ring_for_count(state: &mut State, at: usize, mentions: u32) {
    let room = &mut state.rooms[at];
    room.count.rung_for = room.count.since.clone();
    let room = &state.rooms[at];
    if state.level_of(room) == NotifyLevel::None || state.is_silenced_at(state.now) {
        return;
    }
    let noun = if room.is_conversation() {
        "new message"
    } else {
        "new mention"
    };
    let notice = DesktopNotification {
        title: truncate(&room.title(), TITLE_CELLS_MAX),
        words: counted(mentions, noun),
    };
    ring_or_hold_back(state, at, notice, false);
}

/// Notifies the user of a followed thread's replies from the time without a connection, unless the newest has rung.
pub(crate) fn ring_for_thread(state: &mut State, thread: &ThreadState) {
    let is_open = state
        .thread
        .as_ref()
        .is_some_and(|pane| pane.root == thread.id);
    if state.is_silenced_at(state.now) || (is_open && visibility::is_watching(state)) {
        return;
    }
    let words = format!("new replies to: {}", thread.text);
    let Some(at) = state.index_of(&thread.room) else {
        if state.device.levels.get(&thread.room) == Some(&NotifyLevel::None) {
            return;
        }
        alert(state, &format!("a thread in {}", thread.room), &words);
        return;
    };
    let room = &state.rooms[at];
    let has_count_rung = room.count.rung_for.is_some() && room.count.rung_for == room.count.since;
    let has_rung = has_count_rung || has_rung_for(state, at, thread.last);
    if has_rung || state.level_of(room) != NotifyLevel::Mentions {
        return;
    }
    let notice = DesktopNotification {
        title: truncate(&format!("a thread in {}", room.title()), TITLE_CELLS_MAX),
        words: truncate(&words, BODY_CELLS_MAX),
    };
    remember_ring(state, at, thread.last);
    ring_or_hold_back(state, at, notice, true);
}

fn ring_or_hold_back(state: &mut State, at: usize, notice: DesktopNotification, is_folded: bool) {
    if rang_recently(state) {
        let room = state.rooms[at].name.clone();
        let others = state
            .bell
            .held_back
            .take()
            .map_or(0, |held| held.earlier_count + 1);
        state.bell.held_back = Some(HeldBack {
            room,
            notice,
            is_folded,
            earlier_count: others,
        });
        return;
    }
    ring_now(state, notice);
}

/// Notifies the user once of a message from a room that the session is not in, or of an edit that mentions them.
pub(crate) fn announce(state: &mut State, message: Message) {
    let counting = &mut state.counting;
    if message.edited.is_none() && counting.announced.contains(&message.id) {
        return;
    }
    counting.announced.push(message.id.clone());
    counting
        .pending_notifications
        .retain(|other| other.room != message.room);
    counting
        .pending_notifications
        .truncate(RECENT_NOTIFICATIONS_MAX - 1);
    counting.pending_notifications.insert(0, message);
    ring_for_pending(state);
}

/// Rings for the announced messages whose rooms are listed by now, and so have a title and a level.
pub(crate) fn ring_for_pending(state: &mut State) {
    for message in std::mem::take(&mut state.counting.pending_notifications)
        .into_iter()
        .rev()
    {
        match state.index_of(&message.room) {
            Some(at) if state.level_of(&state.rooms[at]) == NotifyLevel::None => {}
            Some(at) => {
                visibility::doubt_focus(state, at);
                ring(state, at, &message);
            }
            None => state.counting.pending_notifications.insert(0, message),
        }
    }
}

/// Sends the waiting notification when the bell may ring again, unless the user is reading the room at that moment.
pub fn catch_up(state: &mut State) {
    if rang_recently(state) {
        return;
    }
    let Some(held) = state.bell.held_back.take() else {
        return;
    };
    let at = state.index_of(&held.room);
    if at.is_none_or(|at| visibility::is_reading(state, at) && !held.is_folded)
        || state.is_silenced_at(state.now)
    {
        return;
    }
    let mut notice = held.notice;
    if held.earlier_count > 0 {
        notice.title = format!("{} (and {} more)", notice.title, held.earlier_count);
    }
    ring_now(state, notice);
}

/// Notifies the user at once, whatever is on the screen.
pub(crate) fn alert(state: &mut State, title: &str, words: &str) {
    let notice = DesktopNotification {
        title: truncate(title, TITLE_CELLS_MAX),
        words: truncate(words, BODY_CELLS_MAX),
    };
    ring_now(state, notice);
}

fn ring_now(state: &mut State, notice: DesktopNotification) {
    state.bell.last_rung_at = Some(state.now);
    state.effects.push(Effect::Bell);
    state.effects.push(Effect::Notify(notice));
}

fn rang_recently(state: &State) -> bool {
    let last_bell_at = state.bell.last_rung_at;
    last_bell_at.is_some_and(|at| at.is_within_last(RING_INTERVAL, state.now))
}

/// Sets the window's title to the shown room and the unread count.
pub fn update_title(state: &mut State) {
    let (unread, urgent) = state.total_unread();
    let counts = unread_label(unread, urgent, false);
    let room = state.room().map(crate::model::room::TuiRoom::title);
    let team = state.directory.team.name.as_deref().unwrap_or("chat");
    let shown = match (&room, unread) {
        (Some(room), 0) => format!("{room} · {team}"),
        (Some(room), _) => format!("({counts}) {room} · {team}"),
        (None, _) => team.to_owned(),
    };
    let title = truncate(&shown, TITLE_CELLS_MAX);
    if title != state.window.title {
        state.window.title.clone_from(&title);
        state.effects.push(Effect::Title(title));
    }
}
