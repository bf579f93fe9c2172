//! Begins or stops expecting heartbeats from an app.

use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::Expectation;
use chat_protocol::{RoomKey, Uid, UserName};

use super::fields::{duration_text, parse_seconds};
use crate::accounts::ALARMS_APP;
use crate::features::apps::admin::existing;
use crate::features::apps::find_app;
use crate::features::groups::{MEMBERS_MAX, device_warnings};
use crate::handler::admin::{Attempt, Outcome, invalid, report, unchanged, unconfirmed_line};
use crate::handler::wait_for_confirmations;

pub(crate) async fn expect(
    attempt: &Attempt<'_>,
    name: &UserName,
    every: &str,
    urgent: &str,
) -> Outcome {
    if every.trim() == "off" {
        return stop(attempt, name).await;
    }
    let shared = attempt.admin.shared;
    let (uid, app) = existing(attempt, name)?;
    let every_s = parse_seconds(every)
        .ok_or_else(|| {
            invalid(format!(
                "cannot read the time {every}. Write one such as 5m or 25h, or off"
            ))
        })
        .map_err(attempt.in_field("every"))?;
    let room = RoomKey::Room(
        app.rooms
            .first()
            .cloned()
            .ok_or_else(|| invalid(format!("{name} has no room")))?,
    );
    let before = shared
        .accounts
        .read(|accounts| accounts.heartbeats.get(&uid).cloned());
    let mut names = Vec::from_iter(
        urgent
            .split([',', ' ', '@'])
            .filter(|word| !word.is_empty())
            .map(str::to_owned),
    );
    if names.is_empty() {
        names.extend(before.iter().flat_map(|old| attempt.admin.paged_names(old)));
    }
    if !(1..=MEMBERS_MAX).contains(&names.len()) {
        return Err(invalid(format!(
            "name 1 to {MEMBERS_MAX} groups or people to page, such as oncall, in {}",
            attempt.field_name("urgent")
        ))
        .into());
    }
    let paged = |names: &[String]| {
        shared.paging().first_paged(
            &shared.paging().addressees(names.to_vec()),
            &room,
            &ALARMS_APP,
        )
    };
    if let Some([wrong]) = names.chunks(1).find(|chunk| paged(chunk).is_empty()) {
        let message = format!("no person or group named {wrong} can read the room of {name}");
        return Err(attempt.in_field("urgent")(invalid(message)).into());
    }
    let to = shared.paging().addressees(names.clone());
    let expected = Expectation {
        at: shared.now(),
        every_s,
        groups: to.groups,
        people: to.people,
    };
    let rule = format!(
        "if {name} sends no heartbeat for {}, that pages @{}",
        duration_text(every_s),
        names.join(", @")
    );
    // A script that repeats the command must not keep the time from running out.
    if before.is_some_and(|old| {
        Expectation {
            at: expected.at,
            ..old
        } == expected
    }) {
        return Ok(unchanged(rule));
    }
    let mut lines = vec![
        format!("From now on, {rule}."),
        "A heartbeat is a GET, HEAD or POST of its webhook URL, followed by /alive.".to_owned(),
    ];
    lines.extend(device_warnings(shared, &paged(&names)));
    let effects = lines.join("\n");
    attempt.confirm("Expect heartbeats", &effects)?;
    shared.paging().mark_as_paged(&expected.groups).await?;
    store(attempt, uid, Some(expected), effects).await
}

/// Also finds a revoked app.
async fn stop(attempt: &Attempt<'_>, name: &UserName) -> Outcome {
    let shared = attempt.admin.shared;
    let app = find_app(shared, attempt.admin.actor, name)?
        .ok_or_else(|| invalid(format!("there is no app or incoming webhook {name}")))?;
    if shared
        .accounts
        .read(|accounts| accounts.heartbeats.contains_key(&app))
    {
        store(
            attempt,
            app,
            None,
            format!("Heartbeats of {name} are no longer expected."),
        )
        .await
    } else {
        Ok(unchanged(format!("no heartbeat of {name} is expected")))
    }
}

async fn store(
    attempt: &Attempt<'_>,
    app: Uid,
    expectation: Option<Expectation>,
    result: String,
) -> Outcome {
    let shared = attempt.admin.shared;
    let change = Change::HeartbeatExpected { app, expectation };
    shared
        .decide(attempt.admin.actor.author(), "", vec![change])
        .await?;
    Ok(report(
        result + &unconfirmed_line(&wait_for_confirmations(shared).await),
    ))
}
