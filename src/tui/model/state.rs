//! The state of the terminal client, as plain data. [`crate::update`] changes the state.
//! [`crate::runtime`] changes the state only when it starts the client, collects the drafts, or shows that data
//! could not be saved.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::accounts::{DeviceInfo, TicketCode};
use chat_protocol::fact::Rank;
use chat_protocol::password::Password;
use chat_protocol::server::UserInfo;
use chat_protocol::{MessageId, Ts, Uid, UserName, request};
use jiff::tz::TimeZone;

use super::device_settings::DeviceSettings;
use super::directory::Directory;
use super::draft::Draft;
use super::event::{Effect, OutboxEntry};
use super::files::Files;
use super::focus::FocusReports;
use super::former_user::FormerUsers;
use super::held_back::HeldBack;
use super::ignored::IgnoredUsers;
use super::monitor::Monitor;
use super::panel::Panel;
use super::password_prompt::PasswordPrompt;
use super::quiet::Quiet;
use super::reaction_picker::ReactionPicker;
use super::room::{JoinPlan, TuiRoom};
use super::search::Search;
use super::selection::Selection;
use super::switcher::Switcher;
use super::timeline::HistoryEdge;
use super::unread::Counting;
use crate::input::composer::Composer;
use crate::input::input_history::InputHistory;
use crate::input::keymap::Keymap;
use crate::text::markup::cache::MarkupCache;
use crate::text::theme::Theme;

pub(crate) mod account;
pub(crate) mod asking;
mod attached;
pub(crate) mod attention;
mod drafts;
pub(crate) mod flash;
pub(crate) mod intent;
mod links;
mod me;
mod nonces;
pub(crate) mod notifications;
pub(crate) mod offline;
mod permissions;
pub(crate) mod personal;
pub(crate) mod requests;
pub(crate) mod room_list;
mod shell;
pub(crate) mod thread_panes;

use self::flash::Flash;
pub use self::me::Me;
pub use self::nonces::Nonces;
pub use self::requests::RoomRequest;
use self::thread_panes::ThreadPane;

/// The notice that the user's password was reset from another device, without the old password.
#[derive(Clone, Debug)]
pub struct PasswordNotice {
    /// Until this time, the user can restore the old password with `/password undo`.
    pub until: Ts,
    pub is_shown: bool,
}

