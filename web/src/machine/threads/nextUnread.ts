/** "Next unread": each call shows something that is unread, until nothing is left. */

import { jumpInRoom } from "../messages/jumpInRoom";
import {
  closePanel,
  currentRoom,
  findRoom,
  hasNode,
  mentionCount,
  unreadCount,
  type Room,
} from "../model/state";
import { isSentMessage } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";
import { nextUnreadRoom } from "../rooms/catchingUp";
import { openRoom } from "../rooms/rooms";
import { isFolded } from "./folding";
import { openThreadIn } from "./following";
import { isHeld, setJumped } from "../model/readState";

/** The rest of the open thread comes first, and then mentions, followed threads, and the other rooms. */
export function openNextUnread(context: UpdateContext): void {
  const { state } = context;
  // A thread that cannot be marked as read now would be opened again and again.
  const threads = state.attention.unreadThreads.all.filter(({ room: name, id, last }) => {
    const room = findRoom(state, name);
    return hasNode(state) && !isHeld(room) && (room?.threads.seen[id] ?? 0) < last;
  });
  if (threads.some(({ id }) => id === state.thread?.threadId))
    return context.addEffect({ type: "page_down", inThread: true });
  const canBeShown = (room: Room) =>
    hasNode(state) || room.phase === "open" || state.offline.copy.rooms.has(room.name);
  const canBeRead = (room: Room) => !isHeld(room) && !room.isCopy && canBeShown(room);
  const rooms = [currentRoom(state), nextUnreadRoom(state, canBeRead)].filter(
    (room): room is Room => room !== undefined && unreadCount(state, room) > 0 && canBeRead(room),
  );
  const [thread] = threads;
  const room = rooms.find((one) => mentionCount(one) > 0) ?? (thread ? undefined : rooms[0]);
  if (room?.name === state.current) readOn(context, room);
  else if (room) openRoom(context, room.name);
  else if (thread) openThreadIn(context, thread.room, thread.id);
  else context.showToast(hasNode(state) ? "Nothing else is unread." : "The rest needs a connection.");
}

function readOn(context: UpdateContext, room: Room): void {
  const { state } = context;
  if (state.isRoomCovered) closePanel(state);
  state.drawer = "none";
  const { readUpTo } = room.reading;
  const oldest =
    room.counting.countedFromTs === null ? room.counting.arrivals[0]?.id : room.counting.oldestUnread;
  const next = readUpTo
    ? room.timeline.filter(isSentMessage).find((one) => one.ts > readUpTo.ts && !isFolded(state, room, one))
        ?.id
    : oldest;
  // A message can be longer than the screen.
  if (!next || (next === room.reading.lastNextUnread && room.reading.mode !== "jumped"))
    context.addEffect({ type: "page_down", inThread: false });
  else jumpInRoom(context, room, (room.reading.lastNextUnread = next), true);
  setJumped(room, false);
}
