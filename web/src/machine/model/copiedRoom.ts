/** Decides which messages of a room stay in the offline copy. PROTOCOL.md has the rules. */

import type { WireMessage } from "../../protocol/frames";
import type { CopiedRoom, CopiedThreads, CopyScope } from "../../protocol/generated";
import { PIN } from "./reactionSigns";
import { comparePositions } from "./timeline";

/** The limits of `src/protocol/requests/offline_copy.rs`. */
export const COPY_LIMITS = {
  rooms: 200,
  newest: 50,
  replies: 50,
  pins: 100,
  pinReplies: 500,
  fileBytes: 256 << 10,
  allFilesBytes: 8 << 20,
  expiryMs: 30 * 86_400_000,
};

/** A change replaces the object, so that the browser can tell which rooms it has to write. */
export type RoomCopy = Readonly<CopiedRoom & { reset: CopyScope }>;

export function isPinned({ reactions }: Pick<WireMessage, "reactions">): boolean {
  return (reactions?.[PIN]?.length ?? 0) > 0;
}

/** Returns the id of the first message in this message's thread. */
export function rootOf(threads: CopiedThreads | undefined, { id, reply_to }: WireMessage): string {
  return threads?.roots[id] ?? reply_to ?? id;
}

export function joinThreads(
  known: Partial<CopiedThreads> = {},
  news: Partial<CopiedThreads> = {},
): CopiedThreads {
  return {
    replies: { ...known.replies, ...news.replies },
    roots: { ...known.roots, ...news.roots },
    broadcasts: [...new Set([...(known.broadcasts ?? []), ...(news.broadcasts ?? [])])],
  };
}

/** Returns the room with these messages added, replaced or deleted, and within its limits. */
export function merged(
  copied: RoomCopy,
  changed: WireMessage[],
  news: Partial<CopiedThreads> = {},
): RoomCopy {
  const threads = joinThreads(copied.threads, news);
  const byId = new Map([...copied.messages, ...changed].map((message) => [message.id, message]));
  const all = [...byId.values()].filter(({ deleted }) => !deleted).sort(comparePositions);
  const isOwn = ({ id, reply_to }: WireMessage): boolean =>
    reply_to === undefined || threads.broadcasts.includes(id);
  const from = Math.max(copied.reset.from, (all.filter(isOwn).at(-COPY_LIMITS.newest - 1)?.ts ?? -1) + 1);
  const recent = all.filter(({ ts }) => ts >= from);
  const pins = all.filter(isPinned).slice(-COPY_LIMITS.pins);
  const kept = new Set(
    [
      ...recent.filter(isOwn),
      ...recent.filter((message) => !isOwn(message)).slice(-COPY_LIMITS.replies),
      ...pins,
      ...repliesToPins(all, pins, threads),
      ...copied.reset.saved.flatMap(({ id }) => byId.get(id) ?? []),
    ].flatMap((message) => [message.id, rootOf(threads, message)]),
  );
  const ofKept = <T>(entries: Record<string, T>): Record<string, T> =>
    Object.fromEntries(Object.entries(entries).filter(([id]) => kept.has(id)));
  return {
    room: copied.room,
    reset: { ...copied.reset, from },
    messages: all.filter(({ id }) => kept.has(id)),
    threads: {
      replies: ofKept(threads.replies),
      roots: ofKept(threads.roots),
      broadcasts: threads.broadcasts.filter((id) => kept.has(id)),
    },
  };
}

function repliesToPins(all: WireMessage[], pins: WireMessage[], threads: CopiedThreads): WireMessage[] {
  const byThread = new Map(pins.map((pin): [string, WireMessage[]] => [rootOf(threads, pin), []]));
  for (const message of all)
    if (message.reply_to !== undefined) byThread.get(rootOf(threads, message))?.push(message);
  return [...byThread.values()]
    .flatMap((replies) => replies.slice(-COPY_LIMITS.replies))
    .sort(comparePositions)
    .slice(-COPY_LIMITS.pinReplies);
}
