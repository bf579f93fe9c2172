/** What the web app says about a request that it could not send, or to which it got no answer. */
import type { ClientFrame, Frame } from "../../protocol/frames";

export const NO_CONNECTION = "There is no connection at the moment.";

/** Takes the place of `NO_CONNECTION` at a form or a command that is still there. */
export const CONNECTION_BACK = "The connection is back. Please try again.";

/** The server may have carried out the request, and only its answer was lost. */
export const OUTCOME_UNKNOWN =
  "The server did not answer, but it may have done this. Check that before you try again.";

/** The requests that are harmless to repeat. Any other counts as a change, which is the safe guess for a new one. */
const READS = new Set<ClientFrame["type"]>([
  "admin_item",
  "admin_list",
  "archived_rooms",
  "conversation",
  "followed_threads",
  "health",
  "list_devices",
  "list_people",
  "mentions",
  "people",
  "pins",
  "room_files",
  "saved",
  "team",
  "thread",
  "threads",
  "ways_in",
]);

export function noAnswerTo(request: ClientFrame): Frame<"error"> {
  const message = isRead(request) ? "The server did not answer. Please try again." : OUTCOME_UNKNOWN;
  return { type: "error", code: "unavailable", message };
}

function isRead(request: ClientFrame): boolean {
  switch (request.type) {
    case "second_factor":
    case "team_invitation":
      return !("action" in request);
    case "access":
      return !("access" in request);
    case "retention":
      return !("days" in request);
    case "ticket":
      return "ticket" in request;
    case "user_join":
      return !("ticket" in request);
    default:
      return READS.has(request.type);
  }
}
