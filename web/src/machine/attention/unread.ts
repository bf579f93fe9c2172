/**
 * Adds live messages to the node's counts of unread messages, places the "New" line above the first one, and sends the
 * read marker, which tells the server what the user has read.
 */
import type { Frame, WireMessage, Vector } from "../../protocol/frames";
import type { RoomUnread } from "../../protocol/generated";
import { READ_MARKER_EVERY_MS, SLEEP_MS, UNREAD_MAX } from "../../protocol/limits";
import { TRANSIENT_ERRORS } from "../model/outboxEntry";
import { isIgnored } from "./ignoring";
import { isLeftToThread, isMention } from "./mentions";
import { findMessage } from "../model/mergeMessages";
import {
  currentRoom,
  findRoom,
  foldsRepliesIn,
  isDirect,
  isWatched,
  type Message,
  recount,
  type Room,
  type State,
} from "../model/state";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { coversAll, coversMessage, merge } from "../model/versionVector";
import { recountThreads } from "../model/attention";
import { isSentMessage } from "../model/timeline";
import { isHeld, setJumped } from "../model/readState";

/** So many of the newest messages are on nearly every screen. */
export const ALWAYS_IN_VIEW = 3;

/** Returns whether the reader sees the room's newest message, and is not on the way to another one. */
export function isReadingNewest({ state }: Pick<UpdateContext, "state">, room: Room): boolean {
  const { mode, following } = room.reading;
  return (
    isWatched(state) &&
    !state.isRoomCovered &&
    state.current === room.name &&
    following &&
    !room.history.hasNewer &&
    room.phase === "open" &&
    (mode === "reading" || (mode === "jumped" && !mayHaveUnread(state, room))) &&
    !hasPendingRequest(state, (request) => request.kind === "around" && request.room === room.name)
  );
}

/** Returns whether a room has unread messages, or the web app has yet to learn that on a new connection. */
export function mayHaveUnread(state: State, room: Room): boolean {
  return room.unread > 0 || state.counts.awaitsFirst || room.history.catchUpPages !== null;
}

/** Returns whether the message timestamp `ts`, in microseconds, falls within the user's last absence. */
function wasMissed({ absence, connection }: State, ts: number): boolean {
  const ms = ts / 1000 + connection.clockAhead;
  return ms >= absence.from && ms < absence.until;
}

/**
 * Counts a new message as unread, unless the user sees it, wrote it or ignores its author. A message that was written
 * during the user's absence gets the "New" line even if the user sees it arrive. Such a message arrives late when the
 * web app reconnects only after the user's return.
 */
export function countUnread(context: UpdateContext, room: Room, message: WireMessage): void {
  const { id, ts, origin, seq } = message;
  if (!canBeUnread(context.state, message)) return;
  if (isReadingNewest(context, room)) {
    if (message.reply_to) room.reading.liveRepliesFrom ??= ts;
    recordSeen(context, room);
    if (context.state.panel === "mentions" && isMention(context.state, room, message))
      context.state.notificationCount++;
    if (wasMissed(context.state, ts)) {
      const line = findMessage(room, room.reading.firstUnread ?? "");
      if (!line || !wasMissed(context.state, line.ts)) room.reading.firstUnread = id;
    }
    return;
  }
  if (isLeftToThread(context.state, room, message)) {
    room.readMarker.hasUnseenReplies = room.readMarker.mayHaveUnreadReplies = true;
    return;
  }
  if (ts >= room.history.newestTs && room.name === context.state.current) room.reading.newMessagesBelow++;
  if (
    coversMessage(room.counting.counted, message) ||
    room.counting.arrivals.some((arrival) => arrival.id === id)
  )
    return;
  const arrival = { id, origin, seq, ts, isMention: isMention(context.state, room, message) };
  if (room.unread === 0 || room.reading.firstUnread === null) room.reading.firstUnread = id;
  if (room.counting.arrivals.length < UNREAD_MAX) room.counting.arrivals.push(arrival);
  room.unread = Math.min(UNREAD_MAX, room.unread + 1);
  if (arrival.isMention) room.mentions = Math.min(UNREAD_MAX, room.mentions + 1);
  if (context.state.attention.replies.includes(id)) countFollowedReply(context.state, room, id);
}

