//! Session tokens. With such a token, a user can sign in again on any node that knows the cluster's
//! secret.
//!
//! A token is `base64url(payload).base64url(mac)`. Anyone can read the payload. A node trusts the payload if the MAC is
//! right, because only somebody who knows the cluster's secret can calculate the MAC. So the node need not know the
//! user, and asks no other node.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_common::starttls::cluster_fingerprint;
use chat_common::token_chat;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::Rank;
use chat_protocol::names::UserName;
use chat_protocol::presence::UserRecord;
use chat_protocol::time::days;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};
use serde::{Deserialize, Serialize};

use super::facts::DeviceSignIn;
use super::facts::KnownFactor;

/// A token's lifetime. It counts from when the token was issued or its user was last online, whichever is later.
pub const TOKEN_VALID: Duration = days(30);

/// Maximum length of a token in bytes. The longest real token, whose user name has 32 four-byte characters,
/// is about 520 bytes long.
pub const TOKEN_BYTES_MAX: usize = 1024;

/// The version of the payload's format.
const VERSION: u32 = 1;

#[derive(Clone)]
pub struct Tokens {
    key: [u8; 32],
    /// The key derived from the cluster's previous secret. Tokens signed with this key stay valid as long as the
    /// configuration contains that secret.
    former_key: Option<[u8; 32]>,
    /// Tells clients to which chat they may send a token.
    chat: Option<String>,
}

/// The user to whom a token was issued, with the name that the user had when it was issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenUser {
    pub uid: Uid,
    pub name: UserName,
    /// The time at which the user claimed the name. If two users have the same name, the earlier claim wins.
    pub claimed_at: Ts,
    pub issued_at: Ts,
    /// Two timestamps: when the device signed in, and when the user had set the password that was valid at that
    /// sign-in. A node uses them to check whether the device has since been signed out. Renewing a token keeps both.
    pub sign_in: DeviceSignIn,
}

#[derive(Serialize, Deserialize)]
struct Payload {
    v: u32,
    uid: Uid,
    name: UserName,
    claimed: Ts,
    issued: Ts,
    /// When the device signed in. Absent from tokens of older versions, for which `issued` is used instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    signed_in: Option<Ts>,
    /// When the user set the password that was valid at the sign-in. Absent from tokens of older versions, for which
    /// the sign-in time is used instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    password: Option<Ts>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    factor: bool,
    /// See [`KnownFactor::Newest`]. Absent from tokens of version 0.4.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    factor_at: Option<Ts>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    chat: Option<String>,
    /// Lets a client notice an open chat that has lost the account, and takes the member for a guest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    member: bool,
}

impl Tokens {
    pub fn new(secret: &Secret) -> Tokens {
        Tokens {
            key: secret.token_key(),
            former_key: secret.former().map(Secret::token_key),
            chat: cluster_fingerprint(secret)
                .ok()
                .map(|key| token_chat::id_of(&key).to_owned()),
        }
    }

    /// Returns the issuer of the cookies for files. They have the form of tokens, but open no session.
    pub(crate) fn for_file_passes(secret: &Secret) -> Tokens {
        Tokens {
            key: secret.file_pass_key(),
            former_key: secret.former().map(Secret::file_pass_key),
            chat: None,
        }
    }

    /// Returns a token for `user`, valid from `now` on, for a device that has just signed in.
    pub fn issue(&self, user: &UserRecord, now: Ts) -> String {
        let sign_in = DeviceSignIn {
            at: now,
            password_at: Ts(0),
        };
        self.renew(user, now, sign_in)
    }

    /// Returns a token for `user`, valid from `now` on, for a device that has signed in earlier.
    pub fn renew(&self, user: &UserRecord, now: Ts, sign_in: DeviceSignIn) -> String {
        self.sign(
            user,
            now,
            sign_in,
            KnownFactor::Unnamed {
                had_one: false,
                issued_at: now,
            },
            Rank::Guest,
        )
    }

    pub(crate) fn sign(
        &self,
        user: &UserRecord,
        now: Ts,
        sign_in: DeviceSignIn,
        known: KnownFactor,
        rank: Rank,
    ) -> String {
        let (factor, factor_at) = match known {
            KnownFactor::Newest { at, is_on } => (is_on, Some(at)),
            KnownFactor::Unnamed { had_one, .. } => (had_one, None),
        };
        let payload = Payload {
            v: VERSION,
            uid: user.uid.clone(),
            name: user.name.clone(),
            claimed: user.claimed_at,
            issued: now,
            signed_in: Some(sign_in.at),
            password: Some(sign_in.password_at),
            factor,
            factor_at,
            chat: self.chat.clone(),
            member: rank != Rank::Guest,
        };
        let payload = serde_json::to_vec(&payload).expect("plain data always becomes JSON");
        let mac = blake3::keyed_hash(&self.key, &payload);
        format!(
            "{}.{}",
            URL_SAFE_NO_PAD.encode(payload),
            URL_SAFE_NO_PAD.encode(mac.as_bytes())
        )
    }

