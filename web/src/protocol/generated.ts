// Made from src/protocol by `CHAT_BLESS=1 cargo test -p chat-protocol typescript`. Not to be edited.

import * as check from "./checks";

/**
 * Whether anybody may sign in, or only members and invited people.
 */
export type Access = "open" | "closed";

/**
 * A trouble that needs a person's attention.
 */
export type Alarm = { 
/**
 * Programs decide by the kind, and never by the text.
 */
kind: string, 
/**
 * It travels with the alarm, because the reader may not know the kind.
 */
level: AlarmLevel, 
/**
 * The node or bridge that has the trouble; empty if it is the whole chat's.
 */
node: string, 
/**
 * The subject of the alarm, such as another node or a webhook; otherwise the same as `node`.
 */
subject: string, 
/**
 * When the trouble began.
 */
since: Ts, 
/**
 * For people. No code decides by it.
 */
text: string, 
/**
 * The command or change that fixes it. It may have several lines.
 */
fix: string, 
/**
 * A link to the message that the alarm is about. `text` ends with it too.
 */
link?: string, };

/**
 * How many alarms there are of one kind. This much everybody may know.
 */
export type AlarmCount = { kind: string, level: AlarmLevel, count: number, };

/**
 * In the order of urgency.
 */
export type AlarmLevel = "alarm" | "warning" | "advice";

/**
 * A hash that identifies a group of alerts, or the labels of one alert.
 */
export type AlertKey = string;

/**
 * A message with the alerts that it has announced, as far as they have not ended.
 */
export type AlertMessage = { nonce: Nonce, alerts: Array<Firing>, 
/**
 * Absent if the message is not urgent. Any deleted message is resolved.
 */
urgency?: Urgency, 
/**
 * The seconds since it was sent, by the node's clock.
 */
age_s?: number, 
/**
 * The seconds since it was sent or last edited.
 */
unchanged_s?: number, };

/**
 * How often an app was sent an event, and whether it has confirmed it.
 */
export type AppDelivery = { position: EventPosition, 
/**
 * The sender chooses it. An event can have several, as a mention has in Slack's API.
 */
id: string, attempts: number, confirmed: boolean, };

export type AppEvent = { 
/**
 * The same at every node, and each time that the event is read.
 */
id: string, kind: AppEventKind, ts: Ts, 
/**
 * The user who wrote or reacted. A deletion has the message's author.
 */
uid: Uid, 
/**
 * The `id` of an [`AppRoom`]; for a direct message, the other user's `uid`.
 */
room_id: string, 
/**
 * The message as it is now, without its reactions.
 */
message: Message, 
/**
 * For a reply, the time of its thread's first message.
 */
thread?: Ts, emoji?: string, 
/**
 * For a reply, the author of its thread's first message.
 */
thread_uid?: Uid, 
/**
 * The place of the event in the log, by which `app_turn` reports its deliveries.
 */
position?: EventPosition, 
/**
 * The deliveries of this event that `app_turn` has reported.
 */
deliveries?: Array<AppDelivery>, };

export type AppEventKind = "message" | "edit" | "deletion" | "reaction_added" | "reaction_removed";

export type AppRoom = { room: string, 
/**
 * Stays the same when the room is renamed or made private.
 */
id: string, 
/**
 * The other names that lead to the room.
 */
former: Array<string>, 
/**
 * Empty for an app that only sends.
 */
topic: string, archived?: boolean, };

/**
 * An entry in the list of decisions about people and the chat, such as a new rank.
 */
export type AuditEntry = { ts: Ts, 
/**
 * The name of the user who decided; `null` if the decision was made from a shell on a node's machine.
 */
by: string | null, 
/**
 * The decision in the protocol's terms, such as `rank administrator`, `remove` or `access closed`.
 */
did: string, user?: string, 
/**
 * The node on which the decision was made, given as its origin id: the node's name, `-`, and a random suffix.
 */
node: string, why?: string, 
/**
 * Whether the decision is void, because its author had already lost the necessary rank on another node.
 */
void?: boolean, };

/**
 * An entry of the audit log. The fields are those of [`AuditEntry`], with a [`Decision`] in place of its phrase.
 */
export type AuditRecord = { ts: Ts, 
/**
 * Absent for an operator at a shell.
 */
by?: string, user?: string, 
/**
 * The short id of the invitation or code that the entry is about.
 */
code?: string, node: string, why: string, void: boolean, 
/**
 * A sentence that names the actor, the decision and the reason. Clients show this, so they need not know the kind.
 */
text: string, };

export type AwayChanged = { room: string, 
/**
 * The user's name.
 */
user: string, uid: Uid, on: boolean, };

export type Backlog = { 
/**
 * The node has all that the others had announced this long ago, and the files of the messages that it had then.
 * `None` if it has not caught up with one of them yet.
 */
lag_ms: number | null, events: number, facts: number, 
/**
 * Changes of read markers, saved messages and other soft state. Some of them may have been overwritten since.
 */
personal: number, files: number, 
/**
 * Further events, which only nodes had that are out of reach now.
 */
unavailable_events: number, 
/**
 * Further files, which none of the others has.
 */
unavailable_files: number, 
/**
 * True if nothing of the backlog has arrived for minutes.
 */
is_stuck: boolean, };

/**
 * Which messages a node has while it serves a backup. Another node may still bring the rest.
 */
export type BackupCoverage = { 
/**
 * `kept` is about the messages between these two times.
 */
from: Ts, until: Ts, kept: VersionVector, };

/**
 * The result of a ban.
 */
export type Banned = { user: string, 
/**
 * Whether the chat is open, so that the person can come back under another name.
 */
open: boolean, invitations: EndedInvitations, 
/**
 * The person's webhooks that go on. The person knows their addresses, so somebody should replace them.
 */
apps: Array<string>, stopped_apps: Array<string>, 
/**
 * The groups that notify nobody any more.
 */
emptied_groups?: Array<string>, 
/**
 * The rotations in which the person has a place or a cover, and which go on without them.
 */
rotations?: Array<string>, nodes: Array<UnconfirmedNode>, };

/**
 * A web bridge (`chat-web`), which connects browsers with this node.
 */
export type BridgeFigures = { 
/**
 * The name that the bridge has given in its handshake.
 */
name: string, 
/**
 * The address from which the web bridge has connected.
 */
address: string, 
/**
 * The time at which the web bridge's HTTPS certificate expires; absent without HTTPS.
 */
certificate_expires?: Ts, };

export type BridgeStatus = { name: string, host: string, state: Presence, since: Ts, 
/**
 * The node with which it is linked, or was last.
 */
node: string, own_origin?: string, certificate_expires?: Ts, 
/**
 * Such as `SSH`.
 */
entrances: Array<string>, };

export type Cell = null | number | string | Array<string> | { time: Ts, } | { warning: string, };

/**
 * The result of a change or, with a `question`, its expected effects.
 */
export type ChangeReport = { lines: Array<string>, question?: Question, 
/**
 * The most useful one comes first.
 */
credentials: Array<Credential>, 
/**
 * Suggested next changes.
 */
actions: Array<Form>, };

/**
 * The identity with which a client opens its session.
 */
export type Claim = { 
/**
 * The user's name.
 */
name: UserName, 
/**
 * The user's password.
 */
password?: string, } | { 
/**
 * The token from a `session` frame, or that of an app.
 */
token: string, 
/**
 * The user's name.
 */
name?: UserName, } | { 
/**
 * The ticket's code.
 */
ticket: string, 
/**
 * The user's name.
 */
name?: UserName, 
/**
 * The user's password.
 */
password?: string, };

export type ClientZone = { 
/**
 * Such as `Europe/Berlin`.
 */
name?: string, 
/**
 * Seconds east of UTC, for a node that does not know the name.
 */
offset: number, };

/**
 * The reason for which a server ends a connection.
 */
export type CloseReason = "quit" | "shutting_down" | "kicked" | "banned" | "flood" | "too_many_connections" | "replaced";

export type Column = { 
/**
 * The name in filters, and in the JSON that commands print.
 */
key: string, title: string, };

export type Connect = { protocol: number, 
/**
 * Program and version, such as `chat/0.8.0`.
 */
server: string, 
/**
 * The node's name.
 */
node: string, 
/**
 * The node's wall clock.
 */
time: Ts, limits: Limits, 
/**
 * Whether this connection is safe from eavesdropping, so that a client may send passwords over it.
 */
secure?: boolean, 
/**
 * Whether only members and people with an invitation get in.
 */
access?: Access, 
/**
 * Present if the client may upgrade this plain-text connection by starting a TLS handshake. The value is the
 * SHA-256 of the node's TLS public key, in 64 lower-case hexadecimal digits. On TCP only.
 */
tls?: string, 
/**
 * Tells a person who sees this line in `telnet` what to type. On TCP only.
 */
hint?: string, };

export type CopiedRoom = { room: string, 
/**
 * If present, the client replaces all that it has of the room.
 */
reset?: CopyScope, 
/**
 * New, changed and deleted messages. The client keeps those that are pinned or within the scope.
 */
messages: Array<Message>, 
/**
 * Present if the request had `threads`, and some of the messages are in one.
 */
threads?: CopiedThreads, };

/**
 * Describes the threads of some messages. The client adds this to what it knows.
 */
export type CopiedThreads = { 
/**
 * For each thread's first message, the number of all replies, including those that the copy leaves out.
 */
replies: { [key in string]: number }, 
/**
 * The thread's first message, for each reply that answers another reply.
 */
roots: { [key in string]: MessageId }, 
/**
 * The replies that were also sent to the room.
 */
broadcasts: Array<MessageId>, };

export type CopyPage = { 
/**
 * Whether the client may write the copy to its disk. Otherwise it keeps the copy in memory only.
 */
persist: boolean, 
/**
 * A large room continues on the next page. The client drops the rooms that no page has.
 */
rooms: Array<CopiedRoom>, 
/**
 * That of the first page goes into the next request for changes.
 */
since: VersionVector, next?: string, 
/**
 * On the first page, if the client's keys are from before this restore. The page then replaces the rooms, so the
 * client has to look for lost messages first.
 */
restore?: Restore, 
/**
 * The people who were erased after a recent restore. The client deletes their lost messages, which no node knows.
 */
erased?: Array<Uid>, };

/**
 * Says which messages of a room belong into the copy.
 */
export type CopyScope = { key: string, 
/**
 * The copy has all messages from this time on; 0 if the room has no older ones. With `threads`, it may lack replies.
 */
from: Ts, saved: Array<SavedMark>, 
/**
 * Messages expire after this many days.
 */
retention?: number, };

/**
 * A secret that only the answer to its change contains.
 */
export type Credential = { label: string, 
/**
 * The code or the token.
 */
value: string, 
/**
 * If people use it as a URL, the part after the web app's address.
 */
path?: string, 
/**
 * The whole URL, if the node knows that address.
 */
url?: string, };

export type Detail = { column: Column, value: Cell, };

/**
 * A device in the list of a user's devices.
 */
export type DeviceInfo = { 
/**
 * The id by which a `sign_out` request names the device.
 */
device: string, 
/**
 * The client and the machine, such as `Firefox on Linux`.
 */
name: string, 
/**
 * The IP address from which the device last connected.
 */
address: string, seen: Ts, 
/**
 * When the device signed in.
 */
since: Ts, 
/**
 * Whether this is the device that sent the request.
 */
this?: boolean, 
/**
 * The notification devices and addresses that were added on this device, such as `ntfy (ntfy.sh)`. They are removed if
 * another device signs it out.
 */
targets?: Array<string>, };

export type Disconnect = { reason: CloseReason, 
/**
 * A human-readable explanation.
 */
message: string, };

export type Done = { 
/**
 * The position of the event that the request wrote: `ts`, `origin` and `seq`. All three are absent if it wrote
 * none.
 */
ts?: Ts, origin?: Origin, seq?: number, };

/**
 * The invitations that have ended because a person knows them.
 */
export type EndedInvitations = { team_link: boolean, others: number, };

/**
 * The result of erasing a person, or of the dry run.
 */
export type Erased = { user: string, uid: Uid, 
/**
 * The names of the person's former guest accounts and imported accounts, which are erased too.
 */
former: Array<string>, messages: number, reactions: number, devices: number, 
/**
 * False if the node has only counted.
 */
done: boolean, 
/**
 * The nodes that have not confirmed the decision. They erase their copies when they learn of it.
 */
nodes: Array<UnconfirmedNode>, invitations?: EndedInvitations, };

/**
 * The codes of `error` frames; `docs/PROTOCOL.md` says when each is used.
 */
export type ErrorCode = "bad_json" | "bad_frame" | "unknown_type" | "line_too_long" | "not_utf8" | "not_joined" | "bad_name" | "name_taken" | "bad_password" | "bad_token" | "bad_room" | "no_such_room" | "not_in_room" | "forbidden" | "no_such_message" | "no_such_user" | "empty_text" | "text_too_long" | "bad_nonce" | "rate_limited" | "too_many_connections" | "unavailable" | "internal";

/**
 * The refusal of a request, as it is on the wire.
 */
