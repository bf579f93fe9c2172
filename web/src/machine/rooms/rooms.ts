/** Joins and leaves rooms, and joins the user's rooms again on a new connection. */
import type { Frame, WireMessage, RoomInfo } from "../../protocol/frames";
import { CATCH_UP_EVENTS, INITIAL_MESSAGES, ROOMS_EVERY_MS, ROOMS_FRESH_MS } from "../../protocol/limits";
import { requestMissed, requestNewest, applyDeferred, fillRoom, applyMissed } from "../messages/history";
import { clearDeletedMentions, isIgnored, clearMentions, addMention } from "../attention/mentions";
import { requestPeople } from "../people/presence";
import { Roster } from "../model/roster";
import { markRead, sendReadMarker, filterUnread } from "../attention/unread";
import {
  currentRoom,
  findRoom,
  isDirect,
  findOrAddRoom,
  isPrivate,
  unreadCount,
  DEFAULT_ROOM,
  type Room,
  type State,
} from "../model/state";
import { dropRequests, hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { isEmpty } from "../model/versionVector";
import { saveRooms, saveJoined } from "../model/savedRooms";

/** How many of a member's most recent direct conversations the page opens after a sign-in in a new browser. */
const RESTORED_CONVERSATIONS = 20;

/** Joins all of the user's rooms at the start of a session, the current one first. */
export function joinRooms(context: UpdateContext): void {
  const state = context.state;
  if (!state.rooms.some((room) => room.joined && !isDirect(room.name)))
    findOrAddRoom(state, DEFAULT_ROOM).joined = true;
  if (!findRoom(state, state.current))
    state.current = state.rooms.find((room) => room.joined)?.name ?? DEFAULT_ROOM;
  const current = currentRoom(state);
  if (current) joinRoom(context, current);
  for (const room of state.rooms)
    if (room !== current && room.name !== current?.name && room.joined) joinRoom(context, room);
  requestRooms(context);
  saveRooms(context);
}

/**
 * Joins a room. If the page still has the room's messages from an earlier connection, it requests only what it has
 * missed since.
 */
export function joinRoom(context: UpdateContext, room: Room): void {
  room.joined = true;
  room.retryJoinAt = null;
  if (isDirect(room.name)) {
    if (room.phase === "open")
      isEmpty(room.since) ? requestNewest(context, room) : requestMissed(context, room);
    else if (room.name === context.state.current) requestNewest(context, room);
    return;
  }
  const resumed = room.phase === "open";
  // A non-null `catchUpPages` stops live events from advancing `since` until the page has caught up. The page requests
  // only the events after `since`, so advancing it early would skip missed events.
  if (resumed) room.catchUpPages = 0;
  else room.phase = "loading";
  context.request(
    {
      type: "join",
      room: room.name,
      limit: resumed ? CATCH_UP_EVENTS : INITIAL_MESSAGES,
      ...(resumed ? { since: { ...room.since } } : {}),
    },
    { kind: "join", room: room.name, resumed },
  );
}

export function onRoom(context: UpdateContext, frame: Frame<"room">, resumed: boolean): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  room.topic = frame.topic;
  room.retention = frame.retention ?? 0;
  room.awaitsRetentionNotice = false;
  room.total = frame.total;
  room.users = Roster.of(frame.users);
  room.readMarker = frame.read;
  if (frame.total > frame.users.length || isPrivate(room.name)) requestPeople(context, room);
  if (resumed) applyMissed(context, room, frame, frame.since);
  else {
    fillRoom(context, room, frame.messages, frame.more);
    room.since = frame.since;
    room.catchUpPages = null;
    setFirstUnread(context, room, frame.messages);
    // Tells the user that the room did not exist, so that they notice a misspelt name.
    if (frame.created && room.name !== DEFAULT_ROOM && !isPrivate(room.name))
      room.note = { text: `#${room.name} is a new room. /remove takes it away again.`, tone: "info" };
  }
  clearDeletedMentions(context, frame);
  applyDeferred(context, room);
  markRead(context, room);
}

/**
 * Counts the messages after the read marker, and puts the "New" line above the first one. If the user has never read
 * the room, there is no marker, and no message counts as unread. In a private room without a marker, however, all
 * messages count as unread, so that the user notices being added to the room.
 */
function setFirstUnread(context: UpdateContext, room: Room, messages: WireMessage[]): void {
  const readMarker = { ...room.readMarker };
  room.readMarkerAtLoad = readMarker;
  if (isEmpty(readMarker) && !isPrivate(room.name)) return;
  const unread = filterUnread(context, readMarker, messages);
  room.unread = Math.max(unread.length, unread.length === messages.length ? room.unread : 0);
  room.firstUnread = unread[0]?.id ?? null;
  const addMentions = (context: UpdateContext, older: WireMessage[]) => {
    for (const message of [...older, ...unread]) addMention(context, room, message);
  };
  if (unread.length < messages.length || !room.hasOlder) return addMentions(context, []);
  // All loaded messages are unread. So older ones, which are not loaded, may be unread too, and may mention the user.
  context.request(
    { type: "history", room: room.name, since: readMarker, limit: CATCH_UP_EVENTS },
    {
      kind: "callback",
      onAnswer: (answer, context) => {
        const older = answer?.type === "history" ? answer.messages : [];
        addMentions(context, filterUnread(context, readMarker, older));
      },
    },
  );
}

/**
 * Opens a room, and joins it if the user is not in it. Joining a public room that does not exist creates it. For a
 * private room that the page does not know, a dialog asks first whether to create it.
 */
