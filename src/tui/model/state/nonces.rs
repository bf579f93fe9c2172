//! Nonces: ids that let nodes recognize a resent message as a duplicate.

use chat_protocol::{Nonce, Ts};

/// Makes nonces from the time and a random seed, so that no two clients make the same one.
#[derive(Clone, Debug)]
pub struct Nonces {
    seed: u64,
}

impl Nonces {
    pub fn new(seed: u64) -> Nonces {
        Nonces { seed }
    }

    /// Returns the next nonce, a ULID. ULIDs rise with time, so the node's index of nonces stays compact.
    pub fn next(&mut self, now: Ts) -> Nonce {
        let chance = (u128::from(self.next_random()) << 64) | u128::from(self.next_random());
        let ms = u64::try_from(now.0 / 1000).unwrap_or(0);
        let ulid = ulid::Ulid::from_parts(ms, chance);
        Nonce::parse(&ulid.to_string()).expect("a ULID is 26 letters and digits")
    }

    /// Returns the next random number, by SplitMix64 (Steele, Lea, Flood 2014).
    fn next_random(&mut self) -> u64 {
        self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.seed;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }
}
