//! Signs in: as a guest by a nick, or with a secret from `PASS` or SASL PLAIN.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_protocol::accounts::{APP_TOKEN_PREFIX, TicketCode};
use chat_protocol::password::PASSWORD_CHARS_MIN;
use chat_protocol::server::Session;
use chat_protocol::{Claim, ErrorCode, Refusal, UserName, request};

use super::replies::numeric::*;
use super::{Me, Translator};
use crate::line::{Command, Line};

/// The length of each part of a SASL response but the last, in bytes.
const SASL_PART_BYTES: usize = 400;

/// Maximum bytes of a SASL response. Two names and the longest secret fit.
const SASL_BYTES_MAX: usize = 5 * SASL_PART_BYTES;

/// The characters of an app's token after its prefix, and those of the signature in a device's token.
const APP_TOKEN_CHARS: usize = 32;
const SIGNATURE_CHARS: usize = 43;

/// The name of this kind of client in a member's list of devices.
const DEVICE: &str = "IRC";

type SignedIn = Box<dyn FnOnce(&mut Translator, Result<(), Refusal>) + Send>;

impl Translator {
    /// Signs in at the end of a registration without SASL.
    pub(super) fn sign_in_by_nick(&mut self, nick: String, secret: Option<String>) {
        let name = nick.clone();
        let is_guest = secret.is_none();
        let then: SignedIn = Box::new(move |this, outcome| match outcome {
            Ok(()) => this.welcome(),
            Err(refusal) => this.refuse_registration(&nick, is_guest, refusal),
        });
        match (secret, UserName::parse(&name)) {
            (Some(secret), _) => self.sign_in_by_secret(&name, secret, then),
            (None, Ok(name)) => {
                let password = None;
                self.sign_in(Claim::Name { name, password }, then);
            }
            (None, Err(refusal)) => then(self, Err(refusal)),
        }
    }

    fn refuse_registration(&mut self, nick: &str, is_guest: bool, refusal: Refusal) {
        let mut text = refusal.message.clone();
        match refusal.code {
            ErrorCode::BadName | ErrorCode::NameTaken => return self.refuse_nick(nick, &refusal),
            ErrorCode::BadPassword if is_guest => {
                text = "This chat is invite-only. Set your password, or a sign-in code from /code on another \
                        device, as the server password or for SASL. Open an invitation in a browser first."
                    .to_owned();
                self.numeric(PASSWDMISMATCH, &[], &text);
            }
            ErrorCode::BadPassword | ErrorCode::BadToken => {
                self.numeric(PASSWDMISMATCH, &[], &text)
            }
            ErrorCode::Forbidden => self.numeric(YOUREBANNEDCREEP, &[], &text),
            _ => {}
        }
        self.close(&text);
    }

    pub(super) fn refuse_nick(&mut self, nick: &str, refusal: &Refusal) {
        let mut text = refusal.message.clone();
        if refusal.member {
            text.push_str("; if that is you, connect with your password");
        }
        let code = match refusal.code {
            ErrorCode::NameTaken => NICKNAMEINUSE,
            ErrorCode::BadName => ERRONEUSNICKNAME,
            _ => UNAVAILRESOURCE,
        };
        self.numeric(code, &[nick], &text);
    }

    pub(super) fn authenticate(&mut self, command: &Command) {
        let is_signed_in = self.is_member() || self.is_app();
        if is_signed_in || (self.me.is_some() && self.registration.is_some()) {
            return self.numeric(SASLALREADY, &[], "You have signed in already");
        }
        let Some(registration) = &mut self.registration else {
            return self.refuse_second_registration();
        };
        let part = command.param(0);
        match registration.sasl.take() {
            _ if part == "*" => self.numeric(SASLABORTED, &[], "SASL authentication aborted"),
            _ if part.len() > SASL_PART_BYTES => {
                self.numeric(SASLTOOLONG, &[], "SASL message too long");
            }
            None if !self.is_secure => self.numeric(SASLFAIL, &[], &insecure().message),
            None if part.eq_ignore_ascii_case("PLAIN") => {
                registration.sasl = Some(String::new());
                self.out
                    .reply(&Line::new("", "AUTHENTICATE").param("+").end());
            }
            None => {
                self.numeric(SASLMECHS, &["PLAIN"], "are available SASL mechanisms");
                self.numeric(SASLFAIL, &[], "Use the SASL mechanism PLAIN");
            }
            Some(response) if response.len() + part.len() > SASL_BYTES_MAX => {
                self.numeric(SASLFAIL, &[], "The SASL response is too long");
            }
            Some(response) if part.len() == SASL_PART_BYTES => {
                registration.sasl = Some(response + part);
            }
            Some(response) if part == "+" => self.finish_sasl(&response),
            Some(response) => self.finish_sasl(&(response + part)),
        }
    }

