//! Nonces: ids that let nodes recognize a resent message as a duplicate.

use chat_common::rng::Rng;
use chat_protocol::{Nonce, Ts};

/// Makes nonces from the time and a random seed, so that no two clients make the same one.
#[derive(Clone, Debug)]
pub struct Nonces {
    rng: Rng,
}

impl Nonces {
    pub fn new(seed: u64) -> Nonces {
        Nonces {
            rng: Rng::new(seed),
        }
    }

    /// Returns the next nonce, a ULID. ULIDs rise with time, so the node's index of nonces stays compact.
    pub fn next(&mut self, now: Ts) -> Nonce {
        let chance = (u128::from(self.rng.next_u64()) << 64) | u128::from(self.rng.next_u64());
        let ms = u64::try_from(now.0 / 1000).unwrap_or(0);
        let ulid = ulid::Ulid::from_parts(ms, chance);
        Nonce::parse(&ulid.to_string()).expect("a ULID is 26 letters and digits")
    }
}
