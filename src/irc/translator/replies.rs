//! The lines that the server itself sends: numerics, notices, failures, and the last line.

use chat_protocol::Ts;

use super::Translator;
use crate::line::{Line, split_text};
use crate::names::clock_time;

/// The numerics, by their names in the RFCs and on modern.ircdocs.horse.
pub(super) mod numeric {
    pub const WELCOME: &str = "001";
    pub const YOURHOST: &str = "002";
    pub const CREATED: &str = "003";
    pub const MYINFO: &str = "004";
    pub const ISUPPORT: &str = "005";
    pub const UMODEIS: &str = "221";
    pub const AWAY: &str = "301";
    pub const USERHOST: &str = "302";
    pub const ISON: &str = "303";
    pub const UNAWAY: &str = "305";
    pub const NOWAWAY: &str = "306";
    pub const WHOISUSER: &str = "311";
    pub const WHOISSERVER: &str = "312";
    pub const ENDOFWHO: &str = "315";
    pub const ENDOFWHOIS: &str = "318";
    pub const WHOISCHANNELS: &str = "319";
    pub const WHOISSPECIAL: &str = "320";
    pub const LISTSTART: &str = "321";
    pub const LIST: &str = "322";
    pub const LISTEND: &str = "323";
    pub const CHANNELMODEIS: &str = "324";
    pub const WHOISACCOUNT: &str = "330";
    pub const NOTOPIC: &str = "331";
    pub const TOPIC: &str = "332";
    pub const INVITING: &str = "341";
    pub const WHOREPLY: &str = "352";
    pub const NAMREPLY: &str = "353";
    pub const ENDOFNAMES: &str = "366";
    pub const ENDOFBANLIST: &str = "368";
    pub const MOTD: &str = "372";
    pub const MOTDSTART: &str = "375";
    pub const ENDOFMOTD: &str = "376";
    pub const NOSUCHNICK: &str = "401";
    pub const NOSUCHCHANNEL: &str = "403";
    pub const CANNOTSENDTOCHAN: &str = "404";
    pub const TOOMANYTARGETS: &str = "407";
    pub const INVALIDCAPCMD: &str = "410";
    pub const NORECIPIENT: &str = "411";
    pub const NOTEXTTOSEND: &str = "412";
    pub const INPUTTOOLONG: &str = "417";
    pub const UNKNOWNCOMMAND: &str = "421";
    pub const NONICKNAMEGIVEN: &str = "431";
    pub const ERRONEUSNICKNAME: &str = "432";
    pub const NONICKCHANGE: &str = "447";
    pub const NICKNAMEINUSE: &str = "433";
    pub const UNAVAILRESOURCE: &str = "437";
    pub const NOTONCHANNEL: &str = "442";
    pub const USERONCHANNEL: &str = "443";
    pub const NOTREGISTERED: &str = "451";
    pub const NEEDMOREPARAMS: &str = "461";
    pub const ALREADYREGISTERED: &str = "462";
    pub const PASSWDMISMATCH: &str = "464";
    pub const YOUREBANNEDCREEP: &str = "465";
    pub const LINKCHANNEL: &str = "470";
    pub const BANNEDFROMCHAN: &str = "474";
    pub const CHANOPRIVSNEEDED: &str = "482";
    pub const USERSDONTMATCH: &str = "502";
    pub const HELPNOTFOUND: &str = "524";
    pub const HELPSTART: &str = "704";
    pub const HELPTXT: &str = "705";
    pub const ENDOFHELP: &str = "706";
    pub const LOGGEDIN: &str = "900";
    pub const SASLSUCCESS: &str = "903";
    pub const SASLFAIL: &str = "904";
    pub const SASLTOOLONG: &str = "905";
    pub const SASLABORTED: &str = "906";
    pub const SASLALREADY: &str = "907";
    pub const SASLMECHS: &str = "908";
}

impl Translator {
    /// Begins a line from the server.
    pub(super) fn server_line(&self, command: &'static str) -> Line {
        Line::new(&self.shared.server, command)
    }

    /// Begins a line from the server whose first parameter is the client's nick.
    pub(super) fn addressed(&self, command: &'static str, params: &[&str]) -> Line {
        self.server_line(command).param(self.nick()).params(params)
    }

    pub(super) fn numeric(&mut self, code: &'static str, params: &[&str], text: &str) {
        self.out.reply(&self.addressed(code, params).text(text));
    }

    /// Replies with a list of words, in as many lines as it needs.
    pub(super) fn numeric_list(&mut self, code: &'static str, params: &[&str], words: &[String]) {
        let line = self.addressed(code, params);
        for piece in split_text(&words.join(" "), line.text_bytes_max()) {
            self.out.reply(&line.clone().text(piece.trim_end()));
        }
    }

    /// Refuses a command with a standard reply. `params` are the command, the code, and what it is about.
    pub(super) fn fail(&mut self, params: &[&str], text: &str) {
        let line = self.server_line("FAIL").params(params);
        self.out.reply(&line.text(text));
    }

    /// Tells the user something that answers no command.
    pub(super) fn notice(&mut self, text: &str) {
        let lines = wrapped(&self.addressed("NOTICE", &[]), text);
        self.out.send(&lines);
    }

    /// Returns a notice from the server that clients show in a room's window.
    pub(super) fn room_notice(&self, at: usize, text: &str) -> String {
        let room = &self.rooms[at];
        if room.id.is_direct() {
            wrapped(&self.addressed("NOTICE", &[]), text)
        } else {
            wrapped(&self.server_line("NOTICE").param(&room.target()), text)
        }
    }

    /// Returns a time for a notice.
    pub(super) fn time_text(&self, ts: Ts) -> String {
        clock_time(ts, self.now.ts) + " UTC"
    }

    /// Sends the last line of the connection.
    pub fn close(&mut self, reason: &str) {
        if !std::mem::replace(&mut self.is_closed, true) {
            self.out.end_response(&self.shared.server);
            self.out.send(&Line::new("", "ERROR").text(reason));
        }
    }
}

/// Returns as many copies of the line as the text needs.
pub(super) fn wrapped(line: &Line, text: &str) -> String {
    let pieces = text
        .lines()
        .flat_map(|text| split_text(text, line.text_bytes_max()));
    let pieces = pieces.filter(|piece| !piece.is_empty());
    pieces.map(|piece| line.clone().text(piece)).collect()
}
