//! Parses what a user types to search messages. The module does no I/O.

use chat_protocol::limits::{QUERY_CHARS_MAX, QUERY_PREFIX_CHARS_MIN, QUERY_TERMS_MAX};
use chat_protocol::names::RoomRef;
use chat_protocol::time::DAY;
use chat_protocol::{NameKey, Refusal, Ts, Uid, UserName};
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

use super::words::{is_unspaced, words};

/// A parsed search. A message matches if it contains all `terms` (words and phrases), its author is in the list `from`,
/// and its room is in the list `rooms`. An empty list allows any author or any room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Query {
    pub(super) terms: Vec<Term>,
    pub(super) from: Vec<NameKey>,
    /// Further authors, whose names somebody else may have too.
    pub(super) from_imported: Vec<(NameKey, Uid)>,
    /// The rooms as the user typed them. The handler of the search request finds the room for each of these names.
    pub rooms: Vec<RoomRef>,
    /// Only messages before this time match.
    pub before: Option<Ts>,
    /// Only messages after this time match.
    pub(super) after: Option<Ts>,
    /// Only messages with attachments match.
    pub(super) needs_files: bool,
    /// Only messages with a web address match.
    pub(super) needs_links: bool,
    /// A message must match none of these, each of which has one term or filter.
    pub(crate) excluded: Vec<Query>,
    /// The stored names of the rooms whose messages are left out.
    pub(crate) excluded_rooms: Vec<String>,
    /// Words with their minus, in lower case. The index has no punctuation.
    pub(super) literals: Vec<String>,
    /// The authors of `find` as they were typed, until [`Query::resolve_authors`].
    typed_authors: Vec<String>,
    /// The excluded parts as they were typed, without the minus.
    pub(crate) typed_exclusions: Vec<String>,
}

/// The syntax of `find`, which has more filters than `search`, and finds the longer forms of words.
pub(crate) struct WideSyntax<'a> {
    /// Whether a minus excludes the word, phrase or filter behind it.
    pub excludes: bool,
    pub is_full_name: &'a dyn Fn(&str) -> bool,
}

impl Query {
    /// Returns the query for all messages with attachments.
    pub(crate) fn files(before: Option<Ts>) -> Query {
        Query {
            before,
            needs_files: true,
            ..Query::default()
        }
    }

    /// Adds the former name of each author in the `from:` filter, so that the search also finds their older messages.
    /// The callback `former` maps a current name to the former one.
    pub fn add_former_names(&mut self, former: impl Fn(&NameKey) -> Option<NameKey>) {
        self.add_all_former_names(|name| former(name).into_iter().collect());
    }

    /// Adds the imported people whom the authors in the `from:` filter have claimed, each with a name of theirs.
    pub(crate) fn add_imported_authors(
        &mut self,
        claimed: impl Fn(&NameKey) -> Vec<(NameKey, Uid)>,
    ) {
        self.from_imported = self.from.iter().flat_map(claimed).collect();
    }

    /// Does the same as [`Query::add_former_names`] for authors who may have had several names.
    pub(crate) fn add_all_former_names(&mut self, former: impl Fn(&NameKey) -> Vec<NameKey>) {
        let names: Vec<NameKey> = self.from.iter().flat_map(former).collect();
        self.from.extend(names);
    }
}

/// Words that must stand next to each other in a message. If `prefix` is true, the last word also matches longer words
/// that begin with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Term {
    pub(super) words: Vec<String>,
    pub(super) prefix: bool,
}

