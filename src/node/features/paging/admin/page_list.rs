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
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::statistics::summary;
use crate::features::paging::pages::timeline::{Timeline, length_text};
use crate::handler::admin::{Admin, Query, invalid};
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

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

/// The parts of the list, in their order.
#[derive(Clone, Copy)]
enum Part {
    Waiting,
    Taken,
    Resolved,
}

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
    // The first answer has the figures, and so reads all pages. So does a search among them.
    let further = query.after.clone().filter(|_| query.words.is_empty());
    let limit = query.limit;
    let read = move |reader: &Reader| {
        let is_visible = |page: &Urgent| may_read(&node, &page.room, &reading);
        match further {
            Some(after) => next_timelines(&node, reader, since, is_visible, &after, limit + 1),
            None => node.paging().timelines_since(reader, since, is_visible),
        }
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
    if query.after.is_none() {
        let figures = summary(listed.iter().copied(), &admin.zone);
        table.notes.push(format!(
            "Unresolved, or since {}: {figures}",
            admin.format_time(since)
        ));
    }
    Ok(table)
}

/// Returns the unresolved pages, and up to `count` resolved ones that follow the cursor. It reads no other messages.
fn next_timelines(
    shared: &Shared,
    reader: &Reader,
    since: Ts,
    is_visible: impl Fn(&Urgent) -> bool,
    after: &str,
    count: usize,
) -> Result<Vec<Timeline>, StoreError> {
    let mut pages = shared.accounts.urgent_since(reader, since)?;
    pages.retain(is_visible);
    let (mut resolved, unresolved): (Vec<_>, Vec<_>) =
        pages.into_iter().partition(Urgent::is_resolved);
    resolved.retain(|page| key(Part::Resolved, page).as_str() > after);
    resolved.sort_by_cached_key(|page| key(Part::Resolved, page));
    let read = |page| shared.paging().timeline_of(reader, page).transpose();
    let resolved = resolved.into_iter().filter_map(read).take(count);
    unresolved
        .into_iter()
        .filter_map(read)
        .chain(resolved)
        .collect()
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
        Some(state) if state.state.waits() => Part::Waiting,
        Some(_) => Part::Taken,
        None => Part::Resolved,
    };
    key(part, &timeline.page)
}

fn key(part: Part, page: &Urgent) -> String {
    let age = i64::MAX.saturating_sub(page.since.0);
    format!("{} {age:020} {}", part as u8, page.id)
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