export type ErrorFrame = { 
/**
 * Programs decide by the code, and never by the message.
 */
code: ErrorCode, 
/**
 * A human-readable explanation.
 */
message: string, 
/**
 * How long to wait before the request can succeed.
 */
retry_after_ms?: number, 
/**
 * For `name_taken`: a similar name that is free.
 */
suggestion?: string, 
/**
 * For `name_taken`: whether the name belongs to a member, who can sign in with a password.
 */
member?: boolean, };

export type EventPosition = { origin: Origin, seq: number, };

export type ExternalInvitation = { ticket: TicketInfo, rooms: Array<string>, until?: Ts, };

/**
 * Somebody who sees only the rooms to which they were added.
 */
export type ExternalMember = { name: string, uid: Uid, 
/**
 * Their open rooms, and the private ones that the asking user is in.
 */
rooms: Array<string>, 
/**
 * The end date.
 */
until?: Ts, 
/**
 * Whether they are banned, or their end date has come.
 */
removed?: boolean, };

/**
 * The result of `set_external`.
 */
export type ExternalSet = { user: string, 
/**
 * Absent for a full member.
 */
external?: ExternalMember, 
/**
 * The invitations that have ended, because the person could have come back by them as a full member.
 */
invitations: EndedInvitations, 
/**
 * The person's apps and webhooks that this change has stopped.
 */
stopped_apps?: Array<string>, 
/**
 * The private rooms that the person has moderated until now, as far as the asking user is in them.
 */
no_longer_moderates?: Array<string>, };

export type ExtraFigures = { node: string, files: number, bytes: number, 
/**
 * The files that the node lacks.
 */
wanted: number, free_bytes: number, notifications: NotifyFigures, };

export type FactorAction = "begin" | "on" | "off";

/**
 * The chat's policy for second factors, and the members' use of them.
 */
export type FactorPolicy = { required: boolean, 
/**
 * How many members have one, and how many have only a password.
 */
with: number, without: number, 
/**
 * The first names of those without.
 */
names: Array<string>, };

/**
 * All that a person needs to set up an authenticator app. It counts once a code of that app has come back with `id`.
 */
export type FactorSetup = { id: string, 
/**
 * The seed in Base32, for people who cannot scan.
 */
key: string, 
/**
 * The `otpauth:` address for the QR code.
 */
url: string, recovery_codes: Array<string>, };

/**
 * A member's own second factor.
 */
export type FactorStatus = { on: boolean, recovery_codes_left: number, 
/**
 * Whether the member should set it up: the chat requires it, or their seed has ended with the cluster's secret.
 */
due: boolean, 
/**
 * False for a member who has only ever used single sign-on.
 */
has_password: boolean, 
/**
 * Answers the action `begin`.
 */
setup?: FactorSetup, };

export type FieldKind = "flag" | "date" | "date_time" | "zone" | "one_of" | "some_of" | "rooms" | "people" | "person" | "text";

/**
 * One firing of an alert.
 */
export type Firing = { labels: AlertKey, 
/**
 * In whole milliseconds, and no later than [`Firing::START_MAX`].
 */
start: Ts, 
/**
 * A hash of the sender's address. Two senders may have groups with the same key.
 */
sender: number, };

export type FirstUnread = { id: MessageId, ts: Ts, };

/**
 * How well a server can serve people. A greater value is fitter.
 */
export type Fitness = "no_node" | "cannot_store" | "stalled" | "isolated" | "minority" | "fit";

/**
 * A button, and the fields to fill in before its change is sent. A form without fields is sent at once.
 */
export type Form = { label: string, change: FormValues, fields: Array<FormField>, };

export type FormField = { key: string, label: string, kind: FieldKind, hint: string, 
/**
 * For the kinds that take other values too, these are suggestions.
 */
choices: Array<string>, };

export type FormValue = boolean | string | Array<string>;

/**
 * The fields of an [`Action`]. A client fills them in without knowing the action, so it works with newer nodes too.
 */
export type FormValues = { [key in string]: FormValue };

export type Gap = { room: string, since: VersionVector, };

/**
 * A name such as `@oncall` that mentions several people.
 */
export type Group = { 
/**
 * Without the `@`.
 */
name: string, members: Array<NamedUser>, 
/**
 * Whether the group has a rotation, so that its members are the people on call now.
 */
rotates?: boolean, };

export type Health = { 
/**
 * The time of the node that has judged.
 */
time: Ts, 
/**
 * The most urgent first.
 */
alarms: Array<Alarm>, nodes: Array<NodeStatus>, bridges: Array<BridgeStatus>, 
/**
 * The oldest first.
 */
events: Array<HealthEvent>, };

/**
 * An alarm has begun or ended.
 */
export type HealthEvent = { at: Ts, node: string, level: AlarmLevel, text: string, is_over: boolean, };

/**
 * A password or a code in a request. `Debug` hides it, so that no log contains it.
 */
export type Hidden = string;

export type History = { room: string, 
/**
 * The other user, if this is a direct conversation.
 */
with?: OtherSide, 
/**
 * The messages in order, oldest first.
 */
messages: Array<Message>, 
/**
 * Edits and deletions that have reached this node before the messages that they change. The client applies an
 * update if it already got the message from another node, and ignores the update otherwise.
 */
updates?: Array<MessageUpdate>, more: boolean, 
/**
 * Tells which events the client has after this page. The client requests the next page with this value as `since`.
 * Present only if the request had a `since`.
 */
since?: VersionVector, };

/**
 * The part of a room's history that the client requests.
 */
export type HistoryRange = {} | { "before": Ts } | { "after": Ts } | { "id": MessageId } | { "since": VersionVector };

/**
 * Somebody whose messages a user does not want to see.
 */
export type IgnoredUser = { name: string, uid: Uid, 
/**
 * Whether messages under the name are hidden too. That is so for a guest, who can come back with another id.
 */
by_name?: boolean, };

export type InvitationAction = "create" | "replace" | "revoke";

/**
 * The limits that `connect` reports to a client.
 */
export type Limits = { 
/**
 * Maximum length of a line from a client, in bytes.
 */
line: number, 
/**
 * Maximum length of a text, in Unicode scalar values.
 */
text: number, 
/**
 * Maximum length of a user's name, in Unicode scalar values.
 */
name: number, 
/**
 * Maximum length of a room's name, in characters.
 */
room: number, 
/**
 * Maximum number of messages in one answer to a `history` request.
 */
history: number, };

export type ListName = "people" | "invitations" | "rooms" | "groups" | "apps" | "audit_log" | "settings" | "status" | "shifts" | "pages";

/**
 * A node's load at one moment. The fields are those of [`NodeFigures`].
 */
export type LoadSample = { at: Ts, messages_per_s: number, deliveries_per_s: number, sessions: number, cpu_ms: number, memory_bytes: number, store_bytes: number, commit_p99_us: number, delivery_p99_us: number, late: number, merged: number, refused: number, throttled: number, faults: number, };

/**
 * A member of a private room.
 */
export type MemberInfo = { name: string, uid: Uid, 
/**
 * Whether the member may add and remove other members.
 */
manager?: boolean, };

/**
 * Whether a room is one of the user's rooms.
 */
export type Membership = "member" | "left" | "outside";

/**
 * A message with all edits, reactions and deletions applied.
 */
export type Message = { room: string, id: MessageId, 
/**
 * The author's name at the time of writing.
 */
from: string, uid: Uid, ts: Ts, origin: Origin, seq: number, 
/**
 * The text; absent from a deleted message.
 */
text?: string, nonce: Nonce, reply_to?: MessageId, 
/**
 * The time of the last edit.
 */
edited?: Ts, deleted?: boolean, 
/**
 * For each emoji, the names of the users who reacted with it.
 */
reactions?: { [key in string]: Array<string> }, 
/**
 * Whether the message reached this node long after it was written, when the room had newer messages already.
 */
late?: boolean, };

/**
 * The id of a message: its author's id and its nonce, joined by a dot. So every node gives the message the same
 * id, and can read author and nonce from it without a lookup.
 */
export type MessageId = string;

/**
 * An edit, a deletion or a change of reactions. `ts`, `origin` and `seq` are the position of this update, not of the
 * message.
 */
export type MessageUpdate = { room: string, id: MessageId, ts: Ts, origin: Origin, seq: number, text?: string, edited?: Ts, deleted?: boolean, 
/**
 * All reactions to the message; empty after the last one was removed.
 */
reactions?: { [key in string]: Array<string> }, };

/**
 * A user's id and present name.
 */
export type NamedUser = { name: string, uid: Uid, };

/**
 * The purpose of a new ticket, which is a code for signing in or an invitation.
 */
export type NewTicket = { "for": "device" } | { "for": "invite", rooms?: Array<string>, days?: number, uses?: number, } | { "for": "password", user: UserRef, };

/**
 * One node's statistics. Rates are means over the last full second, quantiles cover the last minute.
 */
export type NodeFigures = { 
/**
 * The node's name.
 */
node: string, 
/**
 * Seconds since its start.
 */
uptime_s: number, 
/**
 * Open sessions, including those of browsers, which reach the node through a web bridge (`chat-web`).
 */
sessions: number, 
/**
 * The open connections of clients.
 */
connections: number, 
/**
 * Number of open rooms, with or without users.
 */
rooms: number, 
/**
 * The rate of new messages.
 */
messages_per_s: number, 
/**
 * The rate at which it passes messages on to clients.
 */
deliveries_per_s: number, 
/**
 * Microseconds from receiving a message to committing it.
 */
commit_us: Quantiles, 
/**
 * Microseconds from receiving a message to writing it to the sockets of this node.
 */
delivery_us: Quantiles, 
/**
 * Requests in the queue of the store's writer thread.
 */
store_queue: number, 
/**
 * Number of room subscriptions that have fallen behind, so that they read the missed events from the log on disk.
 */
slow_readers: number, 
/**
 * The resident memory of its process.
 */
memory_bytes: number, 
/**
 * Processor time since the start, in milliseconds.
 */
cpu_ms: number, 
/**
 * The size of its database.
 */
store_bytes: number, 
/**
 * Events in the log.
 */
events: number, 
/**
 * Its connections to the other nodes.
 */
peers: Array<PeerFigures>, 
/**
 * Number of connections and frames that the node has rejected on its peer port since it started.
 */
links_refused: number, 
/**
 * Always 0, because nodes use no datagrams.
 */
datagrams_refused: number, 
/**
 * Human-readable descriptions of problems that need an operator's attention.
 */
alarms: Array<string>, 
/**
 * The node's program and version.
 */
server: string, 
/**
 * Messages committed on this node since the start, including those of other nodes.
 */
messages: number, 
/**
 * Frames passed to sessions since the start: a message to 50 sessions counts as 50.
 */
deliveries: number, 
/**
 * Counts, since the start, the messages that reached this node late, after newer messages of the same room.
 */
late: number, 
/**
 * Counts, since the start, the events of other nodes that this node did not receive live and fetched later.
 */
merged: number, 
/**
 * Requests answered with an error since the start.
 */
refused: number, 
/**
 * Number of rate-limited requests, plus connections refused by the limit per IP address, since the start.
 */
throttled: number, 
/**
 * Requests and writes since the start that failed because of a bug or a disk error.
 */
faults: number, 
/**
 * How often since the start a session fell behind the events in memory, and had to read them from the log on disk.
 */
replays: number, 
/**
 * Number of `gap` frames sent since the start. A session gets one if it has missed too many events to replay.
 */
gaps: number, 
/**
 * Transactions of the store that failed since the start.
 */
commits_failed: number, 
/**
 * The rooms with the most messages in the last minute, the busiest first, without direct conversations.
 */
top_rooms: Array<RoomFigures>, 
/**
 * The web bridges (`chat-web`) that are connected to the node.
 */
bridges?: Array<BridgeFigures>, };

/**
 * The data about a node that every client may see.
 */
export type NodeInfo = { 
/**
 * The node's name.
 */
name: string, 
/**
 * The address at which the node accepts clients.
 */
address: string, 
/**
 * Whether the node can be reached.
 */
up: boolean, 
/**
 * Microseconds that the node took to answer the last health check. Set only in `chat-web`'s response to `GET
 * /health`.
 */
rtt_us?: number, 
/**
 * Seconds since the answering node lost its connection to the node described here. Set only in a `stats` frame,
 * and only if that node is down.
 */
down_s?: number, };

export type NodeStatus = { name: string, 
/**
 * The host name of its machine; empty if its version does not tell.
 */
host: string, state: Presence, 
/**
 * When it started, or since when it is not up.
 */
since: Ts, 
/**
 * Where other nodes connect.
 */
peer_address: string, 
/**
 * Its program and version; absent if the judging node has no report from it.
 */
server?: string, free_bytes?: number, disk_bytes?: number, last_backup?: Ts, backlog?: Backlog, };

/**
 * The id that a client gives to each of its writes (messages, edits, reactions and so on). If it sends a write
 * again with the same nonce, the node stores it only once. A nonce has 1 to 64 bytes without control characters.
 */
export type Nonce = string;

/**
 * The counts are since the node's start.
 */
export type NotifyFigures = { 
/**
 * The requests that a service has accepted, and the others.
 */
sent: number, failed: number, 
/**
 * The notifications that were too many, or have become too old.
 */
dropped: number, 
/**
 * The notifications whose time or turn has not come.
 */
waiting: number, 
/**
 * The targets whose last request has failed.
 */
failing_targets: number, };

