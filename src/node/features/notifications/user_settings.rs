//! Describes a user's notification settings to clients, and says when the user does not want to be disturbed.

use std::collections::BTreeSet;

use chat_protocol::fact::Rank;
use chat_protocol::health::is_alarm_message;
use chat_protocol::notify::{NotifySettings, TargetInfo};
use chat_protocol::register::{Preference, RoomFlag, Stamped};
use chat_protocol::requests::{IgnoredUser, UserPreferences};
use chat_protocol::soft::SoftRow;
use chat_protocol::{MessageId, ServerFrame, Ts, Uid};

use super::audience::QuietTime;
use crate::clock::is_future;
use crate::features::people;
use crate::shared::Shared;
use crate::shared::own_messages::PAGE_ALARM_NONCE_PREFIX;

/// `device` is the sign-in time of the device that asks.
pub(super) fn notify_settings(shared: &Shared, uid: &Uid, device: Option<Ts>) -> NotifySettings {
    let (settings, targets, key) = shared.accounts.read(|accounts| {
        let key = accounts
            .push_keys()
            .next()
            .filter(|_| !accounts.is_guest(uid));
        let key = key.map(|key| key.public.clone());
        (accounts.settings(uid), accounts.targets(uid), key)
    });
    let notifier = shared.notifications();
    let options = shared.notifications().options();
    let stored = settings.words.is_some() || settings.ignore.is_some();
    let ignore = settings.ignore.into_iter().flatten();
    let ignore = ignore.map(|ignored| IgnoredUser {
        by_name: ignored.name.is_some(),
        name: match ignored.name {
            Some(name) => name.to_string(),
            None => shared.named_user(&ignored.uid).name,
        },
        uid: ignored.uid,
    });
    let levels = notifier.preferences.levels(uid).into_iter();
    let levels = levels.filter(|(room, _)| shared.access().may_see(room, uid));
    let targets = targets.iter().map(|(id, target)| TargetInfo {
        id: id.to_string(),
        kind: target.address.kind(),
        name: target.address.short_name(),
        text: target.text,
        only_urgent: target.only_urgent,
        this_device: device == Some(target.signed_in_at),
        unconfirmed: target.address.awaited_code().is_some(),
        confirmed_at: shared.paging().confirmed_at(uid, id),
        problem: notifier.health.problem(id),
    });
    NotifySettings {
        words: settings.words.unwrap_or_default(),
        ignore: ignore.collect(),
        stored,
        levels: levels
            .map(|(room, level)| (shared.access().room_label(&room, uid), level))
            .collect(),
        paused_until: paused_until(shared, uid),
        quiet: settings.quiet,
        zone: settings.zone,
        kinds: options.kinds(),
        key: key.filter(|_| !options.is_off),
        targets: targets.collect(),
        target: None,
        tests: None,
    }
}

/// Returns the user's last pause, unless a wrong clock has dated it in the future: it would then last far too long.
pub(super) fn pause_of(shared: &Shared, uid: &Uid) -> Stamped {
    let pause = Some(shared.notifications().preferences.pause(uid));
    pause
        .filter(|pause| !is_future(pause.changed_at(), shared.now()))
        .unwrap_or_default()
}

/// Returns the end of the user's pause, if one is running.
pub(crate) fn paused_until(shared: &Shared, uid: &Uid) -> Option<Ts> {
    let pause = pause_of(shared, uid);
    // The node that has ended a pause may have a later clock.
    let end = Some(pause.end_of_pause());
    end.filter(|end| *end > shared.now().max(pause.changed_at()))
}

/// Returns until when the user does not want to be disturbed.
pub(crate) fn undisturbed_until(shared: &Shared, uid: &Uid) -> Option<Ts> {
    let hours = shared.accounts.read(|accounts| accounts.quiet_hours(uid));
    let quiet = hours.and_then(|(hours, zone)| QuietTime::new(hours, &zone));
    let quiet_until = quiet.and_then(|quiet| quiet.end_after(shared.now()));
    quiet_until.max(paused_until(shared, uid))
}

/// Returns whether the message is an alarm that the user wants also in quiet hours and pauses. For an owner, an alarm
/// about a page passes if pages do.
pub(crate) fn passes_quiet_hours(shared: &Shared, id: &MessageId, uid: &Uid) -> bool {
    is_alarm_message(id)
        && shared.accounts.read(|accounts| {
            let settings = accounts.settings(uid);
            let counts_as_page = id.nonce().as_str().starts_with(PAGE_ALARM_NONCE_PREFIX)
                && accounts.rank(uid) == Rank::Owner;
            settings.alarms_when_quiet || (counts_as_page && !settings.forbids_urgent_when_quiet)
        })
}

/// Sends the user's sessions their settings.
pub(crate) fn announce_notify_settings(shared: &Shared, uid: &Uid) {
    if shared.watchers.contains(uid) {
        let settings = Box::new(notify_settings(shared, uid, None));
        shared.tell_watchers([uid], ServerFrame::Notify(settings));
    }
}

pub(super) fn user_preferences(shared: &Shared, uid: &Uid) -> UserPreferences {
    let rooms = |flag| {
        let rooms = shared
            .notifications()
            .preferences
            .flagged(uid, flag)
            .into_iter();
        let labels = rooms
            .filter(|room| shared.access().may_see(room, uid))
            .map(|room| shared.access().room_label(&room, uid));
        Vec::from_iter(BTreeSet::from_iter(labels))
    };
    let settings = shared.accounts.read(|accounts| accounts.settings(uid));
    UserPreferences {
        favourites: rooms(RoomFlag::Favourite),
        muted: rooms(RoomFlag::Muted),
        bare_names: !settings.needs_at_sign,
        urgent_when_quiet: !settings.forbids_urgent_when_quiet,
        alarms_when_quiet: settings.alarms_when_quiet.then_some(true),
    }
}

pub(crate) fn announce_preferences(shared: &Shared, uid: &Uid) {
    if shared.watchers.contains(uid) {
        shared.tell_watchers(
            [uid],
            ServerFrame::Preferences(user_preferences(shared, uid)),
        );
    }
}

/// Applies the levels, pauses and flags of rooms among these newly stored rows, and tells the clients.
pub(crate) fn take_preferences(shared: &Shared, rows: &[SoftRow]) {
    let mut changed = BTreeSet::new();
    let mut paused = BTreeSet::new();
    let mut flagged = BTreeSet::new();
    for (uid, preference) in rows.iter().filter_map(Preference::in_row) {
        if matches!(preference, Preference::Pause(_)) {
            paused.insert(uid.clone());
        }
        match preference {
            Preference::Flag(..) => flagged.insert(uid.clone()),
            Preference::Pause(_) | Preference::Level(..) => changed.insert(uid.clone()),
        };
        shared.notifications().preferences.merge(uid, preference);
    }
    changed
        .iter()
        .for_each(|uid| announce_notify_settings(shared, uid));
    flagged
        .iter()
        .for_each(|uid| announce_preferences(shared, uid));
    people::announce_persons(shared, &paused);
}
