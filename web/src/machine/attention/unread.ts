/**
 * Counts unread messages, places the "New" line above the first one, and sends the read marker, which tells the server
 * what the user has read.
 */
import type { Frame, WireMessage, Vector } from "../../protocol/frames";
import { READ_MARKER_EVERY_MS, SLEEP_MS } from "../../protocol/limits";
import { isIgnored, clearMentions, addMention } from "./mentions";
import { findMessage } from "../model/mergeMessages";
import { currentRoom, findRoom, isWatched, isActiveTab, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { covers, coversAll, isEmpty, merge } from "../model/versionVector";

/** Returns whether the reader sees the room's newest message. */
export function isReadingNewest(context: UpdateContext, room: Room): boolean {
  const { state } = context;
  return (
    isWatched(state) &&
    state.current === room.name &&
    room.following &&
    !room.hasNewer &&
    room.phase === "open"
  );
}

/** Returns whether the message timestamp `ts`, in microseconds, falls within the user's last absence. */
function wasMissed({ absence, connection }: State, ts: number): boolean {
  const ms = ts / 1000 + connection.clockAhead;
  return ms >= absence.from && ms < absence.until;
}

/**
 * Counts a new message as unread, unless the user sees it, wrote it or ignores its author. A message that was written
 * during the user's absence gets the "New" line even if the user sees it arrive. Such a message arrives late when the
 * page reconnects only after the user's return.
 */
export function countUnread(context: UpdateContext, room: Room, message: WireMessage): void {
  const { uid, id, ts, from } = message;
  if (uid === context.state.me?.uid || isIgnored(context.state, from)) return;
  if (isReadingNewest(context, room)) {
    recordSeen(room);
    if (wasMissed(context.state, ts)) {
      addMention(context, room, message);
      const line = findMessage(room, room.firstUnread ?? "");
      if (!line || !wasMissed(context.state, line.ts)) room.firstUnread = id;
    }
    return;
  }
  addMention(context, room, message);
  if (ts >= room.newestTs && room.name === context.state.current) room.newMessagesBelow++;
  if (room.unread === 0 || room.firstUnread === null) room.firstUnread = id;
  room.unread++;
}

/** Returns the messages that `readMarker` does not cover, except the user's own and those of ignored people. */
export function filterUnread(
  context: UpdateContext,
  readMarker: Vector,
  messages: WireMessage[],
): WireMessage[] {
  const ownUid = context.state.me?.uid;
  return messages.filter(
    ({ uid, from, origin, seq }) =>
      uid !== ownUid && !covers(readMarker, origin, seq) && !isIgnored(context.state, from),
  );
}

/**
 * Moves the "New" line up if some of the newly loaded `older` messages are unread. That is possible only if the line is
 * directly above `first`, the id of the oldest message that was already loaded.
 */
export function moveFirstUnread(
  context: UpdateContext,
  room: Room,
  first: string,
  older: WireMessage[],
): void {
  if (room.firstUnread !== first || isEmpty(room.readMarkerAtLoad)) return;
  room.firstUnread = filterUnread(context, room.readMarkerAtLoad, older)[0]?.id ?? first;
}

/** Marks the room as read if its newest message is in view. */
export function markRead(context: UpdateContext, room: Room): void {
  if (!isReadingNewest(context, room)) return;
  room.unread = 0;
  room.newMessagesBelow = 0;
  recordSeen(room);
}

/** Records that the user has seen all received events of the room. The read marker is sent later. */
function recordSeen(room: Room): void {
  room.seenEvents = { ...room.since };
  room.isReadPending = true;
}

export function onScrolled(context: UpdateContext, name: string, following: boolean): void {
  const room = findRoom(context.state, name);
  if (!room || room.phase !== "open") return;
  room.following = following && !room.hasNewer;
  markRead(context, room);
}

export function onWatchedChanged(context: UpdateContext, key: "visible" | "focused", on: boolean): void {
  const { state, now } = context;
  const wasWatched = isWatched(state);
  state[key] = on;
  if (wasWatched && !isWatched(state)) state.absence.from = now;
  if (!wasWatched && isWatched(state)) state.absence.until = now;
  const room = currentRoom(state);
  if (room) markRead(context, room);
}

/** Detects that the computer has been asleep, and records that period as an absence of the user. */
export function noticeSleep({ state, now }: UpdateContext): void {
  if (isWatched(state) && now - state.updatedAt > SLEEP_MS)
    state.absence = { from: state.updatedAt, until: now };
  state.updatedAt = now;
}

/** Sends the read markers that have changed, at most once per second for each room. */
export function tickReadMarkers(context: UpdateContext): void {
  if (context.state.connection.phase !== "up") return;
  for (const room of context.state.rooms)
    if (context.now - room.readSentAt >= READ_MARKER_EVERY_MS) sendReadMarker(context, room);
}

export function sendReadMarker(context: UpdateContext, room: Room): void {
  if (!room.isReadPending || room.catchUpPages !== null) return;
  room.isReadPending = false;
  // Messages that arrived after the user looked away must stay unread. If nothing is unread, the marker also covers
  // later edits and reactions, because other clients count a room as read only if the marker covers everything.
  const read = room.unread === 0 ? room.since : room.seenEvents;
  if (coversAll(room.readMarker, read)) return;
  room.readSentAt = context.now;
  merge(room.readMarker, read);
  context.request({ type: "read", room: room.name, since: { ...read } }, { kind: "other" });
}

/** Applies a read marker from the server: the user has read messages in another client. */
export function onRead(context: UpdateContext, frame: Frame<"read">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  merge(room.readMarker, frame.since);
  if (!coversAll(room.readMarker, room.since)) return;
  room.unread = 0;
  // All tabs of this browser share the list of unseen mentions, so only the last used tab changes it.
  if (isActiveTab(context.state)) clearMentions(context, room.name);
  if (room.name !== context.state.current) room.firstUnread = null;
}
