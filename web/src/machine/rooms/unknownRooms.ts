/** Finds the rooms that messages name, and that the web app's list lacks: former names and archived rooms. */
import type { UpdateContext } from "../model/updateContext";
import { explainedName, explainNames } from "../model/roomStates";

/**
 * The web app looks up this many names at most, so that a text full of hashtags does not use up the user's requests.
 */
const LOOKUPS_MAX = 100;

/** Looks for a room that is not in the list. Does nothing for a number such as `#12`, which is rarely a room. */
export function lookForRoom(context: UpdateContext, name: string): void {
  const { state } = context;
  if (!/\p{L}/u.test(name)) return;
  const isDue = explainedName(state, name) === undefined && state.roomStates.names.length < LOOKUPS_MAX;
  if (!isDue || state.connection.phase !== "up") return;
  explainNames(state, [name], "");
  context.ask({ type: "unread", room: name }, (answer, { state }) => {
    if (answer?.type === "unread") explainNames(state, [name], answer.rooms[0]?.room ?? "");
  });
}
