/**
 * Asks the node for the counts of unread messages, one request at a time. The answer for all rooms also says which
 * rooms are the user's, so the web app opens and closes rooms by it.
 */
import type { Frame, ServerFrame, Vector } from "../../protocol/frames";
import type { RoomUnread } from "../../protocol/generated";
import { RECOUNTED_ROOMS_MAX } from "../../protocol/limits";
import { countingFields } from "../attention/mentions";
import { alertForMissedCount } from "../attention/notifications";
import { isReadingNewest, sendReadMarker, setCounts } from "../attention/unread";
import { showUnreadOrRead } from "../messages/jumpInRoom";
import { RETRY_WAIT_MS, TRANSIENT_ERRORS } from "../messages/outbox";
import { refreshIfOtherLog } from "../messages/reloadMessages";
import { getsLiveEvents, isSessionFull } from "../model/subscriptions";
import { recountThreads } from "../model/attention";
import { findMessage } from "../model/mergeMessages";
import { relistRooms } from "../model/roomListAge";
import { saveJoined } from "../model/savedRooms";
import {
  ALL_ROOMS,
  findOrAddRoom,
  findRoom,
  isDirect,
  newRoom,
  recount,
  type Room,
  type State,
} from "../model/state";
import { inCurrentRoom, type UpdateContext } from "../model/updateContext";
import { coversMessage, isEmpty } from "../model/versionVector";
import { joinInTurn } from "./joining";
import { moveConversation } from "./renames";
import { followLeave } from "./roomNotices";
import { showFirstOwnRoom, removeRoom } from "./rooms";
import { noteInUse, presentName } from "../model/roomStates";
import { setHeld } from "../model/readState";

/** The pause after the node has refused to count all rooms, for example because it cannot read a keyword. */
const REFUSED_WAIT_MS = 30_000;

/** A request for counts, over all its pages. */
interface CountRequest {
  /** A room, or `ALL_ROOMS`. */
  scope: string;
  /** The id of the request for the first page. */
  id: number;
  /** The entries of the earlier pages, each with the events that it includes. */
  entries: [RoomUnread, Vector][];
}

export function onUnreadChanged(
  { state }: UpdateContext,
  { room: name, reply, only_read }: Frame<"unread_changed">,
): void {
  const room = findRoom(state, name ?? "");
  if (reply !== undefined && getsLiveEvents(room)) return;
  if (only_read && !room?.unread && !state.counts.isAsking) return;
  if (reply === undefined && !only_read) recountThreads(state.attention, name);
  recount(state, name ?? ALL_ROOMS);
}

/** Asks for the counts that are out of date, unless a request is in flight. */
export function requestStaleCounts(context: UpdateContext): void {
  const { counts, connection, rooms } = context.state;
  const [first] = counts.stale;
  if (first === undefined || counts.isAsking || connection.phase !== "up" || context.now < counts.notBefore)
    return;
  const isAll = counts.stale.includes(ALL_ROOMS) || counts.stale.length > RECOUNTED_ROOMS_MAX;
  counts.stale = isAll ? [] : counts.stale.slice(1);
  // The node has to know first what the user has read here.
  for (const room of rooms) if (isAll || room.name === first) sendReadMarker(context, room);
  requestPage(context, { scope: isAll ? ALL_ROOMS : first, id: context.state.nextRequestId, entries: [] });
}

/** Asks for all counts on a new connection. The current room waits for them before it goes to its first unread message. */
export function requestFirstCounts(context: UpdateContext): void {
  context.state.counts.awaitsFirst = true;
  context.inBackground(requestStaleCounts);
}

