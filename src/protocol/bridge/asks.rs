//! The questions that a web bridge itself asks its node, such as for the token of a person whom a provider has vouched
//! for. They are lines of the link and no frames of a session, because a bridge passes on whatever a browser sends.
//!
//! ```text
//! bridge → node   k1 {"ask":"sign_on",…}    only if `bridge_ready` lists the question in `asks`
//! node → bridge   k1 {"token":"…"}          the answer to question 1, or an `error` frame
//! ```
//!
//! If its node is too old for a question, the bridge moves to another node.

use std::fmt;
use std::io::Write as _;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::lines::{after_space, frame, parse_head};
use super::ssh_session::KeyFingerprint;
use crate::health::{BridgeReport, ClusterView};
use crate::requests::Hidden;
use crate::{ErrorCode, Refusal, ServerFrame, Uid};

const SIGN_ON: &str = "sign_on";
/// A bridge of version 0.7.0 looks for this name before a sign-on that makes an external member.
const SIGN_ON_EXTERNAL: &str = "sign_on_external";
pub const SSH_KEY: &str = "ssh_key";
const REPORT: &str = "report";
const ERASED: &str = "erased";
const PROOF: &str = "proof";
const ACKNOWLEDGE: &str = "acknowledge";
const SNOOZE: &str = "snooze";
const CALENDAR: &str = "calendar";

/// The questions that this version answers.
pub(crate) const ASKS: [&str; 9] = [
    SIGN_ON,
    SSH_KEY,
    REPORT,
    ERASED,
    SIGN_ON_EXTERNAL,
    PROOF,
    ACKNOWLEDGE,
    SNOOZE,
    CALENDAR,
];

/// Maximum questions of one link that wait for their answers.
pub const OPEN_ASKS_MAX: usize = 256;

/// A question or its answer, with the number that pairs them.
#[derive(Debug, PartialEq, Eq)]
pub struct AskLine<'a> {
    pub number: u32,
    pub json: &'a str,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case")]
pub enum Ask {
    SignOn(Box<SignOn>),
    SshKey(SshKey),
    /// The bridge reports about itself, and gets a [`ClusterView`].
    Report {
        /// `None` from a node's own port for metrics, which is no bridge.
        bridge: Option<Box<BridgeReport>>,
        /// Whether the node first asks all other nodes for their reports.
        fresh: bool,
    },
    /// Asks for the erased users, whose files the bridge removes. The answer is an [`ErasedUsers`].
    Erased {
        /// The `digest` of the last answer.
        known: String,
    },
    /// Asks the node to sign a client's challenge, whose address the bridge has checked. The answer is an [`AddressProof`].
    Proof {
        challenge: String,
    },
    /// Somebody has pressed a notification's Acknowledge button. The answer is a [`ButtonAnswer`].
    Acknowledge {
        token: Hidden,
    },
    /// The same for its second button. A field of `Acknowledge` would not do: version 0.7.0 would ignore it.
    Snooze {
        token: Hidden,
    },
    /// A calendar program has the token of a calendar link. The answer is a [`CalendarText`].
    Calendar {
        token: Hidden,
    },
}

/// Somebody has signed with this SSH key. With a token, the key is tied to the token's device. Without one, the answer has
/// a token of the device that the key is tied to.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SshKey {
    pub key: KeyFingerprint,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub struct SshKeyAnswer {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub struct ErasedUsers {
    pub digest: String,
    /// Empty if the bridge knows them already.
    pub users: Vec<Uid>,
}

#[derive(Serialize, Deserialize)]
pub struct AddressProof {
    pub proof: String,
}

#[derive(Serialize, Deserialize)]
pub struct ButtonAnswer {
    /// A sentence for the person, which has nothing of any message.
    pub text: String,
}

#[derive(Serialize, Deserialize)]
pub struct CalendarText {
    pub ics: String,
}

/// A provider or a proxy has vouched for a person, who needs a token.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignOn {
    pub issuer: String,
    pub subject: String,
    /// The name or mail address at the provider. It is only the proposal for a new member's name.
    #[serde(default)]
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub full_name: Option<String>,
    /// A verified address, by which the person claims an imported one. Only `--signon-claim` sends it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Whether the person is an administrator. `None` leaves the rank as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admin: Option<bool>,
    /// Whether the person is an external member. `None` leaves that as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external: Option<bool>,
    /// For how many days a sign-on keeps somebody in the chat; 0 for good.
    pub days: u32,
    /// Where people sign on again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Counts only if the person has no account yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choice: Option<SignOnChoice>,
    pub address: IpAddr,
    /// Whether the browser's connection is safe from eavesdropping.
    pub secure: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub device: Option<String>,
}

