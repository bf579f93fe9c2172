//! The list of people: all members, banned and unclaimed people, and the guests of the last 30 days.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::account_text::rank_text;
use chat_protocol::admin::FieldKind::{Date, Flag, OneOf, Rooms, SomeOf, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::fact::Rank;
use chat_protocol::{Refusal, Uid};

use crate::accounts::facts::{Accounts, DeviceSignIn};
use crate::features::people::external_members::requests;
use crate::features::people::listing;
use crate::features::{apps, rooms, sign_in};
use crate::handler::admin::{Admin, Query, invalid, some_names};

const COLUMNS: &[(&str, &str)] = &[
    ("name", "Name"),
    ("full_name", "Full name"),
    ("role", "Role"),
    ("status", "Status"),
    ("2fa", "Two-factor"),
    ("until", "Access ends"),
    ("last_seen", "Last seen"),
];

pub(crate) async fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        OneOf.field("role", "Role").choices([
            "owner",
            "administrator",
            "member",
            "external",
            "guest",
        ]),
        OneOf.field("status", "Status").choices([
            "active",
            "banned",
            "expired",
            "silenced",
            "unclaimed",
            "locked",
            "erased",
        ]),
        OneOf
            .field("2fa", "Two-factor")
            .choices(["on", "off", "sso"]),
        Text.field("room", "Room"),
    ];
    table.actions = sign_in::admin::forms();
    let mut all = everybody(admin);
    if let Some(room) = query.take("room") {
        let members: HashSet<Uid> =
            rooms::admin::members(admin, &rooms::admin::find(admin, &room).await?)
                .await?
                .into_iter()
                .collect();
        all.retain(|uid, _| members.contains(uid));
    }
    let keyed = all
        .into_iter()
        .map(|(uid, name)| (format!("{} {uid}", name.to_lowercase()), (uid, name)));
    query.fill(&mut table, keyed.collect(), |(uid, name)| {
        row(admin, uid, name)
    })?;
    Ok(table)
}

fn everybody(admin: &Admin<'_>) -> BTreeMap<Uid, String> {
    let shared = admin.shared;
    let (mut all, banned) = shared.accounts.read(|accounts| {
        let unclaimed = accounts
            .imported
            .iter()
            .filter(|person| is_unclaimed(accounts, &person.uid));
        let banned = accounts
            .users()
            .filter(|(uid, account)| account.removed && accounts.is_guest(uid));
        (
            BTreeMap::from_iter(
                unclaimed.map(|person| (person.uid.clone(), person.name.to_string())),
            ),
            Vec::from_iter(banned.map(|user| user.0.clone())),
        )
    });
    all.extend(
        banned
            .into_iter()
            .filter_map(|uid| Some((uid.clone(), shared.lock_people().name(&uid)?.to_string()))),
    );
    all.extend(
        listing::listed_people(shared, |account| !account.app)
            .into_iter()
            .map(|person| (person.uid, person.name)),
    );
    all
}

fn is_unclaimed(accounts: &Accounts, uid: &Uid) -> bool {
    accounts.imported.get(uid).is_some()
        && accounts.is_guest(uid)
        && accounts.former_users().successor(uid, |_| false).is_none()
}

fn row(admin: &Admin<'_>, uid: &Uid, name: &str) -> Row {
    let now = admin.shared.now();
    let people = admin.shared.lock_people();
    let seen = people
        .presence
        .is_here(uid)
        .then_some(now)
        .or_else(|| people.names.last_here(uid));
    drop(people);
    let cells = admin.shared.accounts.read(|accounts| {
        let status = if accounts.erased.contains(uid) {
            Cell::warning("erased")
        } else if accounts.has_lapsed(uid) {
            Cell::warning("expired sign-on")
        } else if accounts.has_only_expired(uid) {
            Cell::warning("expired")
        } else if accounts.is_removed(uid) {
            Cell::warning("banned")
        } else if is_unclaimed(accounts, uid) {
            Cell::text("unclaimed")
        } else if accounts.is_guest(uid)
            && accounts.check_device(uid, DeviceSignIn::default()).is_err()
        {
            Cell::text("locked out")
        } else if accounts.muted_until(uid, None, now).is_some() {
            Cell::warning("silenced")
        } else {
            Cell::text("active")
        };
        let two_factor = if !accounts.is_member(uid) {
            ""
        } else if accounts.second_factor(uid).is_some() && !accounts.is_second_factor_due(uid) {
            "on"
        } else if accounts.has_chosen_password(uid) {
            "off"
        } else {
            "SSO"
        };
        let role = if accounts.is_external(uid) {
            "external"
        } else {
            rank_text(accounts.rank(uid))
        };
        let until = accounts.external(uid).and_then(|external| external.until);
        vec![
            Cell::text(name),
            Cell::text(accounts.full_name(uid)),
            Cell::text(role),
            status,
            Cell::text(two_factor),
            Cell::time(until),
            Cell::time(seen.filter(|_| !is_unclaimed(accounts, uid))),
        ]
    });
    Row {
        id: Some(format!("={uid}")),
        cells,
    }
}

