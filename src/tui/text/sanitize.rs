//! Sanitizes text from other users for the screen.
//!
//! Invariant: everything on the screen has passed through [`sanitize_text`]. Its output has no control characters,
//! escape sequences or direction marks, and takes the same number of cells on every terminal. Sequences that
//! terminals measure differently (joined emoji, skin tones, flags, variation selectors) are split into their parts,
//! except on terminals known to draw each as one glyph ([`Emoji::Full`]).

use std::cell::Cell;
use std::fmt;

use chat_protocol::invisible::{is_flag_tag, is_rare_format, is_zero_width};
use chat_protocol::text::clean;
use ratatui::buffer::CellWidth;
use unicode_normalization::UnicodeNormalization;
use unicode_segmentation::UnicodeSegmentation;
use unicode_width::UnicodeWidthChar;

/// Maximum number of combining marks on one character. More of them would run into the lines above and below.
const MARKS_MAX: usize = 3;

/// Maximum number of characters in an emoji sequence. The longest sequence is the "kiss" emoji with two skin tones.
const EMOJI_CHARS_MAX: usize = 10;

/// In a text field, a Tab character is shown as these spaces, at any column.
pub const TAB: &str = "    ";

/// Cells between two tab stops. Terminals use the same number, and most texts with tabs are copied from terminals.
const TAB_CELLS: usize = 8;

/// How to show emoji that consist of several characters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Emoji {
    /// As one glyph in two cells.
    Full,
    /// As several emoji side by side, whose widths are the same on every terminal. A flag becomes the two letters of
    /// its country.
    #[default]
    Simple,
}

thread_local! {
    /// The emoji mode of this terminal. It is local to the thread that draws the screen, which sets it at the start.
    static EMOJI_MODE: Cell<Emoji> = const { Cell::new(Emoji::Simple) };
}

/// Sets how this thread shows emoji.
pub fn set_emoji_mode(emoji: Emoji) {
    EMOJI_MODE.set(emoji);
}

impl Emoji {
    /// Parses `full` or `simple`.
    ///
    /// # Errors
    /// If the text is neither.
    pub fn parse(text: &str) -> Result<Emoji, String> {
        match text.trim().to_lowercase().as_str() {
            "full" => Ok(Emoji::Full),
            "simple" => Ok(Emoji::Simple),
            _ => Err("emoji are shown full or simple".to_owned()),
        }
    }
}

impl fmt::Display for Emoji {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Emoji::Full => "full",
            Emoji::Simple => "simple",
        })
    }
}

/// Returns the text in a form that is safe for a terminal. Newlines stay if `lines` is true, and become spaces
/// otherwise.
pub fn sanitize_text(text: &str, lines: bool) -> String {
    if is_printable_ascii(text) {
        return text.to_owned();
    }
    let whole = EMOJI_MODE.get() == Emoji::Full;
    let mut text = clean(text, lines);
    // When a character is removed, its neighbours may form a new grapheme cluster. So repeat this until nothing
    // changes.
    loop {
        let mut shown = String::with_capacity(text.len());
        for grapheme in text.graphemes(true) {
            if whole && is_joined_emoji(grapheme) {
                shown.push_str(grapheme);
            } else {
                push_grapheme(&mut shown, grapheme);
            }
        }
        if shown == text {
            return shown;
        }
        text = shown;
    }
}

/// Returns whether the grapheme cluster is one emoji that consists of several characters.
fn is_joined_emoji(grapheme: &str) -> bool {
    let mut chars = grapheme.chars();
    let (Some(first), Some(second)) = (chars.next(), chars.next()) else {
        return false;
    };
    let flag = flag_letter(first).is_some();
    let keycap = first.is_ascii_digit() || matches!(first, '#' | '*');
    let begins = flag || first.width() == Some(2) || second == '\u{fe0f}';
    let of_emoji = |c: char| match c {
        '\u{200d}' | '\u{fe0f}' | '\u{1f3fb}'..='\u{1f3ff}' => true,
        c if is_flag_tag(c) => true,
        '\u{2190}'..='\u{2bff}' => true,
        '\u{20e3}' => keycap,
        c if flag_letter(c).is_some() => flag,
        c => c.width() == Some(2) && !c.is_alphanumeric(),
    };
    begins
        && (!first.is_alphanumeric() || keycap)
        && grapheme.chars().count() <= EMOJI_CHARS_MAX
        && grapheme.chars().skip(1).all(of_emoji)
        && grapheme_width(grapheme) == 2
}

