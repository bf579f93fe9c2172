//! The methods `conversations.history`, `conversations.replies` and `reactions.get`.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::ThreadSummary;
use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, HistoryRange, MessageId, Refusal, Ts, answer, request};
use serde_json::{Value, json};

use super::arguments::Arguments;
use super::bot::{Bot, Channel};
use super::channels::readable_channel;
use super::error::ApiError;
use super::messages::MessageView;
use super::posting::BROADCAST_SUBTYPE;
use super::{Call, ids};

/// One call reads at most this many of the node's pages, even if they hold only replies. Its cursor leads on.
const PAGES_MAX: usize = 10;

/// The times between `oldest` and `latest`, both of which are left out.
struct Range {
    oldest: Ts,
    latest: Option<Ts>,
}

/// The threads to which some messages belong.
#[derive(Default)]
struct Threads {
    by_root: HashMap<MessageId, ThreadSummary>,
    roots_of_replies: BTreeMap<String, MessageId>,
    /// The replies that were also sent to the room, each with the time of its thread's first message.
    broadcasts: HashMap<MessageId, Ts>,
}

/// Lists the messages that the room shows, the newest first. As at Slack, `oldest` without `latest` begins with the
/// page that is closest to `oldest`, and the cursor leads to newer pages.
pub(super) async fn history(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let channel = readable_channel(call).await?;
    let range = Range::of(&call.arguments)?;
    let limit = call.arguments.limit()?;
    let goes_forward = range.latest.is_none() && range.oldest.0 > 0;
    let mut reached = call.arguments.cursor(ids::parse_ts)?.or(range.latest);
    let mut found = Vec::new();
    let mut threads = Threads::default();
    let mut more = true;
    for _ in 0..PAGES_MAX {
        let request = request::History {
            room: channel.room.clone(),
            range: if goes_forward {
                HistoryRange::After(reached.unwrap_or(range.oldest))
            } else {
                reached.map_or(HistoryRange::Newest, HistoryRange::Before)
            },
            limit: Some(HISTORY_MAX),
        };
        let mut page = bot.ask(request).await?;
        more = page.more
            && page
                .messages
                .first()
                .is_some_and(|first| first.ts > range.oldest);
        page.messages.retain(|message| message.ts > range.oldest);
        threads.read(bot, &channel, &page.messages).await?;
        if !goes_forward {
            page.messages.reverse();
        }
        for message in page.messages {
            if found.len() >= limit && reached != Some(message.ts) {
                more = true;
                break;
            }
            reached = Some(message.ts);
            let is_shown = !message.deleted || threads.by_root.contains_key(&message.id);
            if is_shown
                && (!threads.roots_of_replies.contains_key(message.id.as_str())
                    || threads.broadcasts.contains_key(&message.id))
            {
                found.push(message);
            }
        }
        if !more || found.len() >= limit {
            break;
        }
    }
    if goes_forward {
        found.reverse();
    }
    let view = MessageView::of(bot, &found).await?;
    Ok(page(
        found
            .iter()
            .map(|message| threads.first_message(&view, message)),
        reached.filter(|_| more),
    ))
}

/// Lists a thread, the oldest first. As at Slack, each page begins with the first message.
pub(super) async fn replies(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let channel = readable_channel(call).await?;
    let range = Range::of(&call.arguments)?;
    let limit = call
        .arguments
        .text("limit")
        .map_or(Ok(usize::MAX), |_| call.arguments.limit())?;
    let id = bot
        .thread_at(&channel, call.arguments.required_ts("ts")?)
        .await?;
    let read = async |after: Option<Ts>| {
        let room = channel.room.clone();
        let id = id.clone();
        let page = bot.ask(request::Thread { room, id, after }).await;
        page.map(|page| (page.messages, page.more))
    };
    let (mut replies, mut more) = read(None).await?;
    if replies.is_empty() {
        return Err(Refusal::new(ErrorCode::Internal, "the node has sent an empty thread").into());
    }
    let first = replies.remove(0);
    let after = call
        .arguments
        .cursor(ids::parse_ts)?
        .unwrap_or(range.oldest);
    if after >= first.ts {
        (replies, more) = read(Some(after)).await?;
    }
    let is_early = |message: &Message| range.latest.is_none_or(|latest| message.ts < latest);
    more = (more && replies.iter().all(is_early))
        || replies.iter().filter(|reply| is_early(reply)).count() > limit;
    replies.retain(is_early);
    replies.truncate(limit);
    let next = replies.last().map(|last| last.ts).filter(|_| more);
    replies.retain(|reply| !reply.deleted);
    let mut threads = Threads::default();
    threads
        .read(bot, &channel, std::slice::from_ref(&first))
        .await?;
    let view = MessageView::of(bot, replies.iter().chain([&first])).await?;
    let replies = replies.iter().map(|reply| {
        let mut shown = view.message(reply, Some(first.ts));
        shown["parent_user_id"] = ids::user(&first.uid).into();
        shown
    });
    Ok(page(
        std::iter::once(threads.first_message(&view, &first)).chain(replies),
        next,
    ))
}

