//! The list of apps, incoming webhooks and outgoing webhooks. A member sees only their own.

use chat_common::lock::lock;
use chat_common::outbound::Destination;
use chat_protocol::admin::FieldKind::{OneOf, Rooms, SomeOf, Text};
use chat_protocol::admin::{Action, AppKind, Cell, Column, Form, Row, RowDetails, Table};
use chat_protocol::fact::Forward;
use chat_protocol::health::AlarmKind;
use chat_protocol::{Refusal, Uid};

use crate::accounts::facts::{AppAccount, AppStop};
use crate::features::paging::heartbeat_list;
use crate::handler::admin::{Admin, PRIVATE_ROOMS_NOTE, Query, invalid};

const COLUMNS: &[(&str, &str)] = &[
    ("name", "Name"),
    ("rights", "Rights"),
    ("rooms", "Rooms"),
    ("creator", "Creator"),
    ("status", "Status"),
    ("last_message", "Last message"),
];
/// The store is read only for the rows of the page.
const LAST_MESSAGE_COLUMN: usize = 5;

const PARTLY: &str = "works in some rooms";

struct Entry {
    name: String,
    kind: EntryKind,
}

enum EntryKind {
    App(Uid, AppAccount),
    Outgoing(Forward),
}

impl Entry {
    /// An outgoing webhook often has the name of the app that answers it.
    fn id(&self) -> String {
        match self.kind {
            EntryKind::App(..) => self.name.clone(),
            EntryKind::Outgoing(_) => format!("{}/outgoing", self.name),
        }
    }
}

pub(crate) async fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    let create = |label, kind, hint| {
        Form::new(
            label,
            &Action::CreateApp {
                name: String::new(),
                rooms: Vec::new(),
                kind,
            },
        )
        .with(
            Text.field("name", "Name")
                .hint("Its messages appear under this name"),
        )
        .with(Rooms.field("rooms", "Rooms").hint(hint))
    };
    table.actions = vec![
        create(
            "Create webhook",
            AppKind::Webhook,
            "Its URL posts to the first room, and its token to all of them",
        ),
        create(
            "Create bot",
            AppKind::Bot,
            "A bot reads these rooms, and posts to them",
        ),
    ];
    table.filters = vec![
        OneOf
            .field("rights", "Rights")
            .choices(["post", "read", "outgoing"]),
        OneOf
            .field("status", "Status")
            .choices(["works", "stopped"]),
    ];
    table.notes.push(PRIVATE_ROOMS_NOTE.to_owned());
    let mut all = entries(admin);
    if let Some(typed) = query.take("creator") {
        let creator = match admin.find_user(&typed) {
            Err(_) if typed == "operator" => None,
            found => Some(found?.0),
        };
        all.retain(|entry| match &entry.kind {
            EntryKind::App(_, app) => app.maker == creator,
            EntryKind::Outgoing(_) => creator.is_none(),
        });
    }
    let keyed = all
        .into_iter()
        .map(|entry| (entry.id().to_lowercase(), entry));
    // Only a chat that uses heartbeats gets their column.
    let has_heartbeats = admin
        .shared
        .accounts
        .read(|accounts| !accounts.heartbeats.is_empty());
    table.columns.extend(has_heartbeats.then(|| Column {
        key: "heartbeat".to_owned(),
        title: "Heartbeat".to_owned(),
    }));
    let entries = query.fill(&mut table, keyed.collect(), |entry| row(admin, entry))?;
    for (row, entry) in table.rows.iter_mut().zip(&entries) {
        row.cells[LAST_MESSAGE_COLUMN] = last_message(admin, entry).await?;
        if has_heartbeats {
            row.cells
                .push(heartbeat(admin, entry).await?.unwrap_or(Cell::Empty));
        }
        // Scripts read the column as names of rooms, so the others go into a note.
        if let EntryKind::App(_, app) = &entry.kind
            && app.rooms.len() > admin.room_labels(&app.rooms).len()
        {
            table.notes.push(format!(
                "{} posts to {}.",
                entry.name,
                admin.app_rooms(&app.rooms).join(" and ")
            ));
        }
    }
    Ok(table)
}

