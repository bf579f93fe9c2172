//! The text of a notification. A target that may not read a message learns neither its room, its author nor its text.

use chat_markup::{alert_summary, plain_text};
use chat_protocol::health::is_alarm_message;
use chat_protocol::notify::TargetText;
use chat_protocol::text::clean;
use chat_protocol::{MessageId, RoomKey, Uid};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::accounts::ALARMS_APP;

/// Maximum characters of a message's text. A lock screen shows no more.
const TEXT_CHARS_MAX: usize = 200;

/// The characters that the web app escapes in a room's address, by `encodeURIComponent`.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// The tag of all pages, here and in the web app. No ordinary message may replace a page.
const URGENT_TAG: &str = "urgent";

pub enum Content {
    /// The operator's test of the mail server.
    MailTest,
    /// A member's test of a device. It travels as a page does.
    Test,
    /// The code that confirms a mail address.
    Code(String),
    /// The link by which the owner of an imported person gets in.
    Claim {
        team: Option<String>,
        name: String,
        link: String,
        until: String,
    },
    /// The oldest first.
    Messages(Vec<Excerpt>),
    /// All open pages of one device, the newest last.
    Urgent(Vec<Excerpt>),
    /// Pages that have ended. This makes no sound.
    Resolved(Vec<Excerpt>),
}

pub struct Excerpt {
    pub id: MessageId,
    pub author: String,
    pub author_uid: Uid,
    pub room: RoomKey,
    /// The room's name as the reader sees it.
    pub label: String,
    pub is_in_open_room: bool,
    /// Markdown.
    pub text: String,
}

/// One message, as a target may show it.
#[derive(Debug, PartialEq)]
pub struct Alert {
    pub title: String,
    pub body: Option<String>,
    /// A notification replaces an earlier one with the same tag, also one that an open browser tab has shown.
    pub tag: String,
    pub label: Option<String>,
}

impl Content {
    pub fn is_urgent(&self) -> bool {
        matches!(self, Content::Urgent(_) | Content::Test)
    }

