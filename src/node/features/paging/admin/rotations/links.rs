//! Reads and checks the options by which a rotation passes pages to other groups: `--then`, `--hours` and `--otherwise`.

use chat_markup::fold_name;
use chat_protocol::Refusal;
use chat_protocol::fact::on_call::{Rotation, WorkingHours};

use super::Options;
use crate::features::groups::admin::find_group;
use crate::features::paging::admin::fields::Rotating;
use crate::features::paging::on_call;
use crate::handler::admin::{Attempt, invalid};

pub(super) fn then(
    attempt: &Attempt<'_>,
    old: Option<&Rotation>,
    typed: &Options,
) -> Result<Option<String>, Refusal> {
    let kept = old.and_then(|rotation| rotation.then.as_deref());
    linked_group(attempt, "then", &typed.then, kept)
}

pub(super) fn hours(
    attempt: &Attempt<'_>,
    old: Option<&Rotation>,
    typed: &Options,
) -> Result<Option<WorkingHours>, Refusal> {
    let old = old.and_then(|rotation| rotation.hours.as_ref());
    let windows = match typed.hours.trim() {
        "" => old.map(|hours| hours.windows.clone()),
        "off" => None,
        text => Some(
            on_call::hours::parse(text)
                .map_err(|wrong| {
                    invalid(format!(
                        "cannot read the hours: {wrong}. Write them like 'mon-fri 08:00-16:00'"
                    ))
                })
                .map_err(attempt.in_field("hours"))?,
        ),
    };
    let kept = old.map(|hours| hours.otherwise.as_str());
    let otherwise = linked_group(attempt, "otherwise", &typed.otherwise, kept)?;
    let [hours_field, otherwise_field] = ["hours", "otherwise"].map(|key| attempt.field_name(key));
    match (windows, otherwise) {
        (Some(windows), Some(otherwise)) => Ok(Some(WorkingHours { windows, otherwise })),
        (Some(_), None) => Err(invalid(format!(
            "working hours need a group that is on call at all other times: set {otherwise_field} to a group, or {hours_field} to off"
        ))),
        (None, Some(otherwise)) if Some(otherwise.as_str()) != kept => Err(invalid(format!(
            "{otherwise_field} names the group for the time outside the working hours: also set {hours_field}, such as 'mon-fri 08:00-16:00'"
        ))),
        (None, _) => Ok(None),
    }
}

/// `group` has its new rotation.
pub(super) fn check(attempt: &Attempt<'_>, group: &Rotating) -> Result<(), Refusal> {
    let admin = attempt.admin;
    let [then, otherwise, escalate] =
        ["then", "otherwise", "escalate"].map(|key| attempt.field_name(key));
    if group.rotation.then.is_some() && group.rotation.escalate_s.is_none() {
        return Err(invalid(format!(
            "a rotation that never escalates cannot escalate to a group: set {then} to off, or {escalate} to a time such as 10m"
        )));
    }
    let roster = &group.roster;
    let now = admin.shared.now();
    for linked in group.rotation.linked_groups() {
        let name = &group.name;
        if linked == roster.group() {
            return Err(invalid(format!(
                "@{name} cannot pass pages to itself, which would be a cycle"
            )));
        }
        if roster.linked_to(linked, now).contains(roster.group()) {
            let linked = admin.group_label(roster, linked);
            return Err(invalid(format!(
                "that would be a cycle, because the pages of {linked} lead back to @{name} by {then} or {otherwise}"
            )));
        }
    }
    Ok(())
}

/// Returns the group's folded name.
fn linked_group(
    attempt: &Attempt<'_>,
    key: &str,
    typed: &str,
    kept: Option<&str>,
) -> Result<Option<String>, Refusal> {
    match typed.trim() {
        "" => Ok(kept.map(str::to_owned)),
        "off" => Ok(None),
        name => {
            let group = find_group(attempt.admin, name).map_err(|_| {
                let field = attempt.field_name(key);
                invalid(format!(
                    "there is no group {name} for {field}. Create it first"
                ))
            })?;
            Ok(Some(fold_name(&group.name)))
        }
    }
}
