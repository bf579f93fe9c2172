//! Two-factor authentication: asks for a code at a sign-in, and sets up an authenticator app.

use chat_client::Command;
use chat_protocol::password::Password;
use chat_protocol::requests::{FactorAction, FactorSetup, Hidden};
use chat_protocol::{ErrorCode, UserName, request};

use crate::dialogs::answers;
use crate::input::keys::{Action, ListAction, TextEdit};
use crate::model::event::Effect;
use crate::model::factor_prompt::{FactorPrompt, FactorPurpose};
use crate::model::panel::{Panel, PanelInput};
use crate::model::state::asking::Failure;
use crate::model::state::{ConnectionState, State};

/// Sends a new password and the old one. It is an argument because the prompt for passwords uses this module.
type SendPassword = fn(&mut State, Password, Option<Password>);

/// Maximum characters of the input, which may be a password.
const CHARS_MAX: usize = 200;

const ASK_PASSWORD: &str = "To turn it on, first type your password.";
const ASK_FIRST_CODE: &str = "Then type the code that the app shows.";
const ASK_CODE: &str = "The code from your authenticator app, or a recovery code.";

const NOT_CONNECTED: &str = "Not sent: press Enter again when the connection is back.";

/// Handles `second_factor_needed`. After a wrong code it has no setup, and the earlier one still counts.
pub(crate) fn needed(state: &mut State, setup: Option<FactorSetup>) {
    let exchange = &mut state.account.factor;
    exchange.is_asked = true;
    exchange.setup = setup.or(exchange.setup.take());
}

/// Opens the prompt if the node has refused a password only for want of a code.
pub(crate) fn ask_after_refusal(state: &mut State, message: &str) -> bool {
    let exchange = &mut state.account.factor;
    let is_asked = std::mem::take(&mut exchange.is_asked);
    let Some(purpose) = exchange.attempt.take_if(|_| is_asked) else {
        return false;
    };
    let setup = exchange.setup.take();
    let why = match (std::mem::take(&mut exchange.has_sent_code), &setup) {
        (true, _) => message,
        (false, Some(_)) => ASK_FIRST_CODE,
        (false, None) => ASK_CODE,
    };
    open(state, purpose, setup, why);
    true
}

/// Remembers a request with a password, which the client repeats if it needs a code.
pub(crate) fn remember(state: &mut State, attempt: FactorPurpose) {
    state.account.factor = Default::default();
    state.account.factor.attempt = Some(attempt);
}

/// Shows a new setup, or the same one again with the reason why the node has refused it.
pub(crate) fn set_up(
    state: &mut State,
    setup: FactorSetup,
    has_password: bool,
    problem: Option<&str>,
) {
    let (purpose, ask) = if has_password {
        (FactorPurpose::Password, ASK_PASSWORD)
    } else {
        (FactorPurpose::TurnOn(None), ASK_FIRST_CODE)
    };
    let why = problem.map_or(ask.to_owned(), |problem| format!("{problem}. {ask}"));
    open(state, purpose, Some(setup), &why);
}

/// Shows the same setup again, also after a lost answer, because the user has scanned its key and saved its codes.
fn setup_failed(
    state: &mut State,
    setup: FactorSetup,
    password: Option<Password>,
    Failure { code, why, .. }: Failure,
) {
    match code {
        Some(ErrorCode::BadPassword) => set_up(state, setup, password.is_some(), Some(&why)),
        Some(_) | None => open(state, FactorPurpose::TurnOn(password), Some(setup), &why),
    }
}

/// Asks for the code, or for another one with the reason why the node has refused the last.
pub(crate) fn ask_to_turn_off(state: &mut State, problem: Option<&str>) {
    open(
        state,
        FactorPurpose::TurnOff,
        None,
        problem.unwrap_or(ASK_CODE),
    );
}

fn open(state: &mut State, purpose: FactorPurpose, setup: Option<FactorSetup>, why: &str) {
    state.panel = Some(Panel::SecondFactor(Box::new(FactorPrompt {
        purpose,
        setup,
        why: why.to_owned(),
        typed: String::new(),
    })));
}

