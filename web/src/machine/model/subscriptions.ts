/** Subscribes the session to the live events of a room, and frees a place for that if it has none left. */

import {
  CATCH_UP_EVENTS,
  INITIAL_MESSAGES,
  PRELOADED_ROOMS_MAX,
  SESSION_ROOMS_MAX,
} from "../../protocol/limits";
import { findRoom, isConversation, isDirect, type Room, type State } from "./state";
import type { UpdateContext } from "./updateContext";

/** If the web app still has the room's messages, it requests only what it has missed since. */
export function requestJoin(context: UpdateContext, room: Room): void {
  if (!room.isSubscribed) freePlace(context);
  room.isSubscribed = true;
  room.retryJoinAt = null;
  const resumed = room.phase === "open";
  // A non-null `catchUpPages` stops live events from advancing `since` until the web app has caught up. The web app
  // requests only the events after `since`, so advancing it early would skip missed events.
  if (resumed) room.history.catchUpPages = 0;
  else room.phase = "loading";
  const isLazy = room.name !== context.state.current && context.state.rooms.length > PRELOADED_ROOMS_MAX;
  context.request(
    {
      type: "join",
      room: room.name,
      limit: resumed ? CATCH_UP_EVENTS : isLazy ? 1 : INITIAL_MESSAGES,
      short_read: true,
      ...(resumed ? { since: { ...room.history.since } } : {}),
    },
    { kind: "join", room: room.name, resumed },
  );
}

/** Joins one of the user's rooms at once, because the next request needs that. */
export function subscribe(context: UpdateContext, name: string): void {
  const room = findRoom(context.state, name);
  if (room?.joined && !getsLiveEvents(room)) requestJoin(context, room);
}

export function getsLiveEvents(room: Room | undefined): boolean {
  return room !== undefined && (room.isSubscribed || isDirect(room.name));
}

function subscribedRooms({ rooms }: State): Room[] {
  return rooms.filter((room) => room.isSubscribed && !isDirect(room.name));
}

export function isSessionFull(state: State): boolean {
  return subscribedRooms(state).length >= SESSION_ROOMS_MAX;
}

/** Sorts conversations before rooms, and each by their newest message. */
export function quietestFirst(a: Room, b: Room): number {
  return Number(isConversation(b)) - Number(isConversation(a)) || a.history.newestTs - b.history.newestTs;
}

/** In a full session, gives up the quietest conversation, or else the quietest room. */
export function freePlace(context: UpdateContext): void {
  const { state } = context;
  if (!isSessionFull(state)) return;
  const [quietest] = subscribedRooms(state)
    .filter(
      ({ name, readMarker }) =>
        name !== state.current && !readMarker.isPending && !state.outbox.some(({ room }) => room === name),
    )
    .sort(quietestFirst);
  if (!quietest) return;
  const { name } = quietest;
  endSubscription(quietest);
  context.ask({ type: "unsubscribe", room: name }, (answer, context) => {
    const room = findRoom(context.state, name);
    if (!room || answer?.type !== "error") return;
    // The node has kept the session in the room.
    room.isSubscribed = true;
    requestJoin(context, room);
  });
}

/** Keeps the room's messages, so that the next join asks only for what was missed. */
export function endSubscription(room: Room): void {
  room.isSubscribed = false;
  if (room.phase === "open") room.history.catchUpPages = 0;
}
