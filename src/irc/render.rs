//! Turns a message of the chat into IRC lines.

use std::borrow::Cow;

use chat_protocol::files::{FileLink, FileMessage};
use chat_protocol::server::Message;
use chat_protocol::text::clean_to_edit;
use chat_protocol::{MessageId, Ts};

use super::capabilities::{Capabilities, Capability};
use super::line::{ACTION_BYTES, Line, split_text};
use super::names::{format_id, format_time, mask};

pub const MULTILINE_BATCH: &str = "draft/multiline";
pub const CONCAT_TAG: &str = "draft/multiline-concat";

/// Maximum bytes of a message that stand before a reply to it: enough to recognize it, and half a row of a terminal.
const QUOTE_BYTES_MAX: usize = 40;

/// Maximum bytes of a text that are read for its quote, which every message gets. The link to a file fits.
const QUOTED_SOURCE_BYTES_MAX: usize = 2048;

/// How a message was sent from IRC. Its nonce records this, because the chat has only one kind of message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Plain,
    Action,
    Notice,
}

/// The capabilities that decide how a message looks.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    pub tags: bool,
    pub time: bool,
    pub multiline: bool,
}

/// A message or an edit, ready for a client.
#[derive(Debug)]
pub struct Post<'a> {
    pub source: String,
    pub target: &'a str,
    pub kind: Kind,
    pub text: String,
    pub id: Option<&'a MessageId>,
    pub ts: Ts,
    pub reply_to: Option<&'a MessageId>,
}

impl Kind {
    pub fn of(id: &MessageId) -> Kind {
        let nonce = id.as_str().split_once('.').map_or("", |(_, nonce)| nonce);
        let mut marked = [Kind::Action, Kind::Notice].into_iter();
        let found = marked.find(|kind| nonce.starts_with(kind.nonce_prefix()));
        found.unwrap_or(Kind::Plain)
    }

    /// Returns whether some IRC client has sent the message.
    pub fn is_of_irc(id: &MessageId) -> bool {
        id.nonce().as_str().starts_with(Kind::Plain.nonce_prefix())
    }

    pub fn nonce_prefix(self) -> &'static str {
        match self {
            Kind::Plain => "irc-",
            Kind::Action => "irc-a-",
            Kind::Notice => "irc-n-",
        }
    }

    pub fn command(self) -> &'static str {
        match self {
            Kind::Plain | Kind::Action => "PRIVMSG",
            Kind::Notice => "NOTICE",
        }
    }
}

impl Style {
    pub const COUNT: usize = 8;

    pub fn of(enabled: Capabilities) -> Style {
        Style {
            tags: enabled.has(Capability::MessageTags),
            time: enabled.has(Capability::ServerTime),
            multiline: enabled.has(Capability::Multiline) && enabled.has(Capability::Batch),
        }
    }

    /// Returns a number below [`Style::COUNT`] that differs for each style.
    pub fn index(self) -> usize {
        usize::from(self.tags) | usize::from(self.time) << 1 | usize::from(self.multiline) << 2
    }

    /// Adds the time to a line, if the client wants it.
    pub fn timed(self, line: Line, ts: Ts) -> Line {
        if self.time {
            line.tag("time", &format_time(ts))
        } else {
            line
        }
    }
}

