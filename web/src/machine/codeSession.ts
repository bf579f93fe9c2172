/**
 * Switches the page to another user. This follows a sign-in with a code, with an invitation, or with the token of an
 * earlier session.
 */
import type { Frame } from "../protocol/frames";
import type { Action } from "./actionTypes";
import { DEFAULT_ROOM } from "./rooms";
import type { State } from "./state";

/**
 * Returns the actions that switch the page to `session`, which was opened outside the page's main connection.
 * `isSamePerson` means that the previous account belongs to the same person, so the page keeps that account's rooms.
 */
export function continueWithSession(state: State, session: Frame<"session">, isSamePerson = false): Action[] {
  const { user: name, uid, token } = session;
  const formerUid = state.me?.uid ?? state.formerUid;
  const actions: Action[] = [
    {
      type: "run_handler",
      handler: (context) => {
        context.state.needsConversations = formerUid !== uid;
        context.state.overlay = { kind: "none" };
      },
    },
    // Reuses the action for a sign-in in another tab, because the page must react in the same way.
    { type: "tab_changed", change: { kind: "signed_in", name, uid, token } },
  ];
  // An invitation can name rooms. The page then opens these rooms.
  if (session.rooms) {
    const change = { kind: "rooms" as const, rooms: [DEFAULT_ROOM, ...session.rooms] };
    actions.push({ type: "tab_changed", change });
  }
  if (formerUid === null || formerUid === uid) return actions;
  if (isSamePerson) {
    const rooms = state.rooms.filter((room) => room.joined && !room.name.startsWith("@"));
    const change = { kind: "rooms" as const, rooms: rooms.map((room) => room.name) };
    actions.push({ type: "tab_changed", change });
  }
  return [{ type: "signed_out" }, ...actions];
}

/**
 * Requests the user's direct conversations again, and opens the newest ones. When a guest signs in to another account,
 * that account takes over the guest's conversations. The first request can miss them, because the server lists them
 * only after every tab of the browser has ended the guest's session.
 */
export const reloadConversations: Action = {
  type: "run_handler",
  handler: (context) => {
    if (context.state.connection.phase !== "up") return;
    context.state.needsConversations = true;
    context.request({ type: "rooms" }, { kind: "rooms" });
  },
};