    /// Returns the user of a token. `last_seen` returns when a user last had an open session, as
    /// far as this node knows.
    ///
    /// # Errors
    /// `bad_token`, if the token was not issued with this cluster's secret or has expired.
    pub fn check(
        &self,
        token: &str,
        now: Ts,
        last_seen: impl Fn(&Uid) -> Option<Ts>,
    ) -> Result<TokenUser, Refusal> {
        self.open(token, now, last_seen).map(|(user, _)| user)
    }

    /// Like [`Tokens::check`], with what the token's node knew of the second factor.
    pub(crate) fn open(
        &self,
        token: &str,
        now: Ts,
        last_seen: impl Fn(&Uid) -> Option<Ts>,
    ) -> Result<(TokenUser, KnownFactor), Refusal> {
        let (user, known) = self.verify(token, now).ok_or_else(|| {
            // Clients recognise this sentence by its first six words.
            bad_token("this token belongs to another chat, or is no longer valid: sign in again")
        })?;
        let used_at = last_seen(&user.uid).map_or(user.issued_at, |at| at.max(user.issued_at));
        if now.since(used_at) > TOKEN_VALID {
            return Err(bad_token(
                "the token has expired, because it was not used for 30 days: sign in again",
            ));
        }
        Ok((user, known))
    }

    /// Checks the signature, but not the expiry.
    pub(crate) fn verify(&self, token: &str, now: Ts) -> Option<(TokenUser, KnownFactor)> {
        if token.len() > TOKEN_BYTES_MAX {
            return None;
        }
        let (payload, mac) = token.split_once('.')?;
        let payload = URL_SAFE_NO_PAD.decode(payload).ok()?;
        let mac: [u8; 32] = URL_SAFE_NO_PAD.decode(mac).ok()?.try_into().ok()?;
        // `blake3::Hash` compares in constant time, so an attacker learns nothing about the right MAC from how long it
        // takes.
        let mac = blake3::Hash::from(mac);
        let is_signed_with = |key| blake3::keyed_hash(key, &payload) == mac;
        let is_of_former_secret = !is_signed_with(&self.key);
        if is_of_former_secret && !self.former_key.as_ref().is_some_and(is_signed_with) {
            return None;
        }
        let payload: Payload = serde_json::from_slice(&payload).ok()?;
        let at = payload.signed_in.unwrap_or(payload.issued);
        let password_at = payload.password.unwrap_or(at);
        // An attacker with the former secret could make a device from the future, which no sign-out would end.
        if payload.v != VERSION || (is_of_former_secret && at.max(password_at) > now) {
            return None;
        }
        let user = TokenUser {
            uid: payload.uid,
            name: payload.name,
            claimed_at: payload.claimed,
            issued_at: payload.issued,
            sign_in: DeviceSignIn { at, password_at },
        };
        let known = match payload.factor_at {
            Some(at) => KnownFactor::Newest {
                at,
                is_on: payload.factor,
            },
            None => KnownFactor::Unnamed {
                had_one: payload.factor,
                issued_at: payload.issued,
            },
        };
        Some((user, known))
    }
}

impl std::fmt::Debug for Tokens {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Tokens(…)")
    }
}

