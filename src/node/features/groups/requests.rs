//! The requests `groups` and `set_group`.

use std::collections::BTreeSet;

use chat_markup::{fold_name, group_words};
use chat_protocol::accounts::UserRef;
use chat_protocol::fact::on_call::Rotation;
use chat_protocol::fact::{Change, Rank};
use chat_protocol::requests::Group;
use chat_protocol::{ErrorCode, Refusal, Uid, UserName, answer, request};

use crate::features::mentions;
use crate::handler::{Actor, find_person, find_recipient, forbidden};
use crate::shared::Shared;

/// With these limits, all groups fit into one frame.
const GROUPS_MAX: usize = 100;
pub(crate) const MEMBERS_MAX: usize = 50;

pub(super) async fn list(
    shared: &Shared,
    _: &Actor,
    _: request::Groups,
) -> Result<answer::Groups, Refusal> {
    Ok(groups_frame(shared))
}

pub(super) async fn set(
    shared: &Shared,
    actor: &Actor,
    request::SetGroup { name, users }: request::SetGroup,
) -> Result<answer::Groups, Refusal> {
    actor.require(Rank::Administrator, "change groups")?;
    let name = UserName::parse(name.strip_prefix('@').unwrap_or(&name))?.to_string();
    if users.is_empty() {
        check_not_needed(shared, actor, &name)?;
    }
    check_not_rotating(shared, actor, &name)?;
    if users.len() > MEMBERS_MAX {
        return Err(Refusal::field(
            "users",
            format!("has more than {MEMBERS_MAX} people"),
        ));
    }
    let (mut members, banned) = find_members(shared, &users)?;
    // The members keep their order, because a rotation begins with it.
    let mut distinct = BTreeSet::new();
    members.retain(|uid| distinct.insert(uid.clone()));
    let now = chat_protocol::Ts(i64::MAX);
    let (present, groups) = shared.accounts.read(|accounts| {
        (
            accounts.groups.members_at(&name, now).to_vec(),
            accounts.groups.all().count(),
        )
    });
    if present.is_empty() {
        check_new_group(shared, &name, members.is_empty(), groups)?;
    }
    let mut warnings = Vec::from_iter(
        (!banned.is_empty()).then(|| format!("left out, because banned: {}", banned.join(", "))),
    );
    if shared
        .accounts
        .read(|accounts| accounts.groups.was_paged(&name))
    {
        warnings.extend(device_warnings(shared, &members));
    }
    // A job of cron may set the same members every minute, in any order.
    if distinct != BTreeSet::from_iter(present) {
        let change = Change::Group {
            name,
            members,
            handover: false,
        };
        shared.decide(actor.author(), "", vec![change]).await?;
    }
    Ok(answer::Groups {
        warning: (!warnings.is_empty()).then(|| warnings.join("; ")),
        ..groups_frame(shared)
    })
}

pub(super) fn check_not_rotating(
    shared: &Shared,
    actor: &Actor,
    name: &str,
) -> Result<(), Refusal> {
    let name = name.trim().trim_start_matches('@');
    if !shared
        .accounts
        .read(|accounts| accounts.groups.rotates(name))
    {
        return Ok(());
    }
    let advice = actor.advice(
        "To put somebody else on call, add a cover with /oncall. To change its people, choose Rotate".to_owned(),
        format!(
            "To put somebody else on call, use /oncall or `chat group cover {name} PERSON`. \
             To end the rotation, run `chat group rotate {name} off`"
        ),
    );
    Err(forbidden(format!("@{name} rotates. {advice}")))
}

/// Fails if a rotation passes pages to the group, now or in a planned change.
pub(super) fn check_not_needed(shared: &Shared, actor: &Actor, name: &str) -> Result<(), Refusal> {
    let name = name.trim().trim_start_matches('@');
    let key = fold_name(name);
    let now = shared.now();
    let mut users = shared
        .accounts
        .read(|accounts| accounts.groups.for_paging());
    users.retain(|user| {
        let roster = shared.paging().roster(user);
        let rotations = roster.schedule().rotations_since(now);
        let mut links = rotations.flat_map(Rotation::linked_groups);
        links.any(|linked| linked == key)
    });
    if users.is_empty() {
        return Ok(());
    }
    let advice = actor.advice(
        "First change \"Escalate to\" or \"On call at other times\" there, under Rotate",
        "First change --then or --otherwise there, with `chat group rotate`",
    );
    Err(forbidden(format!(
        "@{name} cannot be deleted, because it gets pages from @{}. {advice}",
        users.join(", @")
    )))
}

pub(crate) fn device_warnings(shared: &Shared, people: &[Uid]) -> Vec<String> {
    let lacking = people.iter().filter(|uid| !shared.paging().has_device(uid));
    lacking
        .map(|uid| format!("{} has no notification device", shared.named_user(uid).name))
        .collect()
}

/// Also returns the names of the banned people, whom it leaves out. An on-call schedule that still names one of them must
/// not keep the others from being on call.
fn find_members(shared: &Shared, users: &[UserRef]) -> Result<(Vec<Uid>, Vec<String>), Refusal> {
    let mut members = Vec::new();
    let mut banned = Vec::new();
    for user in users {
        let (uid, name) = find_person(shared, user)?;
        // A list of only banned people is an error, and does not remove the group.
        let is_last_one = banned.len() + 1 == users.len();
        if shared.accounts.read(|accounts| accounts.is_banned(&uid)) && !is_last_one {
            banned.push(name.to_string());
        } else {
            members.push(find_recipient(shared, user)?);
        }
    }
    Ok((members, banned))
}

pub(crate) fn check_new_group(
    shared: &Shared,
    name: &str,
    is_empty: bool,
    groups: usize,
) -> Result<(), Refusal> {
    let (code, message) = if is_empty {
        (ErrorCode::NoSuchUser, format!("there is no group {name}"))
    } else if group_words().any(|word| word == fold_name(name))
        || mentions::user_named(shared, name).is_some()
    {
        (
            ErrorCode::NameTaken,
            format!("@{name} is already in use: choose another name for the group"),
        )
    } else if groups >= GROUPS_MAX {
        (
            ErrorCode::Forbidden,
            format!("a chat has {GROUPS_MAX} groups at most"),
        )
    } else {
        return Ok(());
    };
    Err(Refusal::new(code, message))
}

/// Returns the frame `groups`. It leaves out the people who are banned.
pub(crate) fn groups_frame(shared: &Shared) -> answer::Groups {
    let all: Vec<(String, Vec<Uid>)> = shared.accounts.read(|accounts| {
        let present = |members: &[Uid]| {
            members
                .iter()
                .filter(|uid| !accounts.is_banned(uid))
                .cloned()
                .collect()
        };
        accounts
            .groups
            .all()
            .map(|(name, members)| (name.to_owned(), present(members)))
            .collect()
    });
    let groups = all.into_iter().map(|(name, members)| Group {
        rotates: shared
            .accounts
            .read(|accounts| accounts.groups.rotates(&name))
            .then_some(true),
        name,
        members: members.iter().map(|uid| shared.named_user(uid)).collect(),
    });
    answer::Groups {
        warning: None,
        groups: groups.collect(),
    }
}
