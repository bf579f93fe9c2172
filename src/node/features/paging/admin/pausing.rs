//! Begins, changes and ends the pauses of an app, and shows them in the lists of shifts and of pages.

use std::ops::Range;

use chat_markup::compose::Styled;
use chat_protocol::admin::FieldKind::{DateTime, OneOf, Text};
use chat_protocol::admin::{Action, Form, Table};
use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::Pause;
use chat_protocol::paging::contains_words;
use chat_protocol::time::{DAY, MINUTE};
use chat_protocol::version::WITH_SNOOZING;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, Ts, Uid, UserName};

use super::fields::parse_moment;
use crate::features::paging::on_call::format_time;
use crate::handler::admin::{
    Admin, Attempt, Outcome, invalid, report, unchanged, unconfirmed_line,
};
use crate::handler::wait_for_confirmations;
use crate::shared::own_messages::{self, nonce_of};

const MATCHING_CHARS_MAX: usize = 100;

/// Maximum changes of the pauses of one app in a day, because members can make them, and facts stay for good.
const PER_DAY_MAX: usize = 100;

struct App {
    uid: Uid,
    name: String,
    rooms: Vec<RoomName>,
}

pub(crate) async fn pause(
    attempt: &Attempt<'_>,
    name: &str,
    until: &str,
    from: &str,
    matching: &str,
) -> Outcome {
    let admin = attempt.admin;
    let shared = admin.shared;
    let app = pausable(admin, name).map_err(attempt.in_field("name"))?;
    let matching = parse_matching(matching).map_err(attempt.in_field("matching"))?;
    if until.trim().eq_ignore_ascii_case("off") {
        return end(attempt, &app, &matching).await;
    }
    let time = parse_period(attempt, from, until)?;
    let now = shared.now();
    let all = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.pauses.of_app(&app.uid).cloned()));
    let changes = shared
        .accounts
        .read(|accounts| accounts.pauses.changes_since(&app.uid, now - DAY));
    if changes >= PER_DAY_MAX {
        let why = format!(
            "{} was paused {PER_DAY_MAX} times within a day, which is the limit",
            app.name
        );
        return Err(Refusal::new(ErrorCode::Forbidden, why).into());
    }
    // The pages of the replaced pause then wait for the new end.
    let replaced = all.into_iter().find(|pause| {
        pause.matching == matching && pause.from < time.end && time.start < pause.until
    });
    let has_begun = |pause: &&Pause| pause.from <= now;
    let pause = Pause {
        app: app.uid.clone(),
        created: replaced.as_ref().map_or(now, |pause| pause.created),
        by: admin.actor.uid().cloned(),
        from: replaced
            .as_ref()
            .filter(has_begun)
            .map_or(time.start, |pause| pause.from),
        until: time.end,
        matching,
    };
    shared
        .check_upgraded(WITH_SNOOZING, "pausing an app")
        .await?;
    let effect = format!(
        "{} Whatever still fires at the end pages then.",
        describe(admin, &pause)
    );
    let notice = format!(
        "{} has planned maintenance. {effect}",
        admin.creator(admin.actor.uid())
    );
    store(admin, &app, vec![pause], &notice, effect).await
}

/// Without `matching`, it ends all of the app's pauses, also planned ones.
async fn end(attempt: &Attempt<'_>, app: &App, matching: &str) -> Outcome {
    let admin = attempt.admin;
    let now = admin.shared.now();
    let mut pauses = unfinished(admin);
    pauses.retain(|pause| {
        pause.app == app.uid && (matching.is_empty() || pause.matching == matching)
    });
    if pauses.is_empty() {
        let which = if matching.is_empty() {
            ""
        } else {
            " with these words"
        };
        return Ok(unchanged(format!("{} has no pause{which}", app.name)));
    }
    if pauses.len() > 1 {
        let all = Vec::from_iter(pauses.iter().map(|pause| note(admin, pause)));
        attempt.confirm(&format!("End {} pauses", all.len()), &all.join("\n"))?;
    }
    for pause in &mut pauses {
        pause.from = pause.from.min(now);
        pause.until = now;
    }
    let effect = format!(
        "{} page again, also those that still fire.",
        alerts_of(&app.name, matching)
    );
    let notice = format!(
        "{} has ended the maintenance. {effect}",
        admin.creator(admin.actor.uid())
    );
    store(admin, app, pauses, &notice, effect).await
}