pub(crate) async fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let shared = admin.shared;
    let (uid, name) = admin.find_user(id)?;
    if shared.accounts.read(|accounts| accounts.is_app(&uid)) {
        return apps::admin::item(admin, name.as_str())
            .await
            .map_err(|_| invalid(format!("{name} is an app without a token")));
    }
    let mut item = Table::new(COLUMNS).details(name.as_str(), row(admin, &uid, name.as_str()));
    let rooms = requests::describe(shared, admin.actor, &uid).map(|member| member.rooms);
    let (groups, apps) = shared.accounts.read(|accounts| {
        let groups = accounts
            .groups
            .all()
            .filter(|(_, members)| members.contains(&uid));
        (
            groups.map(|group| group.0.to_owned()).collect(),
            accounts
                .apps_made_by(&uid)
                .map(|(app, _)| accounts.name_of(app))
                .collect(),
        )
    });
    let asked = uid.clone();
    let mut devices = shared
        .store
        .read(move |reader| reader.devices(&asked))
        .await?;
    devices.retain(|device| sign_in::is_signed_in(shared, device));
    let devices = devices.iter().map(|device| {
        format!(
            "{} (since {})",
            if device.name.is_empty() {
                "a program"
            } else {
                &device.name
            },
            admin.format_day(device.signed_in_at)
        )
    });
    item.add(
        "rooms",
        "Limited to rooms",
        rooms.clone().map_or(Cell::Empty, Cell::Names),
    );
    item.add("groups", "Groups", some_names(groups));
    item.add("apps", "Apps and webhooks", some_names(apps));
    item.add("devices", "Devices", some_names(devices.collect()));
    item.add("id", "ID", Cell::text(format!("={uid}")));
    let now = shared.now();
    item.actions = shared.accounts.read(|accounts| {
        let may_change = admin
            .actor
            .require_above(accounts.rank(&uid), name.as_str())
            .is_ok()
            && !accounts.erased.contains(&uid);
        if may_change {
            [
                role_forms(admin, accounts, &uid, rooms),
                account_forms(
                    admin,
                    accounts,
                    &uid,
                    name.as_str(),
                    accounts.muted_until(&uid, None, now).is_some(),
                ),
            ]
            .concat()
        } else {
            Vec::new()
        }
    });
    Ok(item)
}

/// `rooms` are those of an external member.
fn role_forms(
    admin: &Admin<'_>,
    accounts: &Accounts,
    uid: &Uid,
    rooms: Option<Vec<String>>,
) -> Vec<Form> {
    let role = |label, role| {
        Form::new(
            label,
            &Action::SetRole {
                user: format!("={uid}"),
                role,
            },
        )
    };
    let external = |label, until| {
        Form::new(
            label,
            &Action::SetExternal {
                user: format!("={uid}"),
                add: Vec::new(),
                remove: Vec::new(),
                until,
            },
        )
    };
    let end = accounts.external(uid).and_then(|external| external.until);
    let end = end.map_or_else(|| "never".to_owned(), |end| admin.format_day(end));
    let last_day = Date.field("until", "Last day").choices(["never"]);
    match (rooms, accounts.rank(uid)) {
        (Some(rooms), _) => vec![
            external("Change last day", end).with(last_day),
            external("Change rooms", String::new())
                .with(Rooms.field("add", "Add rooms"))
                .with(SomeOf.field("remove", "Remove rooms").choices(rooms)),
            role("Make full member", Rank::Member),
        ],
        _ if !accounts.is_member(uid) => Vec::new(),
        (None, Rank::Member) => {
            let promotion = (admin.actor.rank() == Rank::Owner)
                .then(|| role("Make administrator", Rank::Administrator));
            promotion
                .into_iter()
                .chain([external("Make external", String::new())
                    .with(Rooms.field("add", "Rooms that they keep"))
                    .with(last_day)])
                .collect()
        }
        (None, _) => vec![role("Make member", Rank::Member)],
    }
}

fn account_forms(
    admin: &Admin<'_>,
    accounts: &Accounts,
    uid: &Uid,
    name: &str,
    is_silenced: bool,
) -> Vec<Form> {
    let user = || format!("={uid}");
    let mut forms = Vec::new();
    let reason = || {
        Text.field("reason", "Reason")
            .hint("Optional, for the audit log")
    };
    let silence = |label, minutes: &str| {
        Form::new(
            label,
            &Action::Silence {
                user: user(),
                minutes: minutes.to_owned(),
                reason: String::new(),
            },
        )
    };
    if !accounts.is_removed(uid) && !is_unclaimed(accounts, uid) {
        let rename = Action::RenameUser {
            user: user(),
            name: name.to_owned(),
            free_old_name: false,
        };
        forms.extend([
            Form::new("Rename", &rename)
                .with(Text.field("name", "New name"))
                .with(
                    Flag.field("free_old_name", "Free the old name at once")
                        .hint("Otherwise it stays theirs for 90 days"),
                ),
            Form::new("Reset password", &Action::ResetPassword { user: user() }),
            if is_silenced {
                silence("Let them write again", "0")
            } else {
                silence("Silence", "60")
                    .with(Text.field("minutes", "Minutes"))
                    .with(reason())
            },
        ]);
    }
    if accounts.is_member(uid) {
        forms.push(Form::new(
            "Sign out everywhere",
            &Action::SignOut { user: user() },
        ));
    }
    forms.push(
        if accounts.is_banned(uid) && !accounts.has_only_expired(uid) {
            Form::new("Unban", &Action::Unban { user: user() })
        } else {
            Form::new(
                "Ban (deactivate)",
                &Action::Ban {
                    user: user(),
                    reason: String::new(),
                },
            )
            .with(reason())
        },
    );
    if admin.actor.rank() == Rank::Owner {
        forms.push(Form::new("Erase", &Action::Erase { user: user() }));
    }
    forms
}
