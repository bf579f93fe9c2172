//! The table of a server's frames. Each row becomes a variant of [`ServerFrame`] and a type, such as `answer::Pins`.

use std::collections::{BTreeMap, HashSet};

use super::{
    AppEvent, AppRoom, ExternalMember, FactorSetup, Group, NamedUser, Page, Person, RoomUnread,
    SavedMessage, ThreadSummary, UncalledWord, UrgentMessage, WayIn,
};
use crate::accounts::{self, AuditEntry, DeviceInfo, PersonInfo, TicketInfo, UnconfirmedNode};
use crate::audit::AuditRecord;
use crate::health::{AlarmCount, AlarmKind, LoadSample};
use crate::notify::NotifySettings;
use crate::server::{self, MemberInfo, Message, RoomInfo};
use crate::{MessageId, Origin, Ts, Uid, VersionVector, fact};

frames! {
    /// A frame from a server, one line of JSON. The field `type` names the variant.
    #[non_exhaustive]
    #[serde(tag = "type")]
    #[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
    enum ServerFrame, rows [#[cfg_attr(test, derive(ts_rs::TS))]];

    /// The first line of every connection.
    "connect" Connect(server::Connect),
    /// The client's user and session; answers `user_join`.
    "session" Session(server::Session),
    /// The current state of the room; answers `join`.
    "room" Room(Box<server::Room>),
    /// Confirms a request; answers `leave`, `remove_room`, `away`, `read`, `edit`, `delete`, `react`.
    "ok" Ok(server::Done),
    /// A user has entered the room. Further sessions of the same user that enter it are not reported.
    "user_join" UserJoin(server::UserJoined),
    /// A user has left the room: none of the user's sessions is in it any more.
    "user_leave" UserLeave(server::UserLeft),
    /// For a large room: the users who entered and left since the last `user_list_update`. In the answer to `who`: all
    /// users in the room.
    "user_list_update" UserListUpdate(server::UserListUpdate),
    /// A user went away or came back.
    "away" Away(server::AwayChanged),
    /// A user has a new name.
    "renamed" Renamed(server::Renamed),
    /// Answers `rooms`.
    "rooms" Rooms(server::RoomList),
    /// The room has a new topic.
    "topic" Topic(server::TopicChanged),
    /// The message is stored; answers `send`.
    "sent" Sent(server::Sent),
    /// A message, for everyone in the room.
    "new_message" NewMessage(Message),
    /// A change of a message: its new text, its deletion, or its reactions.
    "message_update" MessageUpdate(server::MessageUpdate),
    /// A page of messages; answers `history`.
    "history" History(server::History),
    /// The client has missed too many events for the server to replay. The client should fetch them with a `history`
    /// request that passes this frame's `since`.
    "gap" Gap(server::Gap),
    /// A user starts or stops typing.
    "typing" Typing(server::Typing),
    /// Another session of the same user has advanced the user's read marker.
    "read" Read(server::ReadMoved),
    /// Answers `search`.
    "results" Results(server::Results),
    /// Answers `ping`.
    "pong" Pong(server::Pong),
    /// Answers `stats`.
    "stats" Stats(Box<crate::stats::Stats>),
    /// The server closes the connection after this frame.
    "disconnect" Disconnect(server::Disconnect),
    /// The request was not carried out.
    "error" Error(server::ErrorFrame),
    "ticket" Ticket(TicketInfo),
    /// Tells the user's devices that the user's rank has changed.
    "rank" Rank {
        rank: fact::Rank,
    },
    /// Tells the user's other devices that a device has signed in.
    "signed_in" SignedIn {
        /// The client and the machine, such as `Firefox on Linux`.
        device: String,
        address: String,
    },
    /// Tells a user that somebody has added them to a private room, or made them a manager of it.
    "invited" Invited {
        room: String,
        /// The name of the user who has added them, or made them a manager.
        by: String,
        /// Whether the user was in the room already, and is one of its managers from now on.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        manager: bool,
    },
    /// Tells the user's other devices that the user has joined a room, so that they open it too.
    "joined" Joined {
        room: String,
    },
    /// Tells a guest that the chat now admits only members and invited people. This guest may stay, but should choose a
    /// password.
    "kept" Kept {},
    /// Tells a user that somebody has muted them (they may read, but not write), or that this has ended.
    "muted" Muted {
        /// `None` if the user is muted in the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// `None` if the user may write again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "String::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        why: String,
    },
    /// Tells a session that its user can no longer see this room.
    "expelled" Expelled {
        room: String,
        /// The room's new name, if the user can still see the room under another name. The client then joins it again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        now: Option<String>,
    },
    /// Tells the sender of a direct message that its recipient, a guest, has moved to another account.
    "successor" Successor {
        /// The conversation with the guest.
        room: String,
        /// The conversation in which the user should write from now on.
        write_to: String,
    },
    /// Tells a user's devices that another device has reset the password as lost. Devices that were signed in before
    /// the reset can undo it until the given time.
    "password_replaced" PasswordReplaced {
        until: Ts,
    },
    /// Says after how many days messages are deleted. Everybody in a room gets this frame when the number changes.
    "retention" Retention {
        /// `None` for the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// For a room, the shorter of its own limit and the chat's. 0 if messages are kept for good.
        days: u32,
        /// If deleting has not begun yet, the earliest time at which it begins.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        from: Option<Ts>,
    },
    "tickets" Tickets {
        tickets: Vec<TicketInfo>,
    },
    /// The devices on which the user is signed in, the most recently seen first.
    "devices" Devices {
        devices: Vec<DeviceInfo>,
        /// If another device has reset the password as lost, the deadline for undoing the reset from this device.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        undo_until: Option<Ts>,
    },
    /// An app and its new token. No later answer contains the token.
    "app" App {
        name: String,
        token: String,
        /// The webhook URL through which other tools, such as Alertmanager, can post messages as this app. Absent if
        /// the node does not know the public URL of the web app.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    "people" People {
        people: Vec<PersonInfo>,
    },
    /// Confirms that a user was removed (banned) from the chat, or that the ban was lifted.
    "removed" Removed {
        user: String,
        /// `false` if the ban was lifted.
        removed: bool,
        /// Whether the chat is open to everybody. If so, the removed user can come back under another name.
        open: bool,
        /// The user's apps (bots or scripts) that can still send messages. The removal revokes only the tokens of apps
        /// that can also read rooms.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
        apps: Vec<String>,
        /// The nodes that have not confirmed the removal yet. On such a node, the user may still be connected.
        nodes: Vec<UnconfirmedNode>,
    },
    "access" Access {
        /// The room, if the answer is about a single room and not about the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        access: accounts::Access,
        /// For an open chat: the guests who were online in the last 30 days. For a closed chat: the guests who may stay
        /// signed in. For a room: the people in it.
        keep: Vec<PersonInfo>,
        nodes: Vec<UnconfirmedNode>,
    },
    "audit" Audit {
        entries: Vec<AuditEntry>,
        /// Whether there are older entries.
        more: bool,
    },
    /// Answers `list_rooms`, `browse_rooms` and `archived_rooms`, in the order of the names.
    "rooms_page" RoomsPage {
        rooms: Vec<RoomInfo>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` or `prefix` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// A room has come or gone since the user last asked `browse_rooms` without counts.
    "rooms_changed" RoomsChanged {},
    /// Answers `rename_room`. It also follows each change of a room that the user is in, and a `join` of a room that is
    /// archived or by a former name.
    "room_state" RoomState(super::RoomState),
    "room_archived" RoomArchived(super::RoomArchived),
    "external_invitation" ExternalInvitation(Box<super::ExternalInvitation>),
    /// Answers `external_members`, in the order of the ids.
    "external_members" ExternalMembers {
        people: Vec<ExternalMember>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    "external_set" ExternalSet(Box<super::ExternalSet>),
    /// Answers `list_people`, in the order of the ids.
    "people_page" PeoplePage {
        people: Vec<PersonInfo>,
        access: accounts::Access,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `list_devices`, in the order of the ids.
    "devices_page" DevicesPage {
        devices: Vec<DeviceInfo>,
        /// If another device has reset the password as lost, the deadline for undoing the reset from this device.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        undo_until: Option<Ts>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    "node_state" NodeState {
        node: String,
        /// False while the node lets nobody in, because it lacks the other nodes' decisions.
        serves: bool,
        /// Why the node lets nobody in, serves only what a backup knew, or cannot use NATS.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The linked nodes that lack many of this node's events.
        behind: Vec<String>,
        /// The messages that a session may send in a second; 0 without a limit.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[cfg_attr(test, ts(skip))]
        rate: Option<u32>,
    },
    /// Answers `fitness`, and follows each change.
    "fitness" Fitness { state: crate::health::Fitness },
    "erased" Erased(super::Erased),
    /// The messages that were written before this time have expired.
    "expired" Expired {
        /// Absent for all rooms and conversations.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        before: Ts,
    },
    /// The user has to sign on again soon, or will be removed until they do.
    "sign_on_due" SignOnDue {
        /// Absent if an earlier notice no longer holds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    /// Answers a request that has nothing to report.
    "done" Done {},
    /// Answers `unread`, in the order of the names.
    "unread" Unread {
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
    "unread_changed" UnreadChanged {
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
    "mentioned" Mentioned { message: Box<Message> },
    /// Comes instead of `mentioned` if some session of the user is in the room. It is for the other sessions.
    "called" Called { message: Box<Message> },
    "mentions" Mentions {
        messages: Vec<Message>,
        /// The ids of those messages that are unread.
        unread: Vec<MessageId>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    "unread_messages" UnreadMessages {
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
    "notify" Notify(Box<NotifySettings>),
    /// Answers `team` and `set_team`, and follows each change.
    "team" Team(super::TeamInfo),
    "team_invitation" TeamInvitation(super::TeamInvitation),
    /// Answers `directory` and `profile`. Without `re`, it has the entries that have changed.
    "directory" Directory {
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
    "room_members" RoomMembers {
        room: String,
        members: Vec<MemberInfo>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// Somebody has become a member of an open room or has left it, or the user has.
    "member_changed" MemberChanged {
        room: String,
        user: NamedUser,
        member: bool,
    },
    "conversation" Conversation {
        room: String,
        /// The other people.
        people: Vec<NamedUser>,
    },
    /// Answers `threads`. It leaves out messages without replies.
    "threads" Threads {
        room: String,
        threads: Vec<ThreadSummary>,
        /// For each reply among the messages that were asked for, the first message of its thread.
        roots: BTreeMap<String, MessageId>,
        /// Those of the replies that were also sent to the room.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        broadcasts: Option<Vec<MessageId>>,
    },
    /// The author of this reply has also sent it to the room.
    "reply_broadcast" ReplyBroadcast { room: String, id: MessageId },
    /// Answers `thread`: the first message and its replies, the oldest first.
    "thread" Thread {
        room: String,
        /// The first message of the thread.
        id: MessageId,
        messages: Vec<Message>,
        more: bool,
        /// The events of the pages among `messages`, the oldest first.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        timeline: Option<Vec<super::PageEvent>>,
    },
    "thread_state" ThreadState(super::ThreadState),
    "followed_threads" FollowedThreads {
        threads: Vec<ThreadState>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// A new reply notifies the user, who follows its thread.
    "thread_called" ThreadCalled {
        /// The thread's first message.
        thread: MessageId,
        message: Box<Message>,
        /// The thread with this reply; absent if the client has to ask.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<Box<ThreadState>>,
    },
    /// The user has read a thread, or has begun or stopped following one.
    "threads_changed" ThreadsChanged {
        /// The only thread that has changed; absent if the client has to ask.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        state: Option<Box<ThreadState>>,
    },
    /// Answers `groups` and `set_group`, and follows each change.
    "groups" Groups {
        groups: Vec<Group>,
        /// Names the banned people whom `set_group` has left out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        warning: Option<String>,
    },
    /// The user's new message has words with `@` that notify nobody. Also answers `uncalled`.
    "uncalled" Uncalled {
        room: String,
        id: MessageId,
        words: Vec<UncalledWord>,
    },
    /// Answers `urgent`, `urgent_messages` and `acknowledge`. Without `re`, it has those that have changed.
    "urgent_messages" UrgentMessages {
        messages: Vec<UrgentMessage>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    "unpageable" Unpageable { names: Vec<String> },
    /// `ics` is the text of an iCalendar file.
    "calendar" Calendar { ics: String },
    /// Answers `report_alerts`. `stored` is absent while further parts have to come.
    "reported" Reported {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        stored: Option<super::StoredReport>,
    },
    "open_alerts" OpenAlerts { messages: Vec<super::AlertMessage> },
    /// Answers `find`, the newest first.
    "found" Found {
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log.
        indexed: bool,
        /// Sentences that say what the query leaves out, and how its authors were understood.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        notes: Option<Vec<String>>,
    },
    /// Answers `preferences`, and follows each change.
    "preferences" Preferences(super::UserPreferences),
    "saved" Saved {
        entries: Vec<SavedMessage>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// The user's list of saved messages has changed.
    "saved_changed" SavedChanged {},
    "picture" Picture {
        uid: Uid,
        /// A JPEG in base64; absent without a picture.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        data: Option<String>,
    },
    "pins" Pins {
        room: String,
        messages: Vec<Message>,
        more: bool,
    },
    "room_files" RoomFiles {
        room: String,
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log, so that files may be missing.
        indexed: bool,
    },
    /// Answers `extra_figures`. It leaves out the nodes that are down.
    "extra_figures" ExtraFigures { nodes: Vec<crate::extra_figures::ExtraFigures> },
    /// Answers `receipts` without `rooms`.
    "receipts" Receipts { rooms: super::RoomReceipts },
    "health" Health(Box<crate::health::Health>),
    /// Answers `load_history`: a sample for each second, the oldest first. It has none if the node is down.
    "load_history" LoadHistory {
        node: String,
        /// The time of the answering node.
        time: Ts,
        samples: Vec<LoadSample>,
    },
    "alarm_counts" AlarmCounts {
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
    "audit_log" AuditLog {
        entries: Vec<AuditRecord>,
        more: bool,
    },
    "admin_table" AdminTable(crate::admin::Table),
    "admin_details" AdminDetails(crate::admin::RowDetails),
    "admin_report" AdminReport(crate::admin::ChangeReport),
    "banned" Banned(super::Banned),
    /// Answers `ways_in`, in the order of the ids.
    "ways_in" WaysIn {
        ways: Vec<WayIn>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `end_access`, with the texts of the first entries that have ended.
    "access_ended" AccessEnded {
        ended: Vec<String>,
        more: u32,
        nodes: Vec<UnconfirmedNode>,
    },
    "second_factor" SecondFactor(Box<super::FactorStatus>),
    "second_factor_policy" SecondFactorPolicy(super::FactorPolicy),
    /// Precedes the error of a `user_join` or `password` that lacks only the right `one_time_code`.
    "second_factor_needed" SecondFactorNeeded {
        /// Present if the chat requires a second factor, and the person has none yet.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        setup: Option<Box<FactorSetup>>,
    },
    "users" Users {
        people: Vec<Person>,
        apps: Vec<NamedUser>,
    },
    "app_rooms" AppRooms { rooms: Vec<AppRoom>, read: bool },
    /// Answers `app_events`, the oldest first.
    "app_events" AppEvents {
        events: Vec<AppEvent>,
        /// Older events are left out.
        after: Ts,
        since: VersionVector,
        more: bool,
    },
    "app_turn" AppTurn { state: super::TurnState },
    "app_conversations" AppConversations {
        users: Vec<Uid>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// The owners are among the administrators too.
    "roles" Roles { administrators: Vec<Uid>, owners: Vec<Uid> },
    "bots" Bots { names: Vec<String> },
    "linked_message" LinkedMessage {
        message: Box<Message>,
    },
    /// Answers `reactions`, the earliest first.
    "reactions" Reactions { reactions: Vec<super::Reaction> },
    /// Answers `find_writers`.
    "writers" Writers { people: Vec<NamedUser> },
    "offline_copy" OfflineCopy(super::offline_copy::CopyPage),
    /// The owner has turned offline copies on or off.
    "offline_copy_changed" OfflineCopyChanged {},
    /// An import has added messages or was undone, or the chat was restored. No live frames tell of those, so clients
    /// load their messages again.
    "history_changed" HistoryChanged {},
    /// Comes before `history_changed`, while clients still have the messages that the restore has lost.
    "restored" Restored(super::restore::Restore),
    /// Says why `offline_copy` is refused: the node has only a backup's data, and may still get more.
    "serves_backup" ServesBackup(super::restore::BackupCoverage),
    "located" Located {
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
    WaysIn [ways] next String;
    Mentions [messages, unread] next Ts;
    FollowedThreads [threads] next Ts;
    Saved [entries] next Ts;
    Found [messages] more Ts;
    Results [messages] more Ts;
    Pins [messages] more Ts;
    RoomFiles [messages] more Ts;
    AuditLog [entries] more Ts;
    Audit [entries] more Ts;
}

/// The notes of the first answer count, because only that one sums up the list.
impl Page for AdminTable {
    type Position = String;

    fn next(&self) -> Option<String> {
        self.next.clone()
    }

    fn with_earlier(mut self, earlier: Option<Self>) -> Self {
        if let Some(earlier) = earlier {
            self.rows.splice(..0, earlier.rows);
            self.notes = earlier.notes;
        }
        self
    }
}

impl Page for Thread {
    type Position = Ts;

    fn next(&self) -> Option<Ts> {
        pages!(@more self messages)
    }

    fn with_earlier(mut self, earlier: Option<Self>) -> Self {
        if let Some(earlier) = earlier {
            self.messages.splice(..0, earlier.messages);
            for event in earlier.timeline.into_iter().flatten() {
                self.timeline.get_or_insert_default().push(event);
            }
        }
        if let Some(timeline) = &mut self.timeline {
            timeline.sort_by_key(|event| event.at);
        }
        self
    }
}

/// A message can be in several answers, of which the last one counts. The oldest message comes first.
impl Page for UrgentMessages {
    type Position = String;

    fn next(&self) -> Option<String> {
        self.next.clone()
    }

    fn with_earlier(mut self, earlier: Option<Self>) -> Self {
        if let Some(mut earlier) = earlier {
            let later: HashSet<_> = self.messages.iter().map(|message| &message.id).collect();
            earlier
                .messages
                .retain(|message| !later.contains(&message.id));
            self.messages.append(&mut earlier.messages);
            self.messages.sort_by_key(|message| message.since);
        }
        self
    }
}
