/** Reads the replies of the open thread that were on the screen. */
import { lastReadOnScreen, type Screen } from "../attention/reading";
import { findMessage } from "../model/mergeMessages";
import { isHeld } from "../model/readState";
import { currentRoom, recount } from "../model/state";
import { isSentMessage } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";
import { onThreadState } from "./following";

export function onRepliesSeen(context: UpdateContext, ...screen: Screen): void {
  const { state } = context;
  const { thread, attention } = state;
  // Until the node has sent the thread's state, the web app cannot tell where the unread replies begin.
  if (!thread?.threadId || thread.phase !== "open" || attention.openThread === null) return;
  const firstUnread = attention.unreadThreads.byId(thread.threadId)?.first_unread;
  // A reply that is not loaded yet is on no screen.
  const unreadFromTs = firstUnread === undefined ? null : (findMessage(thread, firstUnread)?.ts ?? 0);
  const last = lastReadOnScreen(state, thread, screen, unreadFromTs);
  if (!last) return;
  const reply = thread.timeline
    .filter(isSentMessage)
    .findLast(({ ts, replyTo, deleted }) => ts <= last.ts && replyTo !== null && !deleted);
  const seenTs = currentRoom(state)?.threads.seen[thread.threadId] ?? 0;
  if (reply && (reply.ts > seenTs || reply.ts >= (unreadFromTs ?? Infinity))) readThread(context, reply.id);
}

export function onThreadScrolled({ state: { thread } }: UpdateContext, following: boolean): void {
  if (thread) thread.reading.following = following;
}

/** Ends the jump to the first unread reply, after the view has scrolled to it. */
export function finishThreadJump({ state: { thread } }: UpdateContext): void {
  if (thread) thread.reading.jumpTarget = null;
}

/** Marks the replies of the open thread as read, up to the one with this id. */
export function readThread(context: UpdateContext, id: string): void {
  const { state } = context;
  const room = currentRoom(state);
  if (!room || state.thread?.isCopy || isHeld(room) || state.connection.phase !== "up") return;
  const root = state.thread?.threadId;
  if (root) room.threads.seen[root] = state.thread?.timeline.byId(id)?.ts ?? 0;
  context.ask({ type: "read_thread", id }, (answer, context) => {
    if (answer?.type === "thread_state") onThreadState(context, answer);
    else if (root && !answer) delete room.threads.seen[root];
  });
  if (room.unread > 0) recount(state, room.name);
}
