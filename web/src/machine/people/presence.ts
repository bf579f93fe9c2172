/** Keeps track of the people in a room: who is there, who joins or leaves, and who is typing. */
import type { Frame, UserRef } from "../../protocol/frames";
import type { MemberInfo, PersonPresence } from "../../protocol/generated";
import { TYPING_TIMEOUT_MS } from "../../protocol/limits";
import { Roster } from "../model/roster";
import { isIgnored } from "../attention/ignoring";
import {
  findRoom,
  isPrivate,
  type TimelineItem,
  type PresenceChange,
  type Room,
  type State,
} from "../model/state";
import { insert, remove, replace } from "../model/mergeMessages";
import { isUnsent } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";

export function onUserJoin(context: UpdateContext, frame: Frame<"user_join">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  room.total = frame.total;
  const { uid } = frame.user;
  const wasPresent = room.users.byUid(uid) !== undefined;
  room.users = room.users.updated([frame.user], []);
  setPresence(context.state, [uid], frame.user.away ? "away" : "online");
  if (!wasPresent) addPresenceNotice(context, room, { user: frame.user, kind: "online" });
}

export function onUserLeave(context: UpdateContext, frame: Frame<"user_leave">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  room.total = frame.total;
  room.users = room.users.updated([], [frame.uid]);
  stopTyping(room, frame.uid);
  const kind = frame.reason === "leave" ? "left" : "offline";
  if (kind === "offline") setPresence(context.state, [frame.uid], kind);
  addPresenceNotice(context, room, { user: { name: frame.user, uid: frame.uid }, kind });
}

function setPresence(state: State, uids: string[], presence: PersonPresence): void {
  const changed = uids.flatMap((uid) => {
    const person = state.directory.byUid(uid);
    return person && person.presence !== presence ? { ...person, presence } : [];
  });
  if (changed.length > 0) state.directory = state.directory.updated(changed);
}

/** With more people online, a room is crowded, and the web app lists only the first of them. */
const CROWDED_ABOVE = 500;

export function needsOnlinePeople({ total, users }: Room): boolean {
  return total > users.length && total <= CROWDED_ABOVE;
}

/** Requests all people in a room. For a private room, the answer also lists the members who are offline. */
export function requestPeople(context: UpdateContext, room: Room): void {
  context.request({ type: "who", room: room.name }, { kind: "other" });
}

export function onUserListUpdate(context: UpdateContext, frame: Frame<"user_list_update">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  room.total = frame.total;
  const users = frame.users ? Roster.of(frame.users) : room.users;
  room.users = users.updated(frame.joined ?? [], frame.left ?? []);
  setPresence(context.state, frame.left ?? [], "offline");
  const joined = (isAway: boolean) =>
    (frame.joined ?? []).filter(({ away = false }) => away === isAway).map(({ uid }) => uid);
  setPresence(context.state, joined(false), "online");
  setPresence(context.state, joined(true), "away");
  if (frame.members) changeMembers(context, room, frame.members);
}

/** Replaces the list of a private room's members, and shows in the timeline who was added or removed. */
function changeMembers(context: UpdateContext, room: Room, members: MemberInfo[]): void {
  const former = room.members;
  room.members = members;
  // The first list after opening the room has no predecessor to compare with, so it causes no notices.
  if (former.length === 0) return;
  for (const user of former)
    if (!hasUser(members, user)) addPresenceNotice(context, room, { user, kind: "removed" });
  for (const user of members)
    if (!hasUser(former, user)) addPresenceNotice(context, room, { user, kind: "added" });
}

function hasUser(members: MemberInfo[], { uid }: UserRef): boolean {
  return members.some((member) => member.uid === uid);
}

export function onAway(context: UpdateContext, frame: Frame<"away">): void {
  const room = findRoom(context.state, frame.room);
  const user = room?.users.byUid(frame.uid);
  if (room && user) room.users = room.users.updated([{ ...user, away: frame.on }], []);
  setPresence(context.state, [frame.uid], frame.on ? "away" : "online");
}

/**
 * Shows in the timeline that a guest has come or gone, or that somebody was added to or removed from a private room. If
 * the timeline already ends with such a notice, that notice is extended. A guest's coming and going cancel out.
 */
function addPresenceNotice(context: UpdateContext, room: Room, change: PresenceChange): void {
  const { user } = change;
  if (room.phase !== "open" || room.history.hasNewer || user.uid === context.state.me?.uid) return;
  const { directory, onDemand } = context.state;
  const isMember = directory.byUid(user.uid) ? directory.isMember(user.uid) : onDemand.lacksPeople;
  if (!isMembership(change) && isMember) return;
  // Removing a member from a private room also makes them leave it. The web app shows only "removed", not "left" too.
  if (!isMembership(change) && room.members.length > 0 && !hasUser(room.members, user)) return;
  const last = room.timeline.findLast((item): item is TimelineItem => !isUnsent(item));
  if (last?.kind !== "notice") {
    insert(room, {
      kind: "notice",
      id: `notice-${context.state.nextId++}`,
      // Places the notice directly below the newest message. The notice gets that message's timestamp; ties are sorted
      // by `origin`, and "~" sorts after the `origin` of every message.
      ts: room.history.newestTs,
      origin: "~",
      changes: [change],
    });
    return;
  }
  const changes = foldChanges(last.changes, change);
  if (changes.length === 0) remove(room, last);
  else replace(room, last, { ...last, changes });
}

function foldChanges(changes: PresenceChange[], change: PresenceChange): PresenceChange[] {
  const earlier = changes.find(({ user }) => user.uid === change.user.uid);
  if (!earlier) return [...changes, change];
  const others = changes.filter((other) => other !== earlier);
  if (isMembership(change)) return [...others, change];
  return isMembership(earlier) || earlier.kind === change.kind ? changes : others;
}

function isMembership({ kind }: PresenceChange): boolean {
  return kind === "added" || kind === "removed";
}

export function onTyping(context: UpdateContext, frame: Frame<"typing">): void {
  const room = findRoom(context.state, frame.room);
  if (!room || frame.uid === context.state.me?.uid || isIgnored(context.state, frame.user, frame.uid)) return;
  stopTyping(room, frame.uid);
  // A typing notification from another node can arrive after its author was removed from a private room. The web app
  // ignores it.
  if (frame.on && (!isPrivate(room.name) || room.users.byUid(frame.uid)))
    room.typing.push({ uid: frame.uid, name: frame.user, until: context.now + TYPING_TIMEOUT_MS });
}

/**
 * Removes a user from the typing list. The list is replaced only if the user is in it, because every new list makes the
 * views update.
 */
export function stopTyping(room: Room, uid: string): void {
  if (room.typing.some((typist) => typist.uid === uid))
    room.typing = room.typing.filter((typist) => typist.uid !== uid);
}

export function expireTyping(context: UpdateContext): void {
  for (const room of context.state.rooms) {
    if (room.typing.some((typist) => typist.until <= context.now)) {
      room.typing = room.typing.filter((typist) => typist.until > context.now);
    }
  }
}
