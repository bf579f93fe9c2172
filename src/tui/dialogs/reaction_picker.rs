//! The reaction picker. A digit chooses one of the first entries, and typing a name finds any emoji.

use chat_protocol::MessageId;
use crossterm::event::KeyEvent;
use ratatui::layout::{Position, Rect};

use crate::input::keys::{Action, typed};
use crate::layout::{PickerParts, reaction_picker};
use crate::model::picker::{Picker, PickerAction};
use crate::model::question;
use crate::model::reaction_picker::{ReactionOption, ReactionPicker};
use crate::model::selection::MessageTarget;
use crate::model::state::{Overlay, State};
use crate::model::unsent;
use crate::reading::selection;
use crate::rows::screen;
use crate::text::emoji;
use crate::writing::sending;

/// Maximum number of emoji to list. The user finds others by typing more of the name.
const FOUND_MAX: usize = 40;

/// Opens the picker for a message in the shown room.
pub fn open(state: &mut State, id: MessageId) {
    let list = Picker::default();
    let mut over = Box::new(ReactionPicker { id, list });
    over.find(state);
    state.overlay = Overlay::Reactions(over);
}

pub fn press(state: &mut State, key: &KeyEvent) {
    let in_sight = visible_entries(state);
    let Overlay::Reactions(over) = &mut state.overlay else {
        return;
    };
    let number = typed(key).and_then(|c| over.numbered(c));
    let pressed = match (state.keys.action(key), number) {
        (Some(Action::Complete), _) => PickerAction::Accept,
        (None, Some(at)) => {
            over.list.at = at;
            PickerAction::Accept
        }
        _ => over.list.press(&state.keys, key, in_sight),
    };
    perform(state, pressed);
}

pub fn paste(state: &mut State, text: &str) {
    let Overlay::Reactions(over) = &mut state.overlay else {
        return;
    };
    let pressed = over.list.insert(text);
    perform(state, pressed);
}

pub fn click(state: &mut State, at: Position) {
    let parts = parts(state);
    let Overlay::Reactions(over) = &mut state.overlay else {
        return;
    };
    let pressed = over.list.click(at, &parts, 1);
    perform(state, pressed);
}

fn perform(state: &mut State, pressed: PickerAction) {
    match pressed {
        PickerAction::Accept => accept(state),
        PickerAction::Close => state.overlay = Overlay::None,
        PickerAction::Move(by) => go(state, by),
        PickerAction::Typed => {
            find(state);
            accept_typed_name(state);
        }
        PickerAction::Program(effect) => state.effects.push(effect),
        PickerAction::Nothing => {}
    }
}

/// Moves the selection in the list by this many entries; negative is up.
pub fn go(state: &mut State, by: isize) {
    let in_sight = visible_entries(state);
    if let Overlay::Reactions(over) = &mut state.overlay {
        over.list.move_by(by, in_sight);
    }
}

fn visible_entries(state: &State) -> usize {
    usize::from(parts(state).list.height)
}

/// Returns the picker's layout: in the area of the messages, next to the message to react to.
pub fn parts(state: &State) -> PickerParts {
    let within = screen::screen_regions(state).messages;
    let Overlay::Reactions(over) = &state.overlay else {
        return reaction_picker(Rect::default(), 0, (0, 0));
    };
    let target = Some(MessageTarget::Post(over.id.clone()));
    let rows = selection::rows(state);
    let first = rows.iter().position(|seen| *seen == target);
    let last = rows.iter().rposition(|seen| *seen == target);
    let row = |at: Option<usize>| u16::try_from(at.unwrap_or(0)).unwrap_or(0);
    reaction_picker(within, over.list.found.len(), (row(first), row(last)))
}

impl ReactionPicker {
    /// Returns whether a digit key picks the entry with that number. Once the user has begun to type a name, digits are
    /// part of the name.
    pub fn are_numbered(&self) -> bool {
        self.list.input.is_empty()
    }

