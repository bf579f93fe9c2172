//! Links to messages that the client has not finished with, and the hyperlinks on the screen.

use std::collections::HashMap;

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts};

use super::State;
use crate::model::room::TuiRoom;
use crate::text::hyperlinks::Hyperlinks;

#[derive(Clone, Debug, Default)]
pub(crate) struct PendingLinks {
    /// The message whose link was passed to the program at startup.
    pub at_start: Option<MessageId>,
    /// The link that the client is copying, to show it afterwards.
    pub copied: Option<String>,
    /// While a command runs: the message that the user was answering when typing it.
    pub answered: Option<MessageId>,
    pub on_screen: Hyperlinks,
    /// The messages that the client has requested in order to quote them; `None` without an answer.
    pub quoted: HashMap<MessageId, Option<Message>>,
    /// When the client has last asked for each of them.
    pub quoted_at: HashMap<MessageId, Ts>,
}

impl State {
    /// Finds a message that `room` quotes, unless its author is ignored.
    pub(crate) fn quoted_message<'a>(
        &'a self,
        room: &'a TuiRoom,
        id: &MessageId,
    ) -> Option<&'a Message> {
        if let Some(post) = room.timeline.post(id) {
            return (!post.ignored).then_some(&post.message);
        }
        let requested = self.links.quoted.get(id).and_then(Option::as_ref);
        let copied = || {
            self.offline
                .is_shown
                .then(|| self.offline.copy.message(id))?
        };
        requested
            .or_else(copied)
            .filter(|message| !self.filters.ignored.hides(&message.uid, &message.from))
    }
}
