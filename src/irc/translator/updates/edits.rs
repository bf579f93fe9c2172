//! Shows edits. IRC has none, so the new text is a reply to the message. An app's edit waits until the message rests, so
//! that a streamed answer is shown once.

use chat_common::lock::lock;
use chat_protocol::accounts::UserRef;
use chat_protocol::{MessageId, Ts, request};

use crate::names::mask;
use crate::render::{Kind, Post, readable};
use crate::translator::Translator;

/// Beyond this many, the bridge forgets which authors are apps, and asks again.
const KNOWN_AUTHORS_MAX: usize = 10_000;

pub(in crate::translator) struct Edit {
    room: String,
    id: MessageId,
    author: String,
    text: String,
    ts: Ts,
}

impl Translator {
    pub(super) fn show_edit(
        &mut self,
        at: usize,
        id: &MessageId,
        author: &str,
        text: &str,
        ts: Ts,
    ) {
        if self.ignores(&id.uid(), author) {
            return;
        }
        let edit = Edit {
            room: self.rooms[at].label.to_string(),
            id: id.clone(),
            author: author.to_owned(),
            text: text.to_owned(),
            ts,
        };
        let is_app = lock(&self.shared.is_app_by_author).get(&id.uid()).copied();
        if is_app == Some(false) {
            self.held_edits.take(id);
            return self.write_edit(&edit);
        }
        if let Some(oldest) = self.held_edits.hold(id.clone(), edit, self.now.instant) {
            self.write_edit(&oldest);
        }
        if is_app.is_none() {
            let id = id.clone();
            self.queue_job(move |this| this.release_edit_of_person(id));
        }
    }

    pub(in crate::translator) fn show_rested_edits(&mut self) {
        for edit in self.held_edits.take_due(self.now.instant) {
            self.write_edit(&edit);
        }
    }

    fn release_edit_of_person(&mut self, id: MessageId) {
        let users = vec![UserRef::Uid(id.uid())];
        self.ask(
            request::FindUsers { users, watch: None },
            move |this, found| {
                let is_app = found.as_ref().is_ok_and(|found| !found.apps.is_empty());
                if is_app || found.is_ok_and(|found| !found.people.is_empty()) {
                    let mut known = lock(&this.shared.is_app_by_author);
                    if known.len() >= KNOWN_AUTHORS_MAX {
                        known.clear();
                    }
                    known.insert(id.uid(), is_app);
                }
                if !is_app && let Some(edit) = this.held_edits.take(&id) {
                    this.write_edit(&edit);
                }
            },
        );
    }

    fn write_edit(&mut self, edit: &Edit) {
        let id = &edit.id;
        let uid = edit.id.uid();
        let Some(at) = self.find_room(&edit.room) else {
            return;
        };
        let name = self.author_name(at, id, &[]);
        let post = Post {
            source: mask(name.as_deref().unwrap_or(&edit.author), &uid),
            target: &self.recipient(at, &uid),
            kind: match Kind::of(id) {
                Kind::Notice => Kind::Notice,
                Kind::Plain | Kind::Action => Kind::Plain,
            },
            text: format!(
                "[edited] {}",
                readable(id, &edit.text, self.shared.public_url.as_deref())
            ),
            id: None,
            ts: edit.ts,
            reply_to: Some(id),
        };
        self.out.send(&post.lines(self.style()));
    }
}
