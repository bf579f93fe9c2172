/** Shows the offline copy in a room while no node answers. Such a room is not open, so nothing in it is marked as read. */
import { fillRoom, unloadRoom } from "../messages/history";
import { mergeMessages } from "../model/mergeMessages";
import { currentRoom, hasNode, type Room } from "../model/state";
import type { OfflineCopy } from "../model/offlineCopy";
import { isSentMessage } from "../model/timeline";
import { UpdateContext } from "../model/updateContext";
import { joinRoom } from "../rooms/joining";
import { showCopiedPages } from "./copiedPages";

/** Most connections are back within this time. The copy may have texts that were deleted, so it is not shown sooner. */
const SHOW_AFTER_MS = 1500;

export function showCopyWhileOffline(context: UpdateContext): void {
  const { state, now } = context;
  const { offline } = state;
  if (hasNode(state)) {
    offline.copy.servedAt = now;
    if (offline.isShown) replaceCopies(context);
  }
  offline.isShown = offline.contactAt > 0 && now - offline.copy.servedAt >= SHOW_AFTER_MS;
  if (offline.isShown) showCopiedPages(state);
  const room = offline.isShown ? currentRoom(state) : undefined;
  if (!room || room.isCopy || !offline.copy.rooms.has(room.name)) return;
  const copied = offline.copy.newest(room.name);
  const loaded = room.timeline.filter(isSentMessage);
  // A copy that ends before the loaded messages begin would hide the gap between them.
  const reachesLoaded = copied.findIndex(({ ts }) => ts >= (loaded[0]?.ts ?? 0)) > 0;
  const continuesUpwards = room.history.hasOlder && room.reading.following && reachesLoaded;
  if (room.phase === "open" && !continuesUpwards) return;
  if (state.directory.size === 0) state.directory = offline.copy.directory;
  fillRoom(context, room, copied, offline.copy.rooms.get(room.name)?.reset.from !== 0);
  mergeMessages(room, loaded);
  showThreads(room, offline.copy);
  room.phase = "none";
  room.isCopy = true;
}

function showThreads({ name, threads }: Room, copy: OfflineCopy): void {
  const copied = copy.rooms.get(name)?.threads;
  Object.assign(threads.roots, copied?.roots);
  for (const id of copied?.broadcasts ?? []) threads.broadcasts[id] = true;
  for (const id of Object.keys(copied?.replies ?? {})) {
    const { replies, messages } = copy.thread(name, id);
    const last = messages.findLast((message) => message.id !== id)?.ts ?? 0;
    const known = threads.summaries[id];
    // Without the first message, the copy has counted only the replies that it has seen arrive.
    const count = copy.find(name, id) ? replies : Math.max(replies, known?.replies ?? 0);
    threads.summaries[id] = { id, replies: count, last, people: known?.people ?? [] };
    threads.known.delete(id);
  }
}

/** The current room shows its copy until the node has answered. */
function replaceCopies(context: UpdateContext): void {
  for (const room of context.state.rooms.filter(({ isCopy }) => isCopy)) {
    if (room.phase === "none") joinRoom(context, room);
    if (room.phase === "none") unloadRoom(context, room);
  }
}