    /// Returns the index of the entry that this digit key picks. Returns `None` once the user has begun to type a name.
    fn numbered(&self, digit: char) -> Option<usize> {
        let at = digit.to_digit(10)?.checked_sub(1)? as usize;
        (self.are_numbered() && at < self.list.found.len()).then_some(at)
    }

    /// Lists emoji that match the input. Without input, lists the common emoji, the message's reactions, and the
    /// user's recent ones.
    fn find(&mut self, state: &State) {
        let typed = self.list.input.text();
        let message = state
            .room()
            .and_then(|room| room.timeline.message(&self.id));
        let waiting = message.map(|stored| unsent::with_waiting(state, stored));
        let there = waiting.as_ref().map(|message| &message.reactions);
        let me = state.reader().map(|me| &me.name);
        let offer = |emoji: &str, name: &str| {
            let names = there.and_then(|there| there.get(emoji));
            let is_offered =
                message.is_some_and(|message| question::offered_answer(message, emoji).is_some());
            ReactionOption {
                emoji: emoji.to_owned(),
                name: name.to_owned(),
                count: names
                    .map_or(0, Vec::len)
                    .saturating_sub(usize::from(is_offered)),
                mine: names.zip(me).is_some_and(|(names, me)| names.contains(me)),
                effect: message.and_then(|message| state.reaction_effect(message, emoji)),
            }
        };
        let named = |emoji: &str| offer(emoji, emoji::name_of(emoji).unwrap_or_default());
        if typed.is_empty() {
            // The common ones come first, so that their digits never change. Only a question has its answers instead.
            let mut listed = if message.is_some_and(question::is_question) {
                question::ANSWERS.map(|(emoji, _)| emoji).to_vec()
            } else {
                emoji::QUICK_REACTIONS.to_vec()
            };
            let of_message = there.into_iter().flat_map(|there| there.keys());
            for emoji in of_message.chain(&state.device.recent_emoji) {
                if listed.len() < FOUND_MAX && !listed.contains(&emoji.as_str()) {
                    listed.push(emoji);
                }
            }
            return self.list.set_items(listed.into_iter().map(named).collect());
        }
        let name = typed.trim().trim_matches(':');
        let found = if name.is_ascii() {
            let found = emoji::find(name, FOUND_MAX);
            found
                .iter()
                .map(|(emoji, name)| offer(emoji, name))
                .collect()
        } else {
            // The user has typed the emoji itself, not its name.
            emoji::parse(name)
                .iter()
                .map(|emoji| named(emoji))
                .collect()
        };
        self.list.set_items(found);
    }
}

/// Updates the list for the current input.
fn find(state: &mut State) {
    let mut overlay = std::mem::take(&mut state.overlay);
    if let Overlay::Reactions(over) = &mut overlay {
        over.find(state);
    }
    state.overlay = overlay;
}

/// Accepts an emoji as soon as the user has typed its name between two colons. One that does more than react is only
/// selected, so that the user reads what it does.
fn accept_typed_name(state: &mut State) {
    let Overlay::Reactions(over) = &mut state.overlay else {
        return;
    };
    let typed = over.list.input.text();
    let name = typed
        .strip_prefix(':')
        .and_then(|typed| typed.strip_suffix(':'));
    let Some(emoji) = name.and_then(emoji::by_name) else {
        return;
    };
    let mut offers = over.list.found.iter();
    if let Some(at) = offers.position(|offer| offer.emoji == emoji) {
        over.list.at = at;
        if over.list.found[at].effect.is_none() {
            accept(state);
        }
    }
}

/// Reacts with the selected emoji, or removes the user's reaction if there is one already. Then returns to the
/// composer.
fn accept(state: &mut State) {
    let Overlay::Reactions(over) = &state.overlay else {
        return;
    };
    let Some(offer) = over.list.chosen() else {
        return;
    };
    let id = over.id.clone();
    let emoji = offer.emoji.clone();
    state.overlay = Overlay::None;
    // React first, because ending the selection may unload this message from the timeline.
    let done = sending::react(state, id, emoji);
    selection::leave(state);
    state.flash_if_failed(done);
}
