//! Which messages notify the user, and when nothing does.

use std::collections::HashMap;
use std::time::Duration;

use chat_protocol::notify::{NotifyLevel, TargetInfo, TargetKind};
use chat_protocol::requests::Person;
use chat_protocol::time::DAY;
use chat_protocol::{Ts, Uid, VersionVector};
use jiff::tz::TimeZone;

use super::State;
use crate::model::room::TuiRoom;

/// A user who has made no input for this long counts as absent. The client cannot rely on the window's focus, because a
/// laptop stays open, and not every terminal reports it.
const UNATTENDED_AFTER: Duration = Duration::from_mins(1);

/// The settings that only a node knows. The others are in `State::device` and `State::quiet`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Notifications {
    /// The phones, browsers and mail addresses to which the nodes send, the oldest first.
    pub targets: Vec<TargetInfo>,
    /// The kinds of targets that the node offers.
    pub kinds: Vec<TargetKind>,
    /// The time zone of the quiet hours, if the node keeps them. Otherwise they follow this machine's clock.
    pub quiet_zone: Option<TimeZone>,
    /// For each room, the messages that have notified the user since the last input.
    pub unconfirmed: HashMap<String, VersionVector>,
}

/// The level of a room for which the user has chosen none.
pub(crate) fn default_level(room: &TuiRoom) -> NotifyLevel {
    if room.is_conversation() {
        NotifyLevel::All
    } else {
        NotifyLevel::Mentions
    }
}

impl State {
    pub(crate) fn level_of(&self, room: &TuiRoom) -> NotifyLevel {
        let chosen = self.device.levels.get(&room.name).copied();
        chosen.unwrap_or_else(|| default_level(room))
    }

    /// Returns the end of the user's "do not disturb", if it is on.
    pub(crate) fn paused_until(&self) -> Option<Ts> {
        self.device.paused_until.filter(|until| self.now < *until)
    }

    /// Returns whether a message of this time falls into "do not disturb" or the quiet hours.
    pub(crate) fn is_silenced_at(&self, ts: Ts) -> bool {
        let zone = self.notifications.quiet_zone.as_ref().unwrap_or(&self.zone);
        self.bell
            .quiet_hours
            .is_some_and(|quiet| quiet.contains(ts, zone))
            || self.device.paused_until.is_some_and(|until| ts < until)
    }

    pub(crate) fn is_unattended(&self) -> bool {
        let input = self.window.last_input_at;
        input.is_some_and(|input| !input.is_within_last(UNATTENDED_AFTER, self.now))
    }

    /// Returns whether a person has "do not disturb" on, or is in the quiet hours.
    pub(crate) fn is_not_to_be_disturbed(&self, uid: &Uid) -> bool {
        let until = self
            .directory
            .people
            .get(uid)
            .and_then(|person| person.dnd_until);
        until.is_some_and(|until| self.now < until)
    }

    /// Returns a status with its end, as in `at lunch (until 13:00)`, unless it has expired. The text is not sanitized.
    pub(crate) fn status_of(&self, person: &Person) -> Option<String> {
        let status = person.status_at(self.now)?;
        let Some(until) = person.status_until else {
            return Some(status.to_owned());
        };
        let form = if self.now.is_within_last(DAY, until) {
            "%H:%M"
        } else {
            "%-d %b %H:%M"
        };
        Some(format!(
            "{status} (until {})",
            self.format_time(until, form)
        ))
    }

    /// Returns what stands beside a person's name, as in `do not disturb · Bob Berg · on call`. The text is not sanitized.
    pub(crate) fn beside_name(&self, uid: &Uid) -> String {
        let profile = self.directory.profile(uid, self.now);
        match (self.is_not_to_be_disturbed(uid), profile.is_empty()) {
            (false, _) => profile,
            (true, true) => "do not disturb".to_owned(),
            (true, false) => format!("do not disturb · {profile}"),
        }
    }
}