/// The account that an unknown person chooses at their first sign-on.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum SignOnChoice {
    /// The member with this name. It stands before `Name`, which would match its fields too.
    Password {
        name: String,
        password: String,
        /// The code of the member's second factor.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        code: Option<String>,
    },
    /// The guest with this token.
    Guest { token: String },
    /// A new member.
    Name { name: String },
}

#[derive(Clone, PartialEq)]
pub enum SignOnAnswer {
    Token(String),
    /// The person is unknown, and has to choose. `name` is empty if the proposal yields no name.
    New {
        name: String,
        taken: bool,
    },
    /// The password is right, and the person has to choose again with the right code. The text says what was wrong.
    CodeNeeded(String),
}

impl<'a> AskLine<'a> {
    /// Parses a line without its line end; `None` if it is another kind of line.
    pub fn read(line: &'a str) -> Option<AskLine<'a>> {
        let (b'k', number, rest) = parse_head(line)? else {
            return None;
        };
        let json = frame(after_space(rest)?)?;
        Some(AskLine { number, json })
    }

    /// Appends the line with its line end.
    pub fn write(&self, to: &mut Vec<u8>) {
        writeln!(to, "k{} {}", self.number, self.json).expect("writing to a `Vec` cannot fail");
    }
}

impl Ask {
    /// Returns the name under which `bridge_ready` lists the question.
    pub fn name(&self) -> &'static str {
        match self {
            Ask::SignOn(_) => SIGN_ON,
            Ask::SshKey(_) => SSH_KEY,
            Ask::Proof { .. } => PROOF,
            Ask::Acknowledge { .. } => ACKNOWLEDGE,
            Ask::Snooze { .. } => SNOOZE,
            Ask::Calendar { .. } => CALENDAR,
            Ask::Report { .. } => REPORT,
            Ask::Erased { .. } => ERASED,
        }
    }

    /// Returns whether the question waits for a node that knows it, and moves the link there. Any stranger causes questions
    /// about SSH keys and calendars, and the bridge can do without their answers. No node snoozes while one is too old.
    pub fn seeks_node(&self) -> bool {
        matches!(self, Ask::SignOn(_) | Ask::Acknowledge { .. })
    }

    /// Returns whether the question waits while the bridge has no link, and is asked again after the loss of one.
    pub fn waits_for_link(&self) -> bool {
        self.seeks_node() || matches!(self, Ask::Snooze { .. })
    }
}

impl SshKeyAnswer {
    pub fn encode(&self) -> String {
        json!(self).to_string()
    }

    /// # Errors
    /// The node's refusal, if it has answered with one.
    pub fn decode(json: &str) -> Result<SshKeyAnswer, Refusal> {
        let answer = serde_json::from_str(json).ok();
        let answer = answer.filter(|_| ServerFrame::decode(json).is_err());
        answer.ok_or_else(|| decode_refusal(json))
    }
}

impl CalendarText {
    /// # Errors
    /// The node's refusal, if it has answered with one.
    pub fn decode(json: &str) -> Result<CalendarText, Refusal> {
        serde_json::from_str(json).map_err(|_| decode_refusal(json))
    }
}

impl ButtonAnswer {
    /// # Errors
    /// The node's refusal, if it has answered with one.
    pub fn decode(json: &str) -> Result<ButtonAnswer, Refusal> {
        serde_json::from_str(json).map_err(|_| decode_refusal(json))
    }
}

