//! The list of groups, such as `@oncall`.

use chat_markup::fold_name;
use chat_protocol::Refusal;
use chat_protocol::admin::FieldKind::{DateTime, OneOf, People, SomeOf, Text, Zone};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::fact::on_call::Rotation;
use chat_protocol::requests::Group;
use chat_protocol::zones::zone_name;

use crate::features::groups::requests::groups_frame;
use crate::features::paging::{DAY_S, DAYS_DEFAULT, ESCALATE_DEFAULT_S, duration_text, hours};
use crate::handler::admin::{Admin, Query, invalid};

const COLUMNS: &[(&str, &str)] = &[("name", "Name"), ("members", "Members")];

pub(crate) fn list(admin: &Admin<'_>, query: &Query) -> Result<Table, Refusal> {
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
        groups_frame(admin.shared)
            .groups
            .into_iter()
            .map(|group| (fold_name(&group.name), group))
            .collect(),
        row,
    )?;
    Ok(table)
}

pub(crate) fn find_group(admin: &Admin<'_>, name: &str) -> Result<Group, Refusal> {
    let key = fold_name(name.trim().trim_start_matches('@'));
    let found = groups_frame(admin.shared)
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

pub(crate) fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let group = find_group(admin, id)?;
    let mut item = Table::new(COLUMNS).details(format!("@{}", group.name), row(&group));
    if let Ok(rotating) = admin.find_rotating(id) {
        item.add("rotation", "Rotation", Cell::text(admin.summary(&rotating)));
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
                .read(|accounts| accounts.is_banned(uid))
        });
        people
            .map(|uid| admin.shared.named_user(uid).name)
            .collect()
    };
    let working = old.and_then(|rotation| rotation.hours.as_ref());
    let linked = |name: Option<&String>| {
        name.map_or("off".to_owned(), |name| {
            admin.shared.paging().group_spelling(name)
        })
    };
    let action = Action::RotateGroup {
        name: group.name.clone(),
        people: old.map_or_else(|| names(group), listed),
        every: duration_text(old.map_or(DAYS_DEFAULT, |rotation| rotation.days) * DAY_S),
        from: String::new(),
        zone: old
            .map(|rotation| rotation.zone.clone())
            .or_else(|| zone_name(&admin.zone))
            .unwrap_or_default(),
        escalate: old
            .map_or(Some(ESCALATE_DEFAULT_S), |rotation| rotation.escalate_s)
            .map_or("off".to_owned(), duration_text),
        then: linked(old.and_then(|rotation| rotation.then.as_ref())),
        hours: working.map_or("off".to_owned(), |working| hours::to_text(&working.windows)),
        otherwise: linked(working.map(|working| &working.otherwise)),
    };
    let start = match old {
        Some(_) => "In the time zone below. Leave it empty to keep the present shift",
        None => "In the time zone below. Leave it empty to begin now",
    };
    let others = groups_frame(admin.shared).groups.into_iter();
    let others = others
        .map(|other| other.name)
        .filter(|name| *name != group.name);
    let links = Vec::from_iter(std::iter::once("off".to_owned()).chain(others));
    Form::new("Rotate", &action)
        .with(People.field("people", "People, in order"))
        .with(
            Text.field("every", "Length of a shift")
                .hint("Whole days")
                .choices(["1 d", "7 d", "14 d"]),
        )
        .with(DateTime.field("from", "First shift").hint(start))
        .with(Zone.field("zone", "Time zone"))
        .with(
            Text.field("escalate", "Escalate after")
                .choices(["5 min", "10 min", "30 min", "off"]),
        )
        .with(
            OneOf
                .field("then", "Escalate to")
                .hint("With off, a page escalates to the next person in the list")
                .choices(&links),
        )
        .with(
            Text.field("hours", "Working hours")
                .choices(["mon-fri 08:00-16:00", "off"]),
        )
        .with(
            OneOf
                .field("otherwise", "On call at other times")
                .hint("Working hours need such a group")
                .choices(&links),
        )
}
