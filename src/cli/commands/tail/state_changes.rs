//! Finds the changes that a person who watches a room must see, although they are no new messages: an alert recovers,
//! or a page is acknowledged, snoozed, handed over, paused, resolved or open again. All other edits stay unprinted.

use std::collections::VecDeque;

use chat_protocol::requests::{Urgency, UrgentMessage};
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, Ts, Uid};
use jiff::tz::TimeZone;

/// The heading of a message about firing alerts begins with this.
const FIRING: &str = "🔥 firing";

/// The most alerts, and the most pages, whose state is remembered. It is twice an app's pages of one hour.
const WATCHED_MAX: usize = 4_000;

/// A line of the form `time from: text (note)`.
#[derive(Debug, PartialEq)]
pub(super) struct StateChange {
    pub ts: Ts,
    pub from: String,
    pub text: String,
    pub note: String,
}

pub(super) struct StateChanges {
    started: Ts,
    /// The printed messages that were about firing alerts.
    alerts: VecDeque<Message>,
    pages: VecDeque<(MessageId, PageState)>,
}

/// The parts of a page whose change is worth a line. A repetition or an escalation is not.
#[derive(Clone, PartialEq)]
struct PageState {
    urgency: Urgency,
    rings_at: Option<Ts>,
    handed_over_by: Option<Uid>,
}

impl PageState {
    const NEW: PageState = PageState {
        urgency: Urgency::Open,
        rings_at: None,
        handed_over_by: None,
    };

    fn of(page: &UrgentMessage) -> PageState {
        PageState {
            urgency: page.state,
            rings_at: page.rings_at,
            handed_over_by: page.handed_over_by.as_ref().map(|user| user.uid.clone()),
        }
    }
}

impl StateChanges {
    pub(super) fn new(started: Ts) -> StateChanges {
        StateChanges {
            started,
            alerts: VecDeque::new(),
            pages: VecDeque::new(),
        }
    }

    pub(super) fn note_printed(&mut self, message: &Message) {
        if heading(message).starts_with(FIRING) {
            push_bounded(&mut self.alerts, message.clone());
        }
    }

    pub(super) fn take_update(&mut self, update: &MessageUpdate) -> Option<StateChange> {
        self.change_alert(&update.id, |alert| alert.apply(update))
    }

    /// Takes a message that a node has sent again after a reconnect, because it has changed meanwhile.
    pub(super) fn take_repeated(&mut self, message: &Message) -> Option<StateChange> {
        self.change_alert(&message.id, |alert| {
            if message.edited > alert.edited {
                alert.clone_from(message);
            }
        })
    }

    /// The first report of a page from before the start is no change.
    pub(super) fn take_page(&mut self, page: &UrgentMessage, now: Ts) -> Option<StateChange> {
        let state = PageState::of(page);
        let before = match self.pages.iter_mut().find(|(id, _)| *id == page.id) {
            Some((_, known)) => std::mem::replace(known, state.clone()),
            None => {
                push_bounded(&mut self.pages, (page.id.clone(), state.clone()));
                if page.since < self.started {
                    return None;
                }
                PageState::NEW
            }
        };
        (before != state).then(|| StateChange {
            ts: now,
            from: page.from.clone(),
            text: page.name().to_owned(),
            note: page_note(page, now),
        })
    }

    /// A monitor's repeats edit the rest of a message, so only a new heading is a change.
    fn change_alert(
        &mut self,
        id: &MessageId,
        change: impl FnOnce(&mut Message),
    ) -> Option<StateChange> {
        let alert = self.alerts.iter_mut().find(|alert| alert.id == *id)?;
        let before = heading(alert).to_owned();
        change(alert);
        let ts = alert.edited.filter(|_| heading(alert) != before)?;
        Some(StateChange {
            ts,
            from: alert.from.clone(),
            text: chat_markup::headline(alert.text.as_deref()?),
            note: "edited".to_owned(),
        })
    }
}

fn page_note(page: &UrgentMessage, now: Ts) -> String {
    let state = page.state_text_in(&TimeZone::system(), now);
    // The text of a paused page begins with "not paged".
    if page.paused_by.is_some() {
        state
    } else {
        format!("page {state}")
    }
}

/// Returns the first line below the mentions with which a page begins.
fn heading(message: &Message) -> &str {
    let mut lines = message.text.as_deref().unwrap_or_default().lines();
    let is_mentions = |line: &&str| line.split(' ').all(|word| word.starts_with('@'));
    lines.find(|line| !is_mentions(line)).unwrap_or_default()
}

