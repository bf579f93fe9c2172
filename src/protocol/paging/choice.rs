//! Chooses the page that the words after `/ack` or `/resolve` mean. The web app has the same rule:
//! `tests/cases/page-words.json`.

use std::fmt;

use crate::requests::UrgentMessage;
use crate::time_units::HOUR_US;
use crate::{MessageId, message_link};

/// A refusal lists this many pages, and counts the others.
const LISTED_MAX: usize = 10;

/// Words such as "on" and "it" begin too many others, so ASCII words of up to this length have to match whole.
const SHORT_WORD_CHARS_MAX: usize = 2;

/// The reason why the words change nothing, and the pages among which the user can choose.
#[derive(Debug)]
pub struct NoChoice<'a> {
    reason: Reason<'a>,
    listed: Vec<&'a UrgentMessage>,
}

#[derive(Debug)]
enum Reason<'a> {
    Several,
    Ended(&'a UrgentMessage),
    NoneFits,
}

/// Like [`find_page`], but words that fit no page are a remark, as in `/ack on it`, if only one page is the user's.
///
/// # Errors
/// If the words mean no single page.
pub fn choose_page<'a>(
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, NoChoice<'a>> {
    find_page(words, own, known).or_else(|refusal| match (&refusal.reason, own) {
        (Reason::NoneFits, [only]) if id_in(words).is_none() && !has_deleted_rival(only, known) => {
            Ok(*only)
        }
        _ => Err(refusal),
    })
}

/// A deleted page has lost its words, so any words may mean it.
fn has_deleted_rival(page: &UrgentMessage, known: &[UrgentMessage]) -> bool {
    known
        .iter()
        .any(|other| other.text.is_empty() && other.since.0 > page.since.0 - HOUR_US)
}

/// Returns the waiting page that has all the words, or that they name by its id or link. `own` has the pages that the
/// command takes without words, which go before the other `known` ones.
///
/// # Errors
/// If the words fit several pages, only one that has ended, or none.
pub fn find_page<'a>(
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, NoChoice<'a>> {
    let id = id_in(words);
    let words = split_words(words);
    let refuse = |reason, listed| Err(NoChoice { reason, listed });
    // An alert's whole name goes first, or nobody could choose `DiskFull` beside `DiskFullSoon`.
    for needs_name in [true, false] {
        let fits = |page: &&UrgentMessage| {
            id.as_ref() == Some(&page.id)
                || (has_words(page, &words) && (!needs_name || is_named(page, &words)))
        };
        let (waiting, ended): (Vec<_>, Vec<_>) = known
            .iter()
            .filter(fits)
            .partition(|page| page.state.waits());
        let own_waiting = Vec::from_iter(own.iter().copied().filter(fits));
        let fitting = if own_waiting.is_empty() {
            waiting
        } else {
            own_waiting
        };
        match (fitting.as_slice(), ended.last()) {
            ([page], _) => return Ok(page),
            ([], Some(page)) => return refuse(Reason::Ended(page), own.to_vec()),
            ([], None) => {}
            _ => return refuse(Reason::Several, fitting),
        }
    }
    refuse(Reason::NoneFits, own.to_vec())
}

fn id_in(words: &str) -> Option<MessageId> {
    // A sentence with a full stop can have the form of an id.
    let bare = MessageId::parse(words.trim()).ok();
    let bare = bare.filter(|id| !id.nonce().as_str().contains([' ', '.']));
    message_link::message_of(words).or(bare)
}

/// Drops the punctuation around each word, such as quotes or the `#` of a room.
fn split_words(text: &str) -> Vec<Vec<char>> {
    text.split_whitespace()
        .map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()))
        .filter(|word| !word.is_empty())
        .map(|word| word.chars().collect())
        .collect()
}

fn is_named(page: &UrgentMessage, words: &[Vec<char>]) -> bool {
    let name = split_words(page.name())
        .into_iter()
        .next()
        .unwrap_or_default();
    words.iter().any(|word| is_same(word, &name))
}

fn has_words(page: &UrgentMessage, words: &[Vec<char>]) -> bool {
    let text = Vec::from_iter(format!("{} {} {}", page.text, page.from, page.room).chars());
    !words.is_empty()
        && words
            .iter()
            .all(|word| (0..text.len()).any(|at| stands_at(&text, at, word)))
}

/// A word may be the beginning of a longer one, or of one of its parts: `cert` and `expiry` both fit `CertExpiry`. But
/// `db1` does not fit `db10`.
fn stands_at(text: &[char], at: usize, word: &[char]) -> bool {
    let end = at + word.len();
    if !text.get(at..end).is_some_and(|found| is_same(found, word)) {
        return false;
    }
    let next = text.get(end).copied().unwrap_or(' ');
    let begins_word = at == 0 || !text[at - 1].is_alphanumeric();
    if word.len() <= SHORT_WORD_CHARS_MAX && word.iter().all(char::is_ascii) {
        return begins_word && !next.is_alphanumeric();
    }
    let begins_part = !text[at].is_lowercase() && !text[at].is_ascii_digit();
    let splits_number = text[end - 1].is_ascii_digit() && next.is_ascii_digit();
    (begins_word || begins_part) && !splits_number
}

