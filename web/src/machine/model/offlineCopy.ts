/** The pinned, saved and newest messages that the page keeps for an outage. PROTOCOL.md has the rules. */
import type { Frame, Vector, WireMessage } from "../../protocol/frames";
import type { CopiedRoom, SavedMessage } from "../../protocol/generated";
import { Directory } from "./directory";
import type { LostMessage, LostMessages } from "./lostMessages";
import { applyChange } from "./mergeMessages";
import { PIN } from "./reactionSigns";
import { comparePositions } from "./timeline";
import { changeOf, fromWire } from "./wireMessages";

/** The limits of `src/protocol/requests/offline_copy.rs`. */
export const COPY_LIMITS = { rooms: 200, newest: 50, pins: 100, expiryMs: 30 * 86_400_000 };

const DAY_US = 86_400e6;

/** A change replaces the object, so that the browser can tell which rooms it has to write. */
export type RoomCopy = Readonly<Required<CopiedRoom>>;

export type LiveChange = Frame<"new_message" | "message_update">;

export interface StoredCopy {
  uid: string;
  since: Vector;
  contactAt: number;
  /** Without these, the page could show neither full names nor who is external. */
  directory: Directory;
  rooms: RoomCopy[];
  lost?: LostMessages;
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
  /** Whether the page has been without a node for long enough to show the copy. */
  isShown: boolean;
  /** When the copy was last known to be current, in milliseconds; 0 without a copy. */
  contactAt: number;
}

/** This is a class, so that Solid's store makes no proxies of its messages. */
export class OfflineCopy {
  readonly rooms = new Map<string, RoomCopy>();
  /** The rooms that the node has not known since its last answer. The next one may say that a restore has lost them. */
  dropped: RoomCopy[] = [];
  since: Vector = {};
  directory = Directory.empty();
  /** The number of the session in which a node has last confirmed the copy. */
  syncedIn = -1;
  /** The rooms of the last request, as one text. */
  askedFor = "";
  syncAt = Infinity;
  /** The live changes during a request, whose answer may lack them; null while none is under way. */
  overtaking: LiveChange[] | null = null;
  /** `removal` is stored at once, because a text has to leave the device. */
  unstored: "nothing" | "addition" | "removal" = "nothing";
  storedAt = 0;
  /** When the page last had a node, or has started. */
  servedAt = 0;

  constructor(readonly uid: string | null) {}

  /** Applies the entries of an answer, which have to be complete for each room. */
  applyAnswer(entries: readonly CopiedRoom[]): void {
    for (const { room, reset, messages } of entries) {
      if (reset) this.rooms.set(room, { room, reset, messages: [] });
      if (messages.length > 0) this.merge(room, messages);
      if (reset || messages.length > 0) this.unstored = "removal";
    }
  }

  /** Returns false if only the node can complete the change. */
  applyLive(change: LiveChange): boolean {
    if (!this.rooms.has(change.room)) return true;
    const known = this.find(change.room, change.id);
    if (change.type === "new_message") {
      if (!known) this.merge(change.room, [{ ...change }]);
      return true;
    }
    if (!known) return !isPinned(change);
    const { text, edited, deleted, reactions } = applyChange(fromWire(known), changeOf(change));
    this.merge(change.room, [{ ...known, text, deleted, reactions, ...(edited === null ? {} : { edited }) }]);
    if (text !== known.text) this.unstored = "removal";
    return true;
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
    if (this.rooms.delete(room)) this.unstored = "removal";
  }

  /** Drops the messages that are past their room's retention at `now`, in microseconds. Returns the rooms that had any. */
  expire(now: number): Frame<"expired">[] {
    const expired: Frame<"expired">[] = [];
    for (const copied of this.rooms.values()) {
      const cutoff = now - (copied.reset.retention ?? Infinity) * DAY_US;
      if ((copied.messages[0]?.ts ?? Infinity) >= cutoff) continue;
      this.rooms.set(copied.room, { ...copied, messages: copied.messages.filter(({ ts }) => ts >= cutoff) });
      this.unstored = "removal";
      expired.push({ type: "expired", room: copied.room, before: cutoff });
    }
    return expired;
  }

  /** Returns the room's newest messages, which have no gaps. */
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

  private merge(room: string, changed: WireMessage[]): void {
    const copied = this.rooms.get(room);
    if (!copied) return;
    const byId = new Map([...copied.messages, ...changed].map((message) => [message.id, message]));
    const all = [...byId.values()].filter(({ deleted }) => !deleted).sort(comparePositions);
    const beyondLimit = all.at(-COPY_LIMITS.newest - 1);
    const from = Math.max(copied.reset.from, beyondLimit ? beyondLimit.ts + 1 : 0);
    const marked = new Set(
      [...all.filter(isPinned).slice(-COPY_LIMITS.pins), ...copied.reset.saved].map(({ id }) => id),
    );
    const messages = all.filter(({ id, ts }) => ts >= from || marked.has(id));
    this.rooms.set(room, { room, reset: { ...copied.reset, from }, messages });
    if (this.unstored === "nothing") this.unstored = "addition";
  }
}

export function dropLost({ lost, copy }: Offline, isGone: (message: LostMessage) => boolean): void {
  if (!lost.messages.some(isGone)) return;
  lost.messages = lost.messages.filter((message) => !isGone(message));
  copy.unstored = "removal";
}

/** No node can delete lost messages, so they leave with their room's retention, and with the copy's own limit. */
export function expireLost(offline: Offline, now: number): void {
  const isOverdue = now - offline.lost.restoredAt > COPY_LIMITS.expiryMs * 1000;
  const retention = (room: string) => offline.copy.rooms.get(room)?.reset.retention ?? Infinity;
  dropLost(offline, ({ room, ts }) => isOverdue || ts < now - retention(room) * DAY_US);
}

function isPinned({ reactions }: Pick<WireMessage, "reactions">): boolean {
  return (reactions?.[PIN]?.length ?? 0) > 0;
}
