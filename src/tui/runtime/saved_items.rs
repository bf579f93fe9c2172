//! The keys and the checks of the items that the client saves in its state files.

use chat_protocol::RoomRef;

use super::state_files::SavedItem;
use crate::model::draft::Draft;
use crate::model::event::{OutboxContent, OutboxEntry};
use crate::model::files::uploads::MessageFiles;

impl SavedItem for Draft {
    fn key(&self) -> &str {
        self.nonce.as_str()
    }

    fn is_valid(&self) -> bool {
        RoomRef::parse(&self.room).is_ok()
    }
}

impl SavedItem for OutboxEntry {
    fn key(&self) -> &str {
        self.nonce.as_str()
    }

    fn is_valid(&self) -> bool {
        let is_change = match &self.what {
            OutboxContent::Message { .. } => true,
            OutboxContent::Change { change } => change.is_valid(),
        };
        is_change && RoomRef::parse(&self.room).is_ok()
    }
}

impl SavedItem for MessageFiles {
    fn key(&self) -> &str {
        self.nonce.as_str()
    }

    fn is_valid(&self) -> bool {
        !self.files.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::{MessageId, Nonce, Text, Ts};

    use super::*;
    use crate::model::event::OutboxChange;
    use crate::runtime::state_files::SavedItems;
    use crate::test_support::uid;

    fn open(path: &std::path::Path) -> (SavedItems<OutboxEntry>, Vec<OutboxEntry>) {
        let (kept, unsent, word) = SavedItems::open(path);
        assert_eq!(word, None);
        (kept, unsent)
    }

    #[test]
    fn every_kind_of_unsent_message_is_read_back_as_it_was_saved() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        let nonce = |n: usize| Nonce::parse(&format!("n{n}")).unwrap();
        let id = MessageId::new(&uid("bob"), &nonce(9));
        let text = Text::parse("two\nlines \u{1b}").unwrap();
        let on = true;
        let emoji = "👍".to_owned();
        let changes = [
            OutboxChange::Edit {
                id: id.clone(),
                text: text.clone(),
                replaces: Some("one line".to_owned()),
            },
            OutboxChange::Delete { id: id.clone() },
            OutboxChange::Acknowledge {
                id: id.clone(),
                deferred_at: chat_protocol::Ts(7),
            },
            OutboxChange::React {
                id: id.clone(),
                emoji,
                on,
            },
            OutboxChange::Topic {
                topic: String::new(),
                replaces: Some("tea".to_owned()),
            },
        ];
        let mut all = vec![OutboxContent::Message {
            text,
            reply_to: Some(id),
        }];
        all.extend(changes.map(|change| OutboxContent::Change { change }));
        let unsent = |(n, what): (usize, OutboxContent)| OutboxEntry {
            failed: (n == 0).then(|| "no".to_owned()),
            uid: Some(uid("alice")),
            room: "lobby".to_owned(),
            with: None,
            nonce: nonce(n),
            ts: Ts(5),
            what,
        };
        let all: Vec<OutboxEntry> = all.into_iter().enumerate().map(unsent).collect();
        let (mut kept, _) = open(&path);
        kept.save(&all).unwrap();
        assert_eq!(open(&path).1, all);
    }

    #[test]
    fn an_outbox_file_of_an_earlier_version_can_be_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        let line = r#"{"uid":null,"room":"lobby","nonce":"a","text":"x","reply_to":null,"ts":1}"#;
        std::fs::write(&path, format!("{line}\n")).unwrap();
        let (_, unsent) = open(&path);
        assert!(
            matches!(&unsent[..], [OutboxEntry { what: OutboxContent::Message { text, .. }, .. }] if text.as_str() == "x"),
            "{unsent:?}"
        );
    }

    #[test]
    fn invalid_entries_in_the_outbox_file_are_ignored_with_a_warning() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        for wrong in [
            r#"{"uid":null,"room":"no such name","nonce":"a","text":"x","reply_to":null,"ts":1}"#,
            r#"{"uid":null,"room":"lobby","nonce":"a","change":{"type":"topic","topic":"\u001b[2J"},"ts":1}"#,
        ] {
            std::fs::write(&path, format!("{wrong}\n")).unwrap();
            let (_, unsent, word) = SavedItems::<OutboxEntry>::open(&path);
            assert!(unsent.is_empty() && word.is_some(), "{wrong}");
        }
    }
}
