/** Fetches the messages to which links lead. They stay in memory only, so no preview outlives a deletion. */
import { TRANSIENT_ERRORS } from "../model/outboxEntry";
import { findRoom, hasNode } from "../model/state";
import { UpdateContext } from "../model/updateContext";
import { getsLiveEvents } from "../model/subscriptions";

const LINKED_MAX = 200;
/** A room that the user is not in sends no changes, so a preview on the screen is fetched again after this time. */
export const LINKED_FRESH_MS = 60_000;

export function requestLinked(context: UpdateContext, id: string): void {
  const { state, now } = context;
  const known = state.linked[id];
  const getsChanges = known?.askedAt && getsLiveEvents(findRoom(state, known.message?.room ?? ""));
  // The view asks once in each period, so an answer must not count as fresh in the next.
  const isFresh = Math.floor((known?.askedAt ?? 0) / LINKED_FRESH_MS) === Math.floor(now / LINKED_FRESH_MS);
  if (!hasNode(state) || getsChanges || isFresh) return;
  const ids = Object.keys(state.linked);
  if (!known && ids.length >= LINKED_MAX) delete state.linked[ids[0] ?? ""];
  state.linked[id] = { message: known?.message ?? null, askedAt: now };
  context.inBackground((later) => fetchLinked(later, id));
}

function fetchLinked(context: UpdateContext, id: string): void {
  context.ask({ type: "linked_message", id }, (answer, { state }) => {
    const entry = state.linked[id];
    if (!entry) return;
    if (!answer || (answer.type === "error" && TRANSIENT_ERRORS.has(answer.code))) entry.askedAt = 0;
    else entry.message = answer.type === "linked_message" ? answer.message : null;
  });
}
