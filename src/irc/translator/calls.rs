//! Urgent messages and groups, as commands of `*chat` and as notices.

use chat_protocol::requests::{
    AnyFrame, ExtensionBody, ExtensionRequest, UrgentAlert, UrgentMessage,
};
use chat_protocol::{ClientFrame, Refusal, ServerFrame, Text};

use super::Translator;
use super::service::next_word;
use crate::names::{SERVICE, room_of};

impl Translator {
    pub(super) fn send_urgent(&mut self, arguments: &str) -> Result<(), Refusal> {
        let (target, text) = next_word(arguments);
        let send = ClientFrame::Send {
            room: room_of(target)?,
            text: Text::parse(text)?,
            nonce: None,
            reply_to: None,
            after: None,
        };
        self.ask(send, |this, answer| match answer {
            Ok(ServerFrame::Sent(sent)) => {
                let request = ExtensionRequest::Urgent {
                    id: sent.id.clone(),
                    on: None,
                };
                this.ask_extension(request, "Sent, but not as urgent: ");
            }
            Ok(_) => {}
            Err(refusal) => this.service_reply(&format!("Not sent: {}", refusal.message)),
        });
        Ok(())
    }

    pub(super) fn acknowledge(&mut self, _: &str) -> Result<(), Refusal> {
        self.ask_extension(self.printed_urgent.acknowledge()?, "");
        Ok(())
    }

    pub(super) fn group(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.ask_extension(ExtensionRequest::of_group_command(arguments)?, "");
        Ok(())
    }

    pub(super) fn request_urgent(&mut self) {
        self.ask_any(
            ExtensionRequest::UrgentMessages {}.into(),
            |this, answer| {
                if let Ok(AnyFrame::Extension(frame)) = answer
                    && let ExtensionBody::UrgentMessages { messages } = &frame.body
                {
                    this.printed_urgent = Default::default();
                    this.show_urgent(messages);
                }
            },
        );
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
    fn ask_extension(&mut self, request: ExtensionRequest, failure: &'static str) {
        self.ask_any(request.into(), move |this, answer| match answer {
            Ok(AnyFrame::Extension(frame)) => {
                this.service_reply(&frame.body.lines(|ts| this.time_text(ts)).join("\n"));
                if let ExtensionBody::UrgentMessages { messages } = &frame.body {
                    this.show_urgent(messages);
                }
            }
            Ok(AnyFrame::Released(_)) => {}
            Err(refusal) => this.service_reply(&format!("{failure}{}", refusal.message)),
        });
    }
}