/** Corrects the counts, if the web app has added a message to them before it knew that the user follows its thread. */
export function countFollowedReply(state: State, room: Room, id: string): void {
  const arrival = room.counting.arrivals.find((one) => one.id === id);
  if (!arrival || arrival.isInThread || (!arrival.isMention && foldsRepliesIn(state, room))) return;
  if (!arrival.isMention) room.mentions = Math.min(UNREAD_MAX, room.mentions + 1);
  arrival.isMention = arrival.isInThread = true;
  room.counting.mentionsInThreads++;
}

export function canBeUnread(
  state: State,
  { uid, from, deleted }: Pick<WireMessage, "uid" | "from" | "deleted">,
): boolean {
  return uid !== state.me?.uid && !deleted && !isIgnored(state, from, uid);
}

/** Shows the node's counts, plus the messages that have arrived since. `since` covers what the node has counted. */
export function setCounts(state: State, room: Room, entry: RoomUnread, since: Vector): void {
  const arrivals = room.counting.arrivals.filter((one) => !coversMessage(since, one));
  room.counting.counted = since;
  room.readMarker.mayHaveUnreadReplies ||= entry.mentions > 0 || entry.has_folded === true;
  room.counting.countedFromTs = entry.first?.ts ?? null;
  room.counting.arrivals = arrivals;
  room.unread = Math.min(UNREAD_MAX, entry.count + arrivals.length);
  room.mentions = Math.min(UNREAD_MAX, entry.mentions + arrivals.filter((one) => one.isMention).length);
  room.counting.mentionsInThreads = (entry.in_threads ?? 0) + arrivals.filter((one) => one.isInThread).length;
  const first = entry.first?.id ?? arrivals[0]?.id ?? null;
  room.counting.oldestUnread = first;
  // The "New" line of the current room stays while the user reads on, and after they have read the room.
  if ((first !== null && room.reading.readUpTo === null) || room.name !== state.current)
    room.reading.firstUnread = first;
}

/** Marks the room as read if its newest message is in view. */
export function markRead(context: UpdateContext, room: Room): void {
  if (!isReadingNewest(context, room)) return;
  // A room that was marked as unread needs a `read` even if the marker does not move.
  if (room.unread > 0) room.readMarker.covered = {};
  clearCounts(room);
  recordSeen(context, room);
}

export function clearCounts(room: Room): void {
  room.unread = 0;
  room.mentions = 0;
  room.counting.mentionsInThreads = 0;
  room.counting.countedFromTs = null;
  room.reading.readUpTo = null;
  room.reading.newMessagesBelow = 0;
  if (room.counting.arrivals.length > 0) room.counting.arrivals = [];
}

/** Records that the user has seen all received events of the room. The read marker is sent later. */
function recordSeen({ state }: UpdateContext, room: Room): void {
  room.readMarker.seenEvents = { ...room.history.since };
  room.readMarker.hasUnseenReplies = false;
  room.readMarker.seenId =
    room.timeline.findLast((item): item is Message => isSentMessage(item) && !item.deleted)?.id ?? null;
  // The `since` of a direct conversation covers only the logs of its loaded messages.
  if (isDirect(room.name) && room.history.catchUpPages === null)
    merge(room.readMarker.seenEvents, room.counting.counted);
  room.readMarker.readBeforeRequest = state.nextRequestId;
  room.readMarker.isPending = true;
}

export function onScrolled(context: UpdateContext, name: string, following: boolean): void {
  const room = findRoom(context.state, name);
  if (!room || (room.phase !== "open" && !room.isCopy)) return;
  room.reading.following = following && !room.history.hasNewer;
  markRead(context, room);
}

export function onRoomCovered(context: UpdateContext, isCovered: boolean): void {
  context.state.isRoomCovered = isCovered;
  const room = currentRoom(context.state);
  if (room) markRead(context, room);
}

