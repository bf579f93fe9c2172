//! The team's name and settings, the owner's welcome, and the warning of an open chat.

use chat_protocol::UserName;
use chat_protocol::accounts::TicketCode;
use chat_protocol::fact::Rank;
use chat_protocol::request;
use chat_protocol::requests::{Hidden, OPEN_WARNING, TeamInfo};

use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::text::sanitize::sanitize_text;

/// Each line fits the 47 cells that texts have between both side lists, because a wrapped line would break the columns.
const FIRST_STEPS: &str = "\
/team rooms ROOM…  where new members land
/team invite       one link for everybody
/notify            notifications on your phone
/team done         stop showing this";

pub fn request(state: &mut State) {
    let _ = state
        .ask_in_background(request::Team {})
        .quietly()
        .then(apply);
}

pub fn apply(state: &mut State, mut team: TeamInfo) {
    team.name = team.name.map(|name| sanitize_text(&name, false));
    let known = &state.directory.team;
    let mut notes = Vec::new();
    if team.welcome && !known.welcome {
        let name = team.name.as_deref().unwrap_or("this chat");
        notes.push(format!("You own {name}. Set up your team:\n{FIRST_STEPS}"));
    }
    if team.exposed && !known.exposed {
        notes.push(match state.rank {
            Rank::Owner => format!("{OPEN_WARNING} To close it, type /access invite-only."),
            _ => format!("{OPEN_WARNING} An owner can make it invite-only."),
        });
    }
    state.directory.team = team;
    state.directory.team_notes.extend(notes);
    show_notes(state);
}

/// A note in a room that is not loaded yet would be lost, so the client also calls this after it has loaded a room.
pub fn show_notes(state: &mut State) {
    if state.room().is_some_and(|room| !room.fresh) {
        for note in std::mem::take(&mut state.directory.team_notes) {
            show(state, note);
        }
    }
}

/// Shows the answer to `/team`.
pub fn show_settings(state: &mut State, team: TeamInfo) {
    let mut lines = team.lines();
    if state.rank >= Rank::Administrator {
        lines.push("/team name NAME, /team rooms ROOM…, /team invite [new|off]".to_owned());
    }
    show(state, sanitize_text(&lines.join("\n"), true));
    apply(state, team);
}

/// In an open chat, returns the user name for a typed full name, and remembers the full name.
pub fn accept_full_name(state: &mut State, typed: &str) -> Option<String> {
    let full_name = UserName::full_name_in(typed).filter(|name| {
        state.shell.is_chat_open && !name.contains(|c: char| c == '/' || c.is_numeric())
    })?;
    let name = UserName::propose(typed)?;
    state.directory.typed_full_name = Some((name.clone(), full_name));
    Some(name.to_string())
}

/// Saves the full name that the user has typed into the prompt for a name, if the user is now a member under the proposal.
pub fn keep_full_name(state: &mut State) {
    // A guest has no profile, so the full name waits for a password.
    let is_member = state.me.as_ref().is_some_and(|me| me.member);
    let typed = state.directory.typed_full_name.take_if(|_| is_member);
    if let (Some((proposal, full_name)), Some(me)) = (typed, &state.me)
        && me.name == proposal.as_str()
    {
        let full_name = Some(full_name);
        let status = None;
        let asking = state.ask_node(request::Profile {
            full_name,
            status,
            status_until: None,
        });
        let _ = asking.then(|state, changed| super::directory::update(state, changed.people));
    }
}

/// Uses the code of the owner's link for the member who is signed in.
pub fn become_owner(state: &mut State, code: TicketCode) -> Outcome {
    let ticket = Hidden(code.as_str().to_owned());
    state
        .ask_node(request::BecomeOwner { ticket })
        .then(|state, _| {
            state.rank = Rank::Owner;
            state.show_flash(match state.directory.team.trial {
                Some(_) => "you are the owner now: /trial shows the next steps, /nick renames you",
                None => "you are the owner now",
            });
        })
}

fn show(state: &mut State, text: String) {
    let room = state.room().map(|room| room.name.clone());
    state.add_note(&room.unwrap_or_default(), text);
}
