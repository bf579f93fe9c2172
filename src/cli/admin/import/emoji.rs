//! Finds the emoji of a reaction by the name that Slack or Mattermost gives it.

use std::collections::HashMap;
use std::sync::LazyLock;

use emojis::{Emoji, SkinTone};

/// Each skin tone's suffix in Slack and in Mattermost. `_medium_light…` precedes `_light…`, because it ends with it.
const SKIN_TONES: [(&str, &str, SkinTone); 5] = [
    (
        "::skin-tone-3",
        "_medium_light_skin_tone",
        SkinTone::MediumLight,
    ),
    (
        "::skin-tone-5",
        "_medium_dark_skin_tone",
        SkinTone::MediumDark,
    ),
    ("::skin-tone-2", "_light_skin_tone", SkinTone::Light),
    ("::skin-tone-4", "_medium_skin_tone", SkinTone::Medium),
    ("::skin-tone-6", "_dark_skin_tone", SkinTone::Dark),
];

/// Some names, such as `thinking_face`, are Unicode's names and not GitHub's shortcodes.
static BY_UNICODE_NAME: LazyLock<HashMap<String, &'static Emoji>> = LazyLock::new(|| {
    let entry = |emoji: &'static Emoji| (emoji.name().replace([' ', '-'], "_"), emoji);
    emojis::iter().map(entry).collect()
});

/// Returns the emoji, or `:name:` for a custom one.
pub(super) fn by_name(name: &str) -> String {
    let (base, tone) = split_skin_tone(name);
    let found = emojis::get_by_shortcode(base)
        .or_else(|| BY_UNICODE_NAME.get(&base.replace('-', "_")).copied());
    let Some(emoji) = found else {
        return format!(":{base}:");
    };
    let toned = tone.and_then(|tone| emoji.with_skin_tone(tone));
    toned.unwrap_or(emoji).as_str().to_owned()
}

fn split_skin_tone(name: &str) -> (&str, Option<SkinTone>) {
    for (slack, mattermost, tone) in SKIN_TONES {
        if let Some(base) = name.strip_suffix(slack).or(name.strip_suffix(mattermost)) {
            return (base, Some(tone));
        }
    }
    (name, None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_become_emoji_and_custom_ones_keep_their_names() {
        for (name, expected) in [
            ("+1", "👍"),
            ("-1", "👎"),
            ("+1::skin-tone-4", "👍🏽"),
            ("wave_medium_light_skin_tone", "👋🏼"),
            ("thinking_face", "🤔"),
            ("star-struck", "🤩"),
            ("our-logo", ":our-logo:"),
        ] {
            assert_eq!(by_name(name), expected);
        }
    }
}
