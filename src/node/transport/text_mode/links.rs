//! Writes Markdown's links in a form that people read, and that terminals recognize.

use chat_markup::link_addresses;

/// Turns each `[label](address)` into `label <address>`, and keeps the rest of the text.
pub(super) fn spell_out(text: &str) -> String {
    let mut text = text.to_owned();
    for address in link_addresses(&text) {
        let target = format!("]({address})");
        let mut pieces = text.split(&target);
        let mut spelled = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            if let Some(opening) = opening_bracket(&spelled) {
                spelled.remove(opening);
                spelled += &format!(" <{address}>");
            } else {
                spelled += &target;
            }
            spelled += piece;
        }
        text = spelled;
    }
    text
}

/// Returns the position of the `[` that a `]` after this text closes.
fn opening_bracket(text: &str) -> Option<usize> {
    let mut depth = 1;
    text.bytes().rposition(|byte| {
        depth += i32::from(byte == b']') - i32::from(byte == b'[');
        depth == 0
    })
}
