//! The table of a client's requests. Each row becomes a variant of [`ClientFrame`] and a struct, such as `request::Pins`.
//!
//! A row begins with the request's type on the wire. Of several rows with one type, the first whose `if` holds is taken.
//! The type of each field implements [`Field`](super::fields::Field), unless `as` names one of the [forms](super::forms).
//!
//! After `->` stand the frame that answers, and the field that asks for the next page. After `=>` stands the request's
//! [`Rule`]: its [`Right`], its [`ShellUse`], its [`Secrecy`], its [`Lane`], its [`RoomUse`](super::RoomUse), and the gateway's [`Relay`].

use super::Lane::{Account, Other, Page, Revocation, Write};
use super::Relay::Forward;
use super::RoomUse::{Joined, Names, NoRoom};
use super::Secrecy::{Plain, Secret, SecretInPart, SecretOfMembers};
use super::forms::{
    ClosedAccess, DeviceName, Emoji, Inline, MemberRank, OrDefault, OrTrue, Reason, TopicText,
};
use super::{
    AlertKey, AppDelivery, FactorAction, Firing, Hidden, InvitationAction, Lane, Relay,
    Replacement, Right, RoomCounts, RoomReceipts, Rule, Secrecy, ShellUse, TrialStep, TurnState,
};
use crate::accounts::{self, NewTicket, SessionToken, TicketCode, UserRef};
use crate::admin::{ClientZone, FormValues, ListName};
use crate::notify::{NotifyLevel, TargetKind, TargetText};
use crate::{
    Claim, HistoryRange, MessageId, Nonce, RoomRef, Text, Ts, UserName, VersionVector, answer,
    fact, password,
};

