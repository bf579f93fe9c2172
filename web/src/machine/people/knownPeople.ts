/** Finds people by a few letters of their names, among the people of the directory and of the user's rooms. */
import { bestMatches } from "../../text/fuzzy";
import { isDirect, type Room, type State } from "../model/state";

export interface KnownPerson {
  name: string;
  /** The user's id; null if the web app knows only the name. */
  uid: string | null;
  isHere: boolean;
}

/** `knownPeople` collects the authors of this many recent messages in each room. */
const RECENT_MESSAGES = 500;

/** `conversationPartners` looks at the authors of this many recent messages. */
const CONVERSATION_MESSAGES = 20;

/**
 * Returns the other people: first those who are online in the user's rooms, then the directory, offline members and
 * authors, then the partners of direct conversations. If several have the same name, only the first is returned.
 */
export function knownPeople({ me, rooms, directory }: State): KnownPerson[] {
  const found = new Map<string, KnownPerson>();
  const add = (name: string, uid: string | null, isHere = false) => {
    const key = name.toLowerCase();
    if (uid !== null && directory.isApp(uid)) return;
    // The user's notes are a conversation with their own name.
    const isMe = uid === null ? key === me?.name.toLowerCase() : uid === me?.uid;
    if (name !== "" && !isMe && !found.has(key)) found.set(key, { name, uid, isHere });
  };
  for (const { users } of rooms) for (const user of users) add(user.name, user.uid, true);
  for (const { name, uid, presence } of directory) add(name, uid, presence !== "offline");
  for (const { members } of rooms) for (const member of members) add(member.name, member.uid);
  for (const { timeline } of rooms)
    for (const item of timeline.slice(Math.max(0, timeline.length - RECENT_MESSAGES), timeline.length))
      if (item.kind === "message" && !item.deleted)
        add(directory.byUid(item.uid)?.name ?? item.from, item.uid);
  for (const { name, people } of rooms)
    if (isDirect(name) && !name.startsWith("@=") && !people.some(({ uid }) => directory.isApp(uid)))
      add(name.slice(1), null);
  return [...found.values()];
}

/**
 * Returns the names of the people with whom the user talks in this room: the recent authors who are in the room now.
 * Scripts are therefore left out, because they send messages without joining the room.
 */
export function conversationPartners({ me }: State, { name, timeline, users }: Room): string[] {
  if (isDirect(name)) return name.startsWith("@=") ? [] : [name.slice(1)];
  const newest = timeline.slice(Math.max(0, timeline.length - CONVERSATION_MESSAGES), timeline.length);
  const authors = newest.flatMap((item) =>
    item.kind === "message" && item.uid !== me?.uid && users.byUid(item.uid) ? [item.from] : [],
  );
  return [...new Set(authors)];
}

/**
 * Returns the people whose names match what the user has typed, best first. If no name matches exactly, adds an entry
 * with the typed name, because the server may have such a user even though `people` does not.
 */
export function findPeople(people: KnownPerson[], typed: string): KnownPerson[] {
  const query = typed.trim().replace(/^@/, "");
  if (query === "") return [];
  const matches = bestMatches(query, people, (person) => person.name);
  const isKnown = matches.some((person) => hasName(person, query));
  return isKnown ? matches : [...matches, { name: query, uid: null, isHere: false }];
}

/** Returns the uid of the person whom one of the user's rooms lists under this name, as online or as a member. */
export function listedUid({ rooms }: State, typed: string): string | undefined {
  const listed = [...rooms.flatMap(({ users }) => [...users]), ...rooms.flatMap(({ members }) => members)];
  return listed.find((person) => hasName(person, typed))?.uid;
}

/** Returns whether `typed` is this person's name, ignoring letter case and a leading `@`. */
export function hasName({ name }: { name: string }, typed: string): boolean {
  return name.toLowerCase() === typed.trim().replace(/^@/, "").toLowerCase();
}

/** Returns the person in the form that requests use: `=` and the user's id or, if the id is unknown, the name. */
export function userRef({ name, uid }: Pick<KnownPerson, "name" | "uid">): string {
  return uid === null ? name : `=${uid}`;
}

/** Returns the mark of a conversation with an external member, or else an empty text. */
export function externalLabel({ directory, me }: State, { name, people }: Room): string {
  if (!people.some(({ uid }) => uid !== me?.uid && directory.isExternal(uid))) return "";
  return isDirect(name) ? "external" : "with external";
}
