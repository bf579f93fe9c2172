//! Key bindings: the defaults in `keys.rs`, changed by the user's settings.

use std::fmt;

use chat_common::nearest_word::nearest;
use crossterm::event::{KeyCode, KeyEvent};

pub use super::key::Key;
use super::keys::{Action, BINDINGS, Binding, HelpSection, ListAction};

/// Maximum number of keys that a hint or the switcher shows for an action.
const LABELS_MAX: usize = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keymap {
    /// The keys of each action, in the order of [`BINDINGS`], the table of all actions.
    keys: Vec<Vec<Key>>,
}

/// A key binding from the user's settings. It replaces all keys of one action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rebinding {
    /// The index of the action in [`BINDINGS`], the table of all actions.
    binding_index: usize,
    keys: Vec<Key>,
}

/// The part of the program in which a binding works. The same key can have different actions in different contexts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KeyContext {
    Chat,
    Pane,
    List,
    Message,
}

fn context_of(topic: HelpSection) -> KeyContext {
    match topic {
        HelpSection::Writing | HelpSection::Reading | HelpSection::Rooms | HelpSection::Program => {
            KeyContext::Chat
        }
        HelpSection::Monitoring => KeyContext::Pane,
        HelpSection::Choosing => KeyContext::List,
        HelpSection::Selecting => KeyContext::Message,
    }
}

impl Default for Keymap {
    fn default() -> Keymap {
        let keys = BINDINGS.iter().map(|binding| binding.keys.to_vec());
        Keymap {
            keys: keys.collect(),
        }
    }
}

impl Keymap {
    /// Applies the user's rebindings to the default bindings. A rebound key loses its default action in the same
    /// `KeyContext`.
    ///
    /// # Errors
    /// If the rebindings bind one key to two actions, or one action twice.
    pub fn rebound(changes: &[Rebinding]) -> Result<Keymap, String> {
        let mut map = Keymap::default();
        for (nth, change) in changes.iter().enumerate() {
            let name = BINDINGS[change.binding_index].name;
            let here = context_of(BINDINGS[change.binding_index].topic);
            for before in &changes[..nth] {
                let other = &BINDINGS[before.binding_index];
                if before.binding_index == change.binding_index {
                    return Err(format!("\"{name}\" is bound twice"));
                }
                let shared = change.keys.iter().find(|key| before.keys.contains(key));
                if let Some(key) = shared.filter(|_| context_of(other.topic) == here) {
                    return Err(format!(
                        "\"{key}\" is bound to both \"{}\" and \"{name}\"",
                        other.name
                    ));
                }
            }
            for (binding, keys) in BINDINGS.iter().zip(&mut map.keys) {
                if context_of(binding.topic) == here {
                    keys.retain(|key| !change.keys.contains(key));
                }
            }
            map.keys[change.binding_index].clone_from(&change.keys);
        }
        Ok(map)
    }

    /// Returns the action of a key in the chat, or None for a character to type or an unbound key.
    pub fn action(&self, event: &KeyEvent) -> Option<Action> {
        self.find_action(event, |topic| context_of(topic) == KeyContext::Chat)
    }

    /// Returns the action of a key in the monitoring pane, where the user types no text.
    pub fn pane_action(&self, event: &KeyEvent) -> Option<Action> {
        let pane = self.find_action(event, |topic| topic == HelpSection::Monitoring);
        pane.or_else(|| self.find_action(event, |topic| topic == HelpSection::Program))
    }

    /// Returns the action of a key in a list, such as the results of a search.
    pub fn choice(&self, event: &KeyEvent) -> Option<ListAction> {
        match self.find_action(event, |topic| topic == HelpSection::Choosing) {
            Some(Action::Choice(choice)) => Some(choice),
            Some(_) | None => None,
        }
    }

    /// Returns the action of a key while a message is selected. No key types text during that time.
    pub fn message_action(&self, event: &KeyEvent) -> Option<Action> {
        let message_action = self.find_action(event, |topic| topic == HelpSection::Selecting);
        let moves = |topic| {
            matches!(
                topic,
                HelpSection::Reading | HelpSection::Rooms | HelpSection::Program
            )
        };
        message_action.or_else(|| self.find_action(event, moves))
    }