requests! {
    // The session

    /// Opens the session. `admin` is the node's administrator token. With `brief`, the user appears in no user list, and
    /// the name stays free for others. `device` describes the client for the user's list of devices. `no_token` says
    /// that the client keeps no token, so that a guest's name is free after the session.
    "user_join" UserJoin {
        claim: Claim as Inline, admin: Option<String>, brief: bool as OrDefault, device: Option<String> as DeviceName,
        no_token: bool as OrDefault
    } -> Session => Anybody, NoShell, secret_if(claim.has_secret()), Account, NoRoom, Relay::UserJoin { brief: *brief };
    /// Gives the code for the next `user_join` or `password`. `setup` is the `id` of the setup that the code is from.
    "one_time_code" OneTimeCode { code: Hidden, setup: Option<String> }
        -> Done => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for a sign of life.
    "ping" Ping {} -> Pong => Anybody, NoShell, Plain, Other, NoRoom, Relay::Ping;
    /// Asks the server to send `pong` by itself, so that the client needs no `ping`, which waits for earlier requests.
    "keep_alive" KeepAlive {} -> Pong => Anybody, NoShell, Plain, Other, NoRoom, Relay::KeepAlive;
    /// Marks the session as away, or back.
    "away" Away { on: bool } -> Ok => Person, NoShell, Plain, Other, NoRoom, Relay::Away(*on);
    /// Ends the session.
    "quit" Quit {} -> Disconnect => Anybody, NoShell, Plain, Revocation, NoRoom, Relay::Quit;

    // Messages

    /// Sends `text` to `room`. If a client repeats the request with the same `nonce`, the message is stored only once.
    "send" Send { room: RoomRef, text: Text, nonce: Option<Nonce>, reply_to: Option<MessageId>, after: Option<Ts> }
        -> Sent => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Replaces the text of a message.
    "edit" Edit { room: RoomRef, id: MessageId, text: Text, nonce: Option<Nonce>, after: Option<Ts> }
        -> Ok => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Deletes a message.
    "delete" Delete { room: RoomRef, id: MessageId, nonce: Option<Nonce>, after: Option<Ts> }
        -> Ok => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Adds a reaction to a message; with `on` false, removes it.
    "react" React {
        room: RoomRef, id: MessageId, emoji: String as Emoji, on: bool as OrTrue, nonce: Option<Nonce>,
        after: Option<Ts>
    } -> Ok => AppReads, NoShell, Plain, Write, Joined(room), Forward;
    /// Tells the room that the user is typing, or has stopped. The node answers only if it refuses.
    "typing" Typing { room: RoomRef, on: bool as OrTrue }
        -> Error => AppReads, NoShell, Plain, Other, Joined(room), Relay::Unanswered;
    /// Reads a page of a room's messages.
    "history" History { room: RoomRef, range: HistoryRange as Inline, limit: Option<usize> }
        -> History => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists the pinned messages of a room, the newest first.
    "pins" Pins { room: RoomRef, before: Option<Ts> }
        -> Pins, paged by before => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Takes everybody's pin off a message.
    "unpin" Unpin { room: RoomRef, id: MessageId } -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Saves a message for later, with or without a reminder; with `on` false, removes it from the list.
    "save" Save { id: MessageId, on: Option<bool>, remind_at: Option<Ts> }
        -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the saved messages, the last saved first.
    "saved" Saved { before: Option<Ts> } -> Saved, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds the room of a message, and its link.
    "locate" Locate { id: MessageId } -> Located => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads one message of any room that the user may read, for the preview of its link.
    "linked_message" LinkedMessage { id: MessageId } -> LinkedMessage => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds a message by its time, and answers as `locate` does. An app that only sends finds only its own.
    "message_at" MessageAt { room: RoomRef, ts: Ts, deleted: Option<bool> }
        -> Located => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists the reactions to a message by these users and by the sender, with their accounts. Imported ones and those of banned people are left out.
    "reactions" Reactions { id: MessageId, users: Vec<UserRef> }
        -> Reactions => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds those of these users who have an account, and can write in the room. Apps are left out.
    "find_writers" FindWriters { room: RoomRef, users: Vec<UserRef> }
        -> Writers => AppReads, NoShell, Plain, Other, Names(room), Forward;
    /// Waits until this node has the events of every other node, and each of them has this node's. Fails if a node was
    /// forgotten after the message `id`.
    "sync_nodes" SyncNodes { id: MessageId } -> Done => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads the pins and newest messages of these rooms, and the saved messages; with `have` and `since`, their changes.
    /// With `threads`, replies have limits of their own.
    "offline_copy" OfflineCopy {
        rooms: Vec<String>, have: Option<Vec<String>>, since: Option<VersionVector>, after: Option<String>,
        threads: Option<bool>
    } -> OfflineCopy, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Searches for whole words, in the rooms that the session is in. `find` searches further.
    "search" Search { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<usize> }
        -> Results, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Searches all that the user may read, and finds the longer forms of words too. With `exclude`, a minus leaves out what follows it.
    "find" Find { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32>, exclude: Option<bool> }
        -> Found, paged by before => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the messages of a room that have files, the newest first.
    "room_files" RoomFiles { room: RoomRef, before: Option<Ts> }
        -> RoomFiles, paged by before => Person, NoShell, Plain, Other, Joined(room), Forward;

    // Rooms

    /// Enters `room`, and creates it if necessary. With `since`, the answer has the events that the client missed. With
    /// `short_read`, the answer's read marker leaves out the retired logs.
    "join" Join { room: RoomRef, since: Option<VersionVector>, limit: Option<usize>, short_read: bool as OrDefault }
        -> Room => AppSends, NoShell, Plain, Other, Names(room), join(room);
    /// Creates a private room, and enters it. The user becomes its manager.
    "create" Create { room: RoomRef } -> Room => Internal, NoShell, Plain, Account, Names(room), Relay::JoinPrivate;
    /// Leaves a room on all of the user's devices.
    "leave" Leave { room: RoomRef } -> Ok => AppSends, NoShell, Plain, Revocation, Names(room), Forward;
    /// Takes this session out of a room, to free its place for another one. Unlike after `leave`, the user stays a member.
    "unsubscribe" Unsubscribe { room: RoomRef } -> Ok => Person, NoShell, Plain, Other, Names(room), Forward;
    /// Sets the topic of a room.
    "topic" Topic { room: RoomRef, topic: String as TopicText, nonce: Option<Nonce>, after: Option<Ts> }
        -> Topic => Person, NoShell, Plain, Write, Joined(room), Forward;
    /// Lists the users who are online in a room.
    "who" Who { room: RoomRef } -> UserListUpdate => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists as many rooms as fit into one line.
    "rooms" Rooms {} -> Rooms => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the rooms as `rooms` does, but in pages: those whose names follow `after`.
    "list_rooms" ListRooms { after: Option<String> }
        -> RoomsPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the rooms as `list_rooms` does, but counts unread messages in fewer of them, or in none. With `bounded`,
    /// a large chat lists the user's own rooms and only some others. With `prefix`, it lists the first that begin so.
    #[derive(Default)]
    "browse_rooms" BrowseRooms { counts: RoomCounts, after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
        -> RoomsPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the archived rooms that the user may read.
    "archived_rooms" ArchivedRooms { after: Option<String> }
        -> RoomsPage, paged by after => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the members of a room, online or not. With `bounded`, a large open room lists only some.
    "room_members" RoomMembers { room: RoomRef, after: Option<String>, bounded: Option<bool> }
        -> RoomMembers, paged by after => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Makes somebody a member of the room; without `user`, the user.
    "add_member" AddMember { room: RoomRef, user: Option<UserRef> }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Adds a user to a private room, or makes them a manager; with `on` false, removes them.
    "member" Member { room: RoomRef, user: UserRef, on: bool as OrTrue, manager: bool as OrDefault }
        -> Ok => Person, NoShell, Plain, revokes_if(!on), Names(room), Forward;
    /// Finds or begins the conversation of the user with exactly these people.
    "conversation" Conversation { users: Vec<UserRef> } -> Conversation => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Makes an open room private. If `close` is false, only asks who would stay in it.
    "access" CloseRoom { room: RoomRef, close: bool as ClosedAccess, keep: Vec<UserRef> as OrDefault } if has("room")
        -> Access => Person, Shell, Plain, revokes_if(*close), Names(room), Forward;
    /// Gives a room another name. Its former names still lead to it.
    "rename_room" RenameRoom { room: RoomRef, name: String }
        -> RoomState => Internal, Shell, Plain, Other, Names(room), Forward;
    /// Archives a room; with `on` false, brings it back. Without `confirm`, it only names the webhooks that would stop, if any.
    "archive_room" ArchiveRoom { room: RoomRef, on: Option<bool>, confirm: Option<bool> }
        -> RoomArchived => Internal, Shell, Plain, Other, Names(room), Forward;
    /// Removes a room from the lists. It must have no messages and no other users.
    "remove_room" RemoveRoom { room: RoomRef } -> Ok => Internal, NoShell, Plain, Other, Names(room), Forward;
    /// Sets after how many days messages are deleted, in `room` or in the whole chat; 0 ends the limit. Without `days`, it
    /// only asks. With `now`, which only a shell may set, deleting begins without the usual hour's delay.
    "retention" Retention { room: Option<RoomRef>, days: Option<u32>, now: bool as OrDefault }
        -> Retention => Internal, Shell, Plain, Account, NoRoom, Forward;

    // Unread messages

    /// Marks as read the room's events that `since` covers.
    "read" Read { room: RoomRef, since: VersionVector } -> Ok => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Counts the unread messages and mentions in one room, or in all that concern the user. `words` and `ignore`
    /// count beside those that the node keeps. With `folded`, a reply counts only if the room shows it, or if it mentions the user.
    #[derive(Default)]
    "unread" Unread {
        room: Option<RoomRef>, after: Option<String>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>,
        folded: Option<bool>
    } -> Unread, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the unread messages themselves: first the mentions, then the newest of each room. `skip` passes over
    /// the first ones. With `only_public`, it leaves out private rooms and conversations.
    "unread_messages" UnreadMessages { room: Option<RoomRef>, only_public: Option<bool>, skip: Option<u32> }
        -> UnreadMessages => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the mentions of the user and the replies to the user in all rooms, the newest first.
    #[derive(Default)]
    "mentions" Mentions { before: Option<Ts>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>> }
        -> Mentions, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Makes a message and all later ones unread, until the next `read`.
    "mark_unread" MarkUnread { room: RoomRef, id: MessageId }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Marks everything as read, in one room or in all.
    "mark_read" MarkRead { room: Option<RoomRef> } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Marks the room as read up to and with this message. With `folded`, replies stay unread in followed threads.
    "read_up_to" ReadUpTo { room: RoomRef, id: MessageId, folded: Option<bool> }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Marks this message alone as read.
    "read_message" ReadMessage { id: MessageId } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Saves what one of the member's clients has received. Without `rooms`, asks for that.
    "receipts" Receipts { client: String, rooms: Option<RoomReceipts> }
        -> Receipts | Done => Person, NoShell, Plain, Other, NoRoom, Forward;

    // Threads

    /// Counts the replies in the threads to which these messages belong.
    "threads" Threads { room: RoomRef, ids: Vec<MessageId> }
        -> Threads => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Reads the thread to which the message belongs.
    "thread" Thread { room: RoomRef, id: MessageId, after: Option<Ts> }
        -> Thread, paged by after => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Shows the user's own reply in the room too.
    "broadcast_reply" BroadcastReply { id: MessageId } -> Done => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks whether the user follows the thread of this message, and how much of it is unread.
    "thread_state" ThreadState { id: MessageId } -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Begins or stops following the thread of this message.
    "follow_thread" FollowThread { id: MessageId, on: bool }
        -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Marks this message's thread as read, up to and with the message.
    "read_thread" ReadThread { id: MessageId } -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the threads that the user follows, the last active first; with `unread`, only those with unread replies.
    "followed_threads" FollowedThreads { before: Option<Ts>, unread: Option<bool> }
        -> FollowedThreads, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;

    // Notifications and paging

    /// Asks for the user's notification settings, and replaces those that it names. `pause` is in minutes.
    #[derive(Default)]
    "notify" Notify {
        words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>, room: Option<RoomRef>, level: Option<NotifyLevel>,
        pause: Option<u32>, quiet: Option<String>, zone: Option<String>
    } -> Notify => Person, NoShell, SecretInPart, Other, NoRoom, Forward;
    /// With `kind`, adds an address for notifications. With `id`, changes, confirms, tests or removes one.
    #[derive(Default)]
    "notify_target" NotifyTarget {
        kind: Option<TargetKind>, url: Option<String>, p256dh: Option<String>, auth: Option<String>, key: Option<String>,
        page: Option<String>, token: Option<String>, to: Option<String>, text: Option<TargetText>, id: Option<String>,
        code: Option<String>, on: Option<bool>, test: Option<bool>, only_urgent: Option<bool>
    } -> Notify => Person, NoShell, SecretInPart, Other, NoRoom, Forward;
    /// Says that the user has seen the alerts of these messages, so that no target gets them.
    "seen" Seen { room: RoomRef, since: VersionVector } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for the user's preferences, and replaces those that it names. `favourite` and `muted` are of `room`.
    #[derive(Default)]
    "preferences" Preferences {
        room: Option<RoomRef>, favourite: Option<bool>, muted: Option<bool>, bare_names: Option<bool>,
        urgent_when_quiet: Option<bool>, alarms_when_quiet: Option<bool>
    } -> Preferences => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the groups.
    "groups" Groups {} -> Groups => AppReads, Shell, Plain, Other, NoRoom, Forward;
    /// Replaces a group's members. Without any, the group is gone.
    "set_group" SetGroup { name: String, users: Vec<UserRef> } -> Groups => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the words with `@` that notify nobody in a message of the user.
    "uncalled" Uncalled { id: MessageId } -> Uncalled => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Makes the user's own message urgent; with `on` false, resolves it. `continued` says that it replaces an unanswered one.
    "urgent" Urgent { id: MessageId, on: Option<bool>, continued: Option<bool> }
        -> UrgentMessages => AppSends, NoShell, Plain, Page, NoRoom, Forward;
    /// Finds the people and groups whom the user's own page names, but for whom nothing rings.
    "unreached" Unreached { id: MessageId } -> Unpageable => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the most important urgent messages. With `after`, it goes through all unresolved ones, also those of the first
    /// answer; with `resolved`, through the resolved ones of the last day too.
    #[derive(Default)]
    "urgent_messages" UrgentMessages { after: Option<String>, resolved: Option<bool> }
        -> UrgentMessages, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Acknowledges an urgent message that names the user; without `id`, all that are open. `deferred_at` is that of the
    /// page as the user saw it, or 0 if it had none. The request then fails if a later snooze or handover exists.
    "acknowledge" Acknowledge { id: Option<MessageId>, deferred_at: Option<Ts> }
        -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// Takes a page until a time such as `30m` or `08:00`, when it rings again. Without `zone`, the user's stored one counts.
    "snooze" Snooze { id: MessageId, until: String, zone: Option<ClientZone> }
        -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// Pages the person with this name for the same page. If they do not answer, it comes back to the user, and escalates.
    "hand_over" HandOver { id: MessageId, to: String } -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// Asks for the on-call shifts of this person, or else of the user, as iCalendar.
    "calendar" Calendar { user: Option<UserRef> } -> Calendar => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Finds those of these people and groups that would page nobody in the room.
    "unpageable" Unpageable { room: RoomRef, names: Vec<String> }
        -> Unpageable => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Carries the bytes from `offset` on of a [report](crate::paging::report::Report), whose JSON has `length` bytes. The
    /// node applies it when the last part has come. It is `unavailable` if an earlier part is missing, as after a failover.
    "report_alerts" ReportAlerts { room: RoomRef, offset: usize, length: usize, json: String }
        -> Reported => AppSends, NoShell, Plain, Page, Names(room), Forward;
    /// Lists an app's messages that have open alerts of this group, the oldest first.
    "open_alerts" OpenAlerts { room: RoomRef, group: AlertKey }
        -> OpenAlerts => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Records that the app's message with this nonce shows these alerts; with `on` false, that they have ended.
    "record_alerts" RecordAlerts { room: RoomRef, group: AlertKey, message: Nonce, alerts: Vec<Firing>, on: bool }
        -> Done => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Gives such a message its last text by an edit with this `nonce`, resolves it, and ends its alerts. `continued` says
    /// that they go on in another message. If `replace` applies to the present text, its result is used in place of `text`.
    "end_alerts" EndAlerts {
        room: RoomRef, group: AlertKey, message: Nonce, text: String, nonce: Nonce, continued: bool,
        replace: Option<Replacement>
    } -> Done => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Records a heartbeat of the app.
    "alive" Alive {} -> Done => AppSends, NoShell, Plain, Other, NoRoom, Forward;

    // The user's account

    /// Restores the former password after another device has reset it as lost. `undo` is always true.
    "password" UndoPassword { undo: bool } if is_true("undo") -> Ok => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Sets the user's password, and signs out their other devices. A guest becomes a member by it. `old` is the present
    /// password. A device that has been signed in for a day may leave it out; the other devices then stay signed in.
    "password" Password { new: password::Password, old: Option<password::Password> }
        -> Session => Person, NoShell, Secret, Account, NoRoom, Relay::UserJoin { brief: false };
    /// Changes somebody's name.
    "nick" NickOf { name: UserName, user: UserRef } if has("user")
        -> Ok => Internal, Shell, Plain, Account, NoRoom, Forward;
    /// Changes the user's own name.
    "nick" Nick { name: UserName } -> Ok => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Sets the user's full name and status text. An empty text removes it. The status ends at `status_until`.
    "profile" Profile { full_name: Option<String>, status: Option<String>, status_until: Option<Ts> }
        -> Directory => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Sets the user's profile picture, a JPEG in base64. Without `data`, removes it.
    "set_picture" SetPicture { data: Option<String> } -> Directory => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the devices on which the user is signed in.
    "devices" Devices {} -> Devices => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Lists the user's devices as `devices` does, but in pages: those whose ids follow `after`.
    "list_devices" ListDevices { after: Option<String> }
        -> DevicesPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Signs out the device with this id, or all `others`, or else this one.
    "sign_out" SignOut { device: Option<String>, others: bool as OrDefault }
        -> Ok => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Links the account to the guest whose token this is. It can then read the guest's direct conversations, and people
    /// who write to the guest are told its name.
    "former_user" FormerUser { token: SessionToken } -> Ok => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Lists all that acts as the user beside their devices, in pages.
    "ways_in" WaysIn { after: Option<String> } -> WaysIn, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Ends one entry of `ways_in`. Without `id`, ends all of them and all other devices, after a new password.
    "end_access" EndAccess { id: Option<String> } -> AccessEnded => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Asks for the user's second factor, after the action if there is one.
    #[derive(Default)]
    "second_factor" SecondFactor {
        action: Option<FactorAction>, setup: Option<String>, code: Option<Hidden>, password: Option<Hidden>
    } -> SecondFactor => Person, NoShell, secret_if(action.is_some()), Other, NoRoom, Forward;
    /// Asks what a ticket is for, without using it.
    "ticket" TicketLookup { ticket: TicketCode } if has("ticket")
        -> Ticket => Anybody, NoShell, Plain, Account, NoRoom, Forward;
    /// Creates a ticket.
    "ticket" CreateTicket { purpose: NewTicket as Inline }
        -> Ticket => Person, Shell, ticket(purpose), Account, NoRoom, Forward;
    /// Lists the user's valid tickets, after revoking the one with the id `revoke`. Administrators also get all
    /// invitations and all codes for a new password.
    "tickets" Tickets { revoke: Option<String> }
        -> Tickets => Person, Shell, Plain, revokes_if(revoke.is_some()), NoRoom, Forward;
    /// Uses the owner's link for the member who is signed in.
    "become_owner" BecomeOwner { ticket: Hidden } -> Done => Internal, NoShell, Secret, Other, NoRoom, Forward;

    // People and the team

    /// Lists the people of the chat, online or not. With `bounded`, a large chat lists only a few. With `prefix`, it
    /// lists the first people who have a word that begins so in their name or full name.
    #[derive(Default)]
    "directory" Directory { after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
        -> Directory, paged by after => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Describes these people and apps. Leaves out those that do not exist. With `watch`, the user hears of their
    /// changes, and the session no longer hears who comes and goes in crowded rooms.
    "find_users" FindUsers { users: Vec<UserRef>, watch: Option<bool> }
        -> Users => AppReads, NoShell, Plain, Other, NoRoom, if *watch == Some(true) { Relay::WatchPeople } else { Forward };
    /// Asks for somebody's profile picture.
    "picture" Picture { user: UserRef } -> Picture => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists all members, and the guests who were online in the last 30 days.
    "people" People {} -> People => Person, Shell, Plain, Account, NoRoom, Forward;
    /// Lists the people as `people` does, but in pages. With `guests`, lists those that `access` lists.
    "list_people" ListPeople { after: Option<String>, guests: Option<bool> }
        -> PeoplePage, paged by after => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the team's name and, after signing in, for its other settings.
    "team" Team {} -> Team => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Changes the settings of the team that it names. An empty name removes it.
    "set_team" SetTeam { name: Option<String>, rooms: Option<Vec<RoomRef>>, welcomed: Option<bool> }
        -> Team => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the one invitation for the whole team, after the action if there is one.
    "team_invitation" TeamInvitation { action: Option<InvitationAction> }
        -> TeamInvitation => Person, Shell, Secret, Other, NoRoom, Forward;
    /// Opens the chat to everybody, or makes it invite-only for all guests but those in `keep`. Without `access`, only
    /// asks whether it is open.
    "access" Access { access: Option<accounts::Access>, keep: Vec<UserRef> as OrDefault }
        -> Access | Ok => Person, Shell, Plain, revokes_if(*access == Some(accounts::Access::Closed)), NoRoom, Forward;
    /// Asks who has a second factor. An owner can require one, and a shell can `reset` a member's.
    "second_factor_policy" SecondFactorPolicy { required: Option<bool>, reset: Option<UserRef> }
        -> SecondFactorPolicy => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Makes an invitation for external members, who see only these rooms. `until` is their end date.
    "invite_external" InviteExternal { rooms: Vec<RoomRef>, days: Option<u32>, uses: Option<u32>, until: Option<Ts> }
        -> ExternalInvitation => Internal, Shell, Secret, Other, NoRoom, Forward;
    /// Lists the external members with their rooms.
    "external_members" ExternalMembers { after: Option<String> }
        -> ExternalMembers, paged by after => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Makes somebody an external member, or changes their rooms or their end date, which 0 removes. With `on` false,
    /// makes them a full member.
    "set_external" SetExternal {
        user: UserRef, on: Option<bool>, until: Option<Ts>, add: Option<Vec<RoomRef>>, remove: Option<Vec<RoomRef>>
    } -> ExternalSet => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Gives a member another rank.
    "rank" Rank { user: UserRef, rank: fact::Rank as MemberRank }
        -> Ok | Ticket => Internal, Shell, Plain, revokes_if(*rank == fact::Rank::Member), NoRoom, Forward;
    /// Forbids a user to write, in `room` or in the whole chat. 0 minutes lift that.
    "mute" Mute { user: UserRef, minutes: u32, room: Option<RoomRef>, why: String as Reason }
        -> Ok => Internal, Shell, Plain, revokes_if(*minutes > 0), NoRoom, Forward;
    /// Bans a user; with `on` false, lifts the ban.
    "remove" Remove { user: UserRef, on: bool as OrTrue, why: String as Reason }
        -> Removed => Internal, Shell, Plain, revokes_if(*on), NoRoom, Forward;
    /// Bans a person as `remove` does, and tells all that has ended with it.
    "ban" Ban { user: UserRef, why: String as Reason } -> Banned => Person, Shell, Plain, Revocation, NoRoom, Forward;
    /// Removes a person, and erases their messages, reactions and devices. Without `confirm`, only counts them.
    "erase" Erase { user: UserRef, confirm: Option<bool> } -> Erased => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Gives somebody another name as `nick` does, and says whether the former one stays theirs for 90 days.
    "rename" Rename { user: UserRef, name: String, keep_former: bool }
        -> Done => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the decisions about people, the newest first; with `room`, those of that private room's managers.
    "audit" Audit { before: Option<Ts>, limit: Option<usize>, room: Option<RoomRef> }
        -> Audit, paged by before => Internal, Shell, Plain, Account, NoRoom, Forward;
    /// Lists the audit log as `audit` does, with each decision as data and as a sentence.
    "audit_log" AuditLog { room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32> }
        -> AuditLog, paged by before => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Reads a page of one of the administration's lists. Each word of `filter` has to match.
    "admin_list" AdminList {
        list: ListName, filter: Option<String>, after: Option<String>, limit: Option<u32>, zone: Option<ClientZone>
    } -> AdminTable, paged by after => AppReads, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the details of a row, and for the changes that the user may make to it.
    "admin_item" AdminItem { list: ListName, id: String, zone: Option<ClientZone> }
        -> AdminDetails => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Makes a change. Without `confirm`, a risky one is only described.
    "admin_change" AdminChange { change: FormValues, confirm: Option<bool>, zone: Option<ClientZone> }
        -> AdminReport => Person, Shell, SecretInPart, Other, NoRoom, Forward;
    /// Runs a step of the trial's guide. `node` names the node to stop, if that is not the session's.
    "trial" Trial { step: TrialStep, node: Option<String> } -> Done => Internal, Shell, Plain, Other, NoRoom, Forward;

    // Apps

    /// Creates or replaces the token of an app that may send to `rooms`, and with `read` also read them. With `on` false,
    /// revokes it.
    "app" App { name: UserName, rooms: Vec<RoomRef> as OrDefault, read: bool as OrDefault, on: bool as OrTrue }
        -> App | Ok => Internal, Shell, secret_if(*on), revokes_if(!on), NoRoom, Forward;
    /// Lists the rooms of an app.
    "app_rooms" AppRooms {} -> AppRooms => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads an app's next events. `after` and `since` are those of the last answer. Events that `done` covers never come again.
    "app_events" AppEvents { after: Option<Ts>, since: Option<VersionVector>, done: Option<VersionVector> }
        -> AppEvents => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks whether one of an app's connections gets the events, and reports its progress.
    "app_turn" AppTurn { connection: Nonce, state: TurnState, done: VersionVector, deliveries: Vec<AppDelivery> }
        -> AppTurn => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the people with whom an app has direct conversations.
    "app_conversations" AppConversations { after: Option<String> }
        -> AppConversations => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds the administrators and the owners among these users.
    "find_roles" FindRoles { users: Vec<UserRef> } -> Roles => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the names of the bots in the user's rooms, so that a sender can keep quoted text from mentioning them.
    "bots" Bots {} -> Bots => AppSends, NoShell, Plain, Other, NoRoom, Forward;

    // The nodes

    /// Asks for the statistics of `node`: a node's name, or `*` for all nodes. With `every`, the node repeats the answer at
    /// that interval, in milliseconds. An interval of 0 stops the repetition.
    "stats" Stats { every: Option<u64>, node: Option<String> }
        -> Stats => Anybody, NoShell, Plain, Other, NoRoom, every.map_or(Forward, stats);
    /// Asks how fit the server is, now and after each change.
    "fitness" Fitness {} -> Fitness => Anybody, NoShell, Plain, Other, NoRoom, Relay::Fitness;
    /// Asks whether the node waits for the other nodes' decisions, and which nodes are behind.
    "node_state" NodeState {} -> NodeState => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Asks how many alarms there are of each kind.
    "alarm_counts" AlarmCounts {} -> AlarmCounts => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the alarms, and the state of all nodes and bridges. Only an administrator may.
    "health" Health {} -> Health => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for each node's figures about files and notifications. Only an owner or the operator may.
    "extra_figures" ExtraFigures {} -> ExtraFigures => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for a node's load in the last five minutes. Only an owner or the operator may.
    "load_history" LoadHistory { node: String } -> LoadHistory => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Forgets a node or a bridge that is gone for good. A session is told to do that on a node's machine.
    "forget" Forget { node: String } -> Ok => Person, Shell, Plain, Account, NoRoom, Forward;
}

fn secret_if(has_secret: bool) -> Secrecy {
    if has_secret { Secret } else { Plain }
}

/// The ticket for a guest's device grants no more than the guest's token, which crosses the same connection anyway.
fn ticket(purpose: &NewTicket) -> Secrecy {
    match purpose {
        NewTicket::Device => SecretOfMembers,
        NewTicket::Invite { .. } | NewTicket::Password { .. } => Secret,
    }
}

fn revokes_if(takes_access_away: bool) -> Lane {
    if takes_access_away {
        Revocation
    } else {
        Account
    }
}

fn join(room: &RoomRef) -> Relay {
    match room {
        RoomRef::Room(name) => Relay::Join(name.clone()),
        RoomRef::Private(_) => Relay::JoinPrivate,
        _ => Forward,
    }
}

fn stats(every_ms: u64) -> Relay {
    Relay::Stats {
        repeats: every_ms > 0,
    }
}