fn bad_token(message: &str) -> Refusal {
    Refusal::new(ErrorCode::BadToken, message)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_former_secret_makes_no_device_that_signs_in_after_today() {
        let secret = |letter| Secret::new(&[letter; 32]).unwrap();
        let token = Tokens::new(&secret(b'a')).issue(&alice(), Ts(9));
        let changed = Tokens::new(&secret(b'b').replacing(secret(b'a')));
        let counts_at = |now| changed.check(&token, Ts(now), |_| None).is_ok();
        assert_eq!((counts_at(8), counts_at(9)), (false, true));
    }

    const DAY: i64 = 24 * 3600 * 1_000_000;

    fn tokens() -> Tokens {
        Tokens::new(&Secret::new(&[b's'; 32]).unwrap())
    }

    fn alice() -> UserRecord {
        UserRecord {
            uid: Uid::parse("k7q2m4").unwrap(),
            name: UserName::parse("alice").unwrap(),
            claimed_at: Ts(5),
            last_seen: Ts(9),
        }
    }

    fn never(_: &Uid) -> Option<Ts> {
        None
    }

    #[test]
    fn a_token_is_valid_on_every_node_with_the_same_secret() {
        let token = tokens().issue(&alice(), Ts(10));
        let user = tokens().check(&token, Ts(11), never).unwrap();
        let expected = TokenUser {
            uid: alice().uid,
            name: alice().name,
            claimed_at: Ts(5),
            issued_at: Ts(10),
            sign_in: DeviceSignIn {
                at: Ts(10),
                password_at: Ts(0),
            },
        };
        assert_eq!(user, expected);
        let other = Tokens::new(&Secret::new(&[b't'; 32]).unwrap());
        let refusal = other.check(&token, Ts(11), never).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::BadToken);
    }

    #[test]
    fn a_token_of_the_former_secret_counts_while_the_new_one_names_it() {
        let secret = |byte| Secret::new(&[byte; 32]).unwrap();
        let token = Tokens::new(&secret(b'a')).issue(&alice(), Ts(0));
        let changed = Tokens::new(&secret(b'b').replacing(secret(b'a')));
        assert!(changed.check(&token, Ts(1), never).is_ok());
        let renewed = changed.issue(&alice(), Ts(1));
        assert!(
            Tokens::new(&secret(b'b'))
                .check(&renewed, Ts(2), never)
                .is_ok()
        );
        assert!(
            Tokens::new(&secret(b'b'))
                .check(&token, Ts(2), never)
                .is_err()
        );
    }

    #[test]
    fn a_token_is_valid_for_30_days_after_its_last_use_and_not_a_moment_longer() {
        let token = tokens().issue(&alice(), Ts(0));
        assert!(tokens().check(&token, Ts(30 * DAY), never).is_ok());
        let late = tokens().check(&token, Ts(30 * DAY + 1), never).unwrap_err();
        assert_eq!(late.code, ErrorCode::BadToken);
        assert!(late.message.contains("30 days"), "{}", late.message);
        let seen = |_: &Uid| Some(Ts(20 * DAY));
        assert!(tokens().check(&token, Ts(50 * DAY), seen).is_ok());
        assert!(tokens().check(&token, Ts(50 * DAY + 1), seen).is_err());
    }

    #[test]
    fn a_token_with_any_bit_changed_is_refused() {
        let token = tokens().issue(&alice(), Ts(0));
        for at in 0..token.len() {
            for bit in 0..7 {
                let mut bytes = token.clone().into_bytes();
                bytes[at] ^= 1 << bit;
                let changed = String::from_utf8(bytes).unwrap();
                // The last base64 character has spare bits that encode nothing. The token is refused even if the change
                // affects only those bits.
                let read = tokens().check(&changed, Ts(0), never);
                assert!(read.is_err(), "{changed}");
            }
        }
    }

    #[test]
    fn a_payload_of_another_version_or_form_is_refused_even_when_it_is_signed() {
        for payload in [
            &br#"{"v":2,"uid":"k7q2m4","name":"alice","claimed":0,"issued":0}"#[..],
            br#"{"v":1,"uid":"NO","name":"alice","claimed":0,"issued":0}"#,
            br#"{"v":1}"#,
            b"",
        ] {
            let mac = blake3::keyed_hash(&tokens().key, payload);
            let token = format!(
                "{}.{}",
                URL_SAFE_NO_PAD.encode(payload),
                URL_SAFE_NO_PAD.encode(mac.as_bytes())
            );
            assert!(tokens().check(&token, Ts(0), never).is_err());
        }
    }

    #[test]
    fn a_token_fits_the_longest_name_and_an_overlong_token_is_refused() {
        let name = UserName::parse(&"中".repeat(32)).unwrap();
        let user = UserRecord { name, ..alice() };
        let token = tokens().issue(&user, Ts(i64::MAX));
        assert!(token.len() <= TOKEN_BYTES_MAX, "{}", token.len());
        assert!(tokens().check(&token, Ts(0), never).is_ok());
        let long = "x".repeat(TOKEN_BYTES_MAX + 1);
        assert!(tokens().check(&long, Ts(0), never).is_err());
    }

    proptest! {
        #[test]
        fn garbage_is_refused_and_never_panics(token in "\\PC{0,200}", tail in "[A-Za-z0-9_.=-]{0,200}") {
            prop_assert!(tokens().check(&token, Ts(0), never).is_err());
            prop_assert!(tokens().check(&tail, Ts(0), never).is_err());
        }
    }
}
