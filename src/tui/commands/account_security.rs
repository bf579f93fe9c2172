//! Commands with which members protect their own account: devices, all else that acts as them, and two-factor
//! authentication.

use chat_protocol::accounts::AccountRequest;
use chat_protocol::requests::{ExtensionRequest, FactorAction};

use super::administration::ask;
use super::support::reject;
use crate::dialogs::factor_prompt;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::purposes::Purpose;

pub(super) fn devices(state: &mut State, _: &str) -> Outcome {
    state.account.ways_in.clear();
    if !state.requests.are_sent {
        return ask(state, AccountRequest::Devices);
    }
    state.request(
        Purpose::Devices { so_far: Vec::new() },
        ExtensionRequest::ListDevices { after: None },
    )
}

pub(super) fn sign_out(state: &mut State, arguments: &str) -> Outcome {
    let at = arguments
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let device = at.and_then(|at| state.devices.get(at).cloned());
    let way = at.and_then(|at| {
        state
            .account
            .ways_in
            .get(at.checked_sub(state.devices.len())?)
            .cloned()
    });
    match arguments {
        "all" => state.request(Purpose::SecureAccount, factor_request(None)),
        "others" => ask(
            state,
            AccountRequest::SignOut {
                device: None,
                others: true,
            },
        ),
        _ if device.is_some() => ask(
            state,
            AccountRequest::SignOut {
                device,
                others: false,
            },
        ),
        _ if way.is_some() => state.request(Purpose::Show, ExtensionRequest::EndAccess { id: way }),
        _ => reject(
            "which device? /devices numbers them; /signout others signs out all but this one, and /signout all ends apps and links too",
        ),
    }
}

pub(super) fn second_factor(state: &mut State, arguments: &str) -> Outcome {
    let policy = |required| ExtensionRequest::SecondFactorPolicy {
        required,
        reset: None,
    };
    let request = match arguments {
        "" => factor_request(None),
        "on" => factor_request(Some(FactorAction::Begin)),
        "off" => {
            state.check_online()?;
            factor_prompt::ask_to_turn_off(state, None);
            return Ok(Vec::new());
        }
        "who" => policy(None),
        "required" => policy(Some(true)),
        "optional" => policy(Some(false)),
        _ => {
            return reject(
                "/2fa on, /2fa off; for administrators: /2fa who; for owners: /2fa required, /2fa optional",
            );
        }
    };
    state.request(Purpose::Show, request)
}

fn factor_request(action: Option<FactorAction>) -> ExtensionRequest {
    ExtensionRequest::SecondFactor {
        action,
        setup: None,
        code: None,
        password: None,
    }
}
