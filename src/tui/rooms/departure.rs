//! Keeps the user's next words out of the shown room while they are on their way to another one, and after that has
//! failed. People type on without looking, so the command stays in the composer, and those words become part of it.

use crate::model::files::uploads::Place;
use crate::model::state::asking::Topic;
use crate::model::state::{Overlay, State};
use crate::text::sanitize::sanitize_text;

/// A command that leads elsewhere, and waits for the node.
#[derive(Clone)]
pub(crate) struct Departure {
    from: Option<Place>,
    /// The command and a space; empty if a draft was in its way.
    held: String,
}

impl Departure {
    pub(crate) fn begin(state: &mut State, command: &str) -> Departure {
        let mut held = String::new();
        if state.composer().is_idle() {
            held = format!("{command} ");
            put_into_composer(state, &held);
        }
        Departure {
            from: state.composer_place(),
            held,
        }
    }

    /// Returns what the user has typed after the command, or `None` if they have turned to something else.
    pub(crate) fn typed_since(&self, state: &State) -> Option<String> {
        let text = state.composer().text();
        let rest = text
            .strip_prefix(&self.held)
            .filter(|_| state.composer_place() == self.from);
        rest.map(str::to_owned)
    }

    /// Shows the destination, unless the user has turned to something else, and takes their words along.
    pub(crate) fn arrive(self, state: &mut State, show: impl FnOnce(&mut State)) {
        let Some(typed) = self.typed_since(state) else {
            return;
        };
        if self.held.is_empty() {
            show(state);
            return;
        }
        state.composer_mut().reset();
        show(state);
        state.composer_mut().insert(&typed);
    }

    /// Says why the user stays, and gives back the command's `text`.
    pub(crate) fn fail(self, state: &mut State, text: &str, why: String) {
        state.intent.stayed_in.clone_from(&self.from);
        match self.typed_since(state) {
            Some(_) if self.held.is_empty() => interrupt_typing(state, with_unsent(why, text)),
            Some(_) if text.is_empty() => state.flash_error(why),
            Some(typed) => {
                state
                    .composer_mut()
                    .set_text(&format!("{}{text} {typed}", self.held));
                state.flash_error(why);
            }
            None => state.flash_news(with_unsent(why, text)),
        }
    }
}

fn with_unsent(why: String, text: &str) -> String {
    match text {
        "" => why,
        text => format!("{why}. Not sent: {text}"),
    }
}

/// A typed slash replaces the command, as it does any that has failed.
fn put_into_composer(state: &mut State, command: &str) {
    state.composer_mut().insert(command);
    state.input.refused_line = Some(command.to_owned());
}

/// Shows a failure in a notice that takes the typed text until the user closes it.
pub(crate) fn interrupt_typing(state: &mut State, why: String) {
    if state.has_dialog() || state.monitor.open {
        state.flash_news(why);
    } else {
        state.overlay = Overlay::LostRoom {
            text: sanitize_text(&why, false),
            typed: false,
        }
    }
}

/// Fails while it is uncertain in which room the user believes to be.
pub(crate) fn check_arrived(state: &State) -> Result<(), &'static str> {
    if state.is_asking(Topic::Destination) {
        Err("not sent: the other room is not open yet")
    } else {
        Ok(())
    }
}
