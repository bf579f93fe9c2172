//! The team's settings as a list.

use chat_protocol::Refusal;
use chat_protocol::admin::FieldKind::{Rooms, SomeOf, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::fact::Rank;

use crate::features::people;
use crate::features::team::admission::announced_access;
use crate::features::team::requests;
use crate::handler::admin::{
    Admin, Query, invalid, retention_days, retention_field, retention_text,
};

/// The form offers this many guests, those who were online last.
const GUESTS_MAX: usize = 1_000;

struct Setting {
    key: &'static str,
    title: &'static str,
    value: Cell,
    /// The lowest role that may change it.
    role: Rank,
    form: Form,
}

fn guest_choices(admin: &Admin<'_>) -> Vec<String> {
    let mut guests = people::guests(admin.shared);
    guests.truncate(GUESTS_MAX);
    let choices = guests.iter().map(|guest| {
        match guests
            .iter()
            .filter(|other| other.name == guest.name)
            .count()
        {
            1 => guest.name.clone(),
            _ => format!("{}={}", guest.name, guest.uid),
        }
    });
    choices.collect()
}

fn access_setting(admin: &Admin<'_>, is_open: bool) -> (Cell, Form) {
    if is_open {
        let guests = guest_choices(admin);
        let mut form = Form::new(
            "Make invite-only",
            &Action::MakeInviteOnly { keep: Vec::new() },
        );
        form.fields.extend(
            (!guests.is_empty())
                .then(|| SomeOf.field("keep", "Guests who may stay").choices(guests)),
        );
        (Cell::warning("open"), form)
    } else {
        (
            Cell::text("invite-only"),
            Form::new("Open to everybody", &Action::OpenChat {}),
        )
    }
}

fn offline_copies_setting(admin: &Admin<'_>) -> Setting {
    let is_off = admin
        .shared
        .accounts
        .read(|accounts| accounts.team.forbids_offline_copies);
    let (value, button) = if is_off {
        ("off", "Turn on")
    } else {
        ("on", "Turn off")
    };
    Setting {
        key: "offline-copies",
        title: "Offline copies on devices",
        value: Cell::text(value),
        role: Rank::Owner,
        form: Form::new(button, &Action::AllowOfflineCopies { on: is_off }),
    }
}

fn all_settings(admin: &Admin<'_>) -> [Setting; 6] {
    let team = requests::settings(admin.shared, admin.actor);
    let is_open = announced_access(admin.shared).is_open();
    let (is_required, days) = admin.shared.accounts.read(|accounts| {
        (
            accounts.second_factors.is_required,
            accounts.retention.of(None).map(|limit| limit.days),
        )
    });
    let name = team.name.unwrap_or_default();
    let (access, access_form) = access_setting(admin, is_open);
    let (rule, rule_button) = if is_required {
        ("required", "Make optional")
    } else {
        ("optional", "Require of everybody")
    };
    [
        Setting {
            key: "name",
            title: "Team name",
            value: Cell::text(&name),
            role: Rank::Administrator,
            form: Form::new("Rename", &Action::SetTeamName { name })
                .with(Text.field("name", "Team name")),
        },
        Setting {
            key: "rooms",
            title: "Rooms for new members",
            value: Cell::Names(team.rooms.clone()),
            role: Rank::Administrator,
            form: Form::new("Change rooms", &Action::SetTeamRooms { rooms: team.rooms }).with(
                Rooms
                    .field("rooms", "Rooms")
                    .hint("New members join these and the lobby"),
            ),
        },
        Setting {
            key: "access",
            title: "Access",
            value: access,
            role: Rank::Owner,
            form: access_form,
        },
        Setting {
            key: "2fa",
            title: "Two-factor authentication",
            value: Cell::text(rule),
            role: Rank::Owner,
            form: Form::new(rule_button, &Action::RequireTwoFactor { on: !is_required }),
        },
        Setting {
            key: "retention",
            title: "Retention of all messages",
            value: Cell::Text(retention_text(days)),
            role: Rank::Owner,
            form: Form::new(
                "Set retention",
                &Action::SetTeamRetention {
                    days: retention_days(days),
                    now: false,
                },
            )
            .with(retention_field()),
        },
        offline_copies_setting(admin),
    ]
}

pub(crate) fn settings(admin: &Admin<'_>, query: &Query) -> Result<Table, Refusal> {
    let mut table = Table::new(&[("setting", "Setting"), ("value", "Value")]);
    let keyed = all_settings(admin)
        .into_iter()
        .enumerate()
        .map(|(at, setting)| (at.to_string(), setting));
    query.fill(&mut table, keyed.collect(), |setting| Row {
        id: Some(setting.key.to_owned()),
        cells: vec![Cell::text(setting.title), setting.value.clone()],
    })?;
    Ok(table)
}

pub(crate) fn setting(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let found = all_settings(admin)
        .into_iter()
        .find(|setting| setting.key == id)
        .ok_or_else(|| invalid(format!("there is no setting {id}")))?;
    let mut item = RowDetails {
        title: found.title.to_owned(),
        ..RowDetails::default()
    };
    item.add("value", "Now", found.value);
    if admin.actor.rank() >= found.role {
        item.actions.push(found.form);
    } else {
        item.add("role", "Can be changed by", Cell::text("an owner"));
    }
    Ok(item)
}
