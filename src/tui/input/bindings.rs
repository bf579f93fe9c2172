//! All key bindings: the released ones of [`keys`](super::keys), and those of later features.
//!
//! [`Action`] and [`BINDINGS`] are public, and a new action would break programs that match on them. So a new key gets
//! a variant of [`FeatureAction`] and a row in [`FEATURE_BINDINGS`].

use std::sync::LazyLock;

use crossterm::event::KeyCode;

use super::key::{Key, alt, ctrl, plain};
use super::keys::{Action, BINDINGS, HelpSection};

/// The action to which a key is bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyAction {
    Released(Action),
    Feature(FeatureAction),
}

/// An action that [`Action`] does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FeatureAction {
    Unfold,
    Confirm,
    Back,
    Mentions,
    Pins,
    MarkRead,
    Thread,
    NewestThread,
    Pin,
    CopyLink,
    MarkUnread,
    Threads,
    Follow,
    AcknowledgeShown,
    Acknowledge,
    SaveForLater,
    Remind,
    Card,
    FoldRooms,
    OnlyUnread,
    Attach,
    Detach,
    Save,
    View,
    Forward,
    Open,
    Bare,
    Links,
    Editor,
    AltPrefix,
    Suspend,
    PaneFilter,
    PaneHelp,
    PaneLeave,
}

