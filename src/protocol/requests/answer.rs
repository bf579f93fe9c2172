//! The table of a server's frames. Each row becomes a variant of [`ServerFrame`] and a type, such as `answer::Pins`.
//!
//! The comments of the rows and of their fields become a part of `docs/reference/REQUESTS.md`.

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

    /// The [first line](../PROTOCOL.md#2-opening) of every connection.
    "connect" Connect(server::Connect),
    /// The user who is signed in, and the `token` that signs them in again. A member's frame has `"guest":false`, and their
    /// role as `rank`. After an invitation, the client joins the `rooms`. `former` is a member's old name, by which others
    /// can still mention them for 90 days.
    "session" Session(server::Session),
    /// The state of a room that the session has entered. `created` says that this request has created it, so that a client
    /// can notice a misspelt name. If several users join at once, only one of them gets `created`. `users` has 100 of the
    /// `total` at most, `read` is the user's read marker, and `retention` the days after which messages are deleted.
    "room" Room(Box<server::Room>),
    /// Confirms a request. If the request has written an event, the frame has the event's `ts`, `origin` and `seq`.
    "ok" Ok(server::Done),
    /// A user has entered the room. Further sessions of the same user that enter it are not reported.
    "user_join" UserJoin(server::UserJoined),
    /// A user's last session has left the room. `reason` is `leave`, `quit`, `lost`, or that of a `disconnect`. Only
    /// `leave` means more than that the user has gone offline.
    "user_leave" UserLeave(server::UserLeft),
    /// In a room with over 100 users online: those who have `joined` and `left` since the last such frame. `left` has their
    /// `uid`s. With `users`, it replaces the list, as in the answer to `who`. A private room of up to 100 members also gets
    /// it when its `members` change.
    "user_list_update" UserListUpdate(server::UserListUpdate),
    /// A user went away or came back.
    "away" Away(server::AwayChanged),
    /// A user has a new name. That also happens after a network partition in which two users got the same name: the earlier
    /// user keeps it.
    "renamed" Renamed(server::Renamed),
    /// The list of rooms. Each entry has these fields:
    ///
    /// - `joined`: this session is in the room.
    /// - `own`: the user is a member, so clients open the room at each start. `lobby` is never `own`.
    /// - `visited`: the user has read the room and not left it, so a new device can open it.
    /// - `unread`: the messages after the read marker. In `own` and private rooms, it leaves out the user's own, deleted
    ///   and ignored ones. It is 0 for a public room that is neither `joined`, `visited`, nor among the 200 with the newest
    ///   messages.
    /// - `user`: the old name of the other person, in a conversation that is named by their `uid`.
    "rooms" Rooms(server::RoomList),
    /// The room has a new topic.
    "topic" Topic(server::TopicChanged),
    /// The message [is stored](../PROTOCOL.md#4-messages) on at least `copies` nodes.
    "sent" Sent(server::Sent),
    /// A message, for every session in the room. Lists of messages have the same fields. `late` marks a message that a node
    /// stored more than 5 s after its `ts`, and behind newer ones.
    "new_message" NewMessage(Message),
    /// A change of a message: its new text, its deletion, or its reactions.
    "message_update" MessageUpdate(server::MessageUpdate),
    /// A page of messages. For a direct conversation, `with` has the other user's `uid`, and `here` if they are online.
    "history" History(server::History),
    /// The client has missed too many events for the server to replay. The client should fetch them with a `history`
    /// request that passes this frame's `since`.
    "gap" Gap(server::Gap),
    /// A user starts or stops typing. Hide the notice after 6 s without another one, or when the user's message arrives.
    "typing" Typing(server::Typing),
    /// Another session of the same user has advanced the user's read marker.
    "read" Read(server::ReadMoved),
    /// The messages that `search` has found. `"indexed":false` says that a later search may find more.
    "results" Results(server::Results),
    /// A sign of life. `"stores":false` says that the node cannot write to its disk, or that the disk is stalled. The node
    /// then shows no new messages, not even those from other nodes.
    "pong" Pong(server::Pong),
    /// The nodes, and perhaps their statistics. `nodes` leaves out a node for two minutes after a normal shutdown. After
    /// that time, and at once for a lost node, it lists the node until it is forgotten. `down_s` is then the seconds since
    /// the answering node was last connected to it. A node that listens on all interfaces gives the `address` of the
    /// interface that leads to the client.
    ///
    /// `figures` has the nodes that have answered within a second. Times are microseconds unless the name says otherwise,
    /// and sizes are bytes. The counters from `merged` to `links_refused` count since the node's start.
    ///
    /// | field of `figures` | says |
    /// |---|---|
    /// | `sessions`, `connections`, `rooms` | open here, with those of bridges; the public rooms |
    /// | `messages_per_s`, `deliveries_per_s` | in the last full second; `messages` and `deliveries` since the start |
    /// | `commit_us`, `delivery_us` | from a message's arrival to the disk, and to the sockets, in the last one to two minutes. A node with 100 connections or more measures every sixteenth write |
    /// | `store_queue`, `slow_readers` | requests that wait for the database; readers that catch up from it |
    /// | `memory_bytes`, `cpu_ms` | of the whole process, so all nodes in one process say the same |
    /// | `store_bytes`, `events` | the size of the database; the events in it |
    /// | `peers` | each other node, with the `lag_events` that it has not confirmed, and `clock_offset_us`, its clock less this one's. `up` and `heard` both say that there is a connection. `queued` counts the frames that wait to be written to it |
    /// | `merged`, `late` | events that were missed and fetched; messages that came after newer ones |
    /// | `refused`, `throttled` | requests that got an error; those that came too fast, and surplus connections |
    /// | `faults`, `commits_failed` | requests that failed by the node's fault; transactions that were not written |
    /// | `replays`, `gaps` | readers that fell behind what is in memory; readers that got `gap` |
    /// | `links_refused` | connections and frames that the peer port has rejected; `datagrams_refused` is always 0 |
    /// | `top_rooms` | the 20 rooms with the most messages in the last minute, the busiest first, without direct conversations |
    /// | `bridges` | the connected bridges, absent if there is none. `certificate_expires` is the `ts` at which the certificate for browsers expires |
    /// | `alarms` | what a person should look at, in words |
    "stats" Stats(Box<crate::stats::Stats>),
    /// The server closes the connection after this frame. `reason` is `quit`, `shutting_down`, `kicked`, `banned`, `flood`,
    /// `too_many_connections` or `replaced`.
    "disconnect" Disconnect(server::Disconnect),
    /// The request has [failed](../PROTOCOL.md#8-errors).
    "error" Error(server::ErrorFrame),
    /// A ticket. `url` opens the web app with it, and is absent if the nodes do not know the public address.
    "ticket" Ticket(TicketInfo),
    /// The user's role has changed.
    "rank" Rank {
        rank: fact::Rank,
    },
    /// Tells the user's other devices that a device has signed in.
    "signed_in" SignedIn {
        /// The client and the machine, such as `Firefox on Linux`.
        device: String,
        address: String,
    },
    /// Somebody has added the user to a private room, or made them its moderator.
    "invited" Invited {
        room: String,
        /// The name of the user who has added them, or made them a moderator.
        by: String,
        /// Whether the user was in the room already, and is one of its moderators from now on.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        manager: bool,
    },
    /// The user has become a member of a room, so the client joins it.
    "joined" Joined {
        room: String,
    },
    /// Tells a guest that the chat now admits only members and invited people. This guest may stay, but should choose a
    /// password.
    "kept" Kept {},
    /// Tells a user that somebody has muted them (they may read, but not write), or that this has ended.
    "muted" Muted {
        /// Absent if the user is muted in the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// Absent if the user may write again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "String::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        why: String,
    },
    /// The session is no longer in this room, and gets nothing more of it.
    "expelled" Expelled {
        room: String,
        /// The room's new name, if the user can still see the room under another name. The client then joins it again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        now: Option<String>,
    },
    /// The guest to whom the user has written has moved to another account. It comes once in a session.
    "successor" Successor {
        /// The conversation with the guest.
        room: String,
        /// The conversation in which the user should write from now on.
        write_to: String,
    },
    /// Tells a user's devices that another device has reset the password as lost. Devices that were signed in before the
    /// reset can undo it until the given time. The notice comes at once, or with a device's next `session`.
    "password_replaced" PasswordReplaced {
        until: Ts,
    },
    /// Says after how many days messages are deleted. Everybody in a room gets this frame when the number changes.
    "retention" Retention {
        /// Absent for the whole chat.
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
    /// The devices on which the user is signed in, the most recently seen first. `targets` has the titles of the
    /// notification devices and addresses that a device has added. A device with an SSH key has the name `SSH SHA256:…`.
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
    /// A user was banned, or the ban was lifted.
    "removed" Removed {
        user: String,
        /// `false` if the ban was lifted.
        removed: bool,
        /// Whether the chat is open to everybody. If so, the banned user can come back under another name.
        open: bool,
        /// The user's apps (bots or scripts) that can still send messages. The ban revokes only the tokens of apps
        /// that can also read rooms.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
        apps: Vec<String>,
        /// The nodes that have not confirmed the ban yet. On such a node, the user may still be connected.
        nodes: Vec<UnconfirmedNode>,
    },
    "access" Access {
        /// The room, if the answer is about a single room and not about the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        access: accounts::Access,
        /// For an open chat: the guests who were online in the last 30 days. For an invite-only chat: the guests who may stay
        /// signed in. For a room: the people in it.
        keep: Vec<PersonInfo>,
        nodes: Vec<UnconfirmedNode>,
    },
    "audit" Audit {
        entries: Vec<AuditEntry>,
        /// Whether there are older entries.
        more: bool,
    },
    /// A page of rooms, in the order of the names. The entries are as in `rooms`.
    "rooms_page" RoomsPage {
        rooms: Vec<RoomInfo>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
        /// True if `bounded` or `prefix` has left some out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        partial: Option<bool>,
    },
    /// A room has come or gone since the user last asked `browse_rooms` without counts. Many clients get it together, so
    /// wait a random time before asking again.
    "rooms_changed" RoomsChanged {},
    /// A room's present name, its `former` names, and whether it is archived. It follows each change of a room that the
    /// user is in. It also comes, before or after the answer, for a `join` of an archived room or by an old name.
    "room_state" RoomState(super::RoomState),
    "room_archived" RoomArchived(super::RoomArchived),
    "external_invitation" ExternalInvitation(Box<super::ExternalInvitation>),
    /// Answers `external_members`, in the order of the ids.
    "external_members" ExternalMembers {
        people: Vec<ExternalMember>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// The result of `set_external`. `stopped_apps` and `no_longer_moderates` list its side effects, if there are any.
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
        /// False while the node lets nobody in, because it lacks the other nodes' account changes.
        serves: bool,
        /// Why the node lets nobody in, serves only what a backup knew, or cannot use NATS.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The connected nodes that lack many of this node's events.
        behind: Vec<String>,
        /// The messages that a session may send in a second; 0 without a limit. A burst has four times as many.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[cfg_attr(test, ts(skip))]
        rate: Option<u32>,
    },
    /// Answers `fitness`, and follows each change.
    "fitness" Fitness { state: crate::health::Fitness },
    /// The counts of `erase`. `done` is false if it has only counted. `former` names the person's earlier accounts, and
    /// `nodes` those that have not confirmed.
    "erased" Erased(super::Erased),
    /// Drop the messages that were written before this time. It comes about once a minute while a retention limit applies.
    "expired" Expired {
        /// Absent for all rooms and conversations.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        before: Ts,
    },
    /// The user's [single sign-on](../PROTOCOL.md#single-sign-on) expires soon. It comes after `session` and once a day,
    /// from three days before. `url` is absent if the bridge has no public address.
    "sign_on_due" SignOnDue {
        /// Absent if an earlier notice no longer holds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    /// Answers a request that has nothing to report.
    "done" Done {},
    /// The counts of each room, in the order of the names. `first` is the oldest unread message, and `people` are the
    /// others in a conversation.
    "unread" Unread {
        rooms: Vec<RoomUnread>,
        /// The events that the counts include.
        since: VersionVector,
        /// The origin that the node writes. While that is the same, the node has lost no event.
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
    /// A new message notifies the user, who is not in its room; ask `unread` for that room. It also comes in any room after
    /// an edit that notifies the user.
    "mentioned" Mentioned { message: Box<Message> },
    /// Comes instead of `mentioned` if some session of the user is in the room. That session ignores it, and the others
    /// treat it as `mentioned`.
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
    /// The user's notification settings. It follows each change.
    ///
    /// - `levels` has the rooms that differ from their default. `paused_until` is the end of a pause.
    /// - `stored` is false until the first change of `words` or `ignore`, and `quiet` is absent until its first change. A
    ///   client can then send what it has kept so far.
    /// - Ignored people are kept by their `uid`, and guests also `by_name`.
    /// - `kinds` are the kinds of targets that the node offers.
    /// - `targets` has no addresses and keys: `name` is a host, or a shortened mail address. `problem` is this node's last
    ///   failure, and `confirmed_at` when the button of a notification was used. Only answers have `this_device`.
    "notify" Notify(Box<NotifySettings>),
    /// The team's settings. It follows each change. Before signing in, `rooms` is empty.
    ///
    /// - `name` is absent if the team has none. `url` is the public address, if there is one.
    /// - `welcome` tells an owner to offer the first steps, until an owner sends `welcomed`.
    /// - `exposed` tells an administrator that the chat is open, and that other machines can reach it.
    /// - `trial` is present while `chat up` runs an open chat for its own machine only. It has the `command` that runs
    ///   `chat` there, and the address of the `node`.
    "team" Team(super::TeamInfo),
    /// The team's invitation. Without one, the frame has no fields.
    "team_invitation" TeamInvitation(super::TeamInvitation),
    /// People of the chat. Without `re`, it has the entries that have changed. Only `name` identifies a person, so always
    /// show it.
    ///
    /// `presence` is `online`, `away`, `offline` or `removed`. `dnd_until` is the end of a pause or of quiet hours. No
    /// notice comes when that time or `status_until` passes.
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
    /// Somebody has become a member of a public room or has left it, or the user has in any room. If the user has left,
    /// send `leave` and close the room.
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
    /// The author of this reply has also sent it to the room. Show it there, and ask for the room's counts.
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
    /// The state of a thread for the user. `id` is the thread's first message.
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
    /// The groups. It follows each change. For a group that has been paged, `warning` also names the people without a
    /// notification device.
    "groups" Groups {
        groups: Vec<Group>,
        /// Names the banned people whom `set_group` has left out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        warning: Option<String>,
    },
    /// The user's new or edited message has words with `@` that notify nobody: unknown names, apps, banned people, and
    /// those who cannot read the room. Keywords are private, and do not count. A `word` with a space is a full name, which
    /// mentions only the person whom its first word names. Mark only the mentions that notify somebody.
    "uncalled" Uncalled {
        room: String,
        id: MessageId,
        words: Vec<UncalledWord>,
    },
    /// [Pages](../PROTOCOL.md#urgent-messages). Without `re`, it has those whose `state`, `round` or `people` have changed,
    /// and goes to all who may read the room.
    ///
    /// - `headline` has up to 100 characters, for banners. A deleted message has an empty `text`.
    /// - `alert` says what to do at each `round`: `notify` the user, only `show` that the page waits, or `none`.
    /// - `may_resolve` and `may_snooze` are the user's rights. `may_acknowledge` is true for people in the rotation whom
    ///   the page does not notify yet.
    "urgent_messages" UrgentMessages {
        messages: Vec<UrgentMessage>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    "unpageable" Unpageable { names: Vec<String> },
    /// `ics` is the text of an iCalendar file.
    "calendar" Calendar { ics: String },
    /// Answers `report_alerts`. `stored` is absent while further parts have to come. Its `waiting` says why the alerts
    /// cannot page yet, and `unpageable` names those who would not be paged.
    "reported" Reported {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        stored: Option<super::StoredReport>,
    },
    /// Messages with up to 6,000 open alerts. `age_s` and `unchanged_s` are the seconds since a message was sent, and since
    /// its last edit. `urgency` is absent for a message that is not urgent, and `resolved` for a deleted message.
    "open_alerts" OpenAlerts { messages: Vec<super::AlertMessage> },
    /// The messages that `find` has found. Show the `notes` above them.
    "found" Found {
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks some messages.
        indexed: bool,
        /// Sentences that say what the query leaves out, and how its authors were understood.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        notes: Option<Vec<String>>,
    },
    /// Answers `preferences`, and follows each change. It has `alarms_when_quiet` only if that is true.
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
        /// False while the search index lacks some messages, so that files may be missing.
        indexed: bool,
    },
    /// The nodes that have answered within half a second. `wanted` counts the files that a node lacks, and `entrances`
    /// lists its bridges' ports, each with `kind` (`ssh`, `irc` or `irc_tls`), `address` and `sessions`.
    "extra_figures" ExtraFigures { nodes: Vec<crate::extra_figures::ExtraFigures> },
    /// Answers `receipts` without `rooms`.
    "receipts" Receipts { rooms: super::RoomReceipts },
    /// The alarms, nodes and bridges. `level` is `alarm`, `warning` or `advice`. Later versions add more kinds of alarms.
    /// Two alarms with the same `kind` and `subject` are one trouble; `text` and `fix` are for people, and may change.
    ///
    /// `state` is `up`, `stopped` (shut down less than two minutes ago), `awaited` (no time to connect yet) or `down`. A
    /// node's `backlog` counts the `events`, `facts`, `personal` changes and `files` that it has yet to fetch, and as
    /// `unavailable_events` and `unavailable_files` those that no node in its reach has. It has all that the others had
    /// announced `lag_ms` ago. `lag_ms` is `null` until the node has caught up. `is_stuck` says that nothing of the backlog
    /// has arrived for minutes.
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
    /// A table of the administration. A cell is `null`, a number, a text, a list of texts, or an object with `time` or
    /// `warning`. Later versions may add columns, so find them by `key`.
    "admin_table" AdminTable(crate::admin::Table),
    /// A row with its forms. For a page, `thread` is its message.
    "admin_details" AdminDetails(crate::admin::RowDetails),
    "admin_report" AdminReport(crate::admin::ChangeReport),
    /// The result of `ban`. The `apps` still send, unlike the `stopped_apps`. `emptied_groups` have lost their last member,
    /// and in `rotations` others take over. `nodes` have not confirmed the ban yet.
    "banned" Banned(super::Banned),
    /// Answers `ways_in`, in the order of the ids.
    "ways_in" WaysIn {
        ways: Vec<WayIn>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `end_access`, with the texts of the first entries that it has revoked.
    "access_ended" AccessEnded {
        ended: Vec<String>,
        more: u32,
        nodes: Vec<UnconfirmedNode>,
    },
    /// The state of the user's two-factor authentication. `due` says that they should set it up.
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
    /// Says why `offline_copy` is rejected: the node has only a backup's data, and may still get more.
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
