//! Colour themes: the terminal's sixteen colours, or none at all. Only names use further colours.

use std::fmt;

use chat_protocol::Uid;
use ratatui::buffer::Buffer;
use ratatui::style::{Color, Modifier, Style};

use super::markup::TokenKind;

/// The colours for names among 256: mid-tones that are readable on black and on white, and unlike any accent.
const MUTED_NAMES: [u8; 7] = [30, 32, 64, 67, 98, 130, 131];

/// The background for which the client chooses its colours.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ground {
    /// Light text on black, whatever the terminal's own colours are.
    Dark,
    /// Dark text on white, whatever the terminal's own colours are.
    Light,
    /// The terminal's default text and background colours. The client cannot tell what these are, so the rest of the
    /// palette must be readable on both light and dark backgrounds.
    #[default]
    Terminal,
}

/// The styles of the client. With colours turned off, the styles differ only in attributes such as bold and underlined.
/// So the screen must show every state in words or symbols too, never by colour alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Theme {
    pub ground: Ground,
    pub colour: bool,
    pub has_256_colours: bool,
}

/// The colours for one background.
struct Palette {
    /// The text and background colours, or `None` to keep the terminal's defaults.
    base: Option<(Color, Color)>,
    /// The colour of secondary text. With `None`, the text gets the terminal's dim attribute instead, because no grey
    /// is readable on every background.
    dimmed: Option<Color>,
    accent: Color,
    warning: Color,
    error: Color,
    link: Option<Color>,
    code: Color,
    keyword: Color,
    string: Color,
    number: Color,
    kind: Color,
    /// The colours for users' names, which must not look like a mention or an error.
    names: &'static [Color],
}

const DARK: Palette = Palette {
    base: Some((Color::Gray, Color::Black)),
    dimmed: Some(Color::DarkGray),
    accent: Color::LightYellow,
    warning: Color::LightYellow,
    error: Color::LightRed,
    link: Some(Color::LightCyan),
    code: Color::LightCyan,
    keyword: Color::LightMagenta,
    string: Color::LightGreen,
    number: Color::LightCyan,
    kind: Color::Yellow,
    names: &[
        Color::Cyan,
        Color::Green,
        Color::LightBlue,
        Color::LightGreen,
        Color::LightMagenta,
        Color::LightCyan,
    ],
};

const LIGHT: Palette = Palette {
    base: Some((Color::Black, Color::White)),
    dimmed: Some(Color::DarkGray),
    accent: Color::Blue,
    warning: Color::Magenta,
    error: Color::Red,
    link: Some(Color::Blue),
    code: Color::Magenta,
    keyword: Color::Magenta,
    string: Color::Green,
    number: Color::Blue,
    kind: Color::Cyan,
    names: &[Color::Green, Color::Magenta, Color::Cyan, Color::Black],
};

/// The palette for an unknown background. It omits yellow, bright green and bright cyan, which are unreadable on white,
/// and blue, which is unreadable on black.
const TERMINAL: Palette = Palette {
    base: None,
    dimmed: None,
    accent: Color::Magenta,
    warning: Color::Magenta,
    error: Color::Red,
    link: None,
    code: Color::LightBlue,
    keyword: Color::LightBlue,
    string: Color::Green,
    number: Color::Cyan,
    kind: Color::Cyan,
    names: &[Color::Green, Color::Cyan, Color::LightBlue],
};

impl Ground {
    pub const ALL: [Ground; 3] = [Ground::Dark, Ground::Light, Ground::Terminal];

    /// Parses `dark`, `light` or `terminal`.
    ///
    /// # Errors
    /// If the text is anything else. The error message lists the valid values.
    pub fn parse(text: &str) -> Result<Ground, String> {
        let named = |ground: &Ground| ground.to_string() == text.trim().to_lowercase();
        let found = Ground::ALL.into_iter().find(named);
        found.ok_or_else(|| "themes are dark, light and terminal".to_owned())
    }

    fn palette(self) -> &'static Palette {
        match self {
            Ground::Dark => &DARK,
            Ground::Light => &LIGHT,
            Ground::Terminal => &TERMINAL,
        }
    }
}

impl fmt::Display for Ground {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Ground::Dark => "dark",
            Ground::Light => "light",
            Ground::Terminal => "terminal",
        })
    }
}

impl Theme {
    pub fn new(ground: Ground, colour: bool) -> Theme {
        Theme {
            ground,
            colour,
            has_256_colours: false,
        }
    }

