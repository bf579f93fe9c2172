//! Removes the codes for colours and styles: those of IRC, of irssi, and of terminals, which WeeChat can write.

use chat_irc::formatting::after_colours;
use chat_protocol::text::without_sequences;

const COLOUR: char = '\x03';

/// In IRC a colour in hexadecimal digits follows this character, and in irssi's logs one of its own codes.
pub(super) const SPECIAL: char = '\x04';

/// Bold, reset, monospace, reverse, italics, strikethrough and underline.
const STYLES: [char; 7] = ['\x02', '\x0f', '\x11', '\x16', '\x1d', '\x1e', '\x1f'];

pub(super) fn without_formatting(line: &str) -> String {
    // Only irssi puts its codes before the sender.
    let first = line.split_once(SPECIAL).map(|(before, _)| before);
    let is_of_irssi = first.is_some_and(|before| !before.contains(['<', '*', '\t']));
    without_sequences(&without_codes(line, is_of_irssi)).into_owned()
}

pub(super) fn without_codes(line: &str, is_of_irssi: bool) -> String {
    let mut plain = String::with_capacity(line.len());
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match c {
            COLOUR => chars = after_colours(chars.as_str(), 2, 10).chars(),
            SPECIAL if is_of_irssi => chars = after_irssi_code(chars.as_str()).chars(),
            SPECIAL => chars = after_colours(chars.as_str(), 6, 16).chars(),
            c if c.is_ascii_control() && STYLES.contains(&c) => {}
            c => plain.push(c),
        }
    }
    plain
}

/// A style is one letter, a colour two characters, and a colour of 24 bits `#` and four more.
fn after_irssi_code(text: &str) -> &str {
    let length = match text.chars().next() {
        Some('a'..='i') => 1,
        Some('#') => 5,
        Some(_) | None => 2,
    };
    text.char_indices()
        .nth(length)
        .map_or("", |(at, _)| &text[at..])
}
