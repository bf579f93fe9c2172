//! The report that a bridge sends about its ports for SSH and IRC, whenever it changes.
//!
//! ```text
//! bridge → node   e1 [{"kind":"ssh","address":"0.0.0.0:2222","sessions":3}]
//! ```

use std::io::Write as _;
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::lines::{after_space, parse_head};

/// A node keeps this many ports of one bridge.
const ENTRANCES_MAX: usize = 16;

/// The protocol that a port of the bridge speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EntranceKind {
    Ssh,
    Irc,
    IrcTls,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntranceFigures {
    pub kind: EntranceKind,
    pub address: SocketAddr,
    pub sessions: usize,
}

/// Parses a line without its line end; `None` if it is another kind of line. Leaves out the ports of a protocol that only
/// a later version knows.
pub fn read_entrances(line: &str) -> Option<Vec<EntranceFigures>> {
    let (b'e', _, rest) = parse_head(line)? else {
        return None;
    };
    let all: Vec<serde_json::Value> = serde_json::from_str(after_space(rest)?).ok()?;
    let known = all.into_iter().flat_map(serde_json::from_value);
    Some(known.take(ENTRANCES_MAX).collect())
}

/// Appends the line with its line end.
pub fn write_entrances(entrances: &[EntranceFigures], to: &mut Vec<u8>) {
    let json = serde_json::to_string(entrances).expect("plain data becomes JSON");
    writeln!(to, "e1 {json}").expect("writing to a `Vec` cannot fail");
}

impl EntranceKind {
    /// Returns the option that opens the port.
    pub fn option(self) -> &'static str {
        match self {
            EntranceKind::Ssh => "--ssh",
            EntranceKind::Irc => "--irc",
            EntranceKind::IrcTls => "--irc-tls",
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            EntranceKind::Ssh => "SSH",
            EntranceKind::Irc => "IRC",
            EntranceKind::IrcTls => "IRC+TLS",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_of_a_later_version_does_not_end_the_link() {
        let line = r#"e1 [{"kind":"xmpp","address":"0.0.0.0:5222","sessions":1},{"kind":"irc_tls","address":"[::]:6697","sessions":2}]"#;
        let known = read_entrances(line).unwrap();
        let mut written = Vec::new();
        write_entrances(&known, &mut written);
        let expected = r#"e1 [{"kind":"irc_tls","address":"[::]:6697","sessions":2}]"#;
        assert_eq!(written, format!("{expected}\n").as_bytes());
        assert_eq!(read_entrances("p1"), None);
    }
}
