//! The table of a client's requests. Each row becomes a variant of [`ClientFrame`] and a struct, such as `request::Pins`.
//!
//! A row begins with the request's type on the wire. Of several rows with one type, the first whose `if` holds is taken.
//! The type of each field implements [`Field`](super::fields::Field), unless `as` names one of the [forms](super::forms).
//!
//! After `->` stand the frame that answers, and the field that asks for the next page. After `=>` stands the request's
//! [`Rule`]: its [`Right`], its [`ShellUse`], its [`Secrecy`], its [`Lane`], its [`RoomUse`](super::RoomUse), and the gateway's [`Relay`].
//!
//! The headings and the rows' comments become `docs/reference/REQUESTS.md`. Write them for the author of a client, with
//! links that start from that page.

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

    /// [Signs in](../PROTOCOL.md#sign-in) by `name`, by `name` and `password`, by `token`, or by `ticket`. An invitation's
    /// ticket also needs `name` and `password`, and a ticket for a new password needs `password`. That password must differ
    /// from the present one. A second `user_join` in a session gets `bad_frame`.
    ///
    /// - `device` describes the client for the user's list of devices.
    /// - `brief` is for a script that sends something and leaves. The user appears in no list of users, and does not
    ///   reserve the name. So several brief sessions may use one name at once, each with its own `uid`. If somebody else
    ///   takes the name meanwhile, further messages get `name_taken`.
    /// - `no_token` says that the client keeps no token. After the session, the guest's name is free at once for the next
    ///   such client at the same IP address.
    /// - `admin` is the node's administrator token, and gives `"role":"admin"`.
    "user_join" UserJoin {
        claim: Claim as Inline, admin: Option<String>, brief: bool as OrDefault, device: Option<String> as DeviceName,
        no_token: bool as OrDefault
    } -> Session => Anybody, NoShell, secret_if(claim.has_secret()), Account, NoRoom, Relay::UserJoin { brief: *brief };
    /// Gives the [code of the second factor](../PROTOCOL.md#two-factor-authentication) for the next `user_join` or
    /// `password`. `setup` is the `id` of the setup that the code is from.
    "one_time_code" OneTimeCode { code: Hidden, setup: Option<String> }
        -> Done => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for a sign of life. The answer waits for all earlier requests.
    "ping" Ping {} -> Pong => Anybody, NoShell, Plain, Other, NoRoom, Relay::Ping;
    /// Asks the server to [send `pong` by itself](../PROTOCOL.md#5-the-node), so that a busy node does not seem dead.
    "keep_alive" KeepAlive {} -> Pong => Anybody, NoShell, Plain, Other, NoRoom, Relay::KeepAlive;
    /// Marks the session as away, or back. The user's rooms get the notice `away`.
    "away" Away { on: bool } -> Ok => Person, NoShell, Plain, Other, NoRoom, Relay::Away(*on);
    /// Ends the session, and closes the connection.
    "quit" Quit {} -> Disconnect => Anybody, NoShell, Plain, Revocation, NoRoom, Relay::Quit;

    // Messages

    /// Sends `text` to `room`. If a client repeats the request with the same `nonce`, the message is
    /// [stored only once](../PROTOCOL.md#4-messages). `after` is the newest `ts` that the client has seen in the room.
    ///
    /// `reply_to` makes the message a reply. The node accepts the id of a message that it does not have, because another
    /// node may have it. A value that cannot be an id gets `no_such_message`.
    "send" Send { room: RoomRef, text: Text, nonce: Option<Nonce>, reply_to: Option<MessageId>, after: Option<Ts> }
        -> Sent => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Replaces the text of the user's own message. Another person's message gets `forbidden`, and a deleted message gets
    /// `no_such_message`.
    "edit" Edit { room: RoomRef, id: MessageId, text: Text, nonce: Option<Nonce>, after: Option<Ts> }
        -> Ok => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Deletes a message for good. Besides the author, administrators may do that in public rooms, and moderators in their
    /// private rooms. Others get `forbidden`.
    "delete" Delete { room: RoomRef, id: MessageId, nonce: Option<Nonce>, after: Option<Ts> }
        -> Ok => AppSends, NoShell, Plain, Write, Joined(room), Forward;
    /// Adds a reaction to a message; with `on` false, removes it. The reaction 📌 pins the message.
    "react" React {
        room: RoomRef, id: MessageId, emoji: String as Emoji, on: bool as OrTrue, nonce: Option<Nonce>,
        after: Option<Ts>
    } -> Ok => AppReads, NoShell, Plain, Write, Joined(room), Forward;
    /// Tells the room that the user is typing, or has stopped. Repeat it every 3 s. The node answers only if it rejects the
    /// request, and may drop it under load.
    "typing" Typing { room: RoomRef, on: bool as OrTrue }
        -> Error => AppReads, NoShell, Plain, Other, Joined(room), Relay::Unanswered;
    /// Reads a page of a room's messages, the oldest first. It is the newest page, unless the request has one of these
    /// fields:
    ///
    /// - `before` or `after`, a `ts` that the page leaves out. For older messages, send the `ts` of the page's first
    ///   message as `before`. A page never ends between two messages of the same `ts`.
    /// - `id`, the message with which the page ends. If it is not in the room, the answer is `no_such_message`.
    /// - `since`, for [the events that the client has missed](../PROTOCOL.md#resume-after-a-lost-connection).
    "history" History { room: RoomRef, range: HistoryRange as Inline, limit: Option<usize> }
        -> History => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists the pinned messages of a room, the newest first.
    "pins" Pins { room: RoomRef, before: Option<Ts> }
        -> Pins, paged by before => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Removes everybody's pin from a message. Removing another person's pin needs the right to delete their messages, and
    /// is in the audit log. In a conversation, everybody may.
    "unpin" Unpin { room: RoomRef, id: MessageId } -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Saves a message for later; with `on` false, removes it from the list. A user can save 1,000 messages. Each request
    /// replaces the message's reminder: `remind_at` is within five years, and the reminder comes as a direct message.
    "save" Save { id: MessageId, on: Option<bool>, remind_at: Option<Ts> }
        -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the saved messages, the last saved first. It leaves out those that are deleted, or that the user may no longer
    /// read.
    "saved" Saved { before: Option<Ts> } -> Saved, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds the room of a message, and its link: the web app's address with `#message=` and the percent-encoded `id`. A
    /// message that the user may not read gets `no_such_message`.
    "locate" Locate { id: MessageId } -> Located => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads one message of any room that the user may read, for the preview of its link. It fails as `locate` does.
    "linked_message" LinkedMessage { id: MessageId } -> LinkedMessage => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds a message by its `ts`, also by that of its `sent` if it has moved since. With `deleted`, it finds a deleted
    /// message too. An app that only sends finds only its own.
    "message_at" MessageAt { room: RoomRef, ts: Ts, deleted: Option<bool> }
        -> Located => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists the reactions to a message by these users and by the sender. It leaves out imported reactions, and the guests,
    /// apps and banned people among the users.
    "reactions" Reactions { id: MessageId, users: Vec<UserRef> }
        -> Reactions => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds those of up to 200 users who can write in the room. It leaves out guests, apps and banned people.
    "find_writers" FindWriters { room: RoomRef, users: Vec<UserRef> }
        -> Writers => AppReads, NoShell, Plain, Other, Names(room), Forward;
    /// Waits until this node has the events of every node that is not forgotten, and each of them has this node's. That
    /// takes up to two seconds. After about five seconds, it fails with `unavailable`, and names the missing nodes. It is
    /// `forbidden` if a node was forgotten after the message `id` was sent. `chat ask --resume` uses it to learn that no
    /// other run has used an approval.
    "sync_nodes" SyncNodes { id: MessageId } -> Done => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads the messages for an [offline copy](../PROTOCOL.md#offline-copy) of up to 200 rooms; with `have` and `since`,
    /// only their changes. With `threads`, replies have limits of their own.
    "offline_copy" OfflineCopy {
        rooms: Vec<String>, have: Option<Vec<String>>, since: Option<VersionVector>, after: Option<String>,
        threads: Option<bool>
    } -> OfflineCopy, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// [Searches](../PROTOCOL.md#search) for whole words in `room`, or else in the session's rooms and the user's direct
    /// conversations. The newest messages come first, 20 by default. Prefer `find`, which searches further. A `room` is
    /// rejected where `history` would reject it.
    "search" Search { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<usize> }
        -> Results, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// [Searches](../PROTOCOL.md#search) `room`, or else all that the user may read, the newest messages first. The session
    /// need not be in a room that it names. Unlike `search`, it also understands the following:
    ///
    /// - A word of three letters or more finds its longer forms, unless it is in quotes; a Korean word from two syllables
    ///   on. A word that ends in a digit is exact, unless it has seven or more hexadecimal digits, like a commit hash.
    /// - `from:` also takes `me`, and a full name. A name that nobody has stands for the only person whose name begins so.
    /// - `has:link` and `has:file` find messages with those, and `on:2026-11-01` the messages of that day in UTC.
    /// - With `exclude`, a minus leaves out the word, phrase, `from:`, `in:` or `has:` behind it. A minus within quotes
    ///   must be in the text.
    "find" Find { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32>, exclude: Option<bool> }
        -> Found, paged by before => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the messages of a room that have files, the newest first, 50 at a time. It uses the search index, so it fails
    /// with `unavailable` when `search` does.
    "room_files" RoomFiles { room: RoomRef, before: Option<Ts> }
        -> RoomFiles, paged by before => Person, NoShell, Plain, Other, Joined(room), Forward;

    // Rooms

    /// Enters a room, and creates it if it is public and does not exist. The answer has the newest `limit` messages, 50 by
    /// default; with `since`, [the events that the client has missed](../PROTOCOL.md#resume-after-a-lost-connection).
    ///
    /// With `short_read`, the answer's read marker leaves out the [retired origins](../PROTOCOL.md#retired-origins). Take
    /// every message from before that day as read.
    "join" Join { room: RoomRef, since: Option<VersionVector>, limit: Option<usize>, short_read: bool as OrDefault }
        -> Room => AppSends, NoShell, Plain, Other, Names(room), join(room);
    /// Creates a [private room](../PROTOCOL.md#private-rooms), and enters it. The user becomes its moderator.
    "create" Create { room: RoomRef } -> Room => Internal, NoShell, Plain, Account, Names(room), Relay::JoinPrivate;
    /// Leaves a room on all of the user's devices. A private room is only closed there; `member` leaves it for good.
    "leave" Leave { room: RoomRef } -> Ok => AppSends, NoShell, Plain, Revocation, Names(room), Forward;
    /// Takes this session out of a room, to free its place for another one. Unlike after `leave`, the user stays a member.
    "unsubscribe" Unsubscribe { room: RoomRef } -> Ok => Person, NoShell, Plain, Other, Names(room), Forward;
    /// Sets the topic of a room, which is one line.
    "topic" Topic { room: RoomRef, topic: String as TopicText, nonce: Option<Nonce>, after: Option<Ts> }
        -> Topic => Person, NoShell, Plain, Write, Joined(room), Forward;
    /// Lists the users who are online in a room, and for a private room also its `members`.
    "who" Who { room: RoomRef } -> UserListUpdate => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Lists the public rooms and the user's conversations, as many as fit into one line: first the session's rooms, then
    /// those with the newest messages. An answer of less than 1,000,000 bytes is complete.
    "rooms" Rooms {} -> Rooms => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the rooms as `rooms` does, but in pages.
    "list_rooms" ListRooms { after: Option<String> }
        -> RoomsPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the rooms as `list_rooms` does, but faster, because it counts fewer unread messages:
    ///
    /// - With the `counts` `none`, the fields `unread`, `own` and `visited` mean nothing. A user who has [turned on the
    ///   notices](../PROTOCOL.md#membership) then gets `rooms_changed` once, within seconds of the next time that a room
    ///   comes or goes.
    /// - With `own`, it counts only in conversations, and in rooms that are private, `own`, `joined` or `visited`.
    ///
    /// With `bounded`, a [large chat](../PROTOCOL.md#large-chats) lists the user's rooms and conversations, renamed rooms,
    /// and 100 others. `prefix` finds the first 50 rooms whose names begin so. No notice tells of `topic`, `total` or
    /// `last` outside the session's rooms, so ask when a person looks at them.
    #[derive(Default)]
    "browse_rooms" BrowseRooms { counts: RoomCounts, after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
        -> RoomsPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the archived rooms that the user may read.
    "archived_rooms" ArchivedRooms { after: Option<String> }
        -> RoomsPage, paged by after => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the members of a room, online or not. In a public room it leaves out guests, whom `who` lists while they are
    /// online. With `bounded`, a public room of over 500 members lists 100 and the external ones. A private room's list is
    /// always complete.
    "room_members" RoomMembers { room: RoomRef, after: Option<String>, bounded: Option<bool> }
        -> RoomMembers, paged by after => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Makes somebody a [member of the room](../PROTOCOL.md#membership); without `user`, the sender. A guest can add only
    /// guests to a public room, so that a stranger cannot fill a member's list of rooms. Only moderators add to a private
    /// room.
    "add_member" AddMember { room: RoomRef, user: Option<UserRef> }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Adds a user to a private room, or with `manager` makes them a moderator; with `on` false, removes them. It is for
    /// moderators, but everybody can leave by their own name. Only moderators themselves can step down. When no moderator
    /// is left, the longest-standing member follows.
    "member" Member { room: RoomRef, user: UserRef, on: bool as OrTrue, manager: bool as OrDefault }
        -> Ok => Person, NoShell, Plain, revokes_if(!on), Names(room), Forward;
    /// Finds or begins the conversation of the user with exactly these people. With one of them, that is the direct
    /// conversation. A guest can begin a conversation of three or more only with other guests.
    ///
    /// With more, it is a private room, which the client joins and shows by its `people`; the others get `joined`. It has
    /// no moderators, and takes no further people and no apps. `leave` closes it while it has no unread message.
    "conversation" Conversation { users: Vec<UserRef> } -> Conversation => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// With `room` and `"access":"closed"`, an administrator makes a public room private. Without `access`, it only asks
    /// who is in the room. The people in `keep` continue in `&ops` with all messages, and `ops` keeps meaning that room for
    /// them, so that their scripts work. For others the room is gone, and its name stays taken.
    "access" CloseRoom { room: RoomRef, close: bool as ClosedAccess, keep: Vec<UserRef> as OrDefault } if has("room")
        -> Access => Person, Shell, Plain, revokes_if(*close), Names(room), Forward;
    /// [Renames a room](../PROTOCOL.md#renamed-and-archived-rooms): a public one for an administrator, a private one for
    /// its moderators. The lobby and conversations cannot be renamed.
    "rename_room" RenameRoom { room: RoomRef, name: String }
        -> RoomState => Internal, Shell, Plain, Other, Names(room), Forward;
    /// [Archives a room](../PROTOCOL.md#renamed-and-archived-rooms), for those who may rename it; with `on` false, brings
    /// it back. If apps or outgoing webhooks use the room, the request only names them, unless it has `confirm`.
    "archive_room" ArchiveRoom { room: RoomRef, on: Option<bool>, confirm: Option<bool> }
        -> RoomArchived => Internal, Shell, Plain, Other, Names(room), Forward;
    /// Removes a room that was created by mistake, and takes the session out of it. It is `forbidden` while another user is
    /// in the room, or while the room has a message that is not deleted. A direct conversation gets `bad_room`.
    ///
    /// A `join` creates the room again, without its topic. A message from the other side of a network partition also brings
    /// it back.
    ///
    /// A room that never had a message or a topic is removed by itself, when nobody has been in it for an hour.
    "remove_room" RemoveRoom { room: RoomRef } -> Ok => Internal, NoShell, Plain, Other, Names(room), Forward;
    /// Sets after how many days messages are deleted; 0 removes the limit. Without `days`, it only asks. Administrators set
    /// it for a public `room`, moderators for a private one, and owners without `room` for the whole chat. In a room, the
    /// shorter of the two limits applies. An expired message is missing from later pages, and requests about it get
    /// `no_such_message`.
    ///
    /// With `now`, which only a shell may set, deleting begins without the usual hour's delay.
    "retention" Retention { room: Option<RoomRef>, days: Option<u32>, now: bool as OrDefault }
        -> Retention => Internal, Shell, Plain, Account, NoRoom, Forward;

    // Unread messages

    /// Marks as read the room's events that `since` covers. Read markers merge by maximum, and the user's other sessions
    /// get the notice `read`.
    "read" Read { room: RoomRef, since: VersionVector } -> Ok => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// [Counts the unread messages and mentions](../PROTOCOL.md#unread-messages-and-mentions) in `room`. Without `room`, it
    /// lists the user's conversations, the rooms with the `membership` `member` or `left`, and those where the user is
    /// `outside` but has an unread mention. A guest's client sends its keywords and ignored people as `words` and `ignore`.
    ///
    /// A client that shows replies only in their threads sends `folded`. A reply then counts for its room only if its text
    /// mentions the user, if it is in a conversation, or if it was also sent to the room. `has_folded` says that other
    /// replies were left out: read such a room by `read_up_to` with `folded`, and count it again after an edit that may add
    /// a mention.
    ///
    /// With either value of `folded`, `in_threads` says how many of the `mentions` are also unread in followed threads. So
    /// the user's total is the rooms' `mentions`, less `in_threads`, plus the threads' `unread`.
    #[derive(Default)]
    "unread" Unread {
        room: Option<RoomRef>, after: Option<String>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>,
        folded: Option<bool>
    } -> Unread, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the unread messages themselves, also those in followed threads, and marks nothing as read. Mentions come
    /// first, and then the rooms take turns from their newest messages on. Without `room`, a muted room has only its
    /// mentions. `only_public` leaves out private rooms and conversations.
    ///
    /// While `count` is greater than the entries so far, ask again with their number as `skip`. From the third page on, the
    /// node may continue a list that is up to 10 seconds old, and so miss what was sent or read meanwhile.
    "unread_messages" UnreadMessages { room: Option<RoomRef>, only_public: Option<bool>, skip: Option<u32> }
        -> UnreadMessages => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the mentions of the user in all rooms, read or not, the newest first. It leaves out conversations, and a page
    /// may be empty. `words` and `ignore` are as in `unread`.
    #[derive(Default)]
    "mentions" Mentions { before: Option<Ts>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>> }
        -> Mentions, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Makes a message and all later ones unread on all devices, until the next `read` in the room.
    "mark_unread" MarkUnread { room: RoomRef, id: MessageId }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Marks everything as read, in one room or in all.
    "mark_read" MarkRead { room: Option<RoomRef> } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Moves the read marker to this message, so that the later ones stay unread, also after `mark_unread`. A client that
    /// hides replies sends it with `folded` in place of `read` whenever the marker may pass replies. Replies in followed
    /// threads then stay unread there, though not in the room.
    "read_up_to" ReadUpTo { room: RoomRef, id: MessageId, folded: Option<bool> }
        -> Done => Person, NoShell, Plain, Other, Joined(room), Forward;
    /// Marks this message alone as read, for a user who has jumped to it.
    "read_message" ReadMessage { id: MessageId } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Saves what a client has received, if it keeps no positions itself. Without `rooms`, it asks for that. `client` is
    /// any name, and `rooms` replaces what was saved under that name. `rooms` has 16 KiB at most. The nodes keep this in
    /// memory, for eight clients of each member. It marks nothing as read.
    "receipts" Receipts { client: String, rooms: Option<RoomReceipts> }
        -> Receipts | Done => Person, NoShell, Plain, Other, NoRoom, Forward;

    // Threads

    /// Summarizes the threads to which up to 200 messages belong: the number of replies that are not deleted, and the first
    /// five people who wrote them.
    "threads" Threads { room: RoomRef, ids: Vec<MessageId> }
        -> Threads => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Reads the thread to which the message belongs.
    "thread" Thread { room: RoomRef, id: MessageId, after: Option<Ts> }
        -> Thread, paged by after => AppReads, NoShell, Plain, Other, Joined(room), Forward;
    /// Shows the user's own reply in the room too. That cannot be undone, and repeating it is harmless.
    "broadcast_reply" BroadcastReply { id: MessageId } -> Done => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks whether the user [follows the thread](../PROTOCOL.md#followed-threads) of this message, and how much of it is
    /// unread.
    "thread_state" ThreadState { id: MessageId } -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Begins or stops following the thread of this message. After `"on":false`, not even a reply to the user's own message
    /// notifies them, until they write there or are mentioned again.
    "follow_thread" FollowThread { id: MessageId, on: bool }
        -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Marks the replies of this message's thread as read, up to and with the message, also in the room's counts.
    "read_thread" ReadThread { id: MessageId } -> ThreadState => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the followed threads that have replies, the last active first. With `unread`, it has only those with unread
    /// replies. Without it, each has its `newest_reply`, unless the user ignores the author.
    "followed_threads" FollowedThreads { before: Option<Ts>, unread: Option<bool> }
        -> FollowedThreads, paged by before => Person, NoShell, Plain, Other, NoRoom, Forward;

    // Notifications and paging

    /// Asks for the user's [notification settings](../NOTIFICATIONS.md), and replaces those that it names. Clients hide
    /// ignored people's messages themselves, and apply the levels, the pause and the quiet hours to their own alerts.
    ///
    /// - `level` is for `room`. The default is `mentions`, and `all` in a conversation.
    /// - `pause` is the minutes of "do not disturb"; 0 ends it.
    /// - `quiet` is the daily quiet hours, such as `22:00-07:00`, or `""` for none. `zone` is their IANA time zone.
    /// - `words` and `ignore` are the keywords and the ignored people. A guest's client keeps both lists itself, and sends
    ///   them with each `unread` and `mentions`.
    ///
    /// Only members on a secure connection can set `quiet`, `zone`, `words` and `ignore`.
    #[derive(Default)]
    "notify" Notify {
        words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>, room: Option<RoomRef>, level: Option<NotifyLevel>,
        pause: Option<u32>, quiet: Option<String>, zone: Option<String>
    } -> Notify => Person, NoShell, SecretInPart, Other, NoRoom, Forward;
    /// With `kind`, adds a notification device or address. With `id`, changes it; with `on` false, removes it. The answer
    /// has the id in `target`. It is for members, and only removing works without a secure connection.
    ///
    /// - `web` takes a Web Push subscription as `url`, `p256dh`, `auth` and `key`. Subscribe with the `key` of the frame
    ///   `notify` as `applicationServerKey`. `page` is the base of links, by default the public address.
    /// - `ntfy` takes the topic's `url`, and perhaps a `token`.
    /// - `mail` takes `to`, and is `unconfirmed` until the mailed `code` has come back. Adding it again mails the code
    ///   again. If the code cannot be mailed, the answer is `unavailable`.
    /// - `text` says which notifications show room, author and text: `all` (the default for `web`), those of `open` rooms
    ///   (the default for the others), or `none`. With `only_urgent`, the target gets only pages.
    /// - `test` sends a test at once, without `id` to all targets. A test is sent as a page is. The answer has the results
    ///   in `tests`, each with the target's `id`, `ok`, and the service's `answer`. If a result has `has_button`, the
    ///   test's [button](../PROTOCOL.md#the-acknowledge-button) sets the target's `confirmed_at`, at most once a day.
    ///
    /// The same address keeps its id. A kind that the node does not offer and an address that is not allowed are
    /// `forbidden`. A target is removed when another device signs out the device that added it; a device that signs itself
    /// out removes only its `web` targets.
    #[derive(Default)]
    "notify_target" NotifyTarget {
        kind: Option<TargetKind>, url: Option<String>, p256dh: Option<String>, auth: Option<String>, key: Option<String>,
        page: Option<String>, token: Option<String>, to: Option<String>, text: Option<TargetText>, id: Option<String>,
        code: Option<String>, on: Option<bool>, test: Option<bool>, only_urgent: Option<bool>
    } -> Notify => Person, NoShell, SecretInPart, Other, NoRoom, Forward;
    /// Says that the user has seen the alerts of these messages, so that no phone or mail gets them. They stay unread. Send
    /// it at the user's next input after an alert.
    "seen" Seen { room: RoomRef, since: VersionVector } -> Done => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for the user's preferences, and replaces those that it names. `favourite` and `muted` are of `room`; clients
    /// count only mentions in a muted room. Only members can change the others:
    ///
    /// - `bare_names` makes the user's name a mention without `@` too.
    /// - `urgent_when_quiet` lets pages notify in quiet hours and pauses; for an owner also the alarms about pages, whose
    ///   ids begin with `alarms.alarm-page-`.
    /// - `alarms_when_quiet` does so for all new alarms, whose ids begin with `alarms.alarm-`.
    #[derive(Default)]
    "preferences" Preferences {
        room: Option<RoomRef>, favourite: Option<bool>, muted: Option<bool>, bare_names: Option<bool>,
        urgent_when_quiet: Option<bool>, alarms_when_quiet: Option<bool>
    } -> Preferences => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the groups. `@oncall` notifies those who were in that group when the message was written. The members of a
    /// group that `rotates` are on call now.
    "groups" Groups {} -> Groups => AppReads, Shell, Plain, Other, NoRoom, Forward;
    /// Replaces a group's members, for an administrator. Without any, the group is gone. Its name is like a user's, and
    /// must be free. Somebody who takes that name later is not paged by the group. A group has 50 members at most, and a
    /// chat 100 groups.
    ///
    /// It leaves out banned people, and fails if all are banned. It is `forbidden` for a group that rotates.
    "set_group" SetGroup { name: String, users: Vec<UserRef> } -> Groups => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the words with `@` that notify nobody in a message of the user. It is for a script that does not wait for the
    /// notice. An app learns only the words, without reasons.
    "uncalled" Uncalled { id: MessageId } -> Uncalled => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Turns the user's own message into a [page](../PROTOCOL.md#urgent-messages). It is `forbidden` for a guest, for a
    /// message that names nobody or more than 50 people, for a person's eleventh or an app's 2,001st page in an hour, and
    /// for an app's 301st open one. The message itself stays in each case. With `continued`, the page replaces an
    /// unanswered one, and waits for each phone's next round.
    ///
    /// Repeating it changes nothing, except that an app's repeat causes the
    /// [reminder of a forgotten alert](PAGES.md#pages).
    ///
    /// With `on` false, it resolves the page. The author may do that, everybody who may acknowledge the page, and an
    /// administrator who can read it.
    "urgent" Urgent { id: MessageId, on: Option<bool>, continued: Option<bool> }
        -> UrgentMessages => AppSends, NoShell, Plain, Page, NoRoom, Forward;
    /// Finds the people and groups whom the user's own page names, but for whom no device or open client rings, not even by
    /// escalation.
    "unreached" Unreached { id: MessageId } -> Unpageable => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the unresolved pages, and those that were resolved in the last day. The first answer has the 100 most
    /// important ones, or up to 300 that wait for the user. Those that wait for the user are the most important, then the
    /// other waiting ones, the acknowledged, and the resolved. An answer lists the oldest page first. It has `next` if it
    /// leaves out an unresolved page, and so does the answer to `acknowledge`.
    ///
    /// With `after`, the answers go through all unresolved pages, also those of the first answer, so merge them by `id`.
    /// With `resolved` in each request, no resolved page is left out either.
    #[derive(Default)]
    "urgent_messages" UrgentMessages { after: Option<String>, resolved: Option<bool> }
        -> UrgentMessages, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Acknowledges a page. Without `id`, it acknowledges all that wait for the user, so send the `id` of the page that you
    /// have shown. If it fails with `unavailable` because the disk is full, the repeats still stop, and the node stores it
    /// later.
    ///
    /// Send the page's `deferred_at` as the user saw it, or 0 if it had none. The request is then `forbidden` after a later
    /// snooze or handover, so an acknowledgement that has waited in an outbox cannot silence the page for good. Without
    /// `deferred_at`, the request answers the page as the node knows it. A plain ✅ answers all snoozes and handovers before
    /// its time.
    "acknowledge" Acknowledge { id: Option<MessageId>, deferred_at: Option<Ts> }
        -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// [Snoozes a page](../PROTOCOL.md#snoozing-handing-over-and-a-pages-timeline) until a time such as `30m` or `08:00`,
    /// at most seven days away. Without `zone`, the user's stored time zone counts, or else UTC.
    "snooze" Snooze { id: MessageId, until: String, zone: Option<ClientZone> }
        -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// Pages the person with this name for the same page. If they do not answer, it comes back to the user, and escalates.
    "hand_over" HandOver { id: MessageId, to: String } -> UrgentMessages => Person, NoShell, Plain, Page, NoRoom, Forward;
    /// Asks for the on-call shifts of this person, or else of the user, as iCalendar (RFC 5545). External members can ask
    /// only for their own.
    ///
    /// The file reaches from eight weeks ago to a year ahead, with times in UTC, and ends early at 768 KiB. An event keeps
    /// its `UID` while its group and its start stay the same.
    "calendar" Calendar { user: Option<UserRef> } -> Calendar => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Finds those of up to 50 people and groups that would page nobody in the room.
    "unpageable" Unpageable { room: RoomRef, names: Vec<String> }
        -> Unpageable => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Carries a monitor's report of up to 40,000 alerts. A bridge sends it for an app's webhook; it is `forbidden` for
    /// people. `src/protocol/paging/report.rs` has the report's fields. Its `group`, its `url` and each alert's `key` are
    /// hashes of 10 hexadecimal digits. Give the report the `time` of the app's `session` frame, so that a repeated request
    /// does not undo a later report.
    ///
    /// The report is JSON text of `length` bytes, 32 MiB at most, and `json` is the part from the byte `offset` on. The
    /// node applies it when the last part has come. After `unavailable`, begin again at offset 0, at any node.
    "report_alerts" ReportAlerts { room: RoomRef, offset: usize, length: usize, json: String }
        -> Reported => AppSends, NoShell, Plain, Page, Names(room), Forward;
    /// Lists an app's messages that have open alerts of this group, the oldest first. Only a bridge of 0.7.0 sends this
    /// request, `record_alerts` and `end_alerts`; the next release will not have them.
    "open_alerts" OpenAlerts { room: RoomRef, group: AlertKey }
        -> OpenAlerts => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Records that the app's message with this nonce shows these alerts, 500 at most. With `on` false, it records that
    /// they have ended, which is final for that message. `message` has 24 hexadecimal digits. `group` and `labels` are
    /// hashes of 10 such digits, and `sender` is a hash of 16 bits.
    "record_alerts" RecordAlerts { room: RoomRef, group: AlertKey, message: Nonce, alerts: Vec<Firing>, on: bool }
        -> Done => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Gives such a message its last text by an edit with this `nonce`, resolves it, and ends its alerts. `continued` says
    /// that they go on in another message; otherwise the paged phones get a quiet notification. With `replace`, a message
    /// that contains `old` keeps its text, and only that part changes to `new`.
    ///
    /// This request and `record_alerts` count towards the app's rate limit, unless they end open alerts.
    "end_alerts" EndAlerts {
        room: RoomRef, group: AlertKey, message: Nonce, text: String, nonce: Nonce, continued: bool,
        replace: Option<Replacement>
    } -> Done => AppSends, NoShell, Plain, Other, Joined(room), Forward;
    /// Records a [heartbeat](PAGES.md#heartbeats) of the app. It is `forbidden` for people.
    "alive" Alive {} -> Done => AppSends, NoShell, Plain, Other, NoRoom, Forward;

    // The user's account

    /// With `"undo":true`, it restores the previous password after the notice `password_replaced`. The device that had
    /// replaced the password is signed out, with all that have signed in since. For the next seven days, no device can
    /// replace the password without `old`. Nobody can undo a password that was chosen with `old`, or by a ticket.
    "password" UndoPassword { undo: bool } if is_true("undo") -> Ok => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Sets the user's password, which makes a guest a member. The answer has a new token, and all other devices are signed
    /// out as by `sign_out`. `old` is the present password, and the new one must differ from it. `bad_password` says which
    /// rule a password breaks. For five minutes, a client may repeat the request that has set the password. Any device may
    /// repeat a change with the same `old`, but only the same device may repeat a request without `old`.
    ///
    /// A device that has been signed in for a day may leave out `old`, if the password is lost or the account was created
    /// by single sign-on. The other devices then stay signed in and get `password_replaced`. For seven days, none of them
    /// can replace the password in that way.
    "password" Password { new: password::Password, old: Option<password::Password> }
        -> Session => Person, NoShell, Secret, Account, NoRoom, Relay::UserJoin { brief: false };
    /// With `user`, an administrator changes somebody's name. The old name is free at once.
    "nick" NickOf { name: UserName, user: UserRef } if has("user")
        -> Ok => Internal, Shell, Plain, Account, NoRoom, Forward;
    /// Changes the user's own name. All who see the user get `renamed`.
    "nick" Nick { name: UserName } -> Ok => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Sets a member's full name and status, which everybody who is signed in can read. An empty text removes it. The
    /// status ends at `status_until`.
    "profile" Profile { full_name: Option<String>, status: Option<String>, status_until: Option<Ts> }
        -> Directory => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Sets a member's profile picture, a JPEG of 8 KiB at most in base64; without `data`, removes it. Clients crop it to a
    /// square, and scale it to 96 pixels.
    "set_picture" SetPicture { data: Option<String> } -> Directory => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the devices on which the user is signed in.
    "devices" Devices {} -> Devices => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Lists the user's devices as `devices` does, but in pages.
    "list_devices" ListDevices { after: Option<String> }
        -> DevicesPage, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Signs out the device with this id, or all `others`, or else this one. Their sessions get `disconnect` with the
    /// reason `replaced`, and their tokens `bad_token`.
    "sign_out" SignOut { device: Option<String>, others: bool as OrDefault }
        -> Ok => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Links the account to the guest whose token this is, as when the guest `alice-2` has signed in as `alice`. Ask the
    /// user first, because the account can then read the guest's direct conversations. The token of a member or an app is
    /// `forbidden`, and an invalid token gets `bad_token`. The client stays signed in in each case.
    ///
    /// - Alice's conversation `@bob` also shows the one that the guest had with bob. The guest's messages have alice's
    ///   `uid` there, but she cannot edit or delete them. Her sessions get `joined` for each such conversation. A client
    ///   that has loaded `@bob` already sees the older messages when it loads it again.
    /// - Alice gets the messages to the guest, and their senders get `successor`.
    /// - The guest's name stays reserved for 90 days.
    /// - Signing in with the guest's token again, except for a brief session, undoes the link. The guest then has all
    ///   messages that were sent to them meanwhile. While anybody is signed in as the guest, and once the guest has a
    ///   password, the guest is a user like any other. So a copied token takes nothing away from the guest.
    "former_user" FormerUser { token: SessionToken } -> Ok => Person, NoShell, Plain, Account, NoRoom, Forward;
    /// Lists the user's credentials other than devices. `kind` is `password`, `second_factor`, `sign_on`, `invitation`,
    /// `code`, `app`, `target` or `calendar`; show `text` for any kind.
    "ways_in" WaysIn { after: Option<String> } -> WaysIn, paged by after => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Revokes one entry of `ways_in`. Without `id`, it revokes all that it can, and signs out all other devices. That is
    /// `forbidden` unless the user's password is less than ten minutes old, or they have never chosen one.
    "end_access" EndAccess { id: Option<String> } -> AccessEnded => Person, NoShell, Plain, Revocation, NoRoom, Forward;
    /// Asks for the state of the user's two-factor authentication, after the `action` if there is one:
    ///
    /// - `begin` adds a `setup` to the answer, and stores nothing. Its `url` is for a QR code, and its recovery codes are
    ///   shown only here.
    /// - `on` needs the setup's `id` as `setup`, a `code`, and the `password` if the user `has_password`.
    /// - `off` needs a `code`.
    ///
    /// An action needs a secure connection. A wrong code or password gets `bad_password`, except that a wrong code for `on`
    /// gets `bad_token`. Too many wrong tries get `rate_limited`.
    #[derive(Default)]
    "second_factor" SecondFactor {
        action: Option<FactorAction>, setup: Option<String>, code: Option<Hidden>, password: Option<Hidden>
    } -> SecondFactor => Person, NoShell, secret_if(action.is_some()), Other, NoRoom, Forward;
    /// With `ticket`, it asks what that ticket is for, and does not use it up. The answer lacks `id`, `ticket` and `url`.
    /// The owner's link of a new chat is `"for":"owner"`, and is used like an invitation. Whoever uses it becomes the
    /// owner. Only a shell on a node's machine creates such a link.
    "ticket" TicketLookup { ticket: TicketCode } if has("ticket")
        -> Ticket => Anybody, NoShell, Plain, Account, NoRoom, Forward;
    /// Creates a [ticket](../PROTOCOL.md#sign-in): a sign-in code for another device (10 minutes, one use), an invitation,
    /// or a link for somebody's new password. Only a guest's sign-in code needs no secure connection.
    "ticket" CreateTicket { purpose: NewTicket as Inline }
        -> Ticket => Person, Shell, ticket(purpose), Account, NoRoom, Forward;
    /// Lists the user's valid tickets, after revoking the one with the id `revoke`. Administrators also get all
    /// invitations and all codes for a new password.
    "tickets" Tickets { revoke: Option<String> }
        -> Tickets => Person, Shell, Plain, revokes_if(revoke.is_some()), NoRoom, Forward;
    /// Uses the code of the owner's link for the member who is signed in. A guest sets a `password` first. The link works
    /// for a day, until there is an owner.
    "become_owner" BecomeOwner { ticket: Hidden } -> Done => Internal, NoShell, Secret, Other, NoRoom, Forward;

    // People and the team

    /// Lists the people of the chat: all members, the guests who are online, the last 500 guests who can come back, and as
    /// guests the active imported people whom nobody has claimed. External members who have lost access stay listed, with
    /// `"presence":"removed"`.
    ///
    /// With `bounded`, a [large chat](../PROTOCOL.md#large-chats) lists only the user and the external members. `prefix`
    /// finds the first 50 people with a word that begins so in their name or full name, whatever its case and accents.
    #[derive(Default)]
    "directory" Directory { after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
        -> Directory, paged by after => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Describes up to 200 people and apps, and leaves out those that do not exist. With `watch`, the user
    /// [hears of their changes](../PROTOCOL.md#large-chats).
    "find_users" FindUsers { users: Vec<UserRef>, watch: Option<bool> }
        -> Users => AppReads, NoShell, Plain, Other, NoRoom, if *watch == Some(true) { Relay::WatchPeople } else { Forward };
    /// Asks for somebody's profile picture. Keep it until the person's `picture` in the directory changes.
    "picture" Picture { user: UserRef } -> Picture => Person, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists all members and apps, and the guests of the last 30 days, for an administrator. `script` marks a guest who
    /// only sends by a mere name. `muted` is the time until which somebody can write nothing.
    "people" People {} -> People => Person, Shell, Plain, Account, NoRoom, Forward;
    /// Lists the people as `people` does, but in pages. With `guests`, lists those that `access` lists.
    "list_people" ListPeople { after: Option<String>, guests: Option<bool> }
        -> PeoplePage, paged by after => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the team's name and, after signing in, for its other settings.
    "team" Team {} -> Team => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Changes the team's settings that it names, for an administrator. `name` has 60 characters at most, and an empty one
    /// removes it. `rooms` are up to 20 public rooms, which every new member joins; the node creates them, and the sender
    /// joins the new ones. `welcomed` says that an owner has seen the first steps.
    "set_team" SetTeam { name: Option<String>, rooms: Option<Vec<RoomRef>>, welcomed: Option<bool> }
        -> Team => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Shows an administrator the one invitation for the whole team, which lets 10,000 people in for 30 days. The `action`
    /// `create` creates it unless there is one, `replace` also revokes the current link, and `revoke` only revokes it.
    "team_invitation" TeamInvitation { action: Option<InvitationAction> }
        -> TeamInvitation => Person, Shell, Secret, Other, NoRoom, Forward;
    /// Opens the chat to everybody, or makes it invite-only, for an owner. The guests who are not in `keep` then get
    /// `disconnect` with the reason `kicked`. Making the chat invite-only also revokes the earlier invitations. Without
    /// `access`, it only asks who would be kept. The answer to a change is `ok` if its list does not fit into a line.
    "access" Access { access: Option<accounts::Access>, keep: Vec<UserRef> as OrDefault }
        -> Access | Ok => Person, Shell, Plain, revokes_if(*access == Some(accounts::Access::Closed)), NoRoom, Forward;
    /// Tells an administrator how many people have a second factor, and the first 200 `names` of those without. An owner
    /// can set `required`, and only a shell can `reset` a member's factor.
    "second_factor_policy" SecondFactorPolicy { required: Option<bool>, reset: Option<UserRef> }
        -> SecondFactorPolicy => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Creates an invitation for [external members](../PROTOCOL.md#external-members), who see only these rooms. `until` is
    /// their end date. It is for administrators, and for a private room only as its moderator. The lobby and archived rooms
    /// cannot be added.
    "invite_external" InviteExternal { rooms: Vec<RoomRef>, days: Option<u32>, uses: Option<u32>, until: Option<Ts> }
        -> ExternalInvitation => Internal, Shell, Secret, Other, NoRoom, Forward;
    /// Lists the external members with their rooms, for an administrator.
    "external_members" ExternalMembers { after: Option<String> }
        -> ExternalMembers, paged by after => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Makes somebody an external member, or changes their rooms or their end date, which 0 removes. With `on` false, makes
    /// them a full member. It needs the rights of `invite_external`. For a full member, `remove` without `add` is
    /// `forbidden`.
    "set_external" SetExternal {
        user: UserRef, on: Option<bool>, until: Option<Ts>, add: Option<Vec<RoomRef>>, remove: Option<Vec<RoomRef>>
    } -> ExternalSet => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Gives a member another role, for an owner. If a shell makes a guest an owner, the answer is a ticket for a password.
    "rank" Rank { user: UserRef, rank: fact::Rank as MemberRank }
        -> Ok | Ticket => Internal, Shell, Plain, revokes_if(*rank == fact::Rank::Member), NoRoom, Forward;
    /// Lets a user read but not write, in `room` or in the whole chat; 0 `minutes` unmute them. It is for administrators,
    /// and for moderators in their private rooms. The user's writes get `forbidden` with `retry_after_ms`. A user who is
    /// muted in the whole chat cannot create a room either.
    "mute" Mute { user: UserRef, minutes: u32, room: Option<RoomRef>, why: String as Reason }
        -> Ok => Internal, Shell, Plain, revokes_if(*minutes > 0), NoRoom, Forward;
    /// Bans a user, for an administrator; with `on` false, lifts the ban. The user's sessions get `disconnect` with the
    /// reason `banned`.
    "remove" Remove { user: UserRef, on: bool as OrTrue, why: String as Reason }
        -> Removed => Internal, Shell, Plain, revokes_if(*on), NoRoom, Forward;
    /// Bans a person as `remove` does, and tells [what that has revoked](ACCESS.md#what-revokes-sessions-keys-and-tokens).
    "ban" Ban { user: UserRef, why: String as Reason } -> Banned => Person, Shell, Plain, Revocation, NoRoom, Forward;
    /// Bans a person, and [erases](../DELETING.md#erase-a-person) their messages, reactions and devices, for an owner.
    /// Without `confirm`, it only counts them. Readers get a `message_update` for each message and reaction.
    "erase" Erase { user: UserRef, confirm: Option<bool> } -> Erased => Person, Shell, Plain, Other, NoRoom, Forward;
    /// Gives somebody another name as `nick` does. With `keep_former`, a member's old name stays reserved for 90 days, and
    /// still signs in.
    "rename" Rename { user: UserRef, name: String, keep_former: bool }
        -> Done => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Lists the audit log for an administrator, the newest entry first. With `room`, it lists the changes in that private
    /// room for its moderators; the administrators' list has none of those.
    "audit" Audit { before: Option<Ts>, limit: Option<usize>, room: Option<RoomRef> }
        -> Audit, paged by before => Internal, Shell, Plain, Account, NoRoom, Forward;
    /// Lists the audit log as `audit` does, with each entry as data and as a sentence. Show `text`, and decide by
    /// `decision.kind`, of which later versions add more. `by` is absent for an operator at a shell.
    "audit_log" AuditLog { room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32> }
        -> AuditLog, paged by before => Internal, Shell, Plain, Other, NoRoom, Forward;
    /// Reads a table of the [administration](../PROTOCOL.md#administration), with `limit` rows: 100 by default, and 2,000
    /// at most. Each word of `filter` has to occur in the row. `key:value` matches a whole word in one column, or uses one
    /// of the table's `filters`. Dates and times are in `zone`, or else in UTC. A time of day such as `11:32` matches the
    /// times too. The audit log's filter `person:` also takes a full name.
    ///
    /// Two lists are for all members, and for apps that read:
    ///
    /// - `shifts` takes the filters `group:` and `at:`. External members see only their own rotations.
    /// - `pages` has the pages that the user can read: the unresolved ones, and those of the last week or since `since:`.
    ///   The last note of the first answer sums them up, and `unit:seconds` makes the columns `after` and `lasted` numbers.
    "admin_list" AdminList {
        list: ListName, filter: Option<String>, after: Option<String>, limit: Option<u32>, zone: Option<ClientZone>
    } -> AdminTable, paged by after => AppReads, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the details of a row, and for the forms of the changes that the user may make to it.
    "admin_item" AdminItem { list: ListName, id: String, zone: Option<ClientZone> }
        -> AdminDetails => Person, Shell, Plain, Other, NoRoom, Forward;
    /// [Submits a form](../PROTOCOL.md#administration). Without `confirm`, a risky change is only described.
    /// `src/protocol/admin/changes.rs` lists the actions.
    "admin_change" AdminChange { change: FormValues, confirm: Option<bool>, zone: Option<ClientZone> }
        -> AdminReport => Person, Shell, SecretInPart, Other, NoRoom, Forward;
    /// Runs a step of the trial's guide, for an owner. `stop` stops a `node`, by default the session's, for 30 seconds.
    /// `alert` pages the user, and `runbook` pins a sample.
    "trial" Trial { step: TrialStep, node: Option<String> } -> Done => Internal, Shell, Plain, Other, NoRoom, Forward;

    // Apps

    /// Creates an [app](../PROTOCOL.md#bots) that may send to `rooms`, and with `read` also read them, for a member. The
    /// same request again replaces the app's token; with `on` false, it only revokes the token. An app sends to a private
    /// room for as long as its creator is a member there.
    "app" App { name: UserName, rooms: Vec<RoomRef> as OrDefault, read: bool as OrDefault, on: bool as OrTrue }
        -> App | Ok => Internal, Shell, secret_if(*on), revokes_if(!on), NoRoom, Forward;
    /// Lists the rooms of an app. A room keeps its `id` when it is renamed or made private.
    "app_rooms" AppRooms {} -> AppRooms => AppSends, NoShell, Plain, Other, NoRoom, Forward;
    /// Reads what has happened in an app's rooms and direct conversations. Without `after`, it begins ten minutes ago, or
    /// when the token was created. Send the answer's `after` and `since` with the next request: at once if it has `more`,
    /// else after a live frame. Send an answer's `since` as `done` when its events are handled, and no node returns them
    /// again.
    ///
    /// An event's `kind` is `message`, `edit`, `deletion`, `reaction_added` or `reaction_removed`. Its `id` is the same
    /// each time, and its `message` is in the present state. For a reply, `thread` is the `ts` of its thread's first
    /// message. A reaction is left out if it has changed nothing, or was withdrawn before it is read.
    "app_events" AppEvents { after: Option<Ts>, since: Option<VersionVector>, done: Option<VersionVector> }
        -> AppEvents => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Chooses one of an app's connections to get the events. Give each `connection` a unique id. Ask with `waiting` until
    /// the answer is `active`, and only then read `app_events`. Repeat the request with the last answer's `state` at least
    /// every two seconds, because the nodes forget a connection after ten. Send `closed` to pass the turn on, and stop if
    /// the answer is `closed`.
    ///
    /// `done` is as in `app_events`. `deliveries` reports up to 200 events beyond `done`, by their `position`. The next
    /// connection finds these reports in each event's `deliveries`.
    "app_turn" AppTurn { connection: Nonce, state: TurnState, done: VersionVector, deliveries: Vec<AppDelivery> }
        -> AppTurn => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the people with whom an app has direct conversations. If the answer has `next`, send it as `after`.
    "app_conversations" AppConversations { after: Option<String> }
        -> AppConversations => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Finds the administrators and the owners among up to 200 users.
    "find_roles" FindRoles { users: Vec<UserRef> } -> Roles => AppReads, NoShell, Plain, Other, NoRoom, Forward;
    /// Lists the bots in the rooms that the user may see, so that a sender can keep quoted text from mentioning them.
    "bots" Bots {} -> Bots => AppSends, NoShell, Plain, Other, NoRoom, Forward;

    // The nodes

    /// Asks for the list of nodes. An owner, and a session with the administrator token, also get the statistics of `node`:
    /// a node's name, or `*` for all nodes. With `every`, the answer repeats at that interval in milliseconds, 250 at
    /// least, until `every` is 0.
    "stats" Stats { every: Option<u64>, node: Option<String> }
        -> Stats => Anybody, NoShell, Plain, Other, NoRoom, every.map_or(Forward, stats);
    /// Asks [how well the server can serve](../PROTOCOL.md#5-the-node), now and after each change.
    "fitness" Fitness {} -> Fitness => Anybody, NoShell, Plain, Other, NoRoom, Relay::Fitness;
    /// Asks whether the node [waits for the other nodes](RECOVERY.md#when-a-node-waits-for-the-others), and which nodes
    /// lack more than 1,000 of its events. While it waits, `user_join` waits too, and fails with `unavailable` after 20 s
    /// at most.
    "node_state" NodeState {} -> NodeState => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Asks how many alarms there are of each kind.
    "alarm_counts" AlarmCounts {} -> AlarmCounts => Anybody, Shell, Plain, Other, NoRoom, Forward;
    /// Asks for the [alarms](ALARMS.md), and the state of all nodes and bridges. It needs a session of an administrator, or
    /// one with the administrator token.
    "health" Health {} -> Health => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for each node's statistics about files and [notifications](DELIVERY.md#watch-for-failures). It needs a session
    /// of an owner, or one with the administrator token.
    "extra_figures" ExtraFigures {} -> ExtraFigures => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Asks for a node's load in the last five minutes. It needs the rights of `extra_figures`.
    "load_history" LoadHistory { node: String } -> LoadHistory => Anybody, NoShell, Plain, Other, NoRoom, Forward;
    /// Forgets a node or a bridge that is gone for good. Only `chat machine forget` on a node's machine may; a session gets
    /// an error that says so.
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
