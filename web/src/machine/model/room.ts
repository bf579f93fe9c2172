/**
 * A room and its contents, as the web app holds them.
 *
 * Invariant: a room's `timeline` holds consecutive messages of the room, in order, without gaps or duplicates.
 * `hasOlder` and `hasNewer` tell whether the server has more messages before and after the timeline. The web app loads
 * those messages when the reader scrolls to them.
 *
 * The objects for messages and people are immutable: an update replaces the object. They are kept outside Solid's
 * reactive store, which would otherwise create a proxy for each of up to 120,000 messages.
 */
import type { UserRef, Vector } from "../../protocol/frames";
import type { MemberInfo, NamedUser, PageEvent, ThreadSummary } from "../../protocol/generated";
import { closeFences } from "../../text/fences";
import {
  type Counting,
  newCounting,
  newReading,
  newReadMarker,
  type Reading,
  type ReadMarker,
} from "./readState";
import { Roster } from "./roster";
import { Timeline } from "./timeline";

export type MessageStatus = "pending" | "sent" | "failed";

/**
 * A message with its edits and reactions applied. Until the server has stored the message, `ts` is the browser's time,
 * and the web app shows the message below all stored ones.
 */
export interface Message {
  kind: "message";
  id: string;
  nonce: string;
  from: string;
  uid: string;
  /** The time of the message, in microseconds since the epoch. The web app sorts messages by this time. */
  ts: number;
  origin: string;
  /** The message's number in the log `origin`; absent while it is unsent. */
  seq?: number | undefined;
  text: string;
  replyTo: string | null;
  edited: number | null;
  deleted: boolean;
  reactions: Record<string, string[]>;
  late: boolean;
  status: MessageStatus;
  /** Why sending failed, in words for the user. */
  problem: string | null;
}

/**
 * A timeline item that lists all joins, leaves and membership changes between two messages. The web app creates these
 * notices itself; the server does not store them.
 */
export interface PresenceNotice {
  kind: "notice";
  id: string;
  ts: number;
  origin: string;
  /** The changes in the order in which they happened, at most one for each person. */
  changes: PresenceChange[];
}

export interface PresenceChange {
  user: UserRef;
  /** `added` and `removed` mean that the person has gained or lost the membership of a private room. */
  kind: "online" | "offline" | "left" | "added" | "removed";
}

export type TimelineItem = Message | PresenceNotice;

export interface TypingUser {
  uid: string;
  name: string;
  /** When this person's typing indicator expires, in milliseconds. */
  until: number;
}

/** The text that the user is writing in a room. */
export interface Draft {
  text: string;
  replyTo: string | null;
  /** The id of the message that the user is editing; null while they write a new one. */
  editing: string | null;
  /** The unsent text that was in the composer before the user began the edit. */
  textBeforeEdit: string;
  /** The text that the edit replaces, as far as the user knows. */
  original?: string | undefined;
  /** The links to the files of the edited message. The composer shows them apart from `text`. */
  links?: string[];
  /** Whether this reply is also to be sent to the room. */
  isBroadcast?: boolean;
  /**
   * For a command: the ids of the newest messages of each kind, and of the waiting urgent messages, when the user typed
   * the slash.
   */
  targets?: (Partial<Record<TargetKind, string>> & { pages?: string[] }) | undefined;
}

export type TargetKind = "any" | "ofOthers" | "own" | "pinned";

/**
 * `none`: only the room's name is known. `loading`: the web app has requested messages. `open`: messages are loaded.
 */
export type RoomPhase = "none" | "loading" | "open";

/** The known threads of a room. */
export interface Threads {
  /** By the id of a thread's first message. */
  summaries: Record<string, ThreadSummary>;
  /** For each reply, the id of its thread's first message; its own id if the node has no earlier one. */
  roots: Record<string, string>;
  /** The replies that were also sent to the room. */
  broadcasts: Record<string, boolean>;
  /** The messages about which the web app need not ask the node. */
  known: Set<string>;
  /** For each thread that the user has opened, the time of the last reply that they have seen. */
  seen: Record<string, number>;
  /** The messages whose threads have changed since the web app asked. */
  changed: string[];
  /** The number of requests for summaries that are queued or in flight. */
  awaited: number;
}

