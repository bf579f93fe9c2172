//! A type for each frame that can answer a request, with the name of that frame. The frames that came after version 0.2.0
//! are defined here, and are the variants of [`ExtensionBody`] too.

use std::collections::BTreeMap;

use super::{
    Answer, AnyFrame, AppEvent, AppRoom, ExtensionFrame, ExternalMember, FactorSetup, Group,
    NamedUser, Page, Person, RoomUnread, SavedMessage, ThreadSummary, UncalledWord, UrgentMessage,
    WayIn,
};
use crate::accounts::{
    self, AccountAnswer, AuditEntry, DeviceInfo, PersonInfo, TicketInfo, UnconfirmedNode,
};
use crate::audit::AuditRecord;
use crate::health::{AlarmCount, AlarmKind, LoadSample};
use crate::notify::NotifySettings;
use crate::server::{self, MemberInfo, Message, RoomInfo};
use crate::{MessageId, Origin, ServerFrame, Ts, Uid, VersionVector};

released_frames! {
    Session(server::Session),
    Room(Box<server::Room>),
    Ok(server::Done),
    UserListUpdate(server::UserListUpdate),
    Rooms(server::RoomList),
    Topic(server::TopicChanged),
    Sent(server::Sent),
    History(server::History),
    Results(server::Results),
    Pong(server::Pong),
    Stats(Box<crate::stats::Stats>),
    Disconnect(server::Disconnect),
    Error(server::ErrorFrame),
}

account_frames! {
    Retention { room: Option<String>, days: u32, from: Option<Ts> },
    Tickets { tickets: Vec<TicketInfo> },
    Devices { devices: Vec<DeviceInfo>, undo_until: Option<Ts> },
    App { name: String, token: String, url: Option<String> },
    People { people: Vec<PersonInfo> },
    Removed { user: String, removed: bool, open: bool, apps: Vec<String>, nodes: Vec<UnconfirmedNode> },
    Access { room: Option<String>, access: accounts::Access, keep: Vec<PersonInfo>, nodes: Vec<UnconfirmedNode> },
    Audit { entries: Vec<AuditEntry>, more: bool },
}

pub type Ticket = TicketInfo;
answer!(Ticket, AnyFrame::Released(ServerFrame::Account(AccountAnswer::Ticket(ticket))) => ticket);
answer!(ServerFrame, AnyFrame::Released(frame) => frame);
answer!(ExtensionBody, AnyFrame::Extension(frame) => frame.body);

