//! Urgent messages and groups, as commands of `*chat` and as notices.

use chat_protocol::requests::{Paginated, UrgentAlert, UrgentMessage};
use chat_protocol::{ClientFrame, Refusal, ServerFrame, Text, request};

use super::Translator;
use super::service::next_word;
use crate::names::{SERVICE, room_of};

impl Translator {
    pub(super) fn send_urgent(&mut self, arguments: &str) -> Result<(), Refusal> {
        let (target, text) = next_word(arguments);
        let send = request::Send {
            room: room_of(target)?,
            text: Text::parse(text)?,
            nonce: None,
            reply_to: None,
            after: None,
        };
        let is_conversation = send.room.to_string().starts_with('@');
        if !is_conversation && chat_markup::signed_mentions(text).is_empty() {
            self.service_reply("Not sent: a page must mention a person or a group with @");
            return Ok(());
        }
        self.ask(send, |this, answer| match answer {
            Ok(sent) => {
                let request = request::Urgent {
                    continued: None,
                    id: sent.id.clone(),
                    on: None,
                };
                this.ask_and_show(request.into(), "Sent, but not as urgent: ");
            }

            Err(refusal) => this.service_reply(&format!("Not sent: {}", refusal.message)),
        });
        Ok(())
    }

    pub(super) fn acknowledge(&mut self, words: &str) -> Result<(), Refusal> {
        match self
            .printed_urgent
            .acknowledge(words, |uid| self.is_me(uid))
        {
            Ok(requests) => {
                for request in requests {
                    self.ask_and_show(request, "");
                }
            }
            Err(why) => self.service_reply(&why),
        }
        Ok(())
    }

    pub(super) fn resolve_urgent(&mut self, words: &str) -> Result<(), Refusal> {
        match self.printed_urgent.to_resolve(words, |uid| self.is_me(uid)) {
            Ok(id) => {
                let request = request::Urgent {
                    id,
                    on: Some(false),
                    continued: None,
                };
                self.ask_and_show(request.into(), "");
            }
            Err(why) => self.service_reply(&why),
        }
        Ok(())
    }

    pub(super) fn group(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.ask_and_show(ClientFrame::of_group_command(arguments)?, "");
        Ok(())
    }

    pub(super) fn list_pages(&mut self, words: &str) -> Result<(), Refusal> {
        let lines = self.printed_urgent.list(words);
        self.service_reply(&lines);
        Ok(())
    }

    /// Shows each answer at once, so that the pages for the user do not wait for the rest of a long list.
    pub(super) fn request_urgent(&mut self, request: request::UrgentMessages) {
        self.ask(request.clone(), move |this, answer| {
            let Ok(listed) = answer else { return };
            if request.after.is_none() {
                this.printed_urgent = Default::default();
            }
            let unknown = this.printed_urgent.unknown_among(&listed.messages);
            this.show_urgent(&unknown);
            if let Some(further) = request.after(&listed) {
                this.request_urgent(further);
            }
        });
    }

    /// Shows those that wait for the user. An IRC client alerts at a private message, but not at a notice.
    pub(super) fn show_urgent(&mut self, messages: &[UrgentMessage]) {
        let mut printed = std::mem::take(&mut self.printed_urgent);
        for (message, alert) in printed.update(messages, |uid| self.is_me(uid)) {
            let command = if alert == UrgentAlert::Notify {
                "PRIVMSG"
            } else {
                "NOTICE"
            };
            self.service_message(
                command,
                &format!("{} (/msg {SERVICE} ack acknowledges it)", message.line()),
            );
        }
        self.printed_urgent = printed;
    }

    /// Shows the node's answer, or its refusal behind `failure`.
    fn ask_and_show(&mut self, request: ClientFrame, failure: &'static str) {
        self.ask(request, move |this, answer| match answer {
            Ok(frame) => {
                this.service_reply(&frame.lines(|ts| this.time_text(ts)).join("\n"));
                if let ServerFrame::UrgentMessages { messages, .. } = &frame {
                    this.show_urgent(messages);
                }
            }

            Err(refusal) => this.service_reply(&format!("{failure}{}", refusal.message)),
        });
    }
}
