/** Keeps the open thread, the summaries of threads, and an edit in progress up to date with the room's events. */
import { SUMMARY_LIMITS, THREAD_IDS_MAX, WINDOW_ITEMS_MAX } from "../../protocol/limits";
import { applyUpdate, findMessage, lastSent, mergeMessage } from "../model/mergeMessages";
import type { Message, MessageChange, Room, State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { endEditOfDeleted } from "../model/drafts";

/** Returns the open thread if it belongs to this room. */
export function threadOf({ thread }: State, room: Room): Room | undefined {
  return thread?.name === room.name ? thread : undefined;
}

export function addToThreads(
  state: State,
  room: Room,
  message: Message,
  result?: ReturnType<typeof mergeMessage>,
): void {
  if (message.replyTo === null) return;
  const isCounted =
    result === "new"
      ? addToSummary(room, message, message.replyTo)
      : result === "known" && room.threads.known.has(message.id);
  if (!isCounted) markChanged(room, message.id);
  room.readMarker.mayHaveUnreadReplies = true;
  const thread = threadOf(state, room);
  if (thread && (message.replyTo === thread.threadId || findMessage(thread, message.replyTo)))
    mergeMessage(thread, { ...message }, false);
}

/** Counts a live reply in its thread's summary. Returns false if only the node can tell the result. */
function addToSummary({ threads, timeline }: Room, { id, ts, uid, from }: Message, parent: string): boolean {
  const root = threads.roots[parent] ?? parent;
  const { replies = 0, people = [], last = 0 } = threads.summaries[root] ?? {};
  const isCertain = threads.known.has(parent) && threads.changed.length === 0 && threads.awaited === 0;
  // A summary may have been read after the reply was stored, and a late reply may have replies already.
  if (!isCertain || ts <= last || lastSent(timeline)?.id !== id) return false;
  const named = people.some((one) => one.uid === uid) ? people : [...people, { uid, name: from }];
  threads.summaries[root] = {
    id: root,
    replies: Math.min(replies + 1, SUMMARY_LIMITS.replies),
    people: named.slice(0, SUMMARY_LIMITS.people),
    last: ts,
  };
  threads.roots[id] = root;
  threads.known.add(id);
  return true;
}

/** Spares the request about a message that has just been written, and so has no replies yet. */
export function noteWithoutReplies({ threads, timeline }: Room, id: string): void {
  // The set would otherwise keep the ids of all messages that the web app has dropped.
  if (threads.known.size > timeline.length + WINDOW_ITEMS_MAX) threads.known = new Set();
  threads.known.add(id);
}

/** Applies an edit, a deletion or new reactions in the room and in its open thread. */
export function changeMessage(context: UpdateContext, room: Room, id: string, change: MessageChange): void {
  for (const place of [room, threadOf(context.state, room)]) {
    if (!place) continue;
    applyUpdate(place, id, change);
    if (change.deleted && place.draft.editing === id) endEditOfDeleted(context, place);
  }
  if (change.deleted) markChanged(room, id);
  if (change.reactions) room.pinChanges++;
  // The list of threads counts replies that it does not show.
  if (context.state.panel === "threads" && change.deleted) context.state.attention.threadChanges++;
}

function markChanged(room: Room, id: string): void {
  const { threads } = room;
  if (threads.changed.length >= THREAD_IDS_MAX) forgetThreads(room);
  if (!threads.changed.includes(id)) threads.changed.push(id);
}

/** Makes the web app ask again about all threads that it shows. Until the answer, it shows what it has. */
export function forgetThreads({ threads }: Room): void {
  threads.known = new Set();
  threads.changed = [];
}