#[derive(Clone, Debug)]
pub struct State {
    /// The wall clock at the last event.
    pub now: Ts,
    /// The time zone in which the client shows times.
    pub zone: TimeZone,
    /// The user's devices, in the order in which `/devices` last numbered them. `/signout` takes such a
    /// number.
    pub devices: Vec<DeviceInfo>,
    /// Set if the user's password was reset from another device, without the old password. The client then tells the
    /// user.
    pub replaced_password: Option<PasswordNotice>,
    pub theme: Theme,
    pub keys: Keymap,
    /// The columns and rows of the terminal.
    pub size: (u16, u16),
    /// Whether the terminal's window has the focus.
    pub focused: bool,
    /// Unless they are proven, `focused` is only a guess.
    pub(crate) focus_reports: FocusReports,
    /// Whether a notifying message has arrived in the shown room while the focus was a guess, and no key has followed.
    pub(crate) awaits_key: bool,
    /// When the window gained the focus. A click right after that selects no message, because the user only clicked to
    /// focus the window.
    pub focused_at: Option<Ts>,
    /// Whether the machine or the program was suspended, and the user has done nothing since. The user may be away, so
    /// messages that arrive then count as unread even in the shown room.
    pub has_slept: bool,
    /// The connection to a node.
    pub link: ConnectionState,
    /// The warning about a server that is not fit, from the longest wording to the shortest.
    pub(crate) server_notice: Option<[&'static str; 3]>,
    /// The name of the node that the client was last connected to. If the next connection leads to another node, the
    /// client tells the user.
    pub last_node: Option<String>,
    pub me: Option<Me>,
    /// The rooms and conversations that the client has opened, in the order of their opening. Empty once the user has
    /// left all of them.
    pub rooms: Vec<TuiRoom>,
    /// The index of the shown room.
    pub active: usize,
    /// The room that was shown before the current one. `Action::LastRoom` switches back to it.
    pub shown_before: Option<String>,
    /// The composer (the text field) that the client shows while no room is open. In it, the user can only run
    /// commands.
    pub roomless: Composer,
    /// The selected message of the shown room. While a message is selected, keys act on this message instead of writing
    /// text.
    pub selection: Option<Selection>,
    pub overlay: Overlay,
    /// The open panel, which lies below the overlay.
    pub(crate) panel: Option<Panel>,
    pub monitor: Monitor,
    /// The message to scroll to as soon as it is loaded. Navigating elsewhere resets this to `None`.
    pub destination: Option<Destination>,
    pub search: Search,
    /// The hours without bell and notifications.
    pub quiet: Option<Quiet>,
    /// Muted rooms. In them, only mentions of this user count as unread.
    pub muted: BTreeSet<String>,
    /// Users whose messages the client hides.
    pub ignored: IgnoredUsers,
    /// Whether texts appear as typed, without formatting.
    pub plain: bool,
    /// Whether the timeline hides who joins and leaves.
    pub hides_joins: bool,
    /// A message that contains one of these words counts as a mention of the user.
    pub words: Arc<[String]>,
    /// When the bell last rang, so that many messages at once ring it only once.
    pub last_bell_at: Option<Ts>,
    /// The notification that waits because the bell rang only a moment ago.
    pub held_back: Option<HeldBack>,
    /// When the user last pressed a key, pasted, clicked or focused the window.
    pub last_input_at: Option<Ts>,
    /// The time of the first key press since the drafts were last saved. Two seconds later, the client saves the drafts
    /// again.
    pub unsaved_input_since: Option<Ts>,
    /// The window's title.
    pub title: String,
    /// The short message to the user on the bottom line of the screen.
    pub flash: Option<Flash>,
    /// The command line that has just failed and is still in the composer. If the next key is a slash, the client
    /// clears the line to start a new command. Any other key resets this field.
    pub refused: Option<String>,
    /// The target of a command that waits for confirmation by a second Enter: the private room to leave for good, or
    /// the person whose messages to delete.
    pub to_confirm: Option<String>,
    /// The user's rights in the chat.
    pub rank: Rank,
    /// Former names of the user's conversation partners that now belong to somebody else. `/msg` asks for confirmation
    /// before it sends a text to such a name.
    pub reused_names: Vec<String>,
    /// Whether the connection to the node is safe from eavesdroppers. Only then does the client send passwords.
    pub is_secure: bool,
    /// The fingerprint of the key that the node has presented; `None` on a connection without TLS.
    pub node_key: Option<String>,
    /// The password that the user has just chosen. Some users type it a second time into the composer, and the client
    /// must not send it as a message.
    pub chosen_password: Option<Password>,
    /// True at the user's first sign-in on this device. When the room list arrives, the client opens the rooms that the
    /// user has read on other devices, and resets this flag.
    pub is_new_device: bool,
    /// Whether to open all rooms that the user has joined on any device. The client does so as soon as it has the list
    /// of rooms, and then sets this to false.
    pub opens_own_rooms: bool,
    /// The one-time code, from another device or from an invitation, with which the user wants to sign in.
    pub ticket: Option<TicketCode>,
    /// The one-time code that was passed to the program at startup. Once the client is signed in, it asks a node what
    /// the code is for.
    pub code_at_start: Option<TicketCode>,
    /// The guest account that the user has left by signing in with a code, if any.
    pub former: FormerUsers,
    /// The last user name that a node has refused. If the user then types an invitation code instead of another name,
    /// the client uses this name with the code.
    pub refused_name: Option<UserName>,
    /// When the user last pressed Ctrl+C in an empty composer. A second Ctrl+C soon after that quits.
    pub interrupted: Option<Ts>,
    /// Whether the next key counts as pressed with Alt.
    pub(crate) adds_alt: bool,
    /// The lines that the user has sent, which the Up key brings back.
    pub sent_lines: InputHistory,
    /// The parsed markup of message texts, so that the client does not parse a text for each draw.
    pub memo: MarkupCache,
    /// The candidates that Tab cycles through.
    pub completion: Option<Completion>,
    /// The names of the rooms in the node's latest room list, which Tab completes.
    pub known_rooms: Vec<String>,
    pub(crate) requests: asking::Requests,
    pub(crate) account: account::Account,
    pub(crate) ssh: account::Ssh,
    /// This user's messages and changes that no node has acknowledged, oldest first.
    pub unsent: Vec<OutboxEntry>,
    /// Saved drafts of rooms that the client has not opened yet. When it opens a room, the draft moves into the room's
    /// composer.
    pub drafts: Vec<Draft>,
    /// Whether to request the list of rooms as soon as there is a connection, for example because an unread count may
    /// be wrong.
    pub lists_rooms: bool,
    /// Whether to save the outbox again, because the client has learned a recipient's user id or new name.
    pub keeps_anew: bool,
    /// When the client last sent a ping.
    pub pinged: Option<Ts>,
    pub(crate) counting: Counting,
    pub(crate) directory: Directory,
    pub(crate) device: DeviceSettings,
    pub(crate) notifications: notifications::Notifications,
    /// The thread that is shown in place of the active room, or beside it.
    pub(crate) thread: Option<Box<ThreadPane>>,
    pub(crate) drafted_threads: Vec<ThreadPane>,
    pub(crate) links: links::PendingLinks,
    pub(crate) intent: intent::Intent,
    pub(crate) attention: attention::AttentionState,
    pub(crate) personal: personal::Personal,
    pub(crate) files: Files,
    pub(crate) offline: offline::Offline,
    pub(crate) shell: shell::Shell,
    /// The words that the user searches for in the help.
    pub(crate) help_query: String,
    /// For each direct conversation that the user has closed, the time of its newest message. The user's own messages
    /// reopen the conversation only if they are newer, because a node may still echo older ones. Any message from the
    /// other person reopens it.
    pub closed_conversations: HashMap<String, Ts>,
    /// Read markers of conversations that the user has closed while offline. The client sends them when it is connected
    /// again.
    pub read_and_closed: Vec<request::Read>,
    /// When the client last sent a read marker. The client uses this time to avoid sending one for every new message.
    pub read_sent: Option<Ts>,
    pub nonces: Nonces,
    pub(crate) next_request_id: i64,
}

/// A message in the shown room to which the client scrolls as soon as the message is loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    Message(MessageId),
    /// The newest message. The client also selects it.
    NewestMessage,
}