impl<'a> Post<'a> {
    pub fn of(message: &'a Message, target: &'a str, public_url: Option<&str>) -> Post<'a> {
        let text = message.text.as_deref().unwrap_or_default();
        let (kind, text) = match (Kind::of(&message.id), without_action_marks(text)) {
            (Kind::Action, Some(action)) => (Kind::Action, action),
            (Kind::Action, None) => (Kind::Plain, text),
            (kind, _) => (kind, text),
        };
        Post {
            source: mask(&message.from, &message.uid),
            target,
            kind,
            text: readable(&message.id, text, public_url),
            id: Some(&message.id),
            ts: message.ts,
            reply_to: message.reply_to.as_ref(),
        }
    }

    /// Begins the text with `name: `, unless it addresses that person already.
    pub fn address(&mut self, name: &str) {
        let text = self.text.strip_prefix('@').unwrap_or(&self.text);
        let is_addressed = text
            .split_at_checked(name.len())
            .is_some_and(|(start, rest)| {
                start.eq_ignore_ascii_case(name) && rest.starts_with([':', ',', ' '])
            });
        if !is_addressed {
            self.text.insert_str(0, &format!("{name}: "));
        }
    }

    /// Returns the lines, each with its line end.
    pub fn lines(&self, style: Style) -> String {
        let bare = Line::new(&self.source, self.kind.command()).param(self.target);
        let is_action = self.kind == Kind::Action;
        let marks = if is_action { ACTION_BYTES } else { 0 };
        let bytes_max = bare.text_bytes_max().saturating_sub(marks);
        // Each piece comes with its number in its line.
        let split = |line| split_text(line, bytes_max).into_iter().enumerate();
        let pieces: Vec<(usize, &str)> = self.text.split('\n').flat_map(split).collect();
        if style.multiline && !is_action && pieces.len() > 1 {
            return self.batch(&bare, &pieces, style);
        }
        let mut lines = String::new();
        for (_, piece) in pieces.iter().filter(|(_, piece)| !piece.is_empty()) {
            let line = if lines.is_empty() {
                self.tagged(bare.clone(), style)
            } else {
                style.timed(bare.clone(), self.ts)
            };
            lines.push_str(&if is_action {
                line.action(piece)
            } else {
                line.text(piece)
            });
        }
        lines
    }

    fn batch(&self, bare: &Line, pieces: &[(usize, &str)], style: Style) -> String {
        let batch = format!("m{}", self.ts.0);
        let edge = Line::new(&self.source, "BATCH");
        let start = self.tagged(edge.clone(), style);
        let start = start.params(&[&format!("+{batch}"), MULTILINE_BATCH, self.target]);
        let mut lines = start.end();
        for (number, piece) in pieces {
            let line = bare.clone().tag("batch", &batch);
            lines.push_str(&match number {
                0 => line.text(piece),
                _ => line.tag(CONCAT_TAG, "").text(piece),
            });
        }
        lines + &edge.param(&format!("-{batch}")).end()
    }

    fn tagged(&self, line: Line, style: Style) -> Line {
        let mut line = style.timed(line, self.ts);
        if style.tags
            && let Some(id) = self.id
        {
            line = line.tag("msgid", &format_id(id));
        }
        match self.reply_to {
            Some(id) if style.tags => replying(line, id),
            _ => line,
        }
    }
}

/// Returns the beginning of a text as one line. A second line would look like a notice of the server itself.
pub fn excerpt(text: &str, bytes_max: usize) -> String {
    let mut line = String::new();
    for word in text.split_whitespace() {
        line.extend((!line.is_empty()).then_some(' '));
        line.push_str(word);
        if line.len() > bytes_max {
            line.truncate(line.floor_char_boundary(bytes_max));
            return format!("{}…", line.trim_end());
        }
    }
    line
}

/// Returns the words by which a reply names a message.
pub fn quote(id: &MessageId, text: &str) -> String {
    let start = &text[..text.floor_char_boundary(QUOTED_SOURCE_BYTES_MAX)];
    excerpt(&readable(id, start, None), QUOTE_BYTES_MAX)
}

/// Adds the reply tag under both of its names, since clients know either.
pub fn replying(line: Line, id: &MessageId) -> Line {
    let id = format_id(id);
    line.tag("+reply", &id).tag("+draft/reply", &id)
}

/// Returns a message's text without control characters, and its files as their names and links. `public_url` is the
/// present public address; a link may begin with a former one.
pub fn readable(id: &MessageId, text: &str, public_url: Option<&str>) -> String {
    let text = clean_to_edit(text);
    let message = FileMessage::parse(id.as_str()).filter(|_| text.contains("]("));
    let Some(message) = message else { return text };
    let text = public_url
        .map(|public_url| message.with_address(&text, public_url))
        .unwrap_or(text);
    let plain = |line| match file_line(&message, line) {
        Some(file) => Cow::Owned(file),
        None => Cow::Borrowed(line),
    };
    Vec::from_iter(text.split('\n').map(plain)).join("\n")
}

fn file_line(message: &FileMessage, line: &str) -> Option<String> {
    let link = line.strip_prefix('[')?.strip_suffix(')')?;
    let (label, address) = link.rsplit_once("](")?;
    // Only the label of a long name has escapes.
    let file = FileLink::of_line(line).filter(|_| label.contains('\\'));
    let label = file.as_ref().map_or(label, |(file, _)| file.name.as_str());
    let is_file = !address.contains(' ') && !message.attachments(address).is_empty();
    is_file.then(|| format!("{label} {address}"))
}

/// Reverses [`act`](chat_protocol::text::act).
fn without_action_marks(text: &str) -> Option<&str> {
    let within = |mark| text.strip_prefix(mark)?.strip_suffix(mark);
    within('*').or_else(|| within('_'))
}
