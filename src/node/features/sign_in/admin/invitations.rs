//! Creates and revokes invitations.

use chat_protocol::accounts::{NewTicket, TicketInfo};
use chat_protocol::admin::ChangeReport;
use chat_protocol::limits::{INVITATION_DAYS_MAX, INVITATION_USES_MAX};
use chat_protocol::requests::InvitationAction;
use chat_protocol::times::parse_days;
use chat_protocol::{Refusal, RoomName, RoomRef, counted, request};

use super::invitation_list::describe_invitation;
use crate::features::sign_in::{team_links, tickets};
use crate::features::{people, rooms};
use crate::handler::admin::{
    Admin, Attempt, Outcome, invalid, parse_number, parse_rooms, report, with_link,
};

/// Returns the days, the uses, and the start of a sentence about both.
fn limits(attempt: &Attempt<'_>, days: &str, uses: &str) -> Result<(u32, u32, String), Refusal> {
    let number = |typed: &str, what, default, max| {
        if typed.is_empty() {
            Ok(default)
        } else {
            parse_number(typed, what, 1..=max)
        }
    };
    let days = number(
        &parse_days(days).map_or(days.to_owned(), |days| days.to_string()),
        "the days",
        tickets::INVITATION_DAYS,
        INVITATION_DAYS_MAX,
    )
    .map_err(attempt.in_field("days"))?;
    let uses = number(uses, "the number of people", 1, INVITATION_USES_MAX)
        .map_err(attempt.in_field("uses"))?;
    let people = if uses == 1 {
        "one person".to_owned()
    } else {
        format!("{uses} people")
    };
    Ok((
        days,
        uses,
        format!(
            "The link will let {people} join within {}",
            counted(days, "day")
        ),
    ))
}

fn created(attempt: &Attempt<'_>, ticket: TicketInfo) -> ChangeReport {
    let id = ticket.id.unwrap_or_default();
    let expires = attempt.admin.format_time(ticket.expires);
    with_link(
        format!(
            "Created the invitation {id}, which expires on {expires}. Copy it now, because it is not shown again."
        ),
        ticket.ticket,
        ticket.url,
    )
}

pub(crate) async fn invite(
    attempt: &Attempt<'_>,
    typed: &[String],
    days: &str,
    uses: &str,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let (days, uses, offer) = limits(attempt, days, uses)?;
    attempt.require_secure()?;
    let rooms = find_public_rooms(attempt.admin, typed)
        .await
        .map_err(attempt.in_field("rooms"))?;
    attempt.confirm(
        "Create invitation",
        &format!("{offer}. Members can read all public rooms, with their whole history."),
    )?;
    Ok(created(
        attempt,
        tickets::create_ticket(
            shared,
            actor,
            NewTicket::Invite {
                rooms,
                days: Some(days),
                uses: Some(uses),
            },
            None,
        )
        .await?,
    ))
}

async fn find_public_rooms(admin: &Admin<'_>, typed: &[String]) -> Result<Vec<RoomName>, Refusal> {
    let mut rooms = Vec::new();
    for room in parse_rooms(typed)? {
        let RoomRef::Room(name) = &room else {
            return Err(invalid(format!(
                "{room} is not a public room. Its moderators can add the new member later"
            )));
        };
        if let Err(mut refusal) = rooms::find_managed_room(admin.shared, admin.actor, &room).await {
            refusal.message += "; for limited rooms or an end date, invite an external member";
            return Err(refusal);
        }
        rooms.push(name.clone());
    }
    Ok(rooms)
}

pub(crate) async fn invite_external(
    attempt: &Attempt<'_>,
    typed: &[String],
    until: &str,
    days: &str,
    uses: &str,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let (days, uses, offer) = limits(attempt, days, uses)?;
    let rooms = parse_rooms(typed).map_err(attempt.in_field("rooms"))?;
    let until = attempt.last_day(until).map_err(attempt.in_field("until"))?;
    let until = until.filter(|last_day| last_day.0 > 0);
    attempt.require_secure()?;
    people::check_external_possible(shared)?;
    if people::find_rooms_to_add(shared, actor, &rooms)
        .await
        .map_err(attempt.in_field("rooms"))?
        .is_empty()
    {
        return Err(invalid("name at least one room that the external member may see").into());
    }
    attempt.confirm(
        "Create invitation",
        &format!(
            "{offer}. They will see only {}, with all earlier messages, {}.",
            typed.join(", "),
            attempt.access_period(until)
        ),
    )?;
    Ok(created(
        attempt,
        people::invite_external(
            shared,
            actor,
            request::InviteExternal {
                rooms: rooms.clone(),
                days: Some(days),
                uses: Some(uses),
                until,
            },
        )
        .await?
        .ticket,
    ))
}

pub(crate) async fn team_link(attempt: &Attempt<'_>, replaces: bool) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    attempt.require_secure()?;
    if team_links::valid_invitations(shared).is_empty() {
        attempt.confirm(
            "Create team link",
            &format!(
                "For {} days, everybody who has the link can join, and read all public rooms.",
                team_links::TEAM_INVITATION_DAYS
            ),
        )?;
    } else if replaces {
        attempt.confirm(
            "Replace team link",
            "The current link will stop working. People who have joined stay.",
        )?;
    }
    let action = Some(if replaces {
        InvitationAction::Replace
    } else {
        InvitationAction::Create
    });
    let link = team_links::invitation(shared, actor, request::TeamInvitation { action }).await?;
    let expires = link
        .expires
        .map(|time| attempt.admin.format_time(time))
        .unwrap_or_default();
    Ok(with_link(
        format!("Everybody who has the team link can join, until {expires}."),
        link.ticket,
        link.url,
    ))
}

pub(crate) async fn revoke(attempt: &Attempt<'_>, id: String) -> Outcome {
    let described = describe_invitation(attempt.admin, &id)?;
    attempt.confirm(
        "Revoke invitation",
        &format!("The invitation {described} will stop working. People who have used it stay."),
    )?;
    let revoke = request::Tickets { revoke: Some(id) };
    tickets::list(attempt.admin.shared, attempt.admin.actor, revoke).await?;
    Ok(report(format!("Revoked the invitation {described}.")))
}
