//! From the first line to the welcome: `CAP`, `NICK`, `USER` and `PASS`.

use std::net::IpAddr;
use std::sync::Arc;

use chat_protocol::RoomRef;
use chat_protocol::limits::{
    HISTORY_MAX, NAME_CHARS_MAX, ROOM_CHARS_MAX, SESSION_ROOMS_MAX, TOPIC_CHARS_MAX,
};

use super::Translator;
use super::replies::numeric::*;
use super::sending::MESSAGE_TARGETS_MAX;
use crate::capabilities::{Capability, offered};
use crate::frame_cache::ParsedFrame;
use crate::line::Command;
use crate::names::{SERVICE, format_time};
use crate::receipts::ClientKey;

const VERSION: &str = concat!("chat-", env!("CARGO_PKG_VERSION"));

/// Maximum frames that wait between a sign-in by SASL and the welcome.
const EARLY_FRAMES_MAX: usize = 1024;

/// Maximum characters of a real name, which only the client itself gets to see.
const REAL_NAME_CHARS_MAX: usize = 64;

#[derive(Default)]
pub(super) struct Registration {
    address: Option<IpAddr>,
    nick: Option<String>,
    /// The user name and the real name.
    user: Option<(String, String)>,
    pass: Option<String>,
    /// Whether the client has begun with `CAP`, and not sent `CAP END` yet.
    is_negotiating: bool,
    /// The Base64 so far, while the client authenticates.
    pub(super) sasl: Option<String>,
    /// The token with which the client will come back, unless it has signed in with a password.
    pub(super) token: Option<String>,
    pub(super) is_by_code: bool,
    /// The rooms of an app or an invitation.
    pub(super) rooms: Vec<RoomRef>,
    early_frames: Vec<Arc<ParsedFrame>>,
}

impl Registration {
    pub(super) fn new(address: IpAddr) -> Box<Registration> {
        Box::new(Registration {
            address: Some(address),
            ..Registration::default()
        })
    }
}

impl Translator {
    pub(super) fn cap(&mut self, command: &Command) {
        let subcommand = command.param(0).to_ascii_uppercase();
        let argument = command.param(1);
        if let Some(registration) = &mut self.registration {
            registration.is_negotiating |= matches!(&*subcommand, "LS" | "REQ");
            registration.is_negotiating &= subcommand != "END";
        }
        let (answer, list) = match &*subcommand {
            "LS" => {
                let has_values = argument.parse().is_ok_and(|version: u32| version >= 302);
                ("LS", offered(has_values))
            }
            "LIST" => ("LIST", self.enabled.list()),
            "REQ" => match self.enabled.changed(argument) {
                Some(enabled) => {
                    self.enabled = enabled;
                    ("ACK", argument.to_owned())
                }
                None => ("NAK", argument.to_owned()),
            },
            "END" => return self.try_to_register(),
            _ => return self.numeric(INVALIDCAPCMD, &[&subcommand], "Invalid CAP command"),
        };
        self.out
            .reply(&self.addressed("CAP", &[answer]).text(&list));
    }

    pub(super) fn change_nick(&mut self, command: &Command) {
        let nick = command.param(0);
        match &mut self.registration {
            _ if nick.is_empty() => self.numeric(NONICKNAMEGIVEN, &[], "No nick given"),
            Some(registration) => {
                registration.nick = Some(nick.to_owned());
                self.try_to_register();
            }
            None => self.rename_self(nick),
        }
    }

    pub(super) fn user(&mut self, command: &Command) {
        let name = command.param(0);
        let real_name = command.param(3);
        match &mut self.registration {
            None => self.refuse_second_registration(),
            Some(_) if real_name.is_empty() => self.need_more("USER"),
            Some(registration) => {
                let real_name = real_name.chars().take(REAL_NAME_CHARS_MAX).collect();
                registration.user = Some((name.to_owned(), real_name));
                self.try_to_register();
            }
        }
    }

    pub(super) fn pass(&mut self, command: &Command) {
        match &mut self.registration {
            None => self.refuse_second_registration(),
            // Some clients send a password with spaces as several parameters.
            Some(registration) => registration.pass = Some(command.params.join(" ")),
        }
    }

    pub(super) fn refuse_second_registration(&mut self) {
        let text = "You are registered already; reconnect to sign in as somebody else";
        self.numeric(ALREADYREGISTERED, &[], text);
    }

