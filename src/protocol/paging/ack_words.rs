//! Finds a time or a person among the words after `/ack`. The web app has the same rule: `tests/cases/ack-words.json`.

use jiff::tz::TimeZone;

use super::PageCommand;
use crate::admin::ClientZone;
use crate::requests::UrgentMessage;
use crate::times::parse_future_time;
use crate::{ClientFrame, Ts, request};

/// The words in the longest time, which is `1 d 12 h 30 m`.
const TIME_WORDS_MAX: usize = 6;

/// The words that may stand before a time.
const LEADING_WORDS: [&str; 5] = ["for", "in", "at", "until", "till"];

#[derive(Debug, PartialEq, Eq)]
pub struct AckWords {
    /// The other words, which choose the page or are a remark.
    pub page: String,
    pub intent: AckIntent,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AckIntent {
    Acknowledge,
    /// The time as it was typed. The node reads it.
    Snooze(String),
    /// A name without its `@`.
    HandOver(String),
}

impl AckWords {
    /// A time or a name counts wherever it stands, because a page that is acknowledged instead never rings again.
    ///
    /// # Errors
    /// If the words ask for more than one thing, or have a time without a unit.
    pub fn parse(typed: &str) -> Result<AckWords, &'static str> {
        let words = Vec::from_iter(typed.split_whitespace());
        let mut page = Vec::<&str>::new();
        let mut intents = Vec::new();
        let mut rest = words.as_slice();
        while let [word, others @ ..] = rest {
            let previous = page.last().map(|word| word.to_lowercase());
            if let Some(name) = word.strip_prefix('@').filter(|name| !name.is_empty()) {
                intents.push(AckIntent::HandOver(without_punctuation(name).to_owned()));
                page.pop_if(|_| previous.as_deref() == Some("to"));
                rest = others;
            } else if let Some((time, after)) = time_at_start(rest, previous.as_deref()) {
                intents.push(AckIntent::Snooze(time));
                page.pop_if(|_| previous.is_some_and(|word| LEADING_WORDS.contains(&&*word)));
                rest = after;
            } else {
                page.push(word);
                rest = others;
            }
        }
        if intents.len() > 1 {
            return Err("nothing changed: give one time, such as 30m, or one person, such as @bo");
        }
        if intents.is_empty() && is_time_without_unit(&page) {
            return Err("nothing changed: write a time with its unit, such as 30m, or as 08:00");
        }
        Ok(AckWords {
            page: page.join(" "),
            intent: intents.pop().unwrap_or(AckIntent::Acknowledge),
        })
    }
}

impl AckIntent {
    /// Returns the command by whose rule the other words choose the page.
    pub fn command(&self) -> PageCommand {
        match self {
            AckIntent::Acknowledge => PageCommand::Acknowledge,
            AckIntent::Snooze(_) | AckIntent::HandOver(_) => PageCommand::Defer,
        }
    }

    /// Without a `zone`, the node takes the user's stored one.
    pub fn request(&self, page: &UrgentMessage, zone: Option<ClientZone>) -> ClientFrame {
        let id = page.id.clone();
        match self.clone() {
            AckIntent::Acknowledge => request::Acknowledge {
                id: Some(id),
                deferred_at: Some(page.seen_deferral()),
            }
            .into(),
            AckIntent::Snooze(until) => request::Snooze { id, until, zone }.into(),
            AckIntent::HandOver(to) => request::HandOver { id, to }.into(),
        }
    }
}

/// `30` and `until 8` could fit a page by its address or its time of day.
fn is_time_without_unit(words: &[&str]) -> bool {
    let is_small_number =
        |word: &str| word.len() <= 2 && word.bytes().all(|byte| byte.is_ascii_digit());
    match words {
        [number] => is_small_number(number),
        [.., leading, number] => {
            LEADING_WORDS.contains(&leading.to_lowercase().as_str()) && is_small_number(number)
        }
        [] => false,
    }
}

/// Returns the longest time with which the words begin, and the words after it.
fn time_at_start<'a, 'w>(
    words: &'a [&'w str],
    previous: Option<&str>,
) -> Option<(String, &'a [&'w str])> {
    let first = words.first()?;
    // Otherwise `mon`, the beginning of `monitor`, would be a weekday.
    let may_begin_time = first.starts_with(|c: char| c.is_ascii_digit())
        || without_punctuation(first).eq_ignore_ascii_case("tomorrow")
        || matches!(previous, Some("until" | "till"));
    if !may_begin_time {
        return None;
    }
    (1..=words.len().min(TIME_WORDS_MAX))
        .rev()
        .find_map(|count| {
            let time = without_punctuation(&words[..count].join(" ")).to_owned();
            // Any date is later than this, so the node can say that one has passed.
            parse_future_time(&time, &TimeZone::UTC, Ts(0))?;
            Some((time, &words[count..]))
        })
}

fn without_punctuation(word: &str) -> &str {
    word.trim_end_matches([',', '.', ';', '!', '?'])
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn the_words_mean_what_the_shared_cases_say() {
        let file: Value =
            serde_json::from_str(include_str!("../../../tests/cases/ack-words.json")).unwrap();
        for case in file["cases"].as_array().unwrap() {
            let outcome = match AckWords::parse(case["typed"].as_str().unwrap()) {
                Ok(AckWords { page, intent }) => match intent {
                    AckIntent::Acknowledge => json!({"page": page}),
                    AckIntent::Snooze(time) => json!({"page": page, "snooze": time}),
                    AckIntent::HandOver(name) => json!({"page": page, "hand_over": name}),
                },
                Err(_) => json!("refused"),
            };
            assert_eq!(outcome, case["outcome"], "{}", case["typed"]);
        }
    }
}
