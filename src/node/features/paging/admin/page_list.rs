//! The list of pages, with who took each and how long it lasted: first those that wait, then the other unresolved ones, and
//! each the newest first.

use std::sync::Arc;
use std::time::Duration;

use chat_markup::headline;
use chat_protocol::admin::FieldKind::{OneOf, Text};
use chat_protocol::admin::{Cell, Row, RowDetails, Table};
use chat_protocol::dates::parse_time;
use chat_protocol::time::days;
use chat_protocol::times::parse_seconds;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, Ts, Uid};

use super::{page_actions, pausing};
use crate::features::paging::pages::statistics::summary;
use crate::features::paging::pages::timeline::{Timeline, length_text};
use crate::handler::admin::{Admin, Query, invalid};
use crate::shared::Shared;
use crate::store::Reader;

/// New columns go last, because scripts read the earlier ones by their position.
const COLUMNS: &[(&str, &str)] = &[
    ("page", "Page"),
    ("state", "State"),
    ("since", "Since"),
    ("paged", "Paged"),
    ("taken_by", "Taken by"),
    ("after", "After"),
    ("lasted", "Lasted"),
    ("room", "Room"),
    ("from", "From"),
];

const STATES: [&str; 5] = ["open", "snoozed", "paused", "acknowledged", "resolved"];

const PERIOD_DEFAULT: Duration = days(7);

pub(crate) async fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let viewer = viewer(admin)?.clone();
    let since = parse_since(admin, query.take("since").as_deref())?;
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        OneOf.field("state", "State").choices(STATES),
        Text.field("since", "Since")
            .hint("Such as 30d or 2027-03-01"),
    ];
    let node = Arc::clone(admin.shared);
    let reading = viewer.clone();
    let read = move |reader: &Reader| {
        node.paging()
            .timelines_since(reader, since, |page| may_read(&node, &page.room, &reading))
    };
    let timelines = admin.shared.store.read(read).await?;
    let filter = query.filter(&table)?;
    let rows = timelines
        .iter()
        .map(|timeline| (timeline, row(admin, &viewer, timeline)));
    let (listed, rows): (Vec<_>, Vec<_>) = rows.filter(|(_, row)| filter.matches(row)).unzip();
    let keyed = listed.iter().map(|timeline| order(timeline)).zip(rows);
    query.fill(&mut table, keyed.collect(), Row::clone)?;
    pausing::add_to(admin, &mut table);
    let figures = summary(listed.iter().copied(), &admin.zone);
    table.notes.push(format!(
        "Unresolved, or since {}: {figures}",
        admin.format_time(since)
    ));
    Ok(table)
}

pub(crate) async fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let viewer = viewer(admin)?;
    let timeline = find(admin, id).await?;
    let mut details =
        Table::new(COLUMNS).details(headline(&timeline.text), row(admin, viewer, &timeline));
    details.thread = Some(timeline.page.id.clone());
    if let Some(state) = &timeline.state {
        if let Some(end) = state.rings_at() {
            details.add("rings_at", "Rings at", Cell::time(end));
        }
        details.actions = page_actions::forms(admin, viewer, state);
    }
    Ok(details)
}

pub(super) async fn find(admin: &Admin<'_>, id: &str) -> Result<Timeline, Refusal> {
    let viewer = viewer(admin)?.clone();
    let id = MessageId::parse(id)?;
    let node = Arc::clone(admin.shared);
    let read = move |reader: &Reader| match node.accounts.urgent_in(reader, &id)? {
        Some(page) if may_read(&node, &page.room, &viewer) => {
            node.paging().timeline_of(reader, page)
        }
        _ => Ok(None),
    };
    let timeline = admin.shared.store.read(read).await?;
    timeline.ok_or_else(|| Refusal::new(ErrorCode::NoSuchMessage, "there is no such page"))
}

/// A shell on the node's machine reads no messages.
pub(super) fn viewer<'a>(admin: &'a Admin<'_>) -> Result<&'a Uid, Refusal> {
    admin
        .actor
        .uid()
        .ok_or_else(|| invalid("pages need your account, or an app's token"))
}

fn may_read(shared: &Shared, room: &RoomKey, viewer: &Uid) -> bool {
    let is_given_to_app =
        shared
            .accounts
            .read(|accounts| match (accounts.app_account(viewer), room) {
                (Some(app), RoomKey::Room(name)) => app.rooms.contains(name),
                _ => true,
            });
    is_given_to_app && shared.access().may_see(room, viewer)
}

fn parse_since(admin: &Admin<'_>, typed: Option<&str>) -> Result<Ts, Refusal> {
    let now = admin.shared.now();
    let Some(typed) = typed else {
        return Ok(now - PERIOD_DEFAULT);
    };
    // A filter's words have no spaces.
    let typed = typed.replace('_', " ");
    let length = parse_seconds(&typed).map(|seconds| Duration::from_secs(seconds.unsigned_abs()));
    let time = parse_time(&typed, &admin.zone, now).or(length.map(|length| now - length));
    time.map(|time| time.max(Ts(0))).ok_or_else(|| {
        invalid(format!(
            "cannot read the time {typed}. Write one such as 7d, 12h or 2027-03-01"
        ))
    })
}

fn order(timeline: &Timeline) -> String {
    let part = match &timeline.state {
        Some(state) if state.state.waits() => 0,
        Some(_) => 1,
        None => 2,
    };
    let age = i64::MAX.saturating_sub(timeline.page.since.0);
    format!("{part} {age:020} {}", timeline.page.id)
}

fn row(admin: &Admin<'_>, viewer: &Uid, timeline: &Timeline) -> Row {
    let page = &timeline.page;
    let name = |uid: &Uid| admin.person_label(uid);
    let state = match &timeline.state {
        None => Cell::text("resolved"),
        Some(state) if state.state.waits() => Cell::warning("open"),
        Some(state) if state.pause().is_some() => Cell::text("paused"),
        Some(state) if state.rings_at().is_some() => Cell::text("snoozed"),
        Some(_) => Cell::text("acknowledged"),
    };
    let taker = timeline.answers().next_back().map(|(_, uid)| name(uid));
    let length = |length: Option<Duration>| Cell::text(length.map(length_text).unwrap_or_default());
    Row {
        id: Some(page.id.to_string()),
        cells: vec![
            Cell::text(headline(&timeline.text)),
            state,
            Cell::time(page.since),
            Cell::Names(timeline.paged().into_iter().map(name).collect()),
            Cell::text(taker.unwrap_or_default()),
            length(timeline.time_to_answer()),
            length(page.resolved_at.map(|end| end.since(page.since))),
            Cell::text(admin.shared.access().room_label(&page.room, viewer)),
            Cell::text(&timeline.author),
        ],
    }
}