/// Tells the app's rooms, because nobody else would notice that its pages are silent.
async fn store(
    admin: &Admin<'_>,
    app: &App,
    pauses: Vec<Pause>,
    notice: &str,
    mut result: String,
) -> Outcome {
    let shared = admin.shared;
    let changes = pauses
        .into_iter()
        .map(|pause| Change::AppPaused(Box::new(pause)));
    shared
        .decide(admin.actor.author(), "", changes.collect())
        .await?;
    let text = Styled::plain(notice).into_markdown();
    for room in &app.rooms {
        let nonce = nonce_of(&format!("pause {} {room} {}", app.uid, shared.now().0));
        let room = RoomKey::Room(room.clone());
        if let Err(error) = own_messages::post_own_message(shared, room, nonce, &text).await {
            result += &format!("\nOne of its rooms could not be told: {}.", error.message);
        }
    }
    Ok(report(
        result + &unconfirmed_line(&wait_for_confirmations(shared).await),
    ))
}

fn parse_matching(typed: &str) -> Result<String, Refusal> {
    let words = Vec::from_iter(typed.split_whitespace())
        .join(" ")
        .to_lowercase();
    if words.chars().count() > MATCHING_CHARS_MAX {
        return Err(invalid(format!(
            "the words to match can have {MATCHING_CHARS_MAX} characters at most"
        )));
    }
    if !words.is_empty() && (words.contains('*') || !contains_words(&words, &words)) {
        return Err(invalid(format!(
            "cannot match {words}. Write plain words of the alerts, such as db1"
        )));
    }
    Ok(words)
}

fn parse_period(attempt: &Attempt<'_>, from: &str, until: &str) -> Result<Range<Ts>, Refusal> {
    let zone = &attempt.admin.zone;
    let now = attempt.admin.shared.now();
    let start = parse_moment(from, zone, now).map_err(attempt.in_field("from"))?;
    if start < now - MINUTE {
        let why = format!("{} is in the past", format_time(start, zone));
        return Err(attempt.in_field("from")(invalid(why)));
    }
    let start = start.max(now);
    if until.trim().is_empty() {
        return Err(attempt.in_field("until")(invalid(
            "a pause needs an end, such as 2h",
        )));
    }
    // A length or a time of day counts from the start.
    let counts_from = if until.to_lowercase().contains("tomorrow") {
        now
    } else {
        start
    };
    let end = parse_moment(until, zone, counts_from).map_err(attempt.in_field("until"))?;
    if end <= start || end.since(start) > DAY {
        let [start, end] = [start, end].map(|time| format_time(time, zone));
        let why = format!(
            "a pause from {start} cannot end on {end}: it has to end later, and within 24 hours"
        );
        return Err(attempt.in_field("until")(invalid(why)));
    }
    Ok(start..end)
}

fn pausable(admin: &Admin<'_>, typed: &str) -> Result<App, Refusal> {
    let name = UserName::parse(typed.trim().trim_start_matches('@'))?;
    if !may_pause(admin) {
        let why = "only administrators and the people in a rotation can pause an app";
        return Err(Refusal::new(ErrorCode::Forbidden, why));
    }
    let uid = admin
        .shared
        .accounts
        .read(|accounts| accounts.holder(&name.key()).cloned());
    uid.and_then(|uid| visible_app(admin, uid)).ok_or_else(|| {
        invalid(format!(
            "there is no app or incoming webhook {name} whose rooms you can read"
        ))
    })
}

fn may_pause(admin: &Admin<'_>) -> bool {
    let rotates = |uid: &Uid| !admin.shared.paging().rotations_of(uid).is_empty();
    admin.require_administrator().is_ok() || admin.actor.uid().is_some_and(rotates)
}

