/**
 * Refreshes the loaded messages after the session has moved to another chat node.
 *
 * The web app shows the reactions and edits that the old node had stored. The new node may have more or fewer of them,
 * and a request for missed events does not reveal the difference. A refresh changes neither the unread counts nor the
 * scroll position.
 */
import type { Frame } from "../../protocol/frames";
import { REFRESH_WITHIN_MS, WINDOW_ITEMS_MAX } from "../../protocol/limits";
import { currentRoom, type Message, type Room } from "../model/state";
import { findMessage, lastSent, mergeMessage } from "../model/mergeMessages";
import { isSentMessage } from "../model/timeline";
import { isLoadingHistory, type UpdateContext } from "../model/updateContext";
import { fromWire } from "../model/wireMessages";
import { forgetThreads } from "./threadUpdates";

/**
 * Schedules a reload of the messages in all open rooms. When a node fails, many browsers move to another node at the
 * same moment, so a random delay spreads their requests.
 */
function scheduleRefresh(context: UpdateContext): void {
  const refreshAt = context.now + context.moment.random * REFRESH_WITHIN_MS;
  for (const room of context.state.rooms) {
    if (room.phase === "open") room.history.refreshAt = refreshAt;
    forgetThreads(room);
  }
}

/** At the start of a session, only the node's name is known. The name of its log begins with that. */
export function refreshIfOtherNode(context: UpdateContext, node: string): void {
  const { connection } = context.state;
  if (connection.origin?.startsWith(`${node}-`)) return;
  connection.origin = null;
  scheduleRefresh(context);
}

/** A node begins a new log whenever it may have lost events. */
export function refreshIfOtherLog(context: UpdateContext, origin: string | undefined): void {
  const { connection } = context.state;
  if (connection.origin !== null && connection.origin !== origin) scheduleRefresh(context);
  connection.origin = origin ?? null;
}

/**
 * Loads the current room's messages again when the scheduled time has come. Other rooms wait until the user opens them.
 */
export function tickRefresh(context: UpdateContext): void {
  const room = currentRoom(context.state);
  if (!room || room.history.refreshAt === null || context.now < room.history.refreshAt) return;
  if (room.phase !== "open" || room.history.catchUpPages !== null || isLoadingHistory(context, room)) return;
  room.history.refreshAt = null;
  const last = lastSent(room.timeline);
  if (last) requestPage(context, room, last.ts + 1);
}

/**
 * Requests the next batch of a refresh: the loaded messages older than `before`. A refresh starts at the newest
 * messages, because most readers look at those, and covers at most the last `WINDOW_ITEMS_MAX` timeline items.
 */
function requestPage(context: UpdateContext, room: Room, before: number): void {
  const oldest = Math.max(0, room.timeline.length - WINDOW_ITEMS_MAX);
  const messageCount = room.timeline
    .slice(oldest, room.timeline.countBefore(before))
    .filter(isSentMessage).length;
  if (messageCount === 0) return;
  context.request(
    { type: "history", room: room.name, before, limit: Math.min(messageCount, context.state.limits.history) },
    { kind: "history", room: room.name, mode: "refresh", boundaryTs: before },
  );
}

/**
 * Applies the response to a refresh to the messages that are in the timeline already. Ignores all others: the client
 * receives them when it catches up on missed events, and counts them as unread then.
 */
export function applyRefresh(
  context: UpdateContext,
  room: Room,
  frame: Frame<"history">,
  boundaryTs: number,
): void {
  for (const message of frame.messages) {
    const known = findMessage(room, message.id);
    const received = fromWire(message);
    if (known && !isUnchanged(known, received)) mergeMessage(room, received, true);
  }
  const oldest = frame.messages[0];
  if (frame.more && oldest && oldest.ts < boundaryTs) requestPage(context, room, oldest.ts);
}

/** Returns whether a message is the same as before, so that unchanged messages are not rendered again. */
function isUnchanged(known: Message, received: Message): boolean {
  const contentOf = ({ ts, origin, text, edited, deleted, reactions }: Message): string =>
    JSON.stringify([ts, origin, text, edited, deleted, reactions]);
  return contentOf(known) === contentOf(received);
}
