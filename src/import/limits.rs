//! The limits of one run. Texts wait in a temporary file, but each message, person and room takes some memory.

use std::collections::TryReserveError;

/// Each message takes about 100 bytes, so a run stays within 500 MiB.
pub(super) const MESSAGES: Limit = Limit(4_000_000, "messages");

/// Every node keeps all people and rooms in memory too.
pub(super) const PEOPLE: Limit = Limit(200_000, "people");
pub(super) const ROOMS: Limit = Limit(200_000, "rooms");

const ADVICE: &str = "import fewer files at a time, or exports of shorter periods";

/// A maximum, and what it counts.
pub(super) struct Limit(usize, &'static str);

impl Limit {
    pub(super) fn check(&self, count: usize) -> Result<(), String> {
        let Limit(max, what) = self;
        if count <= *max {
            Ok(())
        } else {
            Err(format!(
                "one run takes {max} {what} at most, and here are more: {ADVICE}"
            ))
        }
    }
}

pub(super) fn out_of_memory(_: TryReserveError) -> String {
    format!("the messages do not fit into the memory that this program may use: {ADVICE}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_message_past_the_limit_is_refused_with_advice() {
        assert_eq!(MESSAGES.check(4_000_000), Ok(()));
        let refusal = MESSAGES.check(4_000_001).unwrap_err();
        assert!(refusal.contains("4000000 messages") && refusal.contains("fewer files"));
    }
}