export interface Room {
  name: string;
  /**
   * For a direct conversation whose partner has lost their name to another user: the name that the partner had. The
   * room's `name` then contains the partner's uid. Null for all other rooms.
   */
  formerName: string | null;
  topic: string;
  /** The number of days after which the room's messages are deleted; 0 if they are kept for good. */
  retention: number;
  /**
   * Whether the user wants to be in the room; always true for direct conversations. Other rooms are listed only while
   * the user has an unread mention there.
   */
  joined: boolean;
  /** Whether the user has asked to join, and the node has not yet made them a member. */
  asksMembership: boolean;
  /** The other people of a conversation; empty for a room, and until the node has named them. */
  people: NamedUser[];
  /** Null for a room. The open thread has the form of a room too; this is then the id of its first message. */
  threadId: string | null;
  threads: Threads;
  /** For the open thread: the timelines of its pages, the oldest event first. */
  pageEvents: PageEvent[];
  /** Grows whenever the room's pins may have changed. */
  pinChanges: number;
  /** The messages before this time have expired. */
  expiredBefore: number;
  phase: RoomPhase;
  /** Whether the timeline shows the offline copy. */
  isCopy: boolean;
  /** Whether the web app has asked for the room's live events on this connection. */
  isSubscribed: boolean;
  /** When to join again after a temporary error, in milliseconds. */
  retryJoinAt: number | null;
  /**
   * The number of users online in the room. `users` may lack some of them, until the server has sent the whole list.
   */
  total: number;
  users: Roster;
  /**
   * The people who can read a private room, online or not. Empty for other rooms, and until the server has sent the
   * list.
   */
  members: MemberInfo[];
  /** The members of an open room, online or not. Null until the web app has shown the room. */
  openMembers: Roster | null;
  /** Whether the room is so large that `openMembers` has only some. */
  lacksMembers: boolean;

  timeline: Timeline;
  history: RoomHistory;

  /** The node's counts of unread messages and of the mentions among them, plus `counting.arrivals`. */
  unread: number;
  mentions: number;
  counting: Counting;
  reading: Reading;
  readMarker: ReadMarker;

  typing: TypingUser[];
  /**
   * When the web app last told the server that the user is typing, in milliseconds; 0 if the user is not typing. While
   * the user types, the web app repeats this notification every few seconds.
   */
  typingSentAt: number;
  draft: Draft;
  /**
   * When the user last typed in this tab, in milliseconds. For a short time afterwards, the web app ignores drafts from
   * other tabs, which would replace the typed text.
   */
  typedAt: number;
  /** The output of the last slash command, which the composer shows. */
  note: ComposerNote | null;
}

/** How much of a room the web app has loaded, and what it has yet to load. */
export interface RoomHistory {
  hasOlder: boolean;
  hasNewer: boolean;
  /**
   * Live events that the server pushed while a request for messages was pending. The web app applies them again after
   * the response, because the response may lack them.
   */
  deferred: DeferredChange[];
  /**
   * The timestamp of the room's newest message, even if that message is not loaded. The web app includes it in every
   * `send` request, so that the server gives the new message a later timestamp.
   */
  newestTs: number;
  /**
   * The version vector of the room's events that the web app has received: for each server log, the sequence number of
   * the last event. After a connection loss, the web app requests the events that follow.
   */
  since: Vector;
  /**
   * When to load the room's messages again, in milliseconds. The web app sets this time when its session has moved to
   * another chat node (server), because the new node may have stored different reactions.
   */
  refreshAt: number | null;
  /**
   * The number of requests for missed events since the web app reconnected, or null once it has caught up. Until it has
   * caught up, live events do not advance `since`, because earlier events may still be missing.
   */
  catchUpPages: number | null;
}

