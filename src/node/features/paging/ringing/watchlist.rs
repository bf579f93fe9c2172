//! Says which pages the job reads at each look. Thousands of acknowledged pages may wait for their alerts to end, so
//! those rest between two looks. It does no I/O and reads no clock.

use std::collections::{BTreeSet, HashMap, HashSet};

use chat_protocol::MessageId;
use chat_protocol::time::SteadyTime;

use crate::accounts::facts::Urgent;

/// Maximum pages whose rest ends at one look.
const WOKEN_MAX: usize = 100;

/// The listed pages, each with the job's notes about it.
#[derive(Default)]
pub(super) struct Watchlist<Notes> {
    pages: HashMap<MessageId, Watched<Notes>>,
    awake: HashSet<MessageId>,
    /// The other pages, by the end of their rest.
    resting: BTreeSet<(SteadyTime, MessageId)>,
}

struct Watched<Notes> {
    page: Urgent,
    rests_until: Option<SteadyTime>,
    notes: Notes,
}

impl<Notes: Default> Watchlist<Notes> {
    /// Forgets the pages that are no longer listed, and wakes those whose facts are new.
    pub(super) fn update(&mut self, listed: Vec<Urgent>) {
        let mut before = std::mem::take(&mut self.pages);
        for page in listed {
            let id = page.id.clone();
            let mut watched = before.remove(&id).unwrap_or_else(|| {
                self.awake.insert(id.clone());
                Watched {
                    page: page.clone(),
                    rests_until: None,
                    notes: Notes::default(),
                }
            });
            let has_changed = watched.page != page;
            watched.page = page;
            self.pages.insert(id.clone(), watched);
            if has_changed {
                self.wake(id);
            }
        }
        for (id, gone) in before {
            self.awake.remove(&id);
            if let Some(until) = gone.rests_until {
                self.resting.remove(&(until, id));
            }
        }
    }

    /// Returns the pages to read now, the oldest first. They stay awake until [`Watchlist::rest`] is called.
    pub(super) fn due(&mut self, now: SteadyTime) -> Vec<Urgent> {
        let rested = self.resting.iter().take_while(|(until, _)| *until <= now);
        for id in Vec::from_iter(rested.take(WOKEN_MAX).map(|(_, id)| id.clone())) {
            self.wake(id);
        }
        let mut due = Vec::from_iter(self.awake.iter().map(|id| self.pages[id].page.clone()));
        due.sort_by(|one, other| (one.since, &one.id).cmp(&(other.since, &other.id)));
        due
    }

    pub(super) fn rest(&mut self, id: &MessageId, until: SteadyTime) {
        if self.awake.remove(id)
            && let Some(watched) = self.pages.get_mut(id)
        {
            watched.rests_until = Some(until);
            self.resting.insert((until, id.clone()));
        }
    }

    pub(super) fn wake_if(&mut self, is_wanted: impl Fn(&Urgent, &Notes) -> bool) {
        let all = self.pages.values();
        let wanted = all.filter(|watched| is_wanted(&watched.page, &watched.notes));
        for id in Vec::from_iter(wanted.map(|watched| watched.page.id.clone())) {
            self.wake(id);
        }
    }

    pub(super) fn notes(&mut self, id: &MessageId) -> Option<&mut Notes> {
        Some(&mut self.pages.get_mut(id)?.notes)
    }

    pub(super) fn is_at_rest(&self) -> bool {
        self.awake.is_empty()
    }

    fn wake(&mut self, id: MessageId) {
        let watched = self.pages.get_mut(&id);
        if let Some(until) = watched.and_then(|watched| watched.rests_until.take()) {
            self.resting.remove(&(until, id.clone()));
            self.awake.insert(id);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use chat_protocol::fact::on_call::PageCause;
    use chat_protocol::{RoomKey, Ts};

    use super::*;

    fn second(number: u64) -> SteadyTime {
        SteadyTime::after_start(Duration::from_secs(number))
    }

    fn page(number: usize) -> Urgent {
        let id = MessageId::parse(&format!("p3x9q8hd72nb.{number}")).unwrap();
        Urgent {
            room: RoomKey::direct(&id.uid(), &id.uid()),
            id,
            people: Vec::new(),
            since: Ts(number as i64),
            cause: PageCause::default(),
            resolved_at: None,
            resolved_by: None,
            deferrals: Vec::new(),
            deliveries: Vec::new(),
        }
    }

    fn resting(pages: &[Urgent], until: SteadyTime) -> Watchlist<()> {
        let mut list = Watchlist::default();
        list.update(pages.to_vec());
        assert_eq!(list.due(second(0)), pages);
        pages.iter().for_each(|page| list.rest(&page.id, until));
        list
    }

    #[test]
    fn a_look_reads_few_of_the_resting_pages_and_each_has_its_turn() {
        let pages = Vec::from_iter((0..=WOKEN_MAX).map(page));
        let mut list = resting(&pages, second(10));
        list.update(pages);
        assert!(list.due(second(9)).is_empty());
        for count in [WOKEN_MAX, 1, 0] {
            let due = list.due(second(10));
            assert_eq!(due.len(), count);
            due.iter().for_each(|page| list.rest(&page.id, second(20)));
        }
    }

    #[test]
    fn a_new_fact_ends_a_rest_and_a_page_that_is_not_listed_leaves_nothing() {
        let mut list = resting(&[page(1), page(2)], second(10));
        let resolved = Urgent {
            resolved_at: Some(Ts(5)),
            ..page(1)
        };
        list.update(vec![resolved.clone()]);
        assert_eq!(list.due(second(5)), [resolved]);
        assert!(list.resting.is_empty());
    }
}
