/** Signs the user in, by name, password or token, and signs them out. */
import type { Frame } from "../../protocol/frames";
import { refreshIfOtherNode } from "../messages/reloadMessages";
import { joinInTurn } from "../rooms/joining";
import { endConnection, dropConnection, openConnection, probeSocketSoon, sendSignIn } from "./connection";
import { saveList } from "../attention/mentions";
import { flushOutbox, failOthersEntries } from "../messages/outbox";
import { openMessageLink } from "../rooms/jump";
import { followRename } from "../rooms/renames";
import { requestFirstCounts } from "../rooms/unreadCounts";
import { leaveOtherServer } from "./otherServer";
import { onRemovedFromChat } from "./removal";
import { requestDirectory } from "./directory";
import { joinCurrentRoom, openRoom } from "../rooms/rooms";
import { ALL_ROOMS, initialState, newSignInForm, type State } from "../model/state";
import { codeFrame, nextQuestion, type CodeQuestion } from "../model/codeQuestion";
import type { UpdateContext } from "../model/updateContext";
import { LONG_SPREAD_MS, SPREAD_MS } from "../../protocol/limits";
import { relistRooms } from "../model/roomListAge";
import { saveRooms } from "../model/savedRooms";
import { requestPreferences } from "../attention/preferences";
import { requestUrgentMessages } from "../attention/urgent";
import { requestUnreadThreads } from "../threads/following";
import { showConnectionBack } from "../model/failures";

/** After a failover in a large chat, the list of other rooms waits this long at most, or until the user looks at it. */
const LARGE_LIST_SPREAD_MS = 300_000;

const SIGNED_OUT_NOTICE = "You were signed out on this device. What you wrote is still here.";

export function changeName(context: UpdateContext, text: string): void {
  context.state.signInForm.name = text;
}

/**
 * Signs in with the name and password that the user has typed. Without a password, the user becomes a guest with this
 * name, if the name is free. `code` answers the form's question for one.
 */
export function chooseName(context: UpdateContext, name: string, password = "", code = ""): void {
  const { signInForm, connection } = context.state;
  const trimmed = name.trim();
  signInForm.name = trimmed;
  if (password === "") signInForm.suggestion = null;
  signInForm.problem =
    trimmed === ""
      ? "Please type a name."
      : /^(?=.*\d)[A-HJ-NP-Z2-9]{8}$/.test(trimmed)
        ? "This is a code."
        : trimmed === signInForm.member && password === ""
          ? "Please type your password."
          : null;
  if (signInForm.problem !== null) return;
  signInForm.busy = true;
  context.state.name = trimmed;
  context.state.password = password === "" ? null : password;
  context.state.oneTimeCode = signInForm.question && codeFrame(signInForm.question, code);
  if (connection.phase === "signing_in") sendSignIn(context);
  else if (connection.phase !== "opening") openConnection(context);
}

/**
 * Empties the sign-in form. The web app also forgets the typed name and password, so that it does not sign in with them
 * again.
 */
export function chooseAnotherName({ state }: UpdateContext): void {
  state.signInForm = newSignInForm("");
  state.name = null;
  state.password = null;
}

/** Leads from the question for a code back to the name and the password. */
export function leaveCodeQuestion({ state: { signInForm } }: UpdateContext): void {
  signInForm.question = null;
  signInForm.problem = null;
}

export function onCodeNeeded({ state }: UpdateContext, { setup }: Frame<"second_factor_needed">): void {
  for (const request of Object.values(state.pendingRequests))
    if (request.kind === "session") request.asked = { setup };
}

