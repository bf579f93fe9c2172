//! Helpers for the handlers of commands.

use chat_protocol::Ts;
use chat_protocol::dates::parse_reminder;

use crate::model::outcome::Outcome;
use crate::model::state::State;

/// The words in the longest time, which is `1 d 12 h 30 m`.
const TIME_WORDS_MAX: usize = 6;

pub(super) fn reject(text: impl Into<String>) -> Outcome {
    Err(text.into())
}

/// Splits a text into its first word and the trimmed rest.
pub(super) fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim())
}

/// Splits off the longest beginning that is a future time, such as `20m` or `tomorrow 14:00`.
pub(super) fn split_time<'a>(state: &State, text: &'a str) -> Option<(Ts, &'a str)> {
    let ends = text
        .match_indices(char::is_whitespace)
        .map(|(at, _)| at)
        .chain([text.len()]);
    let split_at = |end| {
        let (time, rest) = text.split_at(end);
        let at = parse_reminder(time, &state.zone, state.now)?;
        (!is_duration(time) || has_falling_units(time)).then_some((at, rest.trim()))
    };
    let (at, rest) = ends.take(TIME_WORDS_MAX).filter_map(split_at).last()?;
    let time = text.trim_end().strip_suffix(rest)?.trim_end();
    (is_duration(time) || !continues_the_time(rest)).then_some((at, rest))
}

fn is_duration(time: &str) -> bool {
    time.starts_with(|c: char| c.is_ascii_digit()) && time.trim_end().ends_with(char::is_alphabetic)
}

/// In `1h 3D printing`, the text begins after the hour.
fn has_falling_units(duration: &str) -> bool {
    let units = duration
        .chars()
        .filter_map(|unit| "wdhm".find(unit.to_ascii_lowercase()));
    units.is_sorted_by(|one, next| one < next)
}

/// The end of `tomorrow at 3` or `3:30 pm` is not understood, and must not pass for the text.
fn continues_the_time(text: &str) -> bool {
    if let ("at", hour) = split_word(text) {
        return hour.starts_with(|c: char| c.is_ascii_digit());
    }
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == ':');
    matches!(split_word(rest).0.to_lowercase().as_str(), "am" | "pm")
}
