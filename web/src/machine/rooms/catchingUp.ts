/** The user's actions for catching up: going to the next unread room, and marking messages as read or unread. */
import type { ClientFrame } from "../../protocol/frames";
import { clearCounts, sendReadMarker } from "../attention/unread";
import {
  ALL_ROOMS,
  findRoom,
  mentionCount,
  recount,
  unreadCount,
  type Room,
  type State,
} from "../model/state";
import type { Handler } from "../model/actionTypes";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "../people/accountRequests";
import { sortedRooms } from "./rooms";
import { setHeld } from "../model/readState";
import { nextUnreadId } from "../attention/reading";
import { showFailure } from "../model/failures";
import { NO_CONNECTION } from "../model/noAnswer";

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
  if (state.connection.phase !== "up") return showFailure(context, NO_CONNECTION);
  const report = name === undefined ? reportOfAllRead(state) : undefined;
  for (const room of state.rooms) {
    if (name !== undefined && room.name !== name) continue;
    clearCounts(room);
    room.reading.firstUnread = null;
    setHeld(room, false);
    room.readMarker.readBeforeRequest = state.nextRequestId;
  }
  sendMark(context, { type: "mark_read", ...(name === undefined ? {} : { room: name }) }, name, report);
}

/** Returns the handler that tells the user what was unread until now, and offers to mark it as unread again. */
function reportOfAllRead(state: State): Handler<[]> {
  const rooms = state.rooms.filter(({ unread }) => unread > 0);
  const threads = state.attention.unreadThreads.all.length;
  const places = [counted(rooms.length, "room"), counted(threads, "thread")].filter((text) => text !== "");
  const marks = rooms.flatMap((room) => {
    const id = room.joined ? nextUnreadId(state, room) : undefined;
    return id === undefined ? [] : [{ name: room.name, id }];
  });
  // The node cannot make a thread unread again, nor a mention in a room that the user is not in.
  const isComplete = threads === 0 && marks.length === rooms.length;
  const undo = (context: UpdateContext) => {
    for (const { name, id } of marks) markAsUnread(context, id, name);
    if (!isComplete) context.showToast("Your rooms are unread again. Threads and other rooms may stay read.");
  };
  const text = places.length === 0 ? "Nothing was unread." : `Marked ${places.join(" and ")} as read.`;
  return (context) => context.showToast(text, "info", marks.length > 0 ? undo : undefined);
}

function counted(count: number, noun: string): string {
  return count === 0 ? "" : `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Marks a message as unread, with all later ones. */
export function markAsUnread(context: UpdateContext, id: string, name = context.state.current): void {
  const room = findRoom(context.state, name);
  if (!room) return;
  // A `read` after the mark would end it.
  sendReadMarker(context, room);
  room.readMarker.isPending = false;
  room.reading.readUpTo = null;
  setHeld(room, name === context.state.current);
  sendMark(context, { type: "mark_unread", room: room.name, id }, room.name);
}

function sendMark(context: UpdateContext, frame: ClientFrame, name = ALL_ROOMS, onDone?: Handler<[]>): void {
  requestAnswer(context, frame, (answer, context) => {
    recount(context.state, name);
    if (answer.type !== "error") return onDone?.(context);
    showFailure(context, answer.message);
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
