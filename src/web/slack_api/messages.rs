//! Turns the chat's messages into Slack's, and the text of a call into Markdown.

use std::cell::RefCell;

use chat_markup::slack_markup::{Ids, Names, as_typed, emoji_name, from_markdown, slack_message};
use chat_markup::{convert_guarding_bots, signed_mentions};
use chat_protocol::Ts;
use chat_protocol::server::Message;
use serde_json::{Value, json};

use super::bot::Bot;
use super::error::ApiError;
use super::people::People;
use super::posting::NONCE_PREFIX;
use super::{files, ids};
use crate::app_session::bot_names;
use crate::hooks::is_hook_nonce;

/// The people and rooms that some messages name.
pub(super) struct MessageView<'a> {
    bot: &'a Bot,
    people: People,
}

impl<'a> MessageView<'a> {
    pub(super) async fn of<'m>(
        bot: &'a Bot,
        messages: impl IntoIterator<Item = &'m Message>,
    ) -> Result<MessageView<'a>, ApiError> {
        let mut users = Vec::new();
        for message in messages {
            users.push(format!("={}", message.uid));
            users.extend(signed_mentions(message.text.as_deref().unwrap_or_default()).concat());
            users.extend(message.reactions.values().flatten().cloned());
        }
        Ok(MessageView {
            bot,
            people: People::find(bot, users).await?,
        })
    }

    /// `thread` is the time of the thread's first message.
    pub(super) fn message(&self, message: &Message, thread: Option<Ts>) -> Value {
        let user = ids::user(&message.uid);
        let mut shown =
            json!({"type": "message", "user": user, "ts": ids::ts(message.ts), "team": ids::TEAM});
        shown["text"] = self.text(message).into();
        let files = files::of_message(self.bot, message);
        if !files.is_empty() {
            shown["files"] = files.into();
        }
        if message.deleted {
            shown["subtype"] = "tombstone".into();
        }
        if let Some(thread) = thread {
            shown["thread_ts"] = ids::ts(thread).into();
        }
        if let Some(edited) = message.edited {
            shown["edited"] = json!({"user": user, "ts": ids::ts(edited)});
        }
        if self.people.is_app(&message.uid) {
            shown["bot_id"] = ids::bot(&message.uid).into();
        }
        if !message.reactions.is_empty() {
            let reactions = message.reactions.iter().map(|(emoji, names)| {
                let users = Vec::from_iter(names.iter().filter_map(|name| Ids::user(self, name)));
                json!({"name": emoji_name(emoji), "count": names.len(), "users": users})
            });
            shown["reactions"] = reactions.collect();
        }
        shown
    }

    /// Text that was converted to Markdown is converted back. All other text stays as it was typed.
    fn text(&self, message: &Message) -> String {
        let text = message.text.as_deref().unwrap_or_default();
        let was_converted =
            message.nonce.as_str().starts_with(NONCE_PREFIX) || is_hook_nonce(&message.nonce);
        if message.uid == *self.bot.uid() || (was_converted && self.people.is_app(&message.uid)) {
            from_markdown(text, self)
        } else {
            as_typed(text, self)
        }
    }
}

impl Ids for MessageView<'_> {
    fn is_app(&self, name: &str) -> bool {
        self.people
            .named(name)
            .is_some_and(|uid| self.people.is_app(uid))
    }

    fn user(&self, name: &str) -> Option<String> {
        self.people.named(name).map(ids::user)
    }

    fn channel(&self, name: &str) -> Option<String> {
        Some(ids::channel(&self.bot.room_named(name)?.id))
    }
}

impl Names for MessageView<'_> {
    fn user(&self, id: &str) -> Option<String> {
        Some(
            self.people
                .name_of(&ids::parse_user(id, &['U'])?)?
                .to_owned(),
        )
    }

    fn group(&self, id: &str) -> Option<String> {
        ids::parse_group(id)
    }

    /// A private room's name stays out of texts, which people outside it may read.
    fn channel(&self, id: &str) -> Option<String> {
        let room = self
            .bot
            .rooms
            .iter()
            .find(|room| ids::channel(&room.id) == id)?;
        (!super::channels::is_private(room)).then(|| room.room.clone())
    }
}

/// Collects the users that a message mentions.
#[derive(Default)]
struct Mentioned(RefCell<Vec<String>>);

impl Names for Mentioned {
    fn user(&self, id: &str) -> Option<String> {
        self.0
            .borrow_mut()
            .extend(ids::parse_user(id, &['U']).map(|uid| format!("={uid}")));
        None
    }

    fn channel(&self, _: &str) -> Option<String> {
        None
    }
}

/// Converts the `text`, `blocks` and `attachments` of a message.
pub(super) async fn to_markdown(bot: &Bot, message: &Value) -> Result<String, ApiError> {
    let mentioned = Mentioned::default();
    slack_message(message, &mentioned);
    let users = mentioned.0.into_inner();
    let people = People::find(bot, users).await?;
    let view = MessageView { bot, people };
    let bots = bot_names(&bot.session.session).await?;
    Ok(convert_guarding_bots(message, &bots, |message| {
        slack_message(message, &view)
    }))
}
