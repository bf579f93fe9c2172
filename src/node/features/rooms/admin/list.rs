//! The list of rooms: all public ones, and the private ones that the person is in.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

use chat_protocol::admin::FieldKind::{OneOf, People, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::{ErrorCode, FIRST_ROOM, Refusal, RoomKey, RoomName, Ts, Uid};

use crate::features::rooms::open_members::{external_members_of, open_room_members};
use crate::features::rooms::rename_and_archive;
use crate::handler::admin::{
    Admin, PRIVATE_ROOMS_NOTE, Query, parse_room, retention_days, retention_field, retention_text,
    some_names,
};
use crate::store::{Reader, StoreError};

const COLUMNS: &[(&str, &str)] = &[
    ("name", "Name"),
    ("kind", "Kind"),
    ("status", "Status"),
    ("members", "Members"),
    ("retention", "Retention"),
    ("last_activity", "Last activity"),
];
/// Members are counted only for the rows of the page.
const MEMBERS_COLUMN: usize = 3;

pub(crate) async fn list(admin: &Admin<'_>, query: &Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        OneOf.field("kind", "Kind").choices(["public", "private"]),
        OneOf
            .field("status", "Status")
            .choices(["active", "archived"]),
    ];
    table.actions = vec![
        Form::new(
            "Create room",
            &Action::CreateRoom {
                room: String::new(),
            },
        )
        .with(
            Text.field("room", "Name")
                .hint("Begin with & for a private room"),
        ),
    ];
    table.notes.push(PRIVATE_ROOMS_NOTE.to_owned());
    let shared = Arc::clone(admin.shared);
    let uid = admin.actor.uid().cloned();
    let read = move |reader: &Reader| {
        let mut names = BTreeSet::from_iter(shared.room_index.names(
            reader,
            Bound::Unbounded,
            usize::MAX,
        )?);
        shared.accounts.read(|accounts| {
            names.extend(
                uid.iter()
                    .flat_map(|uid| accounts.rooms.rooms_of(uid))
                    .cloned(),
            )
        });
        let mut rooms = Vec::new();
        for name in names
            .into_iter()
            .filter(|name| !shared.access().is_shown_elsewhere(name))
        {
            let last = reader
                .room_summary(&RoomKey::Room(name.clone()), || false)?
                .map(|summary| summary.last);
            rooms.extend(
                last.or(shared.access().is_private(&name).then_some(Ts(0)))
                    .map(|last| (name, last)),
            );
        }
        Ok::<_, StoreError>(rooms)
    };
    let visible = admin
        .shared
        .store
        .read(read)
        .await?
        .into_iter()
        .filter_map(|listed| Some((admin.room_label(&listed.0)?, listed)));
    let rooms = query.fill(&mut table, visible.collect(), |(room, last)| {
        row(admin, room, *last)
    })?;
    for (row, (room, _)) in table.rows.iter_mut().zip(rooms) {
        row.cells[MEMBERS_COLUMN] = Cell::Count(members(admin, &room).await?.len() as u64);
    }
    Ok(table)
}

/// A private room of other people gives the same error as a room that does not exist.
pub(crate) async fn find(admin: &Admin<'_>, typed: &str) -> Result<RoomName, Refusal> {
    let asked = parse_room(typed)?;
    match rename_and_archive::find_managed_room(admin.shared, admin.actor, &asked).await {
        Ok(room) if admin.room_label(&room).is_some() => Ok(room),
        Err(error) if error.code.is_passing() => Err(error),
        _ => Err(Refusal::new(
            ErrorCode::NoSuchRoom,
            format!("there is no room {asked}, or it is private"),
        )),
    }
}

pub(crate) async fn members(admin: &Admin<'_>, room: &RoomName) -> Result<Vec<Uid>, Refusal> {
    Ok(
        match admin
            .shared
            .access()
            .members_of(&RoomKey::Room(room.clone()))
        {
            Some(members) => members.into_iter().map(|member| member.uid).collect(),
            None => open_room_members(admin.shared, room).await?,
        },
    )
}

fn row(admin: &Admin<'_>, room: &RoomName, last: Ts) -> Row {
    let shared = admin.shared;
    let id = admin.room_label(room);
    let cells = vec![
        Cell::text(id.clone().unwrap_or_default()),
        Cell::text(if shared.access().is_private(room) {
            "private"
        } else {
            "public"
        }),
        Cell::text(if shared.access().is_archived(room) {
            "archived"
        } else {
            "active"
        }),
        Cell::Empty,
        Cell::Text(retention_text(shared.accounts.read(|accounts| {
            accounts.retention.of(Some(room)).map(|limit| limit.days)
        }))),
        Cell::time(last),
    ];
    Row { id, cells }
}

pub(crate) async fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let shared = admin.shared;
    let room = find(admin, id).await?;
    let key = RoomKey::Room(room.clone());
    let summary = shared
        .store
        .read(move |reader| reader.room_summary(&key, || true))
        .await?;
    let (last, topic) = summary.map_or((Ts(0), String::new()), |summary| {
        (summary.last, summary.topic)
    });
    let mut row = row(admin, &room, last);
    let members = members(admin, &room).await?;
    row.cells[MEMBERS_COLUMN] = Cell::Count(members.len() as u64);
    let label = row.id.clone().unwrap_or_default();
    let mut item = Table::new(COLUMNS).details(&label, row);
    let names = |people: &[Uid]| {
        some_names(
            people
                .iter()
                .map(|uid| shared.named_user(uid).name)
                .collect(),
        )
    };
    item.add("topic", "Topic", Cell::text(topic));
    item.add("people", "People", names(&members));
    item.add(
        "external_members",
        "External members",
        names(&external_members_of(shared, &room)),
    );
    item.add(
        "apps",
        "Apps and webhooks",
        some_names(rename_and_archive::webhooks_of(shared, &room)),
    );
    if rename_and_archive::author_in_room(shared, admin.actor, &room, "change").is_ok() {
        item.actions = forms(admin, &room, &label);
    }
    Ok(item)
}

fn forms(admin: &Admin<'_>, name: &RoomName, label: &str) -> Vec<Form> {
    let room = || label.to_owned();
    let own_retention = admin.shared.accounts.read(|accounts| {
        let (_, limit) = accounts
            .retention
            .all()
            .find(|(room, _)| *room == Some(name))?;
        Some(limit.days).filter(|days| *days > 0)
    });
    let mut forms = vec![
        Form::new(
            "Set retention",
            &Action::SetRoomRetention {
                room: room(),
                days: retention_days(own_retention),
                now: false,
            },
        )
        .with(retention_field()),
        Form::new(
            "Change members",
            &Action::ChangeMembers {
                room: room(),
                add: Vec::new(),
                remove: Vec::new(),
            },
        )
        .with(People.field("add", "Add people"))
        .with(People.field("remove", "Remove people")),
    ];
    if name.as_str() != FIRST_ROOM {
        forms.push(
            Form::new(
                "Rename",
                &Action::RenameRoom {
                    room: room(),
                    name: room(),
                },
            )
            .with(Text.field("name", "New name")),
        );
        forms.push(if admin.shared.access().is_archived(name) {
            Form::new("Unarchive", &Action::UnarchiveRoom { room: room() })
        } else {
            Form::new("Archive", &Action::ArchiveRoom { room: room() })
        });
    }
    forms
}
