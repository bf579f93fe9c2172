//! Chooses the page that the words after `/ack` or `/resolve` mean, and lists pages for `/pages`. The web app has the same
//! rule: `tests/cases/page-words.json`.

use std::fmt;

use crate::requests::{Urgency, UrgentMessage};
use crate::time::HOUR;
use crate::{MessageId, Uid, message_link};

/// A refusal lists this many pages, and counts the others.
const LISTED_MAX: usize = 10;

/// `/pages` lists this many pages, and counts the others.
const OVERVIEW_MAX: usize = 30;

/// Words such as "on" and "it" begin too many others, so ASCII words of up to this length have to match whole.
const SHORT_WORD_CHARS_MAX: usize = 2;

/// A remark has none of these words.
const TIME_WORDS: [&str; 9] = [
    "snooze", "until", "till", "later", "hour", "hours", "minute", "minutes", "min",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PageCommand {
    Acknowledge,
    /// A snooze or a handover, which an acknowledged page can have too.
    Defer,
    Resolve,
}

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
    /// The command has no words, and the user has no page or several.
    NoWords,
}

impl PageCommand {
    fn applies_to(self, page: &UrgentMessage) -> bool {
        match self {
            PageCommand::Acknowledge => page.state.waits() || page.rings_at.is_some(),
            PageCommand::Defer | PageCommand::Resolve => page.state != Urgency::Resolved,
        }
    }
}

/// Returns the unresolved pages that the user has sent or acknowledged.
pub fn own_unresolved(
    known: &[UrgentMessage],
    is_me: impl Fn(&Uid) -> bool,
) -> Vec<&UrgentMessage> {
    let is_own = |page: &&UrgentMessage| {
        let is_taken = page.acknowledged_by.iter().any(|person| is_me(&person.uid));
        page.state != Urgency::Resolved && (is_taken || is_me(&page.id.uid()))
    };
    known.iter().filter(is_own).collect()
}

/// Returns the unresolved pages that the user has acknowledged or snoozed. A snooze or a handover means one of these if
/// no page waits for the user.
pub fn taken_by(known: &[UrgentMessage], is_me: impl Fn(&Uid) -> bool) -> Vec<&UrgentMessage> {
    let is_taken = |page: &&UrgentMessage| {
        let mut taker = page.acknowledged_by.iter();
        page.state == Urgency::Acknowledged && taker.any(|person| is_me(&person.uid))
    };
    known.iter().filter(is_taken).collect()
}

/// Returns the lines of `/pages`: the unresolved pages that have the words, first those that wait, and each the oldest first.
///
/// # Errors
/// If no such page has the words.
pub fn list_pages(words: &str, known: &[UrgentMessage]) -> Result<String, &'static str> {
    let words = split_words(words);
    let mut pages = Vec::from_iter(known.iter().filter(|page| {
        page.state != Urgency::Resolved
            && (words.is_empty() || has_words(&format!("{} {}", line(page), page.text), &words))
    }));
    if pages.is_empty() {
        return if words.is_empty() {
            Ok("no page is open or acknowledged".to_owned())
        } else {
            Err("no open or acknowledged page has these words")
        };
    }
    pages.sort_by_key(|page| (!page.state.waits(), page.since));
    let mut lines = Vec::from_iter(pages.iter().take(OVERVIEW_MAX).map(|page| line(page)));
    if pages.len() > OVERVIEW_MAX {
        let more = pages.len() - OVERVIEW_MAX;
        lines.push(format!(
            "and {more} more: add words to narrow the list, such as a host or \"acknowledged\""
        ));
    }
    Ok(lines.join("\n"))
}

fn line(page: &UrgentMessage) -> String {
    let state = if page.state.waits() {
        "waiting".to_owned()
    } else {
        page.state_text()
    };
    format!("{state}: {} ({} in {})", page.name(), page.from, page.room)
}

