/**
 * Merges messages into a room's timeline, which is sorted by time and has no duplicates.
 *
 * The same message can arrive several times: as a live event, in a history response, and in the acknowledgement to its
 * sender. If two server nodes have stored the message, it can arrive with two different timestamps. `mergeMessage`
 * handles all these cases, in any order.
 */
import type { MessageChange, TimelineItem, Message, Room } from "./state";
import { comparePositions, isUnsent, isSentMessage, type Timeline } from "./timeline";

export function findMessage(room: Room, id: string): Message | undefined {
  const item = room.timeline.byId(id);
  return item?.kind === "message" ? item : undefined;
}

/** Inserts a new item. Its time determines the position. */
export function insert(room: Room, item: TimelineItem): void {
  room.timeline = room.timeline.inserted([item]);
}

export function remove(room: Room, item: TimelineItem): void {
  const index = room.timeline.indexOf(item.id);
  if (index >= 0) room.timeline = room.timeline.removed(index, 1);
}

export function replace(room: Room, item: TimelineItem, replacement: TimelineItem): void {
  room.timeline = room.timeline.replaced(item, replacement);
}

/** Returns whether the timestamp `ts` falls within the window, the part of the room's history that is loaded. */
export function isInWindow(room: Room, ts: number): boolean {
  if (room.history.hasOlder) {
    const first = firstSent(room.timeline);
    if (!first || ts < first.ts) return false;
  }
  if (room.history.hasNewer) {
    const last = lastSent(room.timeline);
    if (!last || ts > last.ts) return false;
  }
  return true;
}

export type MergeResult = "new" | "known" | "moved" | "outside";

/**
 * Merges a message that the server has stored. `isComplete` is true if `message` includes all its edits and reactions,
 * as in a history response. It is false for a live event, because the web app may already have later edits and
 * reactions.
 */
export function mergeMessage(room: Room, message: Message, isComplete: boolean): MergeResult {
  if (message.ts > room.history.newestTs) room.history.newestTs = message.ts;
  const known = findKnown(room.timeline, message);
  if (known) return mergeKnown(room, known, message, isComplete);
  if (!isInWindow(room, message.ts)) return "outside";
  insert(room, message);
  return "new";
}

/**
 * Merges the messages of a response. Most are new to the web app, so the new ones are inserted in one batch, for speed.
 */
export function mergeMessages(room: Room, messages: Message[]): void {
  const newMessages = new Map<string, Message>();
  for (const message of messages) {
    if (findKnown(room.timeline, message) || !isInWindow(room, message.ts)) mergeMessage(room, message, true);
    else newMessages.set(message.id, message);
  }
  if (newMessages.size === 0) return;
  const sorted = [...newMessages.values()].sort(comparePositions);
  room.timeline = room.timeline.inserted(sorted);
  room.history.newestTs = Math.max(room.history.newestTs, sorted[sorted.length - 1]?.ts ?? 0);
}

/**
 * Finds the timeline's copy of a message by id. An unsent copy does not have the server's id yet, so it is matched by
 * author and nonce.
 */
export function findKnown(timeline: Timeline, message: Message): Message | undefined {
  const item = timeline.byId(message.id);
  if (item?.kind === "message") return item;
  return message.nonce === "" ? undefined : timeline.findUnsent(message.uid, message.nonce);
}

/**
 * Merges `message` into `known`, the timeline's copy of the same message. If two server nodes have stored the message
 * with different times, the earlier time wins.
 */
function mergeKnown(room: Room, known: Message, message: Message, isComplete: boolean): MergeResult {
  const confirmed = known.status !== "sent";
  const isMoved = confirmed || comparePositions(message, known) < 0;
  const updated = applyChange(known, {
    ...(message.edited !== null ? { text: message.text, edited: message.edited } : {}),
    ...(message.deleted ? { deleted: true } : {}),
    ...(isComplete || Object.keys(message.reactions).length > 0 ? { reactions: message.reactions } : {}),
  });
  if (message.late) updated.late = true;
  if (!isMoved) {
    replace(room, known, updated);
    return "known";
  }
  remove(room, known);
  Object.assign(updated, { id: message.id, ts: message.ts, origin: message.origin, seq: message.seq });
  updated.status = "sent";
  updated.problem = null;
  if (confirmed && message.text !== "" && updated.edited === null && !updated.deleted)
    updated.text = message.text;
  if (!isInWindow(room, updated.ts)) return "outside";
  insert(room, updated);
  return confirmed ? "known" : "moved";
}

export function applyUpdate(room: Room, id: string, change: MessageChange): void {
  const message = findMessage(room, id);
  if (message) replace(room, message, applyChange(message, change));
}

/** Returns the message with the change applied. Deletion is final; of two edits the later one wins. */
export function applyChange(message: Message, change: MessageChange): Message {
  const updated = { ...message };
  if (change.deleted) {
    updated.deleted = true;
    updated.text = "";
    updated.reactions = {};
  }
  if (updated.deleted) return updated;
  if (change.text !== undefined && change.edited !== undefined && change.edited >= (updated.edited ?? 0)) {
    updated.text = change.text;
    updated.edited = change.edited;
  }
  if (change.reactions) updated.reactions = change.reactions;
  return updated;
}

export function firstSent(timeline: Timeline): Message | undefined {
  return timeline.find(isSentMessage);
}

export function lastSent(timeline: Timeline): Message | undefined {
  return timeline.findLast(isSentMessage);
}

/**
 * Drops the oldest items until `keepCount` are left, but never cuts between messages that have the same `ts`. The web
 * app could not reload such a message, because it requests only messages strictly older than the first loaded one.
 */
export function trimOldest(room: Room, keepCount: number): void {
  const timeline = room.timeline;
  let cut = timeline.length - keepCount;
  if (cut <= 0) return;
  while (cut > 0 && timeline.at(cut - 1)?.ts === timeline.at(cut)?.ts) cut--;
  const last = lastSent(timeline);
  if (cut === 0 || !last || timeline.indexOf(last.id) < cut) return;
  room.timeline = timeline.removed(0, cut);
  room.history.hasOlder = true;
}

/** Drops the newest items until `keepCount` are left. Unsent messages stay. */
export function trimNewest(room: Room, keepCount: number): void {
  const timeline = room.timeline;
  let cut = Math.min(keepCount, timeline.length);
  while (cut > 0 && cut < timeline.length && timeline.at(cut - 1)?.ts === timeline.at(cut)?.ts) cut++;
  let end = timeline.length;
  while (end > cut && isUnsent(timeline.at(end - 1) as TimelineItem)) end--;
  const first = firstSent(timeline);
  if (end <= cut || !first || timeline.indexOf(first.id) >= cut) return;
  room.timeline = timeline.removed(cut, end - cut);
  room.history.hasNewer = true;
}

/**
 * Returns a key for the item's row in the view. A message's id changes when the server stores the message, but its key
 * stays the same, so the view does not recreate the row.
 */
export function keyOf(item: TimelineItem): string {
  return item.kind === "message" && item.nonce !== "" ? `${item.uid} ${item.nonce}` : item.id;
}