export function openRoom(context: UpdateContext, name: string): void {
  const state = context.state;
  const trimmed = name.trim().replace(/^#/, "");
  const normalizedName = isDirect(trimmed) ? trimmed : trimmed.toLowerCase();
  if (/^[@&]?$/.test(normalizedName) || (state.me && normalizedName === `@${state.me.name}`)) return;
  state.drawer = "none";
  const isKnown =
    findRoom(state, normalizedName) ?? state.otherRooms.find(({ name }) => name === normalizedName);
  if (isPrivate(normalizedName) && !isKnown) {
    state.overlay = { kind: "create_room", name: normalizedName, people: [] };
    return;
  }
  const previousRoom = currentRoom(state);
  if (previousRoom && previousRoom.name !== normalizedName) {
    previousRoom.following = true;
    previousRoom.newMessagesBelow = 0;
    if (previousRoom.unread === 0) previousRoom.firstUnread = null;
  }
  const room = findOrAddRoom(state, normalizedName);
  const needsJoin = !room.joined || room.phase === "none";
  state.current = normalizedName;
  if (state.connection.phase === "up") {
    if (needsJoin) joinRoom(context, room);
    else if (room.hasNewer) requestNewest(context, room);
    if (isPrivate(room.name) && !needsJoin) requestPeople(context, room);
    // The list of rooms shows whether the name has passed to another person.
    if (isDirect(room.name)) refreshRooms(context);
  } else room.joined = true;
  state.otherRooms = state.otherRooms.filter((other) => other.name !== normalizedName);
  markRead(context, room);
  saveRooms(context);
  context.addEffect({ type: "focus_composer" });
}

/** Returns the user's rooms in display order: by name, with direct conversations last. */
export function sortedRooms(state: State): Room[] {
  return [...state.rooms].sort(
    (a, b) => Number(isDirect(a.name)) - Number(isDirect(b.name)) || (a.name < b.name ? -1 : 1),
  );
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
  const room = findRoom(context.state, name);
  // Sends the read marker now, without the usual delay. Otherwise the messages that the user has just read would stay
  // unread on the server.
  if (isUp && room) sendReadMarker(context, room);
  if (isUp && !isDirect(name)) context.request({ type: "leave", room: name }, { kind: "other" });
  closeRoom(context, name);
  if (isUp) requestRooms(context);
}

export function onJoinRefused(context: UpdateContext, name: string, message: string): void {
  context.showToast(message, "warn");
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
  if (state.current === name) {
    const next = state.rooms.find((room) => room.joined);
    state.current = next?.name ?? "";
    if (next) openRoom(context, next.name);
  }
}

export function requestRooms(context: UpdateContext): void {
  context.state.roomsRequestedAt = context.now;
  if (!hasPendingRequest(context.state, (request) => request.kind === "rooms"))
    context.request({ type: "rooms" }, { kind: "rooms" });
}

/** Requests the list of rooms again when the user opens that list, so that it includes rooms created moments ago. */
export function refreshRooms(context: UpdateContext): void {
  const { connection, roomsRequestedAt } = context.state;
  if (connection.phase === "up" && context.now - roomsRequestedAt > ROOMS_FRESH_MS) requestRooms(context);
}

export function tickRooms(context: UpdateContext): void {
  const { connection, visible, roomsRequestedAt, rooms } = context.state;
  if (connection.phase !== "up") return;
  for (const room of rooms)
    if (room.retryJoinAt !== null && context.now >= room.retryJoinAt) joinRoom(context, room);
  if (!visible || context.now - roomsRequestedAt <= ROOMS_EVERY_MS) return;
  requestRooms(context);
}

export function onRooms(context: UpdateContext, entries: RoomInfo[]): void {
  const state = context.state;
  let hasOpened = state.needsConversations;
  let restored = state.needsConversations ? RESTORED_CONVERSATIONS : 0;
  for (const entry of entries) {
    if (isDirect(entry.room) && isIgnored(state, entry.user ?? entry.room.slice(1))) continue;
    // The server also lists private rooms and direct conversations that the user has closed. Such a room opens again
    // only if it has an unread message, or if the page is restoring the user's conversations in a new browser.
    const isOwn = isDirect(entry.room) || isPrivate(entry.room);
    // If this is the first room list since the page started, also opens the rooms that the user joined on other
    // devices.
    const isMissing = entry.own === true && !state.hasRoomList;
    const opensRoom =
      isMissing || (isOwn && entry.unread > 0) || ((isOwn || entry.visited) && restored-- > 0);
    const room = opensRoom ? findOrAddRoom(state, entry.room) : findRoom(state, entry.room);
    if (opensRoom && room && !room.joined) {
      joinRoom(context, room);
      hasOpened = true;
    }
    if (!room?.joined) continue;
    room.topic = entry.topic;
    room.formerName = entry.user ?? null;
    if (!isDirect(entry.room)) room.total = entry.total;
    // If the room's messages are loaded, the page counts the unread ones itself.
    if (room.phase !== "open") room.unread = entry.unread;
    room.newestTs = Math.max(room.newestTs, entry.last);
  }
  if (hasOpened) saveJoined(context);
  state.needsConversations = false;
  state.hasRoomList = true;
  state.formerConversations = entries.filter((entry) => entry.user);
  const listed = new Set(entries.map((entry) => entry.room));
  for (const mentionKey of state.lists.mentions) {
    const [name = ""] = mentionKey.split(" ");
    if (!listed.has(name) && !findRoom(state, name)) clearMentions(context, name);
  }
  state.otherRooms = entries
    .filter((entry) => !isDirect(entry.room) && !findRoom(state, entry.room)?.joined)
    .map((entry) => ({ name: entry.room, topic: entry.topic, total: entry.total }));
}