/// The section of help, the name in the settings, the default keys, the action and the help text. The name must differ
/// from those of the slash commands, because the switcher finds both by name.
#[rustfmt::skip]
const FEATURE_BINDINGS: &[(HelpSection, &str, &[Key], FeatureAction, &str)] = &[
    (HelpSection::Selecting, "message-unfold", &[plain(KeyCode::Char('z'))], FeatureAction::Unfold, "unfold its long blocks, or fold them"),
    (HelpSection::Selecting, "message-confirm", &[ctrl('y')], FeatureAction::Confirm, "confirm a deletion or removal"),
    (HelpSection::Reading, "show-mentions", &[alt(KeyCode::Char('i'))], FeatureAction::Mentions, "mentions and replies in all rooms"),
    (HelpSection::Reading, "show-pins", &[alt(KeyCode::Char('p'))], FeatureAction::Pins, "pinned messages of this room"),
    (HelpSection::Reading, "newest-thread", &[alt(KeyCode::Char('t'))], FeatureAction::NewestThread, "open the newest thread; again: close it"),
    (HelpSection::Reading, "mark-read", &[alt(KeyCode::Char('r'))], FeatureAction::MarkRead, "mark this room as read"),
    (HelpSection::Selecting, "message-thread", &[plain(KeyCode::Char('t'))], FeatureAction::Thread, "open its thread"),
    (HelpSection::Selecting, "message-pin", &[plain(KeyCode::Char('p'))], FeatureAction::Pin, "pin it, or unpin it"),
    (HelpSection::Selecting, "message-link", &[plain(KeyCode::Char('c'))], FeatureAction::CopyLink, "copy a link to it"),
    (HelpSection::Selecting, "message-unread", &[plain(KeyCode::Char('u'))], FeatureAction::MarkUnread, "mark as unread from here on"),
    (HelpSection::Reading, "show-threads", &[alt(KeyCode::Char('l'))], FeatureAction::Threads, "the threads that you follow"),
    (HelpSection::Reading, "acknowledge-urgent", &[alt(KeyCode::Char('y'))], FeatureAction::AcknowledgeShown, "acknowledge the page that is shown"),
    (HelpSection::Selecting, "message-follow", &[plain(KeyCode::Char('f'))], FeatureAction::Follow, "follow or unfollow its thread"),
    (HelpSection::Selecting, "message-acknowledge", &[plain(KeyCode::Char('a'))], FeatureAction::Acknowledge, "acknowledge it, if it is urgent"),
    (HelpSection::Selecting, "message-later", &[plain(KeyCode::Char('b'))], FeatureAction::SaveForLater, "save it for later, or unsave it"),
    (HelpSection::Selecting, "message-remind", &[plain(KeyCode::Char('m'))], FeatureAction::Remind, "set a reminder for it"),
    (HelpSection::Selecting, "message-author", &[plain(KeyCode::Char('w'))], FeatureAction::Card, "show its author's card"),
    (HelpSection::Rooms, "previous-place", &[alt(KeyCode::Left)], FeatureAction::Back, "return to where you were reading"),
    (HelpSection::Rooms, "fold-rooms", &[alt(KeyCode::Char('o'))], FeatureAction::FoldRooms, "fold this room's section of the list, or unfold it"),
    (HelpSection::Rooms, "only-unread", &[alt(KeyCode::Char('n'))], FeatureAction::OnlyUnread, "list only favourites and unread rooms; again: all"),
    (HelpSection::Writing, "file-attach", &[ctrl('v')], FeatureAction::Attach, "attach a dragged file, a long paste, or the clipboard's image"),
    (HelpSection::Writing, "file-detach", &[ctrl('x')], FeatureAction::Detach, "remove an attached file, or cancel a transfer"),
    (HelpSection::Selecting, "message-save", &[plain(KeyCode::Char('s'))], FeatureAction::Save, "save its files in the download folder"),
    (HelpSection::Selecting, "message-view", &[plain(KeyCode::Char('v'))], FeatureAction::View, "show its images in full size, or read its text file"),
    (HelpSection::Selecting, "message-open", &[plain(KeyCode::Char('O'))], FeatureAction::Open, "open its link or file"),
    (HelpSection::Selecting, "message-bare", &[plain(KeyCode::Char('V'))], FeatureAction::Bare, "show its text alone, to select it with the mouse"),
    (HelpSection::Reading, "show-links", &[ctrl('o')], FeatureAction::Links, "open a link or file of this room"),
    (HelpSection::Writing, "external-editor", &[plain(KeyCode::F(4))], FeatureAction::Editor, "write the message in $EDITOR"),
    (HelpSection::Program, "alt-prefix", &[ctrl('t')], FeatureAction::AltPrefix, "in place of Alt: press it before the other key"),
    (HelpSection::Program, "suspend", &[alt(KeyCode::Char('q'))], FeatureAction::Suspend, "suspend to the shell; fg returns"),
    (HelpSection::Selecting, "message-forward", &[plain(KeyCode::Char('>'))], FeatureAction::Forward, "forward it, with its files"),
    (HelpSection::Monitoring, "pane-filter", &[plain(KeyCode::Char('/'))], FeatureAction::PaneFilter, "filter the lists"),
    (HelpSection::Monitoring, "pane-help", &[plain(KeyCode::Char('?'))], FeatureAction::PaneHelp, "this help"),
    (HelpSection::Monitoring, "pane-leave", &[plain(KeyCode::Char('q'))], FeatureAction::PaneLeave, "quit, or go back to the chat"),
];

/// A row of either table, with the fields of [`Binding`](super::keys::Binding).
pub(crate) struct KeyBinding {
    pub topic: HelpSection,
    pub name: &'static str,
    pub keys: &'static [Key],
    pub action: KeyAction,
    pub help: &'static str,
}

/// The rows of both tables. The released ones come first, so that they have the same index as in [`BINDINGS`].
pub(crate) static ALL_BINDINGS: LazyLock<Vec<KeyBinding>> = LazyLock::new(|| {
    let released = BINDINGS.iter().map(|binding| KeyBinding {
        topic: binding.topic,
        name: binding.name,
        keys: binding.keys,
        action: KeyAction::Released(binding.action),
        help: binding.help,
    });
    let features = FEATURE_BINDINGS.iter();
    let features = features.map(|&(topic, name, keys, action, help)| KeyBinding {
        topic,
        name,
        keys,
        action: KeyAction::Feature(action),
        help,
    });
    released.chain(features).collect()
});

impl KeyAction {
    pub(crate) fn released(self) -> Option<Action> {
        match self {
            KeyAction::Released(action) => Some(action),
            KeyAction::Feature(_) => None,
        }
    }
}