fn is_same(one: &[char], other: &[char]) -> bool {
    let ignoring_case = |(one, other): (&char, &char)| one.to_lowercase().eq(other.to_lowercase());
    one.len() == other.len() && one.iter().zip(other).all(ignoring_case)
}

impl NoChoice<'_> {
    /// Returns the sentence that says why nothing has changed.
    pub fn summary(&self) -> String {
        let why = match self.reason {
            Reason::Several => format!("these words fit {} pages", self.listed.len()),
            Reason::Ended(page) => match &page.acknowledged_by {
                Some(person) => format!(
                    "{} has already acknowledged this page: {}",
                    person.name,
                    page.name()
                ),
                None => format!("this page has already ended: {}", page.name()),
            },
            Reason::NoneFits => "no page has these words".to_owned(),
        };
        format!("nothing changed, because {why}")
    }

    /// Returns a line for each page that waits. Pages that look alike have their ids, by which the user can name them.
    pub fn lines(&self) -> Vec<String> {
        let line =
            |page: &UrgentMessage| format!("{} ({} in {})", page.name(), page.from, page.room);
        let mut lines = Vec::new();
        for page in self.listed.iter().take(LISTED_MAX) {
            let own = line(page);
            let alike = self.listed.iter().filter(|other| line(other) == own);
            lines.push(if alike.count() > 1 {
                format!("waiting: {own}, id {}", page.id)
            } else {
                format!("waiting: {own}")
            });
        }
        if self.listed.len() > LISTED_MAX {
            lines.push(format!("and {} more", self.listed.len() - LISTED_MAX));
        }
        lines
    }
}

/// Writes the summary and the lines below it. The text is not sanitized.
impl fmt::Display for NoChoice<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.summary())?;
        self.lines()
            .iter()
            .try_for_each(|line| write!(f, "\n{line}"))
    }
}

#[cfg(test)]
pub(super) mod tests {
    use serde_json::{Value, json};

    use super::*;

    pub(in crate::paging) fn page(nonce: &str, text: &str, state: &str) -> UrgentMessage {
        let fields = json!({
            "room": "alerts", "id": format!("k7q2m4zt5a3c.{nonce}"), "from": "prometheus", "text": text,
            "people": [], "since": 1, "state": state, "round": 0,
        });
        serde_json::from_value(fields).unwrap()
    }

    #[test]
    fn words_choose_the_same_page_as_in_the_web_app() {
        let file: Value =
            serde_json::from_str(include_str!("../../../tests/cases/page-words.json")).unwrap();
        for case in file["cases"].as_array().unwrap() {
            let mut known = Vec::new();
            for (group, state) in [("own", "open"), ("others", "open"), ("ended", "resolved")] {
                let texts = case[group].as_array().into_iter().flatten();
                for (number, text) in texts.enumerate() {
                    known.push(page(
                        &format!("{group}{number}"),
                        text.as_str().unwrap(),
                        state,
                    ));
                }
            }
            let own = Vec::from_iter(known.iter().take(case["own"].as_array().unwrap().len()));
            let outcome = match choose_page(case["typed"].as_str().unwrap(), &own, &known) {
                Ok(page) => json!({"takes": page.text}),
                Err(refusal) => json!({"refuses": match refusal.reason {
                    Reason::Several => "several",
                    Reason::Ended(_) => "ended",
                    Reason::NoneFits => "none",
                }}),
            };
            assert_eq!(outcome, case["outcome"], "{case}");
        }
    }

    #[test]
    fn a_refusal_lists_ten_pages_and_tells_equal_ones_apart_by_their_ids() {
        let mut known = vec![page("a", "DiskFull", "open"), page("b", "DiskFull", "open")];
        known.extend(
            (3..=11).map(|host| page(&host.to_string(), &format!("DiskFull db{host}"), "open")),
        );
        let own = Vec::from_iter(&known);
        let refusal = choose_page("diskfull", &own, &known).unwrap_err();
        let lines = refusal.lines();
        assert_eq!(
            refusal.summary(),
            "nothing changed, because these words fit 11 pages"
        );
        assert_eq!(
            lines[1],
            "waiting: DiskFull (prometheus in alerts), id k7q2m4zt5a3c.b"
        );
        assert_eq!(lines[2], "waiting: DiskFull db3 (prometheus in alerts)");
        assert_eq!(lines[LISTED_MAX..], ["and 1 more"]);
    }
}
