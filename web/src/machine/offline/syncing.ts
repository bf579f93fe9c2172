/** Keeps the offline copy current: by the live frames, and by asking the node for what those do not tell. */
import type { ClientFrame, ServerFrame, Vector } from "../../protocol/frames";
import type { CopiedRoom, CopyPage } from "../../protocol/generated";
import { SPREAD_MS } from "../../protocol/limits";
import { getsLiveEvents } from "../model/subscriptions";
import { COPY_LIMITS, dropLost } from "../model/offlineCopy";
import { TRANSIENT_ERRORS } from "../model/outboxEntry";
import { findRoom, isConversation, type Room, type State } from "../model/state";
import { UpdateContext } from "../model/updateContext";
import { isJoining } from "../rooms/joining";
import { dropReturned, onBackup, onRestore } from "./lostMessages";
import { discardCopy } from "./storing";

/** A request waits so long, so that the first screen comes first, and a burst of changes causes one request. */
const SYNC_AFTER_MS = 1000;
const RETRY_AFTER_MS = 15_000;
const SYNC_EVERY_MS = 6 * 3_600_000;
/** Saved messages of rooms that the user is not in get no live frames. */
const SYNC_UNJOINED_EVERY_MS = 300_000;
/** The request waits at most so long for the rooms to be joined, from when on their live frames come. */
const JOINS_WAIT_MS = 30_000;
const OVERTAKING_MAX = 1000;

/** A request over all its pages. `unfinished` has the entries of the room that may continue on the next page. */
interface Progress {
  since: Vector;
  listed: Set<string>;
  unfinished: CopiedRoom[];
}

type CopyRequest = Extract<ClientFrame, { type: "offline_copy" }>;

export function noteForCopy(context: UpdateContext, frame: ServerFrame): void {
  const { copy } = context.state.offline;
  switch (frame.type) {
    case "new_message":
    case "message_update":
    case "reply_broadcast":
      if ((copy.overtaking?.length ?? 0) < OVERTAKING_MAX) copy.overtaking?.push(frame);
      else syncSoon(context);
      if (!copy.applyLive(frame)) syncSoon(context);
      // Everybody in the room lacks the first message of an old thread, so the requests for it are spread widely.
      if (frame.type === "new_message" && frame.reply_to && !copy.find(frame.room, frame.reply_to))
        syncSoon(context, context.moment.random * SYNC_UNJOINED_EVERY_MS);
      return dropLost(context.state.offline, ({ id }) => id === frame.id);
    case "serves_backup":
      onBackup(context.state, frame);
      return syncSoon(context, RETRY_AFTER_MS);
    case "restored":
      return onRestore(context, frame);
    case "session":
    case "history_changed":
    case "offline_copy_changed":
    case "retention":
      // These reach many browsers at the same moment.
      return syncSoon(context, context.moment.random * SPREAD_MS);
    case "gap":
    case "saved_changed":
      return syncSoon(context);
  }
}

function syncSoon({ state, now }: UpdateContext, laterMs = 0): void {
  const { copy } = state.offline;
  copy.syncAt = Math.min(copy.syncAt, now + SYNC_AFTER_MS + laterMs);
}

export function tickSync(context: UpdateContext): void {
  const { state } = context;
  const { copy } = state.offline;
  if (copy.uid === null || copy.overtaking || state.counts.awaitsFirst) return;
  if (state.counts.hasAnswer) context.inBackground(syncIfDue);
}

function syncIfDue(context: UpdateContext): void {
  const { state, now } = context;
  const { copy } = state.offline;
  if (copy.uid === null) return;
  const rooms = copiedRooms(state);
  if (rooms.join() !== copy.askedFor) syncSoon(context);
  if (now < copy.syncAt + (isJoining(state) ? JOINS_WAIT_MS : 0)) return;
  copy.askedFor = rooms.join();
  copy.syncAt = now + SYNC_EVERY_MS;
  copy.overtaking = [];
  // Without any key, a restored node would not know that the device has something to lose.
  const dropped = copy.dropped.filter(({ room }) => !rooms.includes(room));
  const have = [...copy.rooms.values(), ...dropped].map(({ reset }) => reset.key);
  requestPage(context, { type: "offline_copy", rooms, have, since: copy.since, threads: true });
}

