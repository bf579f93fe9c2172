//! Claims a name in text mode, and handles the lines that arrive before the person has one.
//!
//! A script sends its user name and its chat message at once: `printf 'cron\nbackup done\n' | nc n1 9001`. If the name
//! is refused, the second line must not be mistaken for another name. So text mode reports the refusal only after a
//! moment without input, and treats a line that arrives before then as a chat message. If the name stays taken, text
//! mode sends that message under a similar name that is free.

use std::time::Duration;

use chat_protocol::accounts::TicketCode;
use chat_protocol::names::UserName;
use chat_protocol::{Claim, ClientFrame};

use super::line_parts::{self, write_notice};
use super::{AwaitedRequest, TextMode, greeting};

/// If no line arrives within this time after a name was refused, text mode asks for another name. A script sends its
/// next line sooner than that, and a person does not notice the delay.
const REFUSAL_DELAY: Duration = Duration::from_millis(250);

/// Time between attempts to claim a name that is taken, while text mode holds back a message to send under that name.
/// Usually an earlier run of the same script has the name, and will disconnect soon.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// Number of attempts to claim the wanted name. If the name is still taken after the last attempt, text mode sends the
/// held message under a similar name.
const TRIES_MAX: u32 = 10;

/// Maximum characters that a notice quotes from a line.
const EXCERPT_CHARS: usize = 32;

/// The state of a person who does not have a name yet.
#[derive(Debug, Default)]
pub(super) struct NameClaim {
    /// The name that was typed last.
    wanted: Option<UserName>,
    refused: Option<NameRefusal>,
    /// A chat message that arrived right after a name that was taken. Text mode sends it once the person has a name.
    held: Option<String>,
    tries: u32,
    /// Counts the pauses in which text mode has waited for more input after a refused name. The connection detects a
    /// new pause by a change of this number.
    pauses: u32,
}

/// The reason why the person has no name yet. Text mode waits for a moment, and reports the reason only if no further
/// line arrives.
#[derive(Debug)]
enum NameRefusal {
    /// Somebody else has the name. Contains a similar name that is free.
    Taken(UserName),
    /// The typed line is not a valid name. Contains the reason until text mode has shown it.
    Invalid(Option<String>),
}

/// A time during which text mode waits for more input from the client, after it has refused a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputPause {
    pub number: u32,
    pub length: Duration,
}

impl NameClaim {
    /// Returns whether a chat message is held back until the person's name is accepted.
    pub(super) fn has_held_text(&self) -> bool {
        self.held.is_some()
    }

    pub(super) fn take_held_text(&mut self) -> Option<String> {
        self.held.take()
    }

    pub(super) fn pause(&self) -> Option<InputPause> {
        self.refused.as_ref()?;
        let length = match self.held {
            Some(_) => RETRY_INTERVAL,
            None => REFUSAL_DELAY,
        };
        let number = self.pauses;
        Some(InputPause { number, length })
    }

    /// Returns the name that the person asked for, if the session got a different one. `borne` is the session's name.
    pub(super) fn denied_name(&self, borne: &str) -> Option<&UserName> {
        self.wanted.as_ref().filter(|name| name.as_str() != borne)
    }

    fn refuse(&mut self, refused: NameRefusal) {
        self.refused = Some(refused);
        self.pauses += 1;
    }
}

/// Handles a line from a person without a name. The caller has already handled the commands that
/// need no name.
pub(super) fn handle_line(mode: &mut TextMode, line: &str, out: &mut Vec<u8>) {
    match &mut mode.name_claim.refused {
        None if line.starts_with('/') => mode.name_claim.refuse(NameRefusal::Invalid(None)),
        None => match UserName::parse(line.trim()) {
            Ok(name) => {
                mode.name_claim.wanted = Some(name.clone());
                send_claim(mode, name);
            }
            Err(refusal) => mode
                .name_claim
                .refuse(NameRefusal::Invalid(Some(refusal.message))),
        },
        Some(NameRefusal::Taken(_)) => {
            mode.name_claim.held = Some(line.to_owned());
            mode.name_claim.pauses += 1;
        }
        Some(NameRefusal::Invalid(why)) => {
            if let Some(why) = why.take() {
                write_notice(out, &why);
            }
            let start = line_parts::excerpt(line, EXCERPT_CHARS);
            write_notice(
                out,
                &format!("not sent, as you have no name yet: \"{start}\""),
            );
            mode.name_claim.pauses += 1;
        }
    }
}

/// Signs in with a sign-in code from another device, or with an invitation. `arguments` is `<code>` or, for an
/// invitation, `<code> <new user's name>`.
pub(super) fn sign_in(mode: &mut TextMode, arguments: &str, out: &mut Vec<u8>) {
    let (code, name) = arguments
        .split_once(char::is_whitespace)
        .unwrap_or((arguments, ""));
    let name = match name.trim() {
        "" => Ok(None),
        name => UserName::parse(name).map(Some),
    };
    let parsed = TicketCode::parse(code).and_then(|ticket| Ok((ticket, name?)));
    match parsed {
        Ok((ticket, name)) => mode.send_and_wait(
            AwaitedRequest::ClaimName,
            ClientFrame::UserJoin {
                claim: Claim::Ticket {
                    ticket,
                    name,
                    password: None,
                },
                admin: None,
                brief: false,
                device: None,
                no_token: false,
            },
        ),
        Err(refusal) => write_notice(out, &refusal.message),
    }
}

/// Handles the refusal of a name that somebody else has. `free` is a similar name that is free.
pub(super) fn handle_taken(mode: &mut TextMode, free: &str) {
    if let Ok(free) = UserName::parse(free) {
        mode.name_claim.refuse(NameRefusal::Taken(free));
    }
}

/// Handles every refusal of a name or a sign-in code except "name taken", which [`handle_taken`] handles. `why` is the
/// reason to show.
pub(super) fn handle_failure(mode: &mut TextMode, why: &str, out: &mut Vec<u8>) {
    mode.name_claim
        .refuse(NameRefusal::Invalid(Some(why.to_owned())));
    if let Some(text) = mode.name_claim.take_held_text() {
        handle_line(mode, &text, out);
    }
}

/// Ends the pause that follows a refused name. Called when no line has arrived during the pause, or when the client has
/// closed its side of the connection. If a chat message is held back, makes another attempt to claim a name, so that
/// the message can be sent. Otherwise tells the person why the name was refused.
pub(super) fn end_pause(mode: &mut TextMode, out: &mut Vec<u8>) {
    match mode.name_claim.refused.take() {
        Some(NameRefusal::Taken(free)) if mode.name_claim.has_held_text() => {
            mode.name_claim.tries += 1;
            let wanted = mode.name_claim.wanted.clone();
            let again = wanted.filter(|_| mode.name_claim.tries < TRIES_MAX);
            send_claim(mode, again.unwrap_or(free));
        }
        Some(NameRefusal::Taken(free)) => {
            let text = format!("that name is taken; {free} is free: type it, or another");
            write_notice(out, &text);
        }
        Some(NameRefusal::Invalid(Some(why))) => write_notice(out, &why),
        Some(NameRefusal::Invalid(None)) => greeting::show_greeting(mode, out),
        None => {}
    }
}

fn send_claim(mode: &mut TextMode, name: UserName) {
    let claim = Claim::Name {
        name,
        password: None,
    };
    let join = ClientFrame::UserJoin {
        claim,
        admin: None,
        brief: false,
        device: None,
        no_token: false,
    };
    mode.send_and_wait(AwaitedRequest::ClaimName, join);
}
