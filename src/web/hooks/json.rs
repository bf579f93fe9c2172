//! Parses JSON within limits. A tree of values can take a hundred times the length of its text, so the parser skips
//! what exceeds the limits, and counts it.
//!
//! All formats read their JSON from here, so this is where its [`secrets`] are hidden.

use std::collections::HashMap;
use std::fmt;

use chat_common::json_text;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use super::secrets;

/// Maximum number of elements of an array below the first level, such as the files of a commit.
const INNER_ELEMENTS_MAX: usize = 1_000;

/// Maximum length of a key, and of a string after the limit for text is reached.
const SHORT_STRING_BYTES: usize = 200;

/// Maximum length of a body whose raw control characters are escaped. Escaping makes a body up to six times as long.
const REPAIRED_BYTES_MAX: usize = 1024 * 1024;

#[derive(Clone, Copy)]
pub(super) struct Limits {
    /// Arrays end after this many values. Objects end after twice as many, so that keys behind a long array are read.
    pub(super) values: usize,
    /// The total length of the strings.
    pub(super) text_bytes: usize,
}

pub(super) struct Parsed {
    /// The body without its passwords and keys.
    pub(super) json: Value,
    /// The body as it came. It identifies alerts, and no message may show it.
    pub(super) original: Value,
    pub(super) used: Usage,
}

#[derive(Default)]
pub(super) struct Usage {
    values: usize,
    text_bytes: usize,
    pub(super) is_cut: bool,
    /// For each key of the outermost object, the number of skipped elements of its array.
    skipped: HashMap<String, usize>,
}

impl Usage {
    pub(super) fn skipped(&self, key: &str) -> usize {
        self.skipped.get(key).copied().unwrap_or(0)
    }

    pub(super) fn exceeds(&self, limits: Limits) -> bool {
        self.values >= limits.values || self.text_bytes >= limits.text_bytes
    }
}

/// Parses JSON. A string may contain half an emoji, and a raw line feed or tab, as in the bodies that shell scripts put
/// together.
pub(super) fn parse(text: &str, limits: Limits) -> Result<Parsed, serde_json::Error> {
    parse_strictly(text, limits).or_else(|_| {
        let mut repaired = json_text::repair(text.as_bytes());
        if repaired.len() <= REPAIRED_BYTES_MAX {
            repaired = with_escaped_controls(&repaired);
        }
        parse_strictly(&repaired, limits)
    })
}

fn parse_strictly(text: &str, limits: Limits) -> Result<Parsed, serde_json::Error> {
    let mut used = Usage::default();
    let mut input = serde_json::Deserializer::from_str(text);
    let original = Reader {
        limits,
        used: &mut used,
        place: Place::Root,
    }
    .deserialize(&mut input)?;
    input.end()?;
    Ok(Parsed {
        json: secrets::hide_in_json(&original),
        original,
        used,
    })
}

fn with_escaped_controls(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    let mut is_in_string = false;
    let mut is_escaped = false;
    for c in text.chars() {
        match c {
            ..' ' if is_in_string => result.push_str(&format!("\\u{:04x}", u32::from(c))),
            _ => result.push(c),
        }
        is_in_string ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
    }
    result
}

#[derive(Clone, Copy)]
enum Place<'a> {
    Root,
    /// The value of this key of the outermost object.
    Field(&'a str),
    Inner,
}

struct Reader<'a> {
    limits: Limits,
    used: &'a mut Usage,
    place: Place<'a>,
}

impl Reader<'_> {
    fn at<'b>(&'b mut self, place: Place<'b>) -> Reader<'b> {
        Reader {
            limits: self.limits,
            used: self.used,
            place,
        }
    }
}

impl<'de> DeserializeSeed<'de> for Reader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<Value, D::Error> {
        self.used.values += 1;
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader<'_> {
    type Value = Value;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("any JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, text: &str) -> Result<Value, E> {
        let left = self.limits.text_bytes.saturating_sub(self.used.text_bytes);
        let kept = &text[..text.floor_char_boundary(left.max(SHORT_STRING_BYTES))];
        self.used.text_bytes += kept.len();
        self.used.is_cut |= kept.len() < text.len();
        Ok(kept.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut input: A) -> Result<Value, A::Error> {
        let mut elements = Vec::new();
        let is_inner = matches!(self.place, Place::Inner);
        // An array keeps its first element in any case, so that the element around it stays whole.
        while elements.is_empty()
            || !(self.used.exceeds(self.limits)
                || (is_inner && elements.len() >= INNER_ELEMENTS_MAX))
        {
            match input.next_element_seed(self.at(Place::Inner))? {
                Some(element) => elements.push(element),
                None => return Ok(elements.into()),
            }
        }
        let mut skipped = 0;
        while input.next_element::<IgnoredAny>()?.is_some() {
            skipped += 1;
        }
        self.used.is_cut |= skipped > 0;
        if let Place::Field(key) = self.place {
            self.used.skipped.insert(key.to_owned(), skipped);
        }
        Ok(elements.into())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut input: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(key) = input.next_key::<String>()? {
            if self.used.values >= 2 * self.limits.values || key.len() > SHORT_STRING_BYTES {
                input.next_value::<IgnoredAny>()?;
                self.used.is_cut = true;
                continue;
            }
            let place = match self.place {
                Place::Root => Place::Field(&key),
                Place::Field(_) | Place::Inner => Place::Inner,
            };
            let value = input.next_value_seed(self.at(place))?;
            fields.insert(key, value);
        }
        Ok(fields.into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_long_array_is_counted_and_the_keys_behind_it_are_read() {
        let limits = Limits {
            values: 5,
            text_bytes: 1000,
        };
        let parsed = parse(
            r#"{"list": [1, 2, 3, 4, [5], {"a": 6}], "name": "x"}"#,
            limits,
        )
        .unwrap();
        assert_eq!(parsed.json, json!({"list": [1, 2, 3], "name": "x"}));
        assert_eq!((parsed.used.skipped("list"), parsed.used.is_cut), (3, true));
    }

    #[test]
    fn a_long_string_is_cut_between_characters() {
        let limits = Limits {
            values: 5,
            text_bytes: 301,
        };
        let parsed = parse(&json!("é".repeat(500)).to_string(), limits).unwrap();
        assert_eq!(
            (parsed.json, parsed.used.is_cut),
            (json!("é".repeat(150)), true)
        );
    }
}