export function onSession(context: UpdateContext, frame: Frame<"session">, isSignInResponse: boolean): void {
  const state = context.state;
  if (leaveOtherServer(context, frame)) return;
  if (isSignInResponse && state.token !== null && state.name !== null && state.name !== frame.user) {
    showNewName(context, state.name, frame.user);
  }
  if (isOtherUser(state, frame.uid)) forgetUser(context);
  takeOverLists(context, frame);
  state.me = { name: frame.user, uid: frame.uid, former: frame.former };
  state.name = frame.user;
  state.token = frame.token;
  state.isMember = !frame.guest;
  state.rank = frame.rank;
  if (state.password !== null) state.needsConversations = state.formerUid !== frame.uid;
  state.password = null;
  state.oneTimeCode = null;
  state.formerUid = null;
  state.keptSignIn = null;
  state.connection.obstacle = null;
  state.connection.node = frame.node;
  context.addEffect({ type: "save_value", key: "name", value: frame.user });
  context.addEffect({ type: "save_value", key: "uid", value: frame.uid });
  context.addEffect({ type: "save_value", key: "member", value: frame.guest ? null : frame.user });
  context.addEffect({ type: "save_value", key: "token", value: frame.token });
  state.signInForm = newSignInForm(frame.user);
  state.sessionCount++;
  const isReconnect = state.counts.hasAnswer;
  const loaded = state.rooms.filter(({ phase }) => phase === "open").map(({ name }) => name);
  state.counts.loadedAtReconnect = isReconnect ? loaded : null;
  state.attention.mayHaveMissedReplies = isReconnect;
  // The session may be at another node now.
  state.counts.stale = [ALL_ROOMS];
  state.counts.notBefore = 0;
  const canListWait = state.hasRoomList && !state.needsConversations && isReconnect;
  const listWithinMs = state.onDemand.lacksRooms ? LARGE_LIST_SPREAD_MS : LONG_SPREAD_MS;
  relistRooms(context, canListWait ? listWithinMs : 0);
  refreshIfOtherNode(context, frame.node);
  if (isSignInResponse) {
    state.connection.phase = "up";
    state.connection.tries = 0;
    probeSocketSoon(context);
    failOthersEntries(context);
    showConnectionBack(state);
    joinCurrentRoom(context);
    requestFirstCounts(context);
    saveRooms(context);
    for (const room of frame.rooms ?? []) openRoom(context, room);
  } else if (frame.re === undefined) {
    // An unsolicited `session` frame means that the session has moved to another chat node.
    state.counts.notBefore = context.now + context.moment.random * SPREAD_MS;
  }
  flushOutbox(context);
  if (state.linkedMessage !== null) openMessageLink(context, state.linkedMessage);
  for (const work of [requestUrgentMessages, requestDirectory, requestPreferences])
    context.inBackground(work);
  for (const type of ["notify", "team", "groups"] as const)
    context.inBackground((later) => later.request({ type }, { kind: "other" }));
  context.inBackground(requestUnreadThreads);
  joinInTurn(context);
}

/** Muted rooms, keywords and ignored people outlast a sign-out, until somebody with another uid and name signs in. */
function takeOverLists(context: UpdateContext, { uid, user }: Frame<"session">): void {
  const [ownerUid = uid, ownerName] = context.state.lists.owner;
  if (ownerUid !== uid && ownerName !== user)
    for (const list of ["muted", "favourites", "changes", "ignored", "keywords"] as const)
      saveList(context, list, []);
  saveList(context, "owner", [uid, user]);
}

/**
 * Handles a refused sign-in. Depending on the error, the web app signs in again without the token, tries again later,
 * or asks the user for a password or another name.
 */
export function onSessionRefused(
  context: UpdateContext,
  error: Frame<"error">,
  { token: refusedToken, asked }: { token: string | null; asked?: CodeQuestion },
): void {
  const state = context.state;
  const { signInForm: form, password } = state;
  const name = state.name ?? form.name;
  // Another tab has saved a new token meanwhile, so this tab signs in with that one.
  if (error.code === "bad_token" && refusedToken !== null && state.token !== refusedToken)
    return sendSignIn(context);
  if (refusedToken !== null && leaveOtherServer(context, error)) return;
  state.connection.obstacle =
    error.code === "unavailable" ? { kind: "not_ready", message: error.message } : null;
  if (error.code === "bad_token" && refusedToken !== null) {
    // Deletes the saved token only if the user is a member. A guest's token may become valid again: the server refuses
    // it while the chat is closed to guests, and accepts it once the chat reopens.
    if (state.isMember) context.addEffect({ type: "forget_token", token: refusedToken });
    state.token = null;
    // A guest can sign in again by name. A member needs the password for this.
    if (!state.isMember) return sendSignIn(context);
    endUser(context, name);
    return askForPassword(state, name, form.notice ?? SIGNED_OUT_NOTICE);
  }
  if (error.code === "forbidden" && refusedToken !== null) return onRemovedFromChat(context, error.message);
  const passesByItself = ["unavailable", "internal", "too_many_connections"].includes(error.code);
  if (passesByItself || refusedToken !== null || (error.code === "rate_limited" && password === null)) {
    form.problem = state.me === null ? error.message : null;
    dropConnection(context);
    return;
  }
  form.name = name;
  form.busy = false;
  const hadCode = form.question !== null;
  form.question = nextQuestion(form.question, asked, error);
  if (error.code === "rate_limited")
    form.problem = waitText(hadCode ? "codes" : "passwords", error.retry_after_ms ?? 1000);
  else form.problem = asked && !hadCode ? null : error.message;
  form.suggestion = error.suggestion ?? form.suggestion;
  if (error.code === "bad_password" && password === null) return closeChat(context, error.message);
  if (error.member) {
    if (state.me !== null) endUser(context, name);
    askForPassword(state, name, `${name} belongs to somebody with a password. If that is you, sign in.`);
  }
  state.me = null;
  state.name = null;
  state.password = null;
  state.oneTimeCode = null;
}

/**
 * Makes the sign-in page ask for a member's password. On an insecure connection, the web app says instead that signing
 * in needs https.
 */
export function askForPassword(state: State, name: string, notice: string | null): void {
  const { suggestion } = state.signInForm;
  state.signInForm = { ...newSignInForm(name), notice, suggestion };
  if (state.connection.isSecure) state.signInForm.member = name;
  else
    state.signInForm.problem =
      "Signing in needs https here: on this connection, others could read your password. On a private network, the operator can use tailscale serve, --tls-cert or --encrypted-network.";
}

