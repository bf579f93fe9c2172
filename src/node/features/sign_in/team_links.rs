//! The request `team_invitation`, and the link that makes its first user the owner.

use chat_protocol::accounts::{TicketCode, TicketInfo};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{Author, Change, Rank, TicketId, TicketPurpose};
use chat_protocol::limits::INVITATION_USES_MAX;
use chat_protocol::requests::{InvitationAction, TeamInvitation};
use chat_protocol::time::DAY;
use chat_protocol::{Refusal, Ts, answer, request};

use super::tickets::{CLICKED_CHARS, describe_ticket};
use crate::accounts::facts::Accounts;
use crate::features::trial;
use crate::handler::{Actor, forbidden, hash, hash_of, random_code, wait_for_confirmations};
use crate::shared::Shared;

/// Days for which the invitation for the whole team is valid.
pub(super) const TEAM_INVITATION_DAYS: u32 = 30;

pub(super) async fn invitation(
    shared: &Shared,
    actor: &Actor,
    request::TeamInvitation { action }: request::TeamInvitation,
) -> Result<answer::TeamInvitation, Refusal> {
    actor.require(Rank::Administrator, "invite people")?;
    let alone = shared.exclusive_change.lock().await;
    let (revokes, creates) = match action {
        None => (false, false),
        Some(InvitationAction::Create) => (false, valid_invitations(shared).is_empty()),
        Some(InvitationAction::Replace) => (true, true),
        Some(InvitationAction::Revoke) => (true, false),
    };
    let mut changes = Vec::new();
    if revokes {
        let valid = valid_invitations(shared).into_iter();
        changes.extend(valid.map(|(id, ..)| Change::TicketRevoked { id }));
    }
    if creates {
        let salt = random_code(CLICKED_CHARS)?.as_str().to_owned();
        let id = TicketId(hash_of(shared, &code_of(&shared.config.secret, &salt)));
        changes.push(Change::Ticket {
            id: id.clone(),
            purpose: TicketPurpose::Invite { rooms: Vec::new() },
            expires: shared.now() + TEAM_INVITATION_DAYS * DAY,
            uses: INVITATION_USES_MAX,
        });
        changes.push(Change::TeamInvitation { id, salt });
    }
    if !changes.is_empty() {
        shared.decide(actor.author(), "", changes).await?;
    }
    let newest = valid_invitations(shared).pop();
    drop(alone);
    if revokes {
        wait_for_confirmations(shared).await;
    }
    let shown = newest.map(|(_, code, expires)| TeamInvitation {
        ticket: Some(code.as_str().to_owned()),
        url: shared.public_url().map(|url| url.link_to(&code)),
        expires: Some(expires),
    });
    Ok(shown.unwrap_or_default())
}

/// There are several only if nodes have made one without knowing of each other.
pub(super) fn valid_invitations(shared: &Shared) -> Vec<(TicketId, TicketCode, Ts)> {
    let secret = &shared.config.secret;
    let now = shared.now();
    shared.accounts.read(|accounts| {
        let valid = accounts.team.invitations.iter().filter_map(|(id, salt)| {
            let expires = accounts.ticket(id, now)?.expires;
            let mut secrets = std::iter::once(secret).chain(secret.former());
            let secret = secrets.find(|secret| hash(secret, &code_of(secret, salt)) == id.0)?;
            Some((id.clone(), code_of(secret, salt), expires))
        });
        valid.collect()
    })
}

/// The code follows from the secret, so that every node can show it again, and no log or backup contains it.
fn code_of(secret: &Secret, salt: &str) -> TicketCode {
    let input = format!("team invitation {salt}");
    let random = blake3::keyed_hash(&secret.ticket_key(), input.as_bytes());
    TicketCode::from_random(&random.as_bytes()[..CLICKED_CHARS])
}

/// Makes a ticket whose first user becomes the owner. Only for somebody at a shell on the node's machine.
///
/// # Errors
/// `forbidden`, if the chat has an owner; `unavailable`.
pub async fn owner_link(shared: &Shared) -> Result<TicketInfo, Refusal> {
    let _alone = shared.exclusive_change.lock().await;
    if shared.accounts.read(Accounts::has_owner) {
        let message = "this chat has an owner: `chat user role NAME owner` appoints another one, and `chat user \
                       reset-password NAME` lets one choose a new password";
        return Err(forbidden(message.to_owned()));
    }
    let code = random_code(CLICKED_CHARS)?;
    let expires = shared.now() + DAY;
    let id = TicketId::of_owner_link(&hash_of(shared, &code));
    let purpose = TicketPurpose::Invite { rooms: Vec::new() };
    let info = TicketInfo {
        ticket: Some(code.as_str().to_owned()),
        url: shared.public_url().map(|url| url.link_to(&code)),
        ..describe_ticket(shared, &id, &purpose, None, expires)
    };
    let change = Change::Ticket {
        id,
        purpose,
        expires,
        uses: 1,
    };
    let trial = trial::trial_control(shared).map(|_| Change::TrialStarted {});
    shared
        .decide(
            Author::Machine,
            "",
            [change].into_iter().chain(trial).collect(),
        )
        .await?;
    Ok(info)
}
