//! The subjects that NATS does not permit this node to use. The server reports each refusal, and keeps the connection.
//! It never reports a success, so a refusal counts until a later attempt has got none.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::subjects::SubjectKind;

/// An attempt has succeeded if the server has not refused it within this time.
const ANSWER_WAIT: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    Publish,
    Subscribe,
}

#[derive(Default)]
pub struct Refusals(BTreeMap<(Action, SubjectKind), Refusal>);

struct Refusal {
    subject: String,
    /// The time of the first attempt after the refusal.
    retried_at: Option<Instant>,
}

/// Reads an error such as `Permissions Violation for Publish to "a.b"`.
pub fn parse(error: &str) -> Option<(Action, &str)> {
    let (before, subject) = error.split_once(" to ")?;
    let action = match before.strip_prefix("Permissions Violation for ")? {
        "Publish" => Action::Publish,
        "Subscription" => Action::Subscribe,
        _ => return None,
    };
    Some((action, subject.split(' ').next()?.trim_matches('"')))
}

impl Refusals {
    /// Records a refusal of a subject that replication needs. Returns whether it is the only one so far.
    pub fn record(&mut self, action: Action, subject: &str, now: Instant) -> bool {
        let was_empty = self.current(now).next().is_none();
        let Some(kind) = SubjectKind::of(subject) else {
            return false;
        };
        let refusal = Refusal {
            subject: subject.to_owned(),
            retried_at: None,
        };
        self.0.insert((action, kind), refusal);
        was_empty
    }

    pub fn published(&mut self, subject: &str, now: Instant) {
        let key = SubjectKind::of(subject).map(|kind| (Action::Publish, kind));
        if let Some(refusal) = key.and_then(|key| self.0.get_mut(&key)) {
            refusal.retried_at.get_or_insert(now);
        }
    }

    /// Call this for each new connection, on which the library subscribes again.
    pub fn connected(&mut self, now: Instant) {
        for ((action, _), refusal) in &mut self.0 {
            if *action == Action::Subscribe {
                refusal.retried_at.get_or_insert(now);
            }
        }
    }

    pub fn has_subscription(&mut self, now: Instant) -> bool {
        self.current(now)
            .any(|(action, _)| action == Action::Subscribe)
    }

    pub fn alarm(&mut self, now: Instant) -> Option<String> {
        let describe = |(action, subject)| match action {
            Action::Publish => format!("publish to {subject}"),
            Action::Subscribe => format!("subscribe to {subject}"),
        };
        let refused: Vec<String> = self.current(now).map(describe).collect();
        (!refused.is_empty()).then(|| {
            format!(
                "NATS refuses to let this node {}: let its NATS user publish and subscribe to chat.main.>",
                refused.join(", ")
            )
        })
    }

    fn current(&mut self, now: Instant) -> impl Iterator<Item = (Action, &str)> {
        let is_over = |at: Instant| now >= at + ANSWER_WAIT;
        self.0
            .retain(|_, refusal| !refusal.retried_at.is_some_and(is_over));
        let all = self.0.iter();
        all.map(|((action, _), refusal)| (*action, refusal.subject.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_servers_errors_name_the_action_and_the_subject() {
        let after_reload = r#"Permissions Violation for Subscription to "a.*" (sid "2")"#;
        assert_eq!(parse(after_reload), Some((Action::Subscribe, "a.*")));
        let publish = r#"Permissions Violation for Publish to "a.b""#;
        assert_eq!(parse(publish), Some((Action::Publish, "a.b")));
        assert_eq!(parse("Stale Connection"), None);
    }

    #[test]
    fn a_refusal_lasts_until_the_same_kind_of_subject_is_accepted() {
        let mut refusals = Refusals::default();
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        assert!(refusals.record(Action::Publish, "chat.main.events.a", at(0)));
        refusals.published("chat.main.all.n1", at(1));
        refusals.connected(at(1));
        refusals.published("chat.main.events.a", at(100));
        assert!(!refusals.record(Action::Publish, "chat.main.events.a", at(100)));
        refusals.published("chat.main.events.b", at(200));
        let alarm = refusals.alarm(at(201)).unwrap();
        assert!(alarm.contains("publish to chat.main.events.a"), "{alarm}");
        assert_eq!(refusals.alarm(at(202)), None);
    }

    #[test]
    fn a_subject_that_only_shortens_a_start_raises_no_alarm() {
        let mut refusals = Refusals::default();
        let now = Instant::now();
        refusals.record(Action::Subscribe, "chat.main.inbox.x.*", now);
        assert_eq!(refusals.alarm(now), None);
    }
}
