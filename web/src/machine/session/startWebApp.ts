/** Starts the web app with what the browser has saved. */
import type { Action } from "../model/actionTypes";
import { mayBeNew } from "../rooms/typedNames";
import { openConnection } from "./connection";
import { savedDraft } from "../model/drafts";
import { showUnsent } from "../messages/outbox";
import { askForPassword } from "./session";
import { isDirect, findOrAddRoom } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { setHeld } from "../model/readState";

type StartAction = Extract<Action, { type: "started" }>;

export function startWebApp(context: UpdateContext, action: StartAction): void {
  const { state } = context;
  const { savedState } = action;
  state.tab = action.tab;
  state.activeTab = savedState.activeTab;
  state.name = savedState.name;
  state.token = savedState.token;
  state.isMember = savedState.member !== null;
  state.connection.isSecure = action.isSecure;
  state.signInForm.name = savedState.name ?? "";
  state.teamName = savedState.teamName;
  state.theme = savedState.theme;
  state.sound = savedState.sound;
  state.foldsReplies = savedState.foldsReplies;
  state.offline.isWanted = savedState.storesCopy;
  state.notify = savedState.notify;
  state.lists = savedState.lists;
  state.drafts = savedState.drafts;
  state.outbox = savedState.outbox.map((entry) => ({ ...entry, sentAt: null, notBefore: 0 }));
  state.connection.pollOnly = action.pollOnly;
  if (action.pollOnly) state.connection.transport = "poll";
  for (const name of savedState.rooms) findOrAddRoom(state, name).joined = true;
  const current = action.room ?? savedState.current;
  state.isRoomUnchosen = !current;
  const name = current?.toLowerCase() ?? "";
  if (current !== savedState.current && mayBeNew(state, name))
    state.roomStates.sought = { name, phase: "unchecked" };
  else if (current) {
    state.current = isDirect(current) ? current : current.toLowerCase();
    const room = findOrAddRoom(state, state.current);
    // The address names the current room after a reload too. Only a link to another room asks to join it.
    room.asksMembership = !room.joined;
    room.joined = true;
    setHeld(room, state.lists.held.includes(room.name));
  }
  for (const room of state.rooms) room.draft = savedDraft(state, room);
  for (const entry of state.outbox) if (entry.body.kind === "send") showUnsent(state, entry);
  // Without a token, the saved name only prefills the sign-in form, because somebody else may have taken the name.
  if (state.token === null) {
    state.name = null;
    // Asks the server whether the chat is closed to guests. If so, the sign-in page says how to get in.
    if (!action.pollOnly) context.addEffect({ type: "probe_socket" });
    if (savedState.member === null) return;
    state.formerUid = savedState.uid;
    askForPassword(state, savedState.member, null);
  } else {
    if (state.name !== null && savedState.uid !== null) state.me = { name: state.name, uid: savedState.uid };
    openConnection(context);
  }
}
