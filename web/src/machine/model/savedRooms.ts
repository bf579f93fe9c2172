/** Saves the user's rooms and the current room, for the next visit and for other tabs. */
import type { UpdateContext } from "./updateContext";

export function saveRooms(context: UpdateContext): void {
  saveJoined(context);
  if (context.state.current !== "")
    context.addEffect({ type: "save_value", key: "current", value: context.state.current });
}

export function saveJoined(context: UpdateContext): void {
  const names = context.state.rooms.filter((room) => room.joined).map((room) => room.name);
  context.addEffect({ type: "save_value", key: "rooms", value: JSON.stringify(names) });
}