    /// Keeps a live frame until the client has got its welcome.
    pub(super) fn hold_until_welcome(&mut self, parsed: &Arc<ParsedFrame>) {
        match &mut self.registration {
            Some(registration) if registration.early_frames.len() < EARLY_FRAMES_MAX => {
                registration.early_frames.push(Arc::clone(parsed));
            }
            _ => self.close("Too many messages arrived before the registration was complete"),
        }
    }

    fn try_to_register(&mut self) {
        let Some(registration) = &mut self.registration else {
            return;
        };
        if registration.is_negotiating || registration.user.is_none() {
            return;
        }
        let Some(nick) = registration.nick.take() else {
            return;
        };
        let pass = registration.pass.clone().filter(|pass| !pass.is_empty());
        if registration.sasl.take().is_some() {
            self.numeric(SASLABORTED, &[], "SASL authentication aborted");
        }
        match self.me {
            Some(_) => self.welcome(),
            None => self.sign_in_by_nick(nick, pass),
        }
    }

    pub(super) fn welcome(&mut self) {
        let is_member = self.is_member();
        let fetches_history = self.has(Capability::ChatHistory);
        let (Some(registration), Some(me)) = (self.registration.take(), &mut self.me) else {
            return;
        };
        let registration = *registration;
        let (user, real_name) = registration.user.unwrap_or_default();
        // All of a user's clients have the same password, so everything else has to tell them apart.
        let by_password = format!("{user} {:?} {}", registration.address, self.enabled.list());
        let client = registration.token.as_deref().unwrap_or(&by_password);
        me.client = is_member.then(|| ClientKey::new(&me.uid, client));
        me.gets_playback = is_member && !fetches_history;
        me.real_name = real_name.into();
        self.send_welcome();
        if self.is_member() && registration.is_by_code {
            self.service_reply(&format!(
                "The code works only once. Save the token from /msg {SERVICE} token as this client's password."
            ));
        } else if self.is_member() && registration.token.is_none() {
            self.service_reply(&format!(
                "Each sign-in by password adds a device to your account. To avoid that, save the token from /msg \
                 {SERVICE} token as this client's password."
            ));
        }
        self.out.stream_response(&self.shared.server);
        for parsed in &registration.early_frames {
            self.handle_live(parsed);
        }
        self.join_own_rooms(registration.rooms);
    }

    fn send_welcome(&mut self) {
        let shared = Arc::clone(&self.shared);
        let server = shared.server.as_str();
        let welcome = format!("Welcome to the chat, {}", self.own_mask());
        self.numeric(WELCOME, &[], &welcome);
        let host = format!("Your host is {server}, running version {VERSION}");
        self.numeric(YOURHOST, &[], &host);
        let created = format!("This server was started {}", format_time(shared.started));
        self.numeric(CREATED, &[], &created);
        let info = self.addressed(MYINFO, &[server, VERSION, "i", "binosv", "bov"]);
        self.out.reply(&info.end());
        let targets = MESSAGE_TARGETS_MAX;
        let supported = format!(
            "CASEMAPPING=ascii CHANLIMIT=#&:{SESSION_ROOMS_MAX} CHANMODES=b,,,ins CHANNELLEN={} CHANTYPES=#& \
             CHATHISTORY={HISTORY_MAX} CLIENTTAGDENY=*,-reply,-typing,-draft/reply,-draft/react,-draft/unreact \
             ELIST=MNU MODES=1 MSGREFTYPES=msgid,timestamp NICKLEN={NAME_CHARS_MAX} PREFIX=(ov)@+ SAFELIST \
             TARGMAX=JOIN:,PART:,KICK:1,NAMES:1,WHOIS:1,PRIVMSG:{targets},NOTICE:{targets},TAGMSG:1 \
             TOPICLEN={TOPIC_CHARS_MAX} UTF8ONLY",
            ROOM_CHARS_MAX + 1
        );
        for tokens in Vec::from_iter(supported.split(' ')).chunks(8) {
            self.numeric(ISUPPORT, tokens, "are supported by this server");
        }
        self.motd(&Command::default());
    }

    pub(super) fn motd(&mut self, _: &Command) {
        let start = format!("- {} message of the day -", self.shared.server);
        self.numeric(MOTDSTART, &[], &start);
        let rooms =
            "- /list shows the rooms, and /join #lobby joins the lobby. Rooms keep their messages.";
        self.numeric(MOTD, &[], rooms);
        let help =
            format!("- /msg {SERVICE} help lists more commands, such as history, pins and search.");
        self.numeric(MOTD, &[], &help);
        self.numeric(ENDOFMOTD, &[], "End of /MOTD command");
    }
}
