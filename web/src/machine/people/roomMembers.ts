/** The members of a room, online or not, and bringing people into an open room. */
import type { UserRef } from "../../protocol/frames";
import type { PersonPresence } from "../../protocol/generated";
import { Roster } from "../model/roster";
import { findRoom, signedName, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "./accountRequests";
import { userRef, type KnownPerson } from "./knownPeople";
import { showFailure } from "../model/failures";

export interface RoomPerson {
  name: string;
  uid: string;
  presence: PersonPresence;
}

const PRESENCE_ORDER: PersonPresence[] = ["online", "away", "offline"];

/** Reads the members of an open room, page by page. */
export function requestMembers(context: UpdateContext, name: string): void {
  context.inBackground((later) => requestPage(later, name));
}

function requestPage(context: UpdateContext, name: string, soFar: UserRef[] = [], after?: string): void {
  context.ask(
    { type: "room_members", room: name, bounded: true, ...(after === undefined ? {} : { after }) },
    (page, context) => {
      const room = findRoom(context.state, name);
      if (!room || page?.type !== "room_members") return;
      room.lacksMembers = page.partial === true;
      const members = [...soFar, ...page.members];
      if (page.next === undefined) room.openMembers = Roster.of(members);
      else requestPage(context, name, members, page.next);
    },
  );
}

/** Returns the room's members and the guests who are online in it: first who is online, then by name. */
export function roomPeople({ directory, onDemand }: State, room: Room): RoomPerson[] {
  const people = new Map<string, RoomPerson>();
  // A member can be online without having this room open.
  for (const { name, uid } of room.members)
    people.set(uid, { name, uid, presence: directory.byUid(uid)?.presence ?? "offline" });
  for (const { name, uid } of room.openMembers ?? []) {
    const person = directory.byUid(uid);
    if (person ? !person.guest : onDemand.lacksPeople)
      people.set(uid, { name: person?.name ?? name, uid, presence: person?.presence ?? "offline" });
  }
  for (const { name, uid, away } of room.users)
    people.set(uid, { name, uid, presence: away ? "away" : "online" });
  // A tab that watches people does not hear who comes and goes in a crowded room.
  for (const uid of onDemand.shown) {
    const person = people.get(uid);
    if (person) person.presence = directory.byUid(uid)?.presence ?? person.presence;
  }
  const rank = ({ presence }: RoomPerson) => PRESENCE_ORDER.indexOf(presence);
  return [...people.values()].sort(
    (a, b) => rank(a) - rank(b) || (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1),
  );
}

export function isInRoom(room: Room, uid: string): boolean {
  return (
    Boolean(room.users.byUid(uid) ?? room.openMembers?.byUid(uid)) ||
    room.members.some((one) => one.uid === uid)
  );
}

/** Makes these people members of an open room. Toasts show the results. */
export function addMembers(
  context: UpdateContext,
  room: string,
  people: Pick<KnownPerson, "name" | "uid">[],
): void {
  for (const person of people)
    requestAnswer(context, { type: "add_member", room, user: userRef(person) }, (answer, context) => {
      if (answer.type === "error") showFailure(context, answer.message);
      else showAdded(context, room, person.name);
    });
}

export function showAdded(context: UpdateContext, room: string, name: string): void {
  context.showToast(`${name} is in ${signedName(room)} now.`);
}
