//! Time-based one-time passwords (RFC 6238) and recovery codes. This code does no I/O.
//!
//! The nodes store no seed: it follows from a salt and the cluster's secret, so no backup without the secret has it.

use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::accounts::TicketCode;
use chat_protocol::fact::UsedCode;
use chat_protocol::requests::FactorSetup;
use chat_protocol::time::micros;
use data_encoding::BASE32_NOPAD;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use ring::hmac;

use crate::accounts::facts::SeedKey;

/// The only values that all authenticator apps support.
const STEP: Duration = Duration::from_secs(30);
const DIGITS: usize = 6;
const SEED_BYTES: usize = 20;

pub(super) const RECOVERY_CODES: usize = 10;

/// Each character has five random bits, which is too much to guess from a stolen hash.
pub(super) const CODE_CHARS: usize = 16;

/// Hexadecimal digits of a recovery code's hash.
const HASH_CHARS: usize = 32;

/// The stored part of a second factor. As a text it is the `id` of a setup, so a setup leaves nothing on a node.
#[derive(Debug, PartialEq)]
pub(super) struct Enrolment {
    pub salt: String,
    pub recovery: Vec<String>,
}

impl Enrolment {
    pub(super) fn parse(key: &SeedKey, id: &str) -> Option<Enrolment> {
        let (content, mac) = id.rsplit_once('.')?;
        let mut parts = content.split('.').map(str::to_owned);
        let salt = parts.next()?;
        let recovery = parts.collect();
        (blake3::Hash::from_hex(mac).ok()? == id_mac(key, content))
            .then_some(Enrolment { salt, recovery })
    }
}

/// No node stores it. So a salt from a backup is no setup, with which one could try that member's codes without a limit.
fn id_mac(key: &SeedKey, content: &str) -> blake3::Hash {
    blake3::keyed_hash(key, format!("setup {content}").as_bytes())
}

/// `issuer` and `account` are the names that the app shows.
pub(super) fn setup(
    key: &SeedKey,
    salt: &TicketCode,
    recovery: &[TicketCode],
    issuer: &str,
    account: &str,
) -> FactorSetup {
    let salt = salt.as_str();
    let hashes = recovery.iter().map(|code| recovery_hash(salt, code));
    let content = format!("{salt}.{}", Vec::from_iter(hashes).join("."));
    let id = format!("{content}.{}", id_mac(key, &content));
    let key = BASE32_NOPAD.encode(&seed(key, salt));
    let [issuer, account] =
        [issuer, account].map(|name| utf8_percent_encode(name, NON_ALPHANUMERIC));
    FactorSetup {
        id,
        url: format!("otpauth://totp/{account}?secret={key}&issuer={issuer}"),
        key,
        recovery_codes: recovery.iter().map(|code| grouped(code.as_str())).collect(),
    }
}

/// Returns the time step whose code was typed. The steps before and after the present one count too, for slow fingers
/// and wrong clocks.
pub(super) fn find_step(key: &SeedKey, salt: &str, typed: &str, now: Ts) -> Option<UsedCode> {
    let seed = seed(key, salt);
    let present = now.0 / micros(STEP);
    // Hashes compare in constant time.
    let typed = blake3::hash(typed.replace([' ', '-'], "").as_bytes());
    let is_typed = |step: &i64| blake3::hash(code_at(&seed, *step).as_bytes()) == typed;
    (present - 1..=present + 1)
        .find(is_typed)
        .map(UsedCode::Step)
}

pub(super) fn find_recovery_code(salt: &str, hashes: &[String], typed: &str) -> Option<UsedCode> {
    let hash = recovery_hash(salt, &TicketCode::parse(typed).ok()?);
    hashes.contains(&hash).then_some(UsedCode::Recovery(hash))
}

fn seed(key: &SeedKey, salt: &str) -> [u8; SEED_BYTES] {
    let hash = blake3::keyed_hash(key, format!("seed {salt}").as_bytes());
    std::array::from_fn(|at| hash.as_bytes()[at])
}

/// HOTP, by section 5.3 of RFC 4226.
fn code_at(seed: &[u8], step: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, seed);
    let mac = hmac::sign(&key, &step.to_be_bytes());
    let mac = mac.as_ref();
    let at = usize::from(mac[mac.len() - 1] & 0xf);
    let number = u32::from_be_bytes([mac[at] & 0x7f, mac[at + 1], mac[at + 2], mac[at + 3]]);
    format!("{:0DIGITS$}", number % 10_u32.pow(DIGITS as u32))
}

/// It does not depend on the cluster's secret, so recovery codes outlast a leaked one.
fn recovery_hash(salt: &str, code: &TicketCode) -> String {
    let hash = blake3::hash(format!("recovery {salt} {}", code.as_str()).as_bytes());
    hash.to_hex()[..HASH_CHARS].to_owned()
}

fn grouped(code: &str) -> String {
    let groups = code.as_bytes().chunks(4).map(String::from_utf8_lossy);
    Vec::from_iter(groups).join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_codes_are_those_of_rfc_6238() {
        for (seconds, code) in [
            (59, "287082"),
            (1_111_111_109, "081804"),
            (20_000_000_000, "353130"),
        ] {
            assert_eq!(code_at(b"12345678901234567890", seconds / 30), code);
        }
    }

    #[test]
    fn the_stored_salt_and_hashes_make_no_setup() {
        let code = TicketCode::parse("K7QF2M4ZK7QF2M4Z").unwrap();
        let id = setup(&[1; 32], &code, std::slice::from_ref(&code), "chat", "ann").id;
        assert_eq!(Enrolment::parse(&[1; 32], &id).unwrap().recovery.len(), 1);
        assert_eq!(
            Enrolment::parse(&[1; 32], id.rsplit_once('.').unwrap().0),
            None
        );
    }

    #[test]
    fn a_code_counts_one_step_early_or_late_and_with_a_space() {
        let mut typed = code_at(&seed(&[1; 32], "salt"), 100);
        typed.insert(3, ' ');
        let found = [98, 99, 100, 101, 102]
            .map(|step| find_step(&[1; 32], "salt", &typed, Ts(step * micros(STEP))).is_some());
        assert_eq!(found, [false, true, true, true, false]);
    }
}
