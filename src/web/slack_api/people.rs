//! The methods that describe users and bots, and the people that a message names.

use std::collections::{BTreeSet, HashMap};

use chat_markup::fold_name;
use chat_protocol::accounts::UserRef;
use chat_protocol::requests::{FOUND_USERS_MAX, NamedUser, Person, PersonPresence};
use chat_protocol::{Uid, answer, request};
use serde_json::{Value, json};

use super::bot::Bot;
use super::error::ApiError;
use super::{Call, ids};

/// Some people and apps, as the node has described them.
#[derive(Default)]
pub(super) struct People {
    people: Vec<Person>,
    apps: Vec<NamedUser>,
    by_name: HashMap<String, Uid>,
}

impl People {
    /// Each user is a name, or `=` and an id. An app that only sends finds nobody.
    pub(super) async fn find(
        bot: &Bot,
        users: impl IntoIterator<Item = String>,
    ) -> Result<People, ApiError> {
        let names = BTreeSet::from_iter(users.into_iter().filter(|_| bot.may_read));
        let users = Vec::from_iter(names.iter().filter_map(|name| UserRef::parse(name).ok()));
        let mut found = People::default();
        for users in users.chunks(FOUND_USERS_MAX) {
            let users = users.to_vec();
            let answer::Users { people, apps } =
                bot.ask(request::FindUsers { users, watch: None }).await?;
            found.people.extend(people);
            found.apps.extend(apps);
        }
        found.by_name = found
            .all()
            .map(|(uid, name)| (fold_name(name), uid.clone()))
            .collect();
        Ok(found)
    }

    pub(super) fn first(&self) -> Option<Uid> {
        Some(self.all().next()?.0.clone())
    }

    pub(super) fn named(&self, name: &str) -> Option<&Uid> {
        self.by_name.get(&fold_name(name))
    }

    pub(super) fn name_of(&self, uid: &Uid) -> Option<&str> {
        Some(self.all().find(|(other, _)| *other == uid)?.1)
    }

    pub(super) fn is_app(&self, uid: &Uid) -> bool {
        self.apps.iter().any(|app| app.uid == *uid)
    }

    fn all(&self) -> impl Iterator<Item = (&Uid, &str)> {
        let people = self
            .people
            .iter()
            .map(|person| (&person.uid, person.name.as_str()));
        people.chain(self.apps.iter().map(|app| (&app.uid, app.name.as_str())))
    }

    async fn into_users(self, bot: &Bot) -> Result<Vec<Value>, ApiError> {
        let mut all = Vec::new();
        for people in self.people.chunks(FOUND_USERS_MAX) {
            let users = people
                .iter()
                .map(|person| UserRef::Uid(person.uid.clone()))
                .collect();
            let roles = bot.ask(request::FindRoles { users }).await?;
            all.extend(people.iter().map(|listed| person(listed, &roles)));
        }
        all.extend(self.apps.iter().map(app));
        Ok(all)
    }
}

pub(super) async fn info(call: &Call) -> Result<Value, ApiError> {
    Ok(json!({"user": find_user(&call.bot, call.arguments.required("user")?).await?}))
}

pub(super) async fn profile(call: &Call) -> Result<Value, ApiError> {
    let asked = call
        .arguments
        .text("user")
        .unwrap_or_else(|| ids::user(call.bot.uid()));
    Ok(json!({"profile": find_user(&call.bot, asked).await?["profile"]}))
}

/// An app that only sends finds only itself.
pub(super) async fn bot_info(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let unknown = || ApiError::new("bot_not_found", "there is no such app");
    let asked = call
        .arguments
        .text("bot")
        .unwrap_or_else(|| ids::bot(bot.uid()));
    let uid = ids::parse_user(&asked, &['B']).ok_or_else(unknown)?;
    let name = if uid == *bot.uid() {
        bot.name().to_owned()
    } else {
        People::find(bot, [format!("={uid}")])
            .await?
            .apps
            .pop()
            .ok_or_else(unknown)?
            .name
    };
    Ok(json!({"bot": {
        "id": asked,
        "name": name,
        "user_id": ids::user(&uid),
        "app_id": ids::app(&uid),
        "deleted": false,
        "updated": 0,
        "icons": {},
    }}))
}

async fn find_user(bot: &Bot, asked: String) -> Result<Value, ApiError> {
    bot.check_reads()?;
    let user = ids::parse_user(&asked, &['U']).map_or(asked, |uid| format!("={uid}"));
    let user = People::find(bot, [user])
        .await?
        .into_users(bot)
        .await?
        .pop();
    user.ok_or_else(|| ApiError::new("user_not_found", "there is no such user"))
}

/// The apps follow the people of the first page.
pub(super) async fn list(call: &Call) -> Result<Value, ApiError> {
    call.bot.check_reads()?;
    let after = call.arguments.user_cursor()?;
    let page = call
        .bot
        .ask(request::Directory {
            after,
            ..Default::default()
        })
        .await?;
    let mut people = page.people;
    let apps = page.apps;
    let mut next = page.next;
    // Without a limit, Slack lists all that it can.
    let limit = call
        .arguments
        .text("limit")
        .map(|_| call.arguments.limit())
        .transpose()?;
    if let Some(limit) = limit.filter(|limit| people.len() > *limit) {
        people.truncate(limit);
        next = people.last().map(|person| person.uid.to_string());
    }
    let apps = People::find(
        &call.bot,
        Vec::from_iter(apps.iter().map(|uid| format!("={uid}"))),
    )
    .await?;
    let members = People { people, ..apps }.into_users(&call.bot).await?;
    Ok(json!({"members": members, "response_metadata": {"next_cursor": next.unwrap_or_default()}}))
}

fn person(person: &Person, roles: &answer::Roles) -> Value {
    let mut user = user(
        &person.uid,
        &person.name,
        person.full_name.as_ref().unwrap_or(&person.name),
    );
    user["deleted"] = (person.presence == PersonPresence::Removed).into();
    user["is_admin"] = roles.administrators.contains(&person.uid).into();
    user["is_owner"] = roles.owners.contains(&person.uid).into();
    user["is_restricted"] = (person.external || person.guest).into();
    user["profile"]["status_text"] = person.status.as_deref().unwrap_or_default().into();
    user["profile"]["status_expiration"] = person
        .status_until
        .map_or(0, |until| until.0 / 1_000_000)
        .into();
    user
}

fn app(app: &NamedUser) -> Value {
    let mut user = user(&app.uid, &app.name, &app.name);
    user["is_bot"] = true.into();
    user["profile"]["bot_id"] = ids::bot(&app.uid).into();
    user
}

fn user(uid: &Uid, name: &str, full_name: &str) -> Value {
    json!({
        "id": ids::user(uid),
        "team_id": ids::TEAM,
        "name": name,
        "real_name": full_name,
        "deleted": false,
        "is_bot": false,
        "is_app_user": false,
        "is_admin": false,
        "is_owner": false,
        "updated": 0,
        "profile": {
            "display_name": name,
            "display_name_normalized": name,
            "real_name": full_name,
            "real_name_normalized": full_name,
            "avatar_hash": "",
            "status_text": "",
            "status_emoji": "",
            "team": ids::TEAM,
        },
    })
}
