//! The prompt for a password: to sign in as a member, or to choose a new password. The screen shows a dot for each
//! character. The client does not write the text into the input history, a draft or a file.

use chat_client::Command;
use chat_protocol::accounts::TicketCode;
use chat_protocol::error::ErrorCode;
use chat_protocol::password::{PASSWORD_CHARS_MIN, Password};
use chat_protocol::server::{ErrorFrame, Session};
use chat_protocol::{UserName, request};

use super::factor_prompt;
use crate::dialogs::answers;
use crate::input::keys::{Action, TextEdit};
use crate::model::event::Effect;
use crate::model::factor_prompt::FactorPurpose;
use crate::model::outcome::Outcome;
use crate::model::password_prompt::{PasswordPrompt, PasswordPurpose};
use crate::model::state::asking::Failure;
use crate::model::state::{ConnectionState, Overlay, State};
use crate::people::team;
use crate::text::sanitize::sanitize_text;
use crate::unread::counts;

const NOT_SECURE: &str = "others could read a password on the way to this node; \
    choose it on the node's own machine or in the web app over https; in a VPN, set CHAT_ENCRYPTED_NETWORK";

/// Asks for a password after a node has refused a user name. Returns false if no password can resolve the refusal; the
/// caller must then ask for another name.
pub fn ask_after_refusal(state: &mut State, name: &UserName, error: &ErrorFrame) -> bool {
    let suggested = error.suggestion.as_deref().map(UserName::parse);
    let free = suggested.and_then(Result::ok);
    if error.code == ErrorCode::BadToken {
        state.sign_in.ticket = None;
    }
    if factor_prompt::ask_after_refusal(state, &error.message) {
        return true;
    }
    // A member who has opened an invitation signs in, and keeps the invitation only for another name.
    let attempt = state.account.factor.attempt.take();
    let signs_in = match attempt {
        Some(FactorPurpose::SignIn(command)) if matches!(*command, Command::SignIn { .. }) => true,
        _ => error.member,
    };
    let ticket = state.sign_in.ticket.clone().filter(|_| !signs_in);
    let purpose = match (&ticket, error.code) {
        (Some(ticket), ErrorCode::BadPassword) => PasswordPurpose::Ticket {
            ticket: ticket.clone(),
            name: name.clone(),
        },
        (None, ErrorCode::BadPassword) => PasswordPurpose::SignIn {
            free: free.unwrap_or_else(|| name.clone()),
            name: name.clone(),
        },
        (None, _) if error.member => PasswordPurpose::SignIn {
            free: free.unwrap_or_else(|| name.numbered(2)),
            name: name.clone(),
        },
        _ => return false,
    };
    if !state.connection.is_secure {
        let free = match &purpose {
            PasswordPurpose::SignIn { free, .. } => free.clone(),
            _ => name.clone(),
        };
        state.ask_name(free.as_str(), format!("{}: {NOT_SECURE}", error.message));
        return true;
    }
    // If the user was signed out from another device, the prompt may interrupt the typing of a message. In that case
    // the prompt ignores characters until Enter.
    let is_ready = !state.me.as_ref().is_some_and(|me| match error.code {
        ErrorCode::BadToken => true,
        // The client was disconnected at that moment. It has dropped its rejected token, and tried the name alone.
        ErrorCode::NameTaken => me.member && me.name == name.as_str(),
        _ => false,
    });
    let why = match error.code {
        ErrorCode::NameTaken if !is_ready => {
            "you were signed out on this device. Press Enter, and type your password.".to_owned()
        }
        _ if !is_ready => format!("{}. Press Enter, and type your password.", error.message),
        ErrorCode::NameTaken => {
            format!("{name} belongs to somebody with a password. If that is you, sign in.")
        }
        _ if state.sign_in.has_left_session => {
            format!(
                "{}. Type the password of {name}, or /code CODE. Ctrl+C returns to your own account.",
                error.message
            )
        }
        _ if ticket.is_none() => {
            format!(
                "{}. Type the password of {name}, or /code CODE. Ctrl+C changes the name.",
                error.message
            )
        }
        _ => format!("{}. Ctrl+C changes the name.", error.message),
    };
    let mut prompt = PasswordPrompt::new(purpose, why);
    prompt.is_ready = is_ready;
    state.overlay = Overlay::Password(prompt);
    true
}