fn entries(admin: &Admin<'_>) -> Vec<Entry> {
    let sees_all = admin.require_administrator().is_ok();
    admin.shared.accounts.read(|accounts| {
        let apps = accounts.users().filter_map(|(uid, account)| {
            let app = account.app.as_ref().filter(|app| {
                app.has_token() && (sees_all || app.maker.as_ref() == admin.actor.uid())
            })?;
            Some(Entry {
                name: accounts.name_of(uid),
                kind: EntryKind::App(uid.clone(), app.clone()),
            })
        });
        let outgoing = accounts
            .forwards
            .iter()
            .filter(|_| sees_all)
            .map(|(name, to)| Entry {
                name: name.to_string(),
                kind: EntryKind::Outgoing(to.clone()),
            });
        apps.chain(outgoing).collect()
    })
}

fn row(admin: &Admin<'_>, entry: &Entry) -> Row {
    let (rights, rooms, creator, problem) = match &entry.kind {
        EntryKind::App(uid, app) => (
            if app.read { "read, post" } else { "post" },
            &app.rooms[..],
            app.maker.as_ref(),
            app_problem(admin, uid, app),
        ),
        EntryKind::Outgoing(to) => (
            "outgoing",
            std::slice::from_ref(&to.room),
            None,
            outgoing_problem(admin, &entry.name, to),
        ),
    };
    let status = match problem {
        Some(problem) => Cell::warning(problem),
        None if creator.is_some_and(|uid| {
            admin
                .shared
                .accounts
                .read(|accounts| accounts.is_removed(uid))
        }) =>
        {
            Cell::warning("works, creator has left")
        }
        None => Cell::text("works"),
    };
    Row {
        id: Some(entry.id()),
        cells: vec![
            Cell::text(&entry.name),
            Cell::text(rights),
            Cell::Names(admin.room_labels(rooms)),
            Cell::Text(admin.creator(creator)),
            status,
            Cell::Empty,
        ],
    }
}