impl ClusterView {
    /// # Errors
    /// The node's refusal, if it has answered with one.
    pub fn decode(json: &str) -> Result<ClusterView, Refusal> {
        serde_json::from_str(json).map_err(|_| decode_refusal(json))
    }
}

impl SignOnAnswer {
    pub fn encode(&self) -> String {
        match self {
            SignOnAnswer::Token(token) => json!({"token": token}),
            SignOnAnswer::New { name, taken } => json!({"new": true, "name": name, "taken": taken}),
            SignOnAnswer::CodeNeeded(message) => json!({"code_needed": message}),
        }
        .to_string()
    }

    /// # Errors
    /// The node's refusal, if it has answered with one.
    pub fn decode(json: &str) -> Result<SignOnAnswer, Refusal> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum Fields {
            Token { token: String },
            New { name: String, taken: bool },
            CodeNeeded { code_needed: String },
        }
        match serde_json::from_str(json) {
            Ok(Fields::Token { token }) => Ok(SignOnAnswer::Token(token)),
            Ok(Fields::New { name, taken }) => Ok(SignOnAnswer::New { name, taken }),
            Ok(Fields::CodeNeeded { code_needed }) => Ok(SignOnAnswer::CodeNeeded(code_needed)),
            Err(_) => Err(decode_refusal(json)),
        }
    }
}

/// Returns the refusal for a question beyond [`OPEN_ASKS_MAX`].
pub fn too_many_asks() -> Refusal {
    let message = "too many people are signing in at once; try again in a moment";
    Refusal {
        retry_after_ms: Some(1_000),
        ..Refusal::new(ErrorCode::RateLimited, message)
    }
}

pub fn encode_refusal(refusal: Refusal) -> String {
    let frame = ServerFrame::from(refusal).encode();
    String::from_utf8_lossy(&frame).trim_end().to_owned()
}

fn decode_refusal(json: &str) -> Refusal {
    match ServerFrame::decode(json) {
        Ok(ServerFrame::Error(error)) => error.into(),
        Ok(_) | Err(_) => Refusal::new(
            ErrorCode::Internal,
            "the node has answered with something that this bridge does not know",
        ),
    }
}

impl fmt::Debug for SignOnChoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SignOnChoice::Password { name, .. } => write!(f, "Password({name:?}, …)"),
            SignOnChoice::Guest { .. } => f.write_str("Guest(…)"),
            SignOnChoice::Name { name } => write!(f, "Name({name:?})"),
        }
    }
}

impl fmt::Debug for SshKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SshKey({}, …)", self.key)
    }
}

impl fmt::Debug for SignOnAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SignOnAnswer::Token(_) => f.write_str("Token(…)"),
            SignOnAnswer::New { name, taken } => write!(f, "New({name:?}, taken: {taken})"),
            SignOnAnswer::CodeNeeded(_) => f.write_str("CodeNeeded"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_and_refusals_arrive_as_the_node_gave_them() {
        let new = SignOnAnswer::New {
            name: "alice".to_owned(),
            taken: true,
        };
        for answer in [new, SignOnAnswer::Token("a.b".to_owned())] {
            assert_eq!(SignOnAnswer::decode(&answer.encode()), Ok(answer));
        }
        let refusal = encode_refusal(too_many_asks());
        assert_eq!(SignOnAnswer::decode(&refusal), Err(too_many_asks()));
        assert_eq!(SshKeyAnswer::decode(&refusal).err(), Some(too_many_asks()));
        for token in [None, Some("a.b".to_owned())] {
            let answer = SshKeyAnswer { token };
            assert_eq!(
                SshKeyAnswer::decode(&answer.encode()).unwrap().token,
                answer.token
            );
        }
    }

    #[test]
    fn a_session_s_frame_is_never_read_as_a_question() {
        let number = 12;
        let json = "{}";
        assert_eq!(AskLine::read("k12 {}"), Some(AskLine { number, json }));
        for other in ["s1 {}", "s1 k1 {}", "k {}", "k1", "k1 x", ""] {
            assert_eq!(AskLine::read(other), None, "{other}");
        }
    }
}