/**
 * Which messages of a room notify a user.
 */
export type NotifyLevel = "all" | "mentions" | "none";

/**
 * Everything that decides how a user is notified.
 */
export type NotifySettings = { words: Array<string>, ignore: Array<IgnoredUser>, 
/**
 * False until the user has set `words` or `ignore`.
 */
stored: boolean, 
/**
 * The rooms whose level is not their default.
 */
levels: { [key in string]: NotifyLevel }, paused_until?: Ts, 
/**
 * Absent if the user has never set quiet hours, and empty if the user has turned them off.
 */
quiet?: string, zone?: string, 
/**
 * The kinds of target that this node offers.
 */
kinds: Array<TargetKind>, 
/**
 * The public key with which a browser subscribes to Web Push.
 */
key?: string, 
/**
 * The oldest first.
 */
targets: Array<TargetInfo>, 
/**
 * In the answer to `notify_target`, the id of the target that it has added or named.
 */
target?: string, tests?: Array<TestResult>, };

/**
 * The id of a log. Each node's store writes its own log; the id is the node's name, `-`, and random letters and
 * digits.
 */
export type Origin = string;

/**
 * The other user of a direct conversation. The id stays the same when the user's name changes.
 */
export type OtherSide = { uid: Uid, 
/**
 * Whether the user is online.
 */
here: boolean, };

/**
 * A row of a page's timeline. It is no message: it notifies nobody, and is never unread.
 */
export type PageEvent = { page: MessageId, at: Ts, 
/**
 * `paged`, `paused`, `escalated`, `undelivered`, `acknowledged`, `snoozed`, `handed_over` or `resolved`. Later
 * versions may add others.
 */
kind: string, 
/**
 * Plain text such as `escalated to bo`.
 */
text: string, };

/**
 * A password. `Debug` hides the text, so that no log contains it.
 */
export type Password = string;

/**
 * Statistics of the connection to another node.
 */
export type PeerFigures = { 
/**
 * The other node's name.
 */
name: string, 
/**
 * The address at which it accepts other nodes.
 */
address: string, 
/**
 * Whether there is a connection.
 */
up: boolean, 
/**
 * The time of a round trip, in microseconds.
 */
rtt_us: number, 
/**
 * Events that the other node has not confirmed yet.
 */
lag_events: number, 
/**
 * The other node's wall clock minus ours, in microseconds.
 */
clock_offset_us: number, 
/**
 * Equal to `up`.
 */
heard: boolean, 
/**
 * The other node's program and version.
 */
server: string, 
/**
 * The time of the other node's start, by its own clock.
 */
started: Ts, 
/**
 * Frames in the queue to the other node.
 */
queued: number, };

/**
 * A person in the directory.
 */
export type Person = { name: string, uid: Uid, presence: PersonPresence, guest?: boolean, 
/**
 * Whether the person sees only the rooms to which they were added.
 */
external?: boolean, full_name?: string, status?: string, 
/**
 * From this time on, clients hide the status.
 */
status_until?: Ts, 
/**
 * The end of the pause or of the quiet hours that are running.
 */
dnd_until?: Ts, 
/**
 * When the person has set their profile picture; absent without one.
 */
picture?: Ts, };

/**
 * A user in the list of people.
 */
export type PersonInfo = { name: string, uid: Uid, rank?: Rank, removed?: boolean, 
/**
 * Whether the user is an app: a bot or script that signs in with a token.
 */
app?: boolean, 
/**
 * Whether the user is a script that signs in with only a name. Once the chat is closed to strangers, such a script
 * needs an app token.
 */
script?: boolean, 
/**
 * The time until which the user may read, but not write. `None` if the user is not muted in the whole chat.
 */
muted?: Ts, 
/**
 * When the user was last online.
 */
seen: Ts, };

export type PersonPresence = "online" | "away" | "offline" | "removed";

export type Pong = { time: Ts, 
/**
 * `false` while the node cannot write to its disk. It shows no new messages then, so the client should
 * use another node.
 */
stores?: boolean, };

export type Presence = "up" | "stopped" | "awaited" | "down";

/**
 * The median (`p50`) and the 99th percentile (`p99`) of a duration, in microseconds.
 */
export type Quantiles = { 
/**
 * The median.
 */
p50: number, 
/**
 * The 99th percentile.
 */
p99: number, };

/**
 * Nothing has changed yet. To go on, the client sends `change` with `confirm`.
 */
export type Question = { button: string, 
/**
 * The change destroys something, or opens the chat to everybody. Even a script has to confirm it.
 */
severe: boolean, 
/**
 * It names the person by id, so it cannot reach somebody who takes the name meanwhile.
 */
change: FormValues, };

/**
 * The rights of a user in the chat. A greater rank includes the rights of the smaller ones.
 */
export type Rank = "guest" | "member" | "administrator" | "owner";

/**
 * The id that a client gives to a request (the field `re`). The response to the request carries the same id.
 */
export type Re = number | string;

export type Reaction = { emoji: string, user: NamedUser, };

export type ReadMoved = { room: string, since: VersionVector, };

export type Renamed = { uid: Uid, from: string, to: string, };

/**
 * A change of a few words in a message. The node makes it, because a webhook may not read messages.
 */
export type Replacement = { old: string, new: string, };

export type ReplyExcerpt = { id: MessageId, from: string, 
/**
 * Its beginning, as plain text.
 */
text: string, };

export type Restore = { backup_at: Ts, 
/**
 * When it was clear that no node could supply more.
 */
restored_at: Ts, 
/**
 * True if another node still had the chat, so that probably nothing is lost.
 */
had_survivor: boolean, 
/**
 * `kept` says nothing about older messages, because it leaves out old logs.
 */
from: Ts, 
/**
 * The events that the backup or some node still had.
 */
kept: VersionVector, };

export type Results = { 
/**
 * The messages that match, newest first.
 */
messages: Array<Message>, 
/**
 * Whether older messages match too. The client requests them with `before` and the last message's `ts`.
 */
more: boolean, 
/**
 * `false` while the node is still indexing its log. A later search may then find more matches.
 */
indexed?: boolean, };

export type Role = "user" | "admin";

export type Room = { room: string, topic: string, private: boolean, 
/**
 * Whether this request created the room. If the user expected an existing room, the name is misspelt.
 */
created?: boolean, 
/**
 * The number of days after which the room's messages are deleted; absent if they are kept for good.
 */
retention?: number, 
/**
 * Users online in the room, across the whole cluster.
 */
total: number, 
/**
 * The first hundred users in the room.
 */
users: Array<UserInfo>, 
/**
 * The messages in order, oldest first.
 */
messages: Array<Message>, 
/**
 * Edits and deletions that have reached this node before the messages that they change. The client applies an
 * update if it already got the message from another node, and ignores the update otherwise.
 */
updates?: Array<MessageUpdate>, 
/**
 * Whether the room has more messages than this answer contains: older ones by default, newer ones if the request
 * had a `since`. The client fetches them with `history`.
 */
more: boolean, 
/**
 * Tells which events the client has after this answer. When the client joins the room again, it sends this as
 * `since`, and gets only what it has missed.
 */
since: VersionVector, 
/**
 * The version vector up to which the user has read the room.
 */
read: VersionVector, };

/**
 * The result of archiving a room, or of bringing it back.
 */
export type RoomArchived = { room: string, 
/**
 * False also if the request needs `confirm`.
 */
archived: boolean, 
/**
 * The apps and webhooks that stop, or would stop.
 */
webhooks: Array<string>, };

/**
 * The rooms in which `browse_rooms` counts unread messages.
 */
export type RoomCounts = "none" | "own";

/**
 * Statistics of one room, from one node.
 */
export type RoomFigures = { 
/**
 * The room's name.
 */
room: string, 
/**
 * Messages committed in the last minute.
 */
messages: number, 
/**
 * Users in the room, on all nodes.
 */
users: number, };

export type RoomInfo = { room: string, topic: string, 
/**
 * Users online in the room.
 */
total: number, private: boolean, 
/**
 * Whether this session is in the room.
 */
joined: boolean, 
/**
 * The newest message's time; 0 for none.
 */
last: Ts, 
/**
 * Messages that this user has not read yet, counted up to 1,000.
 */
unread: number, 
/**
 * Whether this user has joined or read the room on any device, and has not left it since. On a new device, a
 * client opens these rooms too, because the user probably expects to find them there.
 */
visited?: boolean, 
/**
 * Whether this user has joined the room on any device, and has never left it. Clients open these rooms at every
 * start.
 */
own?: boolean, 
/**
 * Set only for a direct conversation whose `room` has the form `@=<id>`: the most recent name of the user with
 * that id.
 */
user?: string, };

export type RoomList = { rooms: Array<RoomInfo>, };

/**
 * A room, as a client names it in a request.
 */
export type RoomRef = string;

/**
 * The names of a room as one user knows them, and whether it is archived.
 */
export type RoomState = { room: string, 
/**
 * The other names that lead to the room.
 */
former: Array<string>, archived: boolean, };

/**
 * A user's unread counts in one room.
 */
export type RoomUnread = { room: string, membership: Membership, 
/**
 * The unread messages, mentions included.
 */
count: number, mentions: number, 
/**
 * Those of `mentions` that a followed thread counts as unread too. Present if the request had `folded`.
 */
in_threads?: number, 
/**
 * True if `folded` has left out replies that the room's read marker does not cover.
 */
has_folded?: boolean, 
/**
 * The oldest unread message.
 */
first?: FirstUnread, 
/**
 * The time of the room's newest message; 0 if it has none.
 */
last: Ts, 
/**
 * The other people of a conversation; absent for a room.
 */
people?: Array<NamedUser>, };

export type Row = { 
/**
 * For `admin_item`. It is absent if the cells say everything.
 */
id?: string, cells: Array<Cell>, };

/**
 * One row with all its details, and the changes that the user may make to it.
 */
export type RowDetails = { title: string, details: Array<Detail>, actions: Array<Form>, 
/**
 * The row stands for this message, whose thread a client offers to open.
 */
thread?: MessageId, };

export type SavedMark = { id: MessageId, saved_at: Ts, };

export type SavedMessage = { message: Message, saved_at: Ts, 
/**
 * Absent without a reminder, and once that was sent.
 */
remind_at?: Ts, };

/**
 * The acknowledgement of a message.
 */
export type Sent = { 
/**
 * The nonce of the request.
 */
nonce: Nonce, 
/**
 * The room, as the user names it.
 */
room: string, 
/**
 * The message's id.
 */
id: MessageId, 
/**
 * The message's time.
 */
ts: Ts, 
/**
 * The log that has the message.
 */
origin: Origin, 
/**
 * The message's number in that log.
 */
seq: number, 
/**
 * Number of nodes that have the message on stable storage.
 */
copies: number, };

/**
 * A frame from a server, one line of JSON. The field `type` names the variant.
 */
