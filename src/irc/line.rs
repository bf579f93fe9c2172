//! The grammar of IRC lines: `[@tags] [:source] COMMAND params [:text]`.
//!
//! This file uses only the standard library, so that a fuzzer can include it by its path.

/// Maximum bytes of a line to a client, without its tags and with its line end. Every client accepts this length.
pub const SENT_BYTES_MAX: usize = 512;

/// Maximum bytes of a client's tags, as IRCv3 defines it.
pub const TAGS_BYTES_MAX: usize = 4094;

/// Maximum bytes of a client's line without its tags. IRC allows 512, but a script may send a whole message of the chat
/// in one line.
pub const RECEIVED_BYTES_MAX: usize = 16 * 1024 + SENT_BYTES_MAX;

/// Maximum parameters of a line. The last one takes the rest of the line.
const PARAMS_MAX: usize = 15;

/// Maximum bytes of a parameter other than the last in a line to a client. The longest name or id of the chat fits.
const PARAM_BYTES_MAX: usize = 240;

const ELLIPSIS: &str = "…";

/// Cuts the bytes from a client into lines. It holds no memory between lines.
#[derive(Debug, Default)]
pub struct Splitter {
    bytes: Vec<u8>,
    /// The number of bytes at the front that are handled.
    taken: usize,
    /// Whether the bytes up to the next line end belong to a line that was reported as too long.
    is_skipping: bool,
}

/// A line from a client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Command {
    pub tags: Vec<(String, String)>,
    /// The command in capital letters.
    pub name: String,
    pub params: Vec<String>,
    /// Why the command must be refused. The other fields then only serve to word the refusal.
    pub fault: Option<Fault>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    TooLong,
    NotUtf8,
}

/// Builds a line to a client. Whatever the arguments contain, the result is one line of at most [`SENT_BYTES_MAX`] bytes
/// after its tags, and each argument stays one parameter.
#[derive(Clone, Debug)]
pub struct Line {
    tags: String,
    body: String,
}

impl Splitter {
    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.drain(..self.taken);
        self.taken = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// Returns the number of bytes that wait.
    pub fn waiting(&self) -> usize {
        self.bytes.len() - self.taken
    }

    /// Returns the next complete line. CR and LF each end a line, and blank lines are skipped.
    pub fn next_command(&mut self) -> Option<Command> {
        loop {
            let rest = &self.bytes[self.taken..];
            let end = rest.iter().position(|byte| matches!(byte, b'\r' | b'\n'));
            let is_overlong = rest.len() > TAGS_BYTES_MAX + 2 + RECEIVED_BYTES_MAX;
            if end.is_none() && !is_overlong && (!self.is_skipping || rest.is_empty()) {
                return None;
            }
            let line = &rest[..end.unwrap_or(rest.len())];
            let command = (!self.is_skipping).then(|| Command::parse(line));
            self.is_skipping = end.is_none();
            self.taken += end.map_or(rest.len(), |end| end + 1);
            if self.waiting() == 0 {
                self.bytes = Vec::new();
                self.taken = 0;
            }
            if let Some(Some(command)) = command {
                return Some(command);
            }
        }
    }
}

impl Command {
    /// Parses a line without its line end. Returns `None` if it has no command.
    pub fn parse(bytes: &[u8]) -> Option<Command> {
        let line = String::from_utf8_lossy(bytes);
        let (tags, body) = match line.strip_prefix('@') {
            Some(tagged) => tagged.split_once(' ').unwrap_or((tagged, "")),
            None => ("", &*line),
        };
        let fault = if tags.len() > TAGS_BYTES_MAX || body.len() > RECEIVED_BYTES_MAX {
            Some(Fault::TooLong)
        } else {
            str::from_utf8(bytes).err().map(|_| Fault::NotUtf8)
        };
        let (mut name, mut rest) = next_word(body.trim_start_matches(' '));
        if name.starts_with(':') {
            (name, rest) = next_word(rest);
        }
        if name.is_empty() && fault.is_none() {
            return None;
        }
        let mut params = Vec::new();
        while !rest.is_empty() {
            if rest.starts_with(':') || params.len() == PARAMS_MAX - 1 {
                params.push(rest.strip_prefix(':').unwrap_or(rest).to_owned());
                break;
            }
            let (param, after) = next_word(rest);
            params.push(param.to_owned());
            rest = after;
        }
        let tags = if tags.len() > TAGS_BYTES_MAX {
            ""
        } else {
            tags
        };
        let tags = tags.split(';').filter(|tag| !tag.is_empty());
        Some(Command {
            tags: tags.map(parse_tag).collect(),
            name: name.to_ascii_uppercase(),
            params,
            fault,
        })
    }

    /// Returns a tag's value, which is empty if the tag has none. Of a repeated tag, the last counts.
    pub fn tag(&self, key: &str) -> Option<&str> {
        let found = self.tags.iter().rfind(|(name, _)| name == key);
        found.map(|(_, value)| value.as_str())
    }

    /// Returns a parameter, or an empty text if the line has too few.
    pub fn param(&self, index: usize) -> &str {
        self.params.get(index).map_or("", String::as_str)
    }
}