/// The state of the connection for the status line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConnectionState {
    /// The client has not tried to connect yet, or a node has refused the user's name and the client waits for another
    /// name or a password.
    NeedsName,
    Connecting {
        address: String,
        attempt: u32,
    },
    Online {
        node: String,
        round_trip: Option<Duration>,
    },
    Offline {
        reason: String,
        /// The time of the next attempt to connect.
        retry_at: Ts,
    },
    /// The node has ended the session, and the client does not connect again.
    Closed {
        reason: String,
    },
}

/// The panel that covers the room view.
#[derive(Clone, Debug, Default)]
pub enum Overlay {
    #[default]
    None,
    /// The help, scrolled down to this row.
    Help { row: usize },
    /// The notice that the user has lost the shown room, or has not reached another. The client drops what the user types while the
    /// notice is open, so that the text does not go to another room. Enter closes the notice. If the user has typed
    /// something (`typed`), closing needs a second Enter.
    LostRoom { text: String, typed: bool },
    /// The link with a new sign-in code or invitation.
    Link(Box<NewLink>),
    /// The prompt for a user name, with the reason for it.
    Name {
        input: Box<Composer>,
        /// Whether the input is a suggested name. If so, it is shown as selected, and typed text replaces it.
        is_suggestion: bool,
        why: String,
    },
    /// The prompt for a password.
    Password(Box<PasswordPrompt>),
    /// The switcher for rooms, people and commands.
    Switcher(Box<Switcher>),
    /// The message search.
    Search,
    /// The reaction picker for a message.
    Reactions(Box<ReactionPicker>),
}

/// A link to the web app, with a new sign-in code or invitation in it.
#[derive(Clone, Debug)]
pub struct NewLink {
    /// A sentence that says what the link is for, with the URL at its end.
    pub text: String,
    pub url: String,
}

