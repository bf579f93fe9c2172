/** Opens the conversation with one or more people. The node finds the same one again for the same people. */
import type { Frame } from "../../protocol/frames";
import { findOrAddRoom, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { openRoom } from "./rooms";

export function showConversation(context: UpdateContext, found: Frame<"conversation">): void {
  openRoom(context, addConversation(context.state, found).name);
}

export function addConversation(state: State, { room: name, people }: Frame<"conversation">): Room {
  const room = findOrAddRoom(state, name);
  room.people = people;
  if (people.length > 1 && !state.groups.includes(name)) state.groups.push(name);
  return room;
}
