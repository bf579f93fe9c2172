/** Sums up the folded replies. One line in the room points to each thread whose news the reader would otherwise miss. */
import { isIgnored } from "../attention/ignoring";
import { notifiesUser } from "../attention/mentions";
import { ALWAYS_IN_VIEW } from "../attention/unread";
import { findMessage } from "../model/mergeMessages";
import { foldsRepliesIn, type Message, type Room, type State } from "../model/state";
import { isFolded } from "../attention/foldedReplies";

/** The loaded replies of a thread. */
export interface FoldedThread {
  id: string;
  replies: number;
  /** The node's count, which is 0 unless the user follows the thread. */
  unread: number;
  /** The first of the new replies that mentions the user. */
  mention: string | null;
  /** The last reply that the room does not show. */
  lastFolded: string | null;
}

export interface Folding {
  /** By the id of the thread's first message. */
  threads: Map<string, FoldedThread>;
  /** By the id of the reply in whose place the line stands. */
  pointers: Map<string, FoldedThread>;
}

/** Returns the id of the thread's first message for each loaded reply, as far as the web app can tell. */
export function threadRoots(room: Room): Map<string, string> {
  const roots = new Map<string, string>();
  for (const item of room.timeline) {
    if (item.kind !== "message" || item.replyTo === null) continue;
    const { id, replyTo } = item;
    const isToFirst = findMessage(room, replyTo)?.replyTo === null;
    roots.set(id, isToFirst ? replyTo : (roots.get(replyTo) ?? room.threads.roots[id] ?? replyTo));
  }
  return roots;
}

export function foldThreads(state: State, room: Room): Folding {
  const folding: Folding = { threads: new Map(), pointers: new Map() };
  if (!foldsRepliesIn(state, room)) return folding;
  const newFrom = findMessage(room, room.reading.firstUnread ?? "")?.ts ?? (room.unread > 0 ? 0 : Infinity);
  const mentionsFrom = Math.min(newFrom, room.reading.liveRepliesFrom ?? Infinity);
  const { unreadThreads } = state.attention;
  for (const [id, root] of threadRoots(room)) {
    const reply = findMessage(room, id) as Message;
    if (id === root || reply.deleted || isIgnored(state, reply.from, reply.uid)) continue;
    const thread = folding.threads.get(root) ?? {
      id: root,
      replies: 0,
      unread: unreadThreads.byId(root)?.unread ?? 0,
      mention: null,
      lastFolded: null,
    };
    folding.threads.set(root, thread);
    thread.replies++;
    if (!isFolded(state, room, reply)) continue;
    thread.lastFolded = id;
    if (reply.ts < mentionsFrom || reply.uid === state.me?.uid || reply.ts <= (room.threads.seen[root] ?? 0))
      continue;
    thread.mention ??= notifiesUser(state, reply.text) ? id : null;
  }
  let below = 0;
  const lastInView = room.timeline.findLast(
    (item): item is Message => item.kind === "message" && item.replyTo === null && ++below === ALWAYS_IN_VIEW,
  );
  const inViewFrom = Math.min(newFrom, lastInView?.ts ?? 0);
  for (const thread of folding.threads.values()) {
    const first = findMessage(room, thread.id);
    const isOutOfSight =
      !first ||
      isIgnored(state, first.from, first.uid) ||
      (thread.unread > 0 && first.ts < inViewFrom && thread.id !== state.thread?.threadId);
    if (thread.lastFolded && (isOutOfSight || thread.mention))
      folding.pointers.set(thread.lastFolded, thread);
  }
  return folding;
}
