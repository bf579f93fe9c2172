/** The user's actions for catching up: going to the next unread room, and marking messages as read or unread. */
import type { ClientFrame } from "../../protocol/frames";
import { clearCounts, sendReadMarker } from "../attention/unread";
import {
  ALL_ROOMS,
  currentRoom,
  findRoom,
  mentionCount,
  recount,
  unreadCount,
  type Room,
  type State,
} from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "../people/accountRequests";
import { sortedRooms } from "./rooms";
import { setHeld } from "../model/readState";

/** Returns the next room with something unread, in the order of the list. Rooms with mentions come first. */
export function nextUnreadRoom(
  state: State,
  isWanted: (room: Room) => boolean = () => true,
): Room | undefined {
  const listed = sortedRooms(state);
  const at = listed.findIndex((room) => room.name === state.current);
  const unread = [...listed.slice(at + 1), ...listed.slice(0, Math.max(0, at))].filter(
    (room) => unreadCount(state, room) > 0 && isWanted(room),
  );
  return unread.find((room) => mentionCount(room) > 0) ?? unread[0];
}

/** Marks a room as read, or all rooms. That also dismisses the mentions in rooms that the user is not in. */
export function markAsRead(context: UpdateContext, name?: string): void {
  const { state } = context;
  if (state.connection.phase !== "up")
    return context.showToast("There is no connection at the moment.", "warn");
  for (const room of state.rooms) {
    if (name !== undefined && room.name !== name) continue;
    clearCounts(room);
    room.reading.firstUnread = null;
    setHeld(room, false);
    room.readMarker.readBeforeRequest = state.nextRequestId;
  }
  sendMark(context, { type: "mark_read", ...(name === undefined ? {} : { room: name }) }, name);
}

/** Marks a message of the current room as unread, with all later ones. */
export function markAsUnread(context: UpdateContext, id: string): void {
  const room = currentRoom(context.state);
  if (!room) return;
  // A `read` after the mark would end it.
  sendReadMarker(context, room);
  room.readMarker.isPending = false;
  room.reading.readUpTo = null;
  setHeld(room, true);
  sendMark(context, { type: "mark_unread", room: room.name, id }, room.name);
}

function sendMark(context: UpdateContext, frame: ClientFrame, name = ALL_ROOMS): void {
  requestAnswer(context, frame, (answer, context) => {
    recount(context.state, name);
    if (answer.type !== "error") return;
    context.showToast(answer.message, "warn");
    const room = findRoom(context.state, name);
    if (room) setHeld(room, false);
  });
}

/**
 * Removes the "New" line when the user looks away from the tab and no message is unread. If messages arrive before the
 * user returns, the line appears again above the first of them.
 */
export function removeSeenLine({ state }: UpdateContext, name: string): void {
  const room = findRoom(state, name);
  if (room?.unread === 0) room.reading.firstUnread = null;
}
