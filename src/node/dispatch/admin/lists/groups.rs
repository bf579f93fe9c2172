//! The list of groups, such as `@oncall`.

use chat_markup::fold_name;
use chat_protocol::Refusal;
use chat_protocol::admin::FieldKind::{People, SomeOf, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::fact::on_call::Rotation;
use chat_protocol::requests::Group;

use crate::dispatch::admin::filter::Query;
use crate::dispatch::admin::on_call::{DAY_S, DAYS_DEFAULT, ESCALATE_DEFAULT_S, duration_text};
use crate::dispatch::admin::{Admin, invalid};

const COLUMNS: &[(&str, &str)] = &[("name", "Name"), ("members", "Members")];

pub(super) fn list(admin: &Admin<'_>, query: &Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    table.actions = vec![
        Form::new(
            "Create group",
            &Action::SetGroup {
                name: String::new(),
                members: Vec::new(),
            },
        )
        .with(
            Text.field("name", "Name")
                .hint("Such as oncall. A message with @oncall then notifies its members"),
        )
        .with(People.field("members", "Members")),
    ];
    query.fill(
        &mut table,
        admin
            .shared
            .groups()
            .groups
            .into_iter()
            .map(|group| (fold_name(&group.name), group))
            .collect(),
        row,
    )?;
    Ok(table)
}

pub(in crate::dispatch::admin) fn find_group(
    admin: &Admin<'_>,
    name: &str,
) -> Result<Group, Refusal> {
    let key = fold_name(name.trim().trim_start_matches('@'));
    let found = admin
        .shared
        .groups()
        .groups
        .into_iter()
        .find(|group| fold_name(&group.name) == key);
    found.ok_or_else(|| invalid(format!("there is no group {name}")))
}

fn names(group: &Group) -> Vec<String> {
    group
        .members
        .iter()
        .map(|member| member.name.clone())
        .collect()
}

fn row(group: &Group) -> Row {
    Row {
        id: Some(group.name.clone()),
        cells: vec![Cell::text(&group.name), Cell::Names(names(group))],
    }
}

pub(super) fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let group = find_group(admin, id)?;
    let mut item = Table::new(COLUMNS).details(format!("@{}", group.name), row(&group));
    if let Ok(rotating) = admin.find_rotating(id) {
        item.add("rotation", "Rotation", Cell::text(rotating.summary()));
        item.actions = vec![
            rotate_form(admin, &group, Some(&rotating.rotation)),
            Form::new("Stop rotation", &Action::StopRotation { name: group.name }),
        ];
        return Ok(item);
    }
    item.actions = vec![
        Form::new(
            "Change members",
            &Action::ChangeGroup {
                name: group.name.clone(),
                add: Vec::new(),
                remove: Vec::new(),
            },
        )
        .with(People.field("add", "Add people"))
        .with(
            SomeOf
                .field("remove", "Remove people")
                .choices(names(&group)),
        ),
        rotate_form(admin, &group, None),
        Form::new("Delete", &Action::DeleteGroup { name: group.name }),
    ];
    Ok(item)
}

fn rotate_form(admin: &Admin<'_>, group: &Group, old: Option<&Rotation>) -> Form {
    let listed = |old: &Rotation| {
        let people = old.people.iter().filter(|uid| {
            !admin
                .shared
                .accounts
                .look(|accounts| accounts.is_banned(uid))
        });
        people
            .map(|uid| admin.shared.named_user(uid).name)
            .collect()
    };
    let action = Action::RotateGroup {
        name: group.name.clone(),
        people: old.map_or_else(|| names(group), listed),
        every: duration_text(old.map_or(DAYS_DEFAULT, |rotation| rotation.days) * DAY_S),
        from: String::new(),
        zone: old
            .map(|rotation| rotation.zone.as_str())
            .or(admin.zone.iana_name())
            .unwrap_or_default()
            .to_owned(),
        escalate: old
            .map_or(Some(ESCALATE_DEFAULT_S), |rotation| rotation.escalate_s)
            .map_or("off".to_owned(), duration_text),
    };
    let start = match old {
        Some(_) => {
            "Leave it empty to keep the present shift, or write a time such as 2027-03-22 09:00"
        }
        None => "Such as 2027-03-22 09:00. Leave it empty to begin now",
    };
    Form::new("Rotate", &action)
        .with(People.field("people", "People, in order"))
        .with(
            Text.field("every", "Length of a shift")
                .hint("Whole days, such as 1d or 7d"),
        )
        .with(Text.field("from", "First shift").hint(start))
        .with(
            Text.field("zone", "Time zone")
                .hint("Such as Europe/Berlin"),
        )
        .with(
            Text.field("escalate", "Escalate after")
                .hint("The next person is then paged too. Such as 10m, or off"),
        )
}
