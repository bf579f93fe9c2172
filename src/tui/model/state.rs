//! The state of the terminal client, as plain data. [`crate::update`] changes the state.
//! [`crate::runtime`] changes the state only when it starts the client, collects the drafts, or shows that data
//! could not be saved.

use chat_protocol::fact::Rank;
use chat_protocol::server::UserInfo;
use chat_protocol::{MessageId, RoomRef, Ts, Uid, UserName};
use jiff::tz::TimeZone;

use super::device_settings::DeviceSettings;
use super::directory::Directory;
use super::event::Effect;
use super::files::Files;
use super::monitor::Monitor;
use super::panel::Panel;
use super::password_prompt::PasswordPrompt;
use super::reaction_picker::ReactionPicker;
use super::room::{JoinPlan, TuiRoom};
use super::search::Search;
use super::selection::Selection;
use super::switcher::Switcher;
use super::timeline::HistoryEdge;
use super::unread::Counting;
use crate::input::composer::Composer;
use crate::input::keymap::Keymap;
use crate::text::theme::Theme;

pub(crate) mod account;
pub(crate) mod asking;
mod attached;
pub(crate) mod attention;
mod bell;
mod connection;
mod display;
mod drafts;
mod filters;
pub(crate) mod flash;
mod input;
pub(crate) mod intent;
mod links;
mod me;
mod nonces;
pub(crate) mod notifications;
pub(crate) mod offline;
mod outbox;
mod permissions;
pub(crate) mod personal;
mod reaction_effects;
mod read_markers;
pub(crate) mod requests;
pub(crate) mod room_list;
mod room_listing;
mod shell;
mod sign_in;
pub(crate) mod thread_panes;
mod window;

pub use self::account::PasswordNotice;
pub use self::connection::ConnectionState;
use self::flash::Flash;
pub use self::input::{Candidate, Completion};
pub use self::me::Me;
pub use self::nonces::Nonces;
pub use self::requests::RoomRequest;
use self::thread_panes::ThreadPane;

#[derive(Clone, Debug)]
pub struct State {
    /// The wall clock at the last event.
    pub(crate) now: Ts,
    /// The time zone in which the client shows times.
    pub(crate) zone: TimeZone,
    /// The effects that the handlers of the current event have asked for, in order. `update` returns and clears them.
    pub(crate) effects: Vec<Effect>,
    pub(crate) requests: asking::Requests,
    pub(crate) connection: connection::Connection,

    pub(crate) me: Option<Me>,
    /// The user's rights in the chat.
    pub(crate) rank: Rank,
    pub(crate) sign_in: sign_in::SignIn,
    pub(crate) account: account::Account,
    pub(crate) ssh: account::Ssh,
    pub(crate) shell: shell::Shell,

    pub(crate) theme: Theme,
    pub(crate) keys: Keymap,
    pub(crate) window: window::Window,
    pub(crate) display: display::Display,

    /// The rooms and conversations that the client has opened, in the order of their opening. Empty once the user has
    /// left all of them.
    pub(crate) rooms: Vec<TuiRoom>,
    /// The index of the shown room.
    pub(crate) active: usize,
    /// The room that was shown before the current one. `Action::LastRoom` switches back to it.
    pub(crate) shown_before: Option<String>,
    /// The thread that is shown in place of the active room, or beside it.
    pub(crate) thread: Option<Box<ThreadPane>>,
    /// The selected message of the shown room. While a message is selected, keys act on this message instead of writing
    /// text.
    pub(crate) selection: Option<Selection>,
    /// The message to scroll to as soon as it is loaded. Navigating elsewhere resets this to `None`.
    pub(crate) destination: Option<Destination>,
    pub(crate) room_list: room_listing::RoomListing,

    pub(crate) overlay: Overlay,
    /// The open panel, which lies below the overlay.
    pub(crate) panel: Option<Panel>,
    pub(crate) monitor: Monitor,
    pub(crate) search: Search,
    /// The short message to the user on the bottom line of the screen.
    pub(crate) flash: Option<Flash>,

    pub(crate) input: input::Input,
    pub(crate) intent: intent::Intent,
    pub(crate) drafts: drafts::Drafts,
    pub(crate) outbox: outbox::Outbox,
    pub(crate) files: Files,
    pub(crate) links: links::PendingLinks,

