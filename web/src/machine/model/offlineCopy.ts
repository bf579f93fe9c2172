/** The pinned, saved and newest messages that the web app keeps for an outage. PROTOCOL.md has the rules. */
import type { Frame, Vector, WireMessage } from "../../protocol/frames";
import type { CopiedRoom, CopiedThreads, SavedMessage, UrgentMessage } from "../../protocol/generated";
import { COPY_LIMITS, isPinned, joinThreads, merged, rootOf, type RoomCopy } from "./copiedRoom";
import { Directory } from "./directory";
import type { LostMessage, LostMessages } from "./lostMessages";
import { applyChange } from "./mergeMessages";
import { changeOf, fromWire } from "./wireMessages";

export { COPY_LIMITS, type RoomCopy };

const DAY_US = 86_400e6;

/** The text files of pinned messages by their paths; null for a file that is no text. A change replaces the object. */
export type CopiedFiles = Readonly<Record<string, string | null>>;

export type LiveChange = Frame<"new_message" | "message_update" | "reply_broadcast">;

export interface StoredCopy {
  uid: string;
  since: Vector;
  contactAt: number;
  /** Without these, the web app could show neither full names nor who is external. */
  directory: Directory;
  rooms: RoomCopy[];
  lost?: LostMessages;
  files?: CopiedFiles;
  pages?: UrgentMessage[];
}

export interface Offline {
  copy: OfflineCopy;
  /** These are stored and deleted with the copy. */
  lost: LostMessages;
  /** Whether the user lets this device store the copy. */
  isWanted: boolean;
  /** Whether the node lets it. */
  isAllowed: boolean;
  /** Whether the browser has failed to store it, because its storage is full or blocked. */
  hasFailed: boolean;
  /** Whether the browser has declined to keep it when the disk runs short. */
  isEvictable: boolean;
  /** Whether the web app has been without a node for long enough to show the copy. */
  isShown: boolean;
  /** When the copy was last known to be current, in milliseconds; 0 without a copy. */
  contactAt: number;
}

/** This is a class, so that Solid's store makes no proxies of its messages. */
export class OfflineCopy {
  readonly rooms = new Map<string, RoomCopy>();
  /** The rooms that the node has not known since its last answer. The next one may say that a restore has lost them. */
  dropped: RoomCopy[] = [];
  files: CopiedFiles = {};
  /** The pages that the user can acknowledge. */
  pages: UrgentMessage[] = [];
  /** The file that is being downloaded, and when to try those again that have failed. */
  fetching: string | null = null;
  readonly retryFileAt = new Map<string, number>();
  since: Vector = {};
  directory = Directory.empty();
  /** The number of the session in which a node has last confirmed the copy. */
  syncedIn = -1;
  /** The rooms of the last request, as one text. */
  askedFor = "";
  syncAt = Infinity;
  /** The live changes during a request, whose answer may lack them; null while none is under way. */
  overtaking: LiveChange[] | null = null;
  /** `urgent` is stored at once: a text has to leave the device, or the pins or pages have changed. */
  unstored: "nothing" | "addition" | "urgent" = "nothing";
  storedAt = 0;
  /** When the web app last had a node, or has started. */
  servedAt = 0;

  constructor(readonly uid: string | null) {}

  /** Applies the entries of an answer, which have to be complete for each room. */
  applyAnswer(entries: readonly CopiedRoom[]): void {
    for (const { room, reset, messages, threads } of joinPages(entries)) {
      if (reset) this.rooms.set(room, { room, reset, messages: [] });
      if (messages.length > 0) this.merge(room, messages, threads);
      if (reset || messages.length > 0) this.unstored = "urgent";
    }
  }

  /** Returns false if only the node can complete the change. */
  applyLive(change: LiveChange): boolean {
    if (!this.rooms.has(change.room)) return true;
    const known = this.find(change.room, change.id);
    if (change.type === "new_message") {
      if (!known) this.merge(change.room, [{ ...change }], this.countReply(change.room, change, 1));
      return true;
    }
    if (change.type === "reply_broadcast") {
      this.merge(change.room, [], { broadcasts: [change.id] });
      return known !== undefined;
    }
    if (!known) return !isPinned(change);
    const { text, edited, deleted, reactions } = applyChange(fromWire(known), changeOf(change));
    this.merge(
      change.room,
      [{ ...known, text, deleted, reactions, ...(edited === null ? {} : { edited }) }],
      deleted ? this.countReply(change.room, known, -1) : {},
    );
    if (text !== known.text || isPinned(known) !== isPinned({ reactions })) this.unstored = "urgent";
    return isPinned(known) || !isPinned(change) || this.thread(change.room, change.id).leftOut === 0;
  }