/// A part of the query, between spaces or quotes.
struct QueryPart {
    /// `from:` or another filter, if the part begins with one.
    filter: Option<Filter>,
    text: String,
    quoted: bool,
    /// The part as it was typed, if a minus excludes it.
    excluded: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Filter {
    From,
    Room,
    Before,
    After,
    Has,
    On,
}

/// The smallest number that `before:` and `after:` read as a Unix time in microseconds. They read a smaller number as a
/// date, such as 20261101. So a time in the first days of 1970 cannot be given in microseconds.
const TS_MIN: i64 = 1_000_000_000_000;

/// The filters that users can type. `in:` means the same as `room:`, because users know `in:` from most other chat
/// programs.
const FILTERS: [(&str, Filter); 5] = [
    ("from:", Filter::From),
    ("room:", Filter::Room),
    ("in:", Filter::Room),
    ("before:", Filter::Before),
    ("after:", Filter::After),
];

/// The request `search` takes these for words.
const WIDE_FILTERS: [(&str, Filter); 2] = [("has:", Filter::Has), ("on:", Filter::On)];

/// From this length on, `find` takes a word for the beginning of longer ones too.
const LONGER_FORMS_CHARS_MIN: usize = 3;

/// Git abbreviates a hash to this many digits.
const HASH_CHARS_MIN: usize = 7;

/// `from:` looks for a full name of up to this many words, unless it is in quotes.
const NAME_WORDS_MAX: usize = 4;

impl Query {
    /// Parses what the user typed.
    ///
    /// # Errors
    /// `bad_frame`, when the query is too long, has nothing to search for, or has an invalid filter.
    pub fn parse(text: &str) -> Result<Query, Refusal> {
        Query::parse_as(text, None)
    }

    pub(crate) fn parse_wide(text: &str, syntax: &WideSyntax<'_>) -> Result<Query, Refusal> {
        Query::parse_as(text, Some(syntax))
    }

    /// Replaces each typed author by the names that the callback returns, which must be one at least.
    pub(crate) fn resolve_authors(
        &mut self,
        mut names: impl FnMut(&str) -> Result<Vec<NameKey>, Refusal>,
    ) -> Result<(), Refusal> {
        for typed in std::mem::take(&mut self.typed_authors) {
            self.from.extend(names(&typed)?);
        }
        Ok(())
    }

    fn parse_as(text: &str, wide: Option<&WideSyntax<'_>>) -> Result<Query, Refusal> {
        if text.chars().count() > QUERY_CHARS_MAX {
            let wrong = format!("a search can have {QUERY_CHARS_MAX} characters at most");
            return Err(Refusal::field("query", wrong));
        }
        let mut query = Query::default();
        let mut parts = 0;
        for piece in split_parts(text, wide) {
            parts += usize::from(match &piece.excluded {
                Some(typed) => query.exclude(&piece, typed, wide)?,
                None => query.add(&piece, wide)?,
            });
            if parts > QUERY_TERMS_MAX {
                let wrong = format!(
                    "a search can have {QUERY_TERMS_MAX} words, phrases and filters at most"
                );
                return Err(Refusal::field("query", wrong));
            }
        }
        if parts == 0 {
            let wrong = "there is nothing to search for: type a word";
            return Err(Refusal::field("query", wrong));
        }
        if parts == query.excluded.len() {
            let wrong = "a minus leaves out what follows it: add a word to search for, or put the minus in quotes";
            return Err(Refusal::field("query", wrong));
        }
        Ok(query)
    }

    /// Returns false if the part adds nothing.
    fn add(&mut self, piece: &QueryPart, wide: Option<&WideSyntax<'_>>) -> Result<bool, Refusal> {
        match piece.filter {
            Some(Filter::From) if wide.is_some() => self
                .typed_authors
                .push(piece.text.trim_start_matches('@').to_owned()),
            Some(filter) => self.add_filter(filter, &piece.text)?,
            None => match parse_term(piece, wide.is_some())? {
                Some(term) if !self.terms.contains(&term) => self.terms.push(term),
                _ => return Ok(false),
            },
        }
        if piece.quoted && piece.filter.is_none() && wide.is_some_and(|syntax| syntax.excludes) {
            let options = piece
                .text
                .split_whitespace()
                .filter(|word| word.starts_with('-'));
            self.literals.extend(options.map(str::to_lowercase));
        }
        Ok(true)
    }

