//! The commands about pages and groups, and the pages on the screen.

use chat_protocol::requests::{UrgentAlert, UrgentMessage};
use chat_protocol::{ClientFrame, MessageId, Nonce, Refusal};

use super::TextMode;
use super::line_parts::write_notice;

/// The id of the request by which the session begins to hear of urgent messages.
pub(super) const WATCHING_RE: &str = "watching";

impl TextMode {
    pub(super) fn watch_urgent(&mut self, after: Option<String>) {
        self.queue(
            WATCHING_RE,
            ClientFrame::UrgentMessages {
                after,
                resolved: None,
            },
        );
    }

    pub(super) fn take_listed_urgent(
        &mut self,
        listed: &[UrgentMessage],
        next: Option<String>,
        out: &mut Vec<u8>,
    ) {
        let unknown = self.printed_urgent.unknown_among(listed);
        self.show_urgent(&unknown, out);
        if next.is_some() {
            self.watch_urgent(next);
        }
    }

    pub(super) fn list_pages(&self, words: &str, out: &mut Vec<u8>) {
        for line in self.printed_urgent.list(words).lines() {
            write_notice(out, line);
        }
    }

    /// In a conversation, a page needs no mention.
    pub(super) fn would_page_nobody(&self, text: &str) -> bool {
        let is_in_room = self
            .current
            .as_ref()
            .is_some_and(|room| !room.starts_with('@'));
        is_in_room && chat_markup::signed_mentions(text).is_empty()
    }

    /// Makes the message urgent that was just queued.
    pub(super) fn make_urgent(&mut self) -> Result<(), Refusal> {
        let own = Nonce::parse(&ulid::Ulid::generate().to_string())?;
        let queued = self.requests.back_mut().map(|request| &mut request.frame);
        if let (Some(ClientFrame::Send { nonce, .. }), Some(user)) = (queued, &self.user) {
            let id = MessageId::new(&user.uid, nonce.insert(own));
            self.last_urgent = Some(id.clone());
            self.send(ClientFrame::Urgent {
                id,
                on: None,
                continued: None,
            });
        }
        Ok(())
    }

    pub(super) fn resolve(&mut self, words: &str, out: &mut Vec<u8>) {
        // The node may not have confirmed the last urgent message yet.
        let just_sent = self.last_urgent.take_if(|_| words.is_empty());
        let own = self.user.as_ref().map(|user| &user.uid);
        let chosen = just_sent.map_or_else(
            || {
                self.printed_urgent
                    .to_resolve(words, |uid| Some(uid) == own)
            },
            Ok,
        );
        match chosen {
            Ok(id) => self.send(ClientFrame::Urgent {
                id,
                on: Some(false),
                continued: None,
            }),
            Err(why) => why.lines().for_each(|line| write_notice(out, line)),
        }
    }

    pub(super) fn acknowledge(&mut self, words: &str, out: &mut Vec<u8>) {
        let own = self.user.as_ref().map(|user| &user.uid);
        match self
            .printed_urgent
            .acknowledge(words, |uid| Some(uid) == own)
        {
            Ok(requests) => {
                for request in requests {
                    self.send(request);
                }
            }
            Err(why) => why.lines().for_each(|line| write_notice(out, line)),
        }
    }

    pub(super) fn group(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.send(ClientFrame::of_group_command(arguments)?);
        Ok(())
    }

    pub(super) fn show_urgent(&mut self, messages: &[UrgentMessage], out: &mut Vec<u8>) {
        self.last_urgent
            .take_if(|id| messages.iter().any(|message| message.id == *id));
        let own = self.user.as_ref().map(|user| &user.uid);
        for (message, alert) in self.printed_urgent.update(messages, |uid| Some(uid) == own) {
            out.extend((alert == UrgentAlert::Notify).then_some(b'\x07'));
            write_notice(out, "/ack acknowledges the page that was printed last");
            write_notice(out, &message.line());
        }
    }
}
