/** Drops the messages that the server has deleted because of their age. */
import type { Frame } from "../../protocol/frames";
import { forgetThreads, threadOf } from "../messages/threadUpdates";
import { recountThreads } from "../model/attention";
import { dropLost } from "../model/offlineCopy";
import { recount, type Room } from "../model/state";
import { isSentMessage } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";

export function onExpired(context: UpdateContext, { room: name, before }: Frame<"expired">): void {
  const rooms = context.state.rooms.filter((room) => name === undefined || room.name === name);
  dropLost(context.state.offline, ({ room, ts }) => (name === undefined || room === name) && ts < before);
  for (const room of rooms) {
    const thread = threadOf(context.state, room);
    if (thread) dropBefore(context, thread, before);
    // The node repeats the notice every minute, mostly without anything new.
    if (
      (room.counting.countedFromTs ?? Infinity) < before ||
      room.counting.arrivals.some(({ ts }) => ts < before)
    )
      recount(context.state, room.name);
    recountThreads(context.state.attention, room.name);
    dropBefore(context, room, before);
    room.expiredBefore = Math.max(room.expiredBefore, before);
  }
}

function dropBefore(context: UpdateContext, room: Room, before: number): void {
  const count = room.timeline.countBefore(before);
  if (count === 0) return;
  const ids = room.timeline.slice(0, count).map((item) => item.id);
  room.timeline = room.timeline.removed(0, count);
  room.history.hasOlder = false;
  forgetThreads(room);
  if (room.reading.firstUnread === null || !ids.includes(room.reading.firstUnread)) return;
  // All messages of others that are left come after the first unread one.
  const unread = room.timeline.filter(isSentMessage).filter(({ uid }) => uid !== context.state.me?.uid);
  room.reading.firstUnread = unread[0]?.id ?? null;
  room.unread = Math.min(room.unread, unread.length);
  room.mentions = Math.min(room.mentions, room.unread);
}
