/** Where the user is in a room, what is unread there, and what the node has been told about it. */
import type { Vector } from "../../protocol/frames";

/** The user's visit of a room. */
export interface Reading {
  mode: ReadingMode;
  /** Whether the view is at the newest message and scrolls along with new ones. */
  following: boolean;
  /** The id of the first unread message. The view shows a "New" line above it. */
  firstUnread: string | null;
  /** The last message that was on the screen in this visit of the room, and whether the node has yet to hear of it. */
  readUpTo: { id: string; ts: number; isPending: boolean } | null;
  /** The number of messages that have arrived since the reader scrolled up. */
  newMessagesBelow: number;
  /** The id of the message to which the user jumps; null after the view has scrolled to it. */
  jumpTarget: string | null;
  /** Whether that jump only opens the room at its "New" line, and so neither highlights nor focuses the message. */
  isQuietJump: boolean;
  /** For a return to an earlier place: the pixels between the top of the view and the jump's target. */
  jumpOffset: number | null;
  /** For a thread to which Back has returned: where the user had left it. */
  returnsTo: TopMessage | null;
  /** The message that "Next unread" has last shown. */
  lastNextUnread: string | null;
  /** The time of the first reply that has arrived while the user was looking at the room. */
  liveRepliesFrom: number | null;
  /** The highlighted target of the user's last jump. Commands such as `/reply` act on it. */
  jumpedTo: string | null;
}

/**
 * Only in the mode `reading` do the messages on the screen count as read.
 *
 * - `opening`: the user has just opened the room, and the web app has yet to show its first unread message.
 * - `jumped`: the user has jumped to a message or to the end, and has not seen the first unread one since.
 * - `held`: the user has marked the room as unread.
 * - `opening_held`: such a room opens again, after a reload or on a new connection.
 */
export type ReadingMode = "reading" | "opening" | "jumped" | "held" | "opening_held";

/** The first message in view, with its distance from the top in pixels. */
export interface TopMessage {
  id: string;
  offset: number;
}

/** What lies behind a room's counts of unread messages. */
export interface Counting {
  /** Those of the mentions that followed threads count too. */
  mentionsInThreads: number;
  /** The events that the node's counts include. */
  counted: Vector;
  arrivals: Arrival[];
  /** The time of the oldest unread message in the node's count; null if that has none. */
  countedFromTs: number | null;
  /** The id of the oldest message in the node's count. The "New" line stays above it while the user reads on. */
  oldestUnread: string | null;
}

/** An unread message that the web app has counted itself, because it arrived after the node's count. */
export interface Arrival {
  id: string;
  origin: string;
  seq: number;
  ts: number;
  isMention: boolean;
  /** Whether it is a mention that a followed thread counts too. */
  isInThread?: boolean;
}

/** The read marker tells the node which messages the user has read. */
export interface ReadMarker {
  /** The events that the node knows to be read. */
  covered: Vector;
  /** When the web app last sent the marker, in milliseconds. */
  sentAt: number;
  /** Whether the web app must send it again. */
  isPending: boolean;
  /** The events that the web app had received when the user last saw the room's newest message. */
  seenEvents: Vector;
  /** The newest message when `seenEvents` was recorded. */
  seenId: string | null;
  /** The id of the first request after the user last read the room. Counts of earlier requests are out of date. */
  readBeforeRequest: number;
  /** Whether the next read marker may pass replies, which have to stay unread in their threads. */
  mayHaveUnreadReplies: boolean;
  /** Whether replies that `unread` leaves out have arrived after `seenEvents`. */
  hasUnseenReplies: boolean;
}

export function newReading(): Reading {
  return {
    mode: "reading",
    following: true,
    firstUnread: null,
    readUpTo: null,
    newMessagesBelow: 0,
    jumpTarget: null,
    isQuietJump: false,
    jumpOffset: null,
    returnsTo: null,
    lastNextUnread: null,
    liveRepliesFrom: null,
    jumpedTo: null,
  };
}

export function newCounting(): Counting {
  return { mentionsInThreads: 0, counted: {}, arrivals: [], countedFromTs: null, oldestUnread: null };
}

export function newReadMarker(): ReadMarker {
  return {
    covered: {},
    sentAt: 0,
    isPending: false,
    seenEvents: {},
    seenId: null,
    readBeforeRequest: 0,
    mayHaveUnreadReplies: false,
    hasUnseenReplies: false,
  };
}

interface Visited {
  reading: Reading;
}

export function isOpening({ reading }: Visited): boolean {
  return reading.mode === "opening" || reading.mode === "opening_held";
}

export function isHeld(room: Visited | undefined): boolean {
  return room?.reading.mode === "held" || room?.reading.mode === "opening_held";
}

export function beginOpening(room: Visited): void {
  room.reading.mode = isHeld(room) ? "opening_held" : "opening";
}

export function endOpening(room: Visited): void {
  if (isOpening(room)) room.reading.mode = isHeld(room) ? "held" : "reading";
}

export function setHeld(room: Visited, on: boolean): void {
  if (on) room.reading.mode = isOpening(room) ? "opening_held" : "held";
  else if (isHeld(room)) room.reading.mode = isOpening(room) ? "opening" : "reading";
}

/** A room that is opening, or marked as unread, stays so. */
export function setJumped({ reading }: Visited, on: boolean): void {
  if (reading.mode === "reading" || reading.mode === "jumped") reading.mode = on ? "jumped" : "reading";
}
