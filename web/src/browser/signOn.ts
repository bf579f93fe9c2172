/**
 * Single sign-on: leaves for the provider, and signs in after the return to `#signon`.
 * Its state is outside the views, because the web app may change between the chat and the sign-in page meanwhile.
 */
import { createSignal } from "solid-js";
import type { Run } from "../machine/model/actionTypes";
import { DEFAULT_ROOM, findOrAddRoom, findRoom, isPrivate, type State } from "../machine/model/state";
import { setOverlay } from "../machine/panels/ui";
import { openMessageLink } from "../machine/rooms/jump";
import { openRoom } from "../machine/rooms/rooms";
import { goToRoom } from "../machine/rooms/typedNames";
import { continueWithSession } from "../machine/session/codeSession";
import { reconnect } from "../machine/session/connection";
import { saveFullName, showFirstRoom } from "../machine/session/team";
import type { Frame } from "../protocol/frames";
import { linkedMessage, messageLink } from "../text/messageLink";
import { asSentence } from "../text/sentence";
import { NAMESPACE } from "../transport/address";
import { signInAgain } from "./httpRequests";
import { fetchProvider, finishSignOn, type Choice, type Provider, type Refusal } from "./signOnRequests";
import { endToken } from "./signOut";
import { loadSavedState } from "./storage";
import { whenConnected } from "./whenConnected";

interface Chat {
  state: State;
  run: Run;
}

export type Step =
  | { kind: "none" }
  | { kind: "finishing" }
  | { kind: "failed"; message: string }
  /** The chat does not know the person. `name` is the proposal. */
  | { kind: "new"; name: string; isTaken: boolean }
  /** Another user is signed in here. Any site can send a browser to the provider, so the web app asks first. */
  | { kind: "other_user"; session: Frame<"session"> };

/** The place to open after the sign-on, which waits in the tab's storage: a room's name, a message link or this. */
const DEVICE_DIALOG = "#terminal";
const PLACE_KEY = `${NAMESPACE}place`;

const [provider, setProvider] = createSignal<Provider | null>();
const [step, setStep] = createSignal<Step>({ kind: "none" });
export { provider, step };

/** The place of a sign-on that is not complete yet. A second attempt keeps it. */
let pendingPlace = "";

export async function loadProvider(): Promise<Provider | null | undefined> {
  return provider() === undefined ? setProvider(await fetchProvider()) : provider();
}

/** Follows `#signon` or `#terminal`. In a chat without single sign-on, they name rooms. */
export async function followLink(chat: Chat, name: string): Promise<void> {
  const found = await loadProvider();
  const isRoom = findRoom(chat.state, name) !== undefined;
  if (found === null || (isRoom && name === "terminal")) return chat.run(openRoom, name);
  if (name === "signon") return finish(chat, isRoom);
  if (found === undefined) return fail(chat, "The server did not answer. Open the link again.");
  savePlace(DEVICE_DIALOG);
  location.assign(found.start);
}

/** Notes where the user is, before the browser leaves for the provider. */
export function rememberPlace({ linkedMessage, current, roomStates }: State): void {
  savePlace(
    pendingPlace ||
      (linkedMessage === null ? (roomStates.sought?.name ?? current) : messageLink("", linkedMessage)),
  );
}

/** Returns the guest who has used this browser, also one who had to leave when the chat became invite-only. */
export function savedGuest(): { name: string; token: string } | null {
  const { name, token, member } = loadSavedState();
  return name !== null && token !== null && member === null ? { name, token } : null;
}

/** Tells the bridge who the unknown person is. Returns the refusal, if the person can choose again. */
export async function choose(chat: Chat, choice: Choice, fullName: string | null): Promise<Refusal | null> {
  const answer = await finishSignOn(choice);
  if (answer.type === "token") {
    const hasPlace = pendingPlace !== "" && pendingPlace !== DEFAULT_ROOM;
    await signIn(chat, answer.token, true);
    if (step().kind === "none" && !("password" in choice)) welcomeMember(chat, hasPlace, fullName);
  }
  if (answer.type !== "error") return null;
  if (answer.code === "not_joined") fail(chat, answer.message);
  return { ...answer, message: asSentence(answer.message) };
}

