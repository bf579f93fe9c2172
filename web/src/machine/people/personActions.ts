/**
 * Decides which actions, such as muting or removing, an administrator, an owner or a private room's manager may take on
 * another person.
 */
import type { Rank } from "../../protocol/generated";
import { isConversation, isDirect, isPrivate, DEFAULT_ROOM, type Room, type State } from "../model/state";

/** Returns whether people of this rank have the rights of an administrator. Owners have these rights too. */
export function isAdministrator(rank: Rank | undefined): boolean {
  return rank === "administrator" || rank === "owner";
}

/** Returns whether the member with this `uid` manages the private room. `uid` defaults to the signed-in user. */
export function isManager({ me }: State, room: Room, uid = me?.uid): boolean {
  return room.members.some((member) => member.uid === uid && member.manager);
}

/** Returns whether the user is the only manager of a private room that has other members. */
export function isOnlyManager(state: State, room: Room): boolean {
  const managers = room.members.filter((member) => member.manager);
  return isManager(state, room) && managers.length === 1 && room.members.length > 1;
}

/**
 * Returns whether the user may delete other people's messages in a room. The server also checks that the user outranks
 * the author.
 */
export function keepsOrder(state: State, room: Room): boolean {
  if (isDirect(room.name)) return false;
  return isPrivate(room.name) ? isManager(state, room) : isAdministrator(state.rank);
}

/** Returns whether the user may make a public room private. The lobby stays public, because everybody starts there. */
export function canClose({ rank }: State, { name }: Room): boolean {
  return isAdministrator(rank) && !isPrivate(name) && !isDirect(name) && name !== DEFAULT_ROOM;
}

/** Returns whether the user may rename and archive a room. */
export function decidesAbout(state: State, room: Room): boolean {
  return keepsOrder(state, room) && !isConversation(room) && room.name !== DEFAULT_ROOM;
}
