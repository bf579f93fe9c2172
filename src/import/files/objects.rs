//! Reads the JSON objects of a file one by one, whether they stand in a list, each on its line, or indented.

use std::io::BufRead;

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::text::{BYTE_ORDER_MARK, END_OF_FILE, TextFile};
use super::{MIB, ReadError, unreadable};

const CUT_OFF: &str = "is truncated: export it again";

#[derive(Clone, Copy)]
pub(crate) struct JsonFormat {
    /// Names the format in errors.
    pub name: &'static str,
    /// Maximum bytes of one object, which is in memory as a whole.
    pub object_bytes_max: usize,
}

/// Finds where objects begin and end. It leaves their syntax to the parser.
#[derive(Default)]
struct Scanner {
    /// The brackets that are open within the object; 0 between objects.
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
    is_in_list: bool,
    has_begun: bool,
    /// The line ends so far, and those before the object.
    lines: usize,
    lines_before_object: usize,
}

enum Scanned {
    /// The object ends before this index.
    End(usize),
    More,
    /// The bytes before this index are the beginning of no valid object.
    Damaged(usize),
}

impl JsonFormat {
    pub(crate) fn parse<'a, T: Deserialize<'a>>(self, json: &'a str) -> Result<T, String> {
        serde_json::from_str(json).map_err(|error| self.damage(&error))
    }

    /// The parser sees a single object, so its position would mislead.
    fn damage(self, error: &serde_json::Error) -> String {
        let detail = error.to_string();
        let detail = detail
            .rsplit_once(" at line ")
            .map_or(&*detail, |parts| parts.0);
        format!("is damaged, or not from {} ({detail})", self.name)
    }

    /// Explains why an object does not end. `otherwise` is the reason if all is well so far.
    fn unfinished(self, beginning: &[u8], otherwise: String) -> String {
        match serde_json::from_slice::<IgnoredAny>(beginning) {
            Err(error) if !error.is_eof() => self.damage(&error),
            Ok(_) | Err(_) => otherwise,
        }
    }
}

impl TextFile<'_> {
    /// Calls `handle` with the text of each object, and with the number of the line on which it begins.
    pub(crate) fn for_each_object(
        mut self,
        format: JsonFormat,
        mut handle: impl FnMut(&str, usize) -> Result<(), String>,
    ) -> Result<(), ReadError> {
        let mut scanner = Scanner::default();
        let mut object = Vec::new();
        let mut read_all = || loop {
            let bytes = self.reader.fill_buf().map_err(unreadable)?;
            if bytes.is_empty() {
                return scanner.check_end(&object, format);
            }
            let start = scanner.skip_to_object(bytes, self.line_end);
            let scanned = scanner.scan(bytes, start, self.line_end);
            let end = match scanned {
                Scanned::End(end) | Scanned::Damaged(end) => end,
                Scanned::More => bytes.len(),
            };
            append(&mut object, &bytes[start..end], format)?;
            self.reader.consume(end);
            match scanned {
                Scanned::More => {}
                Scanned::Damaged(_) => {
                    let no_object = format!("is damaged, or not from {}", format.name);
                    return Err(format.unfinished(&object, no_object));
                }
                Scanned::End(_) => {
                    replace_lone_surrogates(&mut object);
                    let json = str::from_utf8(&object)
                        .map_err(|_| "is not in UTF-8: save it as UTF-8, or export it again")?;
                    handle(json, scanner.lines_before_object + 1)?;
                    object.clear();
                }
            }
        };
        let result: Result<(), String> = read_all();
        let line = scanner.lines_before_object + 1;
        result.map_err(|problem| ReadError::in_line(&self.path, line, problem))
    }
}

impl Scanner {
    /// Returns the index of the first byte that does not stand between objects.
    fn skip_to_object(&mut self, bytes: &[u8], line_end: u8) -> usize {
        if self.depth > 0 {
            return 0;
        }
        let is_content = |byte: &u8| {
            self.lines += usize::from(*byte == line_end);
            match *byte {
                b'[' if !self.is_in_list => {
                    self.is_in_list = true;
                    self.has_begun = true;
                }
                b']' if self.is_in_list => self.is_in_list = false,
                b',' | END_OF_FILE => {}
                byte => return !byte.is_ascii_whitespace() && !BYTE_ORDER_MARK.contains(&byte),
            }
            false
        };
        let start = bytes.iter().position(is_content);
        self.lines_before_object = self.lines;
        start.unwrap_or(bytes.len())
    }

    fn scan(&mut self, bytes: &[u8], mut at: usize, line_end: u8) -> Scanned {
        if self.depth == 0 && bytes.get(at).is_some_and(|first| *first != b'{') {
            return Scanned::Damaged(at + 1);
        }
        while at < bytes.len() {
            let byte = bytes[at];
            at += 1;
            match (self.is_in_string, byte) {
                (true, b'\n') => return Scanned::Damaged(at),
                (true, _) if self.is_escaped => self.is_escaped = false,
                (true, b'\\') => self.is_escaped = true,
                (_, b'"') => self.is_in_string = !self.is_in_string,
                (false, b'{' | b'[') => self.depth += 1,
                (false, b'}' | b']') if self.depth == 1 => {
                    self.depth = 0;
                    self.has_begun = true;
                    return Scanned::End(at);
                }
                (false, b'}' | b']') => self.depth -= 1,
                (false, _) if byte == line_end => self.lines += 1,
                _ => {}
            }
        }
        Scanned::More
    }

    fn check_end(&self, object: &[u8], format: JsonFormat) -> Result<(), String> {
        if self.depth > 0 || self.is_in_list {
            return Err(format.unfinished(object, CUT_OFF.to_owned()));
        }
        if self.has_begun {
            Ok(())
        } else {
            Err("is empty: export it again".to_owned())
        }
    }
}

fn append(object: &mut Vec<u8>, bytes: &[u8], format: JsonFormat) -> Result<(), String> {
    if object.len() + bytes.len() > format.object_bytes_max {
        let limit = format.object_bytes_max / MIB;
        let too_long = format!("is too long, with more than {limit} MiB in one entry: remove it");
        return Err(format.unfinished(object, too_long));
    }
    object
        .try_reserve(bytes.len())
        .map_err(|_| "is too long for the memory that this program may use")?;
    object.extend_from_slice(bytes);
    Ok(())
}

/// A program that cuts a text in the middle of an emoji leaves half of it, such as `\ud83d`, which the parser refuses.
fn replace_lone_surrogates(json: &mut [u8]) {
    let unit_at = |json: &[u8], at: usize| {
        let digits = json.get(at..at + 6)?.strip_prefix(b"\\u")?;
        u16::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()
    };
    let mut at = if json.contains(&b'\\') { 0 } else { json.len() };
    while at < json.len() {
        if json[at] != b'\\' {
            at += 1;
            continue;
        }
        match (unit_at(json, at), unit_at(json, at + 6)) {
            (Some(0xd800..0xdc00), Some(0xdc00..0xe000)) => at += 12,
            (Some(0xd800..0xe000), _) => json[at..at + 6].copy_from_slice(b"\\ufffd"),
            _ => at += 2,
        }
    }
}
