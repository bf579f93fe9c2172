//! Keeps a session's list of unread messages between its pages. Otherwise each page would count all of them again.

use std::collections::VecDeque;
use std::time::Duration;

use chat_protocol::RoomKey;
use chat_protocol::time::SteadyTime;

use super::messages::UnreadList;
use crate::online::presence::SessionId;

/// A list that has waited longer for its next page is out of date.
const PAUSE_MAX: Duration = Duration::from_secs(10);

/// A list takes about 100 bytes for each message. A session whose list is dropped gets a new one.
const LISTS_MAX: usize = 8;

/// The request that continues a list.
#[derive(Clone, PartialEq)]
pub(super) struct NextPage {
    pub session: SessionId,
    pub room: Option<RoomKey>,
    pub only_public: bool,
    pub skip: usize,
}

/// The oldest list comes first. A session has one at most.
#[derive(Default)]
pub(super) struct OpenLists(VecDeque<OpenList>);

struct OpenList {
    next: NextPage,
    list: UnreadList,
    kept_at: SteadyTime,
}

impl OpenLists {
    /// Removes the session's list, and returns it if `wanted` continues it.
    pub(super) fn take(&mut self, wanted: &NextPage, now: SteadyTime) -> Option<UnreadList> {
        self.0.retain(|open| now.since(open.kept_at) <= PAUSE_MAX);
        let is_own = |open: &OpenList| open.next.session == wanted.session;
        let open = self.0.remove(self.0.iter().position(is_own)?)?;
        (open.next == *wanted).then_some(open.list)
    }

    pub(super) fn keep(&mut self, next: NextPage, list: UnreadList, now: SteadyTime) {
        if self.0.len() >= LISTS_MAX {
            self.0.pop_front();
        }
        self.0.push_back(OpenList {
            next,
            list,
            kept_at: now,
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(session: usize, skip: usize) -> NextPage {
        NextPage {
            session: SessionId(session as u64),
            room: None,
            only_public: false,
            skip,
        }
    }

    #[test]
    fn only_the_next_page_in_time_continues_a_list() {
        let start = SteadyTime::default();
        let too_late = start + PAUSE_MAX + Duration::from_millis(1);
        for (wanted, now, continues) in [
            (page(1, 400), start + PAUSE_MAX, true),
            (page(1, 400), too_late, false),
            (page(1, 399), start, false),
            (page(2, 400), start, false),
        ] {
            let mut lists = OpenLists::default();
            lists.keep(page(1, 400), UnreadList::default(), start);
            assert_eq!(lists.take(&wanted, now).is_some(), continues);
        }
    }

    #[test]
    fn one_list_past_the_limit_drops_the_oldest() {
        let now = SteadyTime::default();
        let mut lists = OpenLists::default();
        for session in 0..=LISTS_MAX {
            lists.keep(page(session, 400), UnreadList::default(), now);
        }
        assert!(lists.take(&page(0, 400), now).is_none());
        assert!(lists.take(&page(1, 400), now).is_some());
    }
}
