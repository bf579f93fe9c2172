//! The commands `/notify`, `/dnd` and `/quiet`.

use chat_protocol::notify::{NotifyLevel, TargetText};
use chat_protocol::times::parse_pause;
use chat_protocol::typed_line::words_of;
use chat_protocol::zones::find_zone;

use super::support::{reject, split_word};
use crate::model::outcome::Outcome;
use crate::model::quiet::Quiet;
use crate::model::state::State;
use crate::notifications::{settings, targets};
use crate::people::notify;
use crate::personal::preferences;
use crate::text::sanitize::sanitize_text;

const USAGE: &str = "/notify all|mentions|none, words WORD…, names on|off, urgent on|off, alarms on|off, ntfy URL [TOKEN], mail ADDRESS, code CODE, \
    text NUMBER all|open|none, only-urgent NUMBER on|off, off NUMBER, or test";

/// The longest "do not disturb" that a node accepts: 30 days.
const PAUSE_MINUTES_MAX: u32 = 30 * 24 * 60;

pub(super) fn notify(state: &mut State, arguments: &str) -> Outcome {
    match arguments.split_whitespace().collect::<Vec<_>>()[..] {
        [] => {
            show_settings(state);
            Ok(())
        }
        ["all"] => settings::set_level(state, NotifyLevel::All),
        ["mentions"] => settings::set_level(state, NotifyLevel::Mentions),
        ["none"] => settings::set_level(state, NotifyLevel::None),
        ["names", setting @ ("on" | "off")] => preferences::set_bare_names(state, setting == "on"),
        ["urgent", setting @ ("on" | "off")] => {
            preferences::set_urgent_when_quiet(state, setting == "on")
        }
        ["alarms", setting @ ("on" | "off")] => {
            preferences::set_alarms_when_quiet(state, setting == "on")
        }
        ["words", ..] => set_words(state, split_word(arguments).1),
        ["ntfy", url] => targets::add_ntfy(state, url, None),
        ["ntfy", url, token] => targets::add_ntfy(state, url, Some(token)),
        ["mail", address] => targets::add_mail(state, address),
        ["code", code] => targets::confirm(state, code),
        ["text", number, "all"] => targets::set_text(state, number, TargetText::All),
        ["text", number, "open"] => targets::set_text(state, number, TargetText::Open),
        ["text", number, "none"] => targets::set_text(state, number, TargetText::None),
        ["only-urgent", number, setting @ ("on" | "off")] => {
            targets::set_only_urgent(state, number, setting == "on")
        }
        ["off"] => reject(
            "/notify none silences this room, /dnd 1h all; /notify off NUMBER removes a phone",
        ),
        ["off", number] => targets::remove(state, number),
        ["test"] => targets::test(state),
        _ => reject(USAGE),
    }
}

pub(super) fn do_not_disturb(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        state.show_flash(settings::pause_text(state));
        return Ok(());
    }
    match parse_pause(arguments, &state.zone, state.now)
        .filter(|minutes| *minutes <= PAUSE_MINUTES_MAX)
    {
        Some(minutes) => settings::set_pause(state, minutes),
        None => reject(
            "for how long? /dnd 30m, /dnd until 18:00, /dnd 1d (30 days at most), or /dnd off",
        ),
    }
}

pub(super) fn quiet(state: &mut State, arguments: &str) -> Outcome {
    let (hours, zone) = match arguments.rsplit_once(' ') {
        Some((hours, zone)) if zone.starts_with(char::is_alphabetic) => (hours, Some(zone)),
        Some(_) | None => (arguments, None),
    };
    match (arguments, Quiet::parse(hours)) {
        ("", _) => {
            state.show_flash(settings::quiet_text(state));
            Ok(())
        }
        ("off", _) => settings::set_quiet(state, None, None),
        (_, None) => reject("which hours? /quiet 22:00-07:00, or /quiet off"),
        (_, hours) => {
            let unknown = |name: &str| format!("{name} is not a time zone such as Europe/Berlin");
            let zone = zone.map(|name| find_zone(name).ok_or_else(|| unknown(name)));
            settings::set_quiet(state, hours, zone.transpose()?)
        }
    }
}

/// Replaces the keywords; an empty list removes them.
fn set_words(state: &mut State, list: &str) -> Outcome {
    let words = words_of(list).into_iter().filter(|word| *word != "-");
    notify::set_words(state, words.map(str::to_owned).collect())?;
    show_settings(state);
    Ok(())
}

fn show_settings(state: &mut State) {
    let list = |items: Vec<String>| {
        if items.is_empty() {
            "none".to_owned()
        } else {
            items.join(", ")
        }
    };
    let place = if notify::are_kept_by_node(state) {
        "on all your devices"
    } else {
        "on this device"
    };
    let shown = state
        .room()
        .map(|room| room.name.clone())
        .unwrap_or_default();
    let here = state
        .room()
        .map(|room| settings::level_text(state.level_of(room), &room.title()));
    let mut lines: Vec<String> = here
        .map(|text| format!("{text} (/notify all|mentions|none)"))
        .into_iter()
        .collect();
    let others = state
        .device
        .levels
        .iter()
        .filter(|(room, _)| **room != shown);
    lines.extend(others.map(|(room, level)| settings::level_text(*level, &state.title_of(room))));
    lines.push(format!(
        "keywords {place}: {} (/notify words WORD…)",
        list(state.device.words.clone())
    ));
    if !state.filters.keywords.is_empty() {
        lines.push(format!(
            "keywords of the setting \"highlight\": {}",
            state.filters.keywords.join(", ")
        ));
    }
    let ignored = state
        .filters
        .ignored
        .names()
        .iter()
        .map(ToString::to_string)
        .collect();
    lines.push(format!("ignored {place}: {} (/ignore)", list(ignored)));
    lines.push(format!(
        "muted rooms: {} (/mute)",
        list(state.filters.muted.iter().cloned().collect())
    ));
    lines.extend([settings::pause_text(state), settings::quiet_text(state)]);
    lines.extend(preferences::lines(state));
    lines.extend(targets::lines(state));
    state.add_note(&shown, sanitize_text(&lines.join("\n"), true));
}
