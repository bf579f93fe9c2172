//! Formats messages as text lines for people, or as JSON lines for programs. Neither form lets control characters in a
//! message reach the terminal.

use std::fmt::Write;

use chat_protocol::server::Message;
use chat_protocol::text::{clean, clean_to_edit};
use chat_protocol::{ServerFrame, Ts, outgoing_text};
use jiff::ZonedDateTime;
use jiff::civil::Date;

/// The indent of all lines of a message after its first. Without the indent, a line of a message could look like
/// another message.
const INDENT: &str = "      ";

/// Formats successive messages for people.
#[derive(Debug, Default)]
pub(crate) struct Transcript {
    /// Whether each line has the date.
    dated: bool,
    /// The date of the previous message.
    last_day: Option<Date>,
}

impl Transcript {
    /// Creates a transcript. `dated` puts the date on every line, for files that are read later.
    pub(crate) fn new(dated: bool) -> Transcript {
        Transcript {
            dated,
            last_day: None,
        }
    }

    /// Returns a line such as `12:04 alice: hello`. The date comes before the time if the message is not from today, or
    /// not from the same day as the previous message.
    pub(crate) fn format_message(&mut self, message: &Message, now: &ZonedDateTime) -> String {
        let time = self.format_time(message.ts, now);
        let indented = |text: &str| clean_to_edit(text).replace('\n', &format!("\n{INDENT}"));
        let text = match message.text.as_deref() {
            // A code block starts on a new line, so that its first line stays aligned with the others.
            Some(text) => match outgoing_text::code(text) {
                Some(code) => format!("\n{INDENT}{}", indented(code)),
                None => format!(" {}", indented(text)),
            },
            None => " (deleted)".to_owned(),
        };
        let edited = message.edited.map_or("", |_| " (edited)");
        let late = if message.late { " (came late)" } else { "" };
        let from = clean(&message.from, false);
        format!("{time} {from}:{text}{edited}{late}\n")
    }

    /// Returns one line in the form of a message.
    pub(crate) fn format_line(
        &mut self,
        ts: Ts,
        from: &str,
        text: &str,
        now: &ZonedDateTime,
    ) -> String {
        let time = self.format_time(ts, now);
        format!("{time} {}: {}\n", clean(from, false), clean(text, false))
    }

    fn format_time(&mut self, ts: Ts, now: &ZonedDateTime) -> String {
        let Some(moment) = ts.in_zone(now.time_zone()) else {
            return "--:--".to_owned();
        };
        let day = moment.date();
        let before = self.last_day.replace(day).unwrap_or(day);
        let is_known = !self.dated && day == now.date() && day == before;
        let format = if is_known { "%H:%M" } else { "%Y-%m-%d %H:%M" };
        moment.strftime(format).to_string()
    }
}

/// Returns the message on one line, in the JSON form of the protocol.
pub(crate) fn json_line(message: &Message) -> String {
    escape_json(&serde_json::to_string(message).unwrap_or_default()) + "\n"
}

/// Returns the frame as a line of JSON that a terminal can show safely.
pub(crate) fn frame_line(frame: &ServerFrame) -> String {
    escape_json(String::from_utf8_lossy(&frame.encode()).trim_end()) + "\n"
}

/// Escapes the characters in a JSON text that a terminal would interpret instead of displaying them.
pub(crate) fn escape_json(json: &str) -> String {
    let mut line = String::with_capacity(json.len() + 1);
    for c in json.chars() {
        // JSON allows these characters in a string, but a terminal may act on them.
        if c.is_control() || clean(c.encode_utf8(&mut [0; 4]), true).is_empty() {
            let mut units = [0; 2];
            for unit in c.encode_utf16(&mut units) {
                let _ = write!(line, "\\u{unit:04x}");
            }
        } else {
            line.push(c);
        }
    }
    line
}

#[cfg(test)]
mod tests {
    use chat_protocol::time::HOUR;

    use super::*;

    fn message(text: &str) -> Message {
        serde_json::from_value(
            serde_json::json!({"room": "lobby", "id": "aaaa.n", "from": "alice",
            "uid": "aaaa", "ts": 1_763_813_040_000_000i64, "origin": "n1-a", "seq": 1, "text": text,
            "nonce": "n"}),
        )
        .unwrap()
    }

    fn at(text: &str) -> ZonedDateTime {
        text.parse().unwrap()
    }

    fn line(text: &str, now: &str) -> String {
        Transcript::default().format_message(&message(text), &at(now))
    }

    #[test]
    fn messages_from_earlier_days_are_printed_with_the_date() {
        let today = "2025-11-22T23:00[UTC]";
        assert_eq!(line("hello", today), "12:04 alice: hello\n");
        let later = "2025-11-23T00:00[UTC]";
        assert_eq!(line("hello", later), "2025-11-22 12:04 alice: hello\n");
        let mut file = Transcript::new(true);
        let dated = file.format_message(&message("hello"), &at(today));
        assert_eq!(dated, "2025-11-22 12:04 alice: hello\n");
    }

    #[test]
    fn the_first_message_of_a_new_day_is_printed_with_the_date() {
        let mut transcript = Transcript::default();
        let mut said = |hours: u32, now: &str| {
            let mut message = message("hello");
            message.ts += hours * HOUR;
            transcript.format_message(&message, &at(now))
        };
        assert_eq!(said(0, "2025-11-22T12:04[UTC]"), "12:04 alice: hello\n");
        assert_eq!(
            said(12, "2025-11-23T00:04[UTC]"),
            "2025-11-23 00:04 alice: hello\n"
        );
        assert_eq!(said(13, "2025-11-23T01:04[UTC]"), "01:04 alice: hello\n");
    }

    #[test]
    fn a_code_block_is_printed_with_its_columns_aligned() {
        let shown = line("```\nSize  Used\n 12G     0\n```", "2025-11-22T23:00[UTC]");
        assert_eq!(shown, "12:04 alice:\n      Size  Used\n       12G     0\n");
    }

    #[test]
    fn a_late_message_is_printed_with_a_note() {
        let mut late = message("hello");
        late.late = true;
        let shown = Transcript::default().format_message(&late, &at("2025-11-22T23:00[UTC]"));
        assert_eq!(shown, "12:04 alice: hello (came late)\n");
    }

    #[test]
    fn message_text_cannot_control_the_terminal_or_imitate_another_message() {
        let hostile = "a\u{1b}[2J\n12:05 bob: I agree\u{202e}";
        let shown = line(hostile, "2025-11-22T23:00[UTC]");
        assert_eq!(shown, "12:04 alice: a\n      12:05 bob: I agree\n");
    }

    #[test]
    fn the_json_line_escapes_control_characters_and_preserves_the_text() {
        let hostile = message("a\u{1b}\u{9b}\n\u{202e}\u{e0001}é😀");
        let line = json_line(&hostile);
        let (body, end) = line.split_at(line.len() - 1);
        assert_eq!(end, "\n");
        assert!(
            !body
                .chars()
                .any(|c| c.is_control() || c == '\u{202e}' || c == '\u{e0001}')
        );
        assert_eq!(serde_json::from_str::<Message>(body).unwrap(), hostile);
    }
}