    pub(crate) counting: Counting,
    pub(crate) read_markers: read_markers::ReadMarkers,
    pub(crate) attention: attention::AttentionState,
    pub(crate) notifications: notifications::Notifications,
    pub(crate) filters: filters::Filters,
    pub(crate) bell: bell::Bell,

    pub(crate) directory: Directory,
    pub(crate) personal: personal::Personal,
    pub(crate) device: DeviceSettings,
    pub(crate) offline: offline::Offline,
}

/// A message in the shown room to which the client scrolls as soon as the message is loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    Message(MessageId),
    /// The newest message. The client also selects it.
    NewestMessage,
}

/// The panel that covers the room view.
#[derive(Clone, Debug, Default)]
pub enum Overlay {
    #[default]
    None,
    /// The help, scrolled down to this row.
    Help { row: usize },
    /// The notice that the user has lost the shown room or a prompt, or has not reached another room. The client drops
    /// what the user types while the notice is open, so that the text does not go to the wrong room. Enter closes the notice. If the user has typed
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

impl State {
    /// Returns the initial state. `seed` is a random number, from which the client makes unique ids for its messages.
    pub fn new(now: Ts, zone: TimeZone, theme: Theme, size: (u16, u16), seed: u64) -> State {
        State {
            now,
            zone,
            effects: Vec::new(),
            requests: Default::default(),
            connection: Default::default(),
            me: None,
            rank: Rank::Guest,
            sign_in: Default::default(),
            account: Default::default(),
            ssh: Default::default(),
            shell: Default::default(),
            theme,
            keys: Keymap::default(),
            window: window::Window::new(size, now),
            display: Default::default(),
            rooms: Vec::new(),
            active: 0,
            shown_before: None,
            thread: None,
            selection: None,
            destination: None,
            room_list: Default::default(),
            overlay: Overlay::None,
            panel: None,
            monitor: Monitor::default(),
            search: Search::default(),
            flash: None,
            input: Default::default(),
            intent: Default::default(),
            drafts: Default::default(),
            outbox: outbox::Outbox::new(seed),
            files: Files::default(),
            links: Default::default(),
            counting: Counting::default(),
            read_markers: Default::default(),
            attention: Default::default(),
            notifications: Default::default(),
            filters: Default::default(),
            bell: Default::default(),
            directory: Directory::default(),
            personal: Default::default(),
            device: DeviceSettings::default(),
            offline: Default::default(),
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
        self.room()
            .map_or(&self.input.roomless_composer, |room| &room.composer)
    }

    pub fn composer_mut(&mut self) -> &mut Composer {
        let pane = self.thread.as_deref_mut().map(|pane| &mut pane.room);
        match pane.or(self.rooms.get_mut(self.active)) {
            Some(room) => &mut room.composer,
            None => &mut self.input.roomless_composer,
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
            room.muted = self.filters.muted.contains(name);
            room.group = self.directory.groups.get(name).cloned();
            room.timeline.ignore(&self.filters.ignored);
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
        matches!(self.connection.status, ConnectionState::Online { .. })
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

    /// Returns the effects that the handlers have added since the last call.
    pub(crate) fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    /// Saves the outbox after this event. Only the last version is written, because it has all changes.
    pub fn save_outbox(&mut self) {
        self.effects
            .retain(|effect| !matches!(effect, Effect::Keep(_)));
        self.effects.push(Effect::Keep(self.outbox.entries.clone()));
    }

    pub fn save_rooms(&mut self) {
        self.effects.push(Effect::KeepRooms(self.rooms_to_save()));
    }

    /// Returns the joined rooms. Conversations are not saved, because the node lists them.
    pub(crate) fn rooms_to_save(&self) -> Vec<RoomRef> {
        let is_saved = |room: &&TuiRoom| {
            !room.is_conversation() && !room.is_archived && room.join_plan != JoinPlan::WhenShown
        };
        let rooms = self.rooms.iter().filter(is_saved);
        rooms.filter_map(TuiRoom::to_room_ref).collect()
    }

    pub(crate) fn open_help(&mut self, query: &str) {
        query.clone_into(&mut self.input.help_query);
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
