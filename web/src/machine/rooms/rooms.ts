/** Joins and leaves rooms, and joins the user's rooms again on a new connection. */
import type { Frame, RoomInfo } from "../../protocol/frames";
import { requestNewest, applyDeferred, fillRoom, applyMissed } from "../messages/history";
import { showUnreadOrRead } from "../messages/jumpInRoom";
import { isIgnored } from "../attention/ignoring";
import { subscribe } from "../model/subscriptions";
import { needsOnlinePeople, requestPeople } from "../people/presence";
import { Roster } from "../model/roster";
import { sendReadMarker } from "../attention/unread";
import {
  isExternal,
  closePanel,
  currentRoom,
  isConversation,
  recount,
  titleOf,
  findRoom,
  isDirect,
  findOrAddRoom,
  isPrivate,
  unreadCount,
  DEFAULT_ROOM,
  type Room,
  type State,
} from "../model/state";
import { dropRequests, type UpdateContext } from "../model/updateContext";
import { coversMessage } from "../model/versionVector";
import { refreshRooms, relistRooms } from "../model/roomListAge";
import { saveRooms, saveJoined } from "../model/savedRooms";
import { explainedName, isArchived, noteInUse, presentName, type RoomStates } from "../model/roomStates";
import { joinInTurn, joinRoom } from "./joining";
import { beginOpening, setHeld, setJumped } from "../model/readState";
import { showFailure } from "../model/failures";

/** How many of a member's most recent direct conversations the web app opens after a sign-in in a new browser. */
const RESTORED_CONVERSATIONS = 20;

/** Joins the current room at the start of a session. The node answers in order, so this request comes first. */
export function joinCurrentRoom(context: UpdateContext): void {
  const state = context.state;
  if (!state.rooms.some((room) => room.joined && !isDirect(room.name)) && !isExternal(state))
    findOrAddRoom(state, DEFAULT_ROOM).joined = true;
  if (!findRoom(state, state.current) && !state.roomStates.sought)
    state.current = state.rooms.find((room) => room.joined)?.name ?? DEFAULT_ROOM;
  const current = currentRoom(state);
  if (!current) return;
  // A user who has written here without a connection stays with that message, and so skips what they have missed.
  const hasWritten = state.outbox.some(({ room, problem }) => room === state.current && problem === null);
  const hasSkipped = current.reading.mode === "jumped" && current.unread > 0;
  if (current.phase !== "open" || (current.reading.following && !hasWritten && !hasSkipped))
    beginOpening(current);
  else if (hasWritten) setJumped(current, true);
  joinRoom(context, current);
}

/** Shows an external member one of their rooms in place of the lobby, as soon as the web app knows one. */
export function showFirstOwnRoom(context: UpdateContext): void {
  const { state } = context;
  if (!state.roomStates.needsFirst || state.roomStates.sought) return;
  const first = sortedRooms(state).find((room) => room.joined && !isConversation(room));
  if (first) openRoom(context, first.name);
}

export function onRoom(context: UpdateContext, frame: Frame<"room">, resumed: boolean): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  room.topic = frame.topic;
  room.retention = frame.retention ?? 0;
  room.total = frame.total;
  room.users = Roster.of(frame.users);
  room.readMarker.covered = frame.read;
  if (isPrivate(room.name) || (room.name === context.state.current && needsOnlinePeople(room)))
    requestPeople(context, room);
  if (room.asksMembership) requestMembership(context, room.name);
  if (resumed) applyMissed(context, room, frame, frame.since);
  else {
    fillRoom(context, room, frame.messages, frame.more);
    room.history.since = frame.since;
    room.history.catchUpPages = null;
    // Messages between the node's count and the join did not arrive live.
    if (
      context.state.counts.hasAnswer &&
      frame.messages.some((one) => !coversMessage(room.counting.counted, one))
    )
      recount(context.state, room.name);
    // Tells the user that the room did not exist, so that they notice a misspelt name.
    if (frame.created && room.name !== DEFAULT_ROOM && !isPrivate(room.name))
      room.note = {
        text: `#${room.name} is a new room. Type /remove to delete it.`,
        tone: "info",
        endsWithMessage: true,
      };
  }
  applyDeferred(context, room);
  showUnreadOrRead(context, room);
}

/** Makes the user a member on all devices. A `join` alone does that only the first time. */
function requestMembership(context: UpdateContext, name: string): void {
  context.ask({ type: "add_member", room: name }, (answer, { state }) => {
    const room = findRoom(state, name);
    // Without an answer, the next join asks again.
    if (room && answer !== null) room.asksMembership = false;
    state.counts.membershipsFrom = state.nextRequestId;
  });
}

