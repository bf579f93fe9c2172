//! Gives a client a value that it can neither read nor change, and that expires. The key follows from the cluster's
//! secret, so any bridge takes the value back.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The random nonce with which a value was sealed. No other value has it.
pub type SealId = [u8; NONCE_LEN];

#[derive(Debug)]
pub struct Seal {
    key: LessSafeKey,
    /// A seal with another audience does not open the value.
    audience: String,
}

impl Seal {
    pub fn new(key: [u8; 32], audience: String) -> Seal {
        let key = UnboundKey::new(&CHACHA20_POLY1305, &key).expect("its keys have 32 bytes");
        Seal {
            key: LessSafeKey::new(key),
            audience,
        }
    }

    /// Returns a text that is safe in a URL and in a cookie. Times are in seconds since 1970.
    pub fn close(&self, value: &impl Serialize, id: SealId, until: u64) -> String {
        let mut bytes = serde_json::to_vec(&(until, value)).expect("plain data");
        let nonce = Nonce::assume_unique_for_key(id);
        let audience = Aad::from(&self.audience);
        self.key
            .seal_in_place_append_tag(nonce, audience, &mut bytes)
            .expect("only gigabytes are too long");
        URL_SAFE_NO_PAD.encode([id.as_slice(), &bytes].concat())
    }

    /// Returns the value, unless it is forged or too old.
    pub fn open<T: DeserializeOwned>(&self, text: &[u8], now: u64) -> Option<(SealId, T)> {
        let mut bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (id, sealed) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let nonce = Nonce::assume_unique_for_key(*id);
        let audience = Aad::from(&self.audience);
        let plain = self.key.open_in_place(nonce, audience, sealed).ok()?;
        let (until, value): (u64, T) = serde_json::from_slice(plain).ok()?;
        (now < until).then_some((*id, value))
    }
}