    fn exclude(
        &mut self,
        piece: &QueryPart,
        typed: &str,
        wide: Option<&WideSyntax<'_>>,
    ) -> Result<bool, Refusal> {
        if matches!(
            piece.filter,
            Some(Filter::Before | Filter::After | Filter::On)
        ) {
            return Err(Refusal::field(
                "query",
                "a date cannot be left out: use before: or after: without a minus",
            ));
        }
        let mut excluded = Query::default();
        let is_added = excluded.add(piece, wide)?;
        if is_added {
            self.excluded.push(excluded);
            self.typed_exclusions.push(typed.to_owned());
        }
        Ok(is_added)
    }

    fn add_filter(&mut self, filter: Filter, value: &str) -> Result<(), Refusal> {
        let wrong = |name: &str, what: &str| Err(Refusal::field("query", format!("{name} {what}")));
        match filter {
            Filter::From => {
                let name = value.strip_prefix('@').unwrap_or(value);
                match UserName::parse(name) {
                    Ok(name) => self.from.push(name.key()),
                    Err(refusal) => return wrong("from:", &refusal.message),
                }
            }
            Filter::Room => match RoomRef::parse(value.strip_prefix('#').unwrap_or(value)) {
                Ok(room) => self.rooms.push(room),
                Err(refusal) => return wrong("room:", &refusal.message),
            },
            Filter::Has => match value.to_lowercase().trim_end_matches('s') {
                "link" => self.needs_links = true,
                "file" | "attachment" => self.needs_files = true,
                _ => return wrong("has:", "needs link or file, as in has:link"),
            },
            Filter::On => {
                let Some(begin) = parse_time(value, true).filter(|_| value.parse::<Date>().is_ok())
                else {
                    return wrong("on:", "needs a date such as 2026-11-01");
                };
                let end = begin + DAY;
                self.after = self.after.max(Some(begin.just_before()));
                self.before = Some(self.before.map_or(end, |known| known.min(end)));
            }
            Filter::Before | Filter::After => {
                let before = filter == Filter::Before;
                let Some(moment) = parse_time(value, before) else {
                    let name = if before { "before:" } else { "after:" };
                    return wrong(name, "needs a date such as 2026-11-01");
                };
                if before {
                    self.before = Some(self.before.map_or(moment, |known| known.min(moment)));
                } else {
                    self.after = Some(self.after.map_or(moment, |known| known.max(moment)));
                }
            }
        }
        Ok(())
    }

    /// Returns whether a message contains all words and phrases of the query. `text` is the message, split into words.
    pub(super) fn matches(&self, text: &[String]) -> bool {
        self.terms.iter().all(|term| term.is_in(text))
    }
}

impl Term {
    fn is_in(&self, text: &[String]) -> bool {
        let length = self.words.len();
        let last = length - 1;
        text.windows(length).any(|found| {
            found[..last] == self.words[..last]
                && if self.prefix {
                    found[last].starts_with(&self.words[last])
                } else {
                    found[last] == self.words[last]
                }
        })
    }
}

/// Splits the query at spaces outside quotes. An unclosed quote extends to the end of the query.
fn split_parts(text: &str, wide: Option<&WideSyntax<'_>>) -> Vec<QueryPart> {
    let mut pieces = Vec::new();
    // Curly quotes count as straight ones, because some keyboards insert them automatically.
    let text = text.replace(['“', '”', '„'], "\"");
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        // Two minus signs begin an option, such as `--force`.
        let excluded = rest
            .strip_prefix('-')
            .filter(|term| wide.is_some_and(|syntax| syntax.excludes) && !term.starts_with('-'));
        rest = excluded.unwrap_or(rest);
        let mut filters = FILTERS
            .iter()
            .chain(WIDE_FILTERS.iter().filter(|_| wide.is_some()));
        let named = filters.find_map(|(name, filter)| {
            let head = rest.get(..name.len())?;
            head.eq_ignore_ascii_case(name)
                .then_some((name.len(), *filter))
        });
        let (skipped, filter) = named.map_or((0, None), |(length, filter)| (length, Some(filter)));
        rest = &rest[skipped..];
        let quoted = rest.starts_with('"');
        let (piece, after) = if quoted {
            rest[1..].split_once('"').unwrap_or((&rest[1..], ""))
        } else if filter == Some(Filter::From)
            && let Some(end) = wide.and_then(|syntax| end_of_full_name(rest, syntax))
        {
            rest.split_at(end)
        } else {
            let ends = |c: char| c.is_whitespace() || (c == '"' && filter.is_none());
            rest.split_at(rest.find(ends).unwrap_or(rest.len()))
        };
        pieces.push(QueryPart {
            filter,
            text: piece.to_owned(),
            quoted,
            excluded: excluded.map(|term| term[..term.len() - after.len()].to_owned()),
        });
        rest = after.trim_start();
    }
    pieces
}

