//! The table of all commands, from which `HELP` is made too.

use chat_protocol::ClientFrame;

use super::Translator as T;
use super::replies::numeric::*;
use crate::capabilities::Capability;
use crate::line::{Command, Fault, RECEIVED_BYTES_MAX, TAGS_BYTES_MAX};
use crate::names::SERVICE;

/// Maximum bytes of a label, as IRCv3 defines it.
const LABEL_BYTES_MAX: usize = 64;

/// Whether a command is allowed before the welcome.
#[derive(Clone, Copy, PartialEq)]
enum When {
    Always,
    Registered,
}

/// A command's usage, which begins with its name; its least number of parameters; its handler; and what it does.
struct Row(
    &'static str,
    When,
    usize,
    fn(&mut T, &Command),
    &'static str,
);

use When::{Always, Registered};

#[rustfmt::skip]
const COMMANDS: &[Row] = &[
    Row("AUTHENTICATE PLAIN", Always, 1, T::authenticate, "Signs in with a password, a sign-in code or a token."),
    Row("AWAY [text]", Registered, 0, T::away, "Marks you as away, or as back. Others do not see the text."),
    Row("BATCH +id draft/multiline target", Registered, 1, T::batch, "Sends several lines as one message."),
    Row("CAP LS|LIST|REQ|END", Always, 1, T::cap, "Negotiates IRCv3 capabilities."),
    Row("CHATHISTORY LATEST|BEFORE|AFTER|AROUND|BETWEEN|TARGETS ...", Registered, 0, T::chat_history, "Fetches earlier messages."),
    Row("HELP [command]", Registered, 0, T::help, "Lists the commands, or explains one."),
    Row("HELPOP [command]", Registered, 0, T::help, "The same as HELP."),
    Row("INVITE nick #room", Registered, 2, T::invite, "Adds somebody to a public room, or to a private one that you moderate."),
    Row("ISON nick ...", Registered, 1, T::is_on, "Shows which of these people are online."),
    Row("JOIN #room[,&room]", Registered, 1, T::join, "Joins rooms. A new #room is created; a private &room is not."),
    Row("KICK &room nick", Registered, 2, T::kick, "Removes somebody from a private room that you moderate."),
    Row("LIST [pattern]", Registered, 0, T::list, "Lists the rooms."),
    Row("MARKREAD target [timestamp=...]", Registered, 0, T::mark_read, "Shows or moves your read marker, for all your devices."),
    Row("MODE target [+o nick]", Registered, 1, T::mode, "Shows modes, or makes somebody a moderator of a private room."),
    Row("MOTD", Registered, 0, T::motd, "Shows the welcome text."),
    Row("NAMES #room", Registered, 0, T::names, "Lists who is online in a room that you have joined."),
    Row("NICK name", Always, 0, T::change_nick, "Changes a guest's name in the whole chat."),
    Row("NOTICE target text", Registered, 0, T::message, "Sends a message that bots do not answer."),
    Row("PART #room", Registered, 1, T::part, "Leaves a room. You can still read a private room, and join it again."),
    Row("PASS secret", Always, 1, T::pass, "Signs in with a password, a sign-in code or a token."),
    Row("PING token", Always, 1, T::ping, "Is answered after all earlier commands."),
    Row("PONG token", Always, 0, T::pong, "Answers the server's PING."),
    Row("PRIVMSG target text", Registered, 0, T::message, "Sends a message to a room or a person."),
    Row("QUIT", Always, 0, T::quit, "Closes the connection."),
    Row("REDACT target msgid", Registered, 2, T::redact, "Deletes a message for everybody."),
    Row("TAGMSG target", Registered, 1, T::tag_message, "Sends a reaction, or says that you are typing."),
    Row("TOPIC #room [text]", Registered, 1, T::topic, "Shows or sets a room's topic."),
    Row("USER name 0 * realname", Always, 4, T::user, "Completes the registration."),
    Row("USERHOST nick ...", Registered, 1, T::user_host, "Shows the ids of people who are online."),
    Row("WHO #room|nick|pattern", Registered, 1, T::who, "Lists who is online, with their ids."),
    Row("WHOIS nick", Registered, 0, T::whois, "Shows somebody's full name and status, also if they are offline."),
];

