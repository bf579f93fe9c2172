//! The requests `notify` and `seen`, by which people change what notifies them on all their devices.

use std::sync::Arc;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::accounts::UserRef;
use chat_protocol::fact::{Author, Change, Ignored};
use chat_protocol::limits::PAUSE_MINUTES_MAX;
use chat_protocol::notify::{NotifyLevel, NotifySettings, QuietHours};
use chat_protocol::register::{Preference, Register};
use chat_protocol::zones::{find_zone, zone_name};
use chat_protocol::{ErrorCode, Refusal, RoomRef, VersionVector, answer, request};

use super::delivery::web_push::new_push_key;
use super::user_settings::{notify_settings, paused_until, take_preferences};
use crate::accounts::facts::Accounts;
use crate::features::mentions::{check_ignored, check_keywords};
use crate::handler::{
    RequestContext, RequestError, check_secure, decide_own_settings, existing_room,
};
use crate::store::StoreError;

pub(super) async fn notify(
    context: &RequestContext,
    mut change: request::Notify,
) -> Result<answer::Notify, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let preferences = [
        changed_level(context, change.room.take(), change.level).await?,
        changed_pause(context, change.pause)?,
    ];
    if let Some(change) = changed_settings(context, change)? {
        let what = "keywords, ignored people and quiet hours";
        check_secure(context, what)?;
        decide_own_settings(context, change, &format!("{what} on all devices")).await?;
    }
    store_preferences(context, &Vec::from_iter(preferences.into_iter().flatten())).await?;
    shared.watchers.add(uid);
    Ok(notify_answer(context).await)
}

pub(super) async fn store_preferences(
    context: &RequestContext,
    preferences: &[Preference],
) -> Result<(), StoreError> {
    if preferences.is_empty() {
        return Ok(());
    }
    let rows = Vec::from_iter(preferences.iter().map(|new| new.row(&context.user.uid)));
    // The task goes on if the client leaves, so that memory and disk agree.
    let node = Arc::clone(&context.shared);
    let storing = context.shared.tasks.spawn_boxed(async move {
        let stored = node.store_rows(rows).await;
        stored.map(|news| take_preferences(&node, &news))
    });
    storing.await.unwrap_or(Err(StoreError::Closed))
}

/// Records that the user has seen the alerts of these messages, so that no target gets them.
pub(super) async fn seen(
    context: &RequestContext,
    request::Seen { room, since }: request::Seen,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let room = existing_room(context, Some(room)).await?;
    let has_targets = shared
        .accounts
        .read(|accounts| accounts.has_added_targets(uid));
    if let Some(room) = room.filter(|_| has_targets) {
        // Each other log would add a row on all nodes, and has nothing that is new enough to be sent.
        let since = since.restricted_to(&shared.retirement().shorten(&shared.store.held()));
        let rows = Register::notify_seen(uid, room).rows(&VersionVector::new(), &since);
        shared.store_rows(rows).await?;
    }
    Ok(answer::Done {})
}

/// Returns the user's settings. The first member who asks makes the chat's key for Web Push.
pub(super) async fn notify_answer(context: &RequestContext) -> Box<NotifySettings> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let lacks_key =
        |accounts: &Accounts| accounts.push_keys().next().is_none() && !accounts.is_guest(uid);
    if !shared.notifications().options().is_off && shared.accounts.read(lacks_key) {
        let _alone = shared.exclusive_change.lock().await;
        if shared.accounts.read(lacks_key)
            && let Some(key) = new_push_key()
        {
            let change = Change::PushKey(key);
            if let Err(error) = shared.decide(Author::Machine, "", vec![change]).await {
                tracing::warn!(%error, "cannot store a key for Web Push");
            }
        }
    }
    Box::new(notify_settings(
        shared,
        uid,
        Some(context.user.sign_in().at),
    ))
}

