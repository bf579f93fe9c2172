//! Finds emoji by the names that GitHub, Slack and Mattermost give them, and finds such names in texts. The web app's
//! table is generated from these names.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use emojis::{Emoji, SkinTone};

/// Maximum length of a name. Mattermost's longest ones contain two skin tones.
const NAME_CHARS_MAX: usize = 100;

/// A name of at most this length may be a part of an address, as `ab` in a MAC address or `100` in one of IPv6.
const ADDRESS_PART_CHARS_MAX: usize = 4;

/// Each skin tone's number in Slack, its suffix in Mattermost, and its modifier in Unicode. `_medium_light…` precedes
/// `_light…`, because it ends with it.
const SKIN_TONES: [(&str, &str, char); 5] = [
    ("3", "_medium_light_skin_tone", '\u{1f3fc}'),
    ("5", "_medium_dark_skin_tone", '\u{1f3fe}'),
    ("2", "_light_skin_tone", '\u{1f3fb}'),
    ("4", "_medium_skin_tone", '\u{1f3fd}'),
    ("6", "_dark_skin_tone", '\u{1f3ff}'),
];

/// These names precede GitHub's, which mean other emoji in a few cases.
static BY_OWN_NAME: LazyLock<HashMap<&str, &str>> =
    LazyLock::new(|| own_names().map(|(name, emoji, _)| (name, emoji)).collect());

static MAIN_NAMES: LazyLock<HashMap<&'static Emoji, &str>> = LazyLock::new(|| {
    let main = own_names().filter(|(_, _, is_main)| *is_main);
    main.filter_map(|(name, emoji, _)| Some((emojis::get(emoji)?, name)))
        .collect()
});

/// Many names, such as `thinking_face`, are Unicode's.
static BY_UNICODE_NAME: LazyLock<HashMap<String, &'static Emoji>> = LazyLock::new(|| {
    let entry = |emoji: &'static Emoji| (emoji.name().replace([' ', '-'], "_"), emoji);
    emojis::iter().map(entry).collect()
});

/// Every name without a skin tone, with its emoji.
pub static EMOJI_NAMES: LazyLock<BTreeMap<String, &str>> = LazyLock::new(|| {
    let of_github = emojis::iter().flat_map(Emoji::shortcodes);
    let mut names = Vec::from_iter(of_github.map(str::to_owned));
    names.extend(BY_OWN_NAME.keys().map(|name| (*name).to_owned()));
    names.extend(BY_UNICODE_NAME.keys().cloned());
    for first in 'a'..='z' {
        names.extend(('a'..='z').map(|second| format!("flag-{first}{second}")));
    }
    names.retain(|name| name.chars().all(is_name_character));
    let with_emoji = |name: String| by_name(&name).map(|emoji| (name, emoji.as_str()));
    names.into_iter().filter_map(with_emoji).collect()
});

/// Returns the emoji for a standard name, which may end with a skin tone. Returns `None` for a custom emoji.
pub fn emoji(name: &str) -> Option<String> {
    let (base, mut tones) = split_skin_tones(name);
    let emoji = by_name(base)?;
    tones.dedup();
    let has_tones = |toned: &&Emoji| {
        let is_tone = |c: &char| SKIN_TONES.iter().any(|(_, _, tone)| tone == c);
        let mut own: Vec<char> = toned.as_str().chars().filter(is_tone).collect();
        own.dedup();
        !own.is_empty() && own == tones
    };
    let toned = emoji.skin_tones().and_then(|mut all| all.find(has_tones));
    Some(toned.unwrap_or(emoji).as_str().to_owned())
}

/// Returns the name that Slack reports for a reaction. A custom emoji loses its colons.
pub fn emoji_name(reaction: &str) -> String {
    let Some(found) = emojis::get(reaction) else {
        return reaction.trim_matches(':').to_owned();
    };
    let base = found.with_skin_tone(SkinTone::Default).unwrap_or(found);
    let mut names = Vec::from_iter(MAIN_NAMES.get(base).map(|name| name.to_string()));
    let letter = |c| {
        ('🇦'..='🇿')
            .zip('a'..='z')
            .find(|pair| pair.0 == c)
            .map(|pair| pair.1)
    };
    let country: Option<String> = base.as_str().chars().map(letter).collect();
    // Slack has short names for ten flags.
    names.extend(
        base.shortcode()
            .filter(|name| name.len() == 2)
            .map(str::to_owned),
    );
    names.extend(country.map(|country| format!("flag-{country}")));
    names.extend(base.shortcodes().map(str::to_owned));
    names.push(base.name().replace([' ', '-'], "_"));
    let Some(name) = names.into_iter().find(|name| by_name(name) == Some(base)) else {
        return reaction.to_owned();
    };
    let number = |c: char| SKIN_TONES.iter().find(|row| row.2 == c).map(|row| row.0);
    let mut tones = Vec::from_iter(found.as_str().chars().filter_map(number));
    tones.dedup();
    if tones.is_empty() {
        name
    } else {
        format!("{name}::skin-tone-{}", tones.join("-"))
    }
}

/// Returns each name of the table with its emoji, and whether it is Slack's main name for that.
fn own_names() -> impl Iterator<Item = (&'static str, &'static str, bool)> {
    let lines = include_str!("emoji_names.txt").lines();
    lines
        .filter(|line| !line.starts_with('#'))
        .filter_map(|row| {
            let mut words = row.split(' ');
            Some((words.next()?, words.next()?, words.next().is_some()))
        })
}

