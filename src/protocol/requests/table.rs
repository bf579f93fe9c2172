//! The table of all requests. Each row becomes a struct, such as `request::Pins`. A new request is a row of `extensions`.
//!
//! A row has the request's name and fields. After `->` stand the frame that answers it, and the field that asks for the
//! next page. After `=>` stand its [`Right`], its [`Rate`], its room, and the gateway's [`Relay`]. The type of an
//! extension's field implements [`Field`].

use super::Relay::Forward;
use super::RoomUse::{Joined, Names, NoRoom};
use super::fields::{Field, Fields};
use super::{
    AlertKey, AnyRequest, AppDelivery, Either, FactorAction, Firing, Hidden, InvitationAction,
    Page, Paged, Rate, Relay, Replacement, Right, RoomCounts, RoomReceipts, Rule, TrialStep,
    TurnState, TypedRequest,
};
use crate::accounts::{self, AccountRequest, SessionToken, TicketCode, UserRef};
use crate::admin::{ClientZone, FormValues, ListName};
use crate::notify::{NotifyLevel, TargetKind, TargetText};
use crate::{
    Claim, ClientFrame, HistoryRange, MessageId, Nonce, Refusal, RoomRef, Text, Ts, UserName,
    VersionVector, answer, fact, password,
};

requests! {
    // These forms of a request have another right than its row below.
    exceptions {
        "ticket" AccountRequest::Ticket(_) => Person;
        "nick" AccountRequest::Nick { user: Some(_), .. } => Internal;
    }
    released {
        "user_join" UserJoin { claim: Claim, admin: Option<String>, brief: bool }
            -> Session => Anybody, Other, NoRoom, Relay::UserJoin { brief: *brief };
        "user_join" UserJoinWithDevice { claim: Claim, admin: Option<String>, brief: bool, device: String }
            -> Session => Anybody, Other, NoRoom, Relay::UserJoin { brief: *brief };
        "ping" Ping {} -> Pong => Anybody, Other, NoRoom, Relay::Ping;
        "stats" Stats { every: Option<u64>, node: Option<String> }
            -> Stats => Anybody, Other, NoRoom, every.map_or(Forward, stats);
        "quit" Quit {} -> Disconnect => Anybody, Other, NoRoom, Relay::Quit;
        "join" Join { room: RoomRef, since: Option<VersionVector>, limit: Option<usize> }
            -> Room => AppSends, Other, Names(room), join(room);
        "leave" Leave { room: RoomRef } -> Ok => AppSends, Other, Names(room), Forward;
        "remove_room" RemoveRoom { room: RoomRef } -> Ok => Internal, Other, Names(room), Forward;
        "send" Send { room: RoomRef, text: Text, nonce: Option<Nonce>, reply_to: Option<MessageId>, after: Option<Ts> }
            -> Sent => AppSends, Write, Joined(room), Forward;
        "edit" Edit { room: RoomRef, id: MessageId, text: Text, nonce: Option<Nonce>, after: Option<Ts> }
            -> Ok => AppSends, Write, Joined(room), Forward;
        "delete" Delete { room: RoomRef, id: MessageId, nonce: Option<Nonce>, after: Option<Ts> }
            -> Ok => AppSends, Write, Joined(room), Forward;
        "react" React { room: RoomRef, id: MessageId, emoji: String, on: bool, nonce: Option<Nonce>, after: Option<Ts> }
            -> Ok => AppReads, Write, Joined(room), Forward;
        "topic" Topic { room: RoomRef, topic: String, nonce: Option<Nonce>, after: Option<Ts> }
            -> Topic => Person, Write, Joined(room), Forward;
        "history" History { room: RoomRef, range: HistoryRange, limit: Option<usize> }
            -> History => AppReads, Other, Joined(room), Forward;
        "typing" Typing { room: RoomRef, on: bool } -> Error => AppReads, Other, Joined(room), Relay::Unanswered;
        "read" Read { room: RoomRef, since: VersionVector } -> Ok => Person, Other, Joined(room), Forward;
        "who" Who { room: RoomRef } -> UserListUpdate => AppReads, Other, Joined(room), Forward;
        "search" Search { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<usize> }
            -> Results, paged by before => Person, Other, NoRoom, Forward;
        "rooms" Rooms {} -> Rooms => Person, Other, NoRoom, Forward;
        "away" Away { on: bool } -> Ok => Person, Other, NoRoom, Relay::Away(*on);
    }
    accounts {
        "password" Password { new: password::Password, old: Option<password::Password> }
            -> Session => Person, Other, NoRoom, Relay::UserJoin { brief: false };
        "password" UndoPassword { undo: bool } -> Ok => Person, Other, NoRoom, Forward;
        "ticket" TicketLookup { ticket: TicketCode } -> Ticket => Anybody, Other, NoRoom, Forward;
        "create" Create { room: RoomRef } -> Room => Internal, Other, Names(room), Relay::JoinPrivate;
        "member" Member { room: RoomRef, user: UserRef, on: bool, manager: bool } -> Ok => Person, Other, Names(room), Forward;
        "access" CloseRoom { room: RoomRef, close: bool, keep: Vec<UserRef> } -> Access => Person, Other, Names(room), Forward;
        "access" Access { access: Option<accounts::Access>, keep: Vec<UserRef> } -> Access | Ok => Person, Other, NoRoom, Forward;
        "tickets" Tickets { revoke: Option<String> } -> Tickets => Person, Other, NoRoom, Forward;
        "nick" Nick { name: UserName, user: Option<UserRef> } -> Ok => Person, Other, NoRoom, Forward;
        "devices" Devices {} -> Devices => Person, Other, NoRoom, Forward;
        "sign_out" SignOut { device: Option<String>, others: bool } -> Ok => Person, Other, NoRoom, Forward;
        "former_user" FormerUser { token: SessionToken } -> Ok => Person, Other, NoRoom, Forward;
        "app" App { name: UserName, rooms: Vec<RoomRef>, read: bool, on: bool } -> App | Ok => Internal, Other, NoRoom, Forward;
        "people" People {} -> People => Person, Other, NoRoom, Forward;
        "rank" Rank { user: UserRef, rank: fact::Rank } -> Ok | Ticket => Internal, Other, NoRoom, Forward;
        "remove" Remove { user: UserRef, on: bool, why: String } -> Removed => Internal, Other, NoRoom, Forward;
        "mute" Mute { user: UserRef, minutes: u32, room: Option<RoomRef>, why: String } -> Ok => Internal, Other, NoRoom, Forward;
        "forget" Forget { node: String } -> Ok => Person, Other, NoRoom, Forward;
        "retention" Retention { room: Option<RoomRef>, days: Option<u32>, now: bool }
            -> Retention => Internal, Other, NoRoom, Forward;
        "audit" Audit { before: Option<Ts>, limit: Option<usize>, room: Option<RoomRef> }
            -> Audit, paged by before => Internal, Other, NoRoom, Forward;
    }
    extensions {
        /// Lists the rooms as `rooms` does, but in pages: those whose names follow `after`.
        "list_rooms" ListRooms { after: Option<String> } -> RoomsPage, paged by after => Person, Other, NoRoom, Forward;
        /// Lists the rooms as `list_rooms` does, but counts unread messages in fewer of them, or in none. With `bounded`,
        /// a large chat lists the user's own rooms and only some others. With `prefix`, it lists the first that begin so.
        #[derive(Default)]
        "browse_rooms" BrowseRooms { counts: RoomCounts, after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
            -> RoomsPage, paged by after => Person, Other, NoRoom, Forward;
        /// Takes this session out of a room, to free its place for another one. Unlike after `leave`, the user stays a member.
        "unsubscribe" Unsubscribe { room: RoomRef } -> Ok => Person, Other, Names(room), Forward;
        /// Lists the people as `people` does, but in pages. With `guests`, lists those that `access` lists.
        "list_people" ListPeople { after: Option<String>, guests: Option<bool> }
            -> PeoplePage, paged by after => Person, Other, NoRoom, Forward;
        /// Lists the user's devices as `devices` does, but in pages: those whose ids follow `after`.
        "list_devices" ListDevices { after: Option<String> }
            -> DevicesPage, paged by after => Person, Other, NoRoom, Forward;
        /// Asks the server to send `pong` by itself, so that the client needs no `ping`, which waits for earlier requests.
        "keep_alive" KeepAlive {} -> Pong => Anybody, Other, NoRoom, Relay::KeepAlive;
        /// Asks how fit the server is, now and after each change.
        "fitness" Fitness {} -> Fitness => Anybody, Other, NoRoom, Relay::Fitness;
        /// Asks whether the node waits for the other nodes' decisions, and which nodes are behind.
        "node_state" NodeState {} -> NodeState => Anybody, Other, NoRoom, Forward;
        /// Removes a person, and erases their messages, reactions and devices. Without `confirm`, only counts them.
        "erase" Erase { user: UserRef, confirm: Option<bool> } -> Erased => Person, Other, NoRoom, Forward;
        /// Counts the unread messages and mentions in one room, or in all that concern the user. `words` and `ignore`
        /// count beside those that the node keeps. With `folded`, a reply counts only if the room shows it, or if it mentions the user.
        #[derive(Default)]
        "unread" Unread { room: Option<RoomRef>, after: Option<String>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>, folded: Option<bool> }
            -> Unread, paged by after => Person, Other, NoRoom, Forward;
        /// Lists the unread messages themselves: first the mentions, then the newest of each room. `skip` passes over
        /// the first ones. With `only_public`, it leaves out private rooms and conversations.
        "unread_messages" UnreadMessages { room: Option<RoomRef>, only_public: Option<bool>, skip: Option<u32> }
            -> UnreadMessages => Person, Other, NoRoom, Forward;
        /// Makes a message and all later ones unread, until the next `read`.
        "mark_unread" MarkUnread { room: RoomRef, id: MessageId } -> Done => Person, Other, Joined(room), Forward;
        /// Marks everything as read, in one room or in all.
        "mark_read" MarkRead { room: Option<RoomRef> } -> Done => Person, Other, NoRoom, Forward;
        /// Lists the mentions of the user and the replies to the user in all rooms, the newest first.
        #[derive(Default)]
        "mentions" Mentions { before: Option<Ts>, words: Option<Vec<String>>, ignore: Option<Vec<UserRef>> }
            -> Mentions, paged by before => Person, Other, NoRoom, Forward;
        /// Asks for the user's notification settings, and replaces those that it names. `pause` is in minutes.
        #[derive(Default)]
        "notify" Notify {
            words: Option<Vec<String>>, ignore: Option<Vec<UserRef>>, room: Option<RoomRef>, level: Option<NotifyLevel>,
            pause: Option<u32>, quiet: Option<String>, zone: Option<String>
        } -> Notify => Person, Other, NoRoom, Forward;
        /// With `kind`, adds an address for notifications. With `id`, changes, confirms, tests or removes one.
        #[derive(Default)]
        "notify_target" NotifyTarget {
            kind: Option<TargetKind>, url: Option<String>, p256dh: Option<String>, auth: Option<String>, key: Option<String>,
            page: Option<String>, token: Option<String>, to: Option<String>, text: Option<TargetText>, id: Option<String>,
            code: Option<String>, on: Option<bool>, test: Option<bool>, only_urgent: Option<bool>
        } -> Notify => Person, Other, NoRoom, Forward;
        /// Says that the user has seen the alerts of these messages, so that no target gets them.
        "seen" Seen { room: RoomRef, since: VersionVector } -> Done => Person, Other, NoRoom, Forward;
        /// Asks for the team's name and, after signing in, for its other settings.
        "team" Team {} -> Team => Anybody, Other, NoRoom, Forward;
        /// Changes the settings of the team that it names. An empty name removes it.
        "set_team" SetTeam { name: Option<String>, rooms: Option<Vec<RoomRef>>, welcomed: Option<bool> }
            -> Team => Person, Other, NoRoom, Forward;
        /// Asks for the one invitation for the whole team, after the action if there is one.
        "team_invitation" TeamInvitation { action: Option<InvitationAction> }
            -> TeamInvitation => Person, Other, NoRoom, Forward;
        /// Uses the owner's link for the member who is signed in.
        "become_owner" BecomeOwner { ticket: Hidden } -> Done => Internal, Other, NoRoom, Forward;
        /// Runs a step of the trial's guide. `node` names the node to stop, if that is not the session's.
        "trial" Trial { step: TrialStep, node: Option<String> } -> Done => Internal, Other, NoRoom, Forward;
        /// Lists the people of the chat, online or not. With `bounded`, a large chat lists only a few. With `prefix`, it
        /// lists the first people who have a word that begins so in their name or full name.
        #[derive(Default)]
        "directory" Directory { after: Option<String>, bounded: Option<bool>, prefix: Option<String> }
            -> Directory, paged by after => AppReads, Other, NoRoom, Forward;
        /// Sets the user's full name and status text. An empty text removes it. The status ends at `status_until`.
        "profile" Profile { full_name: Option<String>, status: Option<String>, status_until: Option<Ts> }
            -> Directory => Person, Other, NoRoom, Forward;
        /// Lists the members of a room, online or not. With `bounded`, a large open room lists only some.
        "room_members" RoomMembers { room: RoomRef, after: Option<String>, bounded: Option<bool> }
            -> RoomMembers, paged by after => AppReads, Other, Joined(room), Forward;
        /// Makes somebody a member of the room; without `user`, the user.
        "add_member" AddMember { room: RoomRef, user: Option<UserRef> } -> Done => Person, Other, Joined(room), Forward;
        /// Finds or begins the conversation of the user with exactly these people.
        "conversation" Conversation { users: Vec<UserRef> } -> Conversation => Person, Other, NoRoom, Forward;
        /// Gives a room another name. Its former names still lead to it.
        "rename_room" RenameRoom { room: RoomRef, name: String } -> RoomState => Internal, Other, Names(room), Forward;
        /// Archives a room; with `on` false, brings it back. Without `confirm`, it only names the webhooks that would stop, if any.
        "archive_room" ArchiveRoom { room: RoomRef, on: Option<bool>, confirm: Option<bool> }
            -> RoomArchived => Internal, Other, Names(room), Forward;
        /// Lists the archived rooms that the user may read.
        "archived_rooms" ArchivedRooms { after: Option<String> }
            -> RoomsPage, paged by after => Person, Other, NoRoom, Forward;
        /// Makes an invitation for external members, who see only these rooms. `until` is their end date.
        "invite_external" InviteExternal { rooms: Vec<RoomRef>, days: Option<u32>, uses: Option<u32>, until: Option<Ts> }
            -> ExternalInvitation => Internal, Other, NoRoom, Forward;
        /// Lists the external members with their rooms.
        "external_members" ExternalMembers { after: Option<String> }
            -> ExternalMembers, paged by after => Internal, Other, NoRoom, Forward;
        /// Makes somebody an external member, or changes their rooms or their end date, which 0 removes. With `on` false,
        /// makes them a full member.
        "set_external" SetExternal {
            user: UserRef, on: Option<bool>, until: Option<Ts>, add: Option<Vec<RoomRef>>, remove: Option<Vec<RoomRef>>
        } -> ExternalSet => Internal, Other, NoRoom, Forward;
        /// Counts the replies in the threads to which these messages belong.
        "threads" Threads { room: RoomRef, ids: Vec<MessageId> } -> Threads => AppReads, Other, Joined(room), Forward;
        /// Reads the thread to which the message belongs.
        "thread" Thread { room: RoomRef, id: MessageId, after: Option<Ts> }
            -> Thread, paged by after => AppReads, Other, Joined(room), Forward;
        /// Shows the user's own reply in the room too.
        "broadcast_reply" BroadcastReply { id: MessageId } -> Done => AppSends, Other, NoRoom, Forward;
        /// Asks whether the user follows the thread of this message, and how much of it is unread.
        "thread_state" ThreadState { id: MessageId } -> ThreadState => Person, Other, NoRoom, Forward;
        /// Begins or stops following the thread of this message.
        "follow_thread" FollowThread { id: MessageId, on: bool } -> ThreadState => Person, Other, NoRoom, Forward;
        /// Marks this message's thread as read, up to and with the message.
        "read_thread" ReadThread { id: MessageId } -> ThreadState => Person, Other, NoRoom, Forward;
        /// Lists the threads that the user follows, the last active first; with `unread`, only those with unread replies.
        "followed_threads" FollowedThreads { before: Option<Ts>, unread: Option<bool> }
            -> FollowedThreads, paged by before => Person, Other, NoRoom, Forward;
        /// Marks the room as read up to and with this message. With `folded`, replies stay unread in followed threads.
        "read_up_to" ReadUpTo { room: RoomRef, id: MessageId, folded: Option<bool> }
            -> Done => Person, Other, Joined(room), Forward;
        /// Marks this message alone as read.
        "read_message" ReadMessage { id: MessageId } -> Done => Person, Other, NoRoom, Forward;
        /// Lists the groups.
        "groups" Groups {} -> Groups => AppReads, Other, NoRoom, Forward;
        /// Replaces a group's members. Without any, the group is gone.
        "set_group" SetGroup { name: String, users: Vec<UserRef> } -> Groups => Person, Other, NoRoom, Forward;
        /// Lists the words with `@` that notify nobody in a message of the user.
        "uncalled" Uncalled { id: MessageId } -> Uncalled => AppSends, Other, NoRoom, Forward;
        /// Makes the user's own message urgent; with `on` false, resolves it. `continued` says that it replaces an unanswered one.
        "urgent" Urgent { id: MessageId, on: Option<bool>, continued: Option<bool> } -> UrgentMessages => AppSends, Other, NoRoom, Forward;
        /// Finds the people and groups whom the user's own page names, but for whom nothing rings.
        "unreached" Unreached { id: MessageId } -> Unpageable => AppSends, Other, NoRoom, Forward;
        /// Finds those of these people and groups that would page nobody in the room.
        "unpageable" Unpageable { room: RoomRef, names: Vec<String> } -> Unpageable => AppSends, Other, Joined(room), Forward;
        /// Lists an app's messages that have open alerts of this group, the oldest first.
        "open_alerts" OpenAlerts { room: RoomRef, group: AlertKey } -> OpenAlerts => AppSends, Other, Joined(room), Forward;
        /// Records that the app's message with this nonce shows these alerts; with `on` false, that they have ended.
        "record_alerts" RecordAlerts { room: RoomRef, group: AlertKey, message: Nonce, alerts: Vec<Firing>, on: bool }
            -> Done => AppSends, Other, Joined(room), Forward;
        /// Gives such a message its last text by an edit with this `nonce`, resolves it, and ends its alerts. `continued` says
        /// that they go on in another message. If `replace` applies to the present text, its result is used in place of `text`.
        "end_alerts" EndAlerts {
            room: RoomRef, group: AlertKey, message: Nonce, text: String, nonce: Nonce, continued: bool, replace: Option<Replacement>
        } -> Done => AppSends, Other, Joined(room), Forward;
        /// Records a heartbeat of the app.
        "alive" Alive {} -> Done => AppSends, Other, NoRoom, Forward;
        /// Lists the urgent messages of the last day.
        "urgent_messages" UrgentMessages {} -> UrgentMessages => Person, Other, NoRoom, Forward;
        /// Acknowledges an urgent message that names the user; without `id`, all that are open.
        "acknowledge" Acknowledge { id: Option<MessageId> } -> UrgentMessages => Person, Other, NoRoom, Forward;
        /// Searches all that the user may read, and finds the longer forms of words too. With `exclude`, a minus leaves out what follows it.
        "find" Find { query: String, room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32>, exclude: Option<bool> }
            -> Found, paged by before => AppReads, Other, NoRoom, Forward;
        /// Asks for the user's preferences, and replaces those that it names. `favourite` and `muted` are of `room`.
        #[derive(Default)]
        "preferences" Preferences {
            room: Option<RoomRef>, favourite: Option<bool>, muted: Option<bool>, bare_names: Option<bool>,
            urgent_when_quiet: Option<bool>, alarms_when_quiet: Option<bool>
        } -> Preferences => Person, Other, NoRoom, Forward;
        /// Saves a message for later, with or without a reminder; with `on` false, removes it from the list.
        "save" Save { id: MessageId, on: Option<bool>, remind_at: Option<Ts> } -> Done => Person, Other, NoRoom, Forward;
        /// Lists the saved messages, the last saved first.
        "saved" Saved { before: Option<Ts> } -> Saved, paged by before => Person, Other, NoRoom, Forward;
        /// Sets the user's profile picture, a JPEG in base64. Without `data`, removes it.
        "set_picture" SetPicture { data: Option<String> } -> Directory => Person, Other, NoRoom, Forward;
        /// Asks for somebody's profile picture.
        "picture" Picture { user: UserRef } -> Picture => Person, Other, NoRoom, Forward;
        /// Lists the pinned messages of a room, the newest first.
        "pins" Pins { room: RoomRef, before: Option<Ts> }
            -> Pins, paged by before => AppReads, Other, Joined(room), Forward;
        /// Takes everybody's pin off a message.
        "unpin" Unpin { room: RoomRef, id: MessageId } -> Done => Person, Other, Joined(room), Forward;
        /// Finds the room of a message, and its link.
        "locate" Locate { id: MessageId } -> Located => AppReads, Other, NoRoom, Forward;
        /// Reads one message of any room that the user may read, for the preview of its link.
        "linked_message" LinkedMessage { id: MessageId }
            -> LinkedMessage => AppReads, Other, NoRoom, Forward;
        /// Lists the reactions to a message by these users and by the sender, with their accounts. Imported ones and those of banned people are left out.
        "reactions" Reactions { id: MessageId, users: Vec<UserRef> } -> Reactions => AppReads, Other, NoRoom, Forward;
        /// Finds those of these users who have an account, and can write in the room. Apps are left out.
        "find_writers" FindWriters { room: RoomRef, users: Vec<UserRef> } -> Writers => AppReads, Other, Names(room), Forward;
        /// Waits until this node has the events of every other node, and each of them has this node's. Fails if a node was
        /// forgotten after the message `id`.
        "sync_nodes" SyncNodes { id: MessageId } -> Done => AppReads, Other, NoRoom, Forward;
        /// Reads the pins and newest messages of these rooms, and the saved messages; with `have` and `since`, their changes.
        /// With `threads`, replies have limits of their own.
        "offline_copy" OfflineCopy { rooms: Vec<String>, have: Option<Vec<String>>, since: Option<VersionVector>, after: Option<String>, threads: Option<bool> }
            -> OfflineCopy, paged by after => Person, Other, NoRoom, Forward;
        /// Finds a message by its time, and answers as `locate` does. An app that only sends finds only its own.
        "message_at" MessageAt { room: RoomRef, ts: Ts, deleted: Option<bool> } -> Located => AppSends, Other, Joined(room), Forward;
        /// Describes these people and apps. Leaves out those that do not exist. With `watch`, the user hears of their
        /// changes, and the session no longer hears who comes and goes in crowded rooms.
        "find_users" FindUsers { users: Vec<UserRef>, watch: Option<bool> }
            -> Users => AppReads, Other, NoRoom, if *watch == Some(true) { Relay::WatchPeople } else { Forward };
        /// Lists the rooms of an app.
        "app_rooms" AppRooms {} -> AppRooms => AppSends, Other, NoRoom, Forward;
        /// Reads an app's next events. `after` and `since` are those of the last answer. Events that `done` covers never come again.
        "app_events" AppEvents { after: Option<Ts>, since: Option<VersionVector>, done: Option<VersionVector> }
            -> AppEvents => AppReads, Other, NoRoom, Forward;
        /// Asks whether one of an app's connections gets the events, and reports its progress.
        "app_turn" AppTurn { connection: Nonce, state: TurnState, done: VersionVector, deliveries: Vec<AppDelivery> }
            -> AppTurn => AppReads, Other, NoRoom, Forward;
        /// Lists the people with whom an app has direct conversations.
        "app_conversations" AppConversations { after: Option<String> } -> AppConversations => AppReads, Other, NoRoom, Forward;
        /// Finds the administrators and the owners among these users.
        "find_roles" FindRoles { users: Vec<UserRef> } -> Roles => AppReads, Other, NoRoom, Forward;
        /// Lists the names of the bots in the user's rooms, so that a sender can keep quoted text from mentioning them.
        "bots" Bots {} -> Bots => AppSends, Other, NoRoom, Forward;
        /// Lists the messages of a room that have files, the newest first.
        "room_files" RoomFiles { room: RoomRef, before: Option<Ts> }
            -> RoomFiles, paged by before => Person, Other, Joined(room), Forward;
        /// Asks for each node's figures about files and notifications. Only an administrator may.
        "extra_figures" ExtraFigures {} -> ExtraFigures => Anybody, Other, NoRoom, Forward;
        /// Saves what one of the member's clients has received. Without `rooms`, asks for that.
        "receipts" Receipts { client: String, rooms: Option<RoomReceipts> }
            -> Receipts | Done => Person, Other, NoRoom, Forward;
        /// Asks for the alarms, and the state of all nodes and bridges. Only an administrator may.
        "health" Health {} -> Health => Anybody, Other, NoRoom, Forward;
        /// Asks for a node's load in the last five minutes. Only an administrator may.
        "load_history" LoadHistory { node: String } -> LoadHistory => Anybody, Other, NoRoom, Forward;
        /// Lists the audit log as `audit` does, with each decision as data and as a sentence.
        "audit_log" AuditLog { room: Option<RoomRef>, before: Option<Ts>, limit: Option<u32> }
            -> AuditLog, paged by before => Internal, Other, NoRoom, Forward;
        /// Asks how many alarms there are of each kind.
        "alarm_counts" AlarmCounts {} -> AlarmCounts => Anybody, Other, NoRoom, Forward;
        /// Bans a person as `remove` does, and tells all that has ended with it.
        "ban" Ban { user: UserRef, why: Option<String> } -> Banned => Person, Other, NoRoom, Forward;
        /// Gives somebody another name as `nick` does, and says whether the former one stays theirs for 90 days.
        "rename" Rename { user: UserRef, name: String, keep_former: bool } -> Done => Internal, Other, NoRoom, Forward;
        /// Lists all that acts as the user beside their devices, in pages.
        "ways_in" WaysIn { after: Option<String> } -> WaysIn, paged by after => Person, Other, NoRoom, Forward;
        /// Ends one entry of `ways_in`. Without `id`, ends all of them and all other devices, after a new password.
        "end_access" EndAccess { id: Option<String> } -> AccessEnded => Person, Other, NoRoom, Forward;
        /// Asks for the user's second factor, after the action if there is one.
        #[derive(Default)]
        "second_factor" SecondFactor {
            action: Option<FactorAction>, setup: Option<String>, code: Option<Hidden>, password: Option<Hidden>
        } -> SecondFactor => Person, Other, NoRoom, Forward;
        /// Gives the code for the next `user_join` or `password`. `setup` is the `id` of the setup that the code is from.
        "one_time_code" OneTimeCode { code: Hidden, setup: Option<String> } -> Done => Anybody, Other, NoRoom, Forward;
        /// Asks who has a second factor. An owner can require one, and a shell can `reset` a member's.
        "second_factor_policy" SecondFactorPolicy { required: Option<bool>, reset: Option<UserRef> }
            -> SecondFactorPolicy => Person, Other, NoRoom, Forward;
        /// Reads a page of one of the administration's lists. Each word of `filter` has to match.
        "admin_list" AdminList { list: ListName, filter: Option<String>, after: Option<String>, limit: Option<u32>, zone: Option<ClientZone> }
            -> AdminTable, paged by after => Person, Other, NoRoom, Forward;
        /// Asks for the details of a row, and for the changes that the user may make to it.
        "admin_item" AdminItem { list: ListName, id: String, zone: Option<ClientZone> } -> AdminDetails => Person, Other, NoRoom, Forward;
        /// Makes a change. Without `confirm`, a risky one is only described.
        "admin_change" AdminChange { change: FormValues, confirm: Option<bool>, zone: Option<ClientZone> }
            -> AdminReport => Person, Other, NoRoom, Forward;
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
