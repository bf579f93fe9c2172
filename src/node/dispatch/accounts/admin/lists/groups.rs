//! The list of groups, such as `@oncall`.

use chat_markup::fold_name;
use chat_protocol::Refusal;
use chat_protocol::admin::FieldKind::{People, SomeOf, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::requests::Group;

use crate::dispatch::accounts::admin::filter::Query;
use crate::dispatch::accounts::admin::{Admin, invalid};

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
            .map(|it| (fold_name(&it.name), it))
            .collect(),
        row,
    )?;
    Ok(table)
}

pub(in crate::dispatch::accounts::admin) fn find_group(
    admin: &Admin<'_>,
    name: &str,
) -> Result<Group, Refusal> {
    let key = fold_name(name.trim().trim_start_matches('@'));
    let found = admin
        .shared
        .groups()
        .groups
        .into_iter()
        .find(|it| fold_name(&it.name) == key);
    found.ok_or_else(|| invalid(format!("there is no group {name}")))
}

fn names(group: &Group) -> Vec<String> {
    group.members.iter().map(|it| it.name.clone()).collect()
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
        Form::new("Delete", &Action::DeleteGroup { name: group.name }),
    ];
    Ok(item)
}
