//! Commands about the user's own account, presence and display.

use chat_protocol::times::parse_minutes;
use chat_protocol::{ClientFrame, request};

use super::administration::ask;
use super::private_rooms;
use super::rooms::find_open_room;
use super::support::reject;
use crate::dialogs::password_prompt;
use crate::model::event::Effect;
use crate::model::offline_copy::Unsaved;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::offline::sync;
use crate::personal::preferences;
use crate::text::theme::Ground;

pub(super) fn password(state: &mut State, arguments: &str) -> Outcome {
    if arguments == "undo" {
        return ask(state, ClientFrame::UndoPassword { undo: true });
    }
    // The user may have typed the password itself after `/password`. Ignore it, and ask for the password in a prompt
    // that hides it. The caller keeps such a line out of the input history.
    password_prompt::ask_for_new(state)?;
    Ok(())
}

pub(super) fn away(state: &mut State) -> Outcome {
    set_away(state, true)
}

pub(super) fn back(state: &mut State) -> Outcome {
    set_away(state, false)
}

pub(crate) fn set_away(state: &mut State, on: bool) -> Outcome {
    state
        .ask_node(request::Away { on })
        .then(move |state, _| away_set(state, on))
}

pub(crate) fn away_set(state: &mut State, on: bool) {
    if let Some(me) = &mut state.me {
        me.away = on;
    }
    state.show_flash(if on {
        "you are away: /back when you are here again"
    } else {
        "you are here again"
    });
}

pub(super) fn mute(state: &mut State, arguments: &str) -> Outcome {
    let mut words = arguments.split_whitespace().skip(1);
    if words
        .next()
        .is_some_and(|word| parse_minutes(word).is_some())
    {
        // In the web app and in other chat programs, `/mute NAME MINUTES` forbids a person to write. Do the same
        // here if a number follows the name.
        return private_rooms::silence(state, arguments);
    }
    let at = find_open_room(state, arguments)?;
    let room = &state.rooms[at];
    if room.is_conversation() {
        return reject(
            "direct conversations cannot be muted: /notify none turns off their notifications",
        );
    }
    let name = room.name.clone();
    let title = room.title();
    let on = !room.muted;
    state.show_flash(if on {
        format!("muted {title}: only mentions count; /mute unmutes it")
    } else {
        format!("unmuted {title}")
    });
    preferences::set_muted(state, name, on);
    Ok(())
}

pub(super) fn favourite(state: &mut State, arguments: &str) -> Outcome {
    preferences::toggle_favourite(state, find_open_room(state, arguments)?)
}

pub(super) fn offline(state: &mut State, arguments: &str) -> Outcome {
    if arguments == "delete" {
        sync::delete(state);
        state.show_flash("the offline copy is deleted; /offline off also stops new ones");
        return Ok(());
    }
    let offline = &mut state.offline;
    offline.is_turned_off = match arguments {
        "" => offline.is_turned_off,
        "on" => false,
        "off" => true,
        _ => return reject("use /offline on, off or delete"),
    };
    if !arguments.is_empty() {
        offline.has_unsaved_choice = true;
        offline.copy.mark(Unsaved::Urgent);
    }
    let text = if state.ssh.is_in_use {
        "over SSH, the offline copy lasts only until you disconnect"
    } else if offline.is_turned_off {
        "no offline copy is stored on this device; /offline on stores one"
    } else if offline.copy.stamp.is_none() {
        "there is no offline copy yet: it loads shortly after connecting"
    } else if offline.may_persist {
        "an offline copy is stored on this device; /offline off deletes it"
    } else if state.me.as_ref().is_some_and(|me| !me.member) {
        "a guest's offline copy is not stored; /password creates an account"
    } else {
        "the owner has turned off storing offline copies for this team"
    };
    state.show_flash(text);
    Ok(())
}

pub(super) fn plain(state: &mut State) -> Outcome {
    state.display.is_plain = !state.display.is_plain;
    state.device.plain = state.display.is_plain && state.ssh.is_in_use;
    state.show_flash(if state.device.plain {
        "texts are shown as they were typed; a remembered key keeps that"
    } else if state.display.is_plain {
        "texts are shown as they were typed; to keep that, set plain = true under [tui] in config.toml"
    } else {
        "texts are formatted"
    });
    Ok(())
}

pub(super) fn theme(state: &mut State, arguments: &str) -> Outcome {
    if !arguments.is_empty() {
        state.theme.ground = Ground::parse(arguments)?;
        state.device.theme = (state.ssh.is_in_use).then(|| state.theme.ground.to_string());
    }
    let ground = state.theme.ground;
    state.show_flash(match (state.theme.colour, arguments) {
        (false, _) => "NO_COLOR is set: there are no colours".to_owned(),
        (true, "") => format!("the theme is {ground}; there are dark, light and terminal"),
        (true, _) if state.ssh.is_in_use => {
            format!("the theme is {ground}; a remembered key keeps it")
        }
        (true, _) => format!("to keep it, set theme = \"{ground}\" under [tui] in config.toml"),
    });
    state.effects.push(Effect::Redraw);
    Ok(())
}

pub(super) fn quit(state: &mut State) -> Outcome {
    state.effects.push(Effect::Quit);
    Ok(())
}