/**
 * Opens a room, and joins it if the user is not in it. Joining a public room that does not exist creates it. For a
 * private room that the web app does not know, a dialog asks first whether to create it.
 */
export function openRoom(context: UpdateContext, name: string): void {
  const state = context.state;
  const trimmed = name.trim().replace(/^#/, "");
  const normalizedName = isDirect(trimmed) ? trimmed : presentName(state, trimmed.toLowerCase());
  if (/^[@&]?$/.test(normalizedName)) return;
  state.drawer = "none";
  const isKnown =
    findRoom(state, normalizedName) ?? state.otherRooms.find(({ name }) => name === normalizedName);
  if (isPrivate(normalizedName) && !isKnown && !explainedName(state, normalizedName) && !isExternal(state)) {
    state.overlay = { kind: "create_room", name: normalizedName, people: [] };
    return;
  }
  const room = findOrAddRoom(state, normalizedName);
  if (room.name !== state.current) beginOpening(room);
  enterRoom(context, room);
  if (room.history.hasNewer && room.unread === 0 && state.connection.phase === "up")
    requestNewest(context, room);
  showUnreadOrRead(context, room);
}

/** Makes a room the current one, and joins it if necessary. The caller decides which message to show. */
export function enterRoom(context: UpdateContext, room: Room): void {
  const { state } = context;
  if (state.current !== room.name) turnFromRoom(context);
  if (state.current !== room.name && (!["mentions", "saved"].includes(state.panel) || state.isRoomCovered))
    closePanel(state);
  const needsJoin = !room.joined || !room.isSubscribed || room.phase === "none" || room.retryJoinAt !== null;
  // A closed private room may be a conversation, whose people come with its counts.
  if (!room.joined && isPrivate(room.name)) recount(state, room.name);
  if (!room.joined) room.asksMembership = true;
  state.isRoomUnchosen = false;
  state.roomStates.needsFirst = false;
  state.roomStates.sought = null;
  state.current = room.name;
  state.drawer = "none";
  if (state.connection.phase === "up") {
    if (needsJoin) joinRoom(context, room);
    else if (isPrivate(room.name) || needsOnlinePeople(room)) requestPeople(context, room);
    // The list of rooms shows whether the name has passed to another person.
    if (isDirect(room.name)) refreshRooms(context);
    if (isDirect(room.name) && room.people.length === 0) recount(state, room.name);
  } else room.joined = true;
  saveRooms(context);
  context.addEffect({ type: "focus_composer" });
}

/** Shows, in place of any room, that the user has not reached this one. */
export function showNoRoom(context: UpdateContext, sought: RoomStates["sought"]): void {
  const { state } = context;
  turnFromRoom(context);
  closePanel(state);
  Object.assign(state, { current: "", drawer: "none", isRoomUnchosen: false });
  state.roomStates.sought = sought;
}

function turnFromRoom(context: UpdateContext): void {
  const { state } = context;
  const previousRoom = currentRoom(state);
  if (!previousRoom) return;
  previousRoom.reading.following = true;
  previousRoom.reading.newMessagesBelow = 0;
  setHeld(previousRoom, false);
  previousRoom.reading.jumpTarget = null;
  previousRoom.reading.jumpOffset = null;
  previousRoom.reading.lastNextUnread = null;
  setJumped(previousRoom, false);
  previousRoom.reading.jumpedTo = null;
  previousRoom.reading.liveRepliesFrom = null;
  if (state.connection.phase === "up" && previousRoom.reading.readUpTo) sendReadMarker(context, previousRoom);
  if (previousRoom.reading.readUpTo) previousRoom.reading.firstUnread = previousRoom.counting.oldestUnread;
  previousRoom.reading.readUpTo = null;
  if (previousRoom.unread === 0) previousRoom.reading.firstUnread = null;
}

/** Returns the user's rooms in display order: by name, with conversations first, and then favourites. */
export function sortedRooms(state: State): Room[] {
  const keyOf = (room: Room) =>
    `${state.lists.favourites.includes(room.name) ? 1 : isConversation(room) ? 0 : 2}${titleOf(room).replace(/^&/, "").toLowerCase()}`;
  const isListed = ({ name }: Room) =>
    !isArchived(state, name) || name === state.current || state.outbox.some(({ room }) => room === name);
  const keyed = state.rooms.filter(isListed).map((room) => ({ room, key: keyOf(room) }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ room }) => room);
}