    /// Returns the pages that the notification announces.
    pub fn pages(&self) -> Vec<MessageId> {
        match self {
            Content::Urgent(all) => all.iter().map(|excerpt| excerpt.id.clone()).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the newest message, with the number of the others.
    pub fn alert(&self, allowed: TargetText) -> Alert {
        let (all, word) = match self {
            Content::Messages(all) => (all, None),
            Content::Urgent(all) => (all, Some("Urgent")),
            Content::Resolved(all) => (all, Some("Resolved")),
            Content::Test | Content::MailTest | Content::Code(_) | Content::Claim { .. } => {
                return Alert {
                    title: "Test".to_owned(),
                    body: Some("Notifications from the chat reach this device.".to_owned()),
                    tag: "test".to_owned(),
                    label: None,
                };
            }
        };
        let newest = all.last().map(|newest| newest.alert(allowed));
        let mut alert = newest.unwrap_or_else(Alert::hidden);
        if let Some(body) = alert.body.as_mut().filter(|_| all.len() > 1) {
            *body += &format!("\nand {} more", all.len() - 1);
        }
        if let Some(word) = word {
            alert.tag = URGENT_TAG.to_owned();
            alert.title = match alert.body {
                Some(_) => format!("{word}: {}", alert.title),
                None => format!("{word} message"),
            };
        }
        alert
    }
}

impl Excerpt {
    pub fn alert(&self, allowed: TargetText) -> Alert {
        // An alarm is no private conversation, and the phone should say what it is about.
        let is_notice = self.author_uid == *ALARMS_APP && matches!(self.room, RoomKey::Direct(..));
        let is_open = self.is_in_open_room || is_notice || is_alarm_message(&self.id);
        if allowed == TargetText::None || (allowed == TargetText::Open && !is_open) {
            return Alert::hidden();
        }
        let title = match self.room {
            RoomKey::Room(_) => format!("{} in {}", self.author, self.label),
            RoomKey::Direct(..) => self.author.clone(),
        };
        let mut markdown = clean(&self.text, true);
        // The list in a handover can quote pages of private rooms.
        if is_notice
            && allowed == TargetText::Open
            && let Some(list) = markdown.find("\n- ")
        {
            markdown.truncate(list);
        }
        let text = alert_summary(&markdown).unwrap_or_else(|| plain_text(&markdown));
        let body = match text.chars().nth(TEXT_CHARS_MAX) {
            Some(_) => text.chars().take(TEXT_CHARS_MAX - 1).chain(['…']).collect(),
            None => text,
        };
        Alert {
            title: clean(&title, false),
            body: Some(body),
            tag: format!("{} {}", self.author_uid, self.label),
            label: Some(self.label.clone()),
        }
    }
}

impl Alert {
    fn hidden() -> Alert {
        Alert {
            title: "New message".to_owned(),
            body: None,
            tag: "chat".to_owned(),
            label: None,
        }
    }

    /// Returns the address that opens the room, or only the web app. With a token, that shows an Acknowledge button.
    pub fn link(&self, web_url: &str, ack_token: Option<&str>) -> String {
        let room = self
            .label
            .as_ref()
            .map(|label| utf8_percent_encode(label, ESCAPED));
        match (room, ack_token) {
            (Some(room), Some(token)) => format!("{web_url}#{room}&ack={token}"),
            (Some(room), None) => format!("{web_url}#{room}"),
            (None, Some(token)) => format!("{web_url}#ack={token}"),
            (None, None) => web_url.to_owned(),
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use chat_protocol::RoomName;

    use super::*;

    pub fn excerpt(label: &str, text: &str) -> Excerpt {
        Excerpt {
            id: MessageId::parse("p3x9q8hd72nb.5b1c").unwrap(),
            author: "bob".to_owned(),
            author_uid: Uid::parse("p3x9q8hd72nb").unwrap(),
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            label: label.to_owned(),
            is_in_open_room: !label.starts_with('&'),
            text: text.to_owned(),
        }
    }

    #[test]
    fn an_alert_has_the_newest_text_without_markup_and_counts_the_others() {
        let texts = [
            "one",
            "two",
            "**ann**, see [the `log`](https://a.example/x)",
        ];
        let content = Content::Messages(texts.map(|text| excerpt("&leads", text)).into());
        let alert = content.alert(TargetText::All);
        assert_eq!(alert.title, "bob in &leads");
        assert_eq!(
            alert.link("https://c.example/", None),
            "https://c.example/#%26leads"
        );
        assert_eq!(alert.body.unwrap(), "ann, see the log\nand 2 more");
        assert_eq!(content.alert(TargetText::Open), Alert::hidden());
    }

    #[test]
    fn a_text_of_one_character_too_many_ends_with_an_ellipsis() {
        let body = |chars| {
            excerpt("ops", &"ä".repeat(chars))
                .alert(TargetText::Open)
                .body
        };
        assert_eq!(body(200).unwrap(), "ä".repeat(200));
        assert_eq!(body(201).unwrap(), "ä".repeat(199) + "…");
        assert_eq!(
            excerpt("ops", "hi").alert(TargetText::None),
            Alert::hidden()
        );
    }

    #[test]
    fn the_notification_of_an_alert_begins_with_its_name_and_its_host() {
        let text = format!(
            "@oncall 🔥 firing: **DiskFull**
{}
host=db1",
            "x".repeat(300)
        );
        let body = excerpt("ops", &text).alert(TargetText::All).body.unwrap();
        assert!(
            body.starts_with(
                "DiskFull · db1 · 🔥 firing
xxx"
            ),
            "{body}"
        );
    }

    #[test]
    fn a_device_for_public_texts_does_not_get_the_pages_that_a_handover_lists() {
        let mut handover = excerpt(
            "@alarms",
            "Open pages: 1.
- the merger is off",
        );
        handover.room = RoomKey::direct(&ALARMS_APP, &handover.author_uid);
        handover.author_uid = ALARMS_APP.clone();
        assert_eq!(
            handover.alert(TargetText::Open).body.unwrap(),
            "Open pages: 1."
        );
        assert!(
            handover
                .alert(TargetText::All)
                .body
                .unwrap()
                .contains("merger")
        );
    }
}