/// Keeps the prompts for a name or a password open when a session begins, unless it makes them pointless. Then a notice
/// takes their place and the further keys, so that the rest of a password does not reach the room.
///
/// Call this while the state still has the previous user.
pub(crate) fn session_opened(state: &mut State, session: &Session) {
    let is_same_account = state.is_me(&session.uid) && state.offline.other_server.is_none();
    let is_pointless = match &state.overlay {
        Overlay::Name { .. } => true,
        Overlay::Password(prompt) => match &prompt.purpose {
            PasswordPurpose::SignIn { name, .. } => {
                !is_same_account || name.as_str() == session.user
            }
            PasswordPurpose::Ticket { .. } => true,
            PasswordPurpose::Current | PasswordPurpose::New { .. } => !is_same_account,
        },
        _ => false,
    };
    if is_pointless {
        let user = sanitize_text(&session.user, false);
        state.overlay = Overlay::LostRoom {
            text: format!("You are signed in as {user} now, so the prompt has closed."),
            typed: false,
        };
    }
}

/// Asks for the password of this account. Whatever the answer, the present user keeps their name.
pub(crate) fn ask_to_sign_in(state: &mut State, name: UserName) -> Result<(), String> {
    if !state.connection.is_secure {
        return Err(
            "others could read a password on the way to this node; sign in with a code: /code CODE; in a VPN, set CHAT_ENCRYPTED_NETWORK"
                .to_owned(),
        );
    }
    state.sign_in.ticket = None;
    let why = format!("The password of {name}. A code works too: /code CODE");
    let free = name.clone();
    state.overlay = Overlay::Password(PasswordPrompt::new(
        PasswordPurpose::SignIn { name, free },
        why,
    ));
    Ok(())
}

/// Makes the present user the owner. A guest chooses a password first.
pub(crate) fn use_owner_code(state: &mut State, code: TicketCode) -> Outcome {
    if state.me.as_ref().is_some_and(|me| me.member) {
        return team::become_owner(state, code);
    }
    // An invite-only chat has no guests. This session only shows the statistics of a node on this machine.
    if let Some(me) = state.me.as_ref().filter(|_| !state.shell.is_chat_open) {
        let name = UserName::parse(&me.name).map_err(|refusal| refusal.message)?;
        use_code(state, code.as_str(), name);
        return Ok(());
    }
    ask_for_new(state)?;
    state.account.owner_code = Some(code);
    if let Overlay::Password(prompt) = &mut state.overlay {
        prompt.why = format!(
            "Choose a password to become the owner. It has {PASSWORD_CHARS_MIN} characters at least; Tab shows them."
        );
    }
    Ok(())
}

/// Handles `/signout all`: ends everything but this device, after a new password if the member has one.
pub(crate) fn secure_account(state: &mut State, has_password: bool) {
    if !has_password {
        return end_access(state);
    }
    match ask_for_new(state) {
        Ok(()) => state.account.is_securing_account = true,
        Err(why) => state.flash_error(why),
    }
    if let Overlay::Password(prompt) = &mut state.overlay {
        prompt.why = format!(
            "This signs out your other devices, revokes your apps, webhooks and links, and sets a new password. {}",
            prompt.why
        );
    }
}

fn end_access(state: &mut State) {
    let asking = state.ask_node(request::EndAccess { id: None });
    let sent = asking.then(|state, ended| {
        state.show_flash("done");
        answers::show(state, ended);
        if let Some(me) = &state.me
            && state.account.has_second_factor
        {
            let text = format!(
                "two-factor authentication stays on; if it is not yours, the operator removes it \
                 with: chat user reset-2fa {}",
                me.name
            );
            answers::show_lines(state, &[text]);
        }
    });
    if let Err(why) = sent {
        state.flash_error(why);
    }
}

/// Returns the code in a line like `/code K7QF2M4Z`, or in a link with a code. The user can type such a line into the
/// name prompt or the sign-in password prompt.
pub fn typed_code(line: &str) -> Option<&str> {
    let line = line.trim();
    if line.contains("#code=") {
        return Some(line);
    }
    let (command, code) = line.split_once(char::is_whitespace)?;
    (command == "/code").then_some(code.trim())
}

/// Signs in with this code. With a code from another device, the user signs in as the user of that device. An
/// invitation code creates a new user called `name`.
pub fn use_code(state: &mut State, code: &str, name: UserName) {
    match TicketCode::parse(code) {
        Ok(ticket) => {
            state.overlay = Overlay::None;
            state.sign_in.ticket = Some(ticket.clone());
            state.tell_client([Command::UseTicket {
                ticket,
                name,
                password: None,
            }]);
        }
        Err(refusal) => match &mut state.overlay {
            Overlay::Password(prompt) => prompt.why = refusal.message,
            Overlay::Name { why, .. } => *why = refusal.message,
            _ => {}
        },
    }
}