fn next_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(' ').unwrap_or((text, ""));
    (word, rest.trim_start_matches(' '))
}

fn parse_tag(tag: &str) -> (String, String) {
    let (key, escaped) = tag.split_once('=').unwrap_or((tag, ""));
    let mut value = String::with_capacity(escaped.len());
    let mut chars = escaped.chars();
    while let Some(c) = chars.next() {
        value.extend(match c {
            '\\' => chars.next().map(|c| match c {
                ':' => ';',
                's' => ' ',
                'r' => '\r',
                'n' => '\n',
                other => other,
            }),
            other => Some(other),
        });
    }
    (key.to_owned(), value)
}

/// Returns `key=value` as it stands among a line's tags, or the key alone for an empty value.
pub fn format_tag(key: &str, value: &str) -> String {
    let mut tag = key.to_owned();
    if !value.is_empty() {
        tag.push('=');
    }
    for c in value.chars() {
        match c {
            ';' => tag.push_str("\\:"),
            ' ' => tag.push_str("\\s"),
            '\\' => tag.push_str("\\\\"),
            '\r' => tag.push_str("\\r"),
            '\n' => tag.push_str("\\n"),
            c if c.is_control() => {}
            c => tag.push(c),
        }
    }
    tag
}

/// Returns a finished line with a further tag, from [`format_tag`], before its others.
pub fn with_tag(line: &str, tag: &str) -> String {
    match line.strip_prefix('@') {
        Some(tagged) => format!("@{tag};{tagged}"),
        None => format!("@{tag} {line}"),
    }
}

impl Line {
    /// Begins a line. An empty `source` is left out.
    pub fn new(source: &str, command: &'static str) -> Line {
        let mut body = String::new();
        if !source.is_empty() {
            body.push(':');
            push_word(&mut body, source);
            body.push(' ');
        }
        body.push_str(command);
        let tags = String::new();
        Line { tags, body }
    }

    #[must_use]
    pub fn tag(mut self, key: &'static str, value: &str) -> Line {
        self.tags.push(if self.tags.is_empty() { '@' } else { ';' });
        self.tags.push_str(&format_tag(key, value));
        self
    }

    /// Adds a parameter. One that IRC cannot express there becomes `*`.
    #[must_use]
    pub fn param(mut self, param: &str) -> Line {
        self.body.push(' ');
        push_word(&mut self.body, param);
        self
    }

    #[must_use]
    pub fn params(self, params: &[&str]) -> Line {
        params.iter().fold(self, |line, param| line.param(param))
    }

    /// Returns how many bytes of text fit into the line.
    pub fn text_bytes_max(&self) -> usize {
        SENT_BYTES_MAX.saturating_sub(self.body.len() + " :\r\n".len())
    }

    /// Ends the line with a text. If that is longer than [`Line::text_bytes_max`], it ends with an ellipsis.
    pub fn text(mut self, text: &str) -> String {
        self.body.push_str(" :");
        self.body.extend(printable(text));
        self.end()
    }

    /// Ends the line with the text as a CTCP `ACTION`, which takes [`ACTION_BYTES`] more.
    pub fn action(mut self, text: &str) -> String {
        self.body.push_str(" :\u{1}ACTION ");
        self.body.extend(printable(text));
        self.body.push('\u{1}');
        self.end()
    }

    /// Returns the line with its line end.
    pub fn end(self) -> String {
        let Line { tags, mut body } = self;
        let max = SENT_BYTES_MAX - "\r\n".len();
        if body.len() > max {
            body.truncate(body.floor_char_boundary(max - ELLIPSIS.len()));
            body.push_str(ELLIPSIS);
        }
        let gap = if tags.is_empty() { "" } else { " " };
        [&tags, gap, &body, "\r\n"].concat()
    }
}

/// The bytes that mark a text as an `ACTION`.
pub const ACTION_BYTES: usize = "\u{1}ACTION \u{1}".len();

fn printable(text: &str) -> impl Iterator<Item = char> {
    text.chars().filter(|c| *c == '\t' || !c.is_control())
}

fn push_word(line: &mut String, word: &str) {
    let is_word = !word.is_empty()
        && word.len() <= PARAM_BYTES_MAX
        && !word.starts_with(':')
        && !word.contains(|c: char| c == ' ' || c.is_control());
    line.push_str(if is_word { word } else { "*" });
}

/// Splits a text into pieces of at most `bytes_max` bytes, after a space where there is one. Joined again, the pieces are
/// the text. An empty text is one empty piece.
pub fn split_text(mut text: &str, bytes_max: usize) -> Vec<&str> {
    let bytes_max = bytes_max.max(char::MAX.len_utf8());
    let mut pieces = Vec::new();
    while text.len() > bytes_max {
        let fitting = &text[..text.floor_char_boundary(bytes_max)];
        let space = fitting.rfind(' ');
        let space = space.filter(|at| !fitting[..*at].trim().is_empty());
        let (piece, rest) = text.split_at(space.map_or(fitting.len(), |at| at + 1));
        pieces.push(piece);
        text = rest;
    }
    pieces.push(text);
    pieces
}