    fn paint(self, colour: Color) -> Style {
        if self.colour {
            Style::new().fg(colour)
        } else {
            Style::new()
        }
    }

    fn palette(self) -> &'static Palette {
        self.ground.palette()
    }

    /// Applies the theme's text and background colours to the cells that still have the terminal's default colours.
    pub fn fill(self, buffer: &mut Buffer) {
        let Some((letters, ground)) = self.palette().base.filter(|_| self.colour) else {
            return;
        };
        for cell in &mut buffer.content {
            if cell.fg == Color::Reset {
                cell.fg = letters;
            }
            if cell.bg == Color::Reset {
                cell.bg = ground;
            }
        }
    }

    pub fn plain(self) -> Style {
        Style::new()
    }

    /// The style of secondary text: times, separators, notices.
    pub fn quiet(self) -> Style {
        match self.palette().dimmed.filter(|_| self.colour) {
            Some(grey) => Style::new().fg(grey),
            None => Style::new().add_modifier(Modifier::DIM),
        }
    }

    pub fn strong(self) -> Style {
        Style::new().add_modifier(Modifier::BOLD)
    }

    /// The style of the row above a pane.
    pub(crate) fn heading(self) -> Style {
        Style::new().add_modifier(Modifier::UNDERLINED)
    }

    pub fn good(self) -> Style {
        self.paint(Color::Green)
    }

    pub fn warning(self) -> Style {
        self.bold(self.palette().warning)
    }

    pub fn wrong(self) -> Style {
        self.bold(self.palette().error)
    }

    /// The style of things that need the user: mentions, direct messages and followed threads.
    pub fn accent(self) -> Style {
        self.bold(self.palette().accent)
    }

    /// The style of an unread count with this many mentions or direct messages.
    pub(crate) fn count(self, personal: u32) -> Style {
        if personal > 0 {
            self.accent()
        } else {
            self.quiet()
        }
    }

    fn bold(self, colour: Color) -> Style {
        self.paint(colour).add_modifier(Modifier::BOLD)
    }

    /// The style of the signed-in user's name in the text of a message.
    pub fn own_name(self) -> Style {
        self.accent().add_modifier(Modifier::REVERSED)
    }

    /// The style of characters that match a search.
    pub fn matched(self) -> Style {
        self.accent().add_modifier(Modifier::UNDERLINED)
    }

    /// The style of the selected row or tab.
    pub fn chosen(self) -> Style {
        Style::new().add_modifier(Modifier::REVERSED)
    }

    pub fn link(self) -> Style {
        let style = self.palette().link.map_or(Style::new(), |c| self.paint(c));
        style.add_modifier(Modifier::UNDERLINED)
    }

    pub fn inline_code(self) -> Style {
        self.paint(self.palette().code)
    }

    /// The style of a token in a code block.
    pub fn code(self, kind: TokenKind) -> Style {
        let palette = self.palette();
        match kind {
            TokenKind::Plain => self.plain(),
            TokenKind::Comment => self.quiet(),
            TokenKind::Keyword => self.paint(palette.keyword),
            TokenKind::String | TokenKind::Added => self.paint(palette.string),
            TokenKind::Number => self.paint(palette.number),
            TokenKind::Name => self.strong(),
            TokenKind::Type => self.paint(palette.kind),
            TokenKind::Removed => self.paint(palette.error),
        }
    }

    /// Returns the colour of a user's name. The colour is derived from the user id, so it is stable across rooms and
    /// restarts.
    pub fn name(self, uid: &Uid) -> Style {
        let names = self.palette().names;
        let hash = name_hash(uid);
        self.paint(if self.has_256_colours {
            Color::Indexed(MUTED_NAMES[hash % MUTED_NAMES.len()])
        } else {
            names[hash % names.len()]
        })
    }
}