export type ServerFrame = { "type": "connect" } & Connect | { "type": "session" } & Session | { "type": "room" } & Room | { "type": "ok" } & Done | { "type": "user_join" } & UserJoined | { "type": "user_leave" } & UserLeft | { "type": "user_list_update" } & UserListUpdate | { "type": "away" } & AwayChanged | { "type": "renamed" } & Renamed | { "type": "rooms" } & RoomList | { "type": "topic" } & TopicChanged | { "type": "sent" } & Sent | { "type": "new_message" } & Message | { "type": "message_update" } & MessageUpdate | { "type": "history" } & History | { "type": "gap" } & Gap | { "type": "typing" } & Typing | { "type": "read" } & ReadMoved | { "type": "results" } & Results | { "type": "pong" } & Pong | { "type": "stats" } & Stats | { "type": "disconnect" } & Disconnect | { "type": "error" } & ErrorFrame | { "type": "ticket" } & TicketInfo | { "type": "rank", rank: Rank, } | { "type": "signed_in", 
/**
 * The client and the machine, such as `Firefox on Linux`.
 */
device: string, address: string, } | { "type": "invited", room: string, 
/**
 * The name of the user who has added them, or made them a moderator.
 */
by: string, 
/**
 * Whether the user was in the room already, and is one of its moderators from now on.
 */
manager?: boolean, } | { "type": "joined", room: string, } | { "type": "kept", } | { "type": "muted", 
/**
 * Absent if the user is muted in the whole chat.
 */
room?: string, 
/**
 * Absent if the user may write again.
 */
until?: Ts, why?: string, } | { "type": "expelled", room: string, 
/**
 * The room's new name, if the user can still see the room under another name. The client then joins it again.
 */
now?: string, } | { "type": "successor", 
/**
 * The conversation with the guest.
 */
room: string, 
/**
 * The conversation in which the user should write from now on.
 */
write_to: string, } | { "type": "password_replaced", until: Ts, } | { "type": "retention", 
/**
 * Absent for the whole chat.
 */
room?: string, 
/**
 * For a room, the shorter of its own limit and the chat's. 0 if messages are kept for good.
 */
days: number, 
/**
 * If deleting has not begun yet, the earliest time at which it begins.
 */
from?: Ts, } | { "type": "tickets", tickets: Array<TicketInfo>, } | { "type": "devices", devices: Array<DeviceInfo>, 
/**
 * If another device has reset the password as lost, the deadline for undoing the reset from this device.
 */
undo_until?: Ts, } | { "type": "app", name: string, token: string, 
/**
 * The webhook URL through which other tools, such as Alertmanager, can post messages as this app. Absent if
 * the node does not know the public URL of the web app.
 */
url?: string, } | { "type": "people", people: Array<PersonInfo>, } | { "type": "removed", user: string, 
/**
 * `false` if the ban was lifted.
 */
removed: boolean, 
/**
 * Whether the chat is open to everybody. If so, the banned user can come back under another name.
 */
open: boolean, 
/**
 * The user's apps (bots or scripts) that can still send messages. The ban revokes only the tokens of apps
 * that can also read rooms.
 */
apps?: Array<string>, 
/**
 * The nodes that have not confirmed the ban yet. On such a node, the user may still be connected.
 */
nodes: Array<UnconfirmedNode>, } | { "type": "access", 
/**
 * The room, if the answer is about a single room and not about the whole chat.
 */
room?: string, access: Access, 
/**
 * For an open chat: the guests who were online in the last 30 days. For an invite-only chat: the guests who may stay
 * signed in. For a room: the people in it.
 */
keep: Array<PersonInfo>, nodes: Array<UnconfirmedNode>, } | { "type": "audit", entries: Array<AuditEntry>, 
/**
 * Whether there are older entries.
 */
more: boolean, } | { "type": "rooms_page", rooms: Array<RoomInfo>, 
/**
 * The `after` of the next page; absent on the last page.
 */
next?: string, 
/**
 * True if `bounded` or `prefix` has left some out.
 */
partial?: boolean, } | { "type": "rooms_changed", } | { "type": "room_state" } & RoomState | { "type": "room_archived" } & RoomArchived | { "type": "external_invitation" } & ExternalInvitation | { "type": "external_members", people: Array<ExternalMember>, next?: string, } | { "type": "external_set" } & ExternalSet | { "type": "people_page", people: Array<PersonInfo>, access: Access, 
/**
 * The `after` of the next page; absent on the last page.
 */
next?: string, } | { "type": "devices_page", devices: Array<DeviceInfo>, 
/**
 * If another device has reset the password as lost, the deadline for undoing the reset from this device.
 */
undo_until?: Ts, 
/**
 * The `after` of the next page; absent on the last page.
 */
next?: string, } | { "type": "node_state", node: string, 
/**
 * False while the node lets nobody in, because it lacks the other nodes' account changes.
 */
serves: boolean, 
/**
 * Why the node lets nobody in, serves only what a backup knew, or cannot use NATS.
 */
note?: string, 
/**
 * The connected nodes that lack many of this node's events.
 */
behind: Array<string>, } | { "type": "fitness", state: Fitness, } | { "type": "erased" } & Erased | { "type": "expired", 
/**
 * Absent for all rooms and conversations.
 */
room?: string, before: Ts, } | { "type": "sign_on_due", 
/**
 * Absent if an earlier notice no longer holds.
 */
until?: Ts, url?: string, } | { "type": "done", } | { "type": "unread", rooms: Array<RoomUnread>, 
/**
 * The events that the counts include.
 */
since: VersionVector, 
/**
 * The origin that the node writes. While that is the same, the node has lost no event.
 */
origin?: Origin, next?: string, } | { "type": "unread_changed", 
/**
 * Absent for all rooms.
 */
room?: string, 
/**
 * The only change is that this reply, which `thread_called` has brought, is a mention.
 */
reply?: MessageId, 
/**
 * True if the counts can only have fallen, and any change of a thread comes as `threads_changed`.
 */
only_read?: boolean, } | { "type": "mentioned", message: Message, } | { "type": "called", message: Message, } | { "type": "mentions", messages: Array<Message>, 
/**
 * The ids of those messages that are unread.
 */
unread: Array<MessageId>, 
/**
 * The `before` of the next page; absent on the last page.
 */
next?: Ts, } | { "type": "unread_messages", entries: Array<UnreadMessage>, 
/**
 * The number of unread messages in each room that has an entry.
 */
rooms: { [key in string]: number }, 
/**
 * In these rooms, the node has stopped counting at its limit. Of the newer messages, it lists only the mentions.
 */
incomplete: Array<string>, 
/**
 * The unread messages in all pages, and the mentions among them.
 */
count: number, mentions: number, } | { "type": "notify" } & NotifySettings | { "type": "team" } & TeamInfo | { "type": "team_invitation" } & TeamInvitation | { "type": "directory", people: Array<Person>, 
/**
 * The ids of the apps that send, or once sent, to rooms that the user may see.
 */
apps: Array<Uid>, next?: string, 
/**
 * True if `bounded` or `prefix` has left some out.
 */
partial?: boolean, } | { "type": "room_members", room: string, members: Array<MemberInfo>, next?: string, 
/**
 * True if `bounded` has left some out.
 */
partial?: boolean, } | { "type": "member_changed", room: string, user: NamedUser, member: boolean, } | { "type": "conversation", room: string, 
/**
 * The other people.
 */
people: Array<NamedUser>, } | { "type": "threads", room: string, threads: Array<ThreadSummary>, 
/**
 * For each reply among the messages that were asked for, the first message of its thread.
 */
roots: { [key in string]: MessageId }, 
/**
 * Those of the replies that were also sent to the room.
 */
broadcasts?: Array<MessageId>, } | { "type": "reply_broadcast", room: string, id: MessageId, } | { "type": "thread", room: string, 
/**
 * The first message of the thread.
 */
id: MessageId, messages: Array<Message>, more: boolean, 
/**
 * The events of the pages among `messages`, the oldest first.
 */
timeline?: Array<PageEvent>, } | { "type": "thread_state" } & ThreadState | { "type": "followed_threads", threads: Array<ThreadState>, 
/**
 * The `before` of the next page; absent on the last page.
 */
next?: Ts, } | { "type": "thread_called", 
/**
 * The thread's first message.
 */
thread: MessageId, message: Message, 
/**
 * The thread with this reply; absent if the client has to ask.
 */
state?: ThreadState, } | { "type": "threads_changed", 
/**
 * The only thread that has changed; absent if the client has to ask.
 */
state?: ThreadState, } | { "type": "groups", groups: Array<Group>, 
/**
 * Names the banned people whom `set_group` has left out.
 */
warning?: string, } | { "type": "uncalled", room: string, id: MessageId, words: Array<UncalledWord>, } | { "type": "urgent_messages", messages: Array<UrgentMessage>, next?: string, } | { "type": "unpageable", names: Array<string>, } | { "type": "calendar", ics: string, } | { "type": "reported", stored?: StoredReport, } | { "type": "open_alerts", messages: Array<AlertMessage>, } | { "type": "found", messages: Array<Message>, more: boolean, 
/**
 * False while the search index lacks some messages.
 */
indexed: boolean, 
/**
 * Sentences that say what the query leaves out, and how its authors were understood.
 */
notes?: Array<string>, } | { "type": "preferences" } & UserPreferences | { "type": "saved", entries: Array<SavedMessage>, 
/**
 * The `before` of the next page; absent on the last page.
 */
next?: Ts, } | { "type": "saved_changed", } | { "type": "picture", uid: Uid, 
/**
 * A JPEG in base64; absent without a picture.
 */
data?: string, } | { "type": "pins", room: string, messages: Array<Message>, more: boolean, } | { "type": "room_files", room: string, messages: Array<Message>, more: boolean, 
/**
 * False while the search index lacks some messages, so that files may be missing.
 */
indexed: boolean, } | { "type": "extra_figures", nodes: Array<ExtraFigures>, } | { "type": "receipts", rooms: { [key in string]: VersionVector }, } | { "type": "health" } & Health | { "type": "load_history", node: string, 
/**
 * The time of the answering node.
 */
time: Ts, samples: Array<LoadSample>, } | { "type": "alarm_counts", node: string, 
/**
 * Of the whole chat.
 */
alarms: Array<AlarmCount>, 
/**
 * The kinds of this node's own alarms.
 */
own: Array<string>, } | { "type": "audit_log", entries: Array<AuditRecord>, more: boolean, } | { "type": "admin_table" } & Table | { "type": "admin_details" } & RowDetails | { "type": "admin_report" } & ChangeReport | { "type": "banned" } & Banned | { "type": "ways_in", ways: Array<WayIn>, next?: string, } | { "type": "access_ended", ended: Array<string>, more: number, nodes: Array<UnconfirmedNode>, } | { "type": "second_factor" } & FactorStatus | { "type": "second_factor_policy" } & FactorPolicy | { "type": "second_factor_needed", 
/**
 * Present if the chat requires a second factor, and the person has none yet.
 */
setup?: FactorSetup, } | { "type": "users", people: Array<Person>, apps: Array<NamedUser>, } | { "type": "app_rooms", rooms: Array<AppRoom>, read: boolean, } | { "type": "app_events", events: Array<AppEvent>, 
/**
 * Older events are left out.
 */
after: Ts, since: VersionVector, more: boolean, } | { "type": "app_turn", state: TurnState, } | { "type": "app_conversations", users: Array<Uid>, next?: string, } | { "type": "roles", administrators: Array<Uid>, owners: Array<Uid>, } | { "type": "bots", names: Array<string>, } | { "type": "linked_message", message: Message, } | { "type": "reactions", reactions: Array<Reaction>, } | { "type": "writers", people: Array<NamedUser>, } | { "type": "offline_copy" } & CopyPage | { "type": "offline_copy_changed", } | { "type": "history_changed", } | { "type": "restored" } & Restore | { "type": "serves_backup" } & BackupCoverage | { "type": "located", room: string, id: MessageId, 
/**
 * The link to the message; absent if no bridge has told the nodes the web app's address.
 */
url?: string, };

/**
 * The answer to a sign-in.
 */
export type Session = { 
/**
 * The user's visible name.
 */
user: string, 
/**
 * The user's id, which outlasts changes of the name.
 */
uid: Uid, 
/**
 * Whether the user has no password. The name of a guest is free again ten minutes after the user has left.
 */
guest: boolean, 
/**
 * The user's role in the chat.
 */
rank?: Rank, 
/**
 * `admin` if the client has sent the node's administrator token, else `user`.
 */
role: Role, 
/**
 * A token that opens a session of the same user on any node.
 */
token: string, 
/**
 * The name of the node that serves the session.
 */
node: string, 
/**
 * For a user who signed in with an invitation: the invitation's rooms, which the client then joins. For an app
 * (bot): the rooms to which it may send.
 */
rooms?: Array<string>, 
/**
 * For an app: the node's time, with which a bridge dates the reports of alerts.
 */
time?: Ts, 
/**
 * The user's previous name, if it is still reserved. Other people can still mention the user by that name.
 */
former?: string, 
/**
 * HTTP only: the value for `Authorization: Bearer` in later requests.
 */
poll?: string, };

/**
 * The token of a session. `Debug` hides the token, so that no log contains it.
 */
export type SessionToken = string;

/**
 * The answer to `stats`: the nodes of the cluster, and their statistics.
 */
export type Stats = { 
/**
 * The node that answers.
 */
node: string, 
/**
 * The program and version of the answering node.
 */
server: string, 
/**
 * Seconds since its start.
 */
uptime_s: number, 
/**
 * All nodes that it knows, itself included.
 */
nodes: Array<NodeInfo>, 
/**
 * Full statistics, for administrators only. Depending on the request, they cover the answering node or all nodes
 * that it can reach.
 */
figures?: Array<NodeFigures>, };

/**
 * A node's answer to the last part of a report.
 */
export type StoredReport = { 
/**
 * Why its alerts cannot page now. They page as soon as they can.
 */
waiting?: string, 
/**
 * The names in its `urgent` that would page nobody in the room.
 */
unpageable: Array<string>, };

export type Table = { columns: Array<Column>, rows: Array<Row>, 
/**
 * A value for one of these fields becomes the word `key:value` in the filter.
 */
filters: Array<FormField>, 
/**
 * The forms that add something to the list.
 */
actions: Array<Form>, notes: Array<string>, next?: string, };

/**
 * A target without its address and keys.
 */
export type TargetInfo = { id: string, kind: TargetKind, 
/**
 * The service's host, or a shortened mail address.
 */
name: string, text: TargetText, only_urgent?: boolean, 
/**
 * Whether the asking device has added the target. Only answers have it.
 */
this_device?: boolean, 
/**
 * Whether a mail address still waits for its code.
 */
unconfirmed?: boolean, 
/**
 * When the Acknowledge button of a test or a page was last pressed on it. Only one press in a day is stored.
 */
confirmed_at?: Ts, 
/**
 * Why this node's last attempt has failed.
 */
problem?: string, };

/**
 * A *target* is an address to which the nodes send a user's notifications.
 */
export type TargetKind = "web" | "ntfy" | "mail";

/**
 * The messages whose room, author and text a target gets. Of the others it learns only that they exist.
 */
export type TargetText = "all" | "open" | "none";

/**
 * The team's details, as far as one user may see them.
 */