/// Uses a one-time code that was passed to the program at startup. If this device is already signed in, the user must
/// confirm first, as with `/code CODE`.
pub fn use_code_at_start(state: &mut State, ticket: TicketCode, name: UserName) {
    if state.sign_in.is_new_device {
        use_code(state, ticket.as_str(), name);
        return;
    }
    state.sign_in.code_at_start = Some(ticket);
}

/// Asks the user for a new password. A user who already has a password must type the current one first.
///
/// # Errors
/// The reason why the user cannot choose a password now.
pub fn ask_for_new(state: &mut State) -> Result<(), String> {
    state.account.is_securing_account = false;
    state.account.owner_code = None;
    state.check_online()?;
    if !state.connection.is_secure {
        return Err(NOT_SECURE.to_owned());
    }
    let is_member = state.me.as_ref().is_some_and(|me| me.member);
    state.overlay = Overlay::Password(if is_member {
        PasswordPrompt::new(
            PasswordPurpose::Current,
            "Your current password, to change it. If you have lost it, press Enter.",
        )
    } else {
        PasswordPrompt::new(
            PasswordPurpose::New { old: None },
            format!(
                "With a password, your name stays yours, and you can sign in on other devices. Those that are signed in \
                 already will ask for it. It has {PASSWORD_CHARS_MIN} characters at least; Tab shows them."
            ),
        )
    });
    Ok(())
}

/// Handles a key in the prompt. `is_taken` is true for a key that is bound to `ListAction::Take`, such as Enter; that
/// key submits the password.
pub fn press(state: &mut State, action: Option<Action>, typed: Option<char>, is_taken: bool) {
    let Overlay::Password(prompt) = &mut state.overlay else {
        return;
    };
    match (action, typed) {
        _ if !prompt.is_ready && (is_taken || action == Some(Action::Send)) => {
            prompt.is_ready = true;
        }
        (None, Some(_)) if !prompt.is_ready => {}
        (Some(Action::Send), _) => submit(state),
        _ if is_taken => submit(state),
        (Some(Action::Cancel), _) => cancel(state),
        (Some(Action::Interrupt), _) if prompt.typed.is_empty() => cancel(state),
        (Some(Action::Interrupt), _) => prompt.clear(),
        (Some(Action::Quit), _) => state.effects.push(Effect::Quit),
        (Some(Action::Complete), _) => prompt.is_readable = !prompt.is_readable,
        (Some(Action::Edit(TextEdit::Backspace)), _) => prompt.backspace(),
        (Some(Action::Edit(TextEdit::DeleteWordBack | TextEdit::KillToStart)), _) => prompt.clear(),
        (Some(_), _) => {}
        (None, Some(c)) => prompt.insert(c.encode_utf8(&mut [0; 4])),
        (None, None) => {}
    }
}

/// Closes the prompt. If the user cancels a sign-in and has no other session to return to, opens the name prompt.
fn cancel(state: &mut State) {
    let overlay = std::mem::take(&mut state.overlay);
    if let Overlay::Password(prompt) = overlay
        && let PasswordPurpose::SignIn { name, .. } | PasswordPurpose::Ticket { name, .. } =
            &prompt.purpose
    {
        // Somebody who has been signed in can go back to that user, and gives up the code.
        if state.me.is_some() {
            state.sign_in.ticket = None;
        }
        let present = state.me.as_ref().map(|me| UserName::parse(&me.name));
        let present = present.and_then(Result::ok);
        let present = present.filter(|present| present != name);
        let has_session = state.connection.status != ConnectionState::NeedsName;
        if factor_prompt::return_to_session(state) || (present.is_some() && has_session) {
            return;
        }
        let name = match &prompt.purpose {
            _ if let Some(present) = &present => present,
            PasswordPurpose::SignIn { free, .. } => free,
            _ => name,
        };
        let why = "Another name, or a code: /code CODE";
        state.ask_name(name.as_str(), why);
    }
}