fn push_bounded<T>(queue: &mut VecDeque<T>, item: T) {
    if queue.len() == WATCHED_MAX {
        queue.pop_front();
    }
    queue.push_back(item);
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const STARTED: Ts = Ts(100);
    const ALERT: &str = "@oncall\n🔥 firing: **DiskFull**\nhost=db1";
    const RECOVERED: &str = "@oncall\n✅ resolved: **DiskFull**\nhost=db1";

    fn message(text: &str, edited: Option<i64>) -> Message {
        let message = json!({
            "room": "ops", "id": "aaaa.n", "from": "alerts", "uid": "aaaa", "ts": 1, "origin": "n1-a", "seq": 1,
            "text": text, "nonce": "n", "edited": edited,
        });
        serde_json::from_value(message).unwrap()
    }

    fn edit(text: &str, ts: i64) -> MessageUpdate {
        let update = json!({"room": "ops", "id": "aaaa.n", "ts": ts, "origin": "n1-a", "seq": ts, "text": text});
        serde_json::from_value(update).unwrap()
    }

    fn after_printing(text: &str) -> StateChanges {
        let mut changes = StateChanges::new(STARTED);
        changes.note_printed(&message(text, None));
        changes
    }

    fn notes_of_page(since: i64, states: &[&str]) -> Vec<String> {
        let mut changes = StateChanges::new(STARTED);
        let changed = states.iter().filter_map(|state| {
            let page = json!({
                "room": "ops", "id": "aaaa.n", "from": "alerts", "text": "DiskFull", "since": since, "state": state,
                "people": [{"name": "bo", "uid": "bbbb"}], "round": 0,
            });
            changes.take_page(&serde_json::from_value(page).unwrap(), STARTED)
        });
        changed.map(|change| change.note).collect()
    }

    #[test]
    fn a_recovery_is_reported_once_however_it_arrives() {
        let mut changes = after_printing(ALERT);
        let change = changes.take_repeated(&message(RECOVERED, Some(5))).unwrap();
        assert_eq!(change.text, "DiskFull · db1 · ✅ resolved");
        assert_eq!(changes.take_update(&edit(RECOVERED, 5)), None);
        assert_eq!(changes.take_repeated(&message(ALERT, None)), None);
    }

    #[test]
    fn an_edit_is_reported_only_if_it_changes_the_heading_of_an_alert() {
        let mut changes = after_printing(ALERT);
        assert_eq!(
            changes.take_update(&edit(&format!("{ALERT}\n91%"), 2)),
            None
        );
        let more = ALERT.replace("firing", "firing (2)");
        assert!(changes.take_update(&edit(&more, 3)).is_some());
        assert_eq!(after_printing("lunch?").take_update(&edit("tea?", 2)), None);
    }

    #[test]
    fn each_change_of_a_page_is_reported_once() {
        let states = [
            "open",
            "open",
            "acknowledged",
            "acknowledged",
            "open",
            "resolved",
        ];
        assert_eq!(
            notes_of_page(200, &states),
            ["page acknowledged", "page waiting for bo", "page resolved"]
        );
    }

    #[test]
    fn a_pause_a_snooze_and_a_handover_are_changes_although_the_state_stays() {
        let ann = json!({"name": "ann", "uid": "cccc"});
        let mut changes = StateChanges::new(STARTED);
        let mut note = |mut page: serde_json::Value| {
            let common = json!({
                "room": "ops", "id": "aaaa.n", "from": "alerts", "text": "DiskFull", "since": 200,
                "people": [{"name": "bo", "uid": "bbbb"}], "round": 0,
            });
            let fields = page.as_object_mut().unwrap();
            fields.extend(common.as_object().unwrap().clone());
            let change = changes.take_page(&serde_json::from_value(page).unwrap(), STARTED);
            change.unwrap().note
        };
        let time = Ts(300).format(&TimeZone::system(), "%H:%M");
        assert_eq!(
            note(json!({"state": "acknowledged", "paused_by": "cy", "rings_at": 300})),
            format!("not paged: paused by cy until {time}")
        );
        assert_eq!(
            note(json!({"state": "acknowledged", "acknowledged_by": ann, "rings_at": 400})),
            format!("page snoozed by ann until {time}")
        );
        assert_eq!(
            note(json!({"state": "acknowledged", "acknowledged_by": ann})),
            "page acknowledged by ann"
        );
        assert_eq!(note(json!({"state": "open"})), "page waiting for bo");
        assert_eq!(
            note(json!({"state": "open", "handed_over_by": ann})),
            "page handed over by ann, waiting for bo"
        );
    }

    #[test]
    fn the_state_that_a_page_had_before_the_start_is_no_change() {
        let states = ["acknowledged", "resolved"];
        assert_eq!(notes_of_page(50, &states), ["page resolved"]);
        assert_eq!(notes_of_page(200, &states).len(), 2);
    }
}
