/** Jumps to the first unread message of a room, and removes the "New" line above this message. */
import { CATCH_UP_EVENTS } from "../../protocol/limits";
import { jumpToMessage } from "./jump";
import { firstSent } from "../model/mergeMessages";
import { findRoom, type Room } from "../model/state";
import { filterUnread } from "../attention/unread";
import type { UpdateContext } from "../model/updateContext";

/**
 * Jumps to the first unread message. If all loaded messages are unread, the first unread one may be older than any of
 * them. To find it, the page requests the messages after the user's read marker.
 */
export function jumpToFirstUnread(context: UpdateContext, name: string): void {
  const room = findRoom(context.state, name);
  const first = room?.firstUnread;
  if (!room || !first) return;
  if (context.state.connection.phase !== "up" || !mayBeginEarlier(room, first))
    return jumpToMessage(context, name, first);
  const since = { ...room.readMarkerAtLoad };
  context.request(
    { type: "history", room: name, since, limit: CATCH_UP_EVENTS },
    {
      kind: "callback",
      onAnswer: (answer, context) => {
        const messages = answer?.type === "history" ? answer.messages : [];
        const found = filterUnread(context, since, messages)[0]?.id ?? first;
        const room = findRoom(context.state, name);
        if (!room || context.state.current !== name) return;
        room.firstUnread = found;
        jumpToMessage(context, name, found);
      },
    },
  );
}

/**
 * Removes the "New" line when the user looks away from the page and no message is unread. If messages arrive before the
 * user returns, the line appears again above the first of them.
 */
export function removeSeenLine({ state }: UpdateContext, name: string): void {
  const room = findRoom(state, name);
  if (room?.unread === 0) room.firstUnread = null;
}

function mayBeginEarlier({ hasOlder, timeline }: Room, first: string): boolean {
  return hasOlder && firstSent(timeline)?.id === first;
}
