//! Changes a person's role, and the rooms and the last day of an external member.

use chat_protocol::fact::Rank;
use chat_protocol::request::{self, SetExternal};

use super::changes::{last_owner_line, with_revoked};
use crate::features::people::external_members::{check_external_possible, requests};
use crate::features::people::moderation;
use crate::handler::admin::{
    Admin, Attempt, Outcome, Target, invalid, line_with, parse_rooms, report, unchanged,
};
use crate::handler::forbidden;

pub(crate) async fn set_role(attempt: &Attempt<'_>, target: Target, role: Rank) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    let is_external = shared.access().is_external(&target.uid);
    if is_external && role == Rank::Member {
        attempt.confirm("Make full member", &format!("{name} will be able to read all public rooms and see everybody, without an end date."))?;
        requests::set_external(
            shared,
            actor,
            SetExternal {
                user: target.user(),
                on: Some(false),
                until: None,
                add: None,
                remove: None,
            },
        )
        .await?;
        return Ok(report(format!("{name} is a full member now.")));
    }
    let (title, effect) = match role {
        Rank::Guest => return Err(invalid("the role is member, administrator or owner").into()),
        Rank::Member => (
            "a member",
            "The invitations that they created will be revoked.",
        ),
        Rank::Administrator => (
            "an administrator",
            "Administrators invite and ban people, manage public rooms and apps, and can reset members' passwords.",
        ),
        Rank::Owner => (
            "an owner",
            "Owners also appoint administrators, erase people, and can open the chat to everybody.",
        ),
    };
    if role == target.rank {
        return Ok(unchanged(format!("{name} is {title} already")));
    }
    actor.require(Rank::Owner, "change roles")?;
    if target.rank == Rank::Guest {
        return Err(forbidden(format!("{name} has no password, and a role needs one. They can set one, or you can send them a password reset link")).into());
    }
    // `set_rank` rejects the other cases, which so need no question.
    if !is_external && (role < Rank::Owner || attempt.admin.is_operator()) {
        attempt.confirm(
            &format!("Make {name} {title}"),
            &format!("{name} will be {title}. {effect}"),
        )?;
    }
    moderation::set_rank(
        shared,
        actor,
        request::Rank {
            user: target.user(),
            rank: role,
        },
    )
    .await?;
    Ok(report(format!(
        "{name} is {title} now.{}",
        last_owner_line(attempt, &target)
    )))
}

pub(crate) async fn set_external(
    attempt: &Attempt<'_>,
    target: Target,
    add: &[String],
    remove: &[String],
    until: &str,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    let until = attempt.last_day(until).map_err(attempt.in_field("until"))?;
    let added = parse_rooms(add).map_err(attempt.in_field("add"))?;
    let removed = parse_rooms(remove).map_err(attempt.in_field("remove"))?;
    let (_, _, before) = requests::find_member(shared, actor, &target.user())?;
    check_external_possible(shared)?;
    let rooms = requests::find_rooms_to_add(shared, actor, &added)
        .await
        .map_err(attempt.in_field("add"))?;
    let period =
        attempt.access_period(until.or(before.as_ref().and_then(|external| external.until)));
    let gains = line_with("They will see these rooms, with all earlier messages", add);
    match before {
        None if add.is_empty() && until.is_none() => return Err(invalid(format!("{name} is a full member. To make them external, add the rooms that they keep")).into()),
        None => attempt.confirm("Make external", &format!(
            "{name} will be an external member, {period}.{gains}\n\
             They will lose all other public rooms, also the lobby, and stop moderating private rooms.\n\
             Invitations that they have used or seen will be revoked, and their apps may stop."))?,
        Some(before) => {
            let losses = line_with("They will lose these rooms, and their invitation to them will be revoked", remove);
let moves_end = until.is_some_and(|new| new.0 != before.until.map_or(0, |old| old.0));
if moves_end || !removed.is_empty() || rooms.iter().any(|room| shared.access().visible_channel(room, &target.uid).is_none()) {
                attempt.confirm("Change access", &format!("{name} will have access {period}.{gains}{losses}"))?;
            }
        }
    }
    let set = requests::set_external(
        shared,
        actor,
        SetExternal {
            user: target.user(),
            on: None,
            until,
            add: Some(added),
            remove: Some(removed),
        },
    )
    .await?;
    let mut text = format!("{name} is an external member, {period}.");
    if let Some(external) = &set.external {
        text += &line_with("Their rooms", &external.rooms);
        if external.removed {
            text += "\nThey have no access now. Set a later last day, or unban them.";
        }
    }
    text += &line_with("These apps of theirs have stopped", &set.stopped_apps);
    text += &line_with("They no longer moderate", &set.no_longer_moderates);
    Ok(with_revoked(text, set.invitations))
}
