//! Sets the members of a group, or deletes it.

use std::collections::BTreeSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::Group;
use chat_protocol::{Uid, UserName, request};

use super::list::find_group;
use crate::features::groups::requests;
use crate::handler::admin::{Attempt, Outcome, invalid, report};

pub(crate) async fn set(attempt: &Attempt<'_>, name: &str, members: &[String]) -> Outcome {
    UserName::parse(name.trim().trim_start_matches('@')).map_err(attempt.in_field("name"))?;
    requests::check_not_rotating(attempt.admin.shared, attempt.admin.actor, name)?;
    let members = Vec::from_iter(
        attempt
            .find_people("members", members)?
            .into_iter()
            .map(|person| person.0),
    );
    if let Ok(group) = find_group(attempt.admin, name)
        && !members.is_empty()
        && group
            .members
            .iter()
            .any(|member| !members.contains(&member.uid))
    {
        attempt.confirm(
            "Replace members",
            &format!(
                "@{} exists already. This replaces its members: {}.",
                group.name,
                names(&group)
            ),
        )?;
    }
    store(attempt, name, members).await
}

pub(crate) async fn change(
    attempt: &Attempt<'_>,
    name: &str,
    add: &[String],
    remove: &[String],
) -> Outcome {
    requests::check_not_rotating(attempt.admin.shared, attempt.admin.actor, name)?;
    let added = attempt.find_people("add", add)?;
    let removed = attempt.find_people("remove", remove)?;
    // Without this lock, two changes of one group could overwrite each other.
    let _alone = attempt.admin.shared.exclusive_change.lock().await;
    let present = find_group(attempt.admin, name)?
        .members
        .into_iter()
        .map(|member| member.uid);
    let members = present
        .chain(added.into_iter().map(|person| person.0))
        .filter(|uid| removed.iter().all(|person| person.0 != *uid));
    store(attempt, name, members.collect()).await
}

pub(crate) async fn delete(attempt: &Attempt<'_>, name: &str) -> Outcome {
    let group = find_group(attempt.admin, name)?;
    requests::check_not_needed(attempt.admin.shared, attempt.admin.actor, name)?;
    requests::check_not_rotating(attempt.admin.shared, attempt.admin.actor, name)?;
    attempt.confirm(
        "Delete group",
        &format!(
            "Messages and alerts with @{} will notify nobody. Its members are: {}.",
            group.name,
            names(&group)
        ),
    )?;
    let emptied = request::SetGroup {
        name: group.name.clone(),
        users: Vec::new(),
    };
    requests::set(attempt.admin.shared, attempt.admin.actor, emptied).await?;
    Ok(report(format!("Deleted the group @{}.", group.name)))
}

async fn store(attempt: &Attempt<'_>, name: &str, mut members: Vec<Uid>) -> Outcome {
    if members.is_empty() {
        return Err(
            invalid("a group needs at least one member. To get rid of a group, delete it").into(),
        );
    }
    // A person who is added again must not count twice for the group's size.
    let mut distinct = BTreeSet::new();
    members.retain(|uid| distinct.insert(uid.clone()));
    let change = request::SetGroup {
        name: name.trim().to_owned(),
        users: members.into_iter().map(UserRef::Uid).collect(),
    };
    let stored = requests::set(attempt.admin.shared, attempt.admin.actor, change).await?;
    let group = find_group(attempt.admin, name)?;
    Ok(report(format!(
        "@{} notifies {}.\n{}",
        group.name,
        names(&group),
        stored.warning.unwrap_or_default()
    )))
}

fn names(group: &Group) -> String {
    Vec::from_iter(group.members.iter().map(|member| member.name.as_str())).join(", ")
}
