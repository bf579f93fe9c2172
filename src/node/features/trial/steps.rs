//! The request `trial`: the steps of the trial's guide.

use chat_protocol::fact::Rank;
use chat_protocol::requests::{PIN, TrialStep, URGENT_SIGN};
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use super::control::{post_in_lobby, trial_control};
use crate::handler::Actor;
use crate::shared::{Shared, own_messages};

const RUNBOOK: &str = "**Runbook: the database is down** (a sample)\n\
    1. Check the replica: `pg_isready -h db2`\n\
    2. Promote it: `pg_ctl promote`\n\
    3. Point the shop at db2.";

const LAST_STEP: &str = "The runbook is pinned. Now **stop everything** with Ctrl+C where you started the chat. \
    Then reload the web app, or start the terminal client again: `/pins` still shows it.";

pub(super) async fn run_step(
    shared: &Shared,
    actor: &Actor,
    asked: request::Trial,
) -> Result<answer::Done, Refusal> {
    let forbidden = |why: &str| Refusal::new(ErrorCode::Forbidden, why);
    let Some(control) = trial_control(shared) else {
        let why = "this works only in a trial: an open chat that `chat up` runs for one machine, without --team";
        return Err(forbidden(why));
    };
    if actor
        .uid()
        .is_some_and(|uid| shared.accounts.read(|accounts| accounts.rank(uid)) < Rank::Owner)
    {
        let why = "only the owner can do this: use the link or the code that the trial printed at its start";
        return Err(forbidden(why));
    }
    match (asked.step, actor.uid()) {
        (TrialStep::Stop, _) => {
            control.request_stop(asked.node.unwrap_or_else(|| shared.config.name.clone()))?
        }
        (TrialStep::Alert, Some(uid)) => page(shared, uid).await?,
        (TrialStep::Alert, None) => {
            return Err(forbidden("sign in as the owner to get the sample alert"));
        }
        (TrialStep::Runbook, _) => {
            let (room, id) = post_in_lobby(shared, RUNBOOK).await?;
            own_messages::react_as_chat(shared, room, id, PIN, true).await?;
            post_in_lobby(shared, LAST_STEP).await?;
        }
    }
    Ok(answer::Done {})
}

async fn page(shared: &Shared, uid: &Uid) -> Result<(), Refusal> {
    let name = shared.named_user(uid).name;
    let text = format!(
        "@{name} **The database is down** (a sample alert). It pages you until you acknowledge it, for example with `/ack`. Next step: `/trial runbook`"
    );
    let (room, id) = post_in_lobby(shared, &text).await?;
    shared
        .paging()
        .page_person(id.clone(), room.clone(), uid.clone())
        .await?;
    own_messages::react_as_chat(shared, room, id, URGENT_SIGN, true).await
}