impl Row {
    fn find(name: &str) -> Option<&'static Row> {
        COMMANDS.iter().find(|row| row.name() == name)
    }

    fn name(&self) -> &'static str {
        self.0.split(' ').next().unwrap_or_default()
    }
}

impl T {
    pub(super) fn dispatch(&mut self, command: Command) {
        self.begin_response(command.tag("label"));
        let name = command.name.as_str();
        if command.fault.is_some() && command.tag("batch").is_some() {
            self.discard_draft();
        }
        match command.fault {
            Some(Fault::TooLong) => {
                let text = format!(
                    "The line was skipped: the limit is {RECEIVED_BYTES_MAX} bytes, and {TAGS_BYTES_MAX} of tags"
                );
                return self.numeric(INPUTTOOLONG, &[], &text);
            }
            Some(Fault::NotUtf8) => {
                let text = "The line was skipped: set your client's encoding to UTF-8";
                return self.fail(&[name, "INVALID_UTF8"], text);
            }
            None => {}
        }
        let row = Row::find(name);
        if self.registration.is_some() && row.is_none_or(|row| row.1 == Registered) {
            // A web page can make a browser send an HTTP request here, with commands in its body.
            if matches!(name, "POST" | "PUT" | "GET") {
                return self.close("This port speaks IRC, not HTTP");
            }
            return self.numeric(NOTREGISTERED, &[], "Send NICK and USER first");
        }
        match row {
            _ if command.tag("batch").is_some() => self.add_to_draft(&command),
            None => self.numeric(UNKNOWNCOMMAND, &[name], "Unknown command; HELP lists them"),
            Some(Row(_, _, least, ..)) if command.params.len() < *least => self.need_more(name),
            Some(Row(_, _, _, handler, _)) => handler(self, &command),
        }
    }

    pub(super) fn begin_response(&mut self, label: Option<&str>) {
        let is_enabled = self.has(Capability::LabeledResponse) && self.has(Capability::Batch);
        let is_label = |label: &&str| (1..=LABEL_BYTES_MAX).contains(&label.len());
        if is_enabled && let Some(label) = label.filter(is_label) {
            self.out.begin_response(label);
        }
    }

    pub(super) fn need_more(&mut self, name: &str) {
        let usage = Row::find(name).map_or(name, |row| row.0);
        let text = format!("Not enough parameters: {usage}");
        self.numeric(NEEDMOREPARAMS, &[name], &text);
    }

    /// Runs a step for each target in a list with commas, unless there are more than `max`.
    pub(super) fn for_each_target(
        &mut self,
        list: &str,
        max: usize,
        step: impl FnOnce(&mut T, String) + Clone + Send + 'static,
    ) {
        if let Some(surplus) = list.split(',').nth(max) {
            let text = format!("The command takes {max} targets at most, and was skipped");
            return self.numeric(TOOMANYTARGETS, &[surplus], &text);
        }
        for target in list.split(',').map(str::to_owned) {
            let step = step.clone();
            self.queue_step(move |this| step(this, target));
        }
    }

    fn quit(&mut self, _: &Command) {
        self.send_unanswered(ClientFrame::Quit {});
        self.close("Goodbye");
    }

    fn help(&mut self, command: &Command) {
        let subject = command.param(0).to_ascii_uppercase();
        if subject.is_empty() {
            self.numeric(HELPSTART, &["*"], "The commands; HELP NAME explains one");
            let names = Vec::from_iter(COMMANDS.iter().map(|row| row.name().to_owned()));
            self.numeric_list(HELPTXT, &["*"], &names);
            let more = format!(
                "/msg {SERVICE} help lists more commands, such as history, pins and search"
            );
            return self.numeric(ENDOFHELP, &["*"], &more);
        }
        let Some(Row(usage, _, _, _, text)) = Row::find(&subject) else {
            return self.numeric(HELPNOTFOUND, &[&subject], "There is no such command");
        };
        self.numeric(HELPSTART, &[&subject], usage);
        self.numeric(ENDOFHELP, &[&subject], text);
    }
}
