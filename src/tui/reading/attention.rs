//! Notifications: the window's title, the bell, desktop notifications and quiet hours.

use std::fmt;

use super::read_marker;
use crate::protocol::Ts;
use crate::protocol::server::Message;
use crate::tui::model::event::{DesktopNotification, Effect};
use crate::tui::model::room::total_attention;
use crate::tui::model::state::State;
use crate::tui::text::sanitize::truncate;
use crate::tui::view;

/// The shortest time between two bells, in microseconds, so that many messages at once ring the bell only once.
const RING_INTERVAL_US: i64 = 2_000_000;

/// A user who has pressed no key for this many microseconds counts as absent, and is notified even of messages in the
/// shown room. The client cannot rely on the window's focus alone, because not every terminal reports it.
const IDLE_US: i64 = 60_000_000;

/// The largest width in cells of the window's title and of a notification's title.
const TITLE_CELLS_MAX: usize = 60;
const BODY_CELLS_MAX: usize = 200;

const DAY_MINUTES: u16 = 24 * 60;

/// The hours of each day, in local time, without bell and notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quiet {
    /// `from` and `until` are minutes since midnight; `until` is exclusive.
    from: u16,
    until: u16,
}

impl Quiet {
    /// Parses hours such as `22:00-07:00` or `22-7`.
    pub fn parse(text: &str) -> Option<Quiet> {
        let (from, until) = text.split_once(['-', '–'])?;
        let (from, until) = (minutes(from)?, minutes(until)?);
        (from != until).then_some(Quiet { from, until })
    }

    /// Returns whether the minute of the day is in these hours, which may span midnight.
    fn contains(self, minute: u16) -> bool {
        if self.from < self.until {
            (self.from..self.until).contains(&minute)
        } else {
            minute >= self.from || minute < self.until
        }
    }
}

impl fmt::Display for Quiet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clock = |minutes: u16| (minutes / 60, minutes % 60);
        let ((from, past), (until, after)) = (clock(self.from), clock(self.until));
        write!(f, "{from:02}:{past:02}-{until:02}:{after:02}")
    }
}

fn minutes(text: &str) -> Option<u16> {
    let text = text.trim();
    let (hours, past) = text.split_once(':').unwrap_or((text, "0"));
    let digits = |text: &str| {
        let plain = text.len() <= 2 && text.bytes().all(|b| b.is_ascii_digit());
        plain.then(|| text.parse::<u16>().ok()).flatten()
    };
    let (hours, past) = (digits(hours)?, digits(past)?);
    (hours < 24 && past < 60).then(|| (hours * 60 + past) % DAY_MINUTES)
}

/// A notification that waits because the bell rang only a moment ago.
#[derive(Clone, Debug)]
pub struct HeldBack {
    /// The room of the message that the notification shows.
    room: String,
    notice: DesktopNotification,
    /// The number of earlier held-back notifications that this one has replaced. The title shows it as "(and N more)".
    earlier_count: u32,
}

/// Notifies the user of a message, except during the quiet hours or while the user reads the message's room.
pub fn ring(state: &mut State, at: usize, message: &Message) -> Vec<Effect> {
    if !needs_attention(state, at) {
        return Vec::new();
    }
    let room = &state.rooms[at];
    let from = if room.is_direct() {
        message.from.clone()
    } else {
        format!("{} in {}", message.from, room.title())
    };
    let words = message.text.as_deref().unwrap_or_default();
    let notice = DesktopNotification {
        title: truncate(&from, TITLE_CELLS_MAX),
        words: truncate(words, BODY_CELLS_MAX),
    };
    if rang_recently(state) {
        let room = room.name.clone();
        let others = state
            .held_back
            .take()
            .map_or(0, |held| held.earlier_count + 1);
        state.held_back = Some(HeldBack {
            room,
            notice,
            earlier_count: others,
        });
        return Vec::new();
    }
    notice_effects(state, notice)
}

/// Sends the waiting notification when the bell may ring again, unless the user is reading the room at that moment.
pub fn catch_up(state: &mut State) -> Vec<Effect> {
    if rang_recently(state) {
        return Vec::new();
    }
    let Some(held) = state.held_back.take() else {
        return Vec::new();
    };
    let at = state.index_of(&held.room);
    if !at.is_some_and(|at| needs_attention(state, at)) {
        return Vec::new();
    }
    let mut notice = held.notice;
    if held.earlier_count > 0 {
        notice.title = format!("{} (and {} more)", notice.title, held.earlier_count);
    }
    notice_effects(state, notice)
}

fn notice_effects(state: &mut State, notice: DesktopNotification) -> Vec<Effect> {
    state.rung = Some(state.now);
    vec![Effect::Bell, Effect::Notify(notice)]
}

/// Returns whether to notify the user of messages in this room: never during the quiet hours, and not while the user
/// reads the room. A user who has pressed no key for `IDLE_US` does not count as reading.
fn needs_attention(state: &State, at: usize) -> bool {
    let idle = state
        .pressed
        .is_some_and(|pressed| !pressed.is_within(IDLE_US, state.now));
    (!read_marker::is_reading(state, at) || idle) && !is_quiet(state)
}

fn rang_recently(state: &State) -> bool {
    let rung = state.rung;
    rung.is_some_and(|rung| rung.is_within(RING_INTERVAL_US, state.now))
}

fn is_quiet(state: &State) -> bool {
    let minute = |ts: Ts| {
        let clock = ts.in_zone(&state.zone)?.time();
        u16::try_from(i32::from(clock.hour()) * 60 + i32::from(clock.minute())).ok()
    };
    match (state.quiet, minute(state.now)) {
        (Some(quiet), Some(minute)) => quiet.contains(minute),
        (None, _) | (_, None) => false,
    }
}

/// Returns the effect that sets the window's title to the shown room and the unread count, or `None` if the title is
/// unchanged.
pub fn title(state: &mut State) -> Option<Effect> {
    let (unread, urgent) = total_attention(&state.rooms);
    let counts = view::unread_label(unread, urgent, false);
    let room = state.room().map(crate::tui::model::room::TuiRoom::title);
    let shown = match (&room, unread) {
        (Some(room), 0) => format!("{room} · chat"),
        (Some(room), _) => format!("({counts}) {room} · chat"),
        (None, _) => "chat".to_owned(),
    };
    let title = truncate(&shown, TITLE_CELLS_MAX);
    if title == state.title {
        return None;
    }
    state.title.clone_from(&title);
    Some(Effect::Title(title))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_hours_may_go_past_midnight() {
        let night = Quiet::parse("22:00-07:00").unwrap();
        for (clock, quiet) in [
            ("21:59", false),
            ("22:00", true),
            ("23:59", true),
            ("00:00", true),
            ("06:59", true),
            ("07:00", false),
            ("12:00", false),
        ] {
            assert_eq!(night.contains(minutes(clock).unwrap()), quiet, "{clock}");
        }
        let lunch = Quiet::parse("12 – 13:30").unwrap();
        assert!(lunch.contains(12 * 60) && !lunch.contains(13 * 60 + 30) && !lunch.contains(0));
        assert_eq!(lunch.to_string(), "12:00-13:30");
        assert_eq!(Quiet::parse(&night.to_string()), Some(night));
    }

    #[test]
    fn invalid_quiet_hours_are_refused() {
        for text in [
            "", "22", "22-22", "24-7", "22:60-7", "+2-7", "2:-3", "a-b", "222-7",
        ] {
            assert_eq!(Quiet::parse(text), None, "{text}");
        }
    }
}