async fn changed_level(
    context: &RequestContext,
    room: Option<RoomRef>,
    level: Option<NotifyLevel>,
) -> Result<Option<Preference>, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let (room, level) = match (existing_room(context, room).await?, level) {
        (Some(room), Some(level)) => (room, level),
        (None, None) => return Ok(None),
        (Some(_), None) => return Err(Refusal::field("level", "is missing").into()),
        (None, Some(_)) => return Err(Refusal::field("room", "is missing").into()),
    };
    let preferences = &shared.notifications().preferences;
    let stored = preferences.chosen_level(uid, &room).unwrap_or_default();
    let is_new = preferences.level(uid, &room) != level;
    Ok(is_new.then(|| Preference::Level(room, stored.with_level(shared.now(), level))))
}

fn changed_pause(
    context: &RequestContext,
    minutes: Option<u32>,
) -> Result<Option<Preference>, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let minutes = minutes.filter(|minutes| *minutes > 0 || paused_until(shared, uid).is_some());
    if minutes > Some(PAUSE_MINUTES_MAX) {
        return Err(Refusal::new(
            ErrorCode::BadFrame,
            format!("you can pause notifications for {PAUSE_MINUTES_MAX} minutes at most"),
        ));
    }
    let stored = shared.notifications().preferences.pause(uid);
    Ok(minutes.map(|minutes| Preference::Pause(stored.changed(shared.now(), minutes as u16))))
}

/// Returns the change of those settings that are facts; `None` if they stay as they are.
fn changed_settings(
    context: &RequestContext,
    change: request::Notify,
) -> Result<Option<Change>, Refusal> {
    let uid = &context.user.uid;
    let stored = context
        .shared
        .accounts
        .read(|accounts| accounts.settings(uid));
    let words = change.words.map(check_keywords).transpose()?;
    let known = stored.ignore.as_deref().unwrap_or_default();
    let ignore = change.ignore.map(|users| ignored(context, users, known));
    let quiet = change.quiet.as_deref().map(check_quiet).transpose()?;
    let zone = change.zone.as_deref().map(check_zone).transpose()?;
    if quiet.as_ref().is_some_and(|hours| !hours.is_empty())
        && zone.is_none()
        && stored.zone.is_none()
    {
        return Err(Refusal::field("zone", "is missing"));
    }
    let change = Change::NotifySettings {
        uid: uid.clone(),
        words: words.filter(|new| Some(new) != stored.words.as_ref()),
        ignore: ignore
            .transpose()?
            .filter(|new| Some(new) != stored.ignore.as_ref()),
        quiet: quiet.filter(|new| Some(new) != stored.quiet.as_ref()),
        zone: zone.filter(|new| Some(new) != stored.zone.as_ref()),
    };
    Ok(Some(change).filter(|change| change.blank().as_ref() != Some(change)))
}

fn check_quiet(text: &str) -> Result<String, Refusal> {
    match QuietHours::parse(text) {
        Some(hours) => Ok(hours.to_string()),
        None if text.is_empty() => Ok(String::new()),
        None => Err(Refusal::new(
            ErrorCode::BadFrame,
            "quiet hours need two times, such as 22:00-07:00",
        )),
    }
}

fn check_zone(name: &str) -> Result<String, Refusal> {
    let name = find_zone(name).as_ref().and_then(zone_name);
    name.ok_or_else(|| {
        Refusal::new(
            ErrorCode::BadFrame,
            "unknown time zone: use a name such as Europe/Berlin",
        )
    })
}

/// Looks the users up. An id that is in the `known` list stays as it is, even if the node has forgotten that guest.
fn ignored(
    context: &RequestContext,
    users: Vec<UserRef>,
    known: &[Ignored],
) -> Result<Vec<Ignored>, Refusal> {
    let mut list: Vec<Ignored> = Vec::new();
    for user in check_ignored(users)? {
        let known = known
            .iter()
            .find(|known| user == UserRef::Uid(known.uid.clone()));
        let entry = match known {
            Some(known) => known.clone(),
            None => {
                let (uid, name) = context.find_known_user(&user)?;
                let is_guest = context
                    .shared
                    .accounts
                    .read(|accounts| accounts.is_guest(&uid));
                let name = is_guest.then_some(name);
                Ignored { uid, name }
            }
        };
        if entry.uid == context.user.uid {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                "you cannot ignore yourself",
            ));
        }
        if !list.iter().any(|listed| listed.uid == entry.uid) {
            list.push(entry);
        }
    }
    Ok(list)
}