pub(crate) fn handle(state: &mut State, input: PanelInput<'_>, send_password: SendPassword) {
    let Some(Panel::SecondFactor(prompt)) = &mut state.panel else {
        return;
    };
    let mut insert = |text: &str| {
        let room = CHARS_MAX.saturating_sub(prompt.typed.chars().count());
        prompt
            .typed
            .extend(text.lines().next().unwrap_or_default().chars().take(room));
    };
    match input {
        PanelInput::Paste(text) => insert(text),
        PanelInput::Key(key) => match state.keys.action(key) {
            Some(Action::Send) => submit(state, send_password),
            _ if state.keys.choice(key) == Some(ListAction::Take) => submit(state, send_password),
            Some(Action::Cancel | Action::Interrupt) => cancel(state),
            Some(Action::Quit) => state.effects.push(Effect::Quit),
            Some(Action::Redraw) => state.effects.push(Effect::Redraw),
            Some(Action::Edit(TextEdit::Backspace)) => drop(prompt.typed.pop()),
            Some(Action::Edit(TextEdit::DeleteWordBack | TextEdit::KillToStart)) => {
                prompt.typed.clear()
            }
            Some(_) => {}
            None => insert(&String::from_iter(crate::input::keys::typed(key))),
        },
        PanelInput::Wheel(_) | PanelInput::Click(_) => {}
    }
}

fn cancel(state: &mut State) {
    state.panel = None;
    if !return_to_session(state) && state.connection.status == ConnectionState::NeedsName {
        let name = state.me.as_ref().map(|me| me.name.clone());
        let name = name.or(state.sign_in.refused_name.as_ref().map(ToString::to_string));
        state.ask_name(
            &name.unwrap_or_default(),
            "Another name, or a code: /code CODE",
        );
    }
}

/// Opens the session again that a failed sign-in has ended. Returns false if there is none.
pub(super) fn return_to_session(state: &mut State) -> bool {
    let has_left = std::mem::take(&mut state.sign_in.has_left_session);
    let me = state.me.as_ref().filter(|_| has_left);
    let Some(name) = me.and_then(|me| UserName::parse(&me.name).ok()) else {
        return false;
    };
    state.tell_client([Command::Name(name)]);
    true
}

/// Fails if a prompt has to stay open with its input, because nothing can be sent now. A refused sign-in has no
/// connection either, but the next attempt opens one.
pub(super) fn check_connected(state: &State) -> Result<(), &'static str> {
    let is_signing_in = state.connection.status == ConnectionState::NeedsName;
    if state.has_node() || is_signing_in {
        Ok(())
    } else {
        Err(NOT_CONNECTED)
    }
}

fn submit(state: &mut State, send_password: SendPassword) {
    if let (Err(why), Some(Panel::SecondFactor(prompt))) =
        (check_connected(state), &mut state.panel)
    {
        why.clone_into(&mut prompt.why);
        return;
    }
    let has_input = |panel: &mut Panel| matches!(panel, Panel::SecondFactor(prompt) if !prompt.typed.is_empty());
    let Some(Panel::SecondFactor(prompt)) = state.panel.take_if(has_input) else {
        return;
    };
    let FactorPrompt {
        purpose,
        setup,
        typed,
        ..
    } = *prompt;
    let code = Hidden(typed);
    let id = setup.as_ref().map(|setup| setup.id.clone());
    let sent = match (purpose, setup) {
        (FactorPurpose::Password, setup) => {
            open(
                state,
                FactorPurpose::TurnOn(Password::parse(&code.0).ok()),
                setup,
                ASK_FIRST_CODE,
            );
            Ok(())
        }
        (FactorPurpose::TurnOn(password), Some(setup)) => {
            let request = request::SecondFactor {
                action: Some(FactorAction::On),
                setup: id,
                code: Some(code),
                password: password
                    .as_ref()
                    .map(|password| Hidden(password.as_str().to_owned())),
            };
            state
                .ask_node(request)
                .on_failure(|state, failure| setup_failed(state, setup, password, failure))
                .then(answers::show)
        }
        (FactorPurpose::TurnOn(_) | FactorPurpose::TurnOff, _) => {
            let request = request::SecondFactor {
                action: Some(FactorAction::Off),
                setup: None,
                code: Some(code),
                password: None,
            };
            // The prompt opens again, so that the next code does not go to the room.
            let asking = state
                .ask_node(request)
                .on_failure(|state, failure| ask_to_turn_off(state, Some(&failure.why)));
            asking.then(answers::show)
        }
        (attempt, setup) => {
            state.tell_client([Command::OneTimeCode { code, setup: id }]);
            match attempt.clone() {
                FactorPurpose::SignIn(command) => state.tell_client([*command]),
                FactorPurpose::LostPassword(new) => send_password(state, new, None),
                FactorPurpose::Password | FactorPurpose::TurnOn(_) | FactorPurpose::TurnOff => {}
            }
            remember(state, attempt);
            state.account.factor.setup = setup;
            state.account.factor.has_sent_code = true;
            Ok(())
        }
    };
    if let Err(problem) = sent {
        state.flash_error(problem);
    }
}
