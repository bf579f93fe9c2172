//! The table of key bindings: actions with their names, default keys and help texts. [`keymap`](super::keymap) applies
//! the user's rebindings from the settings.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::key::{Key, alt, ctrl, ctrl_code, plain, shift};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    Send,
    /// An edit of the text in the composer or in another text field.
    Edit(TextEdit),
    /// Inserts the next completion of the word before the cursor.
    Complete,
    /// Inserts the previous completion.
    CompleteBack,
    /// Moves up a line in the composer. In the first line, edits the user's last message or recalls the input history.
    Up,
    /// Moves down a line in the composer, or forward in the input history.
    Down,
    EditLast,
    Resend,
    Attach,
    Detach,
    /// Opens the draft in the user's editor.
    Editor,
    PageUp,
    PageDown,
    ScrollUp,
    ScrollDown,
    /// Goes to the newest message. If that message is already visible, moves the cursor to the end of the line.
    NewestOrEnd,
    Newest,
    FirstUnread,
    /// Searches messages for words.
    Search,
    /// Selects a message, so that the following keys act on that message.
    Select,
    Mentions,
    Pins,
    Links,
    Threads,
    NewestThread,
    MarkRead,
    AcknowledgeShown,
    /// Returns to the place where the user was reading.
    Back,
    FoldRooms,
    OnlyUnread,
    /// Hides the lists of rooms and of people, or shows them.
    SideLists,
    PreviousRoom,
    NextRoom,
    ActiveRoom,
    LastRoom,
    /// Shows the room with this number, counted from 1.
    Room(u8),
    Help,
    /// Opens the switcher, which finds rooms, people and commands by a few letters.
    Switcher,
    /// Switches between the chat and the monitor, a pane with live statistics of all nodes.
    Monitor,
    /// An action in the monitor, the pane with the nodes' statistics.
    Pane(MonitorAction),
    PaneFilter,
    PaneHelp,
    PaneLeave,
    /// An action in a list, such as the results of a search.
    Choice(ListAction),
    /// An action on the selected message.
    Message(MessageAction),
    /// Unfolds the long blocks of the selected message, or folds them.
    Unfold,
    /// Confirms a deletion or a removal.
    Confirm,
    Thread,
    Pin,
    CopyLink,
    MarkUnread,
    Follow,
    Acknowledge,
    SaveForLater,
    Remind,
    /// Shows the card of the selected message's author.
    Card,
    /// Saves the files of the selected message.
    Save,
    View,
    Forward,
    Open,
    /// Shows the text of the selected message alone.
    Bare,
    /// Makes the next key count as pressed with Alt.
    AltPrefix,
    Suspend,
    Redraw,
    /// Closes a dialog, or cancels a reply or an edit.
    Cancel,
    /// Clears the composer. In an empty composer, quits when pressed twice.
    Interrupt,
    Quit,
}

impl Action {
    /// Returns whether the action edits or completes the composer's text, or moves the cursor in it.
    pub fn edits_text(self) -> bool {
        use Action::{Complete, CompleteBack, Down, Edit, EditLast, Resend, Up};
        matches!(
            self,
            Edit(_) | Complete | CompleteBack | Up | Down | EditLast | Resend
        )
    }
}

/// An edit of a text, or a movement of its cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TextEdit {
    NewLine,
    Left,
    Right,
    WordLeft,
    WordRight,
    LineStart,
    LineEnd,
    Backspace,
    Delete,
    DeleteWordBack,
    DeleteWordForward,
    KillToStart,
    KillToEnd,
    Yank,
    Undo,
    Redo,
}

/// An action in the monitor, the pane with the nodes' statistics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MonitorAction {
    Up,
    Down,
    PageUp,
    PageDown,
    First,
    Last,
    Open,
    Back,
    NextList,
    PreviousList,
    Sort,
    Reverse,
    Pause,
}

/// An action in a list with a selected entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ListAction {
    Up,
    Down,
    PageUp,
    PageDown,
    Take,
    Leave,
}

/// An action on the selected message, or a move to another message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MessageAction {
    /// Selects the message above.
    Up,
    Down,
    PageUp,
    PageDown,
    /// Selects the oldest loaded message. Pressed again, loads older ones.
    First,
    Last,
    /// Goes to the message that the selected one replies to.
    RepliedTo,
    Reply,
    React,
    Copy,
    /// Copies the links in the message.
    CopyLinks,
    Edit,
    Delete,
    Resend,
    Discard,
    Leave,
}

