//! Reads what Slack writes in angle brackets: links, users, channels, groups and dates. Many tools do not escape `<`
//! and `>`, so anything else in angle brackets is ordinary text.

use std::collections::HashMap;

use super::Names;

/// Stands for a reference in [`Source::chars`]. It ends an address, and is no part of a word.
const PLACEHOLDER: char = '<';

/// The only entities in Slack's texts.
const ENTITIES: [(&str, char); 3] = [("&lt;", '<'), ("&gt;", '>'), ("&amp;", '&')];

pub(super) enum Reference {
    /// The label is empty if there is none.
    Link { address: String, label: String },
    /// A mention or a date, as it is shown.
    Text(String),
}

/// A text with its entities decoded, and with one character in the place of each reference.
#[derive(Default)]
pub(super) struct Source {
    pub(super) chars: Vec<char>,
    pub(super) references: HashMap<usize, Reference>,
}

impl Source {
    pub(super) fn read(text: &str, names: &dyn Names) -> Source {
        let mut source = Source::default();
        for line in text.split_inclusive('\n') {
            for piece in line.split_inclusive('>') {
                let Some((before, reference)) = ending_reference(piece, names) else {
                    source.chars.extend(decoded(piece).chars());
                    continue;
                };
                source.chars.extend(decoded(before).chars());
                source.references.insert(source.chars.len(), reference);
                source.chars.push(PLACEHOLDER);
            }
        }
        source
    }

    /// Returns a part as code shows it. Slack turns addresses into references in code too.
    pub(super) fn verbatim(&self, range: std::ops::Range<usize>) -> String {
        let mut text = String::new();
        for at in range {
            match self.references.get(&at) {
                None => text.push(self.chars[at]),
                Some(Reference::Text(shown)) => text.push_str(shown),
                Some(Reference::Link { address, label }) if label.is_empty() => {
                    text.push_str(address)
                }
                Some(Reference::Link { address, label }) if address.ends_with(label) => {
                    text.push_str(label)
                }
                Some(Reference::Link { address, label }) => {
                    text.push_str(&format!("{label} ({address})"))
                }
            }
        }
        text
    }
}

/// If `piece` ends with a reference, returns the text before it and the reference. `piece` has no other `>`.
pub(super) fn ending_reference<'a>(
    piece: &'a str,
    names: &dyn Names,
) -> Option<(&'a str, Reference)> {
    let piece = piece.strip_suffix('>')?;
    // From the right, so that a stray `<` before a link does not swallow it.
    piece.rmatch_indices('<').find_map(|(at, _)| {
        let inside = &piece[at + 1..];
        let (target, rest) = inside.split_at(inside.find(['|', '<']).unwrap_or(inside.len()));
        let label = match rest {
            "" => None,
            rest => Some(rest.strip_prefix('|')?),
        };
        Some((&piece[..at], reference(target, label, names)?))
    })
}

fn reference(target: &str, label: Option<&str>, names: &dyn Names) -> Option<Reference> {
    let shown = || decoded(label.unwrap_or_default().trim());
    let mention = |sign: char, id: &str, name: Option<String>| {
        let name = name.or_else(|| Some(shown()).filter(|label| !label.is_empty()));
        let name = name.as_deref().unwrap_or(id).trim_start_matches(sign);
        Reference::Text(format!("{sign}{name}"))
    };
    let is_id =
        |id: &&str| !id.is_empty() && id.chars().all(|c| c.is_alphanumeric() || "._-".contains(c));
    let id_after = |prefix: &str| target.trim_end().strip_prefix(prefix).filter(is_id);
    if let Some(id) = id_after("@") {
        Some(mention('@', id, names.user(id)))
    } else if let Some(id) = id_after("#") {
        Some(mention('#', id, names.channel(id)))
    } else if let Some(id) = id_after("!subteam^") {
        Some(mention('@', id, names.group(id)))
    } else if let Some(all @ ("here" | "channel" | "everyone" | "group")) = id_after("!") {
        Some(mention('@', all, None))
    } else if let Some(date) = target.strip_prefix("!date^") {
        let seconds = date.split('^').next()?.parse().ok();
        let fallback = Some(shown()).filter(|label| !label.is_empty());
        fallback.or_else(|| utc_time(seconds?)).map(Reference::Text)
    } else {
        is_address(target, label.is_some()).then(|| Reference::Link {
            address: decoded(target.trim_end()),
            label: shown(),
        })
    }
}

fn is_address(target: &str, has_label: bool) -> bool {
    let Some((scheme, rest)) = target.split_once(':') else {
        return false;
    };
    let is_scheme = !scheme.is_empty() && scheme.chars().all(|c| c.is_ascii_alphanumeric());
    is_scheme
        && (rest.starts_with("//") || matches!(scheme, "mailto" | "tel"))
        && (has_label || !rest.contains(char::is_whitespace))
}

pub(super) fn utc_time(seconds: i64) -> Option<String> {
    let time = jiff::Timestamp::from_second(seconds).ok()?;
    Some(time.strftime("%Y-%m-%d %H:%M UTC").to_string())
}

pub(super) fn decoded(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let mut entities = ENTITIES.iter();
        let found = entities.find_map(|(entity, c)| Some((*c, piece.strip_prefix(&entity[1..])?)));
        let (c, rest) = found.unwrap_or(('&', piece));
        result.push(c);
        result.push_str(rest);
    }
    result
}