    fn finish_sasl(&mut self, response: &str) {
        let Some((name, secret)) = parse_plain(response) else {
            let text = "SASL PLAIN needs one name and a password, in Base64";
            return self.numeric(SASLFAIL, &[], text);
        };
        let then: SignedIn = Box::new(|this, outcome| {
            if let Err(refusal) = outcome {
                return this.numeric(SASLFAIL, &[], &refusal.message);
            }
            let mask = this.own_mask();
            let name = this.nick().to_owned();
            let text = format!("You are signed in as {name}");
            this.numeric(LOGGEDIN, &[&mask, &name], &text);
            this.numeric(SASLSUCCESS, &[], "SASL authentication successful");
        });
        self.sign_in_by_secret(&name, secret, then);
    }

    /// Tells tokens, sign-in codes and passwords apart by their form. Only a password needs the name.
    fn sign_in_by_secret(&mut self, name: &str, secret: String, then: SignedIn) {
        if !self.is_secure {
            return then(self, Err(insecure()));
        }
        // A token that was copied from several rows of a terminal has spaces in it.
        let token = String::from_iter(secret.split_whitespace());
        if is_app_token(&token) || is_device_token(&token) {
            let name = None;
            return self.sign_in(Claim::Token { token, name }, then);
        }
        let is_link = secret.contains("#code=");
        let code = TicketCode::parse(&secret).ok();
        let code = code.filter(|_| is_link || secret.len() < PASSWORD_CHARS_MIN);
        let password = Some(secret);
        let by_password = UserName::parse(name).map(|name| Claim::Name { name, password });
        let Some(ticket) = code else {
            return match by_password {
                Ok(claim) => self.sign_in(claim, then),
                Err(refusal) => then(self, Err(refusal)),
            };
        };
        let by_code = Claim::Ticket {
            ticket,
            name: None,
            password: None,
        };
        // Where the operator allows short passwords, one may look like a code.
        let or_password: SignedIn = Box::new(move |this, outcome| match (outcome, by_password) {
            (Err(refusal), Ok(claim)) if refusal.code == ErrorCode::BadToken && !is_link => {
                let report: SignedIn =
                    Box::new(|this, outcome| then(this, outcome.or(Err(refusal))));
                this.sign_in(claim, report);
            }
            (outcome, _) => then(this, outcome),
        });
        self.sign_in(by_code, or_password);
    }

    fn sign_in(&mut self, claim: Claim, then: SignedIn) {
        let request = request::UserJoin {
            claim: claim.clone(),
            admin: None,
            brief: false,
            device: Some(DEVICE.to_owned()),
            // An IRC client cannot keep a token, so the node frees a guest's name when it leaves.
            no_token: matches!(claim, Claim::Name { password: None, .. }),
        };
        self.ask(request, move |this, answer| {
            let outcome = answer.map(|session| this.become_user(&session, claim));
            then(this, outcome);
        });
    }

    fn become_user(&mut self, session: &Session, claim: Claim) {
        let is_app = matches!(&claim, Claim::Token { token, .. } if is_app_token(token));
        let is_by_code = matches!(claim, Claim::Ticket { .. });
        let token = match claim {
            Claim::Name { .. } => None,
            Claim::Token { token, .. } => Some(token),
            Claim::Ticket { .. } => Some(session.token.clone()),
        };
        let shown_token = if session.guest || is_app {
            ""
        } else {
            token.as_deref().unwrap_or(&session.token)
        };
        self.me = Some(Me {
            name: session.user.clone(),
            uid: session.uid.clone(),
            rank: session.rank,
            is_app,
            token: shown_token.into(),
            real_name: Box::default(),
            gets_playback: false,
            client: None,
            client_by_token: None,
        });
        if let Some(registration) = &mut self.registration {
            registration.token = token;
            registration.is_by_code = is_by_code;
            registration.rooms.clone_from(&session.rooms);
        }
    }
}

/// Returns the name and the secret of a SASL PLAIN response (RFC 4616). Nobody can act as somebody else.
fn parse_plain(response: &str) -> Option<(String, String)> {
    let text = String::from_utf8(STANDARD.decode(response).ok()?).ok()?;
    let [acts_as, name, secret] = Vec::from_iter(text.split('\0'))[..] else {
        return None;
    };
    let is_one_name = acts_as.is_empty() || acts_as.eq_ignore_ascii_case(name);
    (is_one_name && !name.is_empty() && !secret.is_empty()).then(|| (name.into(), secret.into()))
}

fn is_app_token(secret: &str) -> bool {
    let code = secret.strip_prefix(APP_TOKEN_PREFIX);
    code.is_some_and(|code| code.len() == APP_TOKEN_CHARS && TicketCode::parse(code).is_ok())
}

/// A device's token is a JSON object and its signature, both in Base64.
fn is_device_token(secret: &str) -> bool {
    let signature = secret.split_once('.').map(|(_, signature)| signature);
    secret.starts_with("eyJ")
        && signature.is_some_and(|signature| signature.len() == SIGNATURE_CHARS)
}

fn insecure() -> Refusal {
    let message = "passwords, codes and tokens need TLS: connect to the TLS port";
    Refusal::new(ErrorCode::BadPassword, message)
}