/// Finds the longest full name of several words at the start of the text.
fn end_of_full_name(text: &str, syntax: &WideSyntax<'_>) -> Option<usize> {
    let ends = text
        .match_indices(' ')
        .map(|(at, _)| at)
        .chain([text.len()]);
    ends.take(NAME_WORDS_MAX)
        .skip(1)
        .filter(|end| (syntax.is_full_name)(text[..*end].trim_start_matches('@')))
        .last()
}

/// A word that ends in a digit stays exact, so that `db1` does not find `db12`, unless it may be a short hash. Many Korean
/// nouns have two syllables, and take their particles without a space.
fn has_longer_forms(word: &str) -> bool {
    let length = word.chars().count();
    (length >= LONGER_FORMS_CHARS_MIN && !word.ends_with(char::is_numeric))
        || (length >= HASH_CHARS_MIN && word.chars().all(|c| c.is_ascii_hexdigit()))
        || (length >= QUERY_PREFIX_CHARS_MIN && word.ends_with(|c| matches!(c, '가'..='힣')))
}

/// Parses a part of the query that is a word or a phrase; `None` if it contains no words.
fn parse_term(piece: &QueryPart, is_wide: bool) -> Result<Option<Term>, Refusal> {
    let words = words(&piece.text);
    let Some(last) = words.last() else {
        return Ok(None);
    };
    let is_word = last.chars().next().is_some_and(char::is_alphanumeric);
    let prefix = !piece.quoted
        && (piece.text.ends_with('*') || (is_wide && has_longer_forms(last)))
        && is_word;
    // In writing systems without spaces, such as Chinese, each character is indexed as a word, so `*` has no effect.
    let alone = last.chars().all(is_unspaced);
    if prefix && !alone && last.chars().count() < QUERY_PREFIX_CHARS_MIN {
        let wrong = format!(
            "\"{last}*\" matches too many words: type {QUERY_PREFIX_CHARS_MIN} letters or more"
        );
        return Err(Refusal::field("query", wrong));
    }
    Ok(Some(Term {
        prefix: prefix && !alone,
        words,
    }))
}

