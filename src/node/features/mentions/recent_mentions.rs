//! Remembers whom the messages of the last hour have mentioned, so that an edit notifies only the people whom it adds.
//! The store cannot tell that, because an edit erases the previous text.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::time::Duration;

use chat_protocol::{MessageId, Ts, Uid};

/// A later edit notifies nobody.
const EDIT_NOTIFIES: Duration = Duration::from_hours(1);
/// Maximum messages with mentions. Edits of older ones notify nobody.
const MESSAGES_MAX: usize = 100_000;

pub(crate) struct RecentMentions {
    people: HashMap<MessageId, BTreeSet<Uid>>,
    /// The keys of `people` in the order of their arrival, with the times of their messages.
    arrivals: VecDeque<(Ts, MessageId)>,
    /// Messages up to this time may have mentioned people who are not recorded.
    unknown_until: Ts,
}

impl RecentMentions {
    pub(crate) fn since(unknown_until: Ts) -> RecentMentions {
        RecentMentions {
            people: HashMap::new(),
            arrivals: VecDeque::new(),
            unknown_until,
        }
    }

    pub(crate) fn record(&mut self, id: &MessageId, written: Ts, people: BTreeSet<Uid>, now: Ts) {
        if people.is_empty() {
            return;
        }
        // A timely edit can arrive late from another node, so a message stays for a second hour.
        while let Some((ts, oldest)) = self.arrivals.front()
            && (now.since(*ts) > 2 * EDIT_NOTIFIES || self.arrivals.len() >= MESSAGES_MAX)
        {
            self.unknown_until = self.unknown_until.max(now.min(*ts));
            self.people.remove(oldest);
            self.arrivals.pop_front();
        }
        if !self.people.contains_key(id) {
            self.arrivals.push_back((written, id.clone()));
        }
        self.people.entry(id.clone()).or_default().extend(people);
    }

    /// Returns those of the `named` people whom no earlier text of the message has mentioned.
    pub(crate) fn added_by_edit(
        &mut self,
        id: &MessageId,
        (written, edited): (Ts, Ts),
        mut named: BTreeSet<Uid>,
        now: Ts,
    ) -> BTreeSet<Uid> {
        let is_timely = written > self.unknown_until && edited.since(written) <= EDIT_NOTIFIES;
        named.retain(|uid| {
            is_timely && self.people.get(id).is_none_or(|known| !known.contains(uid))
        });
        self.record(id, written, named.clone(), now);
        named
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::time::micros;

    use super::*;

    fn people(names: &str) -> BTreeSet<Uid> {
        names
            .split_whitespace()
            .map(|it| Uid::parse(&format!("uid{it}")).unwrap())
            .collect()
    }

    fn id(number: usize) -> MessageId {
        MessageId::parse(&format!("author.{number}")).unwrap()
    }

    #[test]
    fn an_edit_adds_each_person_once_and_only_within_an_hour() {
        let mut recent = RecentMentions::since(Ts(0));
        recent.record(&id(1), Ts(1), people("bob"), Ts(1));
        for (at, named, added) in [
            (2, "bob noor", "noor"),
            (3, "", ""),
            (4, "bob noor", ""),
            (micros(EDIT_NOTIFIES) + 1, "ann", "ann"),
            (micros(EDIT_NOTIFIES) + 2, "cleo", ""),
        ] {
            let found = recent.added_by_edit(&id(1), (Ts(1), Ts(at)), people(named), Ts(at));
            assert_eq!(found, people(added), "at {at}");
        }
    }

    #[test]
    fn an_edit_of_a_forgotten_message_notifies_nobody_again() {
        let mut recent = RecentMentions::since(Ts(0));
        for number in 0..=MESSAGES_MAX {
            recent.record(&id(number), Ts(1), people("bob"), Ts(1));
        }
        assert_eq!(recent.people.len(), MESSAGES_MAX);
        assert_eq!(
            recent.added_by_edit(&id(0), (Ts(1), Ts(2)), people("bob"), Ts(2)),
            people("")
        );
    }
}
