/**
 * Finds the items of the switcher, the dialog for going quickly to a room or a person. The items are the user's rooms
 * and conversations, other rooms, people, and the option to create a room.
 */
import { isDirect, isPrivate, titleOf, unreadCount, type State } from "../../machine/model/state";
import { fuzzyScore } from "../../text/fuzzy";

export interface SwitcherItem {
  kind: "room" | "person";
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
    (item) => (kind === null || item.kind === kind) && (sign !== "&" || isPrivate(item.room)),
  );
  const found = all
    .map((item, order) => ({ item, order, score: fuzzyScore(wanted, item.name.replace(/^&/, "")) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score + unreadBonus(b.item) - a.score - unreadBonus(a.item) || a.order - b.order)
    .map(({ item }) => item);
  const name = wanted.toLowerCase();
  if (kind === "person" || !ROOM_NAME.test(name) || [...name].length > state.limits.room) return found;
  const isNew = (room: string) => room !== state.current && !all.some((item) => item.room === room);
  const addNew = (room: string, description: string) =>
    found.push({ kind: "room", room, name: room, description, unread: 0, uid: null });
  const isFree = sign !== "&" && isNew(name);
  if (isFree) addNew(name, "a new room");
  if ((isFree && sign !== "#") || sign === "&")
    if (isNew(`&${name}`)) addNew(`&${name}`, "a new private room");
  return found;
}

/** Ranks rooms with unread messages above other rooms whose names match about as well. */
function unreadBonus(item: SwitcherItem): number {
  return item.unread > 0 ? 150 : 0;
}

function allSwitcherItems(state: State): SwitcherItem[] {
  const uids = new Map<string, string>();
  for (const room of state.rooms) for (const user of room.users) uids.set(user.name, user.uid);
  const joined: SwitcherItem[] = [...state.rooms]
    .sort((a, b) => b.newestTs - a.newestTs)
    .filter((room) => room.name !== state.current)
    .map((room) => {
      const direct = isDirect(room.name);
      const name = titleOf(room);
      const description = direct ? "" : room.topic;
      return {
        kind: direct ? "person" : "room",
        room: room.name,
        name,
        description,
        unread: unreadCount(state, room),
        uid: uids.get(name) ?? null,
      };
    });
  const others: SwitcherItem[] = state.otherRooms.map((other) => ({
    kind: "room",
    room: other.name,
    name: other.name,
    description: other.topic !== "" ? other.topic : isPrivate(other.name) ? "closed" : "not entered yet",
    unread: 0,
    uid: null,
  }));
  const known = new Set([...joined, ...others].map((item) => item.room));
  const people: SwitcherItem[] = [...uids]
    .filter(([name, uid]) => uid !== state.me?.uid && !known.has(`@${name}`) && `@${name}` !== state.current)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, uid]) => ({ kind: "person", room: `@${name}`, name, description: "", unread: 0, uid }));
  return [...joined, ...people, ...others];
}
