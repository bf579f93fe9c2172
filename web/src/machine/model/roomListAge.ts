/** Notes when the web app has to ask for the list of rooms again. `rooms/roomPagination.ts` sends the request. */
import { ROOMS_FRESH_MS } from "../../protocol/limits";
import type { UpdateContext } from "./updateContext";

/** Notes that the list is out of date. The web app asks at a random moment within `spreadMs`. */
export function relistRooms({ state, now, moment }: UpdateContext, spreadMs = 0): void {
  state.roomsDueAt = Math.min(state.roomsDueAt ?? Infinity, now + moment.random * spreadMs);
}

/** Asks for a new list because the user needs it. No notice tells of the topics and the people in other rooms. */
export function refreshRooms(context: UpdateContext, maxAgeMs = ROOMS_FRESH_MS): void {
  if (context.now - context.state.roomsRequestedAt > maxAgeMs) relistRooms(context);
}
