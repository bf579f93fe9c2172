/**
 * Finds rooms that others have just created. If a message mentions a `#room` that is missing from the page's list of
 * rooms, the page soon requests the list again.
 */
import { ROOMS_EVERY_MS } from "../../protocol/limits";
import { isPrivate } from "../model/state";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";

/** The minimum time between two requests for the list of rooms, however many unknown rooms the messages mention. */
const PAUSE_MS = 3000;

/**
 * Requests the list of rooms earlier than usual, because a message mentions a room that is not in the list. Does
 * nothing for a number such as `#12`, which is rarely a room, or for a private room, which the server announces to its
 * members anyway.
 */
export function lookForRoom({ state, now }: UpdateContext, name: string): void {
  const isSoon =
    state.roomsRequestedAt + ROOMS_EVERY_MS <= now + PAUSE_MS ||
    hasPendingRequest(state, (request) => request.kind === "rooms");
  if (isSoon || isPrivate(name) || !/\p{L}/u.test(name)) return;
  // `tickRooms` requests the list once `roomsRequestedAt` is `ROOMS_EVERY_MS` old. Backdating that time triggers the
  // request now, but no sooner than `PAUSE_MS` after the previous request.
  state.roomsRequestedAt = Math.max(now, state.roomsRequestedAt + PAUSE_MS) - ROOMS_EVERY_MS;
}
