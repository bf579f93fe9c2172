/**
 * Goes to a room by a typed name or address. A `join` creates a missing room, so the web app first asks the node, and
 * then the user.
 */
import { nearest } from "../../text/fuzzy";
import { TRANSIENT_ERRORS } from "../model/outboxEntry";
import { explainedName } from "../model/roomStates";
import { DEFAULT_ROOM, hasNode, isConversation, isExternal, isPrivate, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { openRoom, showNoRoom } from "./rooms";

export function goToRoom(context: UpdateContext, typed: string): void {
  const name = typed.trim().replace(/^#/, "").toLowerCase();
  const { state } = context;
  const isMisspeltPrivate =
    isPrivate(name) && !isListed(state, name) && nearestPlace(state, name) !== undefined;
  if (mayBeNew(state, name) || isMisspeltPrivate) showNoRoom(context, { name, phase: "unchecked" });
  else openRoom(context, typed);
}

/** Returns whether joining may create a public room of this name. */
export function mayBeNew(state: State, name: string): boolean {
  return (
    /^[^@&]/.test(name) &&
    name !== DEFAULT_ROOM &&
    !isListed(state, name) &&
    !explainedName(state, name) &&
    !isExternal(state)
  );
}

function isListed(state: State, name: string): boolean {
  return [...state.rooms, ...state.otherRooms].some((room) => room.name === name);
}

/** The web app calls this after each action. */
export function checkSoughtRoom(context: UpdateContext): void {
  const { sought } = context.state.roomStates;
  if (sought?.phase !== "unchecked" || !hasNode(context.state)) return;
  const { name } = sought;
  sought.phase = "asking";
  context.ask({ type: "unread", room: name }, (answer, context) => {
    const { sought } = context.state.roomStates;
    if (sought?.name !== name) return;
    const code = answer?.type === "error" ? answer.code : undefined;
    if (answer === null) sought.phase = "unchecked";
    else if (code === "no_such_room") sought.phase = "missing";
    else if (code && TRANSIENT_ERRORS.has(code)) sought.phase = "refused";
    else openRoom(context, name);
  });
}

/**
 * Returns the room, or the person with `@`, whose name is within a typo or two. A typed `@` or `&` allows only its kind,
 * so that nobody who looks for a private place is led to a public one.
 */
export function nearestPlace(state: State, typed: string): string | undefined {
  const rooms = [...state.rooms.filter((room) => !isConversation(room)), ...state.otherRooms];
  const people = [...state.directory].filter(({ uid }) => uid !== state.me?.uid);
  const sign = /^[@&]/.exec(typed)?.[0] ?? "";
  const places = [...rooms.map(({ name }) => name), ...people.map(({ name }) => `@${name}`)];
  const bare = (name: string): string => name.replace(/^[#@&]/, "");
  return nearest(bare(typed), places.filter((name) => name !== typed && name.startsWith(sign)).sort(), bare);
}
