//! Urgent messages and groups, as commands of `*chat` and as notices.

use chat_protocol::requests::{AnyFrame, ExtensionBody, ExtensionRequest, Urgency, UrgentMessage};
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
        self.ask_extension(ExtensionRequest::Acknowledge { id: None }, "");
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
                    this.show_urgent(messages);
                }
            },
        );
    }

    /// Shows those that name the user. They come as from a person, so that the client alerts.
    pub(super) fn show_urgent(&mut self, messages: &[UrgentMessage]) {
        for message in messages {
            if message.state == Urgency::Open
                && message.people.iter().any(|person| self.is_me(&person.uid))
            {
                self.service_message(
                    "PRIVMSG",
                    &format!("{} (/msg {SERVICE} ack acknowledges it)", message.line()),
                );
            }
        }
    }

    /// Shows the node's answer, or its refusal behind `failure`.
    fn ask_extension(&mut self, request: ExtensionRequest, failure: &'static str) {
        self.ask_any(request.into(), move |this, answer| match answer {
            Ok(AnyFrame::Extension(frame)) => {
                this.service_reply(&frame.body.lines(|ts| this.time_text(ts)).join("\n"))
            }
            Ok(AnyFrame::Released(_)) => {}
            Err(refusal) => this.service_reply(&format!("{failure}{}", refusal.message)),
        });
    }
}
