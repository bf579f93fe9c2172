//! The handshake in which a web bridge and a node prove to each other that they know the cluster's secret, in
//! four lines (the last one is wrapped here):
//!
//! ```text
//! bridge  {"type":"bridge","version":1,"name":"web-1","nonce":"<32 hex digits>"}
//! node    {"type":"bridge_challenge","nonce":"<32 hex digits>"}
//! bridge  {"type":"bridge_auth","mac":"<64 hex digits>"}
//! node    {"type":"bridge_ready","node":"n1","mac":"<64 hex digits>",
//!          "figures":true,"certificate":true,"secure":true,"public_url":true,"asks":["sign_on","ssh_key","report",…]}
//! ```
//!
//! A MAC is BLAKE3 keyed with [`Secret::bridge_key`], over the sender's role (bridge or node), both nonces and both
//! names. The role prevents an attacker from reflecting a MAC back to its sender. The nonces prevent the replay of an
//! old MAC. The module generates no random numbers: the caller passes in the nonce.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::asks::ASKS;
use crate::cluster_secret::Secret;

/// A web bridge appends this to its name if it wanted TLS on this connection, but saw no offer of TLS from the node. If
/// the node did offer TLS, the suffix reveals that an attacker has stripped the offer. The attacker cannot strip the
/// suffix too, because the MAC covers the name.
pub const TLS_MARK: &str = "+tls";

/// A web bridge appends these two to its name. Without them, a node of version 0.7.0 refuses it private rooms, and does
/// not tell it that the chat is closed to strangers.
pub const FEATURE_MARKS: &str = "+rooms+access";

/// The version of this protocol, which must be the same on both sides.
pub const LINK_VERSION: u32 = 1;

/// Greatest length of a name in the handshake, in bytes.
const NAME_BYTES_MAX: usize = 64;

/// Sixteen random bytes. Each side chooses new ones for every handshake, so that nobody can use an old proof again.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct LinkNonce([u8; 16]);

/// The web bridge's first line, which asks for a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename = "bridge")]
pub struct BridgeHello {
    pub version: u32,
    pub name: String,
    pub nonce: LinkNonce,
    /// The node learns this before the first session, so that no stranger gets in while it makes the chat invite-only.
    #[serde(flatten)]
    pub exposure: Exposure,
}

/// The settings of a node or a bridge that decide whether the chat is invite-only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Exposure {
    /// The program has a public address, https, a listener beyond loopback, or single sign-on.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_public: bool,
    /// The operator has said `--open`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stays_open: bool,
}

/// The node's answer to [`BridgeHello`], with a nonce that the web bridge must include in its proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename = "bridge_challenge")]
pub struct Challenge {
    pub nonce: LinkNonce,
}

/// The web bridge's proof that it knows the cluster's secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename = "bridge_auth")]
pub struct Auth {
    mac: String,
}

/// The node's proof that it knows the cluster's secret too. This is the last line of the handshake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename = "bridge_ready")]
pub struct BridgeReady {
    pub node: String,
    mac: String,
    /// The questions that the node answers (the `k` line). It closes the link on receiving any other.
    pub asks: Vec<String>,
    #[serde(flatten, skip_deserializing)]
    features: Features,
}

/// A bridge of version 0.7.0 uses only the features that the node names. Every node has all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Features {
    figures: bool,
    certificate: bool,
    secure: bool,
    public_url: bool,
    entrances: bool,
}

impl Default for Features {
    fn default() -> Features {
        Features {
            figures: true,
            certificate: true,
            secure: true,
            public_url: true,
            entrances: true,
        }
    }
}

impl LinkNonce {
    pub fn new(random: [u8; 16]) -> LinkNonce {
        LinkNonce(random)
    }
}

impl BridgeHello {
    pub fn new(name: &str, nonce: LinkNonce) -> BridgeHello {
        BridgeHello {
            version: LINK_VERSION,
            name: name.to_owned(),
            nonce,
            exposure: Exposure::default(),
        }
    }

    /// Parses a connection's first line; `None` if it does not come from a web bridge.
    pub fn read(line: &str) -> Option<BridgeHello> {
        let hello: BridgeHello = serde_json::from_str(line).ok()?;
        (hello.name.len() <= NAME_BYTES_MAX).then_some(hello)
    }
}

impl Auth {
    pub fn new(secret: &Secret, hello: &BridgeHello, challenge: &Challenge) -> Auth {
        let mac = mac(secret, "bridge", hello, challenge.nonce, "");
        Auth {
            mac: mac.to_hex().to_string(),
        }
    }

    /// Returns whether the sender knows `secret`.
    pub fn proves(&self, secret: &Secret, hello: &BridgeHello, challenge: &Challenge) -> bool {
        mac_matches(&self.mac, mac(secret, "bridge", hello, challenge.nonce, ""))
    }
}

impl BridgeReady {
    pub fn new(
        secret: &Secret,
        hello: &BridgeHello,
        challenge: &Challenge,
        node: &str,
    ) -> BridgeReady {
        let mac = mac(secret, "node", hello, challenge.nonce, node);
        BridgeReady {
            node: node.to_owned(),
            mac: mac.to_hex().to_string(),
            asks: ASKS.map(str::to_owned).to_vec(),
            features: Features::default(),
        }
    }

