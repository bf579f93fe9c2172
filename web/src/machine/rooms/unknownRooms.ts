/**
 * Finds rooms that others have just created at an older node, which does not tell of them. If a message
 * mentions a `#room` that is missing from the page's list of rooms, the page soon requests the list again.
 */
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
  if (!state.isListPolled || isPrivate(name) || !/\p{L}/u.test(name)) return;
  if (!hasPendingRequest(state, (request) => request.kind === "rooms"))
    state.roomsDueAt ??= Math.max(now, state.roomsRequestedAt + PAUSE_MS);
}
