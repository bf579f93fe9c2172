//! `*chat`, the nick of the gateway itself. It takes the requests for which IRC has no command.

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::TypedRequest;
use chat_protocol::server::{Message, Results};
use chat_protocol::slash_commands::IrcCommand;
use chat_protocol::times::split_minutes;
use chat_protocol::{ClientFrame, ErrorCode, Refusal, RoomRef, UserName, answer, request};

use super::Translator;
use super::channels::Joining;
use super::replies::wrapped;
use crate::capabilities::Capability;
use crate::line::Line;
use crate::names::{HOST, SERVICE, channel_of, clock_time, is_channel, target_of};
use crate::render::{Kind, readable};

/// The number of messages that a search shows.
const SEARCH_RESULTS: usize = 10;

impl Translator {
    pub(super) fn ask_service(&mut self, kind: Kind, text: &str) {
        if self.has(Capability::EchoMessage) {
            let echo = Line::new(&self.own_mask(), kind.command()).param(SERVICE);
            self.out.reply(&wrapped(&echo, text));
        }
        if kind != Kind::Plain {
            return;
        }
        let (name, arguments) = next_word(text);
        let Some(command) = IrcCommand::find(name) else {
            return self.service_reply(&format!("Unknown command; /msg {SERVICE} help lists them"));
        };
        if let Err(refusal) = self.run_service_command(command, arguments) {
            let usage = command.row().usage();
            self.service_reply(&format!("{} (usage: {usage})", refusal.message));
        }
    }

    fn run_service_command(&mut self, command: IrcCommand, arguments: &str) -> Result<(), Refusal> {
        match command {
            IrcCommand::Search => self.search(arguments),
            IrcCommand::History => self.read_back(arguments),
            IrcCommand::Urgent => self.send_urgent(arguments),
            IrcCommand::Ack => self.acknowledge(arguments),
            IrcCommand::Resolve => self.resolve_urgent(arguments),
            IrcCommand::Pages => self.list_pages(arguments),
            IrcCommand::Pins => self.show_pins(arguments),
            IrcCommand::Who => self.show_people(arguments),
            IrcCommand::Group => self.group(arguments),
            IrcCommand::Create => self.create_room(arguments),
            IrcCommand::Nick => self.rename_account(arguments),
            IrcCommand::Token => self.show_token(),
            IrcCommand::Silence => self.silence(arguments),
            IrcCommand::Ban => self.ban(arguments),
            IrcCommand::Unban => self.unban(arguments),
            IrcCommand::Help => self.service_help(),
        }
    }

    pub(super) fn service_reply(&mut self, text: &str) {
        self.service_message("NOTICE", text);
    }

    pub(super) fn service_message(&mut self, command: &'static str, text: &str) {
        let line = self.service_line(command, self.nick());
        self.out.reply(&wrapped(&line, text));
    }

    pub(super) fn service_line(&self, command: &'static str, target: &str) -> Line {
        Line::new(&format!("{SERVICE}!{HOST}@{HOST}"), command).param(target)
    }

    fn service_help(&mut self) -> Result<(), Refusal> {
        for row in IrcCommand::ROWS {
            self.service_reply(&format!("{}: {}", row.usage(), row.help));
        }
        Ok(())
    }

    fn show_token(&mut self) -> Result<(), Refusal> {
        let token = self
            .me
            .as_ref()
            .map(|me| me.token.clone())
            .unwrap_or_default();
        if token.is_empty() {
            self.service_reply("Only members have a token. Choose a password in the browser or the terminal first.");
        } else {
            self.service_reply("Save the next line as this client's password, and keep it secret. In weechat, Alt+L shows it in one piece:");
            self.service_reply(&token);
            self.keep_receipts_for_token();
        }
        Ok(())
    }

    fn rename_account(&mut self, name: &str) -> Result<(), Refusal> {
        let name = UserName::parse(name)?;
        let mut done = format!("You are {name} now.");
        if self.is_member() {
            done += " Save that name in your IRC clients: the old name works for 90 days.";
        }
        let nick = name.to_string();
        self.ask(request::Nick { name }, move |this, answer| {
            match (answer, &this.me) {
                (Ok(_), Some(me)) => {
                    this.renamed(&me.uid.clone(), &me.name.clone(), &nick);
                    this.service_reply(&done);
                }
                (Ok(_), None) => {}
                (Err(refusal), _) => this.service_reply(&refusal.message),
            }
        });
        Ok(())
    }

    fn create_room(&mut self, name: &str) -> Result<(), Refusal> {
        let room = RoomRef::parse(&format!("&{}", name.strip_prefix('&').unwrap_or(name)))?;
        self.ask(request::Create { room }, |this, answer| match answer {
            Ok(state) => this.entered(&state, Joining::Unasked),
            Err(refusal) => this.service_reply(&refusal.message),
        });
        Ok(())
    }

