/**
 * Finds the items of the switcher, the dialog for going quickly to a room or a person. The items are the user's rooms
 * and conversations, other rooms, people, and the option to create a room.
 */
import {
  isExternal,
  isDirect,
  isGroup,
  isPrivate,
  titleOf,
  unreadCount,
  type State,
} from "../../machine/model/state";
import { isSearching } from "../../machine/model/onDemand";
import { nearestPlace } from "../../machine/rooms/typedNames";
import { foldText, fuzzyScore } from "../../text/fuzzy";
import { externalLabel } from "../../machine/people/knownPeople";

export interface SwitcherItem {
  kind: "room" | "person" | "group";
  /** The name of the room that the item opens. */
  room: string;
  name: string;
  /** A description beside the name. */
  description: string;
  unread: number;
  uid: string | null;
}

/** The valid names for a new room. */
const ROOM_NAME = /^[\p{L}\p{N}_.-]+$/u;

/**
 * Returns the matching items, best first. Without a query, rooms with unread messages come first, then the most
 * recently active ones.
 */
export function findSwitcherItems(state: State, query: string): SwitcherItem[] {
  const sign = query.trim()[0];
  const wanted = query.trim().replace(/^[#@&]/, "");
  const kind = sign === "@" ? "person" : sign === "#" || sign === "&" ? "room" : null;
  const all = allSwitcherItems(state).filter(
    (item) =>
      (wanted !== "" || item.room !== state.current) &&
      (kind === null || (item.kind === "room") === (kind === "room")) &&
      (sign !== "&" || isPrivate(item.room)),
  );
  const found = all
    .map((item, order) => ({ item, order, score: scoreOf(state, item, wanted) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score + unreadBonus(b.item) - a.score - unreadBonus(a.item) || a.order - b.order)
    .map(({ item }) => item);
  const meant = found.length === 0 ? nearestPlace(state, query.trim()) : undefined;
  found.push(...all.filter(({ room }) => room === meant));
  const name = wanted.toLowerCase();
  if (kind === "person" || isExternal(state) || !ROOM_NAME.test(name) || [...name].length > state.limits.room)
    return found;
  const isNew = (room: string) => !all.some((item) => item.room === room);
  const addNew = (room: string, description: string) =>
    found.push({ kind: "room", room, name: room, description, unread: 0, uid: null });
  // A message that is meant for a person must not be one key away from a public room of their name.
  const isUnsure = isSearching(state.onDemand, query);
  const isPerson = sign !== "#" && (isUnsure || state.directory.byName(name) !== undefined);
  const isFree = sign !== "&" && !isPerson && isNew(name);
  if (isFree) addNew(name, "a new room");
  if ((isFree && sign !== "#") || sign === "&")
    if (isNew(`&${name}`)) addNew(`&${name}`, "a new private room");
  return found;
}

/** A person is also found by a word of their full name, but ranks below names that match. */
function scoreOf({ directory }: State, item: SwitcherItem, wanted: string): number {
  const fullName = foldText(directory.byUid(item.uid ?? "")?.full_name ?? "");
  return Math.max(
    fuzzyScore(wanted, item.name.replace(/^&/, "")),
    fullName.includes(foldText(wanted)) && wanted !== "" ? 400 : 0,
  );
}

function describePerson({ directory, me }: State, uid: string | null): string {
  if (uid === me?.uid) return "notes to yourself";
  const person = directory.byUid(uid ?? "");
  return [
    directory.isExternal(uid) && "external",
    person?.full_name,
    person?.status,
    person?.presence === "online" ? "" : person?.presence,
  ]
    .filter(Boolean)
    .join(" · ");
}

/** Ranks rooms with unread messages above other rooms whose names match about as well. */
function unreadBonus(item: SwitcherItem): number {
  return item.unread > 0 ? 150 : 0;
}

function allSwitcherItems(state: State): SwitcherItem[] {
  const uids = new Map([...state.directory].map(({ name, uid }) => [name, uid]));
  for (const room of state.rooms) for (const user of room.users) uids.set(user.name, user.uid);
  const joined: SwitcherItem[] = [...state.rooms]
    .sort((a, b) => b.history.newestTs - a.history.newestTs)
    .map((room) => {
      const direct = isDirect(room.name);
      const name = titleOf(room);
      const uid = direct ? (room.people[0]?.uid ?? uids.get(name) ?? null) : null;
      const description = direct
        ? describePerson(state, uid)
        : isGroup(room)
          ? externalLabel(state, room)
          : room.topic;
      return {
        kind: direct ? "person" : isGroup(room) ? "group" : "room",
        room: room.name,
        name,
        description,
        unread: unreadCount(state, room),
        uid,
      };
    });
  const others: SwitcherItem[] = state.otherRooms.map((other) => ({
    kind: "room",
    room: other.name,
    name: other.name,
    description: other.topic !== "" ? other.topic : isPrivate(other.name) ? "closed" : "not joined",
    unread: 0,
    uid: null,
  }));
  const known = new Set([...joined, ...others].map((item) => item.room));
  const people: SwitcherItem[] = [...uids]
    .filter(([name]) => !known.has(`@${name}`) && `@${name}` !== state.current)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, uid]) => ({
      kind: "person",
      room: `@${name}`,
      name,
      description: describePerson(state, uid),
      unread: 0,
      uid,
    }));
  return [...joined, ...people, ...others];
}
