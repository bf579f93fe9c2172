//! The commands that need requests from after version 0.2.0, and the frames that answer them. A program that drives
//! [`TextMode`] itself takes only released requests, and so has none of these.

use chat_protocol::requests::{
    AnyRequest, ExtensionBody, ExtensionFrame, ExtensionRequest, UrgentAlert, UrgentMessage,
};
use chat_protocol::server::Results;
use chat_protocol::{ClientFrame, MessageId, Nonce, Re, Refusal, RoomRef, ServerFrame, request};

use super::line_parts::{self, write_notice};
use super::{AWAITED_RE, COMMAND_RE, TextMode, render};

/// The id of the request by which the session begins to hear of urgent messages.
const WATCHING_RE: &str = "watching";

impl TextMode {
    /// Returns a request as a line. These follow the requests of [`TextMode::next_request`].
    pub(crate) fn next_extension_line(&mut self) -> Option<String> {
        self.extension_lines.pop_front()
    }

    fn ask(&mut self, re: &str, request: impl Into<AnyRequest>) {
        let line = request.into().encode(Some(Re::Text(re.to_owned())));
        self.extension_lines
            .push_back(String::from_utf8_lossy(&line).trim_end().to_owned());
    }

    pub(super) fn watch_urgent(&mut self) {
        if self.has_extensions {
            self.ask(WATCHING_RE, request::UrgentMessages {});
        }
    }

    pub(super) fn find(&mut self, query: String) {
        self.awaited = Some(super::AwaitedRequest::Search);
        self.ask(
            AWAITED_RE,
            request::Find {
                query,
                room: None,
                before: None,
                limit: None,
                exclude: None,
            },
        );
    }

    pub(super) fn pins(&mut self, room: RoomRef) {
        self.awaited = Some(super::AwaitedRequest::Pins);
        self.ask(AWAITED_RE, request::Pins { room, before: None });
    }

    /// Makes the message urgent that was just queued.
    pub(super) fn make_urgent(&mut self) -> Result<(), Refusal> {
        let own = Nonce::parse(&ulid::Ulid::generate().to_string())?;
        let queued = self.requests.back_mut().map(|request| &mut request.frame);
        if let (Some(ClientFrame::Send { nonce, .. }), Some(user)) = (queued, &self.user) {
            let id = MessageId::new(&user.uid, nonce.insert(own));
            self.last_urgent = Some(id.clone());
            self.ask(
                COMMAND_RE,
                request::Urgent {
                    id,
                    on: None,
                    continued: None,
                },
            );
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
            Ok(id) => self.ask(
                COMMAND_RE,
                request::Urgent {
                    id,
                    on: Some(false),
                    continued: None,
                },
            ),
            Err(why) => why.lines().for_each(|line| write_notice(out, line)),
        }
    }

    pub(super) fn acknowledge(&mut self, words: &str, out: &mut Vec<u8>) {
        match self.printed_urgent.acknowledge(words) {
            Ok(requests) => {
                for request in requests {
                    self.ask(COMMAND_RE, request);
                }
            }
            Err(why) => why.lines().for_each(|line| write_notice(out, line)),
        }
    }

    pub(super) fn group(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.ask(COMMAND_RE, ExtensionRequest::of_group_command(arguments)?);
        Ok(())
    }

    pub(super) fn extension_frame(&mut self, frame: ExtensionFrame, out: &mut Vec<u8>) {
        let is_asked = frame.re == Some(Re::Text(COMMAND_RE.to_owned()));
        let body = match frame.body {
            ExtensionBody::Found {
                messages,
                more,
                indexed,
                notes,
            } => {
                notes
                    .iter()
                    .flatten()
                    .for_each(|note| write_notice(out, note));
                let results = Results {
                    re: frame.re,
                    messages,
                    more,
                    indexed: (!indexed).then_some(false),
                };
                return self.frame(&ServerFrame::Results(results), out);
            }
            ExtensionBody::Pins { messages, more, .. } => {
                return render::pins(self, &messages, more, out);
            }
            ExtensionBody::RoomState(told) => return self.take_room_state(told, out),
            ExtensionBody::Expired { room, before } => {
                return self.recent.forget_texts(room.as_deref(), Some(before));
            }
            // An import was undone, for example.
            ExtensionBody::HistoryChanged {} => return self.recent.forget_texts(None, None),
            // The node repeats a limit whenever one of the user's devices connects.
            ExtensionBody::SignOnDue { until, .. }
                if std::mem::replace(&mut self.sign_on_until, until) == until =>
            {
                return;
            }
            ExtensionBody::UrgentMessages { messages } => {
                for message in messages.iter().filter(|_| is_asked) {
                    write_notice(out, &message.line());
                }
                return self.show_urgent(&messages, out);
            }
            body @ (ExtensionBody::SignOnDue { .. } | ExtensionBody::Uncalled { .. }) => body,
            body if is_asked => body,
            _ => return,
        };
        for line in body.lines(|ts| line_parts::date_time(ts, &self.zone)) {
            write_notice(out, &line);
        }
    }

    fn show_urgent(&mut self, messages: &[UrgentMessage], out: &mut Vec<u8>) {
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
