//! Lists the unread messages by room and thread. Rooms and threads with mentions come first.

use std::collections::{BTreeMap, HashMap, HashSet};

use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomRef, answer, counted, request};

use super::Reader;
use super::listing::{Entry, Listing, Rest, count_fitting};
use crate::cli::connection::requests::{ask_each_in_time, fetch};
use crate::cli::process::exit_error::ExitError;

/// Each takes a request. Further threads are listed by their ids alone.
const THREAD_STARTS_MAX: usize = 30;

const CURSOR_FACTOR: i64 = 1_000_000;

/// The unread messages of one thread. A message without replies is a thread too.
struct Thread {
    /// The thread's first message, which may be read already.
    first: MessageId,
    entries: Vec<Entry>,
}

impl Thread {
    fn lacks_start(&self) -> bool {
        self.entries[0].message.id != self.first
    }
}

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
        // A message that has arrived between two pages repeats an entry.
        let mut seen = HashSet::new();
        entries.retain(|entry| seen.insert(entry.message.id.clone()));
        self.add_by_room(&mut listing, entries, &counts).await?;
        Ok(listing)
    }

    /// `counts` has the number of all unread messages in each room.
    async fn add_by_room(
        &mut self,
        listing: &mut Listing,
        entries: Vec<Entry>,
        counts: &BTreeMap<String, u32>,
    ) -> Result<(), ExitError> {
        let rooms = grouped(entries, |entry| entry.message.room.clone());
        let rooms = rooms
            .into_iter()
            .map(|(room, entries)| (room, threads(entries)));
        let rooms = Vec::from_iter(rooms);
        let all_threads = rooms.iter().flat_map(|(_, threads)| threads);
        let starts = self.thread_starts(all_threads).await?;
        for (room, threads) in rooms {
            let listed: usize = threads.iter().map(|thread| thread.entries.len()).sum();
            listing.add_heading(&match counts[&room] as usize {
                count if count > listed => format!("{room} · {listed} of {count} unread"),
                count => format!("{room} · {count} unread"),
            });
            for thread in threads {
                if thread.lacks_start() {
                    listing.add_thread_start(&thread.first, starts.get(&thread.first));
                }
                for entry in thread.entries {
                    listing.add(entry);
                }
            }
        }
        Ok(())
    }

    /// Fetches the first messages that the threads lack. Leaves out those that are deleted.
    async fn thread_starts(
        &mut self,
        threads: impl Iterator<Item = &Thread>,
    ) -> Result<HashMap<MessageId, Message>, ExitError> {
        let requests = threads
            .filter(|thread| thread.lacks_start())
            .take(THREAD_STARTS_MAX)
            .map(|thread| request::LinkedMessage {
                id: thread.first.clone(),
            });
        let answers = ask_each_in_time(self.script, requests.collect()).await?;
        let starts = answers.into_iter().flatten().map(|found| *found.message);
        Ok(starts.map(|start| (start.id.clone(), start)).collect())
    }
}

/// Returns the threads, first those with a mention.
fn threads(mut entries: Vec<Entry>) -> Vec<Thread> {
    entries.sort_by_key(|entry| entry.message.ts);
    let groups = grouped(entries, |entry| {
        entry.thread.clone().unwrap_or(entry.message.id.clone())
    });
    let threads = groups
        .into_iter()
        .map(|(first, entries)| Thread { first, entries });
    let mut threads = Vec::from_iter(threads);
    threads.sort_by_key(|thread| !thread.entries.iter().any(|entry| entry.is_mention));
    threads
}

/// The groups have the order of their first entries.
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
        groups[at].1.push(entry);
    }
    groups
}
