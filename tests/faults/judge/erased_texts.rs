//! Nodes overwrite the text of a deleted message, and the former texts of an edited one. This checks that they do, and
//! then puts the texts back for the other checks. Those find a text that was wrongly erased, because the node would
//! show something else than its log says.

use std::collections::HashMap;

use super::Violation;
use super::history::{Action, NodeSnapshot, Op};

/// The room in which only users write who are then erased.
pub const ERASED_ROOM: &str = "erased";

/// A node stores this in place of an erased text.
const ERASED_TEXT: &str = " ";

pub fn check_and_put_back(ops: &[Op], node: &mut NodeSnapshot) -> Vec<Violation> {
    let asked: HashMap<(&str, &str), &Action> = ops
        .iter()
        .map(|op| ((op.uid.as_str(), op.nonce.as_str()), &op.action))
        .collect();
    let messages = node.rooms.values().flatten();
    let shown: HashMap<&str, Option<&String>> = messages
        .map(|shown| (shown.id.as_str(), shown.text.as_ref()))
        .collect();
    let mut found = Vec::new();
    for event in &mut node.log {
        let own_id = event.id();
        let (id, text) = match &mut event.action {
            Action::Message { text } => (&own_id, text),
            Action::Edit { id, text } => (&*id, text),
            Action::Delete { .. } | Action::React { .. } | Action::Topic { .. } => continue,
        };
        if text != ERASED_TEXT {
            if shown
                .get(id.as_str())
                .is_some_and(|shown| *shown != Some(text))
            {
                let what = format!("{} still has {text:?} of {id}", node.name);
                found.push(Violation::new("unerased", what));
            }
        } else if let Some(Action::Message { text: sent } | Action::Edit { text: sent, .. }) =
            asked.get(&(event.uid.as_str(), event.nonce.as_str()))
        {
            text.clone_from(sent);
        }
    }
    found
}
