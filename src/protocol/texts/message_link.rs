//! Links to messages. A link names only the message, because each person has another name for a private room or a
//! conversation. The web app has the same rule.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use crate::ids::MessageId;
use crate::public_url::PublicUrl;

const FRAGMENT: &str = "#message=";

/// A nonce may have any character, and many would end a link in a text.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-');

/// Returns the link to a message. Without the web app's address it is only the fragment, which the terminal client opens too.
pub fn link_to(public_url: Option<&PublicUrl>, id: &MessageId) -> String {
    let public_url = public_url.map(ToString::to_string).unwrap_or_default();
    let nonce = id.nonce();
    let nonce = utf8_percent_encode(nonce.as_str(), ESCAPED);
    format!("{public_url}{FRAGMENT}{}.{nonce}", id.uid())
}

/// Returns the message to which a link leads.
pub fn message_of(link: &str) -> Option<MessageId> {
    let (_, id) = link.trim().split_once(FRAGMENT)?;
    MessageId::parse(&percent_decode_str(id).decode_utf8().ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_leads_to_its_message_whatever_the_nonce() {
        let public_url: PublicUrl = "https://chat.example/team/".parse().unwrap();
        let id = MessageId::parse("k7q2m4.a b#(ü).").unwrap();
        let link = link_to(Some(&public_url), &id);
        assert_eq!(
            link,
            "https://chat.example/team/#message=k7q2m4.a%20b%23%28%C3%BC%29%2E"
        );
        assert_eq!(message_of(&link), Some(id.clone()));
        assert_eq!(message_of(&link_to(None, &id)), Some(id));
        assert_eq!(message_of("https://chat.example/#ops"), None);
    }
}
