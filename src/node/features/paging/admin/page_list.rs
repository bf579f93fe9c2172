//! The list of pages, with who took each and how long it lasted: first those that wait, then the other unresolved ones, and
//! each the newest first.
//!
//! The first answer reads all pages of the period, because it has their figures. A further one reads from its cursor on, and
//! stops when it is full.

use std::sync::Arc;
use std::time::Duration;

use chat_markup::headline;
use chat_protocol::admin::FieldKind::{OneOf, Text};
use chat_protocol::admin::{Cell, Row, RowDetails, Table};
use chat_protocol::dates::parse_time;
use chat_protocol::time::days;
use chat_protocol::times::parse_seconds;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, Ts, Uid};
use jiff::tz::TimeZone;

use super::{page_actions, pausing};
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::statistics::summary;
use crate::features::paging::pages::timeline::{Timeline, length_text};
use crate::handler::Actor;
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
    ("after", "First answer"),
    ("lasted", "Lasted"),
    ("room", "Room"),
    ("from", "From"),
];

const STATES: [&str; 5] = ["open", "snoozed", "paused", "acknowledged", "resolved"];

const PERIOD_DEFAULT: Duration = days(7);

/// The parts of the list, in their order.
#[derive(Clone, Copy, PartialEq)]
enum Part {
    Waiting,
    Taken,
    Resolved,
}

/// The form of the cells that have a length of time.
#[derive(Clone, Copy)]
enum Unit {
    Words,
    Seconds,
}

/// The pages that one viewer has asked for.
struct Selection {
    shared: Arc<Shared>,
    actor: Actor,
    zone: TimeZone,
    viewer: Uid,
    since: Ts,
    /// `None` if all rows match.
    filter: Option<RowFilter>,
}

type RowFilter = Box<dyn Fn(&Row) -> bool + Send>;

pub(crate) async fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let viewer = viewer(admin)?;
    let since = parse_since(admin, query.take("since").as_deref())?;
    let unit = parse_unit(query.take("unit").as_deref())?;
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        OneOf.field("state", "State").choices(STATES),
        Text.field("since", "Since")
            .hint("Such as 30d or 2027-03-01"),
    ];
    let words = query.filter(&table)?;
    let filter: RowFilter = Box::new(move |row| words.matches(row));
    let selection = Selection {
        shared: Arc::clone(admin.shared),
        actor: admin.actor.clone(),
        zone: admin.zone.clone(),
        viewer: viewer.clone(),
        since,
        filter: (!query.words.is_empty()).then_some(filter),
    };
    // The selection applies the words.
    query.words.clear();
    let after = query.after.clone();
    let limit = query.limit;
    let read = move |reader: &Reader| match after {
        Some(after) => selection.following(reader, &after, limit + 1),
        None => selection.all(reader),
    };
    let timelines = admin.shared.store.read(read).await?;
    let keyed = timelines
        .iter()
        .map(|timeline| (key(part_of(timeline), &timeline.page), timeline));
    query.fill(&mut table, keyed.collect(), |timeline| {
        row(admin, viewer, timeline, unit)
    })?;
    pausing::add_to(admin, &mut table);
    if query.after.is_none() {
        let figures = summary(timelines.iter(), &admin.zone);
        table.notes.push(format!(
            "Unresolved, or since {}: {figures}",
            admin.format_time(since)
        ));
    }
    Ok(table)
}

impl Selection {
    /// Returns them in no order.
    fn all(&self, reader: &Reader) -> Result<Vec<Timeline>, StoreError> {
        let paging = self.shared.paging();
        let mut all = paging.timelines_since(reader, self.since, |page| self.is_visible(page))?;
        all.retain(|timeline| self.matches(timeline));
        Ok(all)
    }

    /// Returns up to `count` pages that follow the cursor. Only its timeline tells the part of an unresolved page, so that
    /// page is tried in each part.
    fn following(
        &self,
        reader: &Reader,
        after: &str,
        count: usize,
    ) -> Result<Vec<Timeline>, StoreError> {
        let accounts = &self.shared.accounts;
        let unresolved = accounts.unresolved_urgent(self.since);
        let unresolved_in = |part| unresolved.iter().map(move |page| (part, Ok(page.clone())));
        let older = accounts.urgent_newest_first(reader, self.since, newest_resolved(after));
        let candidates = unresolved_in(Part::Waiting)
            .chain(unresolved_in(Part::Taken))
            .chain(older.map(|page| (Part::Resolved, page)));
        let mut found = Vec::new();
        for (part, page) in candidates {
            let page = page?;
            if key(part, &page).as_str() > after
                && self.is_visible(&page)
                && let Some(timeline) = self.shared.paging().timeline_of(reader, page)?
                && part_of(&timeline) == part
                && self.matches(&timeline)
            {
                found.push(timeline);
            }
            if found.len() == count {
                break;
            }
        }
        Ok(found)
    }

    fn is_visible(&self, page: &Urgent) -> bool {
        may_read(&self.shared, &page.room, &self.viewer)
    }

    fn matches(&self, timeline: &Timeline) -> bool {
        self.filter.as_ref().is_none_or(|filter| {
            let admin = Admin {
                shared: &self.shared,
                actor: &self.actor,
                session: None,
                zone: self.zone.clone(),
            };
            filter(&row(&admin, &self.viewer, timeline, Unit::Words))
        })
    }
}

pub(crate) async fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let viewer = viewer(admin)?;
    let timeline = find(admin, id).await?;
    let row = row(admin, viewer, &timeline, Unit::Words);
    let mut details = Table::new(COLUMNS).details(headline(&timeline.text), row);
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

fn parse_unit(typed: Option<&str>) -> Result<Unit, Refusal> {
    match typed {
        None => Ok(Unit::Words),
        Some("seconds") => Ok(Unit::Seconds),
        Some(_) => Err(invalid("unit: takes only seconds")),
    }
}

fn part_of(timeline: &Timeline) -> Part {
    match &timeline.state {
        Some(state) if state.state.waits() => Part::Waiting,
        Some(_) => Part::Taken,
        None => Part::Resolved,
    }
}

fn key(part: Part, page: &Urgent) -> String {
    let age = i64::MAX.saturating_sub(page.since.0);
    format!("{} {age:020} {}", part as u8, page.id)
}

/// Returns the latest beginning of a resolved page whose [`key`] can follow the cursor.
fn newest_resolved(after: &str) -> Ts {
    let age = after
        .strip_prefix(&format!("{} ", Part::Resolved as u8))
        .and_then(|rest| rest.split_once(' ')?.0.parse().ok());
    Ts(i64::MAX.saturating_sub(age.unwrap_or(0)))
}

fn row(admin: &Admin<'_>, viewer: &Uid, timeline: &Timeline, unit: Unit) -> Row {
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
    let length = |length: Option<Duration>| match (length, unit) {
        (None, _) => Cell::Empty,
        (Some(length), Unit::Words) => Cell::text(length_text(length)),
        (Some(length), Unit::Seconds) => Cell::Count(length.as_secs_f64().round() as u64),
    };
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