/// The section of help that lists a binding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HelpSection {
    Writing,
    Reading,
    Rooms,
    Program,
    /// Keys that work only in the monitoring pane.
    Monitoring,
    /// Keys that work only in a list, such as the results of a search.
    Choosing,
    /// Keys that work only while a message is selected.
    Selecting,
}

impl HelpSection {
    pub const ALL: [HelpSection; 7] = [
        HelpSection::Writing,
        HelpSection::Reading,
        HelpSection::Selecting,
        HelpSection::Rooms,
        HelpSection::Choosing,
        HelpSection::Monitoring,
        HelpSection::Program,
    ];

    pub fn title(self) -> &'static str {
        match self {
            HelpSection::Writing => "Writing",
            HelpSection::Reading => "Reading",
            HelpSection::Rooms => "Rooms",
            HelpSection::Program => "Program",
            HelpSection::Monitoring => "In the monitoring pane",
            HelpSection::Choosing => "In the switcher and other lists",
            HelpSection::Selecting => "On a selected message",
        }
    }
}

pub struct Binding {
    pub topic: HelpSection,
    /// The name of the action in the settings, such as `page-up`.
    pub name: &'static str,
    pub keys: &'static [Key],
    pub action: Action,
    /// The help text, or an empty string if the action is obvious.
    pub help: &'static str,
}

