//! Describes the entries of the audit log as sentences, such as `alice removed bob`. The browser page does the same in
//! `web/src/text/decisions.ts`.

use super::accounts::AuditEntry;

/// Returns who decided what, and why.
pub fn sentence(entry: &AuditEntry) -> String {
    let by = entry.by.as_deref().unwrap_or("a shell");
    let user = entry.user.as_deref().unwrap_or("somebody");
    let known = change(&entry.did, user, by).or_else(|| room_change(&entry.did, user, by));
    let mut text = match known {
        Some(known) => format!("{by} {known}"),
        // The entry comes from a newer node, and has a kind of decision that this version does not recognize.
        None => format!("{by}: {}, {user}", entry.did),
    };
    if !entry.why.is_empty() {
        text.push_str(&format!(": {}", entry.why));
    }
    if entry.void {
        text.push_str(" (does not count: the author had lost the rank)");
    }
    text
}

/// Like [`sentence`], for an entry with the entries beside it. A new app has two entries, for its token and its name.
pub(super) fn sentence_among(entry: &AuditEntry, neighbours: &[AuditEntry]) -> String {
    let is_its_token = |other: &AuditEntry| {
        (other.ts, &other.user) == (entry.ts, &entry.user)
            && other.did.starts_with("token for an app")
    };
    match entry.did.strip_prefix("name ") {
        Some(name) if !entry.void && neighbours.iter().any(is_its_token) => {
            format!(
                "{} created the app {name}",
                entry.by.as_deref().unwrap_or("a shell")
            )
        }
        Some(_) | None => sentence(entry),
    }
}

fn change(did: &str, user: &str, by: &str) -> Option<String> {
    Some(match did {
        "remove" => format!("removed {user}"),
        "erase" => format!("erased the messages, reactions and devices of {user}"),
        "let in again" => format!("let {user} in again"),
        "rank owner" => format!("made {user} an owner"),
        "rank administrator" => format!("made {user} an administrator"),
        "rank member" => format!("made {user} a member"),
        "access open" => "opened the chat to everybody".to_owned(),
        "access closed" => "made the chat invite-only".to_owned(),
        "invite" => "made an invitation".to_owned(),
        "ticket for a new password" => format!("made a password reset code for {user}"),
        "token for an app" => format!("made a token for the app {user}"),
        "token for an app that reads" => format!("made a token for the app {user}, which can read"),
        "revoke the token of the app" => format!("revoked the token of the app {user}"),
        "revoke a code" => "revoked a code or an invitation".to_owned(),
        did if did.starts_with("set ") => did.to_owned(),
        did => match did.strip_prefix("name ")? {
            name if user == by => format!("took the name {name}"),
            name if name == user => format!("renamed somebody to {name}"),
            name => format!("gave {user} the name {name}"),
        },
    })
}

fn room_change(did: &str, user: &str, by: &str) -> Option<String> {
    let is_own = user == by;
    let text = match did {
        "add to the room" if is_own => "stopped managing the room".to_owned(),
        "add to the room" => format!("added {user}"),
        "take out of the room" if is_own => "left the room".to_owned(),
        "take out of the room" => format!("removed {user} from the room"),
        "make manager of the room" if is_own => "became the moderator".to_owned(),
        "make manager of the room" => format!("made {user} a moderator"),
        "delete a message" => format!("deleted a message of {user}"),
        "unpin" => format!("removed a pin of {user}"),
        "mute" => format!("muted {user}"),
        "end muting" => format!("let {user} write again"),
        did => {
            let muted = did
                .strip_prefix("mute in ")
                .map(|room| format!("muted {user} in {room}"));
            let ended = did.strip_prefix("end muting in ");
            let ended = ended.map(|room| format!("let {user} write again in {room}"));
            let closed = did
                .strip_prefix("close ")
                .map(|room| format!("made {room} private"));
            return muted.or(ended).or(closed);
        }
    };
    Some(text)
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
            ("something new", "", "alice: something new, bob"),
        ] {
            assert_eq!(sentence(&entry(did, why)), text);
        }
        let new_app = [entry("name bob", ""), entry("token for an app", "")];
        assert_eq!(
            sentence_among(&new_app[0], &new_app),
            "alice created the app bob"
        );
    }
}
