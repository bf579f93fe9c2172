/** Leads to unread messages. Each "Next unread" shows something that is unread, until nothing is left. */

import { jumpInRoom } from "../messages/jumpInRoom";
import {
  closePanel,
  currentRoom,
  findRoom,
  hasNode,
  mentionCount,
  unreadCount,
  type Room,
  type State,
} from "../model/state";
import { type UpdateContext, inCurrentRoom } from "../model/updateContext";
import { nextUnreadRoom } from "../rooms/catchingUp";
import { openRoom } from "../rooms/rooms";
import { openThreadIn } from "./following";
import { isHeld, setJumped } from "../model/readState";
import { nextUnreadId } from "../attention/reading";
import { findMessage } from "../model/mergeMessages";

/** The rest of the open thread comes first, and then mentions, followed threads, and the other rooms. */
export function openNextUnread(context: UpdateContext): void {
  const { state } = context;
  // A thread that cannot be marked as read now would be opened again and again.
  const threads = state.attention.unreadThreads.all.filter(({ room: name, id, last }) => {
    const room = findRoom(state, name);
    return hasNode(state) && !isHeld(room) && (room?.threads.seen[id] ?? 0) < last;
  });
  if (threads.some(({ id }) => id === state.thread?.threadId)) return readOnInThread(context);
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

/** Returns to the unread messages of the open thread, or else to those of the current room, or to its "New" line. */
export function goToFirstUnread(context: UpdateContext): void {
  if (!jumpToUnreadReply(context.state)) inCurrentRoom(context, goToUnreadInRoom);
}

export function goToUnreadInRoom(context: UpdateContext, room: Room): void {
  const { state } = context;
  const id = (room.unread > 0 ? nextUnreadId(state, room) : null) ?? room.reading.firstUnread;
  if (id === null) return context.showToast("Nothing is unread here.");
  if (state.isRoomCovered) closePanel(state);
  jumpToUnread(context, room, id);
}

/** Returns false if no thread with a loaded unread reply is open. */
function jumpToUnreadReply({ thread, attention }: State): boolean {
  const id = attention.unreadThreads.byId(thread?.threadId ?? "")?.first_unread;
  if (!thread || id === undefined || !findMessage(thread, id)) return false;
  Object.assign(thread.reading, { mode: "reading", following: false, jumpTarget: id });
  return true;
}

function jumpToUnread(context: UpdateContext, room: Room, id: string): void {
  jumpInRoom(context, room, id, true);
  // The message may be longer than the screen, and would then not end the jump by being in view.
  if (room.reading.jumpTarget === id) setJumped(room, false);
}

function readOnInThread(context: UpdateContext): void {
  const { state } = context;
  if (state.thread?.reading.mode === "jumped" && jumpToUnreadReply(state)) return;
  context.addEffect({ type: "page_down", inThread: true });
}

function readOn(context: UpdateContext, room: Room): void {
  const { state } = context;
  if (state.isRoomCovered) closePanel(state);
  state.drawer = "none";
  const next = nextUnreadId(state, room);
  // A message can be longer than the screen.
  if (!next || (next === room.reading.lastNextUnread && room.reading.mode !== "jumped")) {
    context.addEffect({ type: "page_down", inThread: false });
    setJumped(room, false);
  } else {
    room.reading.lastNextUnread = next;
    jumpToUnread(context, room, next);
  }
}