/** Continues as the user of `session`, and opens the place from which the sign-on began. */
export function enter(chat: Chat, session: Frame<"session">): void {
  const { state, run } = chat;
  const formerUid = state.me?.uid ?? state.formerUid;
  const isRenewal = state.me?.uid === session.uid;
  const changesUser = formerUid !== null && formerUid !== session.uid;
  const place = pendingPlace;
  pendingPlace = "";
  setStep({ kind: "none" });
  if (changesUser && state.isMember && state.token !== null) endToken(state.token);
  continueWithSession(chat, session);
  // The connection has ended if the previous sign-on had run out.
  if (isRenewal) run(reconnect);
  const message = linkedMessage(place);
  if (message !== null) run(openMessageLink, message);
  else if (place === DEVICE_DIALOG) whenConnected(state, () => run(setOverlay, { kind: "device" }));
  else if (place !== "" && !changesUser)
    run((context) => goToRoom(context, isPrivate(place) ? findOrAddRoom(context.state, place).name : place));
}

/** Leaves the sign-on unfinished. */
export function cancel(): void {
  const last = step();
  if (last.kind === "other_user") endToken(last.session.token);
  pendingPlace = "";
  setStep({ kind: "none" });
}

async function finish(chat: Chat, isRoom: boolean): Promise<void> {
  pendingPlace = takePlace();
  setStep({ kind: "finishing" });
  const answer = await finishSignOn();
  if (answer.type === "token") return signIn(chat, answer.token, false);
  if (answer.type === "new") return show(chat, { kind: "new", name: answer.name, isTaken: answer.isTaken });
  if (!isRoom || answer.code !== "not_joined") return fail(chat, answer.message);
  cancel();
  chat.run(openRoom, "signon");
}

async function signIn(chat: Chat, token: string, isConfirmed: boolean): Promise<void> {
  const { state } = chat;
  const session = await signInAgain(token);
  if (session.type === "error") return fail(chat, session.message);
  const { me, token: ownToken, isMember } = state;
  if (me !== null && me.uid !== session.uid && !isConfirmed)
    return show(chat, { kind: "other_user", session });
  // A member who signs on again stays the same device, with its notifications.
  const own = me?.uid === session.uid && isMember && ownToken !== null ? await signInAgain(ownToken) : null;
  if (own?.type !== "session") return enter(chat, session);
  endToken(session.token);
  enter(chat, own);
}

/** A new member who has followed a link to a room or a message stays there. */
function welcomeMember({ state, run }: Chat, hasPlace: boolean, fullName: string | null): void {
  whenConnected(state, () => {
    if (!hasPlace) run(showFirstRoom);
    if (fullName !== null) run(saveFullName, fullName);
  });
}

function fail(chat: Chat, message: string): void {
  setStep({ kind: "failed", message: asSentence(message) });
  // The sign-in page shows the failure beside its button, and keeps the form for passwords.
  const isSignedIn = chat.state.me !== null || chat.state.token !== null;
  chat.run(setOverlay, { kind: isSignedIn ? "sign_on" : "none" });
}

function show(chat: Chat, next: Step): void {
  setStep(next);
  if (chat.state.overlay.kind !== "sign_on") chat.run(setOverlay, { kind: "sign_on" });
}

function savePlace(place: string): void {
  try {
    sessionStorage.setItem(PLACE_KEY, place);
  } catch {
    // Without storage, the web app opens its usual room.
  }
}

function takePlace(): string {
  try {
    const place = sessionStorage.getItem(PLACE_KEY) ?? "";
    sessionStorage.removeItem(PLACE_KEY);
    return place;
  } catch {
    return "";
  }
}
