//! The levels of rooms, "do not disturb" and the quiet hours. The node keeps them for all devices. The device keeps what
//! the node cannot: a guest's quiet hours, and the changes before its first session.

use chat_protocol::notify::{NotifyLevel, NotifySettings};
use chat_protocol::time::MINUTE;
use chat_protocol::zones::find_zone;
use chat_protocol::{RoomRef, request};
use jiff::tz::{Offset, TimeZone};

use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::quiet::Quiet;
use crate::model::state::State;
use crate::model::state::notifications::default_level;
use crate::people::notify;

/// Asks for the settings, and gives the node those that it lacks.
pub fn request(state: &mut State) {
    let asking = state
        .ask_in_background(request::Notify::default())
        .quietly();
    let _ = asking.then(|state, settings| {
        hand_over(state, &settings);
        notify::apply_settings(state, settings)
    });
}

/// Sends the settings of this device that the node lacks. Its answers then bring them back.
fn hand_over(state: &mut State, settings: &NotifySettings) {
    if !settings.stored {
        notify::hand_over(state);
    }
    let mut changes = Vec::new();
    if std::mem::take(&mut state.device.has_unsent_levels) {
        let levels = state.device.levels.iter();
        let new = levels.filter(|(room, _)| !settings.levels.contains_key(*room));
        changes.extend(
            new.filter_map(|(room, level)| Some(level_change(RoomRef::parse(room).ok()?, *level))),
        );
        let pause = state
            .paused_until()
            .filter(|_| settings.paused_until.is_none());
        let minutes =
            pause.and_then(|until| u32::try_from(until.since(state.now).as_secs() / 60 + 1).ok());
        changes.extend(minutes.map(pause_change));
    }
    if let (None, Some(hours), Some(zone)) = (
        &settings.quiet,
        state.bell.quiet_hours,
        zone_name(&state.zone),
    ) && notify::are_kept_by_node(state)
    {
        changes.push(quiet_change(Some(hours), Some(zone)));
    } else if settings.zone.is_none() {
        store_zone(state);
    }
    for change in changes {
        let _ = notify::change(state, change);
    }
}

/// Gives the node this machine's time zone, so that notices of shifts come in it. Over SSH, the machine is the server.
fn store_zone(state: &mut State) {
    let zone = zone_name(&state.zone);
    if zone.is_some() && notify::are_kept_by_node(state) && !state.ssh.is_in_use {
        let change = request::Notify {
            zone,
            ..request::Notify::default()
        };
        let _ = state.ask_in_background(change).quietly().then(|_, _| ());
    }
}

/// Sets the level of the shown room.
pub fn set_level(state: &mut State, level: NotifyLevel) -> Outcome {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let name = room.name.clone();
    let title = room.title();
    let is_default = level == default_level(room);
    let room = room
        .to_room_ref()
        .ok_or("no room is open: /join ROOM opens one")?;
    let is_sent = send(state, state.me.is_some(), level_change(room, level))?;
    state.device.has_unsent_levels |= !is_sent;
    if is_default {
        state.device.levels.remove(&name);
    } else {
        state.device.levels.insert(name, level);
    };
    confirm(state, level_text(level, &title), is_sent);
    Ok(())
}

/// Turns "do not disturb" on for this many minutes; 0 turns it off.
pub fn set_pause(state: &mut State, minutes: u32) -> Outcome {
    let is_sent = send(state, state.me.is_some(), pause_change(minutes))?;
    state.device.has_unsent_levels |= !is_sent;
    state.device.paused_until = (minutes > 0).then(|| state.now + minutes * MINUTE);
    confirm(state, pause_text(state), is_sent);
    Ok(())
}

/// Sets or ends the quiet hours. Without `zone`, they are in this machine's time zone.
pub fn set_quiet(state: &mut State, hours: Option<Quiet>, zone: Option<TimeZone>) -> Outcome {
    let is_for_node = notify::are_kept_by_node(state);
    let name = zone_name(zone.as_ref().unwrap_or(&state.zone));
    if is_for_node
        && let Some(hours) = hours
        && name.is_none()
    {
        return Err(format!("in which time zone? /quiet {hours} Europe/Berlin"));
    }
    if !is_for_node && zone.is_some() {
        return Err(
            "quiet hours on this device alone follow its clock: leave out the time zone".to_owned(),
        );
    }
    let zone = name.as_deref().and_then(find_zone);
    let is_sent = send(state, is_for_node, quiet_change(hours, name))?;
    state.bell.quiet_hours = hours;
    state.notifications.quiet_zone = zone.filter(|_| is_sent);
    confirm(state, quiet_text(state), is_sent);
    state.effects.push(Effect::KeepQuiet(hours));
    Ok(())
}

pub fn level_text(level: NotifyLevel, room: &str) -> String {
    match level {
        NotifyLevel::All => format!("every message in {room} notifies you"),
        NotifyLevel::Mentions => format!("only mentions in {room} notify you"),
        NotifyLevel::None => format!("nothing in {room} notifies you"),
    }
}

pub fn pause_text(state: &State) -> String {
    let Some(until) = state.paused_until() else {
        return "do not disturb is off; /dnd 1h turns it on".to_owned();
    };
    let is_today = state.format_time(until, "%F") == state.format_time(state.now, "%F");
    let until = state.format_time(until, if is_today { "%H:%M" } else { "%-d %B, %H:%M" });
    format!("do not disturb until {until}; /dnd off turns it off")
}

pub fn quiet_text(state: &State) -> String {
    let zone = state.notifications.quiet_zone.as_ref().and_then(zone_name);
    let zone = zone.map_or(String::new(), |zone| format!(" ({zone})"));
    match state.bell.quiet_hours {
        Some(hours) => format!("quiet hours: {hours}{zone}; /quiet off removes them"),
        None => "you have no quiet hours; /quiet 22:00-07:00 sets them".to_owned(),
    }
}

/// Sends the change if it `is_for_node`, and returns that.
fn send(state: &mut State, is_for_node: bool, change: request::Notify) -> Result<bool, String> {
    if is_for_node {
        notify::change(state, change)?;
    } else if state.me.as_ref().is_some_and(|me| me.member) {
        // Without a connection, the node's value would replace the new one later.
        state.check_online()?;
    }
    Ok(is_for_node)
}

fn confirm(state: &mut State, text: String, is_sent: bool) {
    state.show_flash(if is_sent {
        text
    } else {
        format!("{text} (on this device)")
    });
}

fn level_change(room: RoomRef, level: NotifyLevel) -> request::Notify {
    request::Notify {
        room: Some(room),
        level: Some(level),
        ..request::Notify::default()
    }
}

fn pause_change(minutes: u32) -> request::Notify {
    request::Notify {
        pause: Some(minutes),
        ..request::Notify::default()
    }
}

fn quiet_change(hours: Option<Quiet>, zone: Option<String>) -> request::Notify {
    let quiet = Some(hours.map(|hours| hours.to_string()).unwrap_or_default());
    request::Notify {
        quiet,
        zone,
        ..request::Notify::default()
    }
}

/// Returns the name by which a node knows the zone, such as `Europe/Berlin`.
fn zone_name(zone: &TimeZone) -> Option<String> {
    let is_utc = zone
        .to_fixed_offset()
        .is_ok_and(|offset| offset == Offset::UTC);
    let named = zone
        .iana_name()
        .filter(|name| name.contains('/') || *name == "UTC");
    named.or(is_utc.then_some("UTC")).map(str::to_owned)
}
