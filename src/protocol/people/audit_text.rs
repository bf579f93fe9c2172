//! Makes sentences of the audit log of nodes up to version 0.3.0, whose entries have a phrase in place of a decision.

use crate::accounts::AuditEntry;
use crate::audit::{self, Decision};

/// Returns who decided what, and why. A new app has two entries, so those beside it count too.
pub(crate) fn sentence_among(entry: &AuditEntry, neighbours: &[AuditEntry]) -> String {
    let is_its_token = |other: &AuditEntry| {
        let decision = Decision::of_released_phrase(&other.did);
        (other.ts, &other.user) == (entry.ts, &entry.user)
            && matches!(decision, Some(Decision::AppTokenMade { .. }))
    };
    let by = entry.by.as_deref();
    let user = entry.user.as_deref();
    let words = match Decision::of_released_phrase(&entry.did) {
        Some(Decision::Named { name }) if !entry.void && neighbours.iter().any(is_its_token) => {
            Decision::AppCreated { name }.words(by, user)
        }
        Some(decision) => decision.words(by, user),
        None if entry.did.starts_with("set ") => entry.did.clone(),
        None => format!("decided: {}, {}", entry.did, user.unwrap_or("somebody")),
    };
    audit::sentence(by, &words, &entry.why, entry.void)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Ts;

    #[test]
    fn entries_are_sentences_and_unknown_ones_are_shown_as_they_are() {
        let entry = |did: &str, why: &str| AuditEntry {
            ts: Ts(0),
            by: Some("alice".to_owned()),
            did: did.to_owned(),
            user: Some("bob".to_owned()),
            node: "n1-aaaa".to_owned(),
            why: why.to_owned(),
            void: false,
        };
        for (did, why, text) in [
            ("remove", "spam", "alice removed bob: spam"),
            ("name robert", "", "alice gave bob the name robert"),
            ("close ops", "", "alice made ops private"),
            ("mute in ops", "", "alice muted bob in ops"),
            (
                "take out of the room",
                "",
                "alice removed bob from the room",
            ),
            ("name bob", "", "alice renamed somebody to bob"),
            ("access closed", "", "alice made the chat invite-only"),
            ("something new", "", "alice decided: something new, bob"),
        ] {
            assert_eq!(sentence_among(&entry(did, why), &[]), text);
        }
        let new_app = [entry("name bob", ""), entry("token for an app", "")];
        assert_eq!(
            sentence_among(&new_app[0], &new_app),
            "alice created the app bob"
        );
    }
}
