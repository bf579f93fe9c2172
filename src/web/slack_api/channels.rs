//! The methods that list and describe channels. A channel is one of the app's rooms, or its direct conversation with somebody.

use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::requests::AppRoom;
use chat_protocol::{RoomRef, Uid, request};
use serde_json::{Value, json};

use super::bot::{Bot, Channel, ChannelKind};
use super::error::ApiError;
use super::{Call, ids};

/// An app has no conversations with several people, so `mpim` adds nothing.
const TYPES: [&str; 4] = ["public_channel", "private_channel", "im", "mpim"];

pub(super) async fn list(call: &Call) -> Result<Value, ApiError> {
    shared_with(call, None).await
}

/// `users.conversations`
pub(super) async fn of_user(call: &Call) -> Result<Value, ApiError> {
    let parse = |id: String| {
        ids::parse_user(&id, &['U'])
            .ok_or_else(|| ApiError::new("user_not_found", "user is an id that begins with U"))
    };
    let other = call
        .arguments
        .text("user")
        .map(parse)
        .transpose()?
        .filter(|uid| uid != call.bot.uid());
    if other.is_some() {
        call.bot.check_reads()?;
    }
    shared_with(call, other.as_ref()).await
}

/// The first page has all rooms, and the conversations follow.
async fn shared_with(call: &Call, user: Option<&Uid>) -> Result<Value, ApiError> {
    let Call { bot, arguments, .. } = call;
    let types = arguments
        .text("types")
        .unwrap_or_else(|| TYPES[0].to_owned());
    let has_type = |name| types.split(',').any(|asked| asked.trim() == name);
    if !TYPES.into_iter().any(has_type) {
        return Err(ApiError::new(
            "invalid_types",
            format!("the types are: {}", TYPES.join(", ")),
        ));
    }
    let after = arguments.user_cursor()?;
    let mut channels = Vec::new();
    let mut next = None;
    let is_asked = |room: &&AppRoom| {
        has_type(if is_private(room) {
            "private_channel"
        } else {
            "public_channel"
        }) && !(room.archived && arguments.flag("exclude_archived") == Some(true))
            && after.is_none()
    };
    for room in Vec::from_iter(bot.rooms.iter().filter(is_asked)) {
        match user {
            Some(user) if !is_member(bot, room, user).await? => {}
            _ => channels.push(describe_room(room)),
        }
    }
    if has_type("im") && bot.may_read {
        let page = bot.ask(request::AppConversations { after }).await?;
        let users = page.users.iter();
        channels.extend(
            users
                .filter(|other| user.is_none_or(|user| user == *other))
                .map(describe_direct),
        );
        next = page.next;
    }
    Ok(
        json!({"channels": channels, "response_metadata": {"next_cursor": next.unwrap_or_default()}}),
    )
}

/// Members are listed by their ids, so the page that begins just before this id tells.
async fn is_member(bot: &Bot, room: &AppRoom, user: &Uid) -> Result<bool, ApiError> {
    let mut before = user.to_string();
    before.pop();
    bot.join(room).await?;
    let page = bot
        .ask(request::RoomMembers {
            room: RoomRef::parse(&room.room)?,
            after: Some(before),
            bounded: None,
        })
        .await?;
    Ok(page.members.iter().any(|member| member.uid == *user))
}

pub(super) async fn info(call: &Call) -> Result<Value, ApiError> {
    Ok(describe(
        &call
            .bot
            .channel(&call.arguments.required("channel")?)
            .await?,
    ))
}

pub(super) async fn open(call: &Call) -> Result<Value, ApiError> {
    let asked = call
        .arguments
        .text("channel")
        .map_or_else(|| call.arguments.required("users"), Ok)?;
    if asked.contains(',') {
        return Err(ApiError::new(
            "too_many_users",
            "an app has conversations with one person each",
        ));
    }
    Ok(describe(
        &call
            .bot
            .channel(asked.trim_matches(['[', '"', ']']))
            .await?,
    ))
}

pub(super) async fn members(call: &Call) -> Result<Value, ApiError> {
    let channel = readable_channel(call).await?;
    let limit = call.arguments.limit()?;
    let room = channel.room;
    let after = call.arguments.user_cursor()?;
    let page = call
        .bot
        .ask(request::RoomMembers {
            room,
            after,
            bounded: None,
        })
        .await?;
    let mut members = page.members;
    let mut next = page.next;
    if members.len() > limit {
        members.truncate(limit);
        next = members.last().map(|member| member.uid.to_string());
    }
    let members = Vec::from_iter(members.iter().map(|member| ids::user(&member.uid)));
    Ok(json!({"members": members, "response_metadata": {"next_cursor": next.unwrap_or_default()}}))
}

pub(super) fn is_private(room: &AppRoom) -> bool {
    room.room.starts_with(PRIVATE_PREFIX)
}

pub(super) async fn readable_channel(call: &Call) -> Result<Channel, ApiError> {
    call.bot.check_reads()?;
    call.bot.channel(&call.arguments.required("channel")?).await
}

fn describe(channel: &Channel) -> Value {
    match &channel.kind {
        ChannelKind::Room(room) => json!({"channel": describe_room(room)}),
        ChannelKind::Direct(uid) => json!({"channel": describe_direct(uid)}),
    }
}

fn describe_direct(uid: &Uid) -> Value {
    json!({"id": ids::direct(uid.as_str()), "is_im": true, "user": ids::user(uid), "created": 0, "is_archived": false, "is_org_shared": false})
}

/// Libraries require times that an app is not told. Slack writes 0 for an unknown time.
fn describe_room(room: &AppRoom) -> Value {
    let name = room.room.trim_start_matches(PRIVATE_PREFIX);
    json!({
        "id": ids::channel(&room.id),
        "name": name,
        "name_normalized": name,
        "created": 0,
        "is_channel": true,
        "is_group": false,
        "is_im": false,
        "is_mpim": false,
        "is_member": true,
        "is_private": is_private(room),
        "is_archived": room.archived,
        "is_general": room.room == chat_protocol::FIRST_ROOM,
        "is_shared": false,
        "is_org_shared": false,
        "topic": {"value": room.topic, "creator": "", "last_set": 0},
        "purpose": {"value": "", "creator": "", "last_set": 0},
    })
}
