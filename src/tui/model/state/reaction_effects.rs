//! The reactions that do more than react: three emoji stand for a state of a message.

use chat_protocol::requests::{ACKNOWLEDGED, PIN, URGENT_SIGN, Urgency};
use chat_protocol::server::Message;

use super::State;
use crate::model::unsent;

impl State {
    /// Returns whether the user has this reaction on a message, including the changes in the outbox.
    pub(crate) fn has_reacted(&self, message: &Message, emoji: &str) -> bool {
        let me = self.reader().map(|me| &me.name);
        let names = message.reactions.get(emoji);
        let is_stored = names.zip(me).is_some_and(|(names, me)| names.contains(me));
        unsent::pending_reaction(self, &message.id, emoji).unwrap_or(is_stored)
    }

    /// Says what else happens if the user adds this reaction, or removes their own. Returns `None` for a plain reaction.
    pub(crate) fn reaction_effect(&self, message: &Message, emoji: &str) -> Option<&'static str> {
        let page = self.urgent_message(&message.id);
        let is_page = page.is_some_and(|page| page.state != Urgency::Resolved);
        let (adding, removing) = match emoji {
            PIN => ("pins it for everybody", "removes your pin"),
            ACKNOWLEDGED if is_page || message.reactions.contains_key(URGENT_SIGN) => {
                ("acknowledges the page", "reopens the page")
            }
            URGENT_SIGN if is_page && self.is_me(&message.uid) => {
                ("marks it as a page", "removes the page's mark")
            }
            URGENT_SIGN if message.reply_to.is_some() => {
                ("shows it in the room", "hides it from the room")
            }
            _ => return None,
        };
        Some(if self.has_reacted(message, emoji) {
            removing
        } else {
            adding
        })
    }
}
