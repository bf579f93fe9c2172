/**
 * Chooses the rooms whose live events the web app gets. A session has a limited number of places, so rooms come first,
 * and the quietest conversations may wait until they are opened. Meanwhile, the node sends the messages that notify
 * the user.
 */

import { SESSION_ROOMS_MAX } from "../../protocol/limits";
import { requestMissed, requestNewest } from "../messages/history";
import { isSessionFull, quietestFirst, requestJoin } from "../model/subscriptions";
import { isDirect, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { isEmpty } from "../model/versionVector";

/** Joins a room at once, or catches up on a direct conversation. */
export function joinRoom(context: UpdateContext, room: Room): void {
  room.joined = true;
  if (!isDirect(room.name)) return requestJoin(context, room);
  room.isSubscribed = true;
  room.retryJoinAt = null;
  if (room.phase === "open" && !isEmpty(room.history.since)) requestMissed(context, room);
  else if (room.phase === "open" || room.name === context.state.current) requestNewest(context, room);
}

/** Makes these rooms the user's, and joins them when it is their turn. */
export function joinInTurn(context: UpdateContext, rooms: Room[] = []): void {
  for (const room of rooms) room.joined = true;
  context.inBackground(joinNext);
}

export function isJoining({ connection, rooms }: State): boolean {
  return connection.background.has(joinNext) || rooms.some(({ retryJoinAt }) => retryJoinAt !== null);
}

function joinNext(context: UpdateContext): void {
  const room = nextToJoin(context.state);
  if (!room) return;
  joinRoom(context, room);
  context.inBackground(joinNext);
}

function nextToJoin(state: State): Room | undefined {
  const isFull = isSessionFull(state);
  // Only the counts tell a conversation from a private room, and which are the most recent.
  const needsCounts = !state.counts.hasAnswer && state.rooms.length > SESSION_ROOMS_MAX;
  let next: Room | undefined;
  for (const room of state.rooms) {
    if (!room.joined || room.isSubscribed || room.retryJoinAt !== null) continue;
    const { name } = room;
    // A direct conversation takes no place, and has something to catch up on only if it is loaded.
    if (isDirect(name) && room.phase === "open") return room;
    if (isDirect(name) || isFull || needsCounts) continue;
    if (room.readMarker.isPending || state.lists.favourites.includes(name)) return room;
    if (!next || quietestFirst(room, next) > 0) next = room;
  }
  return next;
}