    fn show_pins(&mut self, target: &str) -> Result<(), Refusal> {
        let room = self.readable_room(target)?;
        self.ask_for_service(request::Pins { room, before: None }, Translator::pins_text);
        Ok(())
    }

    fn search(&mut self, query: &str) -> Result<(), Refusal> {
        let query = query.replace("in:#", "in:").replace("room:#", "room:");
        let limit = Some(SEARCH_RESULTS as u32);
        let find = request::Find {
            query,
            room: None,
            before: None,
            limit,
            exclude: None,
        };
        self.ask(find, move |this, answer| match answer {
            Ok(found) => {
                found
                    .notes
                    .iter()
                    .flatten()
                    .for_each(|note| this.service_reply(note));
                let results = answer::Results::from(found);
                this.service_reply(&this.results_text(&results));
            }
            Err(refusal) => {
                this.service_reply(refusal.message.trim_start_matches("field \"query\": "))
            }
        });
        Ok(())
    }

    fn silence(&mut self, arguments: &str) -> Result<(), Refusal> {
        let (nick, rest) = next_word(arguments);
        let user = UserRef::parse(nick)?;
        let Some((minutes, rest)) = split_minutes(rest) else {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                "give a number of minutes",
            ));
        };
        let (room, why) = match next_word(rest) {
            (target, why) if is_channel(target) => (Some(channel_of(target)?), why.to_owned()),
            _ => (None, rest.to_owned()),
        };
        let done = match minutes {
            0 => format!("{nick} can write again"),
            _ => format!("{nick} can only read for {minutes} min"),
        };
        let request = request::Mute {
            user,
            minutes,
            room,
            why,
        };
        self.ask_for_service(request, |_, _| done);
        Ok(())
    }

    fn ban(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.set_ban(arguments, true)
    }

    fn unban(&mut self, arguments: &str) -> Result<(), Refusal> {
        self.set_ban(arguments, false)
    }

    fn set_ban(&mut self, arguments: &str, on: bool) -> Result<(), Refusal> {
        let (nick, why) = next_word(arguments);
        let user = UserRef::parse(nick)?;
        let why = why.to_owned();
        let request: ClientFrame = if on {
            request::Ban { user, why }.into()
        } else {
            request::Remove { user, on, why }.into()
        };
        self.ask_for_service(request, |this, frame| {
            frame.lines(|ts| this.time_text(ts)).join("\n")
        });
        Ok(())
    }

    /// Shows the text that `describe` makes of the node's answer, or else the refusal.
    pub(super) fn ask_for_service<R: TypedRequest>(
        &mut self,
        request: R,
        describe: impl FnOnce(&Translator, R::Answer) -> String + Send + 'static,
    ) {
        self.ask(request, |this, answer| {
            this.service_reply(
                &answer.map_or_else(|error| error.message, |answer| describe(this, answer)),
            )
        });
    }

    fn results_text(&self, results: &Results) -> String {
        let mut lines = Vec::new();
        if results.indexed == Some(false) {
            lines.push("The search does not cover all messages yet; try again later".to_owned());
        }
        let is_shown = |message: &&Message| !self.ignores(&message.uid, &message.from);
        let messages = Vec::from_iter(results.messages.iter().rev().filter(is_shown));
        if results.more {
            lines.push("There are older matches too; before:DATE finds them".to_owned());
        } else if messages.is_empty() {
            lines.push("No message matches".to_owned());
        }
        lines.extend(messages.iter().map(|message| self.quoted(message, " ")));
        lines.join("\n")
    }

    fn pins_text(&self, pins: answer::Pins) -> String {
        let mut lines = Vec::new();
        if pins.more {
            lines.push("Older pins are not shown".to_owned());
        }
        let shown = pins
            .messages
            .iter()
            .rev()
            .filter(|message| !self.ignores(&message.uid, &message.from));
        // The indentation tells a message's further lines from the service's own.
        lines.extend(shown.map(|message| self.quoted(message, "\n  ")));
        if lines.is_empty() {
            lines.push(format!("No pinned messages in {}", target_of(&pins.room)));
        }
        lines.join("\n")
    }

    /// Returns a message with its time, room and author, and with `line_break` between its lines.
    fn quoted(&self, message: &Message, line_break: &str) -> String {
        let text = message.text.as_deref().unwrap_or_default();
        let text = readable(&message.id, text, self.shared.public_url.as_deref());
        format!(
            "[{}] {} <{}> {}",
            clock_time(message.ts, self.now.ts),
            target_of(&message.room),
            message.from,
            text.replace('\n', line_break)
        )
    }
}

pub(super) fn next_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.trim().split_once(' ').unwrap_or((text.trim(), ""));
    (word, rest.trim_start())
}
