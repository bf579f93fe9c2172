/**
 * In a large chat, asks for the people whom the web app shows, and for the people and rooms whose names the user types.
 */
import type { RoomInfo, ServerFrame } from "../../protocol/frames";
import { findRoom, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { onDirectoryChanged, watchAnew } from "./directory";
import { TRANSIENT_ERRORS } from "../messages/outbox";

/** A node describes so many people at a time. */
const FOUND_USERS_MAX = 200;

/** Beyond this many people, the web app names those on the screen again, because the node forgets the oldest. */
const WATCHED_MAX = 2 * FOUND_USERS_MAX;

/** Guests who use telnet have the longer form. */
const UID = /^[a-z0-9]{12}([0-9a-f]{6})?$/;

/** The next tick asks for the person, together with the others on the screen. */
export function showPerson({ state: { onDemand } }: UpdateContext, uid: string): void {
  // Some avatars take their colour from a name instead of an id.
  if (UID.test(uid) && !onDemand.shown.includes(uid)) onDemand.shown.push(uid);
}

/** Called when another room is shown. */
export function forgetManyShown({ state }: UpdateContext): void {
  if (state.onDemand.shown.length > WATCHED_MAX) watchAnew(state);
}

/** With `@`, finds only people, and with `#` only rooms. */
export function findTyped(context: UpdateContext, typed: string): void {
  context.state.onDemand.typed = typed.trim();
  askForTyped(context);
}

export function tickOnDemand(context: UpdateContext): void {
  const { onDemand, me, rooms, lists } = context.state;
  askForTyped(context);
  if (!onDemand.lacksPeople) return;
  for (const { uid } of [...(me ? [me] : []), ...rooms.flatMap(({ people }) => people)])
    showPerson(context, uid);
  for (const entry of lists.ignored) showPerson(context, /^=(\w+)/.exec(entry)?.[1] ?? "");
  const users = onDemand.shown.slice(onDemand.watchedCount, onDemand.watchedCount + FOUND_USERS_MAX);
  if (users.length === 0) return;
  onDemand.watchedCount += users.length;
  context.ask(
    { type: "find_users", users: users.map((uid) => `=${uid}`), watch: true },
    (answer, context) => {
      if (answer?.type === "users") onDirectoryChanged(context, { people: answer.people, apps: [] });
      else if (isPassing(answer)) context.state.onDemand.watchedCount = 0;
    },
  );
}

/** Adds the people with these user names, or with this start of a full name, to the directory, as far as they exist, and then calls `then`. */
export function loadNamed(
  context: UpdateContext,
  names: string[] | string,
  then: (context: UpdateContext, error?: string) => void,
): void {
  const request =
    typeof names === "string"
      ? ({ type: "directory", prefix: names } as const)
      : ({ type: "find_users", users: names.slice(0, FOUND_USERS_MAX) } as const);
  context.ask(request, (answer, context) => {
    if (answer?.type !== "users" && answer?.type !== "directory")
      return then(context, answer?.type === "error" ? answer.message : "the connection was lost");
    onDirectoryChanged(context, { people: answer.people, apps: [] });
    then(context);
  });
}

function isPassing(answer: ServerFrame | null): boolean {
  return answer?.type !== "error" || TRANSIENT_ERRORS.has(answer.code);
}

function askForTyped(context: UpdateContext): void {
  const { onDemand, connection } = context.state;
  const { typed, lacksPeople, lacksRooms } = onDemand;
  if (typed === onDemand.askedFor || onDemand.openRequests > 0 || connection.phase !== "up") return;
  onDemand.askedFor = typed;
  const prefix = typed.replace(/^[@#&]/, "");
  if (prefix === "") return;
  const ask = (request: Parameters<UpdateContext["ask"]>[0]) => {
    onDemand.openRequests++;
    context.ask(request, (answer, context) => {
      context.state.onDemand.openRequests--;
      if (answer?.type === "directory") onDirectoryChanged(context, answer);
      else if (answer?.type === "rooms_page") addRooms(context.state, answer.rooms);
      // The next tick tries again.
      else if (isPassing(answer)) return void (context.state.onDemand.askedFor = "");
      askForTyped(context);
    });
  };
  if (lacksPeople && !/^[#&]/.test(typed)) ask({ type: "directory", prefix });
  if (lacksRooms && !/^[@&]/.test(typed)) ask({ type: "browse_rooms", counts: "none", prefix });
}

function addRooms(state: State, found: RoomInfo[]): void {
  for (const { room: name, topic, total, private: isPrivate } of found)
    if (!isPrivate && !findRoom(state, name) && !state.otherRooms.some((other) => other.name === name))
      state.otherRooms.push({ name, topic, total });
}
