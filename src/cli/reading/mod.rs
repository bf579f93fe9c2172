//! Reads what is unread, a thread, a room, a text file or the results of a search, for the commands and for the tools of
//! `chat mcp`. Reading marks nothing as read.

mod listing;
mod message_state;
pub(super) mod options;
mod text_file;
pub(super) mod timeline;
mod unread;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::{HistoryRange, MessageId, RoomRef, Ts, answer, dates, request};
use jiff::tz::TimeZone;

use self::listing::{Entry, count_fitting};
pub(crate) use self::listing::{Listing, Rest, printed_id, printed_text};
use self::message_state::Pages;
use crate::cli::connection::requests::{enter, fetch, find_message};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};

/// An agent has to read all that a tool returns, so a listing has about this many bytes at most.
pub(crate) const LISTING_BYTES_MAX: usize = 20_000;

pub(crate) struct Reader<'a> {
    pub script: &'a mut ScriptClient,
    /// Whether private rooms and conversations are read too.
    pub reads_private: bool,
    pub bytes_max: usize,
    /// Whether a thread and a room are listed with their reactions, and with the state of their pages.
    pub shows_state: bool,
}

pub(crate) struct Search {
    pub query: String,
    pub room: Option<RoomRef>,
    /// Whether a minus in `query` leaves out what follows it.
    pub excludes: bool,
    pub before: Option<Ts>,
    pub count: usize,
}

impl Reader<'_> {
    /// Lists the thread to which a message belongs, from its first message or from `after` on.
    pub(crate) async fn thread(
        &mut self,
        id: &MessageId,
        mut after: Option<Ts>,
    ) -> Result<Listing, ExitError> {
        let (room, message) = find_message(self.script, id).await?;
        self.check_readable(&message.room)?;
        enter(self.script, &room).await?;
        let pages = self.pages().await?;
        let mut entries: Vec<Entry> = Vec::new();
        let mut has_more = true;
        let mut first = id.clone();
        while has_more && count_fitting(&entries, self.bytes_max) == entries.len() {
            let request = request::Thread {
                room: room.clone(),
                id: id.clone(),
                after,
            };
            let page = fetch(self.script, request).await?;
            after = page.messages.last().map(|message| message.ts);
            has_more = page.more && after.is_some();
            first = page.id;
            let timeline = page.timeline.unwrap_or_default();
            entries.extend(page.messages.into_iter().map(|message| {
                Entry::in_thread(message, &first)
                    .with_state(pages.as_ref())
                    .with_timeline(&timeline)
            }));
        }
        let count = count_fitting(&entries, self.bytes_max);
        let mut listing = Listing::default();
        if has_more || count < entries.len() {
            listing.rest = Rest::after("Later replies", entries[..count].last());
        }
        listing.add_heading(&format!("{room} · thread {}", printed_id(&first)));
        for entry in entries.into_iter().take(count) {
            listing.add(entry);
        }
        listing.end_thread();
        Ok(listing)
    }

    /// Lists a room's newest messages, or those before a time.
    pub(crate) async fn room(
        &mut self,
        room: &RoomRef,
        before: Option<Ts>,
        count: usize,
    ) -> Result<Listing, ExitError> {
        self.check_readable(&room.to_string())?;
        enter(self.script, room).await?;
        let request = request::History {
            room: room.clone(),
            range: before.map_or(HistoryRange::Newest, HistoryRange::Before),
            limit: Some(count.clamp(1, HISTORY_MAX)),
        };
        let page = fetch(self.script, request).await?;
        // The name of a room that was public still leads to it.
        self.check_readable(&page.room)?;
        let pages = self.pages().await?;
        let newest_first = page.messages.into_iter().rev();
        let entries = newest_first.map(|message| Entry::alone(message).with_state(pages.as_ref()));
        Ok(self.newest(entries.collect(), page.more, "Older messages"))
    }

    /// Finds up to `count` messages, the newest first. `more` in the answer says whether there are older ones.
    pub(crate) async fn find(&mut self, search: &Search) -> Result<answer::Found, ExitError> {
        let now = Ts(jiff::Timestamp::now().as_microsecond());
        let mut request = request::Find {
            query: dates::in_microseconds(&search.query, &TimeZone::system(), now),
            room: search.room.clone(),
            before: search.before,
            limit: Some(search.count.clamp(1, HISTORY_MAX) as u32),
            exclude: search.excludes.then_some(true),
        };
        let mut messages = Vec::new();
        let mut notes = None;
        loop {
            let page = fetch(self.script, request.clone()).await?;
            request.before = page.messages.last().map(|message| message.ts);
            notes = notes.or(page.notes);
            messages.extend(
                page.messages
                    .into_iter()
                    .filter(|message| self.check_readable(&message.room).is_ok()),
            );
            if !page.more || request.before.is_none() || messages.len() >= search.count {
                let more = page.more || messages.len() > search.count;
                messages.truncate(search.count);
                return Ok(answer::Found {
                    messages,
                    more,
                    indexed: page.indexed,
                    notes,
                });
            }
        }
    }

    pub(crate) async fn search(&mut self, search: &Search) -> Result<Listing, ExitError> {
        let found = self.find(search).await?;
        let is_empty = found.messages.is_empty();
        let entries = found.messages.into_iter().map(Entry::alone).collect();
        let mut listing = self.newest(entries, found.more, "Older results");
        listing
            .notes
            .extend(is_empty.then(|| "No message matches.".to_owned()));
        listing
            .notes
            .extend((!found.indexed).then(|| NOT_INDEXED.to_owned()));
        // A note may repeat the query, but has no text of a message.
        listing.notes.extend(found.notes.into_iter().flatten());
        Ok(listing)
    }

    async fn pages(&mut self) -> Result<Option<Pages>, ExitError> {
        if !self.shows_state {
            return Ok(None);
        }
        Pages::fetch(self.script).await.map(Some)
    }

    /// Lists as many entries as fit, in the order of their times. `entries` begins with the newest.
    fn newest(&self, mut entries: Vec<Entry>, has_more: bool, rest: &str) -> Listing {
        let count = count_fitting(&entries, self.bytes_max);
        let mut listing = Listing::default();
        if has_more || count < entries.len() {
            listing.rest = Rest::after(rest, entries[..count].last());
        }
        entries.truncate(count);
        let mut room = String::new();
        for entry in entries.into_iter().rev() {
            if entry.message.room != room {
                room.clone_from(&entry.message.room);
                listing.add_heading(&room);
            }
            listing.add(entry);
        }
        listing
    }

    fn check_readable(&self, room: &str) -> Result<(), ExitError> {
        if self.reads_private || is_public(room) {
            return Ok(());
        }
        Err(failure(
            "that is in a private room or conversation, which `chat mcp` reads only with --private",
        ))
    }
}

pub(crate) fn is_public(room: &str) -> bool {
    matches!(RoomRef::parse(room), Ok(RoomRef::Room(_)))
}

pub(crate) const NOT_INDEXED: &str =
    "The node is still building its search index, so results may be missing.";
