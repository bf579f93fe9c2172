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
import { bestMatches, foldText, fuzzyScore } from "../../text/fuzzy";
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
 * Returns the rooms, conversations and people that match, best first. A sign before the name allows only its kind.
 * Without a query, rooms with unread messages come first, then the most recently active ones.
 */
export function findPlaces(state: State, query: string): SwitcherItem[] {
  return rankItems(state, eligibleItems(state, query), query);
}

/** Returns the places that match, or else the one that a typo may mean, and then the rooms that the user can create. */
export function findSwitcherItems(state: State, query: string): SwitcherItem[] {
  const { sign, wanted } = parseQuery(query);
  const all = eligibleItems(state, query);
  const found = rankItems(state, all, query);
  const meant = found.length === 0 ? nearestPlace(state, query.trim()) : undefined;
  found.push(...all.filter(({ room }) => room === meant));
  const name = wanted.toLowerCase();
  if (sign === "@" || isExternal(state) || !ROOM_NAME.test(name) || [...name].length > state.limits.room)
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

function parseQuery(query: string): { sign: string; wanted: string } {
  const sign = /^[#@&]/.exec(query.trim())?.[0] ?? "";
  return { sign, wanted: query.trim().slice(sign.length) };
}

function eligibleItems(state: State, query: string): SwitcherItem[] {
  const { sign, wanted } = parseQuery(query);
  return allSwitcherItems(state).filter(
    (item) =>
      (wanted !== "" || item.room !== state.current) &&
      (sign === "" || (item.kind === "room") === (sign !== "@")) &&
      (sign !== "&" || isPrivate(item.room)),
  );
}

function rankItems(state: State, items: SwitcherItem[], query: string): SwitcherItem[] {
  const { sign, wanted } = parseQuery(query);
  // `#ops` is not the exact name of `&ops`.
  const nameOf = ({ name }: SwitcherItem) => (sign === "#" ? name : name.replace(/^&/, ""));
  return bestMatches(wanted, items, nameOf, (item) => {
    const score = scoreOf(state, item, wanted);
    return score > 0 ? score + unreadBonus(item) : 0;
  });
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