fn submit(state: &mut State) {
    // The prompt may have outlasted the connection that was secure.
    let obstacle = match factor_prompt::check_connected(state) {
        Ok(()) if !state.connection.is_secure => Some(NOT_SECURE),
        outcome => outcome.err(),
    };
    let Overlay::Password(prompt) = &mut state.overlay else {
        return;
    };
    if prompt.typed.is_empty() {
        if prompt.purpose == PasswordPurpose::Current {
            let why = "The new password. Your other devices stay signed in.";
            *prompt = PasswordPrompt::new(PasswordPurpose::New { old: None }, why);
        }
        return;
    }
    if let Some(why) = obstacle {
        why.clone_into(&mut prompt.why);
        return;
    }
    let typed = std::mem::take(&mut prompt.typed);
    if let (Some(code), PasswordPurpose::SignIn { name, .. }) =
        (typed_code(&typed), &prompt.purpose)
    {
        let name = name.clone();
        use_code(state, code, name);
        return;
    }
    let password = match Password::parse(&typed) {
        Ok(password) => password,
        Err(refusal) => {
            prompt.why = refusal.message;
            return;
        }
    };
    if !is_confirmed(prompt, &password) {
        return;
    }
    match &prompt.purpose {
        PasswordPurpose::SignIn { name, .. } => {
            let name = name.clone();
            sign_in(state, Command::SignIn { name, password });
        }
        PasswordPurpose::Ticket { ticket, name } => {
            let ticket = ticket.clone();
            let name = name.clone();
            let password = Some(password);
            sign_in(
                state,
                Command::UseTicket {
                    ticket,
                    name,
                    password,
                },
            );
        }
        PasswordPurpose::Current => {
            let old = Some(password);
            let why = "The new password. It signs out your other devices, removes your notification devices, and revokes your invitations.";
            *prompt = PasswordPrompt::new(PasswordPurpose::New { old }, why);
        }
        PasswordPurpose::New { old } => {
            let new = password;
            let old = old.clone();
            state.overlay = Overlay::None;
            state.sign_in.chosen_password = Some(new.clone());
            factor_prompt::remember(state, FactorPurpose::LostPassword(new.clone()));
            send_new(state, new, old);
        }
    }
}

pub(crate) fn send_new(state: &mut State, new: Password, old: Option<Password>) {
    let asking = state.ask_node(request::Password { new, old });
    let sent = asking
        .on_failure(failed)
        .then(|state, session| stored(state, &session));
    state.flash_if_failed(sent);
}

pub(crate) fn failed(state: &mut State, failure: Failure) {
    match failure.error {
        Some(error) => refused(state, &error),
        None => state.flash_news(failure.why),
    }
}

/// A new password is typed twice, because a typo in it would lock the user out.
fn is_confirmed(prompt: &mut PasswordPrompt, password: &Password) -> bool {
    if matches!(
        prompt.purpose,
        PasswordPurpose::SignIn { .. } | PasswordPurpose::Current
    ) {
        return true;
    }
    let why = match prompt.first.take() {
        Some(first) if first == *password => return true,
        Some(_) => "The passwords do not match. Try again; Tab shows it.",
        None => {
            prompt.first = Some(password.clone());
            "Type it once more, to rule out a typo."
        }
    };
    why.clone_into(&mut prompt.why);
    false
}

fn sign_in(state: &mut State, command: Command) {
    state.sign_in.has_left_session |= state.is_online();
    state.overlay = Overlay::None;
    factor_prompt::remember(state, FactorPurpose::SignIn(Box::new(command.clone())));
    state.tell_client([command]);
}

/// Handles the node's confirmation that it has stored the new password.
pub fn stored(state: &mut State, session: &Session) {
    if let Some(me) = &mut state.me {
        me.member = !session.guest;
    }
    state.show_flash(format!(
        "{} is yours now: sign in with this password on your other devices",
        session.user
    ));
    state.account.factor = Default::default();
    if std::mem::take(&mut state.account.is_securing_account) {
        end_access(state);
    }
    team::keep_full_name(state);
    if let Some(code) = state.account.owner_code.take()
        && let Err(why) = team::become_owner(state, code)
    {
        state.flash_error(why);
    }
    counts::session_started(state);
}

/// Asks for a new password again, because the node has refused the one that the user has just chosen.
pub fn refused(state: &mut State, error: &ErrorFrame) {
    if factor_prompt::ask_after_refusal(state, &error.message) {
        return;
    }
    let is_securing_account = state.account.is_securing_account;
    let owner_code = state.account.owner_code.take();
    match ask_for_new(state) {
        Ok(()) => {
            state.account.is_securing_account = is_securing_account;
            state.account.owner_code = owner_code;
            if let Overlay::Password(prompt) = &mut state.overlay {
                prompt.why.clone_from(&error.message);
                if prompt.purpose == PasswordPurpose::Current {
                    prompt.why += ". Begin again with your current password.";
                }
            }
        }
        Err(why) => state.flash_error(why),
    }
}
