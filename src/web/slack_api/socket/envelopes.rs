//! Gives an app's events the form of Slack's Events API.

use chat_markup::slack_markup::emoji_name;
use chat_protocol::requests::{AppDelivery, AppEvent, AppEventKind, EventPosition};
use chat_protocol::{MessageId, RoomRef};
use serde_json::{Value, json};

use crate::slack_api::bot::Bot;
use crate::slack_api::error::ApiError;
use crate::slack_api::ids;
use crate::slack_api::messages::MessageView;

pub(super) struct Envelope {
    pub(super) id: String,
    /// As JSON.
    pub(super) payload: String,
    /// The message that the event is about, and what has happened to it.
    pub(super) message: MessageId,
    pub(super) kind: AppEventKind,
    pub(super) position: Option<EventPosition>,
    /// How often any connection of the app has been sent it.
    pub(super) attempts: u32,
    pub(super) is_confirmed: bool,
}

impl Envelope {
    /// Returns the text for the next attempt.
    pub(super) fn text(&self) -> String {
        let Envelope {
            id,
            payload,
            attempts,
            ..
        } = self;
        let reason = if *attempts == 0 { "" } else { "timeout" };
        format!(
            r#"{{"type":"events_api","envelope_id":"{id}","accepts_response_payload":false,"retry_attempt":{attempts},"retry_reason":"{reason}","payload":{payload}}}"#
        )
    }

    pub(super) fn delivery(&self) -> Option<AppDelivery> {
        Some(AppDelivery {
            position: self.position.clone()?,
            id: self.id.clone(),
            attempts: self.attempts,
            confirmed: self.is_confirmed,
        })
    }
}

pub(super) async fn envelopes(bot: &Bot, events: &[AppEvent]) -> Result<Vec<Envelope>, ApiError> {
    // Not every library filters a bot's own events. A bot would then take its own reaction for an approval.
    let events = Vec::from_iter(events.iter().filter(|event| event.uid != *bot.uid()));
    let view = MessageView::of(bot, events.iter().map(|event| &event.message)).await?;
    let mention = format!("<@{}>", ids::user(bot.uid()));
    let mut all = Vec::new();
    for event in events {
        let mut shown = describe(&view, event);
        all.push(wrap(
            bot,
            format!("Ev{}", event.id.to_ascii_uppercase()),
            event,
            &shown,
        ));
        // As at Slack, a mention comes as both events, and a direct message only as the first.
        if event.kind == AppEventKind::Message
            && shown["channel_type"] != "im"
            && shown["text"]
                .as_str()
                .is_some_and(|text| text.contains(&mention))
        {
            shown["type"] = "app_mention".into();
            all.push(wrap(
                bot,
                format!("EvM{}", event.id.to_ascii_uppercase()),
                event,
                &shown,
            ));
        }
    }
    Ok(all)
}

fn describe(view: &MessageView<'_>, event: &AppEvent) -> Value {
    let (channel, channel_type) = match RoomRef::parse(&event.message.room) {
        Ok(RoomRef::Room(_)) => (ids::channel(&event.room_id), "channel"),
        Ok(RoomRef::Private(_)) => (ids::channel(&event.room_id), "group"),
        _ => (ids::direct(&event.room_id), "im"),
    };
    let mut message = view.message(&event.message, event.thread);
    let ts = ids::ts(event.ts);
    if let Some(uid) = &event.thread_uid {
        message["parent_user_id"] = ids::user(uid).into();
    }
    // The nodes erase a replaced text.
    let mut previous = json!({"type": "message", "text": ""});
    for field in ["user", "bot_id", "ts", "thread_ts"] {
        if let Some(value) = message.get(field) {
            previous[field] = value.clone();
        }
    }
    let reaction = |kind: &str| {
        json!({
            "type": kind,
            "user": ids::user(&event.uid),
            "reaction": emoji_name(event.emoji.as_deref().unwrap_or_default()),
            "item": {"type": "message", "channel": channel, "ts": message["ts"]},
            "item_user": message["user"],
            "event_ts": ts,
        })
    };
    let change = |subtype: &str, field: &str, value: &Value| json!({"type": "message", "subtype": subtype, "hidden": true, "ts": ts, "previous_message": previous, field: value});
    let mut shown = match event.kind {
        AppEventKind::ReactionAdded => return reaction("reaction_added"),
        AppEventKind::ReactionRemoved => return reaction("reaction_removed"),
        AppEventKind::Message => message.clone(),
        AppEventKind::Edit => change("message_changed", "message", &message),
        AppEventKind::Deletion => change("message_deleted", "deleted_ts", &message["ts"]),
    };
    shown["channel"] = channel.into();
    shown["channel_type"] = channel_type.into();
    shown["event_ts"] = ts.into();
    shown
}

fn wrap(bot: &Bot, id: String, event: &AppEvent, shown: &Value) -> Envelope {
    let authorization = json!({"team_id": ids::TEAM, "user_id": ids::user(bot.uid()), "is_bot": true, "is_enterprise_install": false});
    let payload = json!({
        "type": "event_callback",
        "team_id": ids::TEAM,
        "api_app_id": ids::app(bot.uid()),
        "event_id": id,
        "event_time": event.ts.0 / 1_000_000,
        "event": shown,
        "authorizations": [authorization],
    });
    let earlier = event.deliveries.iter().find(|delivery| delivery.id == id);
    Envelope {
        id,
        payload: payload.to_string(),
        message: event.message.id.clone(),
        kind: event.kind,
        position: event.position.clone(),
        attempts: earlier.map_or(0, |delivery| delivery.attempts),
        is_confirmed: earlier.is_some_and(|delivery| delivery.confirmed),
    }
}
