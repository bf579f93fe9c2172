/**
 * Finds the rooms that messages name, and that the web app's list lacks: former names and archived rooms. An older node
 * does not tell of new rooms either, so there the web app soon requests the list again.
 */
import { isPrivate } from "../model/state";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { explainedName, explainNames } from "../model/roomStates";

/** The minimum time between two requests for the list of rooms, however many unknown rooms the messages mention. */
const PAUSE_MS = 3000;

/**
 * The web app looks up this many names at most, so that a text full of hashtags does not use up the user's requests.
 */
const LOOKUPS_MAX = 100;

/** Looks for a room that is not in the list. Does nothing for a number such as `#12`, which is rarely a room. */
export function lookForRoom(context: UpdateContext, name: string): void {
  const { state, now } = context;
  if (!/\p{L}/u.test(name)) return;
  if (!state.isListPolled) return askForName(context, name);
  // The node announces a private room to its members anyway.
  if (!isPrivate(name) && !hasPendingRequest(state, (request) => request.kind === "rooms"))
    state.roomsDueAt ??= Math.max(now, state.roomsRequestedAt + PAUSE_MS);
}

function askForName(context: UpdateContext, name: string): void {
  const { state } = context;
  const isDue = explainedName(state, name) === undefined && state.roomStates.names.length < LOOKUPS_MAX;
  if (!isDue || state.counts.source !== "node" || state.connection.phase !== "up") return;
  explainNames(state, [name], "");
  context.ask({ type: "unread", room: name }, (answer, { state }) => {
    if (answer?.type === "unread") explainNames(state, [name], answer.rooms[0]?.room ?? "");
  });
}
