//! Changes the first lines of an alert's message and keeps the rest, for when no report has the text.
//!
//! A message that pages begins with a line that mentions its people. The next line is its heading.

use chat_protocol::cutting::cut_to_one_message;

use super::text::duration;

/// The heading of a message about firing alerts begins with this.
pub(super) const FIRING: &str = "🔥 firing";
pub(super) const RESOLVED: &str = "✅ resolved";
pub(super) const CONTINUED: &str = "continued in another message";

/// Returns the line that pages these people and groups, with its line break. It is empty without names.
pub(super) fn mentions_of(names: &[String]) -> String {
    if names.is_empty() {
        String::new()
    } else {
        format!("@{}\n", names.join(" @"))
    }
}

/// Returns the text's line of mentions, as [`mentions_of`] has written it.
pub(super) fn mention_line(text: &str) -> &str {
    let first = text.split_inclusive('\n').next().unwrap_or_default();
    if first.starts_with('@') { first } else { "" }
}

/// Returns `None` if the heading does not say "firing".
pub(super) fn resolved(text: &str, after_us: i64) -> Option<String> {
    match duration(after_us / 1_000_000) {
        Some(duration) => replace_firing(text, &format!("{RESOLVED} after {duration}")),
        None => replace_firing(text, RESOLVED),
    }
}

pub(super) fn continued(text: &str) -> Option<String> {
    replace_firing(text, CONTINUED)
}

/// Returns the text for a new message about the same alerts, however this one has ended.
pub(super) fn firing_again(text: &str) -> String {
    let mentions = mention_line(text);
    let rest = &text[mentions.len()..];
    let name = if rest.starts_with(FIRING) {
        return text.to_owned();
    } else if rest.starts_with("**") {
        // Only the name is left, with a few words about the end.
        rest.rsplit_once(": ").map(|(name, _)| name)
    } else {
        rest.split_once(": ").map(|(_, after_state)| after_state)
    };
    let name = name.unwrap_or("**an alert whose message was deleted**");
    cut_to_one_message(format!("{mentions}{FIRING}: {name}"))
}

fn replace_firing(text: &str, state: &str) -> Option<String> {
    let mentions = mention_line(text);
    let rest = text[mentions.len()..].strip_prefix(FIRING)?;
    Some(cut_to_one_message(format!("{mentions}{state}{rest}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "@oncall @ann\n🔥 firing: **Disk: full** (critical)\nhost=db1";

    #[test]
    fn a_text_that_has_ended_fires_again_with_its_people() {
        let ended = resolved(TEXT, 90_000_000).unwrap();
        assert!(ended.starts_with("@oncall @ann\n✅ resolved after 1 min: **Disk"));
        for text in [TEXT, &ended, &continued(TEXT).unwrap()] {
            assert_eq!(firing_again(text), TEXT);
        }
        assert_eq!(resolved(&ended, 0), None);
        assert_eq!(
            firing_again("@ann\n**Disk: full**: continued in another message"),
            "@ann\n🔥 firing: **Disk: full**"
        );
        assert!(firing_again("@ann\n").starts_with("@ann\n🔥 firing: **an alert"));
    }
}
