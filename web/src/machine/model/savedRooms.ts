/** Saves the user's rooms and the current room, for the next visit and for other tabs. */
import type { UpdateContext } from "./updateContext";
import { isArchived } from "./roomStates";
import type { State } from "./state";

export function saveRooms(context: UpdateContext): void {
  saveJoined(context);
  if (context.state.current !== "")
    context.addEffect({ type: "save_value", key: "current", value: context.state.current });
}

export function saveJoined(context: UpdateContext): void {
  context.addEffect({ type: "save_value", key: "rooms", value: JSON.stringify(namesToSave(context.state)) });
}

/** An archived room stays only for the sake of its unsent messages. */
export function namesToSave(state: State): string[] {
  const names = state.rooms.filter((room) => room.joined).map((room) => room.name);
  return names.filter((name) => !isArchived(state, name) || state.outbox.some(({ room }) => room === name));
}
