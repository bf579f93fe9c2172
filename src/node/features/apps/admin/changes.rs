//! Creates and revokes an app, replaces its token, and changes its rooms.

use chat_protocol::admin::{AppKind, Credential};
use chat_protocol::limits::APP_ROOMS_MAX;
use chat_protocol::{Refusal, RoomName, Uid, UserName, answer};

use crate::accounts::facts::AppAccount;
use crate::features::apps::managing;
use crate::handler::admin::{
    Admin, Attempt, Outcome, invalid, line_with, parse_rooms, report, unchanged, unconfirmed_line,
};
use crate::handler::wait_for_confirmations;

/// Returns `None` also for a revoked app.
fn find(attempt: &Attempt<'_>, name: &UserName) -> Result<Option<(Uid, AppAccount)>, Refusal> {
    let uid = managing::find_app(attempt.admin.shared, attempt.admin.actor, name)?;
    Ok(uid.and_then(|uid| {
        attempt
            .admin
            .shared
            .accounts
            .read(|accounts| accounts.app_account(&uid).cloned())
            .filter(AppAccount::has_token)
            .map(|app| (uid, app))
    }))
}

pub(crate) fn existing(
    attempt: &Attempt<'_>,
    name: &UserName,
) -> Result<(Uid, AppAccount), Refusal> {
    find(attempt, name)?
        .ok_or_else(|| invalid(format!("there is no app or incoming webhook {name}")))
}

/// `key` is that of the field with the rooms.
async fn find_rooms(
    attempt: &Attempt<'_>,
    key: &str,
    typed: &[String],
) -> Result<Vec<RoomName>, Refusal> {
    let mut rooms = Vec::new();
    for room in parse_rooms(typed).map_err(attempt.in_field(key))? {
        let name = managing::find_room(attempt.admin.shared, attempt.admin.actor, &room)
            .await
            .map_err(attempt.in_field(key))?;
        rooms.extend((!rooms.contains(&name)).then_some(name));
    }
    Ok(rooms)
}

fn kind_of(app: &AppAccount) -> AppKind {
    if app.read {
        AppKind::Bot
    } else {
        AppKind::Webhook
    }
}

pub(crate) async fn create(
    attempt: &Attempt<'_>,
    name: UserName,
    rooms: &[String],
    kind: AppKind,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    attempt.require_secure()?;
    let found = find_rooms(attempt, "rooms", rooms).await?;
    if found.is_empty() {
        return Err(invalid(format!("name at least one room for {name}")).into());
    }
    let read = kind == AppKind::Bot;
    let listed = rooms.join(", ");
    let rights = if read { "read and post in" } else { "post to" };
    let before = find(attempt, &name)?;
    let first = &rooms[0];
    if let Some((uid, app)) = &before {
        managing::check_keeps_hidden_rooms(shared, actor, uid, &found)?;
        managing::check_may_take_over(shared, actor, uid, &name).await?;
        attempt.confirm_severe(&format!("Replace {name}"), &format!(
            "{name} was created by {}. Its current token and URL will stop working, so its sender needs the new ones.\n\
             The new token will be yours, and will {rights} {listed} only. Its URL will post to {first}.",
            attempt.admin.creator(app.maker.as_ref())))?;
    } else if read {
        attempt.confirm(
            "Create bot",
            &format!(
                "Whoever has the token of {name} can read {listed}, with all earlier messages."
            ),
        )?;
    }
    let answer::App { token, url, .. } =
        managing::make(shared, actor, name.clone(), parse_rooms(rooms)?, read).await?;
    let verb = if before.is_some() {
        "Replaced"
    } else {
        "Created"
    };
    let mut report = report(format!(
        "{verb} {name}, which can {rights} {listed}. Copy its URL or token now, because they are not shown again."
    ));
    let webhook = Credential {
        label: "Webhook URL".to_owned(),
        path: Some(format!("hook/{token}")),
        value: token.clone(),
        url,
    };
    let token = Credential {
        label: "Token".to_owned(),
        value: token,
        path: None,
        url: None,
    };
    report.credentials = if kind == AppKind::Webhook {
        vec![webhook, token]
    } else {
        vec![token, webhook]
    };
    Ok(report)
}