    /// Returns the action of a key among the bindings of the sections that `here` accepts.
    pub(crate) fn find_action(
        &self,
        event: &KeyEvent,
        here: impl Fn(HelpSection) -> bool,
    ) -> Option<Action> {
        let pressed = Key::from_event(event);
        let mut bindings = BINDINGS.iter().zip(&self.keys);
        let bound = bindings.find(|(binding, keys)| here(binding.topic) && keys.contains(&pressed));
        bound.map(|(binding, _)| binding.action)
    }

    /// Returns each binding with the label of its keys, which is empty for an unbound action.
    pub fn labelled(&self) -> impl Iterator<Item = (&'static Binding, String)> {
        let bindings = BINDINGS.iter().zip(&self.keys);
        bindings.map(|(binding, keys)| (binding, self.label_of(binding, keys)))
    }

    /// Returns each binding with all of its keys.
    pub(crate) fn all_keys(&self) -> impl Iterator<Item = (&'static Binding, &[Key])> {
        BINDINGS.iter().zip(self.keys.iter().map(Vec::as_slice))
    }

    /// Returns the label of an action's keys, as help shows them.
    pub fn label(&self, action: Action) -> String {
        let found = self
            .labelled()
            .find(|(binding, _)| binding.action == action);
        found.map(|(_, label)| label).unwrap_or_default()
    }

    /// Returns the label of an action's first key, for a hint.
    pub fn first(&self, action: Action) -> Option<String> {
        let mut bindings = BINDINGS.iter().zip(&self.keys);
        let (_, keys) = bindings.find(|(binding, _)| binding.action == action)?;
        keys.first().map(Key::label)
    }

    fn label_of(&self, binding: &Binding, keys: &[Key]) -> String {
        if binding.action == Action::Room(1) && self.numbers_are_as_usual() {
            return "Alt+1…9".to_owned();
        }
        let labels: Vec<String> = keys.iter().take(LABELS_MAX).map(Key::label).collect();
        labels.join(", ")
    }

    fn numbers_are_as_usual(&self) -> bool {
        let mut bindings = BINDINGS.iter().zip(&self.keys);
        bindings.all(|(binding, keys)| {
            !matches!(binding.action, Action::Room(_)) || keys == binding.keys
        })
    }
}

impl Rebinding {
    /// Binds the action with this name to these keys only. Without keys, the action is unbound.
    ///
    /// # Errors
    /// If the action or a key does not exist, or if the key is needed for typing.
    pub fn new(name: &str, keys: &[&str]) -> Result<Rebinding, String> {
        let Some(at) = BINDINGS.iter().position(|binding| binding.name == name) else {
            let names: Vec<&str> = BINDINGS.iter().map(|binding| binding.name).collect();
            let wanted = match nearest(name, names.iter().copied()) {
                Some(near) => format!("there is \"{near}\""),
                None => format!("actions are {}", names.join(", ")),
            };
            return Err(format!("there is no action \"{name}\"; {wanted}"));
        };
        let writes = matches!(
            context_of(BINDINGS[at].topic),
            KeyContext::Chat | KeyContext::List
        ) || BINDINGS[at].action == Action::Confirm;
        let mut parsed: Vec<Key> = Vec::new();
        for text in keys {
            let key = Key::parse(text)?;
            if writes && matches!(key.code, KeyCode::Char(_)) && key.modifiers.is_empty() {
                return Err(format!(
                    "\"{text}\" is a character to write with: put ctrl- or alt- before it"
                ));
            }
            if !parsed.contains(&key) {
                parsed.push(key);
            }
        }
        Ok(Rebinding {
            binding_index: at,
            keys: parsed,
        })
    }

    /// Parses `name=key key` from a command line option.
    ///
    /// # Errors
    /// If the action or a key does not exist, or if the key is needed for typing.
    pub fn parse(text: &str) -> Result<Rebinding, String> {
        let (name, keys) = text
            .split_once('=')
            .ok_or("a binding is ACTION=KEY, such as switcher=ctrl-k")?;
        let keys: Vec<&str> = keys.split_whitespace().collect();
        Rebinding::new(name.trim(), &keys)
    }
}

