//! The passwords, tokens, codes and sign-ons that facts record.

use serde::{Deserialize, Serialize};

use crate::{Ts, Uid};

/// An argon2id hash in the usual text form (`$argon2id$v=19$…`). It is empty once a node has erased it, and then matches
/// no password.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PasswordHash(pub String);

impl std::fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PasswordHash(…)")
    }
}

/// A hash of the token with which an app (bot) signs in. The hash is keyed with the cluster's secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TokenId(pub String);

/// A code of a second factor, which works once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UsedCode {
    /// The code of this time step (RFC 6238).
    Step(i64),
    /// The recovery code with this hash.
    Recovery(String),
}

/// The person whom `issuer` knows as `subject` has signed on as the member `uid`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignedOn {
    pub uid: Uid,
    pub issuer: String,
    pub subject: String,
    /// For how many days a sign-on at this issuer keeps somebody in the chat; 0 for good.
    pub days: u32,
    /// When `days` was last lowered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lowered_at: Option<Ts>,
    /// Where people sign on again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Whether the person was unknown until now. The audit log shows only these sign-ons.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub links: bool,
    /// With `links`: a keyed hash of issuer and subject. A ban holds by it, also once the subject is erased.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person_hash: Option<String>,
    /// Set if nobody has signed on, but the operator has moved the link from this issuer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<String>,
}
