//! Makes the keys and JWTs that operators get from the programs `nk` and `nsc`, which Debian does not have.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

const ALPHABET: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// The NKey of an operator (`O`), an account (`A`) or a user (`U`).
pub struct Key {
    kind: char,
    secret: [u8; 32],
}

/// An operator with one account.
pub struct Operator {
    key: Key,
    account: Key,
}

impl Key {
    pub fn new(kind: char) -> Key {
        let mut secret = [0; 32];
        getrandom::fill(&mut secret).unwrap();
        Key { kind, secret }
    }

    pub fn public(&self) -> String {
        encode(&self.kind.to_string(), self.pair().public_key().as_ref())
    }

    pub fn seed(&self) -> String {
        encode(&format!("S{}", self.kind), &self.secret)
    }

    fn pair(&self) -> Ed25519KeyPair {
        Ed25519KeyPair::from_seed_unchecked(&self.secret).unwrap()
    }

    fn issue(&self, subject: &Key, mut claims: Value) -> String {
        claims["version"] = json!(2);
        let header = json!({"typ": "JWT", "alg": "ed25519-nkey"});
        let body = json!({"iat": 1, "iss": self.public(), "sub": subject.public(), "nats": claims});
        let signed = [header, body].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
        let signed = signed.join(".");
        let signature = URL_SAFE_NO_PAD.encode(self.pair().sign(signed.as_bytes()));
        format!("{signed}.{signature}")
    }
}

impl Operator {
    pub fn new() -> Operator {
        Operator {
            key: Key::new('O'),
            account: Key::new('A'),
        }
    }

    /// Returns the lines with which a server trusts this operator, and knows its account.
    pub fn server_config(&self) -> String {
        let operator = self.key.issue(&self.key, json!({"type": "operator"}));
        let limits = json!({"subs": -1, "data": -1, "payload": -1, "conn": -1});
        let claims = json!({"type": "account", "limits": limits});
        let name = self.account.public();
        let account = self.key.issue(&self.account, claims);
        format!("operator: {operator}\nresolver: MEMORY\nresolver_preload: {{ {name}: {account} }}")
    }

    /// Returns the `.creds` file of a new user.
    pub fn credentials(&self) -> String {
        let user = Key::new('U');
        let claims = json!({"type": "user", "subs": -1, "data": -1, "payload": -1});
        let block =
            |name, content| format!("-----BEGIN {name}-----\n{content}\n------END {name}------\n");
        let jwt = block("NATS USER JWT", self.account.issue(&user, claims));
        format!(
            "{jwt}\nKeep this file secret.\n\n{}",
            block("USER NKEY SEED", user.seed())
        )
    }
}

/// Writes a key in base32, so that it begins with the letters of `prefix` and ends with its checksum.
fn encode(prefix: &str, key: &[u8]) -> String {
    let mut bits = String::new();
    for letter in prefix.bytes() {
        bits += &format!("{:05b}", letter - b'A');
    }
    bits += &"0".repeat(3 * prefix.len());
    for byte in key {
        bits += &format!("{byte:08b}");
    }
    let sum = bits.chars().fold(0_u16, |sum, bit| {
        if (sum >= 0x8000) != (bit == '1') {
            (sum << 1) ^ 0x1021
        } else {
            sum << 1
        }
    });
    bits += &format!("{:016b}0000", sum.swap_bytes());
    let digit = |at: usize| usize::from_str_radix(&bits[at * 5..][..5], 2).unwrap();
    (0..bits.len() / 5)
        .map(|at| char::from(ALPHABET[digit(at)]))
        .collect()
}