/// Writes the form that [`Rebinding::parse`] reads, such as `quit=ctrl-q`.
impl fmt::Display for Rebinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let keys: Vec<String> = self.keys.iter().map(Key::to_string).collect();
        write!(
            f,
            "{}={}",
            BINDINGS[self.binding_index].name,
            keys.join(" ")
        )
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::KeyModifiers;

    use super::*;
    use crate::input::keys::TextEdit;
    use crate::input::keys::{MonitorAction, typed};

    fn pressed(code: KeyCode, modifiers: KeyModifiers) -> KeyEvent {
        KeyEvent::new(code, modifiers)
    }

    fn map(changes: &[(&str, &[&str])]) -> Result<Keymap, String> {
        let changes = changes
            .iter()
            .map(|(name, keys)| Rebinding::new(name, keys));
        Keymap::rebound(&changes.collect::<Result<Vec<_>, _>>()?)
    }

    #[test]
    fn no_key_is_bound_twice_and_no_name_given_twice() {
        for here in [
            KeyContext::Chat,
            KeyContext::Pane,
            KeyContext::List,
            KeyContext::Message,
        ] {
            let mut keys: Vec<Key> = Vec::new();
            let bindings = BINDINGS.iter().filter(|b| context_of(b.topic) == here);
            for key in bindings.flat_map(|binding| binding.keys) {
                assert!(!keys.contains(key), "{key} is bound twice");
                keys.push(*key);
            }
        }
        let mut names: Vec<&str> = BINDINGS.iter().map(|binding| binding.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), BINDINGS.len());
    }

    #[test]
    fn a_key_with_a_modifier_has_its_own_action() {
        let keys = Keymap::default();
        let key = |code, modifiers| keys.action(&pressed(code, modifiers));
        assert_eq!(
            key(KeyCode::Enter, KeyModifiers::ALT),
            Some(Action::Edit(TextEdit::NewLine))
        );
        assert_eq!(key(KeyCode::Enter, KeyModifiers::NONE), Some(Action::Send));
        assert_eq!(
            key(KeyCode::Char('3'), KeyModifiers::ALT),
            Some(Action::Room(3))
        );
        assert_eq!(key(KeyCode::Char('a'), KeyModifiers::NONE), None);
        let shifted = pressed(KeyCode::Char('A'), KeyModifiers::SHIFT);
        assert_eq!((keys.action(&shifted), typed(&shifted)), (None, Some('A')));
    }

    #[test]
    fn the_monitoring_pane_has_its_own_keys_and_the_global_ones() {
        let keys = Keymap::default();
        let key = |code| keys.pane_action(&pressed(code, KeyModifiers::NONE));
        assert_eq!(key(KeyCode::Enter), Some(Action::Pane(MonitorAction::Open)));
        assert_eq!(key(KeyCode::Esc), Some(Action::Pane(MonitorAction::Back)));
        assert_eq!(key(KeyCode::F(2)), Some(Action::Monitor));
        assert_eq!(
            (key(KeyCode::Delete), key(KeyCode::Char('x'))),
            (None, None)
        );
    }

    #[test]
    fn key_labels_use_the_names_printed_on_the_keyboard() {
        let keys = Keymap::default();
        assert_eq!(
            keys.label(Action::Edit(TextEdit::NewLine)),
            "Alt+Enter, Ctrl+J"
        );
        assert_eq!(keys.label(Action::PageUp), "PgUp");
        assert_eq!(keys.label(Action::Room(1)), "Alt+1…9");
    }

    #[test]
    fn a_rebound_key_loses_its_previous_action() {
        let keys = map(&[
            ("switcher", &["ctrl-w", "F5"]),
            ("quit", &[]),
            ("room-1", &["alt-shift-j"]),
        ])
        .unwrap();
        let key = |code, modifiers| keys.action(&pressed(code, modifiers));
        let control = KeyModifiers::CONTROL;
        assert_eq!(key(KeyCode::Char('w'), control), Some(Action::Switcher));
        assert_eq!(
            key(KeyCode::F(5), KeyModifiers::NONE),
            Some(Action::Switcher)
        );
        assert_eq!(key(KeyCode::Char('k'), control), None);
        assert_eq!(key(KeyCode::Char('q'), control), None);
        let shifted = KeyModifiers::ALT | KeyModifiers::SHIFT;
        assert_eq!(key(KeyCode::Char('J'), shifted), Some(Action::Room(1)));
        assert_eq!(
            keys.label(Action::Edit(TextEdit::DeleteWordBack)),
            "Alt+Backspace"
        );
        assert_eq!(keys.label(Action::Quit), "");
        assert_eq!(keys.label(Action::Room(1)), "Alt+Shift+J");
    }

    #[test]
    fn rebinding_a_chat_key_does_not_change_lists_or_the_monitoring_pane() {
        let keys = map(&[("previous-room", &["up"]), ("up", &["ctrl-p"])]).unwrap();
        let up = pressed(KeyCode::Up, KeyModifiers::NONE);
        assert_eq!(keys.action(&up), Some(Action::PreviousRoom));
        assert_eq!(keys.choice(&up), Some(ListAction::Up));
        assert_eq!(keys.pane_action(&up), Some(Action::Pane(MonitorAction::Up)));
        assert!(map(&[("pane-sort", &["o"])]).is_ok());
    }

    #[test]
    fn an_invalid_key_binding_is_refused_with_an_explanation() {
        let wrong = |changes: &[(&str, &[&str])]| map(changes).unwrap_err();
        assert_eq!(
            wrong(&[("swicher", &[])]),
            "there is no action \"swicher\"; there is \"switcher\""
        );
        assert!(
            wrong(&[("fly", &[])])
                .starts_with("there is no action \"fly\"; actions are send, new-line,")
        );
        assert_eq!(
            wrong(&[("quit", &["hyper-q"])]),
            "there is no key \"hyper-q\"; keys are ctrl-k, alt-enter, f5, …"
        );
        for text in ["", "ctrl-", "f0", "f25", "ctrl-\u{1b}", "kk", "-", "x-y"] {
            assert!(map(&[("quit", &[text])]).is_err(), "{text}");
        }
        assert_eq!(
            wrong(&[("quit", &["ctrl-m"])]),
            "terminals send the same for \"ctrl-m\" as for enter: write \"enter\""
        );
        assert!(wrong(&[("quit", &["q"])]).contains("to write with"));
        assert!(wrong(&[("quit", &["shift-q"])]).contains("to write with"));
        assert_eq!(
            wrong(&[("quit", &["ctrl-x"]), ("send", &["Ctrl+X"])]),
            "\"ctrl-x\" is bound to both \"quit\" and \"send\""
        );
        assert_eq!(
            wrong(&[("quit", &["f9"]), ("quit", &["f8"])]),
            "\"quit\" is bound twice"
        );
    }

    #[test]
    fn every_default_key_can_be_written_in_the_settings() {
        for binding in BINDINGS.iter() {
            let names: Vec<String> = binding.keys.iter().map(Key::to_string).collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            let bound = Rebinding::new(binding.name, &names).unwrap();
            assert_eq!(bound.keys, binding.keys, "{names:?}");
            assert_eq!(Rebinding::parse(&bound.to_string()), Ok(bound));
            let labels: Vec<String> = binding.keys.iter().map(Key::label).collect();
            let labels: Vec<&str> = labels.iter().map(String::as_str).collect();
            assert_eq!(
                Rebinding::new(binding.name, &labels).unwrap().keys,
                binding.keys
            );
        }
    }

    #[test]
    fn a_setting_takes_alt_q_from_suspending() {
        let map = Keymap::rebound(&[Rebinding::parse("quit=alt-q").unwrap()]).unwrap();
        assert_eq!(map.first(Action::Quit).unwrap(), "Alt+Q");
        assert_eq!(map.first(Action::Suspend), None);
    }
}