/// Replaces tabs with spaces up to the next tab stop. `cells` is the width of the line so far, and is updated.
pub fn expand_tabs(text: &str, cells: &mut usize) -> String {
    let mut shown = String::with_capacity(text.len());
    for (at, piece) in text.split('\t').enumerate() {
        if at > 0 {
            let spaces = TAB_CELLS - *cells % TAB_CELLS;
            shown.extend(std::iter::repeat_n(' ', spaces));
            *cells += spaces;
        }
        shown.push_str(piece);
        match piece.rsplit_once('\n') {
            Some((_, last)) => *cells = width(last),
            None => *cells += width(piece),
        }
    }
    shown
}

/// Returns the width of a sanitized text in cells.
pub fn width(text: &str) -> usize {
    if is_printable_ascii(text) {
        text.len()
    } else {
        text.graphemes(true).map(grapheme_width).sum()
    }
}

/// Most texts are of this kind, in which each byte is a cell and nothing is unsafe.
fn is_printable_ascii(text: &str) -> bool {
    text.bytes().all(|byte| matches!(byte, b' '..=b'~'))
}

/// Returns the width of a grapheme cluster in cells, as most terminals count it.
pub fn grapheme_width(grapheme: &str) -> usize {
    let spacing = || grapheme.chars().filter(|c| is_spacing(*c)).count();
    match grapheme.as_bytes() {
        b"\n" => 0,
        [b' '..=b'~'] => 1,
        _ => usize::from(grapheme.cell_width()) + spacing(),
    }
}

/// Returns whether the character is a vowel sign that is drawn next to its base letter, not above or below it. Most
/// terminals give it a cell of its own (as wcwidth does), but Unicode's tables give it none, because it never stands
/// alone.
#[rustfmt::skip]
fn is_spacing(c: char) -> bool {
    matches!(c,
        '\u{9be}' | '\u{9d7}' // Bengali
        | '\u{b3e}' | '\u{b57}' // Odia
        | '\u{bbe}' | '\u{bd7}' // Tamil
        | '\u{cc0}' | '\u{cc2}' | '\u{cc7}' | '\u{cc8}' | '\u{cca}' | '\u{ccb}' | '\u{cd5}' | '\u{cd6}' // Kannada
        | '\u{d3e}' | '\u{d57}' // Malayalam
        | '\u{dcf}' | '\u{ddf}' // Sinhala
        | '\u{1b35}' | '\u{1b3b}' | '\u{1b3d}' | '\u{1b43}' | '\u{1b44}' // Balinese
        | '\u{a9c0}' // Javanese
    )
}

/// Splits a grapheme cluster into the parts that a terminal stores in separate cells, each with its width. Most
/// clusters are one part, but a vowel sign that stands beside its letter is a separate part.
pub fn terminal_cells(grapheme: &str) -> impl Iterator<Item = (&str, usize)> {
    let cells_of = |c: char| usize::from(is_spacing(c)) + c.width().unwrap_or(0);
    let cells = grapheme_width(grapheme);
    // If the characters' widths do not add up to the cluster's width, the cluster is an emoji that the terminal draws
    // as one glyph.
    let side_by_side = grapheme.chars().map(cells_of).sum::<usize>() == cells;
    let mut rest = grapheme;
    std::iter::from_fn(move || {
        let first = rest.chars().next()?;
        let mut next = rest.char_indices().skip(1);
        let end = next.find(|(_, c)| side_by_side && cells_of(*c) > 0);
        let (piece, behind) = rest.split_at(end.map_or(rest.len(), |(at, _)| at));
        rest = behind;
        Some((piece, if side_by_side { cells_of(first) } else { cells }))
    })
}

/// Returns the text on one line of at most `cells_max` cells, with an ellipsis if it is truncated.
pub fn truncate(text: &str, cells_max: usize) -> String {
    let text = sanitize_text(text, false);
    if width(&text) <= cells_max {
        return text;
    }
    if cells_max == 0 {
        return String::new();
    }
    let mut fitted = String::new();
    let mut cells = 0;
    for grapheme in text.graphemes(true) {
        let more = grapheme_width(grapheme);
        if cells + more > cells_max - 1 {
            break;
        }
        fitted.push_str(grapheme);
        cells += more;
    }
    fitted.push('…');
    fitted
}

