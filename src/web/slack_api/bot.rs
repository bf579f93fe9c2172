//! An app that is signed in, with its rooms; Slack calls it a bot, whether it reads or not. It turns Slack's names of channels and messages into the chat's.

use std::sync::Arc;

use axum::http::HeaderMap;
use chat_gateway::switchboard::outbox::BrowserOutbox;
use chat_protocol::accounts::APP_TOKEN_PREFIX;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::requests::{AppRoom, TypedRequest};
use chat_protocol::{ErrorCode, MessageId, RoomRef, Ts, Uid, answer, request};

use super::error::ApiError;
use super::ids;
use super::people::People;
use crate::app::App;
use crate::app_session::{AppSession, Presence, bare_token};
use crate::send::joining;
use crate::trusted_proxies::Caller;

pub(super) struct Bot {
    pub(super) app: Arc<App>,
    pub(super) caller: Caller,
    pub(super) token: String,
    pub(super) rooms: Vec<AppRoom>,
    pub(super) may_read: bool,
    pub(super) session: Arc<AppSession>,
    pub(super) web_url: Option<String>,
}

/// A room that the session has joined, or a direct conversation.
pub(super) struct Channel {
    pub(super) id: String,
    /// The name in requests to the node.
    pub(super) room: RoomRef,
    pub(super) kind: ChannelKind,
}

pub(super) enum ChannelKind {
    Room(AppRoom),
    Direct(Uid),
}

impl Bot {
    pub(super) async fn sign_in(
        app: Arc<App>,
        caller: Caller,
        headers: &HeaderMap,
        token: String,
        presence: Presence,
    ) -> Result<Bot, ApiError> {
        let token = bare_token(&token).to_owned();
        if !token.starts_with(APP_TOKEN_PREFIX) {
            let message =
                "that is not an app token: `chat app create NAME --room ROOM --read` creates one";
            return Err(ApiError::new("invalid_auth", message));
        }
        let session = AppSession::sign_in(&app, &caller, &token, presence).await?;
        let mut bot = Bot {
            web_url: app.web_url_of(&caller, headers),
            app,
            caller,
            token,
            rooms: Vec::new(),
            may_read: false,
            session: Arc::new(session),
        };
        bot.read_rooms().await?;
        Ok(bot)
    }

    pub(super) async fn read_rooms(&mut self) -> Result<(), ApiError> {
        let answer::AppRooms { rooms, read } = self.ask(request::AppRooms {}).await?;
        self.rooms = rooms;
        self.may_read = read;
        Ok(())
    }

    pub(super) fn uid(&self) -> &Uid {
        &self.session.user.uid
    }

    pub(super) fn name(&self) -> &str {
        &self.session.user.user
    }

    /// Returns the web app's address as the app has reached it.
    pub(super) fn web_url(&self) -> Result<&str, ApiError> {
        self.web_url
            .as_deref()
            .ok_or_else(|| ApiError::invalid("this call needs the header `Host`"))
    }

    pub(super) fn outbox(&self) -> &BrowserOutbox {
        &self.session.session.outbox
    }

    pub(super) fn check_reads(&self) -> Result<(), ApiError> {
        let message = "this app only sends: create it again with --read";
        self.may_read
            .then_some(())
            .ok_or_else(|| ApiError::new("missing_scope", message))
    }

    pub(super) async fn ask<R: TypedRequest>(&self, request: R) -> Result<R::Answer, ApiError> {
        Ok(self.session.ask(request).await?)
    }

    pub(super) async fn join(&self, room: &AppRoom) -> Result<(), ApiError> {
        self.ask(joining(RoomRef::parse(&room.room)?))
            .await
            .map(drop)
    }

    /// Returns the app's room that has this name, or had it.
    pub(super) fn room_named(&self, name: &str) -> Option<&AppRoom> {
        let name = name.to_lowercase();
        let has_name = |room: &&AppRoom| room.room == name || room.former.contains(&name);
        self.rooms.iter().find(has_name)
    }

    /// Finds a channel by its id or its name, or a conversation by the other user's. The error is the same for a room
    /// that does not exist and for one that is not the app's.
    pub(super) async fn channel(&self, asked: &str) -> Result<Channel, ApiError> {
        // Ansible puts a `#` before every id that does not begin with `C0`.
        let name = asked.strip_prefix('#').unwrap_or(asked);
        let by_id = self
            .rooms
            .iter()
            .find(|room| ids::channel(&room.id) == name);
        let by_name = || {
            self.room_named(name)
                .or_else(|| self.room_named(&format!("{PRIVATE_PREFIX}{name}")))
        };
        if let Some(room) = by_id.or_else(by_name) {
            self.join(room).await?;
            let id = ids::channel(&room.id);
            let kind = ChannelKind::Room(room.clone());
            return Ok(Channel {
                id,
                room: RoomRef::parse(&room.room)?,
                kind,
            });
        }
        let by_id = ids::parse_user(name, &['U', 'D']).map(|uid| format!("={uid}"));
        if let Some(user) = by_id.or_else(|| Some(asked.strip_prefix('@')?.to_owned())) {
            self.check_reads()?;
            if let Some(uid) = People::find(self, [user]).await?.first() {
                let id = ids::direct(uid.as_str());
                let room = RoomRef::DirectUid(uid.clone());
                return Ok(Channel {
                    id,
                    room,
                    kind: ChannelKind::Direct(uid),
                });
            }
        }
        let rooms = Vec::from_iter(self.rooms.iter().map(|room| room.room.as_str())).join(", ");
        Err(ApiError::new(
            "channel_not_found",
            format!("this app has no such room; its rooms are: {rooms}"),
        ))
    }

    /// Like [`Bot::channel`], for a call that changes something there.
    pub(super) async fn writable_channel(&self, asked: &str) -> Result<Channel, ApiError> {
        let channel = self.channel(asked).await?;
        match &channel.kind {
            ChannelKind::Room(room) if room.archived => Err(ApiError::new(
                "is_archived",
                format!("{} is archived", room.room),
            )),
            _ => Ok(channel),
        }
    }

    /// Returns the id of the message that has this time, and its link if the chat has a public address.
    pub(super) async fn message_at(
        &self,
        channel: &Channel,
        ts: Ts,
    ) -> Result<(MessageId, Option<String>), ApiError> {
        let room = channel.room.clone();
        let found = self
            .ask(request::MessageAt {
                room,
                ts,
                deleted: None,
            })
            .await?;
        Ok((found.id, found.url))
    }

    /// A thread stays when its first message is deleted.
    pub(super) async fn thread_at(&self, channel: &Channel, ts: Ts) -> Result<MessageId, ApiError> {
        let found = self
            .ask(request::MessageAt {
                room: channel.room.clone(),
                ts,
                deleted: Some(true),
            })
            .await;
        Ok(found
            .map_err(|error| error.naming(ErrorCode::NoSuchMessage, "thread_not_found"))?
            .id)
    }
}