  /** Returns what the copy has of a message's thread, and how many replies it lacks. */
  thread(
    room: string,
    id: string,
  ): { id: string; messages: WireMessage[]; replies: number; leftOut: number } {
    const { threads, messages: all = [] } = this.rooms.get(room) ?? {};
    const known = this.find(room, id);
    const root = known ? rootOf(threads, known) : id;
    const messages = all.filter((message) => rootOf(threads, message) === root);
    const kept = messages.filter((message) => message.id !== root).length;
    const replies = Math.max(kept, threads?.replies[root] ?? 0);
    return { id: root, messages, replies, leftOut: replies - kept };
  }

  /** Returns what a new or a deleted reply changes about its thread. */
  private countReply(room: string, reply: WireMessage, change: 1 | -1): Partial<CopiedThreads> {
    if (reply.reply_to === undefined) return {};
    const { id, replies } = this.thread(room, change === 1 ? reply.reply_to : reply.id);
    return { replies: { [id]: replies + change }, roots: id === reply.reply_to ? {} : { [reply.id]: id } };
  }

  find(room: string, id: string): WireMessage | undefined {
    return this.rooms.get(room)?.messages.find((message) => message.id === id);
  }

  /** Call this before `drop`, if a restore may have lost the room. */
  setAside(room: string): void {
    const copied = this.rooms.get(room);
    if (copied) this.dropped.push(copied);
  }

  drop(room: string): void {
    if (this.rooms.delete(room)) this.unstored = "urgent";
  }

  /** Drops the messages that are past their room's retention at `now`, in microseconds. Returns the rooms that had any. */
  expire(now: number): Frame<"expired">[] {
    const expired: Frame<"expired">[] = [];
    for (const copied of this.rooms.values()) {
      const cutoff = now - (copied.reset.retention ?? Infinity) * DAY_US;
      if ((copied.messages[0]?.ts ?? Infinity) >= cutoff) continue;
      this.rooms.set(copied.room, { ...copied, messages: copied.messages.filter(({ ts }) => ts >= cutoff) });
      this.pages = this.pages.filter(({ room, since }) => room !== copied.room || since >= cutoff);
      this.unstored = "urgent";
      expired.push({ type: "expired", room: copied.room, before: cutoff });
    }
    return expired;
  }

  /** Returns the room's newest messages, among which only replies can be missing. */
  newest(room: string): WireMessage[] {
    const copied = this.rooms.get(room);
    return copied?.messages.filter(({ ts }) => ts >= copied.reset.from) ?? [];
  }

  /** Returns the room's pins, the newest first; undefined if the copy lacks the room. */
  pins(room: string): WireMessage[] | undefined {
    return structuredClone(this.rooms.get(room)?.messages.filter(isPinned).reverse());
  }

  saved(): SavedMessage[] {
    const entries = [...this.rooms.values()].flatMap(({ room, reset }) =>
      reset.saved.flatMap(({ id, saved_at }) => {
        const message = this.find(room, id);
        return message ? [{ message, saved_at }] : [];
      }),
    );
    return structuredClone(entries.sort((a, b) => b.saved_at - a.saved_at));
  }

  private merge(room: string, changed: WireMessage[], threads?: Partial<CopiedThreads>): void {
    const copied = this.rooms.get(room);
    if (!copied) return;
    this.rooms.set(room, merged(copied, changed, threads));
    if (this.unstored === "nothing") this.unstored = "addition";
  }
}

/** Makes one entry of each room. Trimmed page by page, a room would lose an old first message before its reply arrives. */
function joinPages(entries: readonly CopiedRoom[]): Iterable<CopiedRoom> {
  const rooms = new Map<string, CopiedRoom>();
  for (const entry of entries) {
    const earlier = entry.reset ? undefined : rooms.get(entry.room);
    rooms.set(
      entry.room,
      earlier
        ? {
            ...earlier,
            messages: [...earlier.messages, ...entry.messages],
            threads: joinThreads(earlier.threads, entry.threads),
          }
        : entry,
    );
  }
  return rooms.values();
}

export function dropLost({ lost, copy }: Offline, isGone: (message: LostMessage) => boolean): void {
  if (!lost.messages.some(isGone)) return;
  lost.messages = lost.messages.filter((message) => !isGone(message));
  copy.unstored = "urgent";
}

/** No node can delete lost messages, so they leave with their room's retention, and with the copy's own limit. */
export function expireLost(offline: Offline, now: number): void {
  const isOverdue = now - offline.lost.restoredAt > COPY_LIMITS.expiryMs * 1000;
  const retention = (room: string) => offline.copy.rooms.get(room)?.reset.retention ?? Infinity;
  dropLost(offline, ({ room, ts }) => isOverdue || ts < now - retention(room) * DAY_US);
}