export type TeamInfo = { name?: string, 
/**
 * The rooms in which new members land, besides the lobby.
 */
rooms: Array<string>, 
/**
 * For an owner: the team has not been set up yet.
 */
welcome?: boolean, 
/**
 * For an administrator: the chat is open, and other machines can reach it.
 */
exposed?: boolean, 
/**
 * The public address of the web app, if a bridge has one.
 */
url?: string, 
/**
 * Present while `chat up` runs an open chat that only its own machine can reach.
 */
trial?: Trial, };

/**
 * The invitation for the whole team. All fields are absent if there is none.
 */
export type TeamInvitation = { ticket?: string, 
/**
 * Also absent if no bridge has told the nodes the web app's address.
 */
url?: string, expires?: Ts, };

/**
 * The answer of a target's service to a test.
 */
export type TestResult = { id: string, ok: boolean, answer: string, 
/**
 * Set if the test has an Acknowledge button, which confirms the target.
 */
has_button?: boolean, };

/**
 * A message's text: 1 to 4,000 Unicode scalar values, at least one of them visible.
 */
export type Text = string;

/**
 * A thread as one user has it.
 */
export type ThreadState = { room: string, 
/**
 * The first message.
 */
id: MessageId, from: string, 
/**
 * The beginning of the first message, as plain text; empty if that is deleted.
 */
text: string, replies: number, 
/**
 * The time of the newest message.
 */
last: Ts, following: boolean, 
/**
 * The replies that have notified the user, and are unread.
 */
unread: number, first_unread?: MessageId, 
/**
 * Absent if the user ignores its author. Only the list of all followed threads has it.
 */
newest_reply?: ReplyExcerpt, };

/**
 * The replies to a message, with the replies to those.
 */
export type ThreadSummary = { 
/**
 * The first message.
 */
id: MessageId, 
/**
 * The replies that are not deleted.
 */
replies: number, 
/**
 * The first few people who have replied.
 */
people: Array<NamedUser>, 
/**
 * The time of the newest reply.
 */
last: Ts, };

/**
 * The secret text of a ticket, which is a code for signing in or an invitation. Codes that a person may have to type
 * have 8 characters; the others are longer. `Debug` hides the secret, so that no log contains it.
 */
export type TicketCode = string;

/**
 * A ticket: a code for signing in, or an invitation. The fields `ticket` and `url` are set only in the answer that
 * reports a newly created ticket.
 */
export type TicketInfo = { 
/**
 * The purpose of the ticket: `device` signs in another device, `invite` lets new members in, and `password` lets
 * the user choose a new password.
 */
for: string, 
/**
 * The id by which a `tickets` request can revoke the ticket.
 */
id?: string, ticket?: string, 
/**
 * A link that opens the web app with this ticket. Absent if the nodes do not know the web app's public URL.
 */
url?: string, 
/**
 * For a sign-in or password code: the user whom it signs in. For an invitation: the user who created it.
 */
user?: string, expires: Ts, };

export type TopicChanged = { room: string, topic: string, 
/**
 * The user who set the topic.
 */
user: string, ts: Ts, origin: Origin, seq: number, };

/**
 * Says how to join a trial from a shell.
 */
export type Trial = { 
/**
 * Runs the program `chat`, in the folder in which the trial was started.
 */
command: string, 
/**
 * This node's address for clients.
 */
node: string, };

/**
 * The steps of the trial's guide, in their order.
 */
export type TrialStep = "stop" | "alert" | "runbook";

/**
 * Microseconds since the Unix epoch, UTC.
 */
export type Ts = number;

/**
 * The state of an app's connection. It only moves forward, in this order.
 */
export type TurnState = "waiting" | "active" | "closed";

export type Typing = { room: string, 
/**
 * The user's name.
 */
user: string, uid: Uid, on: boolean, };

/**
 * The permanent id of a user: 4 to 32 lower-case letters and digits. The user's name may change.
 */
export type Uid = string;

/**
 * A word with `@` that has notified nobody.
 */
export type UncalledWord = { 
/**
 * Without the `@`.
 */
word: string, 
/**
 * The person or group that was probably meant.
 */
likely?: string, 
/**
 * A sentence that says why.
 */
text: string, };

/**
 * A node that has not yet confirmed receiving a decision, such as the removal of a user. Only nodes that were
 * connected in the last 30 days are listed.
 */
export type UnconfirmedNode = { 
/**
 * The node's name.
 */
name: string, 
/**
 * Seconds since the node last sent anything.
 */
down_s: number, };

export type UnreadMessage = { message: Message, 
/**
 * Whether the message notifies the user, as each one in a conversation does.
 */
mention: boolean, 
/**
 * The first message of a reply's thread.
 */
thread?: MessageId, };

export type Urgency = "open" | "acknowledged" | "resolved" | "unanswered";

/**
 * How a client alerts its user to an urgent message.
 */
export type UrgentAlert = "none" | "show" | "notify";

export type UrgentMessage = { room: string, id: MessageId, from: string, 
/**
 * Its beginning, as plain text.
 */
text: string, 
/**
 * A shorter text that begins with the alert's name, and with labels such as its host.
 */
headline?: string, 
/**
 * The people whom it names, also by a group.
 */
people: Array<NamedUser>, since: Ts, state: Urgency, 
/**
 * While it is open: 0 at first, and one more with each repetition.
 */
round: number, acknowledged_by?: NamedUser, 
/**
 * How the user's client is to alert them.
 */
alert?: UrgentAlert, 
/**
 * Set if the user is in the rotation and so may acknowledge it, although it does not page them yet.
 */
may_acknowledge?: boolean, 
/**
 * Set if it is unresolved, and the user may resolve it.
 */
may_resolve?: boolean, 
/**
 * Set if it is unresolved, and the user may snooze it or hand it over.
 */
may_snooze?: boolean, 
/**
 * It is snoozed or paused, and rings at this time. Until then, its state is `acknowledged`.
 */
rings_at?: Ts, 
/**
 * It has paged nobody yet, because the person with this name has paused its app.
 */
paused_by?: string, 
/**
 * It is open because this person has handed it over.
 */
handed_over_by?: NamedUser, 
/**
 * The time of its last snooze or handover. An acknowledgement repeats it, to say what the user has seen.
 */
deferred_at?: Ts, };

/**
 * A user in a list.
 */
export type UserInfo = { name: string, uid: Uid, away?: boolean, };

export type UserJoined = { room: string, user: UserInfo, total: number, };

export type UserLeft = { room: string, 
/**
 * The user's name.
 */
user: string, uid: Uid, 
/**
 * `quit`, `leave`, `lost`, or one of the reasons in `disconnect` frames.
 */
reason: string, total: number, };

export type UserListUpdate = { room: string, total: number, 
/**
 * Users who have entered the room, or changed their name or away state, since the last `user_list_update`.
 */
joined?: Array<UserInfo>, 
/**
 * Users who have left the room since the last `user_list_update`.
 */
left?: Array<Uid>, 
/**
 * All users in the room, in the answer to `who`.
 */
users?: Array<UserInfo>, 
/**
 * In the answer to `who` for a private room: everybody who can read it, whether online or not.
 */
members?: Array<MemberInfo>, };

/**
 * The visible name of a user, in normalized form. It may contain letters, combining marks, digits, `_`, `-` and `.`.
 */
export type UserName = string;

export type UserPreferences = { 
/**
 * Rooms and conversations.
 */
favourites: Array<string>, 
/**
 * In these, only mentions count as unread.
 */
muted: Array<string>, 
/**
 * Whether the user's name without `@` notifies them within a sentence too.
 */
bare_names: boolean, 
/**
 * Whether urgent messages notify in quiet hours and pauses.
 */
urgent_when_quiet: boolean, 
/**
 * True if the messages about new alarms do so too.
 */
alarms_when_quiet?: boolean, };

/**
 * A reference to a user in a request: a name, or `=` and an id, as in `=k7q2m4`. An id keeps referring to the same
 * user even if the name passes to somebody else.
 */
export type UserRef = string;

/**
 * Says which events a node or a client has. It maps each log (`Origin`) to a sequence number, and covers all events of
 * that log up to this number.
 */
export type VersionVector = Record<string, number>;

/**
 * Something other than a device that acts as a member, or gets their messages.
 */
export type WayIn = { id: string, 
/**
 * `password`, `second_factor`, `sign_on`, `invitation`, `code`, `app`, `target` or `calendar`; later versions may add others.
 */
kind: string, 
/**
 * For people. Clients show this, so they need not know the kind.
 */
text: string, until?: Ts, 
/**
 * Whether `end_access` takes its id.
 */
can_end: boolean, };

