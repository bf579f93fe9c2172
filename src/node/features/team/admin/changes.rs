//! Changes the team's settings.

use chat_protocol::accounts::{Access, UserRef};
use chat_protocol::fact::{Change, Rank};
use chat_protocol::{FIRST_ROOM, Refusal, counted, request};

use crate::features::team::{access_request, requests};
use crate::features::{people, sign_in};
use crate::handler::admin::{
    Admin, Attempt, Outcome, invalid, line_with, parse_rooms, report, unchanged, unconfirmed_line,
};
use crate::handler::wait_for_confirmations;

/// The question names this many guests who have to leave.
const GUESTS_NAMED_MAX: usize = 20;

pub(crate) async fn set_name(attempt: &Attempt<'_>, name: String) -> Outcome {
    let change = request::SetTeam {
        name: Some(name),
        rooms: None,
        welcomed: None,
    };
    let team = requests::set(attempt.admin.shared, attempt.admin.actor, change).await?;
    Ok(report(
        team.name
            .map_or("The team has no name.".to_owned(), |name| {
                format!("The team is named {name}.")
            }),
    ))
}

pub(crate) async fn set_rooms(attempt: &Attempt<'_>, rooms: &[String]) -> Outcome {
    let shared = attempt.admin.shared;
    let rooms = parse_rooms(rooms)?;
    let mut missing = Vec::new();
    for room in requests::open_rooms(shared, rooms.clone())? {
        if !shared.room_exists(&room).await.map_err(Refusal::from)? {
            missing.push(room.to_string());
        }
    }
    // A script cannot answer a question, so a command learns of new rooms from its report.
    if !missing.is_empty() && attempt.form.is_some() {
        let effects = line_with("These rooms do not exist, and will be created", &missing);
        attempt.confirm("Create rooms", effects.trim_start())?;
    }
    let change = request::SetTeam {
        name: None,
        rooms: Some(rooms),
        welcomed: None,
    };
    let mut rooms = requests::set(attempt.admin.shared, attempt.admin.actor, change)
        .await?
        .rooms;
    rooms.push(FIRST_ROOM.to_owned());
    Ok(report(format!(
        "New members join {}.{}",
        rooms.join(", "),
        line_with("These rooms are new", &missing)
    )))
}

pub(crate) async fn open(attempt: &Attempt<'_>) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "open the chat")?;
    // An owner can also decide that a chat stays open.
    if shared
        .accounts
        .read(|accounts| accounts.access().is_open() && accounts.team.is_access_decided)
    {
        return Ok(unchanged("the chat is open already"));
    }
    people::check_no_externals(shared, actor)?;
    attempt.confirm_severe("Open the chat", "Everybody who can reach the chat will get in without an invitation, and can read all public rooms with their whole history.")?;
    access_request::set_access(shared, actor, Access::Open, &[]).await?;
    Ok(report("The chat is open to everybody."))
}

/// The name of a guest who is offline leads nowhere, but the form offers it. Namesakes are written `name=id`.
pub(crate) fn guest_ids(admin: &Admin<'_>, names: &[String]) -> Result<Vec<String>, Refusal> {
    let guests = people::guests(admin.shared);
    let id_of = |typed: &String| match Vec::from_iter(
        guests.iter().filter(|guest| guest.name == *typed),
    )[..]
    {
        [] => admin
            .find_user(&typed[typed.find('=').unwrap_or(0)..])
            .map(|user| user.0),
        [guest] => Ok(guest.uid.clone()),
        ref several => {
            let described = several.iter().map(|guest| {
                format!(
                    "{typed}={} (last seen {})",
                    guest.uid,
                    admin.format_time(guest.seen)
                )
            });
            Err(invalid(format!(
                "several guests have that name; choose {}",
                Vec::from_iter(described).join(" or ")
            )))
        }
    };
    names
        .iter()
        .map(|typed| Ok(format!("={}", id_of(typed)?)))
        .collect()
}

pub(crate) async fn make_invite_only(attempt: &Attempt<'_>, keep: &[String]) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "make the chat invite-only")?;
    let guests = people::guests(shared);
    let found = keep.iter().map(|id| {
        attempt
            .admin
            .find_user(id)
            .map(|(uid, name)| (uid, name.to_string()))
    });
    let (kept, names): (Vec<_>, Vec<_>) = found.collect::<Result<_, _>>()?;
    if access_request::is_closed_with(shared, &kept) {
        return Ok(unchanged("the chat is invite-only already"));
    }
    let is_open = shared.accounts.read(|accounts| accounts.access().is_open());
    let mut leaving = Vec::from_iter(
        guests
            .iter()
            .filter(|guest| is_open && !kept.contains(&guest.uid))
            .map(|guest| guest.name.clone()),
    );
    let count = counted(leaving.len(), "guest");
    leaving.truncate(GUESTS_NAMED_MAX);
    attempt.confirm("Make invite-only", &format!(
        "People will need a password or an invitation. All current invitations will be revoked.{}{}",
        line_with(&format!("{count} will be signed out"), &leaving), line_with("These guests may stay", &names)))?;
    access_request::set_access(
        shared,
        actor,
        Access::Closed,
        &Vec::from_iter(kept.into_iter().map(UserRef::Uid)),
    )
    .await?;
    let mut report = report(format!(
        "The chat is invite-only.{}",
        unconfirmed_line(&wait_for_confirmations(shared).await)
    ));
    if !leaving.is_empty() {
        report.lines.push(
            "To let a guest back in with their conversations, reset their password.".to_owned(),
        );
    }
    if shared
        .accounts
        .read(|accounts| accounts.members().next().is_none())
    {
        report.lines.push("Nobody has an account yet. `chat invitation create --owner` prints a link for the first owner.".to_owned());
    }
    Ok(report)
}

pub(crate) async fn allow_offline_copies(attempt: &Attempt<'_>, on: bool) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "turn offline copies on or off")?;
    let rule = if on { "on" } else { "off" };
    if shared
        .accounts
        .read(|accounts| accounts.team.forbids_offline_copies)
        != on
    {
        return Ok(unchanged(format!("offline copies are {rule} already")));
    }
    let effect = if on {
        "Members' devices will store their pinned, saved and newest messages."
    } else {
        "Each device will delete its stored messages when it next connects. An app that starts during an outage will then show none."
    };
    attempt.confirm(&format!("Turn {rule}"), effect)?;
    let change = Change::OfflineCopies { on };
    shared.decide(actor.author(), "", vec![change]).await?;
    Ok(report(format!(
        "Offline copies are {rule}.{}",
        unconfirmed_line(&wait_for_confirmations(shared).await)
    )))
}

pub(crate) async fn require_two_factor(attempt: &Attempt<'_>, on: bool) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "require two-factor authentication")?;
    let policy = |required| request::SecondFactorPolicy {
        required,
        reset: None,
    };
    let before = sign_in::second_factor_policy(shared, actor, policy(None)).await?;
    let rule = if on { "required" } else { "optional" };
    if before.required == on {
        return Ok(unchanged(format!(
            "two-factor authentication is {rule} already"
        )));
    }
    attempt.confirm(&format!("Make it {rule}"), &if on {
format!("Nobody will be able to sign in or join with a password alone. {} without two-factor authentication will stay signed in, and be reminded.", counted(before.without, "member"))
} else {
"Members will be able to turn two-factor authentication off, and sign in with a password alone.".to_owned()
})?;
    sign_in::second_factor_policy(shared, actor, policy(Some(on))).await?;
    Ok(report(format!("Two-factor authentication is {rule}.")))
}
