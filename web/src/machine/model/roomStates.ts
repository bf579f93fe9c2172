/**
 * The renamed and archived rooms that the node has reported. They are kept by name, also for rooms that are not open.
 */
export interface RoomStates {
  archived: string[];
  /** Each name that the node has explained, with the room's present name. That is empty if there is no such room. */
  names: [string, string][];
  /** Whether the node has refused an external member the lobby, and the web app has yet to show one of their rooms. */
  needsFirst: boolean;
  /** The place that the user has named and not reached. Meanwhile no room is shown, so that their words go to no other. */
  sought: { name: string; phase: "unchecked" | "asking" | "missing" | "refused" } | null;
}

export function initialRoomStates(): RoomStates {
  return { archived: [], names: [], needsFirst: false, sought: null };
}

type Holder = { roomStates: RoomStates };

export function isArchived({ roomStates }: Holder, name: string): boolean {
  return roomStates.archived.includes(name);
}

/** Returns the present name of a room that the node has explained, or else nothing. */
export function explainedName({ roomStates }: Holder, name: string): string | undefined {
  return roomStates.names.find(([asked]) => asked === name)?.[1];
}

export function presentName(state: Holder, name: string): string {
  return explainedName(state, name) || name;
}

export function explainNames({ roomStates }: Holder, names: string[], present: string): void {
  const others = roomStates.names.filter(([name]) => !names.includes(name));
  roomStates.names = [...others, ...names.map((name): [string, string] => [name, present])];
}

/** Notes that a list of the node has these rooms. No list has an archived one. */
export function noteInUse({ roomStates }: Holder, isListed: (name: string) => boolean): void {
  if (roomStates.archived.some(isListed))
    roomStates.archived = roomStates.archived.filter((name) => !isListed(name));
}