function requestPage(context: UpdateContext, request: CountRequest, after?: string): void {
  context.state.counts.isAsking = true;
  const room = request.scope === ALL_ROOMS ? {} : { room: request.scope };
  context.ask(
    {
      type: "unread",
      ...room,
      ...(after === undefined ? {} : { after }),
      ...countingFields(context.state),
      folded: context.state.foldsReplies,
    },
    (answer, context) => {
      context.state.counts.isAsking = false;
      if (answer?.type === "unread") onPage(context, request, answer);
      else onFailure(context, request, answer);
      const { counts } = context.state;
      counts.awaitsFirst &&= counts.isAsking;
      if (!counts.isAsking && counts.stale.length === 0 && counts.unnamed.length > 0) counts.unnamed = [];
      inCurrentRoom(context, showUnreadOrRead);
    },
  );
}

function onFailure(context: UpdateContext, { scope }: CountRequest, answer: ServerFrame | null): void {
  const { state, now } = context;
  if (answer?.type !== "error" || TRANSIENT_ERRORS.has(answer.code)) {
    recount(state, scope);
    state.counts.notBefore = now + RETRY_WAIT_MS;
  } else if (scope === ALL_ROOMS) {
    // Meanwhile the web app opens the rooms that the browser has saved, and counts their live messages.
    if (!state.counts.hasAnswer)
      context.showToast(`Unread messages cannot be counted: ${answer.message}`, "warn");
    Object.assign(state.counts, { hasAnswer: true, notBefore: now + REFUSED_WAIT_MS, unnamed: [] });
    recount(state, ALL_ROOMS);
    joinInTurn(context);
  } else state.rooms = state.rooms.filter((room) => room.joined || room.name !== scope);
}

function onPage(context: UpdateContext, request: CountRequest, page: Frame<"unread">): void {
  const { state } = context;
  const entries = [
    ...request.entries,
    // The node may have counted before the web app moved to a room's present name.
    ...page.rooms.map((entry): [RoomUnread, Vector] => [
      { ...entry, room: findRoom(state, entry.room) ? entry.room : presentName(state, entry.room) },
      page.since,
    ]),
  ];
  if (page.next !== undefined) return requestPage(context, { ...request, entries }, page.next);
  state.counts.hasAnswer = true;
  refreshIfOtherLog(context, page.origin);
  const rooms = entries.map(([entry]) => entry);
  const groups = rooms.filter(({ room, people }) => people && !isDirect(room)).map(({ room }) => room);
  state.groups = [...new Set([...(request.scope === ALL_ROOMS ? [] : state.groups), ...groups])];
  if (state.otherRooms.some(({ name }) => groups.includes(name)))
    state.otherRooms = state.otherRooms.filter(({ name }) => !groups.includes(name));
  for (const entry of rooms) followPartner(context, request.scope, entry);
  if (request.scope === ALL_ROOMS) {
    joinInTurn(context);
    if (request.id >= state.counts.membershipsFrom) followMemberships(context, rooms);
    else recount(state, ALL_ROOMS);
    if (rooms.some(({ room }) => hasPartnerLostName(state, room))) relistRooms(context);
    checkUnlisted(context, new Set(rooms.map(({ room }) => room)), page.since);
  }
  for (const [entry, since] of entries) applyEntry(context, entry, since, request.id);
  if (request.scope === ALL_ROOMS) state.counts.loadedAtReconnect = null;
  showFirstOwnRoom(context);
}

/** Returns whether the partner has lost their name since the last list of rooms. A new list tells which name it was. */
function hasPartnerLostName({ formerConversations }: State, room: string): boolean {
  return room.startsWith("@=") && !formerConversations.some((known) => known.room === room);
}

/** Moves a direct conversation whose partner has taken another name. */
function followPartner(context: UpdateContext, scope: string, entry: RoomUnread): void {
  if (!isDirect(entry.room) || entry.room.startsWith("@=")) return;
  const isSame = ({ name, people }: Room) =>
    name === scope || (people[0] && people[0].uid === entry.people?.[0]?.uid);
  const former = context.state.rooms.find(
    (room) => isDirect(room.name) && room.name !== entry.room && isSame(room),
  );
  if (former) moveConversation(context, former.name, entry.room);
}