export function onWatchedChanged(
  context: UpdateContext,
  key: "visible" | "focused" | "attended",
  on: boolean,
): void {
  const { state, now } = context;
  const wasWatched = isWatched(state);
  state[key] = on;
  if (wasWatched && !isWatched(state)) state.absence.from = now;
  if (!wasWatched && isWatched(state)) state.absence.until = now;
  // An open thread follows its replies out of view during an absence.
  if (!wasWatched && state.thread) setJumped(state.thread, true);
  const room = currentRoom(state);
  if (!room) return;
  // Messages that came during the absence count until the user has scrolled past them.
  const hasMissed =
    !wasWatched && room.unread > ALWAYS_IN_VIEW && findMessage(room, room.reading.firstUnread ?? "");
  if (hasMissed && isReadingNewest(context, room))
    Object.assign(room.reading, {
      following: false,
      jumpTarget: room.reading.firstUnread,
      isQuietJump: true,
    });
  markRead(context, room);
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
    if (context.now - room.readMarker.sentAt >= READ_MARKER_EVERY_MS) sendReadMarker(context, room);
}

export function sendReadMarker(context: UpdateContext, room: Room): void {
  if (room.history.catchUpPages !== null || room.retryJoinAt !== null) return;
  if (room.readMarker.isPending) sendSeenEvents(context, room);
  if (!room.reading.readUpTo?.isPending) return;
  room.reading.readUpTo.isPending = false;
  sendReadUpTo(context, room, room.reading.readUpTo.id);
}

function sendSeenEvents(context: UpdateContext, room: Room): void {
  const { attention } = context.state;
  room.readMarker.isPending = false;
  // Messages that arrived after the user looked away must stay unread. If nothing is unread, the marker also covers
  // later edits and reactions, because other clients count a room as read only if the marker covers everything.
  const read = { ...room.readMarker.seenEvents };
  const hasSeenAll = room.unread === 0 && !room.readMarker.hasUnseenReplies;
  if (hasSeenAll) merge(read, room.history.since);
  if (coversAll(room.readMarker.covered, read)) return;
  room.readMarker.sentAt = context.now;
  merge(room.readMarker.covered, read);
  // `read` would also cover the replies that the room hides.
  const passesReplies = room.readMarker.mayHaveUnreadReplies && foldsRepliesIn(context.state, room);
  if (hasSeenAll) room.readMarker.mayHaveUnreadReplies = false;
  if (passesReplies && room.readMarker.seenId !== null)
    return sendReadUpTo(context, room, room.readMarker.seenId);
  context.request({ type: "read", room: room.name, since: read }, { kind: "other" });
  recountThreads(attention, room.name);
}

function sendReadUpTo(context: UpdateContext, room: Room, id: string): void {
  const { name } = room;
  room.readMarker.sentAt = context.now;
  const folded = foldsRepliesIn(context.state, room) ? { folded: true } : {};
  context.ask({ type: "read_up_to", room: name, id, ...folded }, (answer, { state }) => {
    const room = findRoom(state, name);
    if (!room || answer?.type === "done") return;
    room.readMarker.mayHaveUnreadReplies = true;
    if (answer && !TRANSIENT_ERRORS.has(answer.code)) return;
    room.readMarker.covered = {};
    if (room.reading.readUpTo?.id === id) room.reading.readUpTo.isPending = true;
    else room.readMarker.isPending ||= room.unread === 0 || (room.readMarker.seenId === id && !isHeld(room));
  });
}

/** Applies a read marker from the server: the user has read messages in another client. */
export function onRead(context: UpdateContext, frame: Frame<"read">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  recountThreads(context.state.attention, room.name);
  if (!coversAll(room.readMarker.covered, frame.since)) context.state.alerts.usedElsewhereAt = context.now;
  merge(room.readMarker.covered, frame.since);
  if (room.unread > 0 || context.state.counts.isAsking) recount(context.state, room.name);
}
