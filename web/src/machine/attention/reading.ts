/**
 * Only what was on the screen is read, in rooms and in threads. Scrolling reads the messages that it shows. A move that
 * skips messages, such as sending, going to the end or flinging the scrollbar, is a jump: nothing more is read until the
 * first unread message is in view.
 */
import { findMessage } from "../model/mergeMessages";
import { isHeld, setJumped } from "../model/readState";
import { composerRoom, currentRoom, isWatched, type Room, type State, type Message } from "../model/state";
import { isSentMessage } from "../model/timeline";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { saveList } from "./mentions";
import { markRead, mayHaveUnread } from "./unread";
import { isFolded } from "./foldedReplies";

/** The first and the last message on the screen. */
export type Screen = [firstId: string, lastId: string];

/** Counts the messages of the current room as read up to the last one on the screen. */
export function onMessagesSeen(context: UpdateContext, ...screen: Screen): void {
  const { state } = context;
  const room = currentRoom(state);
  if (!room || state.isRoomCovered || awaitsNewest(state, room)) return;
  const { counting, reading } = room;
  if (reading.mode === "jumped" && room.unread === 0 && mayHaveUnread(state, room)) return;
  const oldestTs = counting.countedFromTs ?? counting.arrivals[0]?.ts ?? Infinity;
  const nextTs = findMessage(room, nextUnreadId(state, room) ?? "")?.ts ?? oldestTs;
  const last = lastReadOnScreen(state, room, screen, room.unread > 0 ? nextTs : null);
  if (!last) return;
  markRead(context, room);
  if (room.unread > 0 && last.ts >= oldestTs && last.ts > (reading.readUpTo?.ts ?? 0))
    reading.readUpTo = { id: last.id, ts: last.ts, isPending: true };
}

/** The view of the room or the thread has moved down past messages that it has not shown. */
export function onMessagesSkipped({ state }: UpdateContext, inThread: boolean): void {
  const place = composerRoom(state, inThread);
  if (place && (inThread || mayHaveUnread(state, place))) setJumped(place, true);
}

/**
 * Returns the message up to which a screen reads a room or a thread, if it reads anything. Ends a jump if the screen
 * reaches the first unread message, whose time is `unreadFromTs`.
 */
export function lastReadOnScreen(
  state: State,
  place: Room,
  screen: Screen,
  unreadFromTs: number | null,
): { id: string; ts: number } | undefined {
  const { reading } = place;
  const [first, last] = screen.map((id) => findMessage(place, id));
  if (!first || !last || !isWatched(state) || place.isCopy || reading.jumpTarget !== null) return undefined;
  // The first unread message may be a folded reply below the last row.
  const lastRow = place.timeline.findLast(
    (item): item is Message => isSentMessage(item) && !isFolded(state, place, item),
  );
  const reachesEnd = !place.history.hasNewer && last.ts >= (lastRow?.ts ?? 0);
  if (unreadFromTs === null || (first.ts <= unreadFromTs && (unreadFromTs <= last.ts || reachesEnd)))
    setJumped(place, false);
  return reading.mode === "reading" ? last : undefined;
}

/** Returns the message at which reading goes on in a room. The node's count may not know yet what was just read. */
export function nextUnreadId(state: State, room: Room): string | undefined {
  const { readUpTo } = room.reading;
  const { countedFromTs, arrivals, oldestUnread } = room.counting;
  const oldest = countedFromTs === null ? arrivals[0]?.id : (oldestUnread ?? undefined);
  if (!readUpTo) return oldest;
  if (!findMessage(room, readUpTo.id)) return (countedFromTs ?? 0) > readUpTo.ts ? oldest : readUpTo.id;
  return room.timeline
    .filter(isSentMessage)
    .find((message) => message.ts > readUpTo.ts && !isFolded(state, room, message))?.id;
}

/** Returns whether the newest messages are about to replace those on the screen. */
function awaitsNewest(state: State, room: Room): boolean {
  return hasPendingRequest(
    state,
    (request) => request.kind === "history" && request.room === room.name && request.mode === "newest",
  );
}

/** Reads the target of a jump alone. */
export function readJumpTarget(context: UpdateContext, room: Room, id: string): void {
  const { attention, connection } = context.state;
  const hasUnread =
    room.unread > 0 || attention.unreadThreads.all.some((thread) => thread.room === room.name);
  if (hasUnread && !isHeld(room) && connection.phase === "up")
    context.request({ type: "read_message", id }, { kind: "other" });
}

/** Saves that the current room is marked as unread, so that a reload does not read it. */
export function saveHeldRoom(context: UpdateContext): void {
  const room = currentRoom(context.state);
  const held = room && isHeld(room) ? [room.name] : [];
  if (held[0] !== context.state.lists.held[0]) saveList(context, "held", held);
}
