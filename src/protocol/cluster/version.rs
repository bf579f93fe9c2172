//! The versions of nodes and bridges, and the version that a feature needs of all of them.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Precedes the version in the name that a bridge gives itself in its handshake.
pub const VERSION_MARK: &str = "+v";

/// The oldest version of a node or a bridge with which this version works.
pub const OLDEST_SUPPORTED: Version = Version(0, 7, 0);

/// Every chat has this requirement, whatever features it uses.
pub const FLOOR: Requirement = Requirement {
    version: OLDEST_SUPPORTED,
    format: 9,
};

/// The first version whose new chats become invite-only when others can reach them.
pub const WITH_INVITE_ONLY_DEFAULT: Version = Version(0, 8, 0);

/// The first version whose nodes keep a snoozed or paused page silent.
pub const WITH_SNOOZING: Version = Version(0, 8, 0);

/// The first version whose nodes revoke a calendar link together with its account's other credentials.
pub const WITH_CALENDARS: Version = Version(0, 8, 0);

/// The newest data format that this version reads.
pub const NEWEST_FORMAT: u8 = FLOOR.format;

/// The default is older than all others, and stands for a program that does not say its version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version(u32, u32, u32);

/// From a feature's first use on, all nodes and bridges need `version`, and the data has `format`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Requirement {
    pub version: Version,
    pub format: u8,
}

impl Version {
    /// Reads a text such as `chat/0.8.0`.
    pub fn of_server(server: &str) -> Version {
        Version::parse(server.split_once('/').unwrap_or_default().1)
    }

    /// Reads a name such as `web-7+v0.8.0+rooms`.
    pub fn of_bridge(name: &str) -> Version {
        Version::parse(name.split_once(VERSION_MARK).unwrap_or_default().1)
    }

    fn parse(text: &str) -> Version {
        let mut numbers = text.split(['.', '-', '+', ' ']).map(str::parse);
        match [numbers.next(), numbers.next(), numbers.next()] {
            [Some(Ok(major)), Some(Ok(minor)), Some(Ok(patch))] => Version(major, minor, patch),
            _ => Version::default(),
        }
    }
}

/// Checks the field `server` of a greeting, such as `chat/0.7.0`.
///
/// # Errors
/// Returns a sentence for the user if the server is older than [`OLDEST_SUPPORTED`].
pub fn check_server(server: &str) -> Result<(), String> {
    let version = Version::of_server(server);
    if version >= OLDEST_SUPPORTED {
        return Ok(());
    }
    Err(format!(
        "the server runs {version}, which is too old for this client; ask its operator to upgrade it to \
         {OLDEST_SUPPORTED} or later"
    ))
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Version(0, 0, 0) => f.write_str("an older version"),
            Version(major, minor, patch) => write!(f, "version {major}.{minor}.{patch}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_compare_by_their_numbers_and_an_unknown_one_is_the_oldest() {
        let ordered = [
            "",
            "chat/0.7.0",
            "chat/0.8.0-rc1",
            "chat/0.10.0",
            "chat/1.0.0",
        ];
        assert!(ordered.map(Version::of_server).is_sorted_by(|a, b| a < b));
        assert_eq!(Version::of_bridge("web-7+v0.8.1+rooms"), Version(0, 8, 1));
        assert_eq!(Version::of_bridge("web-7+rooms"), Version::default());
        assert!(Version::parse(env!("CARGO_PKG_VERSION")) >= OLDEST_SUPPORTED);
    }
}