/**
 * Opens the next room in the list (`direction` 1) or the previous one (-1). If `unread` is true, it skips rooms without
 * unread messages.
 */
export function stepRoom(context: UpdateContext, direction: number, unread: boolean): void {
  const { state } = context;
  const listed = sortedRooms(state);
  const at = listed.findIndex((room) => room.name === state.current);
  for (let step = 1; step < listed.length; step++) {
    const next = listed[(at + direction * step + listed.length * 2) % listed.length];
    if (next && (!unread || unreadCount(state, next) > 0)) return openRoom(context, next.name);
  }
}

export function leaveRoom(context: UpdateContext, name: string): void {
  const isUp = context.state.connection.phase === "up";
  // The node would open the room again at the next connection.
  if (!isUp && !isDirect(name))
    return showFailure(context, "There is no connection at the moment, so you cannot leave the room.");
  const room = findRoom(context.state, name);
  // Sends the read marker now, without the usual delay. Otherwise the messages that the user has just read would stay
  // unread on the server.
  if (isUp && room) sendReadMarker(context, room);
  if (isUp) subscribe(context, name);
  if (isUp && !isDirect(name)) context.request({ type: "leave", room: name }, { kind: "other" });
  context.state.counts.membershipsFrom = context.state.nextRequestId;
  closeRoom(context, name);
}

export function onJoinRefused(context: UpdateContext, name: string, message: string): void {
  context.showToast(message, "warn");
  if (name === context.state.current) showNoRoom(context, { name, phase: "refused" });
  closeRoom(context, name);
}

/** Closes a room in this tab and in the others. */
export function closeRoom(context: UpdateContext, name: string): void {
  // The browser notifies other tabs only if the saved value changes. The value includes the time, so that it changes
  // even if the user leaves the same room twice.
  context.addEffect({ type: "save_value", key: "left", value: `${context.now} ${name}` });
  removeRoom(context, name);
  saveRooms(context);
}

export function removeRoom(context: UpdateContext, name: string): void {
  const state = context.state;
  dropRequests(state, (request) => "room" in request && request.room === name);
  state.rooms = state.rooms.filter((room) => room.name !== name);
  // The room now belongs among the other rooms.
  if (!isDirect(name)) relistRooms(context);
  if (state.thread?.name === name) closePanel(state);
  if (state.current === name) {
    const next = state.rooms.find((room) => room.joined);
    state.current = "";
    if (next) openRoom(context, next.name);
  }
}

export function tickRooms(context: UpdateContext): void {
  const { connection, rooms } = context.state;
  if (connection.phase !== "up") return;
  for (const room of rooms)
    if (room.retryJoinAt !== null && context.now >= room.retryJoinAt) {
      if (room.name === context.state.current) joinRoom(context, room);
      else {
        Object.assign(room, { isSubscribed: false, retryJoinAt: null });
        joinInTurn(context);
      }
    }
}

export function onRooms(context: UpdateContext, entries: RoomInfo[]): void {
  const state = context.state;
  let restored = state.needsConversations ? RESTORED_CONVERSATIONS : 0;
  const rooms = new Map(state.rooms.map((room) => [room.name, room]));
  for (const entry of entries) {
    if (isDirect(entry.room) && isIgnored(state, entry.user ?? entry.room.slice(1))) continue;
    // The node also lists the direct conversations that the user has closed, so they open only in a new browser.
    const opensRoom = isDirect(entry.room) && restored-- > 0;
    const room = opensRoom ? findOrAddRoom(state, entry.room) : rooms.get(entry.room);
    if (!room?.joined) continue;
    room.topic = entry.topic;
    room.formerName = entry.user ?? null;
    if (!isDirect(entry.room)) room.total = entry.total;
    room.history.newestTs = Math.max(room.history.newestTs, entry.last);
  }
  if (state.needsConversations) saveJoined(context);
  state.needsConversations = false;
  state.hasRoomList = true;
  state.formerConversations = entries.filter((entry) => entry.user ?? entry.room.startsWith("@="));
  const listed = new Set([...state.rooms.map((room) => room.name), ...state.groups]);
  noteInUse(state, (name) => !listed.has(name) && entries.some(({ room }) => room === name));
  state.otherRooms = entries
    .filter((entry) => !isDirect(entry.room) && !listed.has(presentName(state, entry.room)))
    .map((entry) => ({ name: entry.room, topic: entry.topic, total: entry.total }));
}
