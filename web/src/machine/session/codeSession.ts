/**
 * Switches the web app to another user. This follows a sign-in with a code, with an invitation, or with the token of an
 * earlier session.
 */
import type { Frame } from "../../protocol/frames";
import type { Run } from "../model/actionTypes";
import { saveList } from "../attention/mentions";
import { openRoom } from "../rooms/rooms";
import { signOut } from "./session";
import { DEFAULT_ROOM, type State } from "../model/state";
import { onTabChange } from "./tabSync";

/**
 * Switches the web app to `session`, which was opened outside its main connection. `isSamePerson` means that
 * the previous account belongs to the same person, so the web app keeps that account's rooms, and what it has muted and
 * ignored.
 *
 * Signing out is a separate action, so that the web app removes the previous user's views before the next user signs
 * in.
 */
export function continueWithSession(
  { state, run }: { state: State; run: Run },
  session: Frame<"session">,
  isSamePerson = false,
): void {
  const { user: name, uid, token } = session;
  const formerUid = state.me?.uid ?? state.formerUid;
  const changesUser = formerUid !== null && formerUid !== uid;
  const rooms = state.rooms
    .filter((room) => room.joined && !room.name.startsWith("@"))
    .map((room) => room.name);
  if (changesUser) run(signOut);
  run((context) => {
    context.state.needsConversations = formerUid !== uid;
    context.state.overlay = { kind: "none" };
  });
  // Reuses the handler for a sign-in in another tab, because the web app must react in the same way.
  run(onTabChange, { kind: "signed_in", name, uid, token });
  // An invitation leads to its own rooms and to the team's. The web app joins them all, and shows the first.
  if (session.rooms?.[0] !== undefined) {
    run(onTabChange, { kind: "rooms", rooms: [DEFAULT_ROOM, ...session.rooms] });
    run(openRoom, session.rooms[0]);
  }
  if (changesUser && isSamePerson) {
    run(onTabChange, { kind: "rooms", rooms });
    run(saveList, "owner", [uid, name]);
  }
}