fn app_problem(admin: &Admin<'_>, uid: &Uid, app: &AppAccount) -> Option<&'static str> {
    let shared = admin.shared;
    let now = admin.shared.now();
    let is_archived = |room: &chat_protocol::RoomName| {
        admin.room_label(room).is_some() && shared.access().is_archived(room)
    };
    let archived = app.rooms.iter().filter(|room| is_archived(room)).count();
    shared
        .accounts
        .read(|accounts| match accounts.why_stopped(uid, app) {
            _ if accounts.is_removed(uid) => Some("stopped: banned"),
            _ if app.rooms.is_empty() => Some("stopped: no rooms"),
            Some(AppStop::FormerSecret) => Some("stopped: secret was rotated"),
            Some(AppStop::Maker) if accounts.has_working_token(uid, app) => Some(PARTLY),
            Some(AppStop::Maker) => Some("stopped: creator lost access"),
            None if app.read && !accounts.is_bot(uid) => Some("stopped: creator's sign-on expired"),
            None if accounts.muted_until(uid, None, now).is_some() => Some("stopped: silenced"),
            None if archived == app.rooms.len() => Some("stopped: room is archived"),
            None => (archived > 0).then_some(PARTLY),
        })
}

/// Another node may be the one that posts, so this goes by the chat's alarms.
fn outgoing_problem(admin: &Admin<'_>, name: &str, to: &Forward) -> Option<&'static str> {
    let shared = admin.shared;
    let health = lock(&shared.health.latest).clone();
    if shared.access().is_private(&to.room) {
        Some("stopped: room is private")
    } else if shared.access().is_archived(&to.room) {
        Some("stopped: room is archived")
    } else {
        health
            .alarms
            .iter()
            .any(|alarm| alarm.kind == AlarmKind::WebhookStopped && alarm.subject == name)
            .then_some("stopped: see the alarm")
    }
}

/// Only the rooms that the person may see count, because the time would tell of activity in the others.
async fn last_message(admin: &Admin<'_>, entry: &Entry) -> Result<Cell, Refusal> {
    let store = &admin.shared.store;
    Ok(Cell::time(match &entry.kind {
        EntryKind::App(uid, app) => {
            let uid = uid.clone();
            let mut rooms = app.rooms.clone();
            rooms.retain(|room| admin.room_label(room).is_some());
            store
                .read(move |reader| reader.last_message_of(&uid, &rooms))
                .await?
        }
        EntryKind::Outgoing(to) if admin.room_label(&to.room).is_some() => {
            let name = entry.name.clone();
            let to = to.clone();
            let since = admin
                .shared
                .accounts
                .read(|accounts| accounts.forwards_set_at.get(&to.id).copied())
                .unwrap_or_default();
            store
                .read(move |reader| reader.last_message_for(&name, &to, since))
                .await?
        }
        EntryKind::Outgoing(_) => None,
    }))
}

async fn heartbeat(admin: &Admin<'_>, entry: &Entry) -> Result<Option<Cell>, Refusal> {
    match &entry.kind {
        EntryKind::App(uid, _) => heartbeat_list::describe(admin, uid).await,
        EntryKind::Outgoing(_) => Ok(None),
    }
}

pub(crate) async fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let found = entries(admin)
        .into_iter()
        .find(|entry| entry.id() == id || entry.name.to_lowercase() == id.to_lowercase());
    let entry = found
        .ok_or_else(|| invalid(format!("there is no app or webhook {id} that you may see")))?;
    let mut row = row(admin, &entry);
    row.cells[LAST_MESSAGE_COLUMN] = last_message(admin, &entry).await?;
    let mut item = Table::new(COLUMNS).details(&entry.name, row);
    match &entry.kind {
        EntryKind::App(uid, app) => {
            let hidden = app.rooms.len() - admin.room_labels(&app.rooms).len();
            if hidden > 0 {
                item.add(
                    "hidden_rooms",
                    "Private rooms of others",
                    Cell::Count(hidden as u64),
                );
            }
            item.add(
                "token_created",
                "Token created",
                Cell::time(app.token_made_at()),
            );
            if let Some(heartbeat) = heartbeat(admin, &entry).await? {
                item.add("heartbeat", "Heartbeat", heartbeat);
            }
            item.actions = forms(admin, uid, app, &entry.name);
        }
        EntryKind::Outgoing(to) => {
            let origin = Destination::parse(&to.url, &[])
                .map(|destination| destination.url.origin().ascii_serialization());
            item.add(
                "posts_to",
                "Posts to",
                Cell::text(origin.unwrap_or_default()),
            );
            item.add(
                "word",
                "Only messages with",
                Cell::text(to.word.clone().unwrap_or_default()),
            );
            item.add(
                "revoke",
                "The operator revokes it by",
                Cell::text(format!("chat app revoke {} --outgoing", entry.name)),
            );
        }
    }
    Ok(item)
}

fn forms(admin: &Admin<'_>, uid: &Uid, app: &AppAccount, name: &str) -> Vec<Form> {
    let name = || name.to_owned();
    let mut forms = vec![
        Form::new(
            "Change rooms",
            &Action::ChangeAppRooms {
                name: name(),
                add: Vec::new(),
                remove: Vec::new(),
            },
        )
        .with(Rooms.field("add", "Add rooms"))
        .with(
            SomeOf
                .field("remove", "Remove rooms")
                .choices(admin.room_labels(&app.rooms)),
        ),
        Form::new(
            "Replace token and URL",
            &Action::ReplaceToken { name: name() },
        ),
        Form::new("Revoke", &Action::RevokeApp { name: name() }),
    ];
    if admin.require_administrator().is_ok()
        && admin
            .shared
            .accounts
            .read(|accounts| accounts.is_removed(uid))
    {
        forms.push(Form::new(
            "Unban",
            &Action::Unban {
                user: format!("={uid}"),
            },
        ));
    }
    forms.extend(
        admin
            .require_administrator()
            .is_ok()
            .then(|| heartbeat_list::form(admin, uid, name())),
    );
    forms
}
