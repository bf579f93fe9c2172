//! Shows the node's answers as notes in the current room.

use chat_protocol::accounts::AccountAnswer;
use chat_protocol::requests::ExtensionBody;
use chat_protocol::{ServerFrame, account_text};

use super::former_user;
use crate::model::state::{NewLink, Overlay, PasswordNotice, State};
use crate::text::sanitize::sanitize_text;

pub fn show(state: &mut State, answer: impl Into<ExtensionBody>) {
    show_with(state, answer, None);
}

/// Shows the answer above a hint at the next command.
pub fn show_with(state: &mut State, answer: impl Into<ExtensionBody>, hint: Option<String>) {
    let mut lines = lines(state, answer);
    lines.extend(hint);
    show_lines(state, &lines);
}

/// The lines are not sanitized.
pub fn lines(state: &State, answer: impl Into<ExtensionBody>) -> Vec<String> {
    answer
        .into()
        .lines(|ts| state.format_time(ts, "%Y-%m-%d %H:%M"))
}

pub fn show_lines(state: &mut State, lines: &[String]) {
    if !lines.is_empty() {
        let room = state.room().map(|room| room.name.clone());
        state.add_note(
            &room.unwrap_or_default(),
            sanitize_text(&lines.join("\n"), true),
        );
    }
}

/// Opens a panel with a new link, unless a dialog is open or the composer contains text.
pub fn offer_link(state: &mut State, lines: &[String], url: Option<&String>) {
    if let Some(url) = url.filter(|_| !state.has_dialog() && state.composer().is_empty()) {
        let text = sanitize_text(&lines.join("\n"), true);
        let url = sanitize_text(url, false);
        state.overlay = Overlay::Link(Box::new(NewLink { text, url }));
    }
}

/// Shows the answer to a request about accounts, or says that it is done.
pub(crate) fn show_frame(state: &mut State, frame: ServerFrame) {
    match frame {
        ServerFrame::Account(answer) => account_answer(state, &answer),
        _ => state.show_flash("done"),
    }
}

/// Handles the answer to a request about accounts, such as the list of devices.
pub fn account_answer(state: &mut State, answer: &AccountAnswer) {
    match answer {
        AccountAnswer::PasswordReplaced { until } => {
            let is_known = |known: &PasswordNotice| known.until == *until;
            if !state.replaced_password.as_ref().is_some_and(is_known) {
                let until = *until;
                let is_shown = false;
                state.replaced_password = Some(PasswordNotice { until, is_shown });
            }
            show_replaced_password(state);
            return;
        }
        AccountAnswer::Devices { devices, .. } => state.devices.clone_from(devices),
        _ => {}
    }
    show_account_answer(state, answer);
}

/// Tells the user, only once, that the account's password was reset from another device. The node reports the reset
/// right after sign-in. A note in a room that is not loaded yet would be lost, so the client calls this function again
/// after it has loaded a room.
pub fn show_replaced_password(state: &mut State) {
    let is_loaded = state.room().is_some_and(|room| !room.fresh);
    if let Some(notice) = state.replaced_password.as_mut()
        && is_loaded
        && !std::mem::replace(&mut notice.is_shown, true)
    {
        let until = notice.until;
        show_account_answer(state, &AccountAnswer::PasswordReplaced { until });
    }
}

/// Shows the node's answer to a request about accounts, such as a new sign-in code, as a note in the current room. If
/// the answer has a link, also opens a panel with the link, unless a dialog is open or the composer contains text.
fn show_account_answer(state: &mut State, answer: &AccountAnswer) {
    let mut lines = account_lines(state, answer);
    if let AccountAnswer::Ticket(ticket) = answer {
        lines.extend(former_user::explain(state, ticket));
        let is_looked_up = ticket.ticket.is_none() && ticket.r#for == "invite";
        if let Some(me) = state.me.as_ref().filter(|me| me.member && is_looked_up) {
            let name = &me.name;
            lines = vec![format!(
                "you are signed in as {name}, and need no invitation; /code with it once more creates a second account"
            )];
        }
    }
    if let AccountAnswer::Ticket(ticket) = answer {
        offer_link(state, &lines, ticket.url.as_ref());
    }
    show_lines(state, &lines);
}

/// Returns an answer as lines of text, with times in the user's time zone. The lines are not sanitized.
pub fn account_lines(state: &State, answer: &AccountAnswer) -> Vec<String> {
    let team = state.directory.team.name.as_deref();
    let mut lines =
        account_text::lines_in_team(answer, team, |ts| state.format_time(ts, "%Y-%m-%d %H:%M"));
    account_text::mark_external(&mut lines, answer, |uid| state.directory.is_external(uid));
    lines
}
