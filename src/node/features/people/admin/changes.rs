//! Renames, bans, erases, silences and signs out a person, and resets what they sign in with.

use chat_protocol::accounts::NewTicket;
use chat_protocol::admin::{Action, ChangeReport, Form};
use chat_protocol::fact::{Change, Rank};
use chat_protocol::requests::EndedInvitations;
use chat_protocol::text::parse_reason;
use chat_protocol::times::parse_minutes;
use chat_protocol::{Uid, UserName, counted, request};

use crate::accounts::facts::Accounts;
use crate::features::people::{erasing, moderation, muting, names};
use crate::features::sign_in;
use crate::handler::admin::{
    Admin, Attempt, Outcome, Target, invalid, line_with, report, unchanged, unconfirmed_line,
    with_link,
};
use crate::handler::wait_for_confirmations;

pub(crate) async fn rename(
    attempt: &Attempt<'_>,
    target: Target,
    typed: &str,
    frees_old_name: bool,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let old = &target.name;
    let new = UserName::parse(typed.trim()).map_err(attempt.in_field("name"))?;
    if new == *old {
        return Ok(unchanged(format!("{old} has that name already")));
    }
    let is_own = actor.uid() == Some(&target.uid);
    let keeps = !frees_old_name && !is_own && target.rank > Rank::Guest;
    names::rename(shared, actor, new.clone(), Some(&target.user()), keeps)
        .await
        .map_err(attempt.in_field("name"))?;
    Ok(report(format!(
        "Renamed {old} to {new}. The old name {}.",
        if keeps {
            "stays theirs for 90 days"
        } else {
            "is free"
        }
    )))
}

fn is_banned(accounts: &Accounts, uid: &Uid) -> bool {
    accounts.is_banned(uid) && !accounts.has_only_expired(uid)
}

pub(crate) async fn ban(attempt: &Attempt<'_>, target: Target, reason: &str) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    let reason = parse_reason(reason)?;
    if shared
        .accounts
        .read(|accounts| is_banned(accounts, &target.uid))
    {
        return Ok(unchanged(format!("{name} is banned already")));
    }
    let effect = if shared
        .accounts
        .read(|accounts| accounts.is_app(&target.uid))
    {
        format!(
            "{name} is an app. All that it sends will be rejected and lost, also its alerts and pages."
        )
    } else {
        format!(
            "{name} will be signed out everywhere, and cannot sign in again. Their messages stay.\n\
             Invitations that they have created, used or seen will be revoked."
        )
    };
    attempt.confirm(&format!("Ban {name}"), &effect)?;
    let banned = moderation::set_ban(shared, actor, &target.user(), true, &reason).await?;
    let mut text = format!("Banned {name}.");
    if banned.open {
        text += "\nThe chat is open, so they can come back under another name. Make it invite-only to prevent that.";
    }
    text += &line_with("These apps of theirs have stopped", &banned.stopped_apps);
    text += &line_with("These groups notify nobody now", &banned.emptied_groups);
    text += &line_with(
        "In these rotations, others take over their shifts, and are told",
        &banned.rotations,
    );
    text += &unconfirmed_line(&banned.nodes);
    Ok(after_removal(attempt, &target, text, banned.invitations))
}

/// Adds what the person could still use, and the forms that replace it.
fn after_removal(
    attempt: &Attempt<'_>,
    target: &Target,
    mut text: String,
    invitations: EndedInvitations,
) -> ChangeReport {
    let mut webhooks = Vec::new();
    let mut tokens = Vec::new();
    attempt.admin.shared.accounts.read(|accounts| {
        for (uid, app) in accounts
            .apps_made_by(&target.uid)
            .filter(|(uid, app)| accounts.has_working_token(uid, app))
        {
            match accounts.why_stopped(uid, app) {
                None => webhooks.push(accounts.name_of(uid)),
                Some(_) => tokens.push(accounts.name_of(uid)),
            }
        }
    });
    text += &line_with(
        "The URLs of these apps have stopped, but their tokens work in other rooms. Revoke them",
        &tokens,
    );
    text += &line_with(
        "These webhooks still post and page. Replace them, because their creator knows the URLs",
        &webhooks,
    );
    text += last_owner_line(attempt, target);
    let mut report = with_revoked(text, invitations);
    report.actions.extend(
        webhooks
            .into_iter()
            .map(|name| Form::new(format!("Replace {name}"), &Action::ReplaceToken { name })),
    );
    report
}