/// The candidates that Tab inserts in place of the typed word.
#[derive(Clone, Debug)]
pub struct Completion {
    pub words: Vec<Candidate>,
    /// The index of the selected candidate.
    pub at: usize,
    /// The length of the typed word in Unicode scalar values.
    pub chars: usize,
}

/// A word that Tab can insert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The text to insert.
    pub text: String,
    /// The text in the list of candidates.
    pub label: String,
}

impl State {
    /// Returns the initial state. `seed` is a random number, from which the client makes unique ids for its messages.
    pub fn new(now: Ts, zone: TimeZone, theme: Theme, size: (u16, u16), seed: u64) -> State {
        State {
            now,
            zone,
            devices: Vec::new(),
            replaced_password: None,
            theme,
            keys: Keymap::default(),
            size,
            focused: true,
            focus_reports: FocusReports::Unproven,
            awaits_key: false,
            focused_at: None,
            has_slept: false,
            link: ConnectionState::NeedsName,
            server_notice: None,
            last_node: None,
            me: None,
            rooms: Vec::new(),
            active: 0,
            shown_before: None,
            roomless: Composer::default(),
            selection: None,
            overlay: Overlay::None,
            panel: None,
            monitor: Monitor::default(),
            destination: None,
            search: Search::default(),
            quiet: None,
            muted: BTreeSet::new(),
            ignored: IgnoredUsers::default(),
            plain: false,
            hides_joins: false,
            words: Arc::default(),
            last_bell_at: None,
            held_back: None,
            last_input_at: Some(now),
            unsaved_input_since: None,
            title: String::new(),
            flash: None,
            refused: None,
            to_confirm: None,
            rank: Rank::Guest,
            is_secure: false,
            node_key: None,
            chosen_password: None,
            is_new_device: false,
            opens_own_rooms: false,
            reused_names: Vec::new(),
            ticket: None,
            code_at_start: None,
            former: FormerUsers::default(),
            refused_name: None,
            interrupted: None,
            adds_alt: false,
            sent_lines: InputHistory::default(),
            memo: MarkupCache::default(),
            completion: None,
            known_rooms: Vec::new(),
            requests: Default::default(),
            account: Default::default(),
            ssh: Default::default(),
            unsent: Vec::new(),
            drafts: Vec::new(),
            lists_rooms: false,
            keeps_anew: false,
            pinged: None,
            counting: Counting::default(),
            directory: Directory::default(),
            device: DeviceSettings::default(),
            notifications: Default::default(),
            thread: None,
            drafted_threads: Vec::new(),
            links: Default::default(),
            intent: Default::default(),
            attention: Default::default(),
            personal: Default::default(),
            files: Files::default(),
            offline: Default::default(),
            shell: Default::default(),
            help_query: String::new(),
            closed_conversations: HashMap::new(),
            read_and_closed: Vec::new(),
            read_sent: None,
            nonces: Nonces::new(seed),
            next_request_id: 1,
        }
    }

    /// Returns the shown room, or its thread if one is open.
    pub fn room(&self) -> Option<&TuiRoom> {
        let pane = self.thread.as_deref().map(|pane| &pane.room);
        pane.or(self.rooms.get(self.active))
    }

    pub fn room_mut(&mut self) -> Option<&mut TuiRoom> {
        let pane = self.thread.as_deref_mut().map(|pane| &mut pane.room);
        pane.or(self.rooms.get_mut(self.active))
    }

    /// Returns the composer of the shown room, or the one for commands if no room is open.
    pub fn composer(&self) -> &Composer {
        self.room().map_or(&self.roomless, |room| &room.composer)
    }

    pub fn composer_mut(&mut self) -> &mut Composer {
        let pane = self.thread.as_deref_mut().map(|pane| &mut pane.room);
        match pane.or(self.rooms.get_mut(self.active)) {
            Some(room) => &mut room.composer,
            None => &mut self.roomless,
        }
    }

    pub fn find(&mut self, name: &str) -> Option<&mut TuiRoom> {
        let at = self.index_of(name)?;
        self.rooms.get_mut(at)
    }

