//! Shows the node's answers as notes in the current room.

use chat_protocol::accounts::TicketInfo;
use chat_protocol::{ServerFrame, Ts, account_text};

use super::former_user;
use crate::model::state::{NewLink, Overlay, PasswordNotice, State};
use crate::text::sanitize::sanitize_text;

pub fn show(state: &mut State, answer: impl Into<ServerFrame>) {
    show_with(state, answer, None);
}

/// Shows the answer above a hint at the next command.
pub fn show_with(state: &mut State, answer: impl Into<ServerFrame>, hint: Option<String>) {
    let mut lines = lines(state, answer);
    lines.extend(hint);
    show_lines(state, &lines);
}

/// Returns an answer as lines of text, with times in the user's time zone. The lines are not sanitized.
pub fn lines(state: &State, answer: impl Into<ServerFrame>) -> Vec<String> {
    let answer = answer.into();
    let time = |ts| state.format_time(ts, "%Y-%m-%d %H:%M");
    let mut lines = match &answer {
        ServerFrame::Ticket(_) => {
            account_text::lines_in_team(&answer, state.directory.team.name.as_deref(), time)
        }
        _ => answer.lines(time),
    };
    account_text::mark_external(&mut lines, &answer, |uid| state.directory.is_external(uid));
    lines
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
        ServerFrame::Ok(_) => state.show_flash("done"),
        ServerFrame::Ticket(ticket) => show_ticket(state, &ticket),
        _ => show(state, frame),
    }
}

pub(crate) fn password_replaced(state: &mut State, until: Ts) {
    let is_known = |known: &PasswordNotice| known.until == until;
    if !state
        .account
        .replaced_password
        .as_ref()
        .is_some_and(is_known)
    {
        let is_shown = false;
        state.account.replaced_password = Some(PasswordNotice { until, is_shown });
    }
    show_replaced_password(state);
}

/// Tells the user, only once, that the account's password was reset from another device. The node reports the reset
/// right after sign-in. A note in a room that is not loaded yet would be lost, so the client calls this function again
/// after it has loaded a room.
pub fn show_replaced_password(state: &mut State) {
    let is_loaded = state.room().is_some_and(|room| !room.fresh);
    if let Some(notice) = state.account.replaced_password.as_mut()
        && is_loaded
        && !std::mem::replace(&mut notice.is_shown, true)
    {
        let until = notice.until;
        show(state, ServerFrame::PasswordReplaced { until });
    }
}

/// Shows a code as a note in the current room, and offers its link, if it has one.
fn show_ticket(state: &mut State, ticket: &TicketInfo) {
    let mut lines = lines(state, ServerFrame::Ticket(ticket.clone()));
    lines.extend(former_user::explain(state, ticket));
    let is_looked_up = ticket.ticket.is_none() && ticket.r#for == "invite";
    if let Some(me) = state.me.as_ref().filter(|me| me.member && is_looked_up) {
        let name = &me.name;
        lines = vec![format!(
            "you are signed in as {name}, and need no invitation; /code with it once more creates a second account"
        )];
    }
    offer_link(state, &lines, ticket.url.as_ref());
    show_lines(state, &lines);
}
