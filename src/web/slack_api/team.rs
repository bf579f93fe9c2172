//! The methods `auth.test`, `team.info` and `usergroups.…`.

use chat_protocol::request;
use serde_json::{Value, json};

use super::error::ApiError;
use super::{Call, ids};

pub(super) async fn auth_test(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    Ok(json!({
        "url": bot.web_url()?,
        "team": team_name(call).await?,
        "team_id": ids::TEAM,
        "user": bot.name(),
        "user_id": ids::user(bot.uid()),
        "bot_id": ids::bot(bot.uid()),
        "is_enterprise_install": false,
    }))
}

pub(super) async fn info(call: &Call) -> Result<Value, ApiError> {
    Ok(json!({"team": {
        "id": ids::TEAM,
        "name": team_name(call).await?,
        "url": call.bot.web_url()?,
        "domain": "chat",
        "email_domain": "",
        "icon": {"image_default": true},
    }}))
}

pub(super) async fn groups(call: &Call) -> Result<Value, ApiError> {
    call.bot.check_reads()?;
    let groups = call.bot.ask(request::Groups {}).await?.groups;
    let groups = groups.iter().map(|group| {
        json!({
            "id": ids::group(&group.name),
            "team_id": ids::TEAM,
            "is_usergroup": true,
            "name": group.name,
            "handle": group.name,
            "description": "",
            "date_delete": 0,
            "user_count": group.members.len(),
            "users": Vec::from_iter(group.members.iter().map(|member| ids::user(&member.uid))),
        })
    });
    Ok(json!({"usergroups": Vec::from_iter(groups)}))
}

pub(super) async fn group_members(call: &Call) -> Result<Value, ApiError> {
    call.bot.check_reads()?;
    let id = call.arguments.required("usergroup")?;
    let groups = call.bot.ask(request::Groups {}).await?.groups;
    let group = groups.iter().find(|group| ids::group(&group.name) == id);
    let group = group.ok_or_else(|| {
        ApiError::new(
            "no_such_subteam",
            "usergroups.list has the ids of the groups",
        )
    })?;
    Ok(json!({"users": Vec::from_iter(group.members.iter().map(|member| ids::user(&member.uid)))}))
}

async fn team_name(call: &Call) -> Result<String, ApiError> {
    let name = call.bot.ask(request::Team {}).await?.name;
    Ok(name.unwrap_or_else(|| "chat".to_owned()))
}