/// Parses the value of `before:` or `after:`: a day, a time, or a number of microseconds. Returns `None` for any other
/// text. The returned limit is exclusive.
fn parse_time(text: &str, before: bool) -> Option<Ts> {
    if let Ok(number) = text.parse::<i64>()
        && number >= TS_MIN
    {
        return Some(Ts(number));
    }
    let at = match (text.parse::<jiff::Timestamp>(), text.parse::<Date>()) {
        (Ok(at), _) => at,
        (Err(_), Ok(day)) if !text.contains(':') => {
            day.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp()
        }
        (Err(_), _) => {
            let at: DateTime = text.parse().ok()?;
            at.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp()
        }
    };
    let at = Ts(at.as_microsecond());
    // `after:` includes the given time (for a day, its midnight), so the exclusive limit is one microsecond earlier.
    Some(if before { at } else { at.just_before() })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn terms(text: &str) -> String {
        let query = Query::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        let shown = query.terms.iter().map(|term| {
            format!(
                "{}{}",
                term.words.join("+"),
                if term.prefix { "*" } else { "" }
            )
        });
        shown.collect::<Vec<_>>().join(" ")
    }

    fn error_message(text: &str) -> String {
        Query::parse(text).unwrap_err().message
    }

    #[test]
    fn a_search_query_is_split_into_words_phrases_and_prefixes() {
        for (text, wanted) in [
            ("deploy failed", "deploy failed"),
            ("deploy deploy", "deploy"),
            ("dep*", "dep*"),
            ("\"load balancer\" x", "load+balancer x"),
            ("\"load balancer", "load+balancer"),
            ("“load balancer” „new line“", "load+balancer new+line"),
            ("say\"load balancer\"now", "say load+balancer now"),
            ("n1.example.com", "n1+example+com"),
            ("n1.exam*", "n1+exam*"),
            ("\"dep*\"", "dep"),
            ("AND OR NOT (", "and or not"),
            ("-x NEAR(a b)", "x near+a b"),
            ("x:y ^a {b} : c", "x+y a b c"),
            ("負荷", "負+荷"),
            ("負*", "負"),
            ("👍 👍🏿", "👍"),
            ("hello !!! \"\" \"--\"", "hello"),
            ("a\0b", "a+b"),
        ] {
            assert_eq!(terms(text), wanted, "{text}");
        }
    }

    #[test]
    fn search_filters_limit_the_writer_the_room_and_the_time() {
        let query = Query::parse("x FROM:@Alice from:bob room:#ops in:@bob").unwrap();
        let names = ["alice", "bob"].map(|name| UserName::parse(name).unwrap().key());
        assert_eq!(query.from, names);
        assert_eq!(query.rooms.len(), 2);
        let day = 1_793_491_200_000_000;
        for (text, before, after) in [
            ("before:2026-11-01", Some(day), None),
            ("after:2026-11-01", None, Some(day - 1)),
            ("before:2026-11-01T00:00", Some(day), None),
            ("before:2026-11-01T01:00+01:00", Some(day), None),
            ("before:20261101", Some(day), None),
            (
                "before:1793491200000007 before:\"1793491200000005\"",
                Some(day + 5),
                None,
            ),
            (
                "after:1793491200000007 after:1793491200000005",
                None,
                Some(day + 7),
            ),
        ] {
            let query = Query::parse(text).unwrap();
            assert_eq!(
                (query.before, query.after),
                (before.map(Ts), after.map(Ts)),
                "{text}"
            );
        }
    }

    #[test]
    fn an_invalid_search_query_is_refused_with_the_wrong_part() {
        for (text, named) in [
            ("", "nothing"),
            (" \t\n", "nothing"),
            ("!!! \"", "nothing"),
            ("***", "nothing"),
            ("a*", "\"a*\""),
            ("from:", "from:"),
            ("from:a/b", "from:"),
            ("room:@", "room:"),
            ("before:soon", "before:"),
            ("before:2026", "before:"),
            ("after:202611", "after:"),
            ("after:-1", "after:"),
            ("after:2026-13-01", "after:"),
            ("after:99999999999999999999", "after:"),
        ] {
            let message = error_message(text);
            assert!(
                message.contains(named) && message.contains("query"),
                "{text}: {message}"
            );
        }
    }

    #[test]
    fn a_query_has_1000_characters_and_32_parts_at_most() {
        assert!(Query::parse(&"é".repeat(1000)).is_ok());
        assert!(error_message(&"é".repeat(1001)).contains("1000"));
        let parts = |n: usize| (0..n).map(|n| format!("w{n}* ")).collect::<String>();
        assert!(Query::parse(&parts(32)).is_ok());
        assert!(error_message(&parts(33)).contains("32"));
    }

    #[test]
    fn a_text_matches_a_query_only_if_it_contains_all_terms() {
        let text = words("The load balancer of n1 was deployed 負荷テスト");
        for (query, met) in [
            ("balancer load", true),
            ("\"load balancer\"", true),
            ("\"balancer load\"", false),
            ("depl* n1", true),
            ("deploy", false),
            ("荷テ", true),
            ("荷ト", false),
        ] {
            assert_eq!(Query::parse(query).unwrap().matches(&text), met, "{query}");
        }
    }

    proptest! {
        #[test]
        fn any_typed_search_query_is_parsed_or_refused_without_a_panic(text in "\\PC{0,60}|.{0,60}|[\"*:() \0a-cA-Z負👍]{0,60}") {
            if let Ok(query) = Query::parse(&text) {
                prop_assert!(query.terms.iter().all(|term| !term.words.is_empty()));
            }
        }
    }
}