fn name_hash(uid: &Uid) -> usize {
    // The hash function is FNV-1a.
    let hash = uid.as_str().bytes().fold(0x811c_9dc5_u32, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    });
    hash as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The default 16-colour palettes of xterm, VGA, GNOME, Windows and macOS. The client's themes must be readable
    /// with each of them. The Linux console uses the colours of VGA, and PuTTY uses nearly the same.
    #[rustfmt::skip]
    const TERMINALS: [[u32; 16]; 5] = [
        [0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5,
         0x7f7f7f, 0xff0000, 0x00ff00, 0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff],
        [0x000000, 0xaa0000, 0x00aa00, 0xaa5500, 0x0000aa, 0xaa00aa, 0x00aaaa, 0xaaaaaa,
         0x555555, 0xff5555, 0x55ff55, 0xffff55, 0x5555ff, 0xff55ff, 0x55ffff, 0xffffff],
        [0x171421, 0xc01c28, 0x26a269, 0xa2734c, 0x12488b, 0xa347ba, 0x2aa1b3, 0xd0cfcc,
         0x5e5c64, 0xf66151, 0x33da7a, 0xe9ad0c, 0x2a7bde, 0xc061cb, 0x33c7de, 0xffffff],
        [0x0c0c0c, 0xc50f1f, 0x13a10e, 0xc19c00, 0x0037da, 0x881798, 0x3a96dd, 0xcccccc,
         0x767676, 0xe74856, 0x16c60c, 0xf9f1a5, 0x3b78ff, 0xb4009e, 0x61d6d6, 0xf2f2f2],
        [0x000000, 0x990000, 0x00a600, 0x999900, 0x0000b2, 0xb200b2, 0x00a6b2, 0xbfbfbf,
         0x666666, 0xe50000, 0x00d900, 0xe5e500, 0x0000ff, 0xe500e5, 0x00e5e5, 0xe5e5e5],
    ];

    /// Returns the contrast ratio of two colours (WCAG 2.2).
    fn contrast(one: u32, other: u32) -> f64 {
        let light = |colour: u32| {
            let part = |shift: u32| {
                let share = f64::from((colour >> shift) & 0xff) / 255.0;
                if share <= 0.04045 {
                    share / 12.92
                } else {
                    ((share + 0.055) / 1.055).powf(2.4)
                }
            };
            0.2126 * part(16) + 0.7152 * part(8) + 0.0722 * part(0)
        };
        let one = light(one);
        let other = light(other);
        (one.max(other) + 0.05) / (one.min(other) + 0.05)
    }

    fn number(colour: Color) -> usize {
        let all = [
            Color::Black,
            Color::Red,
            Color::Green,
            Color::Yellow,
            Color::Blue,
            Color::Magenta,
            Color::Cyan,
            Color::Gray,
            Color::DarkGray,
            Color::LightRed,
            Color::LightGreen,
            Color::LightYellow,
            Color::LightBlue,
            Color::LightMagenta,
            Color::LightCyan,
            Color::White,
        ];
        all.iter().position(|other| *other == colour).unwrap()
    }

    #[test]
    fn every_text_colour_has_enough_contrast_on_every_terminal() {
        for ground in Ground::ALL {
            let palette = ground.palette();
            let (dark, light) = match ground {
                Ground::Dark => (true, false),
                Ground::Light => (false, true),
                Ground::Terminal => (true, true),
            };
            let mut used = palette.names.to_vec();
            used.extend(palette.dimmed.iter().chain(&palette.link));
            used.extend([palette.accent, palette.warning, palette.error]);
            used.extend([palette.code, palette.keyword, palette.string]);
            used.extend([palette.number, palette.kind, Color::Green]);
            for colour in used {
                for terminal in TERMINALS {
                    let seen = terminal[number(colour)];
                    let on_black = contrast(seen, terminal[0]);
                    let on_white = contrast(seen, terminal[15]);
                    assert!(!dark || on_black > 1.9, "{ground} {colour}: {on_black}");
                    assert!(!light || on_white > 1.9, "{ground} {colour}: {on_white}");
                }
            }
        }
    }

    #[test]
    fn each_user_has_a_fixed_colour_unless_colours_are_off() {
        let uid = Uid::parse("k7q2m4").unwrap();
        for ground in Ground::ALL {
            let theme = Theme::new(ground, true);
            assert_eq!(theme.name(&uid), theme.name(&uid));
            let plain = Theme::new(ground, false);
            for style in [plain.name(&uid), plain.wrong(), plain.quiet(), plain.good()] {
                assert_eq!((style.fg, style.bg), (None, None));
            }
        }
    }

    #[test]
    fn a_theme_can_be_chosen_by_its_name() {
        for ground in Ground::ALL {
            assert_eq!(Ground::parse(&ground.to_string()), Ok(ground));
        }
        assert!(Ground::parse("solarized").is_err());
    }
}