pub(crate) async fn replace(attempt: &Attempt<'_>, name: UserName) -> Outcome {
    let (_, app) = existing(attempt, &name)?;
    let rooms = attempt.admin.room_labels(&app.rooms);
    if rooms.is_empty() {
        return Err(invalid(format!("you are in none of the rooms of {name}. Revoke it, and let a member of its room create another")).into());
    }
    create(attempt, name, &rooms, kind_of(&app)).await
}

/// Only the creator adds a room without a new token. Otherwise whoever holds the old token would get a room that somebody
/// else can see.
pub(crate) async fn change_rooms(
    attempt: &Attempt<'_>,
    name: UserName,
    add: &[String],
    remove: &[String],
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let (uid, app) = existing(attempt, &name)?;
    let mut added = find_rooms(attempt, "add", add).await?;
    let mut removed = find_rooms(attempt, "remove", remove).await?;
    if added.iter().any(|room| removed.contains(room)) {
        return Err(invalid("a room cannot be both added and removed").into());
    }
    added.retain(|room| !app.rooms.contains(room));
    removed.retain(|room| app.rooms.contains(room));
    let rooms = Vec::from_iter(
        app.rooms
            .iter()
            .chain(&added)
            .filter(|room| !removed.contains(room))
            .cloned(),
    );
    let labels = attempt.admin.room_labels(&rooms);
    if rooms == app.rooms {
        return Ok(unchanged(format!(
            "the rooms of {name} are {}",
            attempt.admin.app_rooms(&rooms).join(", ")
        )));
    }
    if labels.is_empty() || rooms.len() > APP_ROOMS_MAX {
        return Err(invalid(format!(
            "an app needs 1 to {APP_ROOMS_MAX} rooms. To stop {name}, revoke it"
        ))
        .into());
    }
    if !added.is_empty() && app.maker.as_ref() != actor.uid() {
        return create(attempt, name, &labels, kind_of(&app)).await;
    }
    let gain = if app.read {
        "read these rooms, with all earlier messages"
    } else {
        "post to"
    };
    let mut effects = format!("{name} keeps its token.");
    effects += &line_with(
        &format!("Its token will also {gain}"),
        &attempt.admin.room_labels(&added),
    );
    effects += &line_with("It will lose", &attempt.admin.room_labels(&removed));
    if app.rooms.first() != rooms.first() {
        effects += "\nIts webhook URL will post to the first of the remaining rooms.";
    } else if !app.read && !added.is_empty() {
        effects +=
            "\nIts webhook URL keeps posting to the same room. To move it, also remove that room.";
    }
    attempt.confirm("Change rooms", &effects)?;
    let changes = added
        .iter()
        .map(|room| (room, true))
        .chain(removed.iter().map(|room| (room, false)));
    shared
        .decide(
            managing::author(actor),
            "",
            changes
                .filter_map(|(room, on)| app.room_change(&uid, room, on))
                .collect(),
        )
        .await?;
    let nodes = wait_for_confirmations(shared).await;
    Ok(report(format!(
        "The rooms of {name} are {} now. Its token stays the same.{}",
        attempt.admin.app_rooms(&rooms).join(", "),
        unconfirmed_line(&nodes)
    )))
}

pub(crate) async fn revoke(attempt: &Attempt<'_>, name: &UserName) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let is_outgoing = attempt.admin.require_administrator().is_ok()
        && shared.accounts.read(|accounts| {
            accounts
                .forwards
                .iter()
                .any(|forward| forward.0.key() == name.key())
        });
    let outgoing = format!(
        "{name} is an outgoing webhook, which the operator revokes with `chat app revoke {name} --outgoing`"
    );
    match find(attempt, name)? {
        Some(_) => attempt.confirm(
            &format!("Revoke {name}"),
            &format!("The token and the URL of {name} will stop working. Its messages stay."),
        )?,
        None if is_outgoing => return Err(invalid(outgoing).into()),
        None => {}
    }
    let is_expected = find(attempt, name)?.is_some_and(|(uid, _)| {
        shared
            .accounts
            .read(|accounts| accounts.heartbeats.contains_key(&uid))
    });
    managing::revoke(shared, actor, name).await?;
    let mut report = report(format!("The token of {name} is revoked."));
    report.lines.extend(is_expected.then(|| format!("Its heartbeat is still expected. An administrator ends that with `chat app expect {name} off`.")));
    report
        .lines
        .extend(is_outgoing.then(|| format!("Another {outgoing}.")));
    Ok(report)
}