/// Reads `:name:` at index `at` of a text, with the skin tone after it. Returns the emoji, or a custom emoji's name with
/// its colons, and the index after it. `follows_emoji` is true if another emoji ends at `at`.
///
/// Colons inside a word, a path or an address enclose no emoji.
pub(super) fn shortcode(text: &[char], at: usize, follows_emoji: bool) -> Option<(String, usize)> {
    // Scripts from U+0E00 on, such as Japanese, have no spaces between words.
    let is_word = |c: char| c.is_alphanumeric() && c < '\u{e00}';
    let before = at.checked_sub(1).map_or(' ', |before| text[before]);
    if !follows_emoji && (is_word(before) || ":/\\=".contains(before)) {
        return None;
    }
    let (mut name, mut end) = between_colons(text, at)?;
    let may_be_address = name.len() <= ADDRESS_PART_CHARS_MAX;
    if let Some((tone, behind)) = between_colons(text, end)
        && tone.starts_with("skin-tone-")
    {
        name = format!("{name}::{tone}");
        end = behind;
    }
    let goes_on = match &text[end..] {
        [':', ..] => between_colons(text, end).is_none() && may_be_address,
        [next, ..] => is_word(*next) && may_be_address,
        [] => false,
    };
    match emoji(&name) {
        _ if goes_on => None,
        Some(emoji) => Some((emoji, end)),
        None if text.get(end).is_some_and(|next| is_word(*next)) => None,
        None => Some((format!(":{name}:"), end)),
    }
}

fn between_colons(text: &[char], at: usize) -> Option<(String, usize)> {
    let rest = text.get(at..)?.strip_prefix(&[':'])?;
    let name: String = rest
        .iter()
        .take(NAME_CHARS_MAX)
        .take_while(|c| is_name_character(**c))
        .collect();
    let end = at + name.len() + 2;
    (!name.is_empty() && rest.get(name.len()) == Some(&':')).then_some((name, end))
}

fn is_name_character(c: char) -> bool {
    c.is_ascii_alphanumeric() || "_+-".contains(c)
}

fn by_name(name: &str) -> Option<&'static Emoji> {
    if let Some(own) = BY_OWN_NAME.get(name) {
        return emojis::get(own);
    }
    if let Some(country) = name.strip_prefix("flag-").filter(|code| code.len() == 2) {
        let indicator = |letter| ('a'..='z').zip('🇦'..='🇿').find(|pair| pair.0 == letter);
        let flag: Option<String> = country.chars().map(|c| Some(indicator(c)?.1)).collect();
        return emojis::get(&flag?);
    }
    let with_underscores = name.replace('-', "_");
    emojis::get_by_shortcode(name)
        .or_else(|| emojis::get_by_shortcode(&with_underscores))
        .or_else(|| BY_UNICODE_NAME.get(&with_underscores).copied())
}

/// Splits a name into its base and its skin tones. An emoji of two people can have two.
fn split_skin_tones(name: &str) -> (&str, Vec<char>) {
    if let Some((base, numbers)) = name.split_once("::skin-tone-") {
        let tone = |number: &str| {
            SKIN_TONES
                .iter()
                .find(|row| row.0 == number)
                .map(|row| row.2)
        };
        return (base, numbers.split('-').filter_map(tone).collect());
    }
    let mut base = name;
    let mut tones = Vec::new();
    while let Some((_, suffix, tone)) = SKIN_TONES.iter().find(|row| base.ends_with(row.1)) {
        base = &base[..base.len() - suffix.len()];
        tones.insert(0, *tone);
    }
    (base, tones)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standard_names_become_emoji_with_their_skin_tones() {
        for (name, expected) in [
            ("+1", "👍"),
            ("-1", "👎"),
            ("+1::skin-tone-4", "👍🏽"),
            ("man-shrugging::skin-tone-3", "🤷🏼‍♂️"),
            ("wave_medium_light_skin_tone", "👋🏼"),
            ("handshake::skin-tone-2-6", "🫱🏻‍🫲🏿"),
            ("handshake_light_skin_tone_dark_skin_tone", "🫱🏻‍🫲🏿"),
            ("tada::skin-tone-2", "🎉"),
            ("thinking_face", "🤔"),
            ("robot_face", "🤖"),
            ("large_green_circle", "🟢"),
            ("umbrella", "☂️"),
            ("flag-de", "🇩🇪"),
        ] {
            assert_eq!(emoji(name).as_deref(), Some(expected), "{name}");
        }
    }

    #[test]
    fn the_web_apps_table_has_the_same_names() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../web/src/text/emojiNames.json"
        );
        let table = serde_json::to_string_pretty(&*EMOJI_NAMES).unwrap() + "\n";
        if std::env::var_os("CHAT_BLESS").is_some() {
            std::fs::write(path, &table).unwrap();
        }
        assert!(
            std::fs::read_to_string(path).unwrap() == table,
            "run `CHAT_BLESS=1 cargo test -p chat-markup emoji`, and then `npm run build` in web/"
        );
    }

    #[test]
    fn typed_names_are_converted_as_in_the_web_app() {
        let cases = include_str!("../../../tests/cases/emoji.json");
        let cases: serde_json::Value = serde_json::from_str(cases).unwrap();
        for case in cases["cases"].as_array().unwrap() {
            let sent = super::super::with_emoji(case["typed"].as_str().unwrap());
            assert_eq!(sent, case["sent"]);
        }
    }

    #[test]
    fn a_custom_name_has_no_emoji() {
        for name in ["our-logo", "flag-xx", "flag-é", "", "_light_skin_tone"] {
            assert_eq!(emoji(name), None, "{name}");
        }
    }

    #[test]
    fn every_name_of_the_table_has_its_emoji() {
        for (name, expected) in BY_OWN_NAME.iter() {
            assert_eq!(emoji(name).as_deref(), Some(*expected), "{name}");
        }
    }
}
