//! How a token names its chat, so that clients send it to no other. A chat's identity is the fingerprint of the TLS key
//! on its client ports.
//!
//! A session's token has the start of the fingerprint in its field `chat`. An app's token must remain 32 characters that
//! nodes of all versions take: a fixed mark, the random part, and a hash of that part and the fingerprint.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_protocol::accounts::{APP_TOKEN_PREFIX, TicketCode};
use ring::digest::{SHA256, digest};

/// Each character has 5 random bits.
pub const APP_RANDOM_CHARS: usize = 22;

/// One in 33 million tokens of earlier versions begins like this by chance.
const APP_MARK: &str = "CHAT5";

/// So few are enough, because nobody can search for a matching key without knowing the random part.
const APP_HASH_CHARS: usize = 5;

/// Returns the first 128 bits of a key's fingerprint.
pub fn id_of(key: &str) -> &str {
    key.get(..32).unwrap_or(key)
}

/// Returns the part of an app's token behind its prefix.
pub fn app_code(random: &TicketCode, key: &str) -> TicketCode {
    let code = format!(
        "{APP_MARK}{}{}",
        random.as_str(),
        app_hash(random.as_str(), key)
    );
    TicketCode::parse(&code).expect("the parts have 32 characters of a code")
}

/// Returns whether one of the keys is that of the token's chat; `None` for a token of 0.4.0 or earlier, which names no chat.
pub fn is_for(token: &str, keys: &[String]) -> Option<bool> {
    if let Some(code) = token.strip_prefix(APP_TOKEN_PREFIX) {
        let code = TicketCode::parse(code).ok()?;
        let (random, hash) = code
            .as_str()
            .strip_prefix(APP_MARK)?
            .split_at_checked(APP_RANDOM_CHARS)?;
        return Some(keys.iter().any(|key| app_hash(random, key) == hash));
    }
    let payload = URL_SAFE_NO_PAD.decode(token.split_once('.')?.0).ok()?;
    let payload: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    let chat = payload["chat"].as_str()?;
    Some(keys.iter().any(|key| id_of(key) == chat))
}

fn app_hash(random: &str, key: &str) -> String {
    let hash = digest(&SHA256, format!("{key} {random}").as_bytes());
    TicketCode::from_random(&hash.as_ref()[..APP_HASH_CHARS])
        .as_str()
        .to_owned()
}
