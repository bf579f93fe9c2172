//! The proof that a bridge's address belongs to a chat. A node proves that by TLS, but a bridge has a certificate of the
//! web, or a proxy before it. So the chat's key signs the address together with the client's nonce.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_protocol::cluster_secret::Secret;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

use super::key::fingerprint_of_key;

/// The header of a WebSocket's request, with the address and the nonce, and a space between them.
pub const CHALLENGE_HEADER: &str = "chat-challenge";

/// The header of the response.
pub const PROOF_HEADER: &str = "chat-proof";

/// The bytes before an Ed25519 public key in its `SubjectPublicKeyInfo` (RFC 8410, section 4).
const KEY_INFO_PREFIX: [u8; 12] = [
    0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00,
];

/// Signs the challenge with the chat's key and, during a rotation, with its previous key too.
pub fn prove(secret: &Secret, challenge: &str) -> String {
    let pair = |secret: &Secret| {
        Ed25519KeyPair::from_seed_unchecked(&secret.client_port_seed())
            .expect("a seed has 32 bytes")
    };
    let text = signed_text(pair(secret).public_key().as_ref(), challenge);
    let parts = std::iter::once(secret)
        .chain(secret.former())
        .map(pair)
        .map(|pair| {
            URL_SAFE_NO_PAD.encode([pair.public_key().as_ref(), pair.sign(&text).as_ref()].concat())
        });
    Vec::from_iter(parts).join(" ")
}

/// Returns the fingerprints of the keys that have signed, the present one first; `None` if any signature is wrong.
pub fn verify(proof: &str, challenge: &str) -> Option<Vec<String>> {
    let mut keys = Vec::new();
    let mut text = None;
    for part in proof.split(' ').take(2) {
        let bytes = URL_SAFE_NO_PAD.decode(part).ok()?;
        let (key, signature) = bytes.split_at_checked(32)?;
        let text = text.get_or_insert_with(|| signed_text(key, challenge));
        UnparsedPublicKey::new(&ED25519, key)
            .verify(text, signature)
            .ok()?;
        keys.push(fingerprint_of_key(&[&KEY_INFO_PREFIX, key].concat()));
    }
    Some(keys)
}

/// No TLS handshake and no certificate begins like this. With the present key in the text, nobody can pass another key
/// off as the successor.
fn signed_text(present_key: &[u8], challenge: &str) -> Vec<u8> {
    [
        b"chat address proof v1\n",
        present_key,
        challenge.as_bytes(),
    ]
    .concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::starttls::cluster_fingerprint;

    const CHALLENGE: &str = "https://chat.example 1234";

    fn secret(letter: u8) -> Secret {
        Secret::new(&[letter; 32]).unwrap()
    }

    #[test]
    fn a_proof_names_the_same_keys_as_tls() {
        let proof = prove(&secret(b'n').replacing(secret(b'o')), CHALLENGE);
        let keys = b"no".map(|letter| cluster_fingerprint(&secret(letter)).unwrap());
        assert_eq!(verify(&proof, CHALLENGE).unwrap(), keys);
    }

    #[test]
    fn a_proof_holds_for_no_other_address_nonce_or_successor() {
        let proof = prove(&secret(b'a'), CHALLENGE);
        assert_eq!(verify(&proof, "https://other.example 1234"), None);
        assert_eq!(verify(&proof, "https://chat.example 1235"), None);
        let spliced = format!("{} {proof}", prove(&secret(b'b'), CHALLENGE));
        assert_eq!(verify(&spliced, CHALLENGE), None);
    }
}