/// Like [`find_page`], but words that fit no page are a remark, as in `/ack on it`, if only one page is the user's.
///
/// # Errors
/// If the words mean no single page.
pub fn choose_page<'a>(
    command: PageCommand,
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, NoChoice<'a>> {
    find_page(command, words, own, known).or_else(|refusal| match (&refusal.reason, own) {
        // A snooze or a handover would open a page again that the user has dealt with.
        (Reason::NoneFits, [only]) if command == PageCommand::Defer && !only.state.waits() => {
            Err(refusal)
        }
        (Reason::NoneFits, [only]) if is_remark(words) && !has_deleted_rival(only, known) => {
            Ok(*only)
        }
        _ => Err(refusal),
    })
}

/// Words such as `1h30` or `for an hour` are rather meant as a snooze, and an acknowledged page would never ring again.
fn is_remark(words: &str) -> bool {
    let may_be_time = |word: &Vec<char>| {
        let lower = String::from_iter(word).to_lowercase();
        word[0].is_ascii_digit() || TIME_WORDS.contains(&lower.as_str())
    };
    id_in(words).is_none() && !split_words(words).iter().any(may_be_time)
}

/// A deleted page has lost its words, so any words may mean it.
fn has_deleted_rival(page: &UrgentMessage, known: &[UrgentMessage]) -> bool {
    known
        .iter()
        .any(|other| other.text.is_empty() && other.since > page.since - HOUR)
}

/// Returns the page to which the command applies, and that has all the words, or that they name by its id or link. The
/// user's `own` pages go before the other `known` ones. Without words, it is the newest own page that waits, or the only one.
///
/// # Errors
/// If the words fit several pages, only one that has ended, or none.
pub fn find_page<'a>(
    command: PageCommand,
    words: &str,
    own: &[&'a UrgentMessage],
    known: &'a [UrgentMessage],
) -> Result<&'a UrgentMessage, NoChoice<'a>> {
    let refuse = |reason, listed| Err(NoChoice { reason, listed });
    if words.trim().is_empty() {
        let waiting = own.iter().copied().filter(|page| page.state.waits());
        return match (waiting.max_by_key(|page| page.since), own) {
            (Some(page), _) | (None, &[page]) => Ok(page),
            (None, _) => refuse(Reason::NoWords, own.to_vec()),
        };
    }
    let id = id_in(words);
    let words = split_words(words);
    // An alert's whole name goes first, or nobody could choose `DiskFull` beside `DiskFullSoon`.
    for needs_name in [true, false] {
        let fits = |page: &&UrgentMessage| {
            let text = format!("{} {} {} {}", page.name(), page.text, page.from, page.room);
            id.as_ref() == Some(&page.id)
                || ((!needs_name || is_named(page, &words)) && has_words(&text, &words))
        };
        let (others, ended): (Vec<_>, Vec<_>) = known
            .iter()
            .filter(fits)
            .partition(|page| command.applies_to(page));
        let own_fitting = Vec::from_iter(own.iter().copied().filter(fits));
        let fitting = if own_fitting.is_empty() {
            others
        } else {
            own_fitting
        };
        match (fitting.as_slice(), ended.last()) {
            ([page], _) => return Ok(page),
            ([], Some(page)) => return refuse(Reason::Ended(page), own.to_vec()),
            ([], None) => {}
            _ => {
                let labelled = only_one_labelled(&fitting, &words);
                return labelled.map_or_else(|| refuse(Reason::Several, fitting), Ok);
            }
        }
    }
    refuse(Reason::NoneFits, own.to_vec())
}

/// The page about db2 also lists db1 if both are in one group. The word `db1` then means the page whose headline has that label.
fn only_one_labelled<'a>(
    fitting: &[&'a UrgentMessage],
    words: &[Vec<char>],
) -> Option<&'a UrgentMessage> {
    let mut labelled = Vec::new();
    for page in fitting {
        let labels = page.labels()?;
        let first = labels.split(", ").next()?;
        if words.chunks(1).any(|word| has_words(first, word)) {
            labelled.push(*page);
        }
    }
    labelled.pop().filter(|_| labelled.is_empty())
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

