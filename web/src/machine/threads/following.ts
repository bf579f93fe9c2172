/** Follows threads, and keeps their unread marks as the node has them. */
import type { Frame } from "../../protocol/frames";
import type { ThreadState } from "../../protocol/generated";
import { alertForMissedReplies, alertForReply } from "../attention/notifications";
import { countFollowedReply } from "../attention/unread";
import { RETRY_WAIT_MS, TRANSIENT_ERRORS } from "../messages/outbox";
import { RECENT_NOTIFICATIONS_MAX } from "../model/attention";
import { IndexedList } from "../model/indexedList";
import { currentRoom, findRoom, foldsRepliesIn } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestWithToast } from "../people/accountRequests";
import { openRoom } from "../rooms/rooms";
import { openThread } from "./threads";
import { coversAll, coversMessage } from "../model/versionVector";

/** Asks for the unread threads if they are out of date. A read marker that is about to go out would change the answer. */
export function requestStaleThreads(context: UpdateContext): void {
  const { attention, connection } = context.state;
  if (
    attention.threadsAre !== "stale" ||
    attention.isAskingThreads ||
    context.now < attention.threadsNotBefore
  )
    return;
  const room = currentRoom(context.state);
  const isMarkerDue =
    room?.readMarker.isPending && !coversAll(room.readMarker.covered, room.readMarker.seenEvents);
  if (connection.phase === "up" && !isMarkerDue) requestUnreadThreads(context);
}

export function requestUnreadThreads(
  context: UpdateContext,
  soFar: ThreadState[] = [],
  before?: number,
): void {
  const { attention } = context.state;
  if (before === undefined) attention.threadsAre = "current";
  attention.isAskingThreads = true;
  const page = before === undefined ? {} : { before };
  context.ask({ type: "followed_threads", unread: true, ...page }, (answer, context) => {
    const { attention } = context.state;
    attention.isAskingThreads = false;
    if (answer?.type === "followed_threads") {
      const threads = [...soFar, ...answer.threads];
      if (attention.threadsAre === "doubtful")
        attention.threadsAre = threads.length > 0 ? "stale" : "current";
      if (answer.next !== undefined && answer.next < (before ?? Infinity))
        requestUnreadThreads(context, threads, answer.next);
      else takeUnreadThreads(context, threads);
    } else if (answer?.type === "error" && !TRANSIENT_ERRORS.has(answer.code)) {
      attention.threadsAre = "current";
      attention.unreadThreads = new IndexedList();
    } else {
      attention.threadsAre = "stale";
      attention.threadsNotBefore = context.now + RETRY_WAIT_MS;
    }
  });
}

/** Only the node knows which replies notify the user. After a reconnect, its list is all that tells of missed ones. */
function takeUnreadThreads(context: UpdateContext, threads: ThreadState[]): void {
  const { attention } = context.state;
  if (attention.mayHaveMissedReplies) {
    for (const thread of threads)
      if (thread.unread > (attention.unreadThreads.byId(thread.id)?.unread ?? 0))
        alertForMissedReplies(context, thread);
  }
  attention.mayHaveMissedReplies = false;
  attention.unreadThreads = new IndexedList(threads);
}

/** Without `thread`, any of the user's threads may have changed. */
export function onThreadsChanged(context: UpdateContext, thread?: ThreadState): void {
  const { attention, panel } = context.state;
  if (thread) onThreadState(context, thread);
  // The awaited list may be older or newer than the notice.
  if (!thread || attention.isAskingThreads) attention.threadsAre = "stale";
  if (!thread || panel === "threads") attention.threadChanges++;
}

export function onThreadCalled(
  context: UpdateContext,
  { message, state: thread }: Frame<"thread_called">,
): void {
  const { state } = context;
  const room = findRoom(state, message.room);
  // The node may have counted before this tab's marker arrived. With folded replies, that marker changes no thread.
  const isPassed = room && !foldsRepliesIn(state, room) && coversMessage(room.readMarker.covered, message);
  onThreadsChanged(context, isPassed ? undefined : thread);
  if (state.attention.replies.includes(message.id)) return;
  state.attention.replies = [...state.attention.replies, message.id].slice(-RECENT_NOTIFICATIONS_MAX);
  state.notificationCount++;
  if (!room) return;
  countFollowedReply(state, room, message.id);
  alertForReply(context, room, message);
}

export function onThreadState(
  { state: { attention, thread: shown } }: UpdateContext,
  thread: ThreadState,
): void {
  const others = attention.unreadThreads.all.filter(({ id }) => id !== thread.id);
  attention.unreadThreads = new IndexedList(
    thread.unread > 0 && thread.following ? [...others, thread].sort((a, b) => b.last - a.last) : others,
  );
  if (!shown || (shown.threadId !== thread.id && !shown.timeline.byId(thread.id))) return;
  if (attention.openThread?.id === thread.id) attention.openThread.following = thread.following;
  else attention.openThread = { ...thread };
}

/** Asks whether the user follows the open thread, and where its unread replies begin. */
export function requestThreadState(context: UpdateContext): void {
  const { thread, connection } = context.state;
  if (thread?.threadId && connection.phase === "up")
    context.request({ type: "thread_state", id: thread.threadId }, { kind: "other" });
}

/** `id` is any message of the thread. */
export function followThread(context: UpdateContext, id: string, on: boolean): void {
  const text = on ? "You follow this thread: each reply notifies you." : "You no longer follow this thread.";
  requestWithToast(context, { type: "follow_thread", id, on }, text);
}

export function openThreadIn(context: UpdateContext, room: string, id: string): void {
  context.state.jumpCount++;
  if (room !== context.state.current) openRoom(context, room);
  if (room === context.state.current) openThread(context, id);
}