/// A member must not silence pages in a room that they cannot read. Administrators see all apps.
fn visible_app(admin: &Admin<'_>, uid: Uid) -> Option<App> {
    let account = admin
        .shared
        .accounts
        .read(|accounts| accounts.app_account(&uid).cloned());
    let rooms = account.filter(|account| !account.is_revoked())?.rooms;
    let reads_all = admin.room_labels(&rooms).len() == rooms.len();
    let is_visible = !rooms.is_empty() && (reads_all || admin.require_administrator().is_ok());
    is_visible.then(|| App {
        name: admin.shared.named_user(&uid).name,
        uid,
        rooms,
    })
}

fn unfinished(admin: &Admin<'_>) -> Vec<Pause> {
    let now = admin.shared.now();
    admin
        .shared
        .accounts
        .read(|accounts| accounts.pauses.unfinished(now).cloned().collect())
}

fn describe(admin: &Admin<'_>, pause: &Pause) -> String {
    let alerts = alerts_of(&admin.shared.named_user(&pause.app).name, &pause.matching);
    let until = format_time(pause.until, &admin.zone);
    if pause.from <= admin.shared.now() {
        format!("{alerts} page nobody until {until}.")
    } else {
        format!(
            "{alerts} page nobody from {} until {until}.",
            format_time(pause.from, &admin.zone)
        )
    }
}

fn note(admin: &Admin<'_>, pause: &Pause) -> String {
    let by = pause
        .by
        .as_ref()
        .map_or_else(|| admin.creator(None), |uid| admin.person_label(uid));
    format!("Paused by {by}: {}", describe(admin, pause))
}

fn alerts_of(app: &str, matching: &str) -> String {
    if matching.is_empty() {
        format!("Alerts of {app}")
    } else {
        format!("Alerts of {app} that contain \"{matching}\"")
    }
}

/// Adds a note for each running or planned pause, and the forms that begin and end one.
pub(super) fn add_to(admin: &Admin<'_>, table: &mut Table) {
    let mut paused = Vec::new();
    for pause in unfinished(admin) {
        if let Some(app) = visible_app(admin, pause.app.clone()) {
            table.notes.push(note(admin, &pause));
            paused.push(app.name);
        }
    }
    paused.dedup();
    if !may_pause(admin) {
        return;
    }
    let apps = admin.shared.accounts.read(|accounts| {
        let apps = accounts
            .users()
            .filter(|(_, account)| account.app.is_some());
        Vec::from_iter(apps.map(|(uid, _)| uid.clone()))
    });
    let mut names = Vec::from_iter(
        apps.into_iter()
            .filter_map(|uid| Some(visible_app(admin, uid)?.name)),
    );
    names.sort();
    if let Some(first) = names.first() {
        table.actions.push(pause_form(first, &names));
    }
    if let Some(first) = paused.first() {
        let app = OneOf.field("name", "App").choices(paused.clone());
        let words = Text
            .field("matching", "Only the pause with these words")
            .hint("Empty for all of the app's pauses");
        let form = Form::new("End pause", &action(first, "off"));
        table.actions.push(form.with(app).with(words));
    }
}

fn pause_form(first: &str, apps: &[String]) -> Form {
    Form::new("Pause alerts", &action(first, "2h"))
        .with(OneOf.field("name", "App").choices(apps.to_vec()))
        .with(
            Text.field("until", "For")
                .hint("Such as 2h or 23:30, and 24 hours at most"),
        )
        .with(
            Text.field("matching", "Only alerts with these words")
                .hint("Such as db1. Empty for all alerts, and the heartbeat"),
        )
        .with(DateTime.field("from", "From").hint("Empty for now"))
}

fn action(name: &str, until: &str) -> Action {
    Action::PauseApp {
        name: name.to_owned(),
        until: until.to_owned(),
        from: String::new(),
        matching: String::new(),
    }
}
