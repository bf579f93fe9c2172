//! Notices among the messages: users who joined and left, notes from the client itself, and the timelines of pages.

use std::time::Duration;

use chat_protocol::requests::PageEvent;
use chat_protocol::{Origin, Ts};

use super::{HistoryEdge, Item, ItemPosition, Note, Timeline};

/// Maximum number of names in each of a notice's two lists: users who joined, and users who left.
const FOLDED_NAMES_MAX: usize = 500;

/// If a user joins and leaves again within this time, the timeline shows no notice. This applies only while the notice
/// of joining is among the last `BRIEF_VISIT_ITEMS_MAX` items.
const BRIEF_VISIT: Duration = Duration::from_secs(10);
const BRIEF_VISIT_ITEMS_MAX: usize = 10;

impl Timeline {
    /// Records that somebody joined or left. If the newest item is already a notice of joins and leaves, adds the name
    /// to it. If that notice has the opposite event for the same user, the two cancel out and the name is removed. A
    /// brief visit leaves no notice, for example when a script joins only to send a message.
    pub fn add_presence(&mut self, now: Ts, name: &str, came: bool) {
        if self.newer != HistoryEdge::End || (!came && self.remove_brief_join(now, name)) {
            return;
        }
        let newest = self.iter().next_back();
        if !matches!(newest, Some((_, Item::Presence { .. }))) {
            let place = self.end_position(now);
            let came = Vec::new();
            let went = Vec::new();
            self.items.insert(place, Item::Presence { came, went });
        }
        let shown = self.items.iter_mut().rev();
        let mut shown = shown.filter(|(_, item)| item.is_shown());
        let Some((place, Item::Presence { came: to, went })) = shown.next() else {
            return;
        };
        let (here, there) = if came { (to, went) } else { (went, to) };
        if let Some(at) = there.iter().position(|other| other == name) {
            there.remove(at);
        } else if !here.iter().any(|other| other == name) && here.len() < FOLDED_NAMES_MAX {
            here.push(name.to_owned());
        }
        if here.is_empty() && there.is_empty() {
            let place = place.clone();
            self.items.remove(&place);
        }
    }

    /// Removes a name from the newest item, if that item is a notice of joins and leaves. The caller instead adds a
    /// note that the named user was added to the private room or removed from it.
    pub fn remove_from_presence(&mut self, name: &str) {
        let mut shown = self
            .items
            .iter_mut()
            .rev()
            .filter(|(_, item)| item.is_shown());
        let Some((place, Item::Presence { came, went })) = shown.next() else {
            return;
        };
        came.retain(|other| other != name);
        went.retain(|other| other != name);
        if came.is_empty() && went.is_empty() {
            let place = place.clone();
            self.items.remove(&place);
        }
    }

    /// If the user `name` joined within the last [`BRIEF_VISIT`], removes the name from that join notice and returns
    /// true.
    fn remove_brief_join(&mut self, now: Ts, name: &str) -> bool {
        let mut recent = self.items.iter_mut().rev().take(BRIEF_VISIT_ITEMS_MAX);
        let Some((place, came)) = recent.find_map(|(place, item)| match item {
            Item::Presence { came, .. } if place.ts.is_within_last(BRIEF_VISIT, now) => {
                came.contains(&name.to_owned()).then_some((place, came))
            }
            Item::Presence { .. } | Item::Post(_) | Item::Note(_) | Item::PageEvent(_) => None,
        }) else {
            return false;
        };
        came.retain(|other| other != name);
        let place = place.clone();
        if matches!(self.items.get(&place), Some(Item::Presence { came, went }) if came.is_empty() && went.is_empty())
        {
            self.items.remove(&place);
        }
        true
    }

    /// Appends a note from the client itself, such as the result of a command.
    pub fn add_note(&mut self, now: Ts, text: String, wrong: bool) {
        if self.newer == HistoryEdge::End {
            let place = self.end_position(now);
            self.items.insert(place, Item::Note(Note { text, wrong }));
        }
    }

    /// Removes the note with this text, because it is no longer true.
    pub(crate) fn remove_note(&mut self, text: &str) {
        self.items
            .retain(|_, item| !matches!(item, Item::Note(note) if note.text == text));
    }

    pub(crate) fn remove_notes_beginning_with(&mut self, start: &str) {
        self.items
            .retain(|_, item| !matches!(item, Item::Note(note) if note.text.starts_with(start)));
    }

    /// Adds rows of the timelines of loaded pages, each at its time.
    pub(crate) fn add_page_events(&mut self, events: Vec<PageEvent>) {
        // This origin sorts after those of messages, and before that of the other notices.
        let origin = Origin::parse("}").expect("a printable character is an origin");
        for event in events {
            let Some(page) = self.position(&event.page) else {
                continue;
            };
            let mut place = ItemPosition {
                // The clock of another node may be behind.
                ts: event.at.max(page.ts),
                origin: origin.clone(),
                tie: 0,
            };
            // A row that has arrived before keeps its place.
            let item = Item::PageEvent(event);
            while self.items.get(&place).is_some_and(|other| *other != item) {
                place.tie += 1;
            }
            self.items.insert(place, item);
        }
    }

    pub(crate) fn remove_page_events(&mut self) {
        self.items
            .retain(|_, item| !matches!(item, Item::PageEvent(_)));
    }

    /// Returns a position after all messages and notices.
    fn end_position(&self, now: Ts) -> ItemPosition {
        // Notices get the origin `~`, which sorts after every real origin, because those consist of letters and digits.
        // So a notice follows the messages with the same timestamp.
        let origin = Origin::parse("~").expect("a printable character is an origin");
        let Some((last, _)) = self.items.last_key_value() else {
            return ItemPosition {
                ts: now,
                origin,
                tie: 0,
            };
        };
        let tie = if last.origin == origin {
            last.tie + 1
        } else {
            0
        };
        ItemPosition {
            ts: last.ts.max(now),
            origin,
            tie,
        }
    }
}