extension_frames! {
    /// Answers `list_rooms`, `browse_rooms` and `archived_rooms`, in the order of the names.
    RoomsPage {
        rooms: Vec<RoomInfo>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` or `prefix` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// A room has come or gone since the user last asked `browse_rooms` without counts.
    RoomsChanged {},
    /// Answers `rename_room`. It also follows each change of a room that the user is in, and a `join` of a room that is
    /// archived or by a former name.
    RoomState(super::RoomState),
    RoomArchived(super::RoomArchived),
    ExternalInvitation(Box<super::ExternalInvitation>),
    /// Answers `external_members`, in the order of the ids.
    ExternalMembers {
        people: Vec<ExternalMember>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    ExternalSet(Box<super::ExternalSet>),
    /// Answers `list_people`, in the order of the ids.
    PeoplePage {
        people: Vec<PersonInfo>,
        access: accounts::Access,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `list_devices`, in the order of the ids.
    DevicesPage {
        devices: Vec<DeviceInfo>,
        /// If another device has reset the password as lost, the deadline for undoing the reset from this device.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        undo_until: Option<Ts>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    NodeState {
        node: String,
        /// False while the node lets nobody in, because it lacks the other nodes' decisions.
        serves: bool,
        /// Why the node lets nobody in, serves only what a backup knew, or cannot use NATS.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The linked nodes that lack many of this node's events.
        behind: Vec<String>,
        /// The messages that a session may send in a second; 0 without a limit. Older nodes do not tell it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[cfg_attr(test, ts(skip))]
        rate: Option<u32>,
    },
    /// Answers `fitness`, and follows each change.
    Fitness { state: crate::health::Fitness },
    Erased(super::Erased),
    /// The messages that were written before this time have expired.
    Expired {
        /// Absent for all rooms and conversations.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        before: Ts,
    },
    /// The user has to sign on again soon, or will be removed until they do.
    SignOnDue {
        /// Absent if an earlier notice no longer holds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    /// Answers a request that has nothing to report.
    Done {},
    /// Answers `unread`, in the order of the names.
    Unread {
        rooms: Vec<RoomUnread>,
        /// The events that the counts include.
        since: VersionVector,
        /// The log that the node writes. While that is the same, the node has lost no event.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        origin: Option<Origin>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// The counts have changed. Unless `reply` or `only_read` says how, the client has to ask `unread` again.
    UnreadChanged {
        /// Absent for all rooms.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// The only change is that this reply, which `thread_called` has brought, is a mention.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        reply: Option<MessageId>,
        /// True if the counts can only have fallen, and any change of a thread comes as `threads_changed`.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        only_read: Option<bool>,
    },
    /// A new message notifies the user, who is not in its room.
    Mentioned { message: Box<Message> },
    /// Comes instead of `mentioned` if some session of the user is in the room. It is for the other sessions.
    Called { message: Box<Message> },
    Mentions {
        messages: Vec<Message>,
        /// The ids of those messages that are unread.
        unread: Vec<MessageId>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    UnreadMessages {
        entries: Vec<super::UnreadMessage>,
        /// The number of unread messages in each room that has an entry.
        rooms: BTreeMap<String, u32>,
        /// In these rooms, the node has stopped counting at its limit. Of the newer messages, it lists only the mentions.
        incomplete: Vec<String>,
        /// The unread messages in all pages, and the mentions among them.
        count: u32,
        mentions: u32,
    },
    /// Answers `notify` and `notify_target`, and follows each change.
    Notify(Box<NotifySettings>),
    /// Answers `team` and `set_team`, and follows each change.
    Team(super::TeamInfo),
    TeamInvitation(super::TeamInvitation),
    /// Answers `directory` and `profile`. Without `re`, it has the entries that have changed.
    Directory {
        people: Vec<Person>,
        /// The ids of the apps that send, or once sent, to rooms that the user may see.
        apps: Vec<Uid>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` or `prefix` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// Answers `room_members`, in the order of the ids.
    RoomMembers {
        room: String,
        members: Vec<MemberInfo>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// Somebody has become a member of an open room or has left it, or the user has.
    MemberChanged {
        room: String,
        user: NamedUser,
        member: bool,
    },
    Conversation {
        room: String,
        /// The other people.
        people: Vec<NamedUser>,
    },
    /// Answers `threads`. It leaves out messages without replies.
    Threads {
        room: String,
        threads: Vec<ThreadSummary>,
        /// For each reply among the messages that were asked for, the first message of its thread.
        roots: BTreeMap<String, MessageId>,
        /// Those of the replies that were also sent to the room.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        broadcasts: Option<Vec<MessageId>>,
    },
    /// The author of this reply has also sent it to the room.
    ReplyBroadcast { room: String, id: MessageId },
    /// Answers `thread`: the first message and its replies, the oldest first.
    Thread {
        room: String,
        /// The first message of the thread.
        id: MessageId,
        messages: Vec<Message>,
        more: bool,
    },
    ThreadState(super::ThreadState),
    FollowedThreads {
        threads: Vec<ThreadState>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// A new reply notifies the user, who follows its thread.
    ThreadCalled {
        /// The thread's first message.
        thread: MessageId,
        message: Box<Message>,
        /// The thread with this reply; absent if the client has to ask.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<Box<ThreadState>>,
    },
    /// The user has read a thread, or has begun or stopped following one.
    ThreadsChanged {
        /// The only thread that has changed; absent if the client has to ask.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<Box<ThreadState>>,
    },
    /// Answers `groups` and `set_group`, and follows each change.
    Groups {
        groups: Vec<Group>,
        /// Names the banned people whom `set_group` has left out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        warning: Option<String>,
    },
    /// The user's new message has words with `@` that notify nobody. Also answers `uncalled`.
    Uncalled {
        room: String,
        id: MessageId,
        words: Vec<UncalledWord>,
    },
    /// Answers `urgent`, `urgent_messages` and `acknowledge`. Without `re`, it has those that have changed.
    UrgentMessages { messages: Vec<UrgentMessage> },
    Unpageable { names: Vec<String> },
    OpenAlerts { messages: Vec<super::AlertMessage> },
    /// Answers `find`, the newest first.
    Found {
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log.
        indexed: bool,
        /// Sentences that say what the query leaves out, and how its authors were understood.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        notes: Option<Vec<String>>,
    },
    /// Answers `preferences`, and follows each change.
    Preferences(super::UserPreferences),
    Saved {
        entries: Vec<SavedMessage>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// The user's list of saved messages has changed.
    SavedChanged {},
    Picture {
        uid: Uid,
        /// A JPEG in base64; absent without a picture.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        data: Option<String>,
    },
    Pins {
        room: String,
        messages: Vec<Message>,
        more: bool,
    },
    RoomFiles {
        room: String,
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log, so that files may be missing.
        indexed: bool,
    },
    /// Answers `extra_figures`. It leaves out the nodes that are down or too old.
    ExtraFigures { nodes: Vec<crate::extra_figures::ExtraFigures> },
    /// Answers `receipts` without `rooms`.
    Receipts { rooms: super::RoomReceipts },
    Health(Box<crate::health::Health>),
    /// Answers `load_history`: a sample for each second, the oldest first. It has none if the node is down or too old.
    LoadHistory {
        node: String,
        /// The time of the answering node.
        time: Ts,
        samples: Vec<LoadSample>,
    },
    AlarmCounts {
        node: String,
        /// Of the whole chat.
        alarms: Vec<AlarmCount>,
        /// The kinds of this node's own alarms.
        #[cfg_attr(test, ts(as = "Vec<String>"))]
        own: Vec<AlarmKind>,
        /// The names and addresses of the nodes that are not running, and do not count as down yet.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        #[cfg_attr(test, ts(skip))]
        stopped: Vec<(String, String)>,
    },
    /// Answers `audit_log`, the newest entry first.
    AuditLog {
        entries: Vec<AuditRecord>,
        more: bool,
    },
    AdminTable(crate::admin::Table),
    AdminDetails(crate::admin::RowDetails),
    AdminReport(crate::admin::ChangeReport),
    Banned(super::Banned),
    /// Answers `ways_in`, in the order of the ids.
    WaysIn {
        ways: Vec<WayIn>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `end_access`, with the texts of the first entries that have ended.
    AccessEnded {
        ended: Vec<String>,
        more: u32,
        nodes: Vec<UnconfirmedNode>,
    },
    SecondFactor(Box<super::FactorStatus>),
    SecondFactorPolicy(super::FactorPolicy),
    /// Precedes the error of a `user_join` or `password` that lacks only the right `one_time_code`.
    SecondFactorNeeded {
        /// Present if the chat requires a second factor, and the person has none yet.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        setup: Option<Box<FactorSetup>>,
    },
    Users {
        people: Vec<Person>,
        apps: Vec<NamedUser>,
    },
    AppRooms { rooms: Vec<AppRoom>, read: bool },
    /// Answers `app_events`, the oldest first.
    AppEvents {
        events: Vec<AppEvent>,
        /// Older events are left out.
        after: Ts,
        since: VersionVector,
        more: bool,
    },
    AppTurn { state: super::TurnState },
    AppConversations {
        users: Vec<Uid>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// The owners are among the administrators too.
    Roles { administrators: Vec<Uid>, owners: Vec<Uid> },
    Bots { names: Vec<String> },
    LinkedMessage {
        message: Box<Message>,
    },
    /// Answers `reactions`, the earliest first.
    Reactions { reactions: Vec<super::Reaction> },
    /// Answers `find_writers`.
    Writers { people: Vec<NamedUser> },
    OfflineCopy(super::offline_copy::CopyPage),
    /// The owner has turned offline copies on or off.
    OfflineCopyChanged {},
    /// An import has added messages or was undone, or the chat was restored. No live frames tell of those, so clients
    /// load their messages again.
    HistoryChanged {},
    /// Comes before `history_changed`, while clients still have the messages that the restore has lost.
    Restored(super::restore::Restore),
    /// Says why `offline_copy` is refused: the node has only a backup's data, and may still get more.
    ServesBackup(super::restore::BackupCoverage),
    Located {
        room: String,
        id: MessageId,
        /// The link to the message; absent if no bridge has told the nodes the web app's address.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
}

// Each page with its lists. The next page begins at the field `next`, or at the time of the last entry if there are `more`.
pages! {
    RoomsPage [rooms] next String;
    ExternalMembers [people] next String;
    PeoplePage [people] next String;
    DevicesPage [devices] next String;
    Unread [rooms] next String;
    Directory [people, apps] next String;
    RoomMembers [members] next String;
    AdminTable [rows] next String;
    WaysIn [ways] next String;
    Mentions [messages, unread] next Ts;
    FollowedThreads [threads] next Ts;
    Saved [entries] next Ts;
    Thread [messages] more Ts;
    Found [messages] more Ts;
    Results [messages] more Ts;
    Pins [messages] more Ts;
    RoomFiles [messages] more Ts;
    AuditLog [entries] more Ts;
    Audit [entries] more Ts;
}
