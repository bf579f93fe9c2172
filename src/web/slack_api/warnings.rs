//! Tells a caller which parts of its post the chat does not support, in Slack's `warning`.

use chat_markup::slack_markup::has_controls;
use serde_json::{Value, json};

use super::arguments::Arguments;
use super::posting::BROADCAST_SUBTYPE;

pub(super) fn add(arguments: &Arguments, answer: &mut Value) {
    let parts = ["blocks", "attachments"].map(|name| arguments.list(name).unwrap_or_default());
    let warnings = [
        (
            parts.iter().flatten().any(has_controls),
            "controls_not_supported",
            "buttons, menus and inputs are shown by their labels only; ask for a reaction or a reply",
        ),
        (
            arguments.text("metadata").is_some(),
            "metadata_not_supported",
            "the metadata was not stored",
        ),
        (
            arguments.flag("reply_broadcast") == Some(true)
                && answer["message"]["subtype"] != BROADCAST_SUBTYPE,
            "reply_broadcast_not_supported",
            "only a reply can also be sent to the room",
        ),
    ];
    let found = warnings.into_iter().filter(|(applies, ..)| *applies);
    let (names, messages): (Vec<_>, Vec<_>) = found
        .map(|(_, name, text)| (name, format!("[WARN] {text}")))
        .unzip();
    if !names.is_empty() {
        answer["warning"] = names.join(",").into();
        answer["response_metadata"]["warnings"] = json!(names);
        answer["response_metadata"]["messages"] = json!(messages);
    }
}
