//! The messages between a bridge's SSH server and the child process of one SSH session. The child gets a [`Start`] in
//! an environment variable, and no arguments, so no text of a visitor reaches the parser of options. Then it is a plain
//! client on a Unix socket, with one more request, [`RememberKey`].

use std::fmt;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::{Refusal, RoomRef, UserName};

/// The child's `argv[0]`.
pub const PROGRAM_NAME: &str = "chat-ssh-session";

/// The environment variable that holds the [`Start`] as JSON.
pub const START_VARIABLE: &str = "CHAT_SSH_SESSION";

/// The file in [`Start::folder`] with the token that the key signs in with.
pub const TOKEN_FILE: &str = "token";

/// The file in [`Start::folder`] with the id of the token's user, a space, and the name of their subfolder. The client
/// opens its files before a new user has an id.
pub const OWNER_FILE: &str = "owner";

/// Characters of a SHA-256 hash in base64 without padding.
const HASH_CHARS: usize = 43;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Start {
    /// Each connection to this Unix socket is one session at the bridge's node.
    pub socket: PathBuf,
    /// The only folder that the child may use: the key's, or a temporary one.
    pub folder: PathBuf,
    /// The SSH login name, as the proposal for a new guest's name.
    pub name: Option<UserName>,
    /// The key that the visitor has signed with.
    pub key: Option<KeyFingerprint>,
    /// Why there is none, although the visitor has offered one.
    pub key_problem: Option<String>,
    pub task: Task,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Task {
    Terminal,
    Send {
        room: RoomRef,
        /// Whether the room was written without `#`, so that a person may be meant.
        #[serde(default)]
        is_bare_name: bool,
        /// `None` sends the standard input.
        text: Option<String>,
        markdown: bool,
        plain: bool,
    },
    Tail {
        room: RoomRef,
        lines: usize,
        follow: bool,
        json: bool,
    },
}

/// The fingerprint of a public SSH key, as `ssh-keygen -l` prints it: `SHA256:` and the hash.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct KeyFingerprint(String);

/// The child asks the bridge to tie the session's key to the device of this token.
#[derive(PartialEq, Eq)]
pub struct RememberKey {
    pub token: String,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Line {
    SshRememberKey { token: String },
    SshKeyRemembered { result: Result<bool, String> },
}

impl Start {
    /// Returns the Unix socket at which the bridge answers `GET /files/…`, for the previews of images.
    pub fn files_socket(&self) -> PathBuf {
        self.socket.with_extension("files")
    }
}

impl KeyFingerprint {
    pub fn parse(text: &str) -> Option<KeyFingerprint> {
        let hash = text.strip_prefix("SHA256:")?;
        let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/".contains(&byte);
        (hash.len() == HASH_CHARS && hash.bytes().all(is_base64))
            .then(|| KeyFingerprint(text.to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for KeyFingerprint {
    type Error = &'static str;

    fn try_from(text: String) -> Result<KeyFingerprint, Self::Error> {
        KeyFingerprint::parse(&text).ok_or("not the SHA256 fingerprint of a key")
    }
}

impl fmt::Display for KeyFingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl RememberKey {
    /// Returns the request without a line end.
    pub fn encode(self) -> String {
        Line::SshRememberKey { token: self.token }.encode()
    }

    /// Returns `None` for any other line of the child.
    pub fn read(line: &str) -> Option<RememberKey> {
        match serde_json::from_str(line).ok()? {
            Line::SshRememberKey { token } => Some(RememberKey { token }),
            Line::SshKeyRemembered { .. } => None,
        }
    }

    /// Returns the answer without a line end. `Ok(false)` says that no linked node can store the tie.
    pub fn answer(result: Result<bool, Refusal>) -> String {
        let result = result.map_err(|refusal| refusal.message);
        Line::SshKeyRemembered { result }.encode()
    }

    /// Returns `None` for any other line of the bridge.
    pub fn read_answer(line: &str) -> Option<Result<bool, String>> {
        match serde_json::from_str(line).ok()? {
            Line::SshKeyRemembered { result } => Some(result),
            Line::SshRememberKey { .. } => None,
        }
    }
}

impl Line {
    fn encode(&self) -> String {
        serde_json::to_string(self).expect("plain data always becomes JSON")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_sha256_fingerprint_is_one() {
        let hash = "a+/9".repeat(11);
        assert!(KeyFingerprint::parse(&format!("SHA256:{}", &hash[1..])).is_some());
        for wrong in [
            format!("SHA256:{hash}"),
            format!("SHA256:{}", &hash[2..]),
            format!("SHA256:{}.", &hash[2..]),
            format!("MD5:{}", &hash[1..]),
        ] {
            assert_eq!(KeyFingerprint::parse(&wrong), None, "{wrong}");
            assert!(serde_json::from_value::<KeyFingerprint>(wrong.into()).is_err());
        }
    }

    #[test]
    fn a_message_that_quotes_the_request_to_remember_a_key_is_not_that_request() {
        let token = "a.b".to_owned();
        let request = RememberKey { token }.encode();
        assert_eq!(RememberKey::read(&request).unwrap().token, "a.b");
        let message = serde_json::json!({"type": "send", "room": "ops", "text": request});
        assert!(RememberKey::read(&message.to_string()).is_none());
    }
}
