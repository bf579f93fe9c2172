/**
 * Jumps to a message of the current room. If the message is not loaded, the web app requests it together with the
 * messages before it. The response replaces the loaded messages.
 */
import { PAGE_MESSAGES } from "../../protocol/limits";
import { markRead } from "../attention/unread";
import { findMessage } from "../model/mergeMessages";
import type { Room } from "../model/state";
import { dropRequests, hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { endOpening, isOpening } from "../model/readState";

export function jumpInRoom(context: UpdateContext, room: Room, id: string, isQuiet = false): void {
  const { state } = context;
  const { name } = room;
  dropRequests(state, (request) => request.kind === "around" && request.room === name);
  if (findMessage(room, id)) {
    // Opening the room may have requested its newest messages. Drops that request, because the response would replace
    // the loaded messages, including the target of the jump.
    dropRequests(
      state,
      (request) =>
        request.kind === "history" && request.room === name && request.mode === "newest" && !room.isCopy,
    );
    return setJump(room, id, isQuiet);
  }
  if (state.connection.phase !== "up")
    return context.showToast("This message cannot be loaded without a connection.", "warn");
  context.request(
    { type: "history", room: name, id, limit: PAGE_MESSAGES },
    { kind: "around", room: name, id, isQuiet },
  );
}

export function setJump(room: Room, id: string, isQuiet: boolean): void {
  endOpening(room);
  room.reading.following = false;
  room.reading.jumpTarget = id;
  room.reading.isQuietJump = isQuiet;
  room.reading.jumpedTo = isQuiet ? null : id;
}

/**
 * Shows the first unread message of a room that the user has just opened, as soon as the web app has both the room and
 * its counts. Otherwise marks the room as read if its newest message is in view.
 */
export function showUnreadOrRead(context: UpdateContext, room: Room): void {
  const { current, counts, connection } = context.state;
  if (isOpening(room) && room.name === current) {
    if (room.phase !== "open" || !counts.hasAnswer || counts.awaitsFirst) return;
    const first = room.unread > 0 ? room.reading.firstUnread : null;
    const canFetch =
      connection.phase === "up" &&
      !hasPendingRequest(context.state, (request) => request.kind === "around" && request.room === room.name);
    // The mode `opening` keeps the room unread until its first unread message has arrived.
    if (first === null) endOpening(room);
    else if (canFetch || findMessage(room, first)) jumpInRoom(context, room, first, true);
  }
  markRead(context, room);
}