/** A client's request. */
export type ClientFrame =
  | { "type": "user_join", admin?: string, brief?: boolean, device?: string, no_token?: boolean } & Claim
  | { "type": "one_time_code", code: Hidden, setup?: string }
  | { "type": "ping" }
  | { "type": "keep_alive" }
  | { "type": "away", on: boolean }
  | { "type": "quit" }
  | { "type": "send", room: RoomRef, text: Text, nonce?: Nonce, reply_to?: MessageId, after?: Ts }
  | { "type": "edit", room: RoomRef, id: MessageId, text: Text, nonce?: Nonce, after?: Ts }
  | { "type": "delete", room: RoomRef, id: MessageId, nonce?: Nonce, after?: Ts }
  | { "type": "react", room: RoomRef, id: MessageId, emoji: string, on?: boolean, nonce?: Nonce, after?: Ts }
  | { "type": "typing", room: RoomRef, on?: boolean }
  | { "type": "history", room: RoomRef, limit?: number } & HistoryRange
  | { "type": "pins", room: RoomRef, before?: Ts }
  | { "type": "unpin", room: RoomRef, id: MessageId }
  | { "type": "save", id: MessageId, on?: boolean, remind_at?: Ts }
  | { "type": "saved", before?: Ts }
  | { "type": "locate", id: MessageId }
  | { "type": "linked_message", id: MessageId }
  | { "type": "message_at", room: RoomRef, ts: Ts, deleted?: boolean }
  | { "type": "reactions", id: MessageId, users: Array<UserRef> }
  | { "type": "find_writers", room: RoomRef, users: Array<UserRef> }
  | { "type": "sync_nodes", id: MessageId }
  | { "type": "offline_copy", rooms: Array<string>, have?: Array<string>, since?: VersionVector, after?: string, threads?: boolean }
  | { "type": "search", query: string, room?: RoomRef, before?: Ts, limit?: number }
  | { "type": "find", query: string, room?: RoomRef, before?: Ts, limit?: number, exclude?: boolean }
  | { "type": "room_files", room: RoomRef, before?: Ts }
  | { "type": "join", room: RoomRef, since?: VersionVector, limit?: number, short_read?: boolean }
  | { "type": "create", room: RoomRef }
  | { "type": "leave", room: RoomRef }
  | { "type": "unsubscribe", room: RoomRef }
  | { "type": "topic", room: RoomRef, topic: string, nonce?: Nonce, after?: Ts }
  | { "type": "who", room: RoomRef }
  | { "type": "rooms" }
  | { "type": "list_rooms", after?: string }
  | { "type": "browse_rooms", counts: RoomCounts, after?: string, bounded?: boolean, prefix?: string }
  | { "type": "archived_rooms", after?: string }
  | { "type": "room_members", room: RoomRef, after?: string, bounded?: boolean }
  | { "type": "add_member", room: RoomRef, user?: UserRef }
  | { "type": "member", room: RoomRef, user: UserRef, on?: boolean, manager?: boolean }
  | { "type": "conversation", users: Array<UserRef> }
  | { "type": "access", room: RoomRef, access?: Access, keep?: Array<UserRef> }
  | { "type": "rename_room", room: RoomRef, name: string }
  | { "type": "archive_room", room: RoomRef, on?: boolean, confirm?: boolean }
  | { "type": "remove_room", room: RoomRef }
  | { "type": "retention", room?: RoomRef, days?: number, now?: boolean }
  | { "type": "read", room: RoomRef, since: VersionVector }
  | { "type": "unread", room?: RoomRef, after?: string, words?: Array<string>, ignore?: Array<UserRef>, folded?: boolean }
  | { "type": "unread_messages", room?: RoomRef, only_public?: boolean, skip?: number }
  | { "type": "mentions", before?: Ts, words?: Array<string>, ignore?: Array<UserRef> }
  | { "type": "mark_unread", room: RoomRef, id: MessageId }
  | { "type": "mark_read", room?: RoomRef }
  | { "type": "read_up_to", room: RoomRef, id: MessageId, folded?: boolean }
  | { "type": "read_message", id: MessageId }
  | { "type": "receipts", client: string, rooms?: { [key in string]: VersionVector } }
  | { "type": "threads", room: RoomRef, ids: Array<MessageId> }
  | { "type": "thread", room: RoomRef, id: MessageId, after?: Ts }
  | { "type": "broadcast_reply", id: MessageId }
  | { "type": "thread_state", id: MessageId }
  | { "type": "follow_thread", id: MessageId, on: boolean }
  | { "type": "read_thread", id: MessageId }
  | { "type": "followed_threads", before?: Ts, unread?: boolean }
  | { "type": "notify", words?: Array<string>, ignore?: Array<UserRef>, room?: RoomRef, level?: NotifyLevel, pause?: number, quiet?: string, zone?: string }
  | { "type": "notify_target", kind?: TargetKind, url?: string, p256dh?: string, auth?: string, key?: string, page?: string, token?: string, to?: string, text?: TargetText, id?: string, code?: string, on?: boolean, test?: boolean, only_urgent?: boolean }
  | { "type": "seen", room: RoomRef, since: VersionVector }
  | { "type": "preferences", room?: RoomRef, favourite?: boolean, muted?: boolean, bare_names?: boolean, urgent_when_quiet?: boolean, alarms_when_quiet?: boolean }
  | { "type": "groups" }
  | { "type": "set_group", name: string, users: Array<UserRef> }
  | { "type": "uncalled", id: MessageId }
  | { "type": "urgent", id: MessageId, on?: boolean, continued?: boolean }
  | { "type": "unreached", id: MessageId }
  | { "type": "urgent_messages", after?: string, resolved?: boolean }
  | { "type": "acknowledge", id?: MessageId, deferred_at?: Ts }
  | { "type": "snooze", id: MessageId, until: string, zone?: ClientZone }
  | { "type": "hand_over", id: MessageId, to: string }
  | { "type": "calendar", user?: UserRef }
  | { "type": "unpageable", room: RoomRef, names: Array<string> }
  | { "type": "report_alerts", room: RoomRef, offset: number, length: number, json: string }
  | { "type": "open_alerts", room: RoomRef, group: AlertKey }
  | { "type": "record_alerts", room: RoomRef, group: AlertKey, message: Nonce, alerts: Array<Firing>, on: boolean }
  | { "type": "end_alerts", room: RoomRef, group: AlertKey, message: Nonce, text: string, nonce: Nonce, continued: boolean, replace?: Replacement }
  | { "type": "alive" }
  | { "type": "password", undo: boolean }
  | { "type": "password", new: Password, old?: Password }
  | { "type": "nick", name: UserName, user: UserRef }
  | { "type": "nick", name: UserName }
  | { "type": "profile", full_name?: string, status?: string, status_until?: Ts }
  | { "type": "set_picture", data?: string }
  | { "type": "devices" }
  | { "type": "list_devices", after?: string }
  | { "type": "sign_out", device?: string, others?: boolean }
  | { "type": "former_user", token: SessionToken }
  | { "type": "ways_in", after?: string }
  | { "type": "end_access", id?: string }
  | { "type": "second_factor", action?: FactorAction, setup?: string, code?: Hidden, password?: Hidden }
  | { "type": "ticket", ticket: TicketCode }
  | { "type": "ticket" } & NewTicket
  | { "type": "tickets", revoke?: string }
  | { "type": "become_owner", ticket: Hidden }
  | { "type": "directory", after?: string, bounded?: boolean, prefix?: string }
  | { "type": "find_users", users: Array<UserRef>, watch?: boolean }
  | { "type": "picture", user: UserRef }
  | { "type": "people" }
  | { "type": "list_people", after?: string, guests?: boolean }
  | { "type": "team" }
  | { "type": "set_team", name?: string, rooms?: Array<RoomRef>, welcomed?: boolean }
  | { "type": "team_invitation", action?: InvitationAction }
  | { "type": "access", access?: Access, keep?: Array<UserRef> }
  | { "type": "second_factor_policy", required?: boolean, reset?: UserRef }
  | { "type": "invite_external", rooms: Array<RoomRef>, days?: number, uses?: number, until?: Ts }
  | { "type": "external_members", after?: string }
  | { "type": "set_external", user: UserRef, on?: boolean, until?: Ts, add?: Array<RoomRef>, remove?: Array<RoomRef> }
  | { "type": "rank", user: UserRef, rank: Rank }
  | { "type": "mute", user: UserRef, minutes: number, room?: RoomRef, why?: string }
  | { "type": "remove", user: UserRef, on?: boolean, why?: string }
  | { "type": "ban", user: UserRef, why?: string }
  | { "type": "erase", user: UserRef, confirm?: boolean }
  | { "type": "rename", user: UserRef, name: string, keep_former: boolean }
  | { "type": "audit", before?: Ts, limit?: number, room?: RoomRef }
  | { "type": "audit_log", room?: RoomRef, before?: Ts, limit?: number }
  | { "type": "admin_list", list: ListName, filter?: string, after?: string, limit?: number, zone?: ClientZone }
  | { "type": "admin_item", list: ListName, id: string, zone?: ClientZone }
  | { "type": "admin_change", change: FormValues, confirm?: boolean, zone?: ClientZone }
  | { "type": "trial", step: TrialStep, node?: string }
  | { "type": "app", name: UserName, rooms?: Array<RoomRef>, read?: boolean, on?: boolean }
  | { "type": "app_rooms" }
  | { "type": "app_events", after?: Ts, since?: VersionVector, done?: VersionVector }
  | { "type": "app_turn", connection: Nonce, state: TurnState, done: VersionVector, deliveries: Array<AppDelivery> }
  | { "type": "app_conversations", after?: string }
  | { "type": "find_roles", users: Array<UserRef> }
  | { "type": "bots" }
  | { "type": "stats", every?: number, node?: string }
  | { "type": "fitness" }
  | { "type": "node_state" }
  | { "type": "alarm_counts" }
  | { "type": "health" }
  | { "type": "extra_figures" }
  | { "type": "load_history", node: string }
  | { "type": "forget", node: string };

/** For each type of request, the types of the frames that answer it, apart from `error`. */
export type AnswerTypes = {
  access: "access" | "ok";
  acknowledge: "urgent_messages";
  add_member: "done";
  admin_change: "admin_report";
  admin_item: "admin_details";
  admin_list: "admin_table";
  alarm_counts: "alarm_counts";
  alive: "done";
  app: "app" | "ok";
  app_conversations: "app_conversations";
  app_events: "app_events";
  app_rooms: "app_rooms";
  app_turn: "app_turn";
  archive_room: "room_archived";
  archived_rooms: "rooms_page";
  audit: "audit";
  audit_log: "audit_log";
  away: "ok";
  ban: "banned";
  become_owner: "done";
  bots: "bots";
  broadcast_reply: "done";
  browse_rooms: "rooms_page";
  calendar: "calendar";
  conversation: "conversation";
  create: "room";
  delete: "ok";
  devices: "devices";
  directory: "directory";
  edit: "ok";
  end_access: "access_ended";
  end_alerts: "done";
  erase: "erased";
  external_members: "external_members";
  extra_figures: "extra_figures";
  find: "found";
  find_roles: "roles";
  find_users: "users";
  find_writers: "writers";
  fitness: "fitness";
  follow_thread: "thread_state";
  followed_threads: "followed_threads";
  forget: "ok";
  former_user: "ok";
  groups: "groups";
  hand_over: "urgent_messages";
  health: "health";
  history: "history";
  invite_external: "external_invitation";
  join: "room";
  keep_alive: "pong";
  leave: "ok";
  linked_message: "linked_message";
  list_devices: "devices_page";
  list_people: "people_page";
  list_rooms: "rooms_page";
  load_history: "load_history";
  locate: "located";
  mark_read: "done";
  mark_unread: "done";
  member: "ok";
  mentions: "mentions";
  message_at: "located";
  mute: "ok";
  nick: "ok";
  node_state: "node_state";
  notify: "notify";
  notify_target: "notify";
  offline_copy: "offline_copy";
  one_time_code: "done";
  open_alerts: "open_alerts";
  password: "ok" | "session";
  people: "people";
  picture: "picture";
  ping: "pong";
  pins: "pins";
  preferences: "preferences";
  profile: "directory";
  quit: "disconnect";
  rank: "ok" | "ticket";
  react: "ok";
  reactions: "reactions";
  read: "ok";
  read_message: "done";
  read_thread: "thread_state";
  read_up_to: "done";
  receipts: "done" | "receipts";
  record_alerts: "done";
  remove: "removed";
  remove_room: "ok";
  rename: "done";
  rename_room: "room_state";
  report_alerts: "reported";
  retention: "retention";
  room_files: "room_files";
  room_members: "room_members";
  rooms: "rooms";
  save: "done";
  saved: "saved";
  search: "results";
  second_factor: "second_factor";
  second_factor_policy: "second_factor_policy";
  seen: "done";
  send: "sent";
  set_external: "external_set";
  set_group: "groups";
  set_picture: "directory";
  set_team: "team";
  sign_out: "ok";
  snooze: "urgent_messages";
  stats: "stats";
  sync_nodes: "done";
  team: "team";
  team_invitation: "team_invitation";
  thread: "thread";
  thread_state: "thread_state";
  threads: "threads";
  ticket: "ticket";
  tickets: "tickets";
  topic: "topic";
  trial: "done";
  typing: "error";
  uncalled: "uncalled";
  unpageable: "unpageable";
  unpin: "done";
  unreached: "unpageable";
  unread: "unread";
  unread_messages: "unread_messages";
  unsubscribe: "ok";
  urgent: "urgent_messages";
  urgent_messages: "urgent_messages";
  user_join: "session";
  ways_in: "ways_in";
  who: "user_list_update";
};

