//! `/trial`: the guide of a chat that `chat up` runs for one machine.

use chat_protocol::fact::Rank;
use chat_protocol::requests::TrialStep;
use chat_protocol::{FIRST_ROOM, request};

use super::support::reject;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::reading::{navigation, reader};

const STEPS: &str = "Three steps, in two minutes:
/trial stop     stop your node for 30 s, and keep writing
/trial alert    get a sample alert, and acknowledge it
/trial runbook  pin a runbook, and read it offline";

const NEEDS_OWNER: &str =
    "First become the owner: type /code and the code that the chat printed at its start.";

pub(super) fn run(state: &mut State, arguments: &str) -> Outcome {
    let step = match arguments {
        "" => return show_steps(state),
        "stop" => TrialStep::Stop,
        "alert" => TrialStep::Alert,
        "runbook" => TrialStep::Runbook,
        _ => return reject("use /trial stop, /trial alert or /trial runbook"),
    };
    state
        .ask_node(request::Trial { step, node: None })
        .then(|_, _| ())?;
    // The chat describes each step in the lobby.
    let lobby = state
        .index_of(FIRST_ROOM)
        .filter(|_| state.directory.team.trial.is_some());
    if let Some(at) = lobby {
        navigation::show_room(state, at);
    }
    Ok(())
}

fn show_steps(state: &mut State) -> Outcome {
    state.check_online()?;
    if state.directory.team.trial.is_none() {
        return reject("this chat is not a trial: chat up starts one on your machine");
    }
    let text = match state.rank {
        Rank::Owner => STEPS.to_owned(),
        _ => format!("{STEPS}\n{NEEDS_OWNER}"),
    };
    let room = state.room().map(|room| room.name.clone());
    state.add_note(&room.unwrap_or_default(), text);
    reader::to_newest(state);
    Ok(())
}
