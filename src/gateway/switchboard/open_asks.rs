//! The questions that the web bridge itself has for a node. One that [seeks a node](Ask::seeks_node) waits until a node
//! that knows it is linked, and is asked again if that node is lost. One that only [waits for a link](Ask::waits_for_link)
//! takes whichever node comes next. Any other is only for the linked node.

use std::collections::BTreeMap;

use chat_protocol::Refusal;
use chat_protocol::bridge::asks::{Ask, AskLine, OPEN_ASKS_MAX, encode_refusal, too_many_asks};
use tokio::sync::oneshot;

#[derive(Debug, Default)]
pub struct OpenAsks {
    /// The questions that the linked node answers; `None` without a link.
    known: Option<Vec<String>>,
    waiting: BTreeMap<u32, OpenAsk>,
    last_number: u32,
}

#[derive(Debug)]
struct OpenAsk {
    ask: Ask,
    is_sent: bool,
    reply: oneshot::Sender<String>,
}

impl OpenAsks {
    /// Queues a question. The receiver gets the JSON of the answer, or ends if no node can be reached.
    ///
    /// # Errors
    /// `rate_limited`, if too many questions wait.
    pub fn add(&mut self, ask: Ask) -> Result<oneshot::Receiver<String>, Refusal> {
        self.waiting.retain(|_, open| !open.reply.is_closed());
        if self.waiting.len() >= OPEN_ASKS_MAX {
            return Err(too_many_asks());
        }
        let (reply, answer) = oneshot::channel();
        if !can_be_answered(&ask, self.known.as_deref()) {
            return Ok(answer);
        }
        let open = OpenAsk {
            ask,
            is_sent: false,
            reply,
        };
        self.last_number = self.last_number.wrapping_add(1);
        self.waiting.insert(self.last_number, open);
        Ok(answer)
    }

    /// Records which questions a newly linked node answers, or with `None` that the link is lost.
    pub fn set_known(&mut self, known: Option<Vec<String>>) {
        self.known = known;
        self.waiting.retain(|_, open| {
            open.ask.waits_for_link()
                && can_be_answered(&open.ask, self.known.as_deref())
                && !open.reply.is_closed()
        });
        for open in self.waiting.values_mut() {
            open.is_sent = false;
        }
    }

    /// Returns whether a node is linked that answers the question with this name.
    pub fn is_known(&self, name: &str) -> bool {
        self.known.iter().flatten().any(|known| known == name)
    }

    /// Appends the lines of the new questions that the linked node answers. Any other would end the link.
    pub(super) fn write_new(&mut self, output: &mut Vec<u8>) {
        let Some(known) = &self.known else { return };
        for (&number, open) in &mut self.waiting {
            if !open.is_sent && known.iter().any(|name| name == open.ask.name()) {
                open.is_sent = true;
                let json = &serde_json::to_string(&open.ask).expect("plain data becomes JSON");
                AskLine { number, json }.write(output);
            }
        }
    }

    pub(super) fn receive(&mut self, answer: &AskLine<'_>) {
        if let Some(open) = self.waiting.remove(&answer.number) {
            // The caller may have given up.
            let _ = open.reply.send(answer.json.to_owned());
        }
    }

    /// Returns the name of a waiting question that the linked node does not know.
    pub fn unknown(&self) -> Option<&'static str> {
        let known = self.known.as_ref()?;
        let mut names = self.waiting.values().map(|open| open.ask.name());
        names.find(|name| !known.iter().any(|known| known == name))
    }

    /// Refuses all waiting questions with this name.
    pub fn refuse(&mut self, name: &str, refusal: Refusal) {
        let json = encode_refusal(refusal);
        for (_, open) in self
            .waiting
            .extract_if(.., |_, open| open.ask.name() == name)
        {
            let _ = open.reply.send(json.clone());
        }
    }

    /// Ends the wait of all callers.
    pub(super) fn give_up(&mut self) {
        self.waiting.clear();
    }
}

/// `known` has the questions that the linked node answers; `None` without a link.
fn can_be_answered(ask: &Ask, known: Option<&[String]>) -> bool {
    match known {
        Some(known) => ask.seeks_node() || known.iter().any(|name| name == ask.name()),
        None => ask.waits_for_link(),
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot::error::TryRecvError;

    use super::*;

    fn snooze() -> Ask {
        serde_json::from_str(r#"{"ask":"snooze","token":"t"}"#).unwrap()
    }

    fn link(asks: &mut OpenAsks, known: &str) {
        asks.set_known(Some(vec![known.to_owned()]));
    }

    #[test]
    fn a_snooze_fails_at_an_old_node_and_does_not_move_the_link() {
        let mut asks = OpenAsks::default();
        let before_link = asks.add(snooze()).unwrap();
        link(&mut asks, "acknowledge");
        let after_link = asks.add(snooze()).unwrap();
        assert_eq!(asks.unknown(), None);
        for mut answer in [before_link, after_link] {
            assert_eq!(answer.try_recv(), Err(TryRecvError::Closed));
        }
    }

    #[test]
    fn a_snooze_is_asked_again_after_a_failover() {
        let mut asks = OpenAsks::default();
        link(&mut asks, "snooze");
        let _answer = asks.add(snooze()).unwrap();
        asks.write_new(&mut Vec::new());
        asks.set_known(None);
        link(&mut asks, "snooze");
        let mut output = Vec::new();
        asks.write_new(&mut output);
        assert!(String::from_utf8(output).unwrap().contains("snooze"));
    }
}
