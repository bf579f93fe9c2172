//! Urgent messages and groups, as commands of `*chat` and as notices.

use chat_protocol::requests::{UrgentAlert, UrgentMessage};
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
        match self.printed_urgent.acknowledge(words) {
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

    pub(super) fn request_urgent(&mut self) {
        self.ask(request::UrgentMessages {}, |this, answer| {
            if let Ok(urgent) = answer {
                this.printed_urgent = Default::default();
                this.show_urgent(&urgent.messages);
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
                if let ServerFrame::UrgentMessages { messages } = &frame {
                    this.show_urgent(messages);
                }
            }

            Err(refusal) => this.service_reply(&format!("{failure}{}", refusal.message)),
        });
    }
}
