//! Reads the fields that `chat export --all` adds to a message in Slack's form.

use chat_protocol::files::FileLink;
use chat_protocol::{MessageId, Nonce};
use serde_json::Value;

use crate::archive::{Archive, ImportedPost};
use crate::history::Parent;
use crate::ids;

pub(super) fn is_deleted_root(message: &Value) -> bool {
    // Version 0.5.0 wrote the subtype.
    (message["chat_deleted"] == true || message["subtype"] == "tombstone")
        && message["chat_id"].is_string()
}

/// The links to the message's files are left out, because the files get new ones.
pub(super) fn markdown(message: &Value) -> Option<String> {
    Some(without_file_lines(
        message["chat_markdown"].as_str()?,
        message["chat_id"].as_str()?,
    ))
}

/// A time is no id here, because two nodes can give the same one. And a reply can answer any message of its thread.
pub(super) fn identify(message: &Value, post: &mut ImportedPost, archive: &mut Archive) {
    let Some(id) = message["chat_id"].as_str() else {
        return;
    };
    post.nonce = nonce(id);
    post.reply_to = message["chat_reply_to"].as_str().map(|id| Parent::Nonce {
        nonce: nonce(id),
        author: None,
    });
    archive.original_id = MessageId::parse(id).ok();
    if is_deleted_root(message) {
        archive.deleted_posts.insert(post.nonce.clone());
    }
}

pub(crate) fn without_file_lines(text: &str, id: &str) -> String {
    let is_own = |line: &str| {
        FileLink::of_line(line).is_some_and(|(link, _)| link.key.message.id().as_str() == id)
    };
    Vec::from_iter(text.split('\n').filter(|line| !is_own(line))).join("\n")
}

fn nonce(id: &str) -> Nonce {
    ids::nonce(&["chat", id])
}