pub(super) fn last_owner_line(attempt: &Attempt<'_>, target: &Target) -> &'static str {
    if target.rank == Rank::Owner && !attempt.admin.shared.accounts.read(Accounts::has_owner) {
        "\nThe chat has no owner now, so nobody gets its alarms. Appoint one with `chat user role NAME owner`."
    } else {
        ""
    }
}

pub(super) fn with_revoked(text: String, invitations: EndedInvitations) -> ChangeReport {
    let mut report = report(text);
    if invitations.others > 0 {
        report.lines.push(format!(
            "Revoked {} that they knew.",
            counted(invitations.others, "invitation")
        ));
    }
    if invitations.team_link {
        report
            .lines
            .push("Revoked the team link, because they knew it.".to_owned());
        report.actions.push(Form::new(
            "Create a new team link",
            &Action::InviteTeam { replace: false },
        ));
    }
    report
}

pub(crate) async fn unban(attempt: &Attempt<'_>, target: Target) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    if !shared
        .accounts
        .read(|accounts| accounts.is_removed(&target.uid))
    {
        return Ok(unchanged(format!("{name} is not banned")));
    }
    attempt.confirm(
        &format!("Unban {name}"),
        &format!("{name} will get their access back, with their role, devices and apps."),
    )?;
    let lifted = moderation::set_ban(shared, actor, &target.user(), false, "").await?;
    Ok(report(format!(
        "Unbanned {name}.{}{}",
        line_with(
            "They get their shifts back in these rotations",
            &lifted.rotations
        ),
        unconfirmed_line(&lifted.nodes)
    )))
}

pub(crate) async fn erase(attempt: &Attempt<'_>, target: Target) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    let erase = request::Erase {
        user: target.user(),
        confirm: Some(attempt.is_confirmed),
    };
    let erased = erasing::erase(shared, actor, erase).await?;
    let what = format!(
        "{}, {} and {}",
        counted(erased.messages, "message"),
        counted(erased.reactions, "reaction"),
        counted(erased.devices, "device")
    );
    let others = line_with("That includes their previous accounts", &erased.former);
    attempt.confirm_severe(&format!("Erase {name}"), &format!("{name} will be banned, and their {what} will be erased on all nodes. This cannot be undone.{others}"))?;
    let text = format!(
        "Banned {name}, and erased {what}.{others}{}",
        unconfirmed_line(&erased.nodes)
    );
    Ok(after_removal(
        attempt,
        &target,
        text,
        erased.invitations.unwrap_or_default(),
    ))
}

pub(crate) async fn silence(
    attempt: &Attempt<'_>,
    target: Target,
    minutes: &str,
    reason: &str,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    let minutes = parse_minutes(minutes)
        .ok_or_else(|| invalid("write the minutes as a number, or a time such as 2h"))
        .map_err(attempt.in_field("minutes"))?;
    let now = shared.now();
    if minutes == 0
        && !shared
            .accounts
            .read(|accounts| accounts.is_muted_in(&target.uid, None, now))
    {
        return Ok(unchanged(format!("{name} is not silenced")));
    }
    if minutes == 0 {
        attempt.confirm(
            &format!("Let {name} write"),
            &format!("{name} will be able to write again."),
        )?;
    }
    let mute = request::Mute {
        user: target.user(),
        minutes,
        room: None,
        why: parse_reason(reason).map_err(attempt.in_field("reason"))?,
    };
    muting::mute(shared, actor, mute).await?;
    Ok(report(match minutes {
        0 => format!("{name} can write again."),
        _ => format!(
            "{name} can read, but not write, for {}.",
            counted(minutes, "minute")
        ),
    }))
}

pub(crate) async fn reset_password(attempt: &Attempt<'_>, target: Target) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    attempt.require_secure()?;
    moderation::check_not_removed(shared, &target.uid, name)?;
    attempt.confirm("Create reset link", &format!("Whoever opens the link chooses a new password, and signs in as {name}. That signs out their other devices, and removes their notification devices and addresses."))?;
    let link = sign_in::create_ticket(
        shared,
        actor,
        NewTicket::Password {
            user: target.user(),
        },
        None,
    )
    .await?;
    Ok(with_link(
        format!(
            "Send this to {name}, and to nobody else. It works once, until {}.",
            attempt.admin.format_time(link.expires)
        ),
        link.ticket,
        link.url,
    ))
}

pub(crate) async fn reset_two_factor(attempt: &Attempt<'_>, target: Target) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = &target.name;
    if attempt.admin.is_operator() {
        if shared
            .accounts
            .read(|accounts| accounts.second_factor(&target.uid).is_none())
        {
            return Ok(unchanged(format!(
                "{name} has no two-factor authentication"
            )));
        }
        attempt.confirm("Reset two-factor authentication", &format!("The authenticator app and the recovery codes of {name} will stop working. Their password alone will let them in."))?;
    }
    let reset = request::SecondFactorPolicy {
        required: None,
        reset: Some(target.user()),
    };
    sign_in::second_factor_policy(shared, actor, reset).await?;
    Ok(report(format!(
        "Removed the two-factor authentication of {name}."
    )))
}

pub(crate) async fn sign_out(attempt: &Attempt<'_>, Target { uid, name, rank }: Target) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    if rank == Rank::Guest {
        return Err(invalid(format!("{name} has no password, and could not sign in again. Ban a guest, or revoke an app, instead")).into());
    }
    attempt.confirm(&format!("Sign out {name}"), &format!("{name} will be signed out on all devices, and can sign in again. Their SSH keys and the invitations that they created will be revoked.\nTheir notification devices and addresses will be removed, so no page reaches their phone until they add it again."))?;
    let mut changes = sign_in::sign_out_changes(shared, &uid, None).await?;
    changes.push(Change::SignedOutByAdministrator { uid });
    shared.decide(actor.author(), "", changes).await?;
    Ok(report(format!(
        "Signed out {name} everywhere.{}",
        unconfirmed_line(&wait_for_confirmations(shared).await)
    )))
}