/// Returns a message with all its reactions.
pub(super) async fn reactions(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let channel = readable_channel(call).await?;
    let (id, _) = bot
        .message_at(&channel, call.arguments.required_ts("timestamp")?)
        .await?;
    let found = [*bot.ask(request::LinkedMessage { id }).await?.message];
    let message = MessageView::of(bot, &found).await?.message(&found[0], None);
    Ok(json!({"type": "message", "channel": channel.id, "message": message}))
}

fn page(messages: impl Iterator<Item = Value>, next: Option<Ts>) -> Value {
    let cursor = next.map(ids::ts).unwrap_or_default();
    json!({"messages": Vec::from_iter(messages), "has_more": next.is_some(), "response_metadata": {"next_cursor": cursor}})
}

impl Range {
    fn of(arguments: &Arguments) -> Result<Range, ApiError> {
        let margin = Duration::from_micros(u64::from(arguments.flag("inclusive") == Some(true)));
        Ok(Range {
            oldest: arguments.ts("oldest")?.map_or(Ts(0), |ts| ts - margin),
            latest: arguments
                .ts("latest")?
                .filter(|ts| ts.0 > 0)
                .map(|ts| ts + margin),
        })
    }
}

impl Threads {
    async fn read(
        &mut self,
        bot: &Bot,
        channel: &Channel,
        messages: &[Message],
    ) -> Result<(), ApiError> {
        let mut first_times: HashMap<MessageId, Ts> = messages
            .iter()
            .map(|message| (message.id.clone(), message.ts))
            .collect();
        for messages in messages.chunks(HISTORY_MAX) {
            let ids = Vec::from_iter(messages.iter().map(|message| message.id.clone()));
            let room = channel.room.clone();
            let answer::Threads {
                threads,
                roots,
                broadcasts,
                ..
            } = bot.ask(request::Threads { room, ids }).await?;
            self.by_root.extend(
                threads
                    .into_iter()
                    .map(|thread| (thread.id.clone(), thread)),
            );
            for reply in broadcasts.into_iter().flatten() {
                let Some(id) = roots.get(reply.as_str()) else {
                    continue;
                };
                if !first_times.contains_key(id) {
                    // Unlike `linked_message`, this also finds a deleted first message.
                    let room = channel.room.clone();
                    let id = id.clone();
                    let thread = bot
                        .ask(request::Thread {
                            room,
                            id: id.clone(),
                            after: None,
                        })
                        .await?;
                    first_times.extend(thread.messages.first().map(|message| (id, message.ts)));
                }
                self.broadcasts
                    .extend(first_times.get(id).map(|ts| (reply, *ts)));
            }
            self.roots_of_replies.extend(roots);
        }
        Ok(())
    }

    fn first_message(&self, view: &MessageView<'_>, message: &Message) -> Value {
        let thread = self.by_root.get(&message.id);
        let mut shown = view.message(message, thread.map(|_| message.ts));
        if let Some(first) = self.broadcasts.get(&message.id) {
            shown["subtype"] = BROADCAST_SUBTYPE.into();
            shown["thread_ts"] = ids::ts(*first).into();
        }
        if let Some(thread) = thread {
            shown["reply_count"] = thread.replies.into();
            shown["latest_reply"] = ids::ts(thread.last).into();
            shown["reply_users"] = thread
                .people
                .iter()
                .map(|user| ids::user(&user.uid))
                .collect();
        }
        shown
    }
}
