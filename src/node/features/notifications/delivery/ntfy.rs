//! Builds the request for an ntfy server.

use bytes::Bytes;
use chat_common::outbound::{self, BoxError, Destination};
use http::Request;
use http::header::CONTENT_TYPE;
use serde_json::json;

use super::Sending;
use crate::features::notifications::content::Content;

/// The length of the snooze that a page's second button asks for.
pub(crate) const BUTTON_SNOOZE_MINUTES: u32 = 30;

/// The link and each button have the token, and ntfy has to fit them into the 4,000 bytes of a push by Google or Apple.
/// So a notification with a longer token, for more than about 170 pages, has no second button.
const SNOOZE_TOKEN_BYTES_MAX: usize = 800;

/// The title and the link go into the query, because headers cannot carry all names.
pub fn request(
    destination: &mut Destination,
    token: Option<&str>,
    sending: &Sending<'_>,
) -> Result<Request<Bytes>, BoxError> {
    let alert = sending.content.alert(sending.target.text);
    let title = alert.body.as_ref().map(|_| ("title", alert.title.clone()));
    let click = sending.link(&alert).map(|link| ("click", link));
    let priority = match sending.content {
        content if content.is_urgent() => Some(("priority", "5".to_owned())),
        Content::Resolved(_) => Some(("priority", "2".to_owned())),
        _ => None,
    };
    let actions = buttons(sending).map(|buttons| ("actions", buttons));
    for (name, value) in [title, click, priority, actions].into_iter().flatten() {
        destination.url.query_pairs_mut().append_pair(name, &value);
    }
    if let Some(token) = token {
        destination.login = Some(format!("Bearer {token}"));
    }
    let request = outbound::post(destination).header(CONTENT_TYPE, "text/plain; charset=utf-8");
    Ok(request.body(alert.body.unwrap_or(alert.title).into())?)
}

/// No button sets `clear`: on Android, a notification that the app removes leaves its alarm ringing.
fn buttons(sending: &Sending<'_>) -> Option<String> {
    let web_url = sending.web_url.as_ref()?;
    let token = sending.ack_token.as_ref()?;
    let button = |label: &str, path: &str| {
        let url = format!("{web_url}{path}");
        json!({"action": "http", "label": label, "method": "POST", "url": url, "body": token})
    };
    let mut buttons = vec![button("Acknowledge", "ack")];
    if matches!(sending.content, Content::Urgent(_)) && token.len() <= SNOOZE_TOKEN_BYTES_MAX {
        buttons.push(button(&format!("{BUTTON_SNOOZE_MINUTES} min"), "snooze"));
    }
    Some(json!(buttons).to_string())
}

#[cfg(test)]
mod tests {
    use chat_protocol::Ts;
    use chat_protocol::fact::targets::Target;
    use chat_protocol::paging::AckToken;
    use serde_json::Value;

    use super::*;
    use crate::features::notifications::content::tests::excerpt;

    fn labels(content: &Content, token_bytes: usize) -> Vec<Value> {
        let address = json!({"kind": "ntfy", "url": "https://ntfy.example/a"});
        let target = json!({"address": address, "text": "all", "added": 0, "signed_in_at": 0, "password_at": 0});
        let sending = Sending {
            target: &serde_json::from_value::<Target>(target).unwrap(),
            content,
            web_url: Some("https://chat.example/".to_owned()),
            ack_token: Some("t".repeat(token_bytes)),
            key: None,
            unread: None,
            now: Ts(0),
        };
        let buttons: Vec<Value> = serde_json::from_str(&buttons(&sending).unwrap()).unwrap();
        buttons
            .iter()
            .map(|button| button["label"].clone())
            .collect()
    }

    #[test]
    fn a_page_can_be_snoozed_unless_its_push_would_outgrow_that_of_the_largest_storm() {
        let page = Content::Urgent(vec![excerpt("ops", "down")]);
        assert_eq!(
            labels(&page, SNOOZE_TOKEN_BYTES_MAX),
            ["Acknowledge", "30 min"]
        );
        assert_eq!(labels(&page, SNOOZE_TOKEN_BYTES_MAX + 1), ["Acknowledge"]);
        const { assert!(3 * SNOOZE_TOKEN_BYTES_MAX + 200 <= 2 * AckToken::BYTES_MAX) };
    }

    #[test]
    fn a_test_has_nothing_to_snooze() {
        assert_eq!(labels(&Content::Test, 100), ["Acknowledge"]);
    }
}