export interface ComposerNote {
  text: string;
  /** `warn` marks a problem, for example a command that has failed. */
  tone: "info" | "warn";
  /** Whether the room's next message ends the note. */
  endsWithMessage?: boolean;
  /** Whether the command stays in the composer, because it waits for the node. */
  keepsCommand?: boolean;
  /** The answers to the note's question. Each replaces the draft. */
  choices?: { label: string; draft: string }[];
}

/** A slash command that the user has submitted. */
export interface TypedCommand {
  /** The `draftKey` of its composer. */
  key: string;
  draft: Draft;
  hasFailed?: true;
}

export type DeferredChange =
  { type: "message"; message: Message } | { type: "change"; id: string; change: MessageChange };

/** A change to a message; missing fields stay as they are. */
export interface MessageChange {
  text?: string;
  edited?: number;
  deleted?: boolean;
  reactions?: Record<string, string[]>;
}

export function newRoom(name: string, draft = ""): Room {
  return {
    name,
    topic: "",
    retention: 0,
    formerName: null,
    joined: isDirect(name),
    asksMembership: false,
    people: [],
    threadId: null,
    threads: {
      summaries: {},
      roots: {},
      broadcasts: {},
      seen: {},
      known: new Set(),
      changed: [],
      awaited: 0,
    },
    pageEvents: [],
    pinChanges: 0,
    expiredBefore: 0,
    phase: "none",
    isCopy: false,
    isSubscribed: false,
    retryJoinAt: null,
    total: 0,
    users: Roster.of(),
    members: [],
    openMembers: null,
    lacksMembers: false,
    timeline: Timeline.of(),
    history: {
      hasOlder: false,
      hasNewer: false,
      deferred: [],
      newestTs: 0,
      since: {},
      refreshAt: null,
      catchUpPages: null,
    },
    unread: 0,
    mentions: 0,
    counting: newCounting(),
    reading: newReading(),
    readMarker: newReadMarker(),
    typing: [],
    typingSentAt: 0,
    draft: { text: draft, replyTo: null, editing: null, textBeforeEdit: "" },
    typedAt: 0,
    note: null,
  };
}

export function isDirect(room: string): boolean {
  return room.startsWith("@");
}

/** Returns whether a room is private, such as `&leads`: only its members can see it. */
export function isPrivate(room: string): boolean {
  return room.startsWith("&");
}

/** Returns whether a room is a conversation of three or more. For the node, that is a private room. */
export function isGroup(room: Room): boolean {
  return isPrivate(room.name) && room.people.length > 0;
}

export function isConversation(room: Room): boolean {
  return isDirect(room.name) || isGroup(room);
}

/** Returns the number of unread messages that notify the user. In a conversation, every message does. */
export function mentionCount(room: Room): number {
  return isConversation(room) ? room.unread : room.mentions;
}

/** Returns the text with which a draft is sent: its code blocks are closed, and each link to a file has a line at the end. */
export function wholeText({ text, links = [] }: Pick<Draft, "text" | "links">): string {
  return (links.length > 0 && text.trim() === "" ? links : [closeFences(text), ...links]).join("\n");
}

/** Returns the key under which the browser saves the draft of a room or a thread. */
export function draftKey({ name, threadId }: Room): string {
  return threadId === null ? name : `${name} ${threadId}`;
}

/** Returns the name of a room as people write it: `#ops`, `&leads` or `@bob`. */
export function signedName(room: string): string {
  return isPrivate(room) || isDirect(room) ? room : `#${room}`;
}

/**
 * Returns the room's name for display, without the `@` of direct conversations. Appends "(former)" if another user has
 * since taken the name of the conversation's partner.
 */
export function titleOf(room: Room): string {
  if (isGroup(room)) return room.people.map(({ name }) => name).join(", ");
  if (room.formerName !== null && room.name.startsWith("@=")) return `${room.formerName} (former)`;
  return isDirect(room.name) ? room.name.slice(1) : room.name;
}

/** The room in which users begin if they have not chosen another one. */
export const DEFAULT_ROOM = "lobby";
