//! Stores unfinished commands and confirmations, so that they keep their targets while messages arrive.

use std::collections::HashMap;
use std::mem::Discriminant;
use std::ops::Range;

use chat_protocol::{MessageId, Ts};
use ratatui::layout::Position;

use super::{Overlay, State};
use crate::input::composer::Composer;
use crate::input::keys::Action;
use crate::model::files::uploads::Place;
use crate::model::moving_target::MovingTarget;
use crate::model::outcome::Outcome;
use crate::model::panel::Panel;

#[derive(Clone, Debug, Default)]
pub(crate) struct Intent {
    /// Set while the user types a command.
    pub command: Option<CommandTargets>,
    /// The messages on which the keys act that choose their target themselves.
    pub key_targets: HashMap<Action, MovingTarget<MessageId>>,
    /// The composer's last line, if that was a command.
    pub submitted: Option<SubmittedCommand>,
    /// The cell of a recent click, which a second click may hit again.
    pub clicked: Option<ClickedCell>,
    /// Set while the last input is an Enter.
    pub last_enter: Option<PressedEnter>,
    /// The removal that waits for the confirming key.
    pub removal: Option<(Removal, MessageId)>,
    /// The letters that an open list has taken as keys, and the time of the last one. They may begin a sentence.
    pub letters: (String, Ts),
    /// Where the user still is after a failed attempt to go elsewhere, until their next line.
    pub stayed_in: Option<Place>,
    /// How many of the possible full names in the composer's line the node has just looked up.
    pub names_looked_up: usize,
    /// The target of a command that waits for confirmation by a second Enter: the private room to leave for good,
    /// the person whose messages to delete, or the text that an edit would overwrite.
    pub to_confirm: Option<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct ClickedCell {
    pub cell: Position,
    pub at: Ts,
    pub target: MovingTarget<ClickTarget>,
}

/// A press of Enter, with what was on the screen before it.
#[derive(Clone, Debug)]
pub(crate) struct PressedEnter {
    pub at: Ts,
    pub dialog: Option<DialogKind>,
    /// The value of [`Intent::to_confirm`].
    pub question: Option<String>,
    pub draft: Option<SendableDraft>,
}

/// The content of a composer that is not empty.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SendableDraft {
    pub place: Option<Place>,
    pub text: String,
    pub has_files: bool,
}

/// A command that has left the composer, and returns to it if the node rejects one of its requests.
#[derive(Clone, Debug)]
pub(crate) struct SubmittedCommand {
    pub request_ids: Range<i64>,
    pub place: Option<Place>,
    pub composer: Composer,
}

/// The kind of the overlay or panel that takes the keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DialogKind {
    Overlay(Discriminant<Overlay>),
    Panel(Discriminant<Panel>),
    /// A form, question or result of `/admin`, by its serial number.
    AdminScreen(usize),
}

/// The target of a click on a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ClickTarget {
    /// The click would only open, select or close something.
    Harmless,
    Reaction(MessageId, String),
    /// A button of `/admin`, by the number of its screen and its label.
    AdminButton(usize, String),
}

/// The messages that commands meant when the user typed the slash.
#[derive(Clone, Debug)]
pub(crate) struct CommandTargets {
    pub place: Option<Place>,
    /// The room's mark at that time. A click on another message chooses anew.
    pub mark: Option<MessageId>,
    /// The same, if it was on the screen.
    pub marked: Option<MessageId>,
    /// `None` while the room's newest messages are not loaded.
    pub newest: Option<HashMap<TargetKind, MessageId>>,
    /// The urgent messages that were waiting for the user.
    pub pages: Vec<MessageId>,
    /// The message of the command that is typed now, which is shown above the composer.
    pub shown: Option<MessageId>,
}

/// Unless the user has picked a message, a command takes the newest one of its kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum TargetKind {
    Any,
    OfOthers,
    Own,
    Pinned,
    WithLink,
    Thread,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Removal {
    Pin,
    Saved,
    Following,
}

impl State {
    pub(crate) fn ask_to_remove(&mut self, removal: Removal, id: MessageId) -> Outcome {
        let key = self.keys.first(Action::Confirm);
        let key = key.ok_or("no key is bound to message-confirm")?;
        let does = match removal {
            Removal::Pin => "unpins it for everybody",
            Removal::Saved => "unsaves it, and cancels its reminder",
            Removal::Following => "unfollows the thread",
        };
        self.flash_error(format!("{key} {does} · any other key keeps it"));
        self.intent.removal = Some((removal, id));
        Ok(())
    }

    pub(crate) fn command_target(&self) -> Option<&MessageId> {
        self.intent.command.as_ref()?.shown.as_ref()
    }
}