/** Opens the rooms of which the user is a member, and closes those that the user has left on another device. */
function followMemberships(context: UpdateContext, entries: RoomUnread[]): void {
  const { state } = context;
  noteInUse(state, (name) => entries.some(({ room }) => room === name));
  const own = entries.filter(({ room, membership }) => membership === "member" && !isDirect(room));
  const known = new Set(state.rooms.map(({ name }) => name));
  const added = new Set(own.map(({ room }) => room).filter((name) => !known.has(name)));
  for (const name of added) state.rooms.push(newRoom(name, state.drafts.get(name)));
  if (added.size > 0) state.otherRooms = state.otherRooms.filter(({ name }) => !added.has(name));
  const missing = own.map(({ room }) => findOrAddRoom(state, room)).filter((room) => !room.joined);
  joinInTurn(context, missing);
  if (missing.length > 0) saveJoined(context);
  for (const { room, membership } of entries)
    if (membership === "left" && known.has(room)) followLeave(context, room);
}

function checkUnlisted(context: UpdateContext, listed: Set<string>, since: Vector): void {
  const unlisted = context.state.rooms.filter(({ name }) => !listed.has(name));
  // A mention that arrived after the count keeps its room in the list.
  for (const { name, joined, counting } of unlisted)
    if (!joined && counting.arrivals.every((one) => coversMessage(since, one))) removeRoom(context, name);
  // The partner may have taken another name since the browser saved the conversation. The node knows the former one.
  const unknown = unlisted.filter(
    (room) => isDirect(room.name) && room.people.length === 0 && isEmpty(room.counting.counted),
  );
  for (const room of unknown.slice(0, RECOUNTED_ROOMS_MAX / 2)) {
    room.counting.counted = since;
    recount(context.state, room.name);
  }
}

function applyEntry(context: UpdateContext, entry: RoomUnread, since: Vector, requestId: number): void {
  const { state } = context;
  const isNew = !findRoom(state, entry.room);
  if (isNew && entry.mentions === 0) return;
  const room = findOrAddRoom(state, entry.room);
  // Only the list of rooms has the name that a partner has lost.
  if (room.name.startsWith("@=") && room.formerName === null) relistRooms(context);
  room.people = entry.people ?? [];
  room.history.newestTs = Math.max(room.history.newestTs, entry.last);
  if (entry.people && entry.membership === "member" && (isNew || !room.joined)) {
    joinInTurn(context, [room]);
    saveJoined(context);
  }
  if (!room.readMarker.isPending && room.readMarker.readBeforeRequest <= requestId) {
    // Another device has marked as unread what was read here. Reading it again at once would undo that.
    const isMarked = room.unread === 0 && entry.first && findMessage(room, entry.first.id);
    if (isMarked && isReadingNewest(context, room)) setHeld(room, true);
    // The user may have read the room elsewhere since this browser saved the mark.
    if (state.counts.awaitsFirst && entry.count === 0) setHeld(room, false);
    const missed = entry.mentions - room.mentions;
    if (missed > 0 && getsOnlyCount(state, room) && !isReadingNewest(context, room))
      alertForMissedCount(context, room, missed);
    setCounts(state, room, entry, since);
  } else if (!isReadingNewest(context, room) && (getsLiveEvents(room) || !isSessionFull(state))) {
    // The user has read the room while the node was counting.
    recount(state, room.name);
    state.counts.notBefore = context.now + RETRY_WAIT_MS;
  }
  if (!room.joined && room.unread === 0) removeRoom(context, room.name);
}

/** Returns whether the web app has just reconnected, and will not get the room's missed messages, which would alert. */
function getsOnlyCount(state: State, room: Room): boolean {
  const { loadedAtReconnect: loaded } = state.counts;
  if (loaded === null) return false;
  return !room.joined || !loaded.includes(room.name) || (!getsLiveEvents(room) && isSessionFull(state));
}
