/**
 * Decides which replies a room leaves to their threads. The node counts those as unread too, so one line in the room points
 * to each thread whose news the reader would otherwise miss.
 */
import { isIgnored } from "../attention/ignoring";
import { callsUser } from "../attention/mentions";
import { findMessage } from "../model/mergeMessages";
import { URGENT_SIGN } from "../model/reactionSigns";
import { foldsRepliesIn, type Message, type Room, type State } from "../model/state";

/** The loaded replies of a thread. */
export interface FoldedThread {
  id: string;
  replies: number;
  /** Those of other people from the "New" line on. */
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

export function isFolded(state: State, room: Room, message: Message): boolean {
  const { id, uid, replyTo, status, reactions } = message;
  if (replyTo === null || status === "failed" || !foldsRepliesIn(state, room)) return false;
  const beginsThread = !findMessage(room, replyTo) && room.threads.roots[id] === id;
  const isUrgent =
    (reactions[URGENT_SIGN]?.length ?? 0) > 0 || state.calls.urgent.some((one) => one.id === id);
  return !beginsThread && !isUrgent && uid !== "alarms";
}

/** Returns the id of the thread's first message for each loaded reply, as far as the page can tell. */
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
  const newFrom = findMessage(room, room.firstUnread ?? "")?.ts ?? (room.unread > 0 ? 0 : Infinity);
  const mentionsFrom = Math.min(newFrom, room.liveRepliesFrom ?? Infinity);
  for (const [id, root] of threadRoots(room)) {
    const reply = findMessage(room, id) as Message;
    if (id === root || reply.deleted || isIgnored(state, reply.from, reply.uid)) continue;
    const thread = folding.threads.get(root) ?? {
      id: root,
      replies: 0,
      unread: 0,
      mention: null,
      lastFolded: null,
    };
    folding.threads.set(root, thread);
    thread.replies++;
    if (!isFolded(state, room, reply)) continue;
    thread.lastFolded = id;
    if (reply.ts < mentionsFrom || reply.uid === state.me?.uid || reply.ts <= (room.threads.seen[root] ?? 0))
      continue;
    if (reply.ts >= newFrom) thread.unread++;
    thread.mention ??= callsUser(state, reply.text) ? id : null;
  }
  for (const thread of folding.threads.values()) {
    const first = findMessage(room, thread.id);
    const isOutOfSight =
      !first || isIgnored(state, first.from, first.uid) || (thread.unread > 0 && first.ts < newFrom);
    if (thread.lastFolded && (isOutOfSight || thread.mention))
      folding.pointers.set(thread.lastFolded, thread);
  }
  return folding;
}
