//! Reads the JSON objects of a file one by one, whether they stand in a list, each on its line, or indented.

use std::io::{BufRead, Read};

use chat_common::json_text;
use serde::Deserialize;
use serde_json::error::Category;
use serde_json::value::RawValue;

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

impl JsonFormat {
    pub(crate) fn parse<'a, T: Deserialize<'a>>(self, json: &'a str) -> Result<T, String> {
        serde_json::from_str(json).map_err(|error| self.damage(&error))
    }

    /// Reads one object, and no byte behind it.
    fn read_object(self, reader: impl Read) -> Result<Box<RawValue>, String> {
        let mut limited = reader.take(self.object_bytes_max as u64);
        let mut parser = serde_json::Deserializer::from_reader(&mut limited);
        let object = Box::<RawValue>::deserialize(&mut parser);
        object.map_err(|error| match error.classify() {
            _ if limited.limit() == 0 => {
                let limit = self.object_bytes_max / MIB;
                format!("is too long, with more than {limit} MiB in one entry: remove it")
            }
            Category::Io => unreadable(error.into()),
            Category::Eof => CUT_OFF.to_owned(),
            _ if error.to_string().starts_with("invalid unicode") => {
                "is not in UTF-8: save it as UTF-8, or export it again".to_owned()
            }
            Category::Syntax | Category::Data => self.damage(&error),
        })
    }

    /// The parser sees a single object, so its position would mislead.
    fn damage(self, error: &serde_json::Error) -> String {
        let detail = error.to_string();
        let detail = detail
            .rsplit_once(" at line ")
            .map_or(&*detail, |parts| parts.0);
        format!("is damaged, or not from {} ({detail})", self.name)
    }
}

impl TextFile<'_> {
    /// Calls `handle` with the text of each object, and with the number of the line on which it begins.
    pub(crate) fn for_each_object(
        mut self,
        format: JsonFormat,
        mut handle: impl FnMut(&str, usize) -> Result<(), String>,
    ) -> Result<(), ReadError> {
        let mut line = 1;
        let mut is_in_list = false;
        let mut is_empty = true;
        let mut read_all = || {
            while let Some(&byte) = self.reader.fill_buf().map_err(unreadable)?.first() {
                match byte {
                    b'{' => {
                        let object = format.read_object(&mut self.reader)?;
                        handle(&json_text::repair(object.get().as_bytes()), line)?;
                        line += object.get().matches(char::from(self.line_end)).count();
                        is_empty = false;
                        continue;
                    }
                    b'[' if !is_in_list => is_in_list = true,
                    b']' if is_in_list => {
                        is_in_list = false;
                        is_empty = false;
                    }
                    b',' | END_OF_FILE => {}
                    _ if byte == self.line_end => line += 1,
                    _ if byte.is_ascii_whitespace() || BYTE_ORDER_MARK.contains(&byte) => {}
                    _ => return Err(format!("is damaged, or not from {}", format.name)),
                }
                self.reader.consume(1);
            }
            if is_in_list {
                Err(CUT_OFF.to_owned())
            } else if is_empty {
                Err("is empty: export it again".to_owned())
            } else {
                Ok(())
            }
        };
        let result = read_all();
        result.map_err(|problem| ReadError::in_line(&self.path, line, problem))
    }
}