const isLimits = check.objectOf({ line: check.number, text: check.number, name: check.number, room: check.number, history: check.number });
const isRe = check.oneOf(check.number, check.text);
const isUserInfo = check.objectOf({ name: check.text, uid: check.text, away: check.optional(check.boolean) });
const isMessage = check.objectOf({ room: check.text, id: check.text, from: check.text, uid: check.text, ts: check.number, origin: check.text, seq: check.number, text: check.optional(check.text), nonce: check.text, reply_to: check.optional(check.text), edited: check.optional(check.number), deleted: check.optional(check.boolean), reactions: check.optional(check.recordOf(check.arrayOf(check.text))), late: check.optional(check.boolean) });
const isMessageUpdate = check.objectOf({ room: check.text, id: check.text, ts: check.number, origin: check.text, seq: check.number, text: check.optional(check.text), edited: check.optional(check.number), deleted: check.optional(check.boolean), reactions: check.optional(check.recordOf(check.arrayOf(check.text))) });
const isVersionVector = check.recordOf(check.number);
const isMemberInfo = check.objectOf({ name: check.text, uid: check.text, manager: check.optional(check.boolean) });
const isRoomInfo = check.objectOf({ room: check.text, topic: check.text, total: check.number, private: check.boolean, joined: check.boolean, last: check.number, unread: check.number, visited: check.optional(check.boolean), own: check.optional(check.boolean), user: check.optional(check.text) });
const isOtherSide = check.objectOf({ uid: check.text, here: check.boolean });
const isNodeInfo = check.objectOf({ name: check.text, address: check.text, up: check.boolean, rtt_us: check.optional(check.number), down_s: check.optional(check.number) });
const isTicketInfo = check.objectOf({ for: check.text, id: check.optional(check.text), ticket: check.optional(check.text), url: check.optional(check.text), user: check.optional(check.text), expires: check.number });
const isDeviceInfo = check.objectOf({ device: check.text, name: check.text, address: check.text, seen: check.number, since: check.number, this: check.optional(check.boolean), targets: check.optional(check.arrayOf(check.text)) });
const isPersonInfo = check.objectOf({ name: check.text, uid: check.text, rank: check.optional(check.text), removed: check.optional(check.boolean), app: check.optional(check.boolean), script: check.optional(check.boolean), muted: check.optional(check.number), seen: check.number });
const isUnconfirmedNode = check.objectOf({ name: check.text, down_s: check.number });
const isAuditEntry = check.objectOf({ ts: check.number, by: check.oneOf(check.text, check.isNull), did: check.text, user: check.optional(check.text), node: check.text, why: check.optional(check.text), void: check.optional(check.boolean) });
const isExternalMember = check.objectOf({ name: check.text, uid: check.text, rooms: check.arrayOf(check.text), until: check.optional(check.number), removed: check.optional(check.boolean) });
const isEndedInvitations = check.objectOf({ team_link: check.boolean, others: check.number });
const isFirstUnread = check.objectOf({ id: check.text, ts: check.number });
const isNamedUser = check.objectOf({ name: check.text, uid: check.text });
const isRoomUnread = check.objectOf({ room: check.text, membership: check.text, count: check.number, mentions: check.number, in_threads: check.optional(check.number), has_folded: check.optional(check.boolean), first: check.optional(isFirstUnread), last: check.number, people: check.optional(check.arrayOf(isNamedUser)) });
const isUnreadMessage = check.objectOf({ message: isMessage, mention: check.boolean, thread: check.optional(check.text) });
const isIgnoredUser = check.objectOf({ name: check.text, uid: check.text, by_name: check.optional(check.boolean) });
const isTargetInfo = check.objectOf({ id: check.text, kind: check.text, name: check.text, text: check.text, only_urgent: check.optional(check.boolean), this_device: check.optional(check.boolean), unconfirmed: check.optional(check.boolean), confirmed_at: check.optional(check.number), problem: check.optional(check.text) });
const isTestResult = check.objectOf({ id: check.text, ok: check.boolean, answer: check.text, has_button: check.optional(check.boolean) });
const isTrial = check.objectOf({ command: check.text, node: check.text });
const isPerson = check.objectOf({ name: check.text, uid: check.text, presence: check.text, guest: check.optional(check.boolean), external: check.optional(check.boolean), full_name: check.optional(check.text), status: check.optional(check.text), status_until: check.optional(check.number), dnd_until: check.optional(check.number), picture: check.optional(check.number) });
const isThreadSummary = check.objectOf({ id: check.text, replies: check.number, people: check.arrayOf(isNamedUser), last: check.number });
const isPageEvent = check.objectOf({ page: check.text, at: check.number, kind: check.text, text: check.text });
const isReplyExcerpt = check.objectOf({ id: check.text, from: check.text, text: check.text });
const isThreadState = check.objectOf({ room: check.text, id: check.text, from: check.text, text: check.text, replies: check.number, last: check.number, following: check.boolean, unread: check.number, first_unread: check.optional(check.text), newest_reply: check.optional(isReplyExcerpt) });
const isGroup = check.objectOf({ name: check.text, members: check.arrayOf(isNamedUser), rotates: check.optional(check.boolean) });
const isUncalledWord = check.objectOf({ word: check.text, likely: check.optional(check.text), text: check.text });
const isUrgentMessage = check.objectOf({ room: check.text, id: check.text, from: check.text, text: check.text, headline: check.optional(check.text), people: check.arrayOf(isNamedUser), since: check.number, state: check.text, round: check.number, acknowledged_by: check.optional(isNamedUser), alert: check.optional(check.text), may_acknowledge: check.optional(check.boolean), may_resolve: check.optional(check.boolean), may_snooze: check.optional(check.boolean), rings_at: check.optional(check.number), paused_by: check.optional(check.text), handed_over_by: check.optional(isNamedUser), deferred_at: check.optional(check.number) });
const isStoredReport = check.objectOf({ waiting: check.optional(check.text), unpageable: check.arrayOf(check.text) });
const isFiring = check.objectOf({ labels: check.text, start: check.number, sender: check.number });
const isAlertMessage = check.objectOf({ nonce: check.text, alerts: check.arrayOf(isFiring), urgency: check.optional(check.text), age_s: check.optional(check.number), unchanged_s: check.optional(check.number) });
const isSavedMessage = check.objectOf({ message: isMessage, saved_at: check.number, remind_at: check.optional(check.number) });
const isNotifyFigures = check.objectOf({ sent: check.number, failed: check.number, dropped: check.number, waiting: check.number, failing_targets: check.number });
const isExtraFigures = check.objectOf({ node: check.text, files: check.number, bytes: check.number, wanted: check.number, free_bytes: check.number, notifications: isNotifyFigures });
const isAlarm = check.objectOf({ kind: check.text, level: check.text, node: check.text, subject: check.text, since: check.number, text: check.text, fix: check.text, link: check.optional(check.text) });
const isBacklog = check.objectOf({ lag_ms: check.oneOf(check.number, check.isNull), events: check.number, facts: check.number, personal: check.number, files: check.number, unavailable_events: check.number, unavailable_files: check.number, is_stuck: check.boolean });
const isNodeStatus = check.objectOf({ name: check.text, host: check.text, state: check.text, since: check.number, peer_address: check.text, server: check.optional(check.text), free_bytes: check.optional(check.number), disk_bytes: check.optional(check.number), last_backup: check.optional(check.number), backlog: check.optional(isBacklog) });
const isBridgeStatus = check.objectOf({ name: check.text, host: check.text, state: check.text, since: check.number, node: check.text, own_origin: check.optional(check.text), certificate_expires: check.optional(check.number), entrances: check.arrayOf(check.text) });
const isHealthEvent = check.objectOf({ at: check.number, node: check.text, level: check.text, text: check.text, is_over: check.boolean });
const isLoadSample = check.objectOf({ at: check.number, messages_per_s: check.number, deliveries_per_s: check.number, sessions: check.number, cpu_ms: check.number, memory_bytes: check.number, store_bytes: check.number, commit_p99_us: check.number, delivery_p99_us: check.number, late: check.number, merged: check.number, refused: check.number, throttled: check.number, faults: check.number });
const isAlarmCount = check.objectOf({ kind: check.text, level: check.text, count: check.number });
const isAuditRecord = check.objectOf({ ts: check.number, by: check.optional(check.text), user: check.optional(check.text), code: check.optional(check.text), node: check.text, why: check.text, void: check.boolean, text: check.text });
const isColumn = check.objectOf({ key: check.text, title: check.text });
const isCell = check.oneOf(check.isNull, check.number, check.text, check.arrayOf(check.text), check.objectOf({ time: check.number }), check.objectOf({ warning: check.text }));
const isRow = check.objectOf({ id: check.optional(check.text), cells: check.arrayOf(isCell) });
const isFormField = check.objectOf({ key: check.text, label: check.text, kind: check.text, hint: check.text, choices: check.arrayOf(check.text) });
const isFormValue = check.oneOf(check.boolean, check.text, check.arrayOf(check.text));
const isFormValues = check.recordOf(isFormValue);
const isForm = check.objectOf({ label: check.text, change: isFormValues, fields: check.arrayOf(isFormField) });
const isDetail = check.objectOf({ column: isColumn, value: isCell });
const isQuestion = check.objectOf({ button: check.text, severe: check.boolean, change: isFormValues });
const isCredential = check.objectOf({ label: check.text, value: check.text, path: check.optional(check.text), url: check.optional(check.text) });
const isWayIn = check.objectOf({ id: check.text, kind: check.text, text: check.text, until: check.optional(check.number), can_end: check.boolean });
const isFactorSetup = check.objectOf({ id: check.text, key: check.text, url: check.text, recovery_codes: check.arrayOf(check.text) });
const isAppRoom = check.objectOf({ room: check.text, id: check.text, former: check.arrayOf(check.text), topic: check.text, archived: check.optional(check.boolean) });
const isEventPosition = check.objectOf({ origin: check.text, seq: check.number });
const isAppDelivery = check.objectOf({ position: isEventPosition, id: check.text, attempts: check.number, confirmed: check.boolean });
const isAppEvent = check.objectOf({ id: check.text, kind: check.text, ts: check.number, uid: check.text, room_id: check.text, message: isMessage, thread: check.optional(check.number), emoji: check.optional(check.text), thread_uid: check.optional(check.text), position: check.optional(isEventPosition), deliveries: check.optional(check.arrayOf(isAppDelivery)) });
const isReaction = check.objectOf({ emoji: check.text, user: isNamedUser });
const isSavedMark = check.objectOf({ id: check.text, saved_at: check.number });
const isCopyScope = check.objectOf({ key: check.text, from: check.number, saved: check.arrayOf(isSavedMark), retention: check.optional(check.number) });
const isCopiedThreads = check.objectOf({ replies: check.recordOf(check.number), roots: check.recordOf(check.text), broadcasts: check.arrayOf(check.text) });
const isCopiedRoom = check.objectOf({ room: check.text, reset: check.optional(isCopyScope), messages: check.arrayOf(isMessage), threads: check.optional(isCopiedThreads) });
const isRestore = check.objectOf({ backup_at: check.number, restored_at: check.number, had_survivor: check.boolean, from: check.number, kept: isVersionVector });

