//! Maintenance windows. A page that begins in one is stored as usual, and names its pause. So a recovery resolves it as
//! usual, and otherwise every node rings at the pause's end, without a further report.

use chat_protocol::fact::on_call::Pause;
use chat_protocol::paging::contains_words;
use chat_protocol::{Ts, Uid};

use super::Paging;

impl Paging<'_> {
    /// Returns [`Pause::created`] of the pause that covers a new page about these subjects.
    pub(super) fn pause_for(&self, app: &Uid, subjects: &[String]) -> Option<Ts> {
        let now = self.shared.now();
        self.shared.accounts.read(|accounts| {
            covering(accounts.pauses.of_app(app), subjects, now).map(|pause| pause.created)
        })
    }

    pub(super) fn pauser_name(&self, pause: &Pause) -> String {
        match &pause.by {
            Some(uid) => self.shared.named_user(uid).name,
            None => "the operator".to_owned(),
        }
    }
}

/// Each subject needs a running pause. The page stays silent until the first of its subjects has none.
pub(super) fn covering<'a>(
    pauses: impl Iterator<Item = &'a Pause>,
    subjects: &[String],
    now: Ts,
) -> Option<&'a Pause> {
    let running = Vec::from_iter(pauses.filter(|pause| (pause.from..pause.until).contains(&now)));
    let longest_for = |subject: &str| {
        let matching = running
            .iter()
            .copied()
            .filter(|pause| pause.matching.is_empty() || contains_words(subject, &pause.matching));
        matching.max_by_key(|pause| pause.until)
    };
    if subjects.is_empty() {
        return longest_for("");
    }
    let each: Option<Vec<_>> = subjects
        .iter()
        .map(|subject| longest_for(subject))
        .collect();
    each?.into_iter().min_by_key(|pause| pause.until)
}

/// Returns the pause with the end of those without words that follow it without a gap.
pub(super) fn prolonged<'a>(pause: &Pause, all: impl Iterator<Item = &'a Pause>) -> Pause {
    let mut later =
        Vec::from_iter(all.filter(|other| other.matching.is_empty() && other.until > pause.until));
    later.sort_by_key(|other| other.from);
    let mut pause = pause.clone();
    for other in later {
        if other.from <= pause.until {
            pause.until = pause.until.max(other.until);
        }
    }
    pause
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pause(matching: &str, from: i64, until: i64) -> Pause {
        Pause {
            app: Uid::parse("uidapp").unwrap(),
            created: Ts(from),
            by: None,
            from: Ts(from),
            until: Ts(until),
            matching: matching.to_owned(),
        }
    }

    /// Takes each pause's words and its end. All have begun at 0. Returns until when a page from 5 stays silent.
    fn silent_until(pauses: &[(&str, i64)], subjects: &[&str]) -> Option<i64> {
        let pauses = Vec::from_iter(
            pauses
                .iter()
                .map(|(matching, until)| pause(matching, 0, *until)),
        );
        let subjects = Vec::from_iter(subjects.iter().map(|subject| (*subject).to_owned()));
        covering(pauses.iter(), &subjects, Ts(5)).map(|pause| pause.until.0)
    }

    #[test]
    fn words_match_one_host_and_not_those_that_begin_like_it() {
        assert_eq!(
            silent_until(&[("db1", 9)], &["DiskFull instance=db1:9100"]),
            Some(9)
        );
        assert_eq!(
            silent_until(&[("db1", 9)], &["DiskFull instance=db10:9100"]),
            None
        );
    }

    #[test]
    fn a_page_rings_as_soon_as_one_of_its_alerts_has_no_pause() {
        let both = ["host=db1", "host=db2"];
        assert_eq!(silent_until(&[("db1", 9)], &both), None);
        assert_eq!(
            silent_until(&[("db1", 9), ("db2", 7), ("db2", 8)], &both),
            Some(8)
        );
    }

    #[test]
    fn only_a_pause_without_words_covers_unknown_alerts_and_the_heartbeat() {
        assert_eq!(silent_until(&[("db1", 9)], &[]), None);
        assert_eq!(silent_until(&[("", 9)], &[]), Some(9));
    }

    #[test]
    fn a_page_also_waits_for_a_pause_of_the_whole_app_that_runs_at_the_end_of_its_own() {
        let own = pause("db1", 0, 5);
        let others = [pause("db2", 1, 20), pause("", 4, 8), pause("", 9, 30)];
        assert_eq!(prolonged(&own, others.iter()).until, Ts(8));
    }

    #[test]
    fn a_pause_that_has_ended_covers_nothing() {
        assert_eq!(silent_until(&[("", 5)], &["host=db1"]), None);
    }
}