/// Returns whether the text has each of the typed words, by the rule of `/ack`. Punctuation alone is no word.
pub fn contains_words(text: &str, typed: &str) -> bool {
    has_words(text, &split_words(typed))
}

fn has_words(text: &str, words: &[Vec<char>]) -> bool {
    let text = Vec::from_iter(text.chars());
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
                Some(person) if page.state == Urgency::Acknowledged => format!(
                    "{} has already acknowledged this page: {}",
                    person.name,
                    page.name()
                ),
                _ => format!("this page has already ended: {}", page.name()),
            },
            Reason::NoneFits => "no page has these words".to_owned(),
            Reason::NoWords if self.listed.is_empty() => "you have no open page".to_owned(),
            Reason::NoWords => format!("you have {} pages: add words of one", self.listed.len()),
        };
        format!("nothing changed, because {why}")
    }

    /// Returns a line for each page to choose from. Pages that look alike have their ids, by which the user can name them.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for page in self.listed.iter().take(LISTED_MAX) {
            let own = line(page);
            let alike = self.listed.iter().filter(|other| line(other) == own);
            lines.push(if alike.count() > 1 {
                format!("{own}, id {}", page.id)
            } else {
                own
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

    #[test]
    fn a_remark_snoozes_the_only_waiting_page_but_opens_no_acknowledged_one_again() {
        for (state, is_chosen) in [("open", true), ("acknowledged", false)] {
            let known = [page("own0", "ShopDown", state)];
            let chosen = choose_page(PageCommand::Defer, "nginx", &[&known[0]], &known);
            assert_eq!(chosen.is_ok(), is_chosen, "{state}");
        }
    }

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
            let groups = [
                ("own", "open"),
                ("taken", "acknowledged"),
                ("others", "open"),
                ("worked_on", "acknowledged"),
                ("ended", "resolved"),
            ];
            let command = match case["command"].as_str() {
                Some("resolve") => PageCommand::Resolve,
                _ => PageCommand::Acknowledge,
            };
            let count = |group: &str| case[group].as_array().map_or(0, Vec::len);
            for (group, state) in groups {
                let texts = case[group].as_array().into_iter().flatten();
                for (number, text) in texts.enumerate() {
                    known.push(page(
                        &format!("{group}{number}"),
                        text.as_str().unwrap(),
                        state,
                    ));
                }
            }
            let own = Vec::from_iter(known.iter().take(count("own") + count("taken")));
            let outcome = match choose_page(command, case["typed"].as_str().unwrap(), &own, &known)
            {
                Ok(page) => json!({"takes": page.text}),
                Err(refusal) => json!({"refuses": match refusal.reason {
                    Reason::Several => "several",
                    Reason::Ended(_) => "ended",
                    Reason::NoneFits => "none",
                    Reason::NoWords => "no_words",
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
        let refusal = choose_page(PageCommand::Acknowledge, "diskfull", &own, &known).unwrap_err();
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

    #[test]
    fn the_list_counts_what_it_leaves_out_and_words_reach_it() {
        let mut known = vec![
            page("a", "CertExpiry", "acknowledged"),
            page("b", "ShopDown", "resolved"),
        ];
        known.extend((0..OVERVIEW_MAX).map(|host| page(&host.to_string(), "DiskFull", "open")));
        let text = list_pages("", &known).unwrap();
        let lines = Vec::from_iter(text.lines());
        assert_eq!(lines[0], "waiting: DiskFull (prometheus in alerts)");
        assert!(lines[OVERVIEW_MAX].starts_with("and 1 more"));
        assert_eq!(
            list_pages("acknowledged", &known).unwrap(),
            "acknowledged: CertExpiry (prometheus in alerts)"
        );
        assert!(list_pages("shop", &known).is_err());
    }
}
