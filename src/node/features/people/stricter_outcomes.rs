//! Stores the outcomes that are stricter than the facts say, and tells the owners of those that would surprise them.

use chat_protocol::Refusal;
use chat_protocol::fact::{Change, Rank};

use crate::accounts::facts::StricterCause;
use crate::shared::{Shared, own_messages};

/// Maximum facts that one call stores. The job goes on with the others.
const FACTS_MAX: usize = 50;

/// The outcomes hold on this node already, and the job `standing` tries again. So a failure is only logged.
pub(crate) async fn store_stricter_outcomes(shared: &Shared) {
    if let Err(error) = try_storing_outcomes(shared).await {
        tracing::warn!(%error, "cannot store the end of somebody's access yet");
    }
}

pub(super) fn unstored_outcome(shared: &Shared) -> Option<(StricterCause, Vec<Change>)> {
    let trusted = shared.expiry_time();
    let now = trusted.unwrap_or_else(|| shared.now());
    let secret = &shared.config.secret;
    shared
        .accounts
        .unstored_outcome(now, trusted.is_some(), secret)
}

async fn try_storing_outcomes(shared: &Shared) -> Result<(), Refusal> {
    for _ in 0..FACTS_MAX {
        let revision = shared.accounts.revision();
        let outcome = unstored_outcome(shared);
        let Some((cause, changes)) = outcome.filter(|_| shared.accounts.is_current()) else {
            break;
        };
        if shared
            .decide_unless_changed(revision, cause.reason(), changes)
            .await?
        {
            tell_owners_of(shared, &cause).await?;
        }
    }
    Ok(())
}

async fn tell_owners_of(shared: &Shared, cause: &StricterCause) -> Result<(), Refusal> {
    let text = match cause {
        StricterCause::VoidEntry(uid) => {
            let name = shared.named_user(uid).name;
            format!(
                "`{name}` joined during a network partition, and the invitation has turned out to be invalid. They \
                 are now an external member without public rooms. To let them in, type `/external {name} add ROOM`, \
                 or `/external {name} off` for a full member."
            )
        }
        StricterCause::VoidReset(uid) => {
            let name = shared.named_user(uid).name;
            format!(
                "The account of `{name}` is locked. During a network partition, somebody used it \
                 with a reset link from an administrator who had already lost that role. Type \
                 `/reset {name}`, and give the new link to the real `{name}`."
            )
        }
        StricterCause::OpenedBesideExternal => String::from(
            "The chat is invite-only again, and its invitations are revoked. During a network \
             partition, one side opened it while the other admitted an external member, who \
             could have read everything. `/people` shows who has joined meanwhile.",
        ),
        _ => return Ok(()),
    };
    let owners = shared.accounts.read(|accounts| {
        Vec::from_iter(
            accounts
                .members()
                .filter(|uid| accounts.rank(uid) == Rank::Owner)
                .cloned(),
        )
    });
    for owner in owners {
        own_messages::tell_member(
            shared,
            &owner,
            &format!("stricter {}", shared.now().0),
            &text,
        )
        .await?;
    }
    Ok(())
}
