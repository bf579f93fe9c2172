/** Shows the offline copy in a room while no node answers. Such a room is not open, so nothing in it is marked as read. */
import { fillRoom, unloadRoom } from "../messages/history";
import { mergeMessages } from "../model/mergeMessages";
import { currentRoom, hasNode } from "../model/state";
import { isSentMessage } from "../model/timeline";
import { UpdateContext } from "../model/updateContext";
import { joinRoom } from "../rooms/joining";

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
  const room = offline.isShown ? currentRoom(state) : undefined;
  if (!room || room.isCopy || !offline.copy.rooms.has(room.name)) return;
  const copied = offline.copy.newest(room.name);
  const loaded = room.timeline.filter(isSentMessage);
  const continuesUpwards =
    room.hasOlder && room.following && copied.findIndex(({ id }) => id === loaded[0]?.id) > 0;
  if (room.phase === "open" && !continuesUpwards) return;
  if (state.directory.size === 0) state.directory = offline.copy.directory;
  fillRoom(context, room, copied, offline.copy.rooms.get(room.name)?.reset.from !== 0);
  mergeMessages(room, loaded);
  room.phase = "none";
  room.isCopy = true;
}

/** The current room shows its copy until the node has answered. */
function replaceCopies(context: UpdateContext): void {
  for (const room of context.state.rooms.filter(({ isCopy }) => isCopy)) {
    if (room.phase === "none") joinRoom(context, room);
    if (room.phase === "none") unloadRoom(context, room);
  }
}
