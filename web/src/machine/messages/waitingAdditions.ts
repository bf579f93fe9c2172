/** The messages that a change in the outbox is about to add to a list, such as that of the pins. */
import type { WireMessage } from "../../protocol/frames";
import { findMessage } from "../model/mergeMessages";
import { PIN } from "../model/reactionSigns";
import { findRoom, type OutboxEntry, type State } from "../model/state";
import { isOverdue } from "./waiting";

/** Returns the room's messages whose pin waits, the newest change first. */
export function waitingPins(state: State, room: string): WireMessage[] {
  return lastChanges(state, ({ body }) => body.kind === "react" && body.emoji === PIN)
    .filter(({ entry }) => entry.room === room && entry.body.kind === "react" && entry.body.on)
    .map(({ message }) => message);
}

/** Returns the messages whose reminder waits, the newest change first. */
export function waitingReminders(state: State): { message: WireMessage; remindAt: number }[] {
  return lastChanges(state, ({ body }) => body.kind === "remind").flatMap(({ entry: { body }, message }) =>
    body.kind === "remind" ? { message, remindAt: body.at } : [],
  );
}

/** Returns the last overdue entry of one kind for each message that the tab has. */
function lastChanges(
  state: State,
  isOfKind: (entry: OutboxEntry) => boolean,
): { entry: OutboxEntry; message: WireMessage }[] {
  const byId = new Map<string, OutboxEntry>();
  for (const entry of state.outbox)
    if (entry.body.kind !== "send" && entry.problem === null && isOfKind(entry))
      byId.set(entry.body.id, entry);
  return [...byId].reverse().flatMap(([id, entry]) => {
    const message = isOverdue(state, entry) && storedMessage(state, entry.room, id);
    return message ? { entry, message } : [];
  });
}

function storedMessage(state: State, room: string, id: string): WireMessage | undefined {
  const loaded = [findRoom(state, room), state.thread]
    .map((place) => place && findMessage(place, id))
    .find(Boolean);
  if (!loaded) return structuredClone(state.offline.copy.find(room, id));
  if (loaded.deleted) return undefined;
  const { from, uid, ts, origin, seq = 0, nonce, text, edited, reactions } = loaded;
  return { room, id, from, uid, ts, origin, seq, nonce, text, reactions, ...(edited !== null && { edited }) };
}