/// Applies [`truncate`], then pads the result with spaces to exactly `cells`.
pub fn pad(text: &str, cells: usize) -> String {
    let mut padded = truncate(text, cells);
    let missing = cells.saturating_sub(width(&padded));
    padded.extend(std::iter::repeat_n(' ', missing));
    padded
}

/// Appends a grapheme cluster, without the characters whose width differs between terminals.
fn push_grapheme(shown: &mut String, grapheme: &str) {
    // Halfwidth Katakana sound marks and Hangul medial and final jamo take one cell on some terminals and none on
    // others. Normalize them to the composed forms, which have the same width everywhere.
    let apart = |c: char| matches!(c, '\u{ff9e}' | '\u{ff9f}' | '\u{1160}'..='\u{11ff}');
    let composed: String;
    let grapheme = if grapheme.contains(apart) {
        composed = grapheme.nfkc().collect();
        composed.as_str()
    } else {
        grapheme
    };
    let joined_emoji = grapheme.chars().any(|c| c.width() == Some(2));
    let mut marks = 0;
    let mut first = true;
    for c in grapheme.chars() {
        let cells = c.width().unwrap_or(0) + usize::from(is_spacing(c));
        let shows = match c {
            '\n' => true,
            // Drop variation selectors, because they widen the previous character on about half of the terminals.
            '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}' => false,
            '\u{200d}' if joined_emoji => false,
            '\u{200c}' | '\u{200d}' => !first,
            // Keep a skin tone only if it stands alone: after an emoji, it takes two cells on some terminals and none
            // on others.
            '\u{1f3fb}'..='\u{1f3ff}' => first,
            c if is_flag_tag(c) || is_zero_width(c) || is_rare_format(c) => false,
            _ if cells > 0 => true,
            // Drop a combining mark without a base character, because the terminal would draw it on the previous cell.
            _ if first => false,
            _ => {
                marks += 1;
                marks <= MARKS_MAX
            }
        };
        if shows {
            shown.push(flag_letter(c).unwrap_or(c));
            first = false;
        }
    }
}

