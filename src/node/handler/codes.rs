//! Makes random codes and ids, and the hashes under which codes are stored.

use chat_protocol::accounts::TicketCode;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::TicketId;
use chat_protocol::{ErrorCode, Nonce, Refusal, Uid};

use crate::online::names::new_uid;
use crate::shared::Shared;

/// Number of characters of a ticket's id in the lists that people see. The id is not the secret code.
const SHORT_ID_CHARS: usize = 8;

/// Creates a nonce for a request that has none. These nonces increase with time, so they are inserted at the end of the
/// store's index.
pub(crate) fn new_nonce() -> Nonce {
    Nonce::parse(&ulid::Ulid::generate().to_string()).expect("26 letters and digits")
}

/// Returns the part of a ticket's id that people see and type.
pub(crate) fn short_id(id: &TicketId) -> &str {
    id.0.get(..SHORT_ID_CHARS).unwrap_or(&id.0)
}

/// Returns the hash of a ticket or an app's token. The nodes store this hash and not the secret itself.
pub(crate) fn hash_of(shared: &Shared, code: &TicketCode) -> String {
    hash(&shared.config.secret, code)
}

/// Returns the hashes under which the nodes may have stored a ticket code or an app's token. The hash is keyed with the
/// cluster's secret, so there is a second hash if the cluster's secret has been changed.
pub(crate) fn hashes_of<'a>(
    shared: &'a Shared,
    code: &'a TicketCode,
) -> impl Iterator<Item = String> + 'a {
    let secret = &shared.config.secret;
    let secrets = std::iter::once(secret).chain(secret.former());
    secrets.map(move |secret| hash(secret, code))
}

pub(crate) fn hash(secret: &Secret, code: &TicketCode) -> String {
    let hash = blake3::keyed_hash(&secret.ticket_key(), code.as_str().as_bytes());
    hash.to_hex().to_string()
}

pub(crate) fn random_code(chars: usize) -> Result<TicketCode, Refusal> {
    let mut random = vec![0; chars];
    getrandom::fill(&mut random).map_err(|error| {
        Refusal::new(ErrorCode::Internal, format!("no random numbers: {error}"))
    })?;
    Ok(TicketCode::from_random(&random))
}

/// Returns the id of a new user.
pub(crate) fn random_uid() -> Result<Uid, Refusal> {
    let mut random = [0; 8];
    getrandom::fill(&mut random).map_err(|error| {
        Refusal::new(ErrorCode::Internal, format!("no random numbers: {error}"))
    })?;
    Ok(new_uid(random))
}
