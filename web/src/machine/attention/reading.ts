/** Remembers how far the user has read a room whose end they have not reached, and that a room is marked as unread. */
import { findMessage } from "../model/mergeMessages";
import { currentRoom, isWatched, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { saveList } from "./mentions";
import { markRead } from "./unread";
import { isHeld, isOpening, setJumped } from "../model/readState";

/** Counts the messages of the current room as read up to `lastId`. `firstId` and `lastId` are on the screen. */
export function onMessagesSeen(context: UpdateContext, firstId: string, lastId: string): void {
  const { state } = context;
  const room = currentRoom(state);
  const [first, last] = room ? [findMessage(room, firstId), findMessage(room, lastId)] : [];
  if (!room || !first || !last || !isWatched(state) || state.isRoomCovered) return;
  if (room.isCopy || isHeld(room) || isOpening(room) || room.reading.jumpTarget !== null) return;
  const oldestTs = room.counting.countedFromTs ?? room.counting.arrivals[0]?.ts ?? Infinity;
  if (room.unread === 0 || (first.ts <= oldestTs && oldestTs <= last.ts)) setJumped(room, false);
  if (room.reading.mode === "jumped") return;
  markRead(context, room);
  if (room.unread > 0 && last.ts >= oldestTs && last.ts > (room.reading.readUpTo?.ts ?? 0))
    room.reading.readUpTo = { id: last.id, ts: last.ts, isPending: true };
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
