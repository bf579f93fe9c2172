//! The nonces of a question and of the replies about its outcome. By them, any
//! later run can tell a question from an ordinary message, and whether its answer was used.

use std::collections::BTreeSet;

use chat_client::connection::new_nonce;
use chat_protocol::requests::APPROVAL_NONCE_WORD;
use chat_protocol::{Nonce, Uid};
use data_encoding::HEXLOWER;

use super::question::Kind;

/// The random end of a ULID.
const RANDOM_CHARS: usize = 12;

/// The parts of a question's nonce, which is `KIND-COUNT-CHECKSUM-RANDOM`.
#[derive(Debug, PartialEq)]
pub(super) struct QuestionNonce {
    pub kind: Kind,
    /// This many names at the start of the text are those of the asked people.
    pub people_count: usize,
    /// A checksum of their accounts, which shows whether one of the names has passed to somebody else.
    checksum: String,
}

impl QuestionNonce {
    pub(super) fn create(kind: Kind, people: &BTreeSet<Uid>) -> Nonce {
        let word = match kind {
            Kind::Approval => APPROVAL_NONCE_WORD,
            Kind::Text => "asktext",
        };
        nonce(&format!(
            "{word}-{}-{}-{}",
            people.len(),
            people_checksum(people),
            random()
        ))
    }

    pub(super) fn parse(nonce: &Nonce) -> Option<QuestionNonce> {
        let [word, count, checksum, _] = Vec::from_iter(nonce.as_str().split('-'))[..] else {
            return None;
        };
        Some(QuestionNonce {
            kind: match word {
                APPROVAL_NONCE_WORD => Kind::Approval,
                "asktext" => Kind::Text,
                _ => return None,
            },
            people_count: count.parse().ok()?,
            checksum: checksum.to_owned(),
        })
    }

    pub(super) fn is_for(&self, people: &BTreeSet<Uid>) -> bool {
        self.checksum == people_checksum(people)
    }
}

/// Returns the nonce of a reply that reports an approval or a refusal. Each is different, so that two runs that report at
/// the same time notice each other.
pub(super) fn of_decision(question: &Nonce) -> Nonce {
    nonce(&format!("{question}-end-{}", random()))
}

pub(super) fn is_of_decision(nonce: &Nonce, question: &Nonce) -> bool {
    nonce.as_str().starts_with(&format!("{question}-end-"))
}

/// Returns the nonce of a reply that a question gets only once, however often it is resumed. It confirms the question's
/// wording.
pub(super) fn of_note(question: &Nonce, topic: &str, wording: &str) -> Nonce {
    nonce(&format!("{question}-{topic}-{}", checksum(wording)))
}

pub(super) fn is_of_note(nonce: &Nonce, question: &Nonce, wording: &str) -> bool {
    let nonce = nonce.as_str();
    nonce.starts_with(&format!("{question}-"))
        && nonce.ends_with(&format!("-{}", checksum(wording)))
}

fn people_checksum(people: &BTreeSet<Uid>) -> String {
    checksum(&Vec::from_iter(people.iter().map(Uid::as_str)).join(" "))
}

fn checksum(text: &str) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA256, text.as_bytes());
    HEXLOWER.encode(&digest.as_ref()[..6])
}

fn random() -> String {
    let ulid = new_nonce().to_string();
    ulid[ulid.len() - RANDOM_CHARS..].to_owned()
}

fn nonce(text: &str) -> Nonce {
    Nonce::parse(text).expect("these nonces have at most 55 letters, digits and hyphens")
}