/** The check of each frame from a node, by its type. */
export const FRAME_CHECKS = {
  connect: check.objectOf({ protocol: check.number, server: check.text, node: check.text, time: check.number, limits: isLimits, secure: check.optional(check.boolean), access: check.optional(check.text), tls: check.optional(check.text), hint: check.optional(check.text), re: check.optional(isRe) }),
  session: check.objectOf({ user: check.text, uid: check.text, guest: check.boolean, rank: check.optional(check.text), role: check.text, token: check.text, node: check.text, rooms: check.optional(check.arrayOf(check.text)), time: check.optional(check.number), former: check.optional(check.text), poll: check.optional(check.text), re: check.optional(isRe) }),
  room: check.objectOf({ room: check.text, topic: check.text, private: check.boolean, created: check.optional(check.boolean), retention: check.optional(check.number), total: check.number, users: check.arrayOf(isUserInfo), messages: check.arrayOf(isMessage), updates: check.optional(check.arrayOf(isMessageUpdate)), more: check.boolean, since: isVersionVector, read: isVersionVector, re: check.optional(isRe) }),
  ok: check.objectOf({ ts: check.optional(check.number), origin: check.optional(check.text), seq: check.optional(check.number), re: check.optional(isRe) }),
  user_join: check.objectOf({ room: check.text, user: isUserInfo, total: check.number, re: check.optional(isRe) }),
  user_leave: check.objectOf({ room: check.text, user: check.text, uid: check.text, reason: check.text, total: check.number, re: check.optional(isRe) }),
  user_list_update: check.objectOf({ room: check.text, total: check.number, joined: check.optional(check.arrayOf(isUserInfo)), left: check.optional(check.arrayOf(check.text)), users: check.optional(check.arrayOf(isUserInfo)), members: check.optional(check.arrayOf(isMemberInfo)), re: check.optional(isRe) }),
  away: check.objectOf({ room: check.text, user: check.text, uid: check.text, on: check.boolean, re: check.optional(isRe) }),
  renamed: check.objectOf({ uid: check.text, from: check.text, to: check.text, re: check.optional(isRe) }),
  rooms: check.objectOf({ rooms: check.arrayOf(isRoomInfo), re: check.optional(isRe) }),
  topic: check.objectOf({ room: check.text, topic: check.text, user: check.text, ts: check.number, origin: check.text, seq: check.number, re: check.optional(isRe) }),
  sent: check.objectOf({ nonce: check.text, room: check.text, id: check.text, ts: check.number, origin: check.text, seq: check.number, copies: check.number, re: check.optional(isRe) }),
  new_message: check.objectOf({ room: check.text, id: check.text, from: check.text, uid: check.text, ts: check.number, origin: check.text, seq: check.number, text: check.optional(check.text), nonce: check.text, reply_to: check.optional(check.text), edited: check.optional(check.number), deleted: check.optional(check.boolean), reactions: check.optional(check.recordOf(check.arrayOf(check.text))), late: check.optional(check.boolean), re: check.optional(isRe) }),
  message_update: check.objectOf({ room: check.text, id: check.text, ts: check.number, origin: check.text, seq: check.number, text: check.optional(check.text), edited: check.optional(check.number), deleted: check.optional(check.boolean), reactions: check.optional(check.recordOf(check.arrayOf(check.text))), re: check.optional(isRe) }),
  history: check.objectOf({ room: check.text, with: check.optional(isOtherSide), messages: check.arrayOf(isMessage), updates: check.optional(check.arrayOf(isMessageUpdate)), more: check.boolean, since: check.optional(isVersionVector), re: check.optional(isRe) }),
  gap: check.objectOf({ room: check.text, since: isVersionVector, re: check.optional(isRe) }),
  typing: check.objectOf({ room: check.text, user: check.text, uid: check.text, on: check.boolean, re: check.optional(isRe) }),
  read: check.objectOf({ room: check.text, since: isVersionVector, re: check.optional(isRe) }),
  results: check.objectOf({ messages: check.arrayOf(isMessage), more: check.boolean, indexed: check.optional(check.boolean), re: check.optional(isRe) }),
  pong: check.objectOf({ time: check.number, stores: check.optional(check.boolean), re: check.optional(isRe) }),
  stats: check.objectOf({ node: check.text, server: check.text, uptime_s: check.number, nodes: check.arrayOf(isNodeInfo), figures: check.anything, re: check.optional(isRe) }),
  disconnect: check.objectOf({ reason: check.text, message: check.text, re: check.optional(isRe) }),
  error: check.objectOf({ code: check.text, message: check.text, retry_after_ms: check.optional(check.number), suggestion: check.optional(check.text), member: check.optional(check.boolean), re: check.optional(isRe) }),
  ticket: check.objectOf({ for: check.text, id: check.optional(check.text), ticket: check.optional(check.text), url: check.optional(check.text), user: check.optional(check.text), expires: check.number, re: check.optional(isRe) }),
  rank: check.objectOf({ rank: check.text, re: check.optional(isRe) }),
  signed_in: check.objectOf({ device: check.text, address: check.text, re: check.optional(isRe) }),
  invited: check.objectOf({ room: check.text, by: check.text, manager: check.optional(check.boolean), re: check.optional(isRe) }),
  joined: check.objectOf({ room: check.text, re: check.optional(isRe) }),
  kept: check.objectOf({ re: check.optional(isRe) }),
  muted: check.objectOf({ room: check.optional(check.text), until: check.optional(check.number), why: check.optional(check.text), re: check.optional(isRe) }),
  expelled: check.objectOf({ room: check.text, now: check.optional(check.text), re: check.optional(isRe) }),
  successor: check.objectOf({ room: check.text, write_to: check.text, re: check.optional(isRe) }),
  password_replaced: check.objectOf({ until: check.number, re: check.optional(isRe) }),
  retention: check.objectOf({ room: check.optional(check.text), days: check.number, from: check.optional(check.number), re: check.optional(isRe) }),
  tickets: check.objectOf({ tickets: check.arrayOf(isTicketInfo), re: check.optional(isRe) }),
  devices: check.objectOf({ devices: check.arrayOf(isDeviceInfo), undo_until: check.optional(check.number), re: check.optional(isRe) }),
  app: check.objectOf({ name: check.text, token: check.text, url: check.optional(check.text), re: check.optional(isRe) }),
  people: check.objectOf({ people: check.arrayOf(isPersonInfo), re: check.optional(isRe) }),
  removed: check.objectOf({ user: check.text, removed: check.boolean, open: check.boolean, apps: check.optional(check.arrayOf(check.text)), nodes: check.arrayOf(isUnconfirmedNode), re: check.optional(isRe) }),
  access: check.objectOf({ room: check.optional(check.text), access: check.text, keep: check.arrayOf(isPersonInfo), nodes: check.arrayOf(isUnconfirmedNode), re: check.optional(isRe) }),
  audit: check.objectOf({ entries: check.arrayOf(isAuditEntry), more: check.boolean, re: check.optional(isRe) }),
  rooms_page: check.objectOf({ rooms: check.arrayOf(isRoomInfo), next: check.optional(check.text), partial: check.optional(check.boolean), re: check.optional(isRe) }),
  rooms_changed: check.objectOf({ re: check.optional(isRe) }),
  room_state: check.objectOf({ room: check.text, former: check.arrayOf(check.text), archived: check.boolean, re: check.optional(isRe) }),
  room_archived: check.objectOf({ room: check.text, archived: check.boolean, webhooks: check.arrayOf(check.text), re: check.optional(isRe) }),
  external_invitation: check.objectOf({ ticket: isTicketInfo, rooms: check.arrayOf(check.text), until: check.optional(check.number), re: check.optional(isRe) }),
  external_members: check.objectOf({ people: check.arrayOf(isExternalMember), next: check.optional(check.text), re: check.optional(isRe) }),
  external_set: check.objectOf({ user: check.text, external: check.optional(isExternalMember), invitations: isEndedInvitations, stopped_apps: check.optional(check.arrayOf(check.text)), no_longer_moderates: check.optional(check.arrayOf(check.text)), re: check.optional(isRe) }),
  people_page: check.objectOf({ people: check.arrayOf(isPersonInfo), access: check.text, next: check.optional(check.text), re: check.optional(isRe) }),
  devices_page: check.objectOf({ devices: check.arrayOf(isDeviceInfo), undo_until: check.optional(check.number), next: check.optional(check.text), re: check.optional(isRe) }),
  node_state: check.objectOf({ node: check.text, serves: check.boolean, note: check.optional(check.text), behind: check.arrayOf(check.text), re: check.optional(isRe) }),
  fitness: check.objectOf({ state: check.text, re: check.optional(isRe) }),
  erased: check.objectOf({ user: check.text, uid: check.text, former: check.arrayOf(check.text), messages: check.number, reactions: check.number, devices: check.number, done: check.boolean, nodes: check.arrayOf(isUnconfirmedNode), invitations: check.optional(isEndedInvitations), re: check.optional(isRe) }),
  expired: check.objectOf({ room: check.optional(check.text), before: check.number, re: check.optional(isRe) }),
  sign_on_due: check.objectOf({ until: check.optional(check.number), url: check.optional(check.text), re: check.optional(isRe) }),
  done: check.objectOf({ re: check.optional(isRe) }),
  unread: check.objectOf({ rooms: check.arrayOf(isRoomUnread), since: isVersionVector, origin: check.optional(check.text), next: check.optional(check.text), re: check.optional(isRe) }),
  unread_changed: check.objectOf({ room: check.optional(check.text), reply: check.optional(check.text), only_read: check.optional(check.boolean), re: check.optional(isRe) }),
  mentioned: check.objectOf({ message: isMessage, re: check.optional(isRe) }),
  called: check.objectOf({ message: isMessage, re: check.optional(isRe) }),
  mentions: check.objectOf({ messages: check.arrayOf(isMessage), unread: check.arrayOf(check.text), next: check.optional(check.number), re: check.optional(isRe) }),
  unread_messages: check.objectOf({ entries: check.arrayOf(isUnreadMessage), rooms: check.recordOf(check.number), incomplete: check.arrayOf(check.text), count: check.number, mentions: check.number, re: check.optional(isRe) }),
  notify: check.objectOf({ words: check.arrayOf(check.text), ignore: check.arrayOf(isIgnoredUser), stored: check.boolean, levels: check.recordOf(check.text), paused_until: check.optional(check.number), quiet: check.optional(check.text), zone: check.optional(check.text), kinds: check.arrayOf(check.text), key: check.optional(check.text), targets: check.arrayOf(isTargetInfo), target: check.optional(check.text), tests: check.optional(check.arrayOf(isTestResult)), re: check.optional(isRe) }),
  team: check.objectOf({ name: check.optional(check.text), rooms: check.arrayOf(check.text), welcome: check.optional(check.boolean), exposed: check.optional(check.boolean), url: check.optional(check.text), trial: check.optional(isTrial), re: check.optional(isRe) }),
  team_invitation: check.objectOf({ ticket: check.optional(check.text), url: check.optional(check.text), expires: check.optional(check.number), re: check.optional(isRe) }),
  directory: check.objectOf({ people: check.arrayOf(isPerson), apps: check.arrayOf(check.text), next: check.optional(check.text), partial: check.optional(check.boolean), re: check.optional(isRe) }),
  room_members: check.objectOf({ room: check.text, members: check.arrayOf(isMemberInfo), next: check.optional(check.text), partial: check.optional(check.boolean), re: check.optional(isRe) }),
  member_changed: check.objectOf({ room: check.text, user: isNamedUser, member: check.boolean, re: check.optional(isRe) }),
  conversation: check.objectOf({ room: check.text, people: check.arrayOf(isNamedUser), re: check.optional(isRe) }),
  threads: check.objectOf({ room: check.text, threads: check.arrayOf(isThreadSummary), roots: check.recordOf(check.text), broadcasts: check.optional(check.arrayOf(check.text)), re: check.optional(isRe) }),
  reply_broadcast: check.objectOf({ room: check.text, id: check.text, re: check.optional(isRe) }),
  thread: check.objectOf({ room: check.text, id: check.text, messages: check.arrayOf(isMessage), more: check.boolean, timeline: check.optional(check.arrayOf(isPageEvent)), re: check.optional(isRe) }),
  thread_state: check.objectOf({ room: check.text, id: check.text, from: check.text, text: check.text, replies: check.number, last: check.number, following: check.boolean, unread: check.number, first_unread: check.optional(check.text), newest_reply: check.optional(isReplyExcerpt), re: check.optional(isRe) }),
  followed_threads: check.objectOf({ threads: check.arrayOf(isThreadState), next: check.optional(check.number), re: check.optional(isRe) }),
  thread_called: check.objectOf({ thread: check.text, message: isMessage, state: check.optional(isThreadState), re: check.optional(isRe) }),
  threads_changed: check.objectOf({ state: check.optional(isThreadState), re: check.optional(isRe) }),
  groups: check.objectOf({ groups: check.arrayOf(isGroup), warning: check.optional(check.text), re: check.optional(isRe) }),
  uncalled: check.objectOf({ room: check.text, id: check.text, words: check.arrayOf(isUncalledWord), re: check.optional(isRe) }),
  urgent_messages: check.objectOf({ messages: check.arrayOf(isUrgentMessage), next: check.optional(check.text), re: check.optional(isRe) }),
  unpageable: check.objectOf({ names: check.arrayOf(check.text), re: check.optional(isRe) }),
  calendar: check.objectOf({ ics: check.text, re: check.optional(isRe) }),
  reported: check.objectOf({ stored: check.optional(isStoredReport), re: check.optional(isRe) }),
  open_alerts: check.objectOf({ messages: check.arrayOf(isAlertMessage), re: check.optional(isRe) }),
  found: check.objectOf({ messages: check.arrayOf(isMessage), more: check.boolean, indexed: check.boolean, notes: check.optional(check.arrayOf(check.text)), re: check.optional(isRe) }),
  preferences: check.objectOf({ favourites: check.arrayOf(check.text), muted: check.arrayOf(check.text), bare_names: check.boolean, urgent_when_quiet: check.boolean, alarms_when_quiet: check.optional(check.boolean), re: check.optional(isRe) }),
  saved: check.objectOf({ entries: check.arrayOf(isSavedMessage), next: check.optional(check.number), re: check.optional(isRe) }),
  saved_changed: check.objectOf({ re: check.optional(isRe) }),
  picture: check.objectOf({ uid: check.text, data: check.optional(check.text), re: check.optional(isRe) }),
  pins: check.objectOf({ room: check.text, messages: check.arrayOf(isMessage), more: check.boolean, re: check.optional(isRe) }),
  room_files: check.objectOf({ room: check.text, messages: check.arrayOf(isMessage), more: check.boolean, indexed: check.boolean, re: check.optional(isRe) }),
  extra_figures: check.objectOf({ nodes: check.arrayOf(isExtraFigures), re: check.optional(isRe) }),
  receipts: check.objectOf({ rooms: check.recordOf(isVersionVector), re: check.optional(isRe) }),
  health: check.objectOf({ time: check.number, alarms: check.arrayOf(isAlarm), nodes: check.arrayOf(isNodeStatus), bridges: check.arrayOf(isBridgeStatus), events: check.arrayOf(isHealthEvent), re: check.optional(isRe) }),
  load_history: check.objectOf({ node: check.text, time: check.number, samples: check.arrayOf(isLoadSample), re: check.optional(isRe) }),
  alarm_counts: check.objectOf({ node: check.text, alarms: check.arrayOf(isAlarmCount), own: check.arrayOf(check.text), re: check.optional(isRe) }),
  audit_log: check.objectOf({ entries: check.arrayOf(isAuditRecord), more: check.boolean, re: check.optional(isRe) }),
  admin_table: check.objectOf({ columns: check.arrayOf(isColumn), rows: check.arrayOf(isRow), filters: check.arrayOf(isFormField), actions: check.arrayOf(isForm), notes: check.arrayOf(check.text), next: check.optional(check.text), re: check.optional(isRe) }),
  admin_details: check.objectOf({ title: check.text, details: check.arrayOf(isDetail), actions: check.arrayOf(isForm), thread: check.optional(check.text), re: check.optional(isRe) }),
  admin_report: check.objectOf({ lines: check.arrayOf(check.text), question: check.optional(isQuestion), credentials: check.arrayOf(isCredential), actions: check.arrayOf(isForm), re: check.optional(isRe) }),
  banned: check.objectOf({ user: check.text, open: check.boolean, invitations: isEndedInvitations, apps: check.arrayOf(check.text), stopped_apps: check.arrayOf(check.text), emptied_groups: check.optional(check.arrayOf(check.text)), rotations: check.optional(check.arrayOf(check.text)), nodes: check.arrayOf(isUnconfirmedNode), re: check.optional(isRe) }),
  ways_in: check.objectOf({ ways: check.arrayOf(isWayIn), next: check.optional(check.text), re: check.optional(isRe) }),
  access_ended: check.objectOf({ ended: check.arrayOf(check.text), more: check.number, nodes: check.arrayOf(isUnconfirmedNode), re: check.optional(isRe) }),
  second_factor: check.objectOf({ on: check.boolean, recovery_codes_left: check.number, due: check.boolean, has_password: check.boolean, setup: check.optional(isFactorSetup), re: check.optional(isRe) }),
  second_factor_policy: check.objectOf({ required: check.boolean, with: check.number, without: check.number, names: check.arrayOf(check.text), re: check.optional(isRe) }),
  second_factor_needed: check.objectOf({ setup: check.optional(isFactorSetup), re: check.optional(isRe) }),
  users: check.objectOf({ people: check.arrayOf(isPerson), apps: check.arrayOf(isNamedUser), re: check.optional(isRe) }),
  app_rooms: check.objectOf({ rooms: check.arrayOf(isAppRoom), read: check.boolean, re: check.optional(isRe) }),
  app_events: check.objectOf({ events: check.arrayOf(isAppEvent), after: check.number, since: isVersionVector, more: check.boolean, re: check.optional(isRe) }),
  app_turn: check.objectOf({ state: check.text, re: check.optional(isRe) }),
  app_conversations: check.objectOf({ users: check.arrayOf(check.text), next: check.optional(check.text), re: check.optional(isRe) }),
  roles: check.objectOf({ administrators: check.arrayOf(check.text), owners: check.arrayOf(check.text), re: check.optional(isRe) }),
  bots: check.objectOf({ names: check.arrayOf(check.text), re: check.optional(isRe) }),
  linked_message: check.objectOf({ message: isMessage, re: check.optional(isRe) }),
  reactions: check.objectOf({ reactions: check.arrayOf(isReaction), re: check.optional(isRe) }),
  writers: check.objectOf({ people: check.arrayOf(isNamedUser), re: check.optional(isRe) }),
  offline_copy: check.objectOf({ persist: check.boolean, rooms: check.arrayOf(isCopiedRoom), since: isVersionVector, next: check.optional(check.text), restore: check.optional(isRestore), erased: check.optional(check.arrayOf(check.text)), re: check.optional(isRe) }),
  offline_copy_changed: check.objectOf({ re: check.optional(isRe) }),
  history_changed: check.objectOf({ re: check.optional(isRe) }),
  restored: check.objectOf({ backup_at: check.number, restored_at: check.number, had_survivor: check.boolean, from: check.number, kept: isVersionVector, re: check.optional(isRe) }),
  serves_backup: check.objectOf({ from: check.number, until: check.number, kept: isVersionVector, re: check.optional(isRe) }),
  located: check.objectOf({ room: check.text, id: check.text, url: check.optional(check.text), re: check.optional(isRe) }),
};
