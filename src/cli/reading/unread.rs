//! Lists the unread messages by room and thread. Rooms and threads with mentions come first.

use std::collections::BTreeMap;

use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomRef, answer, counted, request};

use super::Reader;
use super::listing::{Entry, Listing, Rest, count_fitting};
use crate::cli::connection::requests::{ask_in_time, fetch};
use crate::cli::process::exit_error::ExitError;

/// Each takes a request. Further threads are listed by their ids alone.
const THREAD_STARTS_MAX: usize = 30;

const CURSOR_FACTOR: i64 = 1_000_000;

/// A cursor has the microseconds of the last listed message, and the number of the listed ones.
fn cursor_after(last: &Message, listed: usize) -> i64 {
    last.ts.0 % CURSOR_FACTOR * CURSOR_FACTOR + listed as i64
}

impl Reader<'_> {
    pub(crate) async fn unread_page(
        &mut self,
        room: Option<&RoomRef>,
        skip: usize,
    ) -> Result<answer::UnreadMessages, ExitError> {
        let request = request::UnreadMessages {
            room: room.cloned(),
            only_public: (!self.reads_private).then_some(true),
            skip: u32::try_from(skip).ok(),
        };
        fetch(self.script, request).await
    }

    /// Returns how many messages an earlier listing has had; `None` if the last of them has another place by now.
    async fn listed_before(
        &mut self,
        room: Option<&RoomRef>,
        cursor: i64,
    ) -> Result<Option<usize>, ExitError> {
        let listed = (cursor % CURSOR_FACTOR).max(1) as usize;
        let page = self.unread_page(room, listed - 1).await?;
        let last = page
            .entries
            .first()
            .map(|last| cursor_after(&last.message, listed));
        Ok((last == Some(cursor)).then_some(listed))
    }

    /// With the cursor of an earlier listing, it goes on after that one.
    pub(crate) async fn unread(
        &mut self,
        room: Option<&RoomRef>,
        cursor: Option<i64>,
    ) -> Result<Listing, ExitError> {
        if let Some(room) = room {
            self.check_readable(&room.to_string())?;
        }
        let mut listing = Listing::default();
        let mut skip = 0;
        if let Some(cursor) = cursor {
            match self.listed_before(room, cursor).await? {
                Some(listed) => skip = listed,
                None => listing
                    .notes
                    .push("The unread messages have changed, so this list begins anew.".to_owned()),
            }
        }
        let mut entries: Vec<Entry> = Vec::new();
        let mut counts = BTreeMap::new();
        let total = loop {
            let page = self.unread_page(room, skip + entries.len()).await?;
            let is_last = page.entries.is_empty();
            counts.extend(page.rooms);
            entries.extend(page.entries.into_iter().map(|unread| Entry {
                is_mention: unread.mention,
                message: unread.message,
                thread: unread.thread,
                state: String::new(),
                timeline: Vec::new(),
            }));
            let total = page.count as usize;
            if is_last
                || skip + entries.len() >= total
                || count_fitting(&entries, self.bytes_max) < entries.len()
            {
                let note = |room| {
                    format!(
                        "In {room}, counting has stopped at its limit. Read the room for its newest messages."
                    )
                };
                listing.notes.extend(page.incomplete.into_iter().map(note));
                break total;
            }
        };
        entries.truncate(count_fitting(&entries, self.bytes_max));
        let listed = skip + entries.len();
        if let Some(last) = entries.last().filter(|_| listed < total) {
            let what = counted(total - listed, "unread message");
            listing.rest = Some(Rest {
                what,
                cursor: cursor_after(&last.message, listed),
            });
        }
        listing
            .notes
            .extend((total == 0).then(|| "Nothing is unread.".to_owned()));
        let mut starts_left = THREAD_STARTS_MAX;
        for (room, entries) in grouped(entries, |entry| entry.message.room.clone()) {
            listing.add_heading(&match counts[&room] as usize {
                count if count > entries.len() => {
                    format!("{room} · {} of {count} unread", entries.len())
                }
                count => format!("{room} · {count} unread"),
            });
            for (first, thread) in threads(entries) {
                if thread[0].message.id != first {
                    self.add_thread_start(&mut listing, &first, starts_left > 0)
                        .await?;
                    starts_left = starts_left.saturating_sub(1);
                }
                thread.into_iter().for_each(|entry| listing.add(entry));
            }
        }
        Ok(listing)
    }

    async fn add_thread_start(
        &mut self,
        listing: &mut Listing,
        id: &MessageId,
        with_text: bool,
    ) -> Result<(), ExitError> {
        let mut first = None;
        if with_text {
            // It may be deleted.
            first = ask_in_time(self.script, request::LinkedMessage { id: id.clone() })
                .await?
                .ok();
        }
        listing.add_thread_start(id, first.as_ref().map(|found| &*found.message));
        Ok(())
    }
}

/// Returns each thread with its first message's id. A message without replies is a thread too.
fn threads(mut entries: Vec<Entry>) -> Vec<(MessageId, Vec<Entry>)> {
    entries.sort_by_key(|entry| entry.message.ts);
    let mut threads = grouped(entries, |entry| {
        entry.thread.clone().unwrap_or(entry.message.id.clone())
    });
    threads.sort_by_key(|(_, thread)| !thread.iter().any(|entry| entry.is_mention));
    threads
}

/// The groups have the order of their first entries. A message that has arrived between two pages repeats an entry,
/// which is dropped.
fn grouped<K: Ord + Clone>(
    entries: Vec<Entry>,
    key_of: impl Fn(&Entry) -> K,
) -> Vec<(K, Vec<Entry>)> {
    let mut groups: Vec<(K, Vec<Entry>)> = Vec::new();
    let mut places = BTreeMap::new();
    for entry in entries {
        let key = key_of(&entry);
        let at = *places.entry(key.clone()).or_insert(groups.len());
        if at == groups.len() {
            groups.push((key, Vec::new()));
        }
        let group = &mut groups[at].1;
        if group
            .iter()
            .all(|earlier| earlier.message.id != entry.message.id)
        {
            group.push(entry);
        }
    }
    groups
}