/** Makes the sign-in page say that the chat is closed, and how to get in. */
export function closeChat(context: UpdateContext, notice: string): void {
  const { state } = context;
  const name = state.name ?? "";
  state.token = null;
  endUser(context, null);
  askForPassword(state, name, notice);
  state.connection.isChatClosed = true;
}

/** Tells a user who typed too many wrong passwords or codes how long to wait. */
function waitText(what: "passwords" | "codes", ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  const wait = seconds < 100 ? `${seconds} s` : `${Math.ceil(seconds / 60)} minutes`;
  return `Too many wrong ${what}. Try again in ${wait}.`;
}

/**
 * Marks the user as signed out after the server has ended the session, but keeps their drafts and unsent messages.
 * `member` is the name whose password the web app asks for at the next visit, or null if it should not ask.
 */
function endUser(context: UpdateContext, member: string | null): void {
  const { state } = context;
  state.formerUid = state.me?.uid ?? state.formerUid;
  state.me = null;
  state.name = null;
  if (state.overlay.kind !== "code") state.overlay = { kind: "none" };
  state.drawer = "none";
  if (state.keptSignIn === null) context.addEffect({ type: "save_value", key: "member", value: member });
}

/** Returns whether the web app still holds the rooms and drafts of a user other than `uid`. */
export function isOtherUser({ formerUid }: State, uid: string): boolean {
  return formerUid !== null && formerUid !== uid;
}

export function signOut(context: UpdateContext): void {
  if (context.state.connection.phase === "up") context.send({ type: "quit" });
  endConnection(context, "");
  // These lists name rooms, people and keywords. A member gets them back from the node.
  if (context.state.isMember)
    for (const list of ["muted", "favourites", "changes", "ignored", "keywords", "held"] as const)
      saveList(context, list, []);
  context.addEffect({ type: "save_value", key: "left", value: null });
  forgetUser(context);
}

export function reportUnrevoked({ state }: UpdateContext): void {
  if (state.me === null)
    state.signInForm.notice =
      "You are signed out here, but no server has revoked this device. To do that, sign in later, and sign the device out under Settings → Devices.";
}

/** Deletes the user's name, rooms, drafts and unsent texts, from this tab and from the browser's storage. */
function forgetUser(context: UpdateContext): void {
  const state = context.state;
  for (const entry of state.outbox) context.addEffect({ type: "delete_outbox_entry", nonce: entry.nonce });
  // The next user of this browser must not see this user's drafts and rooms.
  for (const room of state.drafts.keys()) context.addEffect({ type: "save_draft", room, text: "" });
  for (const key of ["name", "uid", "token", "current", "unsent", "unreplicated", "pictures"] as const)
    context.addEffect({ type: "save_value", key, value: null });
  resetUser(state);
  saveRooms(context);
}

/** Removes everything that belongs to the user from this tab's state. The browser's storage does not change. */
export function resetUser(state: State): void {
  const initial = initialState();
  const name = state.me?.name ?? "";
  state.signInForm = newSignInForm(name);
  if (state.isMember) askForPassword(state, name, null);
  Object.assign(state, {
    me: null,
    name: null,
    token: null,
    isMember: false,
    rank: undefined,
    undoShown: null,
    formerUid: null,
    keptSignIn: null,
    rooms: [],
    current: "",
    roomStates: initial.roomStates,
    counts: initial.counts,
    attention: initial.attention,
    isRoomUnchosen: true,
    directory: initial.directory,
    team: initial.team,
    panel: "none",
    thread: null,
    drafts: initial.drafts,
    otherRooms: [],
    groups: [],
    formerConversations: [],
    reportedPartners: [],
    hasRoomList: false,
    outbox: [],
    unreplicated: [],
    lists: { ...state.lists, unsent: [], unreplicated: [] },
    drawer: "none",
    overlay: initial.overlay,
    search: initial.search,
    toasts: [],
    linked: {},
    announcement: "",
  });
}

/** Handles the renaming of any user, including the signed-in one. */
export function onRenamed(context: UpdateContext, frame: Frame<"renamed">): void {
  const state = context.state;
  followRename(context, frame.uid, frame.from, frame.to);
  if (state.me?.uid === frame.uid) {
    if (state.isMember && state.me.name !== frame.to) state.me.former = frame.from;
    state.me.name = frame.to;
    state.name = frame.to;
    context.addEffect({ type: "save_value", key: "name", value: frame.to });
    if (state.isMember) context.addEffect({ type: "save_value", key: "member", value: frame.to });
    showNewName(context, frame.from, frame.to);
  }
}

/**
 * Tells the user their new name. A numeric suffix, as in `mia-2`, means that the server has resolved a name conflict.
 */
function showNewName(context: UpdateContext, from: string, to: string): void {
  if (to.startsWith(`${from}-`) && Number(to.slice(from.length + 1)) > 1)
    context.showToast(`You are ${to} now: somebody else had the name ${from} first.`, "warn");
  else context.showToast(`You are ${to} now.`);
}
