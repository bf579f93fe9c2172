//! A key with its modifiers, and its names in the settings and in help.

use std::fmt;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

/// A key with its modifiers. Characters and `BackTab` have no Shift modifier, because their `code` already tells
/// whether Shift is pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Key {
    pub(super) code: KeyCode,
    pub(super) modifiers: KeyModifiers,
}

/// The names of keys in the settings.
const KEY_NAMES: &[(&str, KeyCode)] = &[
    ("enter", KeyCode::Enter),
    ("tab", KeyCode::Tab),
    ("backtab", KeyCode::BackTab),
    ("esc", KeyCode::Esc),
    ("space", KeyCode::Char(' ')),
    ("minus", KeyCode::Char('-')),
    ("plus", KeyCode::Char('+')),
    ("comma", KeyCode::Char(',')),
    ("backspace", KeyCode::Backspace),
    ("del", KeyCode::Delete),
    ("delete", KeyCode::Delete),
    ("insert", KeyCode::Insert),
    ("up", KeyCode::Up),
    ("down", KeyCode::Down),
    ("left", KeyCode::Left),
    ("right", KeyCode::Right),
    ("home", KeyCode::Home),
    ("end", KeyCode::End),
    ("pgup", KeyCode::PageUp),
    ("pageup", KeyCode::PageUp),
    ("pgdn", KeyCode::PageDown),
    ("pagedown", KeyCode::PageDown),
];

/// Ctrl combinations that terminals cannot tell from another key: Ctrl+I sends the same byte as Tab. In the settings,
/// users must write `tab` instead of `ctrl-i`, and so on.
const INDISTINGUISHABLE: &[(char, &str)] = &[('i', "tab"), ('m', "enter"), ('[', "esc")];

impl Key {
    /// Parses `ctrl-k`, `alt-enter`, `f5` or `shift-up`, and the form that help shows, such as `Ctrl+K`.
    pub(super) fn parse(text: &str) -> Result<Key, String> {
        let no_key = || format!("there is no key \"{text}\"; keys are ctrl-k, alt-enter, f5, …");
        let lower = text.to_lowercase();
        let mut modifiers = KeyModifiers::NONE;
        let mut rest = lower.as_str();
        while let Some((modifier, behind)) = ["ctrl", "alt", "shift"].iter().find_map(|name| {
            let behind = rest.strip_prefix(name)?.strip_prefix(['-', '+'])?;
            Some((*name, behind))
        }) {
            modifiers |= match modifier {
                "ctrl" => KeyModifiers::CONTROL,
                "alt" => KeyModifiers::ALT,
                _ => KeyModifiers::SHIFT,
            };
            rest = behind;
        }
        // Without other modifiers, keep the case of a letter: an upper-case letter stands for the key with Shift.
        let mut chars = if modifiers.is_empty() { text } else { rest }.chars();
        let single = chars.next().filter(|_| chars.next().is_none());
        let named = KEY_NAMES.iter().find(|(name, _)| *name == rest);
        let function = rest.strip_prefix('f').and_then(|n| n.parse::<u8>().ok());
        let code = match (single, named, function) {
            (Some(c), ..) if !c.is_control() && !c.is_whitespace() => KeyCode::Char(c),
            (_, Some((_, code)), _) => *code,
            (_, _, Some(n @ 1..=24)) => KeyCode::F(n),
            _ => return Err(no_key()),
        };
        let ctrl = modifiers.contains(KeyModifiers::CONTROL);
        let same = INDISTINGUISHABLE
            .iter()
            .find(|(c, _)| ctrl && code == KeyCode::Char(*c));
        if let Some((_, same)) = same {
            return Err(format!(
                "terminals send the same for \"{text}\" as for {same}: write \"{same}\""
            ));
        }
        if code == KeyCode::Tab && modifiers.contains(KeyModifiers::SHIFT) {
            modifiers.remove(KeyModifiers::SHIFT);
            return Ok(with(KeyCode::BackTab, modifiers));
        }
        if let KeyCode::Char(c) = code
            && modifiers.contains(KeyModifiers::SHIFT)
        {
            if ctrl {
                return Err(format!(
                    "terminals send the same for \"{text}\" without shift"
                ));
            }
            modifiers.remove(KeyModifiers::SHIFT);
            let upper = c.to_uppercase().next().unwrap_or(c);
            return Ok(with(KeyCode::Char(upper), modifiers));
        }
        Ok(with(code, modifiers))
    }

    pub(super) fn from_event(event: &KeyEvent) -> Key {
        let mut modifiers =
            event.modifiers & (KeyModifiers::CONTROL | KeyModifiers::ALT | KeyModifiers::SHIFT);
        if matches!(event.code, KeyCode::Char(_) | KeyCode::BackTab) {
            modifiers.remove(KeyModifiers::SHIFT);
        }
        with(event.code, modifiers)
    }

    /// Returns the label for help, such as `Ctrl+A`, `Alt+Enter` or `F1`.
    pub fn label(&self) -> String {
        let mut label = String::new();
        for (modifier, name) in [
            (KeyModifiers::CONTROL, "Ctrl+"),
            (KeyModifiers::ALT, "Alt+"),
            (KeyModifiers::SHIFT, "Shift+"),
        ] {
            if self.modifiers.contains(modifier) {
                label.push_str(name);
            }
        }
        match self.code {
            KeyCode::Char(' ') => label.push_str("Space"),
            KeyCode::Char(c) if self.modifiers.is_empty() => label.push(c),
            KeyCode::Char(c) if c.is_uppercase() => {
                label.push_str("Shift+");
                label.push(c);
            }
            KeyCode::Char(c) => label.extend(c.to_uppercase()),
            KeyCode::BackTab => label.push_str("Shift+Tab"),
            KeyCode::PageUp => label.push_str("PgUp"),
            KeyCode::PageDown => label.push_str("PgDn"),
            KeyCode::Delete => label.push_str("Del"),
            code => label.push_str(&code.to_string()),
        }
        label
    }
}

/// Formats the key as it is written in the settings, such as `ctrl-a`, `alt-enter` or `f1`.
impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (modifier, name) in [
            (KeyModifiers::CONTROL, "ctrl-"),
            (KeyModifiers::ALT, "alt-"),
            (KeyModifiers::SHIFT, "shift-"),
        ] {
            if self.modifiers.contains(modifier) {
                f.write_str(name)?;
            }
        }
        let named = KEY_NAMES.iter().find(|(_, code)| *code == self.code);
        match (named, self.code) {
            (Some((name, _)), _) => f.write_str(name),
            (None, KeyCode::Char(c)) if c.is_uppercase() => {
                write!(f, "shift-{}", c.to_lowercase())
            }
            (None, KeyCode::Char(c)) => write!(f, "{c}"),
            (None, code) => f.write_str(&code.to_string().to_lowercase()),
        }
    }
}

pub(crate) const fn plain(code: KeyCode) -> Key {
    with(code, KeyModifiers::NONE)
}

pub(crate) const fn ctrl(c: char) -> Key {
    with(KeyCode::Char(c), KeyModifiers::CONTROL)
}

pub(super) const fn ctrl_code(code: KeyCode) -> Key {
    with(code, KeyModifiers::CONTROL)
}

pub(crate) const fn alt(code: KeyCode) -> Key {
    with(code, KeyModifiers::ALT)
}

pub(crate) const fn shift(code: KeyCode) -> Key {
    with(code, KeyModifiers::SHIFT)
}

const fn with(code: KeyCode, modifiers: KeyModifiers) -> Key {
    Key { code, modifiers }
}
