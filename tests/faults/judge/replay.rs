//! Replays a node's stored events to compute its messages and topics, following section 4 of `docs/PROTOCOL.md`. This
//! simple implementation shares no code with the product, so the tests miss a bug only if both implementations have it.

use std::collections::BTreeMap;

use super::history::{Action, Event, Message, Position};

/// A room's state after all its events.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Room {
    /// Sorted by position.
    pub messages: Vec<Message>,
    pub topic: String,
}

/// Returns the state of every room after the events in `log`.
pub fn replay(log: &[Event]) -> BTreeMap<String, Room> {
    // If two nodes accepted the same request, the request is applied only once, at the earlier of the two positions.
    let mut standing: BTreeMap<(&str, &str, bool), &Event> = BTreeMap::new();
    for event in log {
        let is_message = matches!(event.action, Action::Message { .. });
        let key = (event.uid.as_str(), event.nonce.as_str(), is_message);
        let held = standing.entry(key).or_insert(event);
        if event.position < held.position {
            *held = event;
        }
    }
    // Applies the events in order, so that the latest edit or topic wins.
    let mut events: Vec<&Event> = standing.into_values().collect();
    events.sort_by(|one, other| one.position.cmp(&other.position));

    let mut rooms: BTreeMap<String, Room> = BTreeMap::new();
    let mut found: BTreeMap<String, (String, Message)> = BTreeMap::new();
    for event in &events {
        let room = rooms.entry(event.room.clone()).or_default();
        match &event.action {
            Action::Message { text } => {
                let shown = new_message(event, text);
                found.insert(event.id(), (event.room.clone(), shown));
            }
            Action::Topic { text } => room.topic.clone_from(text),
            Action::Edit { .. } | Action::Delete { .. } | Action::React { .. } => {}
        }
    }
    let mut reactions: BTreeMap<(&str, &str, &str), (&Position, &str, bool)> = BTreeMap::new();
    for event in &events {
        match &event.action {
            Action::Edit { id, text } => {
                if let Some((_, shown)) = found.get_mut(id)
                    && id.split('.').next() == Some(event.uid.as_str())
                {
                    shown.text = Some(text.clone());
                    shown.edited = Some(event.position.ts);
                }
            }
            Action::Delete { id } => {
                if let Some((_, shown)) = found.get_mut(id) {
                    shown.deleted = true;
                }
            }
            Action::React { id, emoji, on } => {
                let key = (id.as_str(), emoji.as_str(), event.uid.as_str());
                reactions.insert(key, (&event.position, event.name.as_str(), *on));
            }
            Action::Message { .. } | Action::Topic { .. } => {}
        }
    }
    apply_reaction(&mut found, reactions);
    for (room, mut shown) in found.into_values() {
        if shown.deleted {
            shown.text = None;
            shown.edited = None;
            shown.reactions.clear();
        }
        rooms.entry(room).or_default().messages.push(shown);
    }
    for room in rooms.values_mut() {
        room.messages
            .sort_by(|one, other| one.position.cmp(&other.position));
    }
    rooms
}

fn new_message(event: &Event, text: &str) -> Message {
    Message {
        id: event.id(),
        position: event.position.clone(),
        from: event.name.clone(),
        text: Some(text.to_owned()),
        edited: None,
        deleted: false,
        reactions: BTreeMap::new(),
    }
}

/// Adds the reactions to the messages, the earliest first.
fn apply_reaction(
    found: &mut BTreeMap<String, (String, Message)>,
    reactions: BTreeMap<(&str, &str, &str), (&Position, &str, bool)>,
) {
    let mut active: Vec<_> = reactions.into_iter().filter(|(_, (.., on))| *on).collect();
    active.sort_by_key(|(_, (place, ..))| *place);
    for ((id, emoji, _), (_, name, _)) in active {
        if let Some((_, shown)) = found.get_mut(id) {
            let names = shown.reactions.entry(emoji.to_owned()).or_default();
            names.push(name.to_owned());
        }
    }
}
