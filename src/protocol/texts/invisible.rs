//! The sets of characters that a reader cannot see. No character is in two of them.

/// Returns whether the character is visible: neither white space, a control character, a direction mark nor zero-width.
/// This decides which texts and file names a node accepts, and it counts tags and rare format characters as visible.
pub fn is_visible(c: char) -> bool {
    !(c.is_whitespace() || c.is_control() || is_direction_mark(c) || is_zero_width(c))
}

/// Returns whether the character changes the direction of the text around it.
pub fn is_direction_mark(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Returns whether the character is the soft hyphen, the zero-width space, a joiner or non-joiner, an invisible operator
/// of mathematics, or the byte order mark.
pub fn is_zero_width(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{200b}'..='\u{200d}' | '\u{2060}'..='\u{2064}' | '\u{feff}')
}

/// Returns whether the character is the grapheme joiner, the Mongolian vowel separator, an unassigned or deprecated
/// format character, or a mark of an interlinear annotation.
pub fn is_rare_format(c: char) -> bool {
    matches!(c, '\u{34f}' | '\u{180e}' | '\u{2065}' | '\u{206a}'..='\u{206f}' | '\u{fff9}'..='\u{fffb}')
}

/// Returns whether the character is a tag of which the flags of regions consist, such as that of Scotland.
pub fn is_flag_tag(c: char) -> bool {
    matches!(c, '\u{e0020}'..='\u{e007f}')
}

/// Returns whether the character is a tag that no emoji uses.
pub fn is_unused_tag(c: char) -> bool {
    matches!(c, '\u{e0000}'..='\u{e001f}')
}