    /// Returns the index of the room with this name. A name of the form `@=UID` finds the direct conversation with the
    /// user who has that id.
    pub fn index_of(&self, name: &str) -> Option<usize> {
        let called = |room: &TuiRoom| room.name == name;
        self.rooms.iter().position(called).or_else(|| {
            let uid = name.strip_prefix("@=")?;
            let with = |room: &TuiRoom| room.with.as_ref().is_some_and(|with| with.as_str() == uid);
            self.rooms.iter().position(with)
        })
    }

    /// Returns the index of the room with this name, and opens the room if necessary.
    pub fn open(&mut self, name: &str) -> usize {
        self.index_of(name).unwrap_or_else(|| {
            let mut room = TuiRoom::new(name);
            room.muted = self.muted.contains(name);
            room.group = self.directory.groups.get(name).cloned();
            room.timeline.ignore(&self.ignored);
            self.rooms.push(room);
            let at = self.rooms.len() - 1;
            self.restore_drafts(at);
            at
        })
    }

    /// Returns the user with this name, if that user is listed as online in one of the open rooms.
    pub fn user_called(&self, name: &UserName) -> Option<&UserInfo> {
        let rooms = self.rooms.iter();
        by_name(
            rooms.flat_map(|room| room.people.list.values()),
            name.as_str(),
        )
    }

    /// Returns whether an overlay or a panel is open.
    pub(crate) fn has_dialog(&self) -> bool {
        !matches!(self.overlay, Overlay::None) || self.panel.is_some()
    }

    pub fn is_online(&self) -> bool {
        matches!(self.link, ConnectionState::Online { .. })
    }

    /// Returns an error for the user if there is no connection.
    pub(crate) fn check_online(&self) -> Result<(), &'static str> {
        let why = "not connected: try again later";
        self.is_online().then_some(()).ok_or(why)
    }

    pub fn is_me(&self, uid: &Uid) -> bool {
        self.me.as_ref().is_some_and(|me| me.uid == *uid)
    }

    /// Formats a timestamp in local time.
    pub fn format_time(&self, ts: Ts, form: &str) -> String {
        ts.format(&self.zone, form)
    }

    /// Shows the result of a command as a note in the room where the command was typed. If the room is closed or its
    /// newest messages are not loaded, shows the result on the bottom line instead.
    pub fn add_note(&mut self, room: &str, text: impl Into<String>) {
        let now = self.now;
        let is_shown = self.room().is_some_and(|shown| shown.name == room);
        let found = if is_shown {
            self.room_mut()
        } else {
            self.find(room)
        };
        match found {
            Some(room) if room.timeline.newer == HistoryEdge::End => {
                room.timeline.add_note(now, text.into(), false);
                room.scroll_to_newest();
            }
            Some(_) | None => self.show_flash(text),
        }
    }

    pub fn save_outbox(&self) -> Effect {
        Effect::Keep(self.unsent.clone())
    }

    /// Returns the effect that saves the joined rooms. Conversations are not saved, because the node lists them.
    pub fn save_rooms(&self) -> Effect {
        let is_saved = |room: &&TuiRoom| {
            !room.is_conversation() && !room.is_archived && room.join_plan != JoinPlan::WhenShown
        };
        let rooms = self.rooms.iter().filter(is_saved);
        Effect::KeepRooms(rooms.filter_map(TuiRoom::to_room_ref).collect())
    }

    pub(crate) fn open_help(&mut self, query: &str) {
        query.clone_into(&mut self.help_query);
        self.overlay = Overlay::Help { row: 0 };
    }

    /// Prompts for a name, with `suggested` filled in.
    pub fn ask_name(&mut self, suggested: &str, why: impl Into<String>) {
        let mut input = Box::<Composer>::default();
        input.insert(suggested);
        let why = why.into();
        self.overlay = Overlay::Name {
            input,
            is_suggestion: !suggested.is_empty(),
            why,
        };
    }
}

/// Returns whether two user names count as the same, ignoring case and look-alike letters.
pub fn same_name(one: &str, other: &str) -> bool {
    match (UserName::parse(one), UserName::parse(other)) {
        (Ok(one), Ok(other)) => one.key() == other.key(),
        _ => one == other,
    }
}

/// Returns the user with this name from the list.
pub fn by_name<'a>(people: impl Iterator<Item = &'a UserInfo>, name: &str) -> Option<&'a UserInfo> {
    let mut people = people;
    people.find(|user| same_name(&user.name, name))
}