/** Beyond the limit, rooms go before conversations, because a quiet room may have the runbooks. */
function copiedRooms(state: State): string[] {
  const { rooms, lists } = state;
  // Without live frames, deleted texts would stay in the copy.
  const isEarly = isJoining(state);
  const joined = rooms.filter((room) => room.joined && (isEarly || getsLiveEvents(room)));
  const rank = (room: Room) => (lists.favourites.includes(room.name) ? 0 : isConversation(room) ? 2 : 1);
  if (joined.length > COPY_LIMITS.rooms)
    joined.sort((a, b) => rank(a) - rank(b) || b.history.newestTs - a.history.newestTs);
  return joined
    .slice(0, COPY_LIMITS.rooms)
    .map(({ name }) => name)
    .sort();
}

function requestPage(context: UpdateContext, request: CopyRequest, earlier?: Progress): void {
  const {
    offline: { copy },
    sessionCount,
  } = context.state;
  context.ask(request, (page, context) => {
    if (context.state.offline.copy !== copy) return;
    // The pages of two nodes do not fit together.
    if (page?.type !== "offline_copy" || context.state.sessionCount !== sessionCount) {
      copy.overtaking = null;
      // A copy that the node does not check would keep deleted texts.
      if (page?.type === "error" && !TRANSIENT_ERRORS.has(page.code)) return discardCopy(context);
      return syncSoon(context, RETRY_AFTER_MS);
    }
    if (page.restore) onRestore(context, page.restore);
    dropLost(context.state.offline, ({ uid }) => page.erased?.includes(uid) ?? false);
    const progress = earlier ?? { since: page.since, listed: new Set<string>(), unfinished: [] };
    applyPage(context, page, progress);
    if (page.next === undefined || page.next === request.after) finishSync(context, request, progress);
    else requestPage(context, { ...request, after: page.next }, progress);
  });
}

/** Each finished room counts at once, so that a poor connection makes progress too. */
function applyPage(context: UpdateContext, { rooms, next, persist }: CopyPage, progress: Progress): void {
  const { offline } = context.state;
  const entries = [...progress.unfinished, ...rooms];
  const last = next && rooms.at(-1)?.room;
  for (const { room, threads } of rooms) {
    progress.listed.add(room);
    // A tab that had no connection has missed these notices.
    const known = findRoom(context.state, room)?.threads.broadcasts ?? {};
    for (const id of threads?.broadcasts ?? []) known[id] = true;
  }
  dropLost(offline, ({ id }) => rooms.some(({ messages }) => messages.some((message) => message.id === id)));
  progress.unfinished = entries.filter(({ room }) => room === last);
  offline.copy.applyAnswer(entries.filter(({ room }) => room !== last));
  for (const change of offline.copy.overtaking ?? []) if (!offline.copy.applyLive(change)) syncSoon(context);
  if (offline.contactAt === 0) [offline.contactAt, offline.copy.since] = [context.now, progress.since];
  offline.isAllowed = persist;
  if (!persist) context.addEffect({ type: "store_copy", copy: null });
}

function finishSync(context: UpdateContext, request: CopyRequest, { since, listed }: Progress): void {
  const { offline, sessionCount } = context.state;
  const { copy } = offline;
  for (const room of copy.rooms.keys())
    if (!listed.has(room)) copy.drop(room);
    else if (!request.rooms.includes(room)) syncSoon(context, SYNC_UNJOINED_EVERY_MS);
  copy.overtaking = null;
  copy.dropped = [];
  dropReturned(context.state, since);
  // The node answers again before all messages have arrived. Only a restore declares the rest lost.
  offline.lost.isProvisional &&= offline.lost.messages.length > 0;
  if (offline.lost.isProvisional) syncSoon(context, SYNC_UNJOINED_EVERY_MS);
  copy.since = since;
  copy.syncedIn = sessionCount;
  copy.storedAt = 0;
  offline.contactAt = context.now;
}