/// Converts a regional indicator symbol to its ASCII letter. Two such symbols form a country's flag, which terminals
/// count as one, two or four cells. Plain letters have the same width everywhere.
fn flag_letter(c: char) -> Option<char> {
    let at = u32::from(c).checked_sub(0x1f1e6).filter(|at| *at < 26)?;
    char::from_u32(u32::from('A') + at)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn joined_emoji_are_shown_as_their_parts() {
        assert_eq!(sanitize_text("👩\u{200d}👩\u{200d}👧!", false), "👩👩👧!");
        assert_eq!(sanitize_text("👍🏽", false), "👍");
        assert_eq!(sanitize_text("❤\u{fe0f}", false), "❤");
        assert_eq!(sanitize_text("🇩🇪 🇫", false), "DE F");
        assert_eq!(sanitize_text("\u{1112}\u{1161}\u{11ab}ﾊﾟ", false), "한パ");
        assert_eq!(sanitize_text("1\u{fe0f}\u{20e3}", false), "1\u{20e3}");
    }

    #[test]
    fn joined_emoji_stay_whole_in_full_emoji_mode() {
        set_emoji_mode(Emoji::Full);
        for whole in [
            "👩\u{200d}👩\u{200d}👧\u{200d}👦",
            "👍🏽",
            "❤\u{fe0f}",
            "🇩🇪",
            "🏳\u{fe0f}\u{200d}🌈",
            "🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
            "👩🏻\u{200d}❤\u{fe0f}\u{200d}💋\u{200d}👨🏿",
        ] {
            assert_eq!(
                (sanitize_text(whole, false).as_str(), width(whole)),
                (whole, 2)
            );
        }
        for (other, shown) in [
            ("日\u{200d}本", "日本"),
            ("a\u{fe0f}", "a"),
            ("🇫", "F"),
            ("ﾊﾟ", "パ"),
        ] {
            assert_eq!(sanitize_text(other, false), shown);
        }
        let endless = format!("👩{}", "\u{200d}👩".repeat(40));
        assert_eq!(sanitize_text(&endless, false), "👩".repeat(41));
        assert_eq!(truncate("👍🏽👍🏽👍🏽", 5), "👍🏽👍🏽…");
        set_emoji_mode(Emoji::Simple);
        assert_eq!(sanitize_text("👍🏽", false), "👍");
    }

    #[test]
    fn the_width_of_a_grapheme_is_the_sum_of_its_characters_widths() {
        let texts =
            "a é 日本 한국 👩\u{200d}🚀 🏳\u{fe0f}\u{200d}🌈 👍🏿 ﾊﾟ क्षि e\u{301}\u{301} ☎\u{fe0f} ⚽";
        let shown = sanitize_text(texts, false);
        for grapheme in shown.graphemes(true) {
            let cells: usize = grapheme.chars().map(|c| c.width().unwrap_or(0)).sum();
            assert_eq!(grapheme_width(grapheme), cells, "{grapheme:?}");
        }
    }

    #[test]
    fn letters_drawn_side_by_side_get_separate_terminal_cells() {
        for (grapheme, wanted) in [
            ("a", vec![("a", 1)]),
            ("日", vec![("日", 2)]),
            ("e\u{301}", vec![("e\u{301}", 1)]),
            ("क्षि", vec![("क्", 1), ("ष", 1), ("ि", 1)]),
            ("கா", vec![("க", 1), ("ா", 1)]),
            ("👩\u{200d}👩", vec![("👩\u{200d}👩", 2)]),
        ] {
            assert_eq!(terminal_cells(grapheme).collect::<Vec<_>>(), wanted);
            let cells: usize = wanted.iter().map(|(_, cells)| cells).sum();
            assert_eq!(grapheme_width(grapheme), cells);
        }
    }

    #[test]
    fn excessive_and_isolated_combining_marks_are_removed() {
        let piled = format!("a{}b", "\u{301}".repeat(100));
        assert_eq!(sanitize_text(&piled, false).chars().count(), 2 + MARKS_MAX);
        assert_eq!(sanitize_text("\u{301}x", false), "x");
    }

    #[test]
    fn truncating_a_text_never_splits_a_wide_character() {
        assert_eq!(truncate("hello", 5), "hello");
        assert_eq!(truncate("hello!", 5), "hell…");
        assert_eq!(truncate("日本語", 5), "日本…");
        assert_eq!(truncate("日本語", 4), "日…");
        assert_eq!(pad("日本語", 4), "日… ");
        assert_eq!(truncate("x", 0), "");
    }

    #[test]
    fn removing_an_invisible_character_does_not_join_its_neighbours() {
        assert_eq!(sanitize_text("👩\u{200b}🏽", false), "👩");
        assert_eq!(sanitize_text("👩\u{ad}\u{200d}\u{2060}👩", false), "👩👩");
    }

    proptest! {
        #[test]
        fn sanitizing_a_text_twice_gives_the_same_result_as_once(
            parts in prop::collection::vec(prop::sample::select(PARTS), 0..12),
            full in any::<bool>(),
        ) {
            set_emoji_mode(if full { Emoji::Full } else { Emoji::Simple });
            let once = sanitize_text(&parts.concat(), true);
            prop_assert_eq!(sanitize_text(&once, true), once);
            set_emoji_mode(Emoji::Simple);
        }
    }

    const PARTS: &[&str] = &[
        "plain",
        "日",
        "👩",
        "❤",
        "🏽",
        "🏿",
        "🇩",
        "🇪",
        "🏴",
        "1",
        " ",
        "\n",
        "é",
        "क",
        "ﾊ",
        "\u{ff9f}",
        "ع",
        "\u{301}",
        "\u{20e3}",
        "\u{93f}",
        "\u{fe0f}",
        "\u{fe0e}",
        "\u{200b}",
        "\u{200c}",
        "\u{200d}",
        "\u{200e}",
        "\u{202e}",
        "\u{ad}",
        "\u{34f}",
        "\u{2060}",
        "\u{feff}",
        "\u{180e}",
        "\u{1112}",
        "\u{1161}",
        "\u{11ab}",
        "\u{e0067}",
        "\u{e007f}",
        "\u{e0100}",
        "\u{1b}[31m",
        "\u{fdfa}",
    ];
}
