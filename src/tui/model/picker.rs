//! A dialog with an input line and a list. The switcher, the search and the reaction picker use it.

use chat_protocol::limits::QUERY_CHARS_MAX;
use crossterm::event::KeyEvent;
use ratatui::layout::Position;

use super::event::Effect;
use crate::input::composer::Composer;
use crate::input::keymap::Keymap;
use crate::input::keys::{Action, ListAction, typed};
use crate::layout::PickerParts;

#[derive(Clone, Debug)]
pub struct Picker<T> {
    pub input: Composer,
    /// The entries of the list.
    pub found: Vec<T>,
    /// The index of the selected entry in `found`.
    pub at: usize,
    /// The index of the first visible entry.
    first_visible: usize,
}

/// The result of a key or a click in the list.
#[derive(Clone, Debug, PartialEq)]
pub enum PickerAction {
    /// Accept the selected entry.
    Accept,
    /// Close the list.
    Close,
    /// Move the selection by this many entries; negative is up.
    Move(isize),
    /// The input has changed.
    Typed,
    /// The key has a global action, such as quitting, and this is its effect.
    Program(Effect),
    Nothing,
}

impl<T> Default for Picker<T> {
    fn default() -> Picker<T> {
        Picker {
            input: Composer::default(),
            found: Vec::new(),
            at: 0,
            first_visible: 0,
        }
    }
}

impl<T> Picker<T> {
    /// Replaces the entries and selects the first one.
    pub fn set_items(&mut self, found: Vec<T>) {
        self.found = found;
        self.at = 0;
        self.first_visible = 0;
    }

    /// Replaces the entries, and keeps the selection on the entry with the same key, if there is one.
    pub(crate) fn replace_items<K: PartialEq>(&mut self, found: Vec<T>, key: impl Fn(&T) -> K) {
        let chosen = self.chosen().map(&key);
        let same = found.iter().position(|entry| Some(key(entry)) == chosen);
        self.at = same.unwrap_or(self.at.min(found.len().saturating_sub(1)));
        self.found = found;
    }

    /// Keeps the entries for which `keep` returns true. The selection stays on its entry, or moves to a neighbour.
    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&mut T) -> bool) {
        let mut from_chosen = self.found.split_off(self.at.min(self.found.len()));
        self.found.retain_mut(&mut keep);
        self.at = self.found.len();
        from_chosen.retain_mut(keep);
        self.found.append(&mut from_chosen);
        self.at = self.at.min(self.found.len().saturating_sub(1));
    }

    pub fn chosen(&self) -> Option<&T> {
        self.found.get(self.at)
    }

    /// Moves the selection within the list. `in_sight` is the number of visible entries.
    pub fn move_by(&mut self, by: isize, in_sight: usize) {
        let last = self.found.len().saturating_sub(1);
        self.choose(self.at.saturating_add_signed(by).min(last), in_sight);
    }

    pub fn choose(&mut self, at: usize, in_sight: usize) {
        self.at = at;
        self.first_visible = self.visible_start(in_sight);
    }

    /// Returns the index of the first visible entry, so that the selected one is visible too. `in_sight` is the number
    /// of entries that fit.
    pub fn visible_start(&self, in_sight: usize) -> usize {
        let lowest = (self.at + 1).saturating_sub(in_sight);
        self.first_visible.clamp(lowest, self.at.max(lowest))
    }

    pub fn press(&mut self, keys: &Keymap, key: &KeyEvent, in_sight: usize) -> PickerAction {
        let page = isize::try_from(in_sight.saturating_sub(1).max(1)).unwrap_or(1);
        match keys.choice(key) {
            Some(ListAction::Take) => return PickerAction::Accept,
            Some(ListAction::Leave) => return PickerAction::Close,
            Some(ListAction::Up) => return PickerAction::Move(-1),
            Some(ListAction::Down) => return PickerAction::Move(1),
            Some(ListAction::PageUp) => return PickerAction::Move(-page),
            Some(ListAction::PageDown) => return PickerAction::Move(page),
            None => {}
        }
        match (keys.action(key), typed(key)) {
            (Some(Action::Quit), _) => PickerAction::Program(Effect::Quit),
            (Some(Action::Redraw), _) => PickerAction::Program(Effect::Redraw),
            (Some(Action::Cancel | Action::Interrupt), _) => PickerAction::Close,
            (Some(action), _) => self.edit(|input| input.apply_single_line(action)),
            (None, Some(c)) => self.insert(c.encode_utf8(&mut [0; 4])),
            (None, None) => PickerAction::Nothing,
        }
    }

    /// Inserts the first line of a text into the input, truncated to the input's length limit.
    pub fn insert(&mut self, text: &str) -> PickerAction {
        let line = text.lines().next().unwrap_or_default();
        self.edit(|input| {
            let room = QUERY_CHARS_MAX.saturating_sub(input.chars());
            input.insert(&line.chars().take(room).collect::<String>());
        })
    }

    fn edit(&mut self, change: impl FnOnce(&mut Composer)) -> PickerAction {
        let before = self.input.text();
        change(&mut self.input);
        if self.input.text() == before {
            PickerAction::Nothing
        } else {
            PickerAction::Typed
        }
    }

    /// Accepts the clicked entry; each entry takes `rows` rows. A click outside the frame closes the list.
    pub fn click(&mut self, at: Position, parts: &PickerParts, rows: usize) -> PickerAction {
        if !parts.frame.contains(at) {
            return PickerAction::Close;
        }
        let in_sight = (usize::from(parts.list.height) / rows).max(1);
        let row = usize::from(at.y.saturating_sub(parts.list.y));
        let clicked = self.visible_start(in_sight) + row / rows;
        if !parts.list.contains(at) || clicked >= self.found.len() {
            return PickerAction::Nothing;
        }
        self.at = clicked;
        PickerAction::Accept
    }
}