/// All bindings, in the order in which help shows them.
#[rustfmt::skip]
pub const BINDINGS: &[Binding] = {
    use Action::*;
    use KeyCode as K;
    use HelpSection::*;
    &[
        bind(Writing, "send", &[plain(K::Enter)], Send, "send the message, or run the /command"),
        bind(Writing, "new-line", &[alt(K::Enter), ctrl('j')], Edit(self::TextEdit::NewLine), "insert a line break"),
        bind(Writing, "complete", &[plain(K::Tab)], Complete, "complete a name, #room, /command or :emoji:"),
        bind(Writing, "complete-back", &[plain(K::BackTab)], CompleteBack, "previous completion"),
        bind(Writing, "up", &[plain(K::Up)], Up, "up a line; then your last message, then history"),
        bind(Writing, "down", &[plain(K::Down)], Down, "down a line, or forward in the history"),
        bind(Writing, "left", &[plain(K::Left), ctrl('b')], Edit(self::TextEdit::Left), ""),
        bind(Writing, "right", &[plain(K::Right), ctrl('f')], Edit(self::TextEdit::Right), ""),
        bind(Writing, "word-left", &[alt(K::Char('b')), ctrl_code(K::Left)], Edit(self::TextEdit::WordLeft), "back one word"),
        bind(Writing, "word-right", &[alt(K::Char('f')), ctrl_code(K::Right)], Edit(self::TextEdit::WordRight), "forward one word"),
        bind(Writing, "line-start", &[ctrl('a'), plain(K::Home)], Edit(self::TextEdit::LineStart), "start of the line"),
        bind(Writing, "line-end", &[ctrl('e')], Edit(self::TextEdit::LineEnd), "end of the line"),
        bind(Writing, "backspace", &[plain(K::Backspace), ctrl('h')], Edit(self::TextEdit::Backspace), ""),
        bind(Writing, "delete", &[plain(K::Delete), ctrl('d')], Edit(self::TextEdit::Delete), ""),
        bind(Writing, "delete-word-back", &[ctrl('w'), alt(K::Backspace)], Edit(self::TextEdit::DeleteWordBack), "delete the word before the cursor"),
        bind(Writing, "delete-word-forward", &[alt(K::Char('d'))], Edit(self::TextEdit::DeleteWordForward), "delete the word after the cursor"),
        bind(Writing, "kill-to-start", &[ctrl('u')], Edit(self::TextEdit::KillToStart), "delete to the start of the line"),
        bind(Writing, "kill-to-end", &[alt(K::Char('k'))], Edit(self::TextEdit::KillToEnd), "delete to the end of the line"),
        bind(Writing, "yank", &[ctrl('y')], Edit(self::TextEdit::Yank), "paste the text that you deleted last"),
        bind(Writing, "undo", &[ctrl('z'), ctrl('_'), ctrl('7')], Edit(self::TextEdit::Undo), "undo"),
        bind(Writing, "redo", &[alt(K::Char('z'))], Edit(self::TextEdit::Redo), "redo"),
        bind(Writing, "edit-last", &[alt(K::Char('e'))], EditLast, "edit your last message"),
        bind(Writing, "resend", &[ctrl('r')], Resend, "send failed messages again"),
        bind(Writing, "file-attach", &[ctrl('v')], Attach, "attach a dragged file, a long paste, or the clipboard's image"),
        bind(Writing, "file-detach", &[ctrl('x')], Detach, "remove an attached file, or cancel a transfer"),
        bind(Writing, "external-editor", &[plain(K::F(4))], Editor, "write the message in $EDITOR"),
        bind(Reading, "page-up", &[plain(K::PageUp)], PageUp, "scroll up a screen, through the whole history"),
        bind(Reading, "page-down", &[plain(K::PageDown)], PageDown, "scroll down a screen"),
        bind(Reading, "scroll-up", &[shift(K::Up)], ScrollUp, "scroll up a line (or the wheel)"),
        bind(Reading, "scroll-down", &[shift(K::Down), ctrl_code(K::Down)], ScrollDown, "scroll down a line"),
        bind(Reading, "newest-or-end", &[plain(K::End)], NewestOrEnd, "go to the newest message; there: end of the line"),
        bind(Reading, "newest", &[ctrl_code(K::End)], Newest, "go to the newest message"),
        bind(Reading, "first-unread", &[alt(K::Char('u'))], FirstUnread, "go to the first unread message"),
        bind(Reading, "search", &[plain(K::F(3)), alt(K::Char('s'))], Search, "search messages, or return to the results"),
        bind(Reading, "select", &[alt(K::Char('m')), ctrl_code(K::Up)], Select, "select a message: reply, react, thread, pin, …"),
        bind(Reading, "show-mentions", &[alt(K::Char('i'))], Mentions, "mentions and replies in all rooms"),
        bind(Reading, "show-pins", &[alt(K::Char('p'))], Pins, "pinned messages of this room"),
        bind(Reading, "newest-thread", &[alt(K::Char('t'))], NewestThread, "open the newest thread; again: close it"),
        bind(Reading, "mark-read", &[alt(K::Char('r'))], MarkRead, "mark this room or thread as read"),
        bind(Reading, "show-threads", &[alt(K::Char('l'))], Threads, "the threads that you follow"),
        bind(Reading, "acknowledge-urgent", &[alt(K::Char('y'))], AcknowledgeShown, "acknowledge the page that is shown"),
        bind(Reading, "show-links", &[ctrl('o')], Links, "open a link or file of this room"),
        bind(Rooms, "previous-room", &[alt(K::Up), ctrl('p')], PreviousRoom, "room above in the list"),
        bind(Rooms, "next-room", &[alt(K::Down), ctrl('n')], NextRoom, "room below in the list"),
        bind(Rooms, "active-room", &[alt(K::Char('a'))], ActiveRoom, "next unread room or thread"),
        bind(Rooms, "last-room", &[alt(K::Char('/'))], LastRoom, "previously shown room"),
        bind(Rooms, "room-1", &[alt(K::Char('1'))], Room(1), "room by its number"),
        bind(Rooms, "room-2", &[alt(K::Char('2'))], Room(2), ""),
        bind(Rooms, "room-3", &[alt(K::Char('3'))], Room(3), ""),
        bind(Rooms, "room-4", &[alt(K::Char('4'))], Room(4), ""),
        bind(Rooms, "room-5", &[alt(K::Char('5'))], Room(5), ""),
        bind(Rooms, "room-6", &[alt(K::Char('6'))], Room(6), ""),
        bind(Rooms, "room-7", &[alt(K::Char('7'))], Room(7), ""),
        bind(Rooms, "room-8", &[alt(K::Char('8'))], Room(8), ""),
        bind(Rooms, "room-9", &[alt(K::Char('9'))], Room(9), ""),
        bind(Rooms, "previous-place", &[alt(K::Left)], Back, "return to where you were reading"),
        bind(Rooms, "fold-rooms", &[alt(K::Char('o'))], FoldRooms, "fold this room's section of the list, or unfold it"),
        bind(Rooms, "only-unread", &[alt(K::Char('n'))], OnlyUnread, "list only favourites and unread rooms; again: all"),
        bind(Rooms, "side-lists", &[alt(K::Char('h'))], SideLists, "hide the lists of rooms and people, or show them"),
        bind(Program, "switcher", &[ctrl('k'), ctrl('g')], Switcher, "go to a room or person, or run a command"),
        bind(Program, "help", &[plain(K::F(1))], Help, "this help"),
        bind(Program, "monitor", &[plain(K::F(2))], Monitor, "open or close the monitor, on a node's machine"),
        bind(Program, "cancel", &[plain(K::Esc)], Cancel, "close help or a thread; stop replying or editing"),
        bind(Program, "redraw", &[ctrl('l')], Redraw, "redraw the screen"),
        bind(Program, "interrupt", &[ctrl('c')], Interrupt, "clear the line; twice on an empty one: quit"),
        bind(Program, "quit", &[ctrl('q')], Quit, "quit"),
        bind(Program, "alt-prefix", &[ctrl('t')], AltPrefix, "in place of Alt: press it before the other key"),
        bind(Program, "suspend", &[alt(K::Char('q'))], Suspend, "suspend to the shell; fg returns"),
        bind(Choosing, "choose-up", &[plain(K::Up), ctrl('p')], Choice(self::ListAction::Up), "previous entry"),
        bind(Choosing, "choose-down", &[plain(K::Down), ctrl('n')], Choice(self::ListAction::Down), "next entry"),
        bind(Choosing, "choose-page-up", &[plain(K::PageUp)], Choice(self::ListAction::PageUp), ""),
        bind(Choosing, "choose-page-down", &[plain(K::PageDown)], Choice(self::ListAction::PageDown), ""),
        bind(Choosing, "choose-take", &[plain(K::Enter)], Choice(self::ListAction::Take), "open it, or run it"),
        bind(Choosing, "choose-leave", &[plain(K::Esc)], Choice(self::ListAction::Leave), "close the list"),
        bind(Selecting, "message-up", &[plain(K::Up), plain(K::Char('k')), ctrl_code(K::Up)], Message(self::MessageAction::Up), "message above"),
        bind(Selecting, "message-down", &[plain(K::Down), plain(K::Char('j')), ctrl_code(K::Down)], Message(self::MessageAction::Down), "message below"),
        bind(Selecting, "message-page-up", &[plain(K::PageUp)], Message(self::MessageAction::PageUp), ""),
        bind(Selecting, "message-page-down", &[plain(K::PageDown)], Message(self::MessageAction::PageDown), ""),
        bind(Selecting, "message-first", &[plain(K::Char('g')), plain(K::Home)], Message(self::MessageAction::First), "oldest message loaded; again: load more"),
        bind(Selecting, "message-last", &[plain(K::Char('G')), plain(K::End)], Message(self::MessageAction::Last), "newest message"),
        bind(Selecting, "message-answered", &[plain(K::Char('o'))], Message(self::MessageAction::RepliedTo), "message that it replies to"),
        bind(Selecting, "message-reply", &[plain(K::Char('r'))], Message(self::MessageAction::Reply), "reply to it"),
        bind(Selecting, "message-react", &[plain(K::Char('+')), plain(K::Char(':'))], Message(self::MessageAction::React), "react to it, or remove your reaction"),
        bind(Selecting, "message-copy", &[plain(K::Char('y'))], Message(self::MessageAction::Copy), "copy its text to the clipboard (OSC 52)"),
        bind(Selecting, "message-copy-links", &[plain(K::Char('l'))], Message(self::MessageAction::CopyLinks), "copy the links in it"),
        bind(Selecting, "message-edit", &[plain(K::Char('e'))], Message(self::MessageAction::Edit), "edit it, if it is yours"),
        bind(Selecting, "message-delete", &[plain(K::Char('d')), plain(K::Delete)], Message(self::MessageAction::Delete), "delete it, if you may; asks first"),
        bind(Selecting, "message-resend", &[plain(K::Char('R'))], Message(self::MessageAction::Resend), "send it again, if it failed"),
        bind(Selecting, "message-discard", &[plain(K::Char('x'))], Message(self::MessageAction::Discard), "discard it, if it failed"),
        bind(Selecting, "message-leave", &[plain(K::Esc), plain(K::Enter), plain(K::Char('q'))], Message(self::MessageAction::Leave), "back to writing"),
        bind(Selecting, "message-unfold", &[plain(K::Char('z'))], Unfold, "unfold its long blocks, or fold them"),
        bind(Selecting, "message-confirm", &[ctrl('y')], Confirm, "confirm a deletion or removal"),
        bind(Selecting, "message-thread", &[plain(K::Char('t'))], Thread, "open its thread"),
        bind(Selecting, "message-pin", &[plain(K::Char('p'))], Pin, "pin it, or unpin it"),
        bind(Selecting, "message-link", &[plain(K::Char('c'))], CopyLink, "copy a link to it"),
        bind(Selecting, "message-unread", &[plain(K::Char('u'))], MarkUnread, "mark as unread from here on"),
        bind(Selecting, "message-follow", &[plain(K::Char('f'))], Follow, "follow or unfollow its thread"),
        bind(Selecting, "message-acknowledge", &[plain(K::Char('a'))], Acknowledge, "acknowledge it, if it is urgent"),
        bind(Selecting, "message-later", &[plain(K::Char('b'))], SaveForLater, "save it for later, or unsave it"),
        bind(Selecting, "message-remind", &[plain(K::Char('m'))], Remind, "set a reminder for it"),
        bind(Selecting, "message-author", &[plain(K::Char('w'))], Card, "show its author's card"),
        bind(Selecting, "message-save", &[plain(K::Char('s'))], Save, "save its files in the download folder"),
        bind(Selecting, "message-view", &[plain(K::Char('v'))], View, "show its images in full size, or read its text file"),
        bind(Selecting, "message-open", &[plain(K::Char('O'))], Open, "open its link or file"),
        bind(Selecting, "message-bare", &[plain(K::Char('V'))], Bare, "show its text alone, to select it with the mouse"),
        bind(Selecting, "message-forward", &[plain(K::Char('>'))], Forward, "forward it, with its files"),
        bind(Monitoring, "pane-next-list", &[plain(K::Tab)], Pane(self::MonitorAction::NextList), "next list: machines, rooms, links, events"),
        bind(Monitoring, "pane-previous-list", &[plain(K::BackTab)], Pane(self::MonitorAction::PreviousList), "previous list"),
        bind(Monitoring, "pane-up", &[plain(K::Up), plain(K::Char('k'))], Pane(self::MonitorAction::Up), "row above"),
        bind(Monitoring, "pane-down", &[plain(K::Down), plain(K::Char('j'))], Pane(self::MonitorAction::Down), "row below"),
        bind(Monitoring, "pane-page-up", &[plain(K::PageUp)], Pane(self::MonitorAction::PageUp), ""),
        bind(Monitoring, "pane-page-down", &[plain(K::PageDown)], Pane(self::MonitorAction::PageDown), ""),
        bind(Monitoring, "pane-first", &[plain(K::Home)], Pane(self::MonitorAction::First), "first row"),
        bind(Monitoring, "pane-last", &[plain(K::End)], Pane(self::MonitorAction::Last), "last row"),
        bind(Monitoring, "pane-open", &[plain(K::Enter)], Pane(self::MonitorAction::Open), "details of the node or room"),
        bind(Monitoring, "pane-back", &[plain(K::Esc)], Pane(self::MonitorAction::Back), "back to the lists; clear the filter"),
        bind(Monitoring, "pane-sort", &[plain(K::Char('s'))], Pane(self::MonitorAction::Sort), "sort by the next column"),
        bind(Monitoring, "pane-reverse", &[plain(K::Char('r'))], Pane(self::MonitorAction::Reverse), "reverse the order"),
        bind(Monitoring, "pane-pause", &[plain(K::Char(' '))], Pane(self::MonitorAction::Pause), "pause or resume"),
        bind(Monitoring, "pane-filter", &[plain(K::Char('/'))], PaneFilter, "filter the lists"),
        bind(Monitoring, "pane-help", &[plain(K::Char('?'))], PaneHelp, "this help"),
        bind(Monitoring, "pane-leave", &[plain(K::Char('q'))], PaneLeave, "quit, or go back to the chat"),
    ]
};

/// Returns the character that the key types, or `None` for any other key.
pub fn typed(event: &KeyEvent) -> Option<char> {
    let command = KeyModifiers::CONTROL | KeyModifiers::ALT | KeyModifiers::SUPER;
    match event.code {
        KeyCode::Char(c) if !event.modifiers.intersects(command) => Some(c),
        _ => None,
    }
}

const fn bind(
    topic: HelpSection,
    name: &'static str,
    keys: &'static [Key],
    action: Action,
    help: &'static str,
) -> Binding {
    Binding {
        topic,
        name,
        keys,
        action,
        help,
    }
}
