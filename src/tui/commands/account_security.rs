//! Commands with which members protect their own account: devices, all else that acts as them, and two-factor
//! authentication.

use chat_protocol::admin::Action;
use chat_protocol::requests::{FactorAction, WayIn, devices_answer};
use chat_protocol::{ClientFrame, request};

use super::administration::ask;
use super::support::reject;
use crate::admin;
use crate::dialogs::{answers, factor_prompt, password_prompt};
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::account::Ending;
use crate::text::sanitize::sanitize_text;

pub(super) fn devices(state: &mut State) -> Outcome {
    state.account.credential_ids.clear();
    state
        .ask_node(request::ListDevices { after: None })
        .then_all_pages(|state, all| {
            let list = devices_answer(all.devices, all.undo_until);
            state.account.devices.clone_from(&list.devices);
            answers::show(state, list);
            state
                .ask_node(request::WaysIn { after: None })
                .then_all_pages(|state, all| show_credentials(state, all.ways))
        })
}

/// Continues the numbers of the devices for all that `/signout` can end.
fn show_credentials(state: &mut State, credentials: Vec<WayIn>) {
    let (numbered, others): (Vec<_>, Vec<_>) = credentials
        .into_iter()
        .partition(|credential| credential.can_end);
    let line = |credential: &WayIn| credential.line(|ts| state.format_time(ts, "%Y-%m-%d %H:%M"));
    let numbers = (state.account.devices.len() + 1..).zip(&numbered);
    let mut lines = Vec::from_iter(
        numbers.map(|(number, credential)| format!("{number}  {}", line(credential))),
    );
    lines.extend(
        others
            .iter()
            .map(|credential| format!("-  {}", line(credential))),
    );
    lines.push(
        "/signout NUMBER revokes one; /signout all revokes everything but this device".to_owned(),
    );
    state.account.credential_ids = numbered
        .into_iter()
        .map(|credential| credential.id)
        .collect();
    answers::show_lines(state, &lines);
}

pub(super) fn sign_out(state: &mut State, arguments: &str) -> Outcome {
    let at = arguments
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let device = at.and_then(|at| state.account.devices.get(at).cloned());
    let credential = at.and_then(|at| {
        state
            .account
            .credential_ids
            .get(at.checked_sub(state.account.devices.len())?)
            .cloned()
    });
    match arguments {
        "all" => {
            if !state.notifications.targets.is_empty() {
                confirm(
                    state,
                    "this also removes your notification devices and addresses. Enter again goes on",
                )?;
            }
            state.ask_node(factor_request(None)).then(|state, status| {
                state.account.has_second_factor = status.on;
                password_prompt::secure_account(state, status.has_password)
            })
        }
        "others" => {
            let mut targets = state.notifications.targets.iter();
            if targets.any(|target| !target.this_device) {
                confirm(
                    state,
                    "this removes the notification devices and addresses that you added on other devices. Enter again does it",
                )?;
            }
            let request = ClientFrame::SignOut {
                device: None,
                others: true,
            };
            ask(state, request)
        }
        _ if let Some(device) = device => {
            if !device.this && !device.targets.is_empty() {
                let targets = sanitize_text(&device.targets.join(" and "), false);
                confirm(
                    state,
                    &format!(
                        "this stops notifications and pages to {targets}. Enter again does it"
                    ),
                )?;
            }
            let request = ClientFrame::SignOut {
                device: Some(device.device),
                others: false,
            };
            ask(state, request)
        }
        _ if credential.is_some() => {
            state
                .ask_node(request::EndAccess { id: credential })
                .then(|state, ended| {
                    state.show_flash("done");
                    answers::show(state, ended);
                })
        }
        _ => reject(
            "which device? /devices numbers them; /signout others signs out all but this one, and /signout all revokes apps and links too",
        ),
    }
}

/// Fails with the question, unless the user has just seen it and pressed Enter again.
fn confirm(state: &mut State, question: &str) -> Result<(), String> {
    let asked = state.intent.to_confirm.replace(question.to_owned());
    if asked.as_deref() == Some(question) {
        Ok(())
    } else {
        Err(question.to_owned())
    }
}

pub(super) fn second_factor(state: &mut State, arguments: &str) -> Outcome {
    match arguments {
        "" => state.ask_node(factor_request(None)).then(answers::show),
        "on" => {
            let asking = state.ask_node(factor_request(Some(FactorAction::Begin)));
            asking.then(|state, status| match status.setup {
                Some(setup) => factor_prompt::set_up(state, setup, status.has_password, None),
                None => answers::show(state, status),
            })
        }
        "off" => {
            state.check_online()?;
            factor_prompt::ask_to_turn_off(state, None);
            Ok(())
        }
        "who" => state
            .ask_node(request::SecondFactorPolicy {
                required: None,
                reset: None,
            })
            .then(answers::show),
        "required" => admin::change(state, Action::RequireTwoFactor { on: true }),
        "optional" => admin::change(state, Action::RequireTwoFactor { on: false }),
        _ => reject(
            "/2fa on, /2fa off; for administrators: /2fa who; for owners: /2fa required, /2fa optional",
        ),
    }
}

fn factor_request(action: Option<FactorAction>) -> request::SecondFactor {
    request::SecondFactor {
        action,
        setup: None,
        code: None,
        password: None,
    }
}

/// Handles `/logout`.
pub(super) fn log_out(state: &mut State) -> Outcome {
    let user = state.author().filter(|_| state.account.can_sign_out);
    let user = user.ok_or("this client cannot sign out now: quit, and run `chat logout`")?;
    let is_guest = state.me.as_ref().is_some_and(|me| !me.member);
    let loss = match state.outbox.entries.len() {
        0 if is_guest => Some("without a password, you cannot sign in again".to_owned()),
        0 => None,
        1 => Some("1 unsent message will be lost".to_owned()),
        count => Some(format!("{count} unsent messages will be lost")),
    };
    if let Some(loss) = loss {
        confirm(state, &format!("{loss}. Enter again signs you out"))?;
    }
    let end = move |state: &mut State, is_revoked| {
        state.account.ending = Ending::SignedOut { user, is_revoked };
        state.effects.push(Effect::Quit);
    };
    // A guest's token cannot be revoked, so there is nothing to advise.
    if is_guest || !state.has_node() {
        end(state, is_guest);
        return Ok(());
    }
    let same = end.clone();
    state
        .ask_node(request::SignOut {
            device: None,
            others: false,
        })
        .on_failure(|state, _| same(state, false))
        .then(|state, _| end(state, true))
}