    /// Returns whether the sender knows `secret`.
    pub fn proves(&self, secret: &Secret, hello: &BridgeHello, challenge: &Challenge) -> bool {
        mac_matches(
            &self.mac,
            mac(secret, "node", hello, challenge.nonce, &self.node),
        )
    }
}

fn mac(
    secret: &Secret,
    role: &str,
    hello: &BridgeHello,
    theirs: LinkNonce,
    node: &str,
) -> blake3::Hash {
    let mut hasher = blake3::Hasher::new_keyed(&secret.bridge_key());
    hasher.update(&hello.version.to_le_bytes());
    // A length prefix before each part makes the input unambiguous: ("ab", "c") hashes differently from ("a", "bc").
    for part in [
        role.as_bytes(),
        &hello.nonce.0,
        &theirs.0,
        hello.name.as_bytes(),
        node.as_bytes(),
    ] {
        hasher.update(&(part.len() as u64).to_le_bytes());
        hasher.update(part);
    }
    hasher.finalize()
}

/// Compares the MACs in constant time, so an attacker learns nothing about the right one from how long it takes.
fn mac_matches(hex: &str, mac: blake3::Hash) -> bool {
    blake3::Hash::from_hex(hex).is_ok_and(|said| said == mac)
}

impl TryFrom<String> for LinkNonce {
    type Error = &'static str;

    fn try_from(hex: String) -> Result<LinkNonce, &'static str> {
        let wrong = "a nonce has 32 hexadecimal digits";
        if hex.len() != 32 || !hex.bytes().all(|b| b.is_ascii_hexdigit()) {
            return Err(wrong);
        }
        let number = u128::from_str_radix(&hex, 16).map_err(|_| wrong)?;
        Ok(LinkNonce(number.to_be_bytes()))
    }
}

impl From<LinkNonce> for String {
    fn from(nonce: LinkNonce) -> String {
        nonce.to_string()
    }
}

impl fmt::Display for LinkNonce {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", u128::from_be_bytes(self.0))
    }
}

impl fmt::Debug for LinkNonce {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(byte: u8) -> Secret {
        Secret::new(&[byte; 32]).unwrap()
    }

    fn opening() -> (BridgeHello, Challenge) {
        let hello = BridgeHello::new("web-1", LinkNonce::new([1; 16]));
        let nonce = LinkNonce::new([2; 16]);
        (hello, Challenge { nonce })
    }

    #[test]
    fn the_bridge_and_the_node_prove_that_they_know_the_secret() {
        let (hello, challenge) = opening();
        let auth = Auth::new(&secret(b'a'), &hello, &challenge);
        assert!(auth.proves(&secret(b'a'), &hello, &challenge));
        assert!(!auth.proves(&secret(b'b'), &hello, &challenge));
        let ready = BridgeReady::new(&secret(b'a'), &hello, &challenge, "n1");
        assert!(ready.proves(&secret(b'a'), &hello, &challenge));
        assert!(!ready.proves(&secret(b'b'), &hello, &challenge));
        let other_name = BridgeReady {
            node: "n2".into(),
            ..ready
        };
        assert!(!other_name.proves(&secret(b'a'), &hello, &challenge));
    }

    #[test]
    fn the_node_names_the_features_that_a_bridge_of_the_last_release_looks_for() {
        let (hello, challenge) = opening();
        let ready = BridgeReady::new(&secret(b'a'), &hello, &challenge, "n1");
        let line = serde_json::json!(ready);
        for feature in [
            "figures",
            "certificate",
            "secure",
            "public_url",
            "entrances",
        ] {
            assert_eq!(line[feature], true, "{feature}");
        }
        assert_eq!(serde_json::from_value::<BridgeReady>(line).unwrap(), ready);
    }

    #[test]
    fn a_proof_cannot_be_reused_by_the_other_side_or_later() {
        let (hello, challenge) = opening();
        let auth = Auth::new(&secret(b'a'), &hello, &challenge);
        let reflected = BridgeReady {
            node: String::new(),
            mac: auth.mac.clone(),
            asks: Vec::new(),
            features: Features::default(),
        };
        assert!(!reflected.proves(&secret(b'a'), &hello, &challenge));
        let later = Challenge {
            nonce: LinkNonce::new([3; 16]),
        };
        assert!(!auth.proves(&secret(b'a'), &hello, &later));
    }

    #[test]
    fn handshake_lines_match_the_documented_format_and_invalid_ones_are_refused() {
        let (hello, challenge) = opening();
        let line = serde_json::to_string(&hello).unwrap();
        assert_eq!(
            line,
            r#"{"type":"bridge","version":1,"name":"web-1","nonce":"01010101010101010101010101010101"}"#
        );
        assert_eq!(BridgeHello::read(&line), Some(hello.clone()));
        assert_eq!(
            serde_json::to_string(&challenge).unwrap(),
            r#"{"type":"bridge_challenge","nonce":"02020202020202020202020202020202"}"#
        );
        for other in [
            "",
            "{}",
            "alice",
            r#"{"type":"ping"}"#,
            r#"{"type":"bridge"}"#,
            r#"{"type":"bridge","version":1,"name":"w","nonce":"+1010101010101010101010101010101"}"#,
            r#"{"type":"bridge","version":1,"name":"w","nonce":"ä1010101010101010101010101010"}"#,
        ] {
            assert_eq!(BridgeHello::read(other), None, "{other}");
        }
        let long = line.replace("web-1", &"x".repeat(NAME_BYTES_MAX + 1));
        assert_eq!(BridgeHello::read(&long), None);
    }
}
