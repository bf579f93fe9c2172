//! Looks up emoji by shortcode, such as `:tada:`. The names are GitHub's and Slack's, as in the web app.

use std::collections::HashSet;

use chat_markup::slack_markup::EMOJI_NAMES;
use unicode_segmentation::UnicodeSegmentation;

/// The reactions that the reaction picker offers first, in this order. The first four are the quick reactions of the
/// web app.
pub const QUICK_REACTIONS: &[&str] = &["👍", "❤️", "😂", "🎉", "👀", "✅", "🙏", "😮"];

/// Returns the quick reactions with their names.
pub fn quick_reactions() -> impl Iterator<Item = (&'static str, &'static str)> {
    QUICK_REACTIONS
        .iter()
        .map(|emoji| (*emoji, name_of(emoji).unwrap_or_default()))
}

/// Returns the emoji with exactly this name, ignoring case.
pub fn by_name(name: &str) -> Option<&'static str> {
    EMOJI_NAMES.get(&name.to_lowercase()).copied()
}

/// Parses an emoji, or its name with or without colons.
pub fn parse(text: &str) -> Option<String> {
    let text = text.trim();
    if let Some(emoji) = emojis::get(text) {
        return Some(emoji.as_str().to_owned());
    }
    let name = text
        .strip_prefix(':')
        .and_then(|text| text.strip_suffix(':'));
    let name = name.unwrap_or(text).trim().replace([' ', '-'], "_");
    let emoji = by_name(name.as_str()).or_else(|| by_name(text));
    emoji
        .map(str::to_owned)
        .or_else(|| is_unlisted_emoji(text).then(|| text.to_owned()))
}

/// Returns whether the text looks like an emoji that the crate `emojis` does not know: a single character in the emoji
/// planes of Unicode.
fn is_unlisted_emoji(text: &str) -> bool {
    let first = text.chars().next();
    let is_picture = |c: char| ('\u{1f000}'..='\u{1faff}').contains(&c) && !c.is_alphanumeric();
    first.is_some_and(is_picture) && text.graphemes(true).count() == 1
}

/// Returns the name of an emoji, or None if the text is no emoji.
pub fn name_of(emoji: &str) -> Option<&'static str> {
    emojis::get(emoji)?.shortcode()
}

/// Returns up to `most` emoji that match the typed text, each with its name, the best match first.
pub fn find(typed: &str, most: usize) -> Vec<(&'static str, &'static str)> {
    let wanted = typed.trim().to_lowercase().replace(' ', "_");
    let mut found = Vec::new();
    for (name, emoji) in EMOJI_NAMES.iter() {
        found.extend(rank(name, &wanted).map(|rank| (rank, *emoji, name.as_str())));
    }
    // After an exact name come the common emoji, so that `check` finds ✅ before 🏁.
    found.sort_by_key(|(rank, emoji, name)| {
        let is_common = *rank < INSIDE_WORD_RANK && QUICK_REACTIONS.contains(emoji);
        (*rank > 0, !is_common, *rank, name.len())
    });
    let mut listed = HashSet::new();
    found.retain(|(_, emoji, _)| listed.insert(*emoji));
    let best = found.into_iter().take(most);
    best.map(|(_, emoji, name)| (emoji, name)).collect()
}

/// The rank of a name that has the typed text only inside a word.
const INSIDE_WORD_RANK: u32 = 3;

/// Returns how well a name matches (lower is better), or `None` if it does not match.
fn rank(name: &str, wanted: &str) -> Option<u32> {
    if name == wanted {
        return Some(0);
    }
    if name.starts_with(wanted) {
        return Some(1);
    }
    if name
        .match_indices('_')
        .any(|(at, _)| name[at + 1..].starts_with(wanted))
    {
        return Some(2);
    }
    name.contains(wanted).then_some(INSIDE_WORD_RANK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn emoji_names_match_those_in_the_browser() {
        for (name, emoji) in [
            ("tada", "🎉"),
            ("+1", "👍"),
            ("heart", "❤️"),
            ("100", "💯"),
            ("white_check_mark", "✅"),
            ("TADA", "🎉"),
        ] {
            assert_eq!(by_name(name), Some(emoji), "{name}");
        }
        assert_eq!((by_name("nosuch"), by_name("")), (None, None));
        for emoji in QUICK_REACTIONS {
            assert_eq!(name_of(emoji).and_then(by_name), Some(*emoji));
        }
    }

    #[test]
    fn an_emoji_can_be_given_as_a_character_or_by_name() {
        for (text, emoji) in [
            ("👍", "👍"),
            ("👍🏽", "👍🏽"),
            ("👩\u{200d}👩\u{200d}👧", "👩\u{200d}👩\u{200d}👧"),
            ("🇩🇪", "🇩🇪"),
            ("❤️", "❤️"),
            ("❤", "❤️"),
            ("1️⃣", "1️⃣"),
            (":tada:", "🎉"),
            ("tada", "🎉"),
            ("Tada", "🎉"),
            ("+1", "👍"),
            (":+1:", "👍"),
            ("-1", "👎"),
            ("white check mark", "✅"),
            ("e-mail", "📧"),
            // An unassigned character, which the crate `emojis` does not know.
            ("\u{1faff}", "\u{1faff}"),
        ] {
            assert_eq!(parse(text).as_deref(), Some(emoji), "{text}");
        }
        for text in [
            "",
            "yes",
            "ja!",
            "日本",
            "a👍",
            "👍👍",
            ":",
            "::",
            "🅰\u{200d}x",
            "é",
            "<b>",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
    }

    #[test]
    fn an_emoji_search_lists_the_exact_name_before_other_matches() {
        assert_eq!(find("heart", 3)[0], ("❤️", "heart"));
        let found = find("tad", 5);
        assert_eq!(found[0], ("🎉", "tada"));
        assert!(find("crab", 5).contains(&("🦀", "crab")));
        assert!(find("e", 7).len() == 7 && find("zzzz", 7).is_empty());
    }

    #[test]
    fn an_emoji_is_found_by_its_description_when_no_name_matches() {
        assert_eq!(find("tears of joy", 5)[0].0, "😂");
    }

    #[test]
    fn a_search_knows_slacks_names_and_prefers_common_emoji() {
        assert_eq!(find("thinking_face", 1)[0].0, "🤔");
        assert_eq!(find("check", 1)[0].0, "✅");
    }
}
