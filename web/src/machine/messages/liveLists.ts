/** The one path by which edits, deletions, expiry and lost access reach the messages that are shown outside their room. */
import type { ServerFrame } from "../../protocol/frames";
import { applyListChange, ChangePosition, type ListChange } from "../model/listChanges";
import type { State } from "../model/state";

export function updateLists(state: State, frame: ServerFrame): void {
  switch (frame.type) {
    case "message_update": {
      const { id, text, edited = frame.ts } = frame;
      if (frame.deleted) publish(state, { kind: "removed", covers: (message) => message.id === id });
      else if (text !== undefined) publish(state, { kind: "edited", id, text, edited });
      return;
    }
    case "expired":
      return publish(state, {
        kind: "removed",
        covers: ({ room, ts = Infinity }) => ts < frame.before && room === (frame.room ?? room),
      });
    case "expelled":
      // With `now`, the room only has another name.
      if (frame.now === undefined) return removeFromLists(state, (room) => room === frame.room);
      return publish(state, { kind: "unknown" });
    case "gap":
    case "history_changed":
      return publish(state, { kind: "unknown" });
    case "session":
      // The previews on the screen ask again, as the open lists do.
      for (const entry of Object.values(state.linked)) entry.askedAt = 0;
  }
}

export function removeFromLists(state: State, isLost: (room: string) => boolean): void {
  publish(state, { kind: "removed", covers: ({ room }) => isLost(room) });
}

/** Applies a change to the copies that outlast their views, and passes it to the open lists. */
function publish(state: State, change: ListChange): void {
  state.search.results = state.search.results.filter((message) => applyListChange(message, change));
  for (const entry of Object.values(state.linked))
    if (entry.message && !applyListChange(entry.message, change)) entry.message = null;
  const position = new ChangePosition();
  state.listChanges.next = { change, position };
  state.listChanges = position;
}
