/**
 * The ordered list of a room's messages and join/leave notices, with fast access by id and by position.
 *
 * A method that changes the timeline modifies the array of items in place, because copying it would be slow. The method
 * returns a new `Timeline` object for the same array, so that Solid notices the change. After that, use the old object
 * only as the argument of `splicesSince`. The items themselves are never changed, only replaced.
 */
import type { TimelineItem, Message } from "./room";

/** At index `at`, `removed` items were removed and `added` items inserted. */
export interface Splice {
  at: number;
  removed: number;
  added: number;
}

/**
 * How many recent splices (insertions and removals of items) to keep. A view that has missed more of them rebuilds its
 * whole list.
 */
const SPLICES_KEPT = 64;

interface TimelineData {
  items: TimelineItem[];
  byId: Map<string, TimelineItem>;
  /** The most recent splices (insertions and removals of items), and the number of all splices so far. */
  splices: Splice[];
  changeCount: number;
}

export class Timeline implements Iterable<TimelineItem> {
  private constructor(
    private readonly data: TimelineData,
    /**
     * How many splices (insertions and removals of items) had happened when this object was created. `splicesSince`
     * uses this number to find the later ones.
     */
    private readonly changeCount: number,
  ) {}

  /** Creates a timeline from items in any order. Of items with the same id, the last one wins. */
  static of(items: readonly TimelineItem[] = []): Timeline {
    const byId = new Map(items.map((item) => [item.id, item]));
    const ordered = [...byId.values()].sort(compareItems);
    return new Timeline({ items: ordered, byId, splices: [], changeCount: 0 }, 0);
  }

  get length(): number {
    return this.data.items.length;
  }

  at(index: number): TimelineItem | undefined {
    return this.data.items.at(index);
  }

  byId(id: string): TimelineItem | undefined {
    return this.data.byId.get(id);
  }

  /** Returns the index of the item with this id, or -1. */
  indexOf(id: string): number {
    const item = this.data.byId.get(id);
    return item ? this.indexOfItem(item) : -1;
  }

  slice(from: number, to: number): TimelineItem[] {
    return this.data.items.slice(from, to);
  }

  some(test: (item: TimelineItem) => boolean): boolean {
    return this.data.items.some(test);
  }

  filter<T extends TimelineItem>(test: (item: TimelineItem) => item is T): T[] {
    return this.data.items.filter(test);
  }

  find<T extends TimelineItem>(test: (item: TimelineItem) => item is T): T | undefined {
    return this.data.items.find(test);
  }

  findLast<T extends TimelineItem>(test: (item: TimelineItem) => item is T): T | undefined {
    return this.data.items.findLast(test);
  }

  [Symbol.iterator](): IterableIterator<TimelineItem> {
    return this.data.items.values();
  }

  /** Returns the number of items that are older than `ts`, not counting unsent messages. */
  countBefore(ts: number): number {
    return this.partitionPoint((item) => !isUnsent(item) && item.ts < ts);
  }

  /**
   * Finds an unsent message by its author and its client-generated id, the nonce. Unsent messages are always at the
   * end, so the search runs backwards and stops when it reaches a sent one.
   */
  findUnsent(uid: string, nonce: string): Message | undefined {
    const { items } = this.data;
    for (let i = items.length - 1; i >= 0; i--) {
      const item = items[i] as TimelineItem;
      if (item.kind !== "message" || item.status === "sent") break;
      if (item.nonce === nonce && item.uid === uid) return item;
    }
    return undefined;
  }

  /** Inserts new items, which must be sorted. For speed, each run of adjacent new items is inserted in one splice. */
  inserted(added: readonly TimelineItem[]): Timeline {
    const { items, byId } = this.data;
    for (let done = 0; done < added.length;) {
      const first = added[done] as TimelineItem;
      // A new item goes after any items with the same time and origin.
      const at = this.partitionPoint((other) => compareItems(other, first) <= 0);
      const next = items[at];
      let end = done + 1;
      while (end < added.length && (!next || compareItems(next, added[end] as TimelineItem) > 0)) end++;
      const group = added.slice(done, end);
      items.splice(at, 0, ...group);
      for (const item of group) byId.set(item.id, item);
      this.recordSplice({ at, removed: 0, added: group.length });
      done = end;
    }
    return this.newHandle();
  }

  /** Removes `count` items, starting at index `at`. */
  removed(at: number, count: number): Timeline {
    for (const item of this.data.items.splice(at, count)) this.data.byId.delete(item.id);
    this.recordSplice({ at, removed: count, added: 0 });
    return this.newHandle();
  }

  /** Replaces an item with one that has the same id and position. */
  replaced(item: TimelineItem, other: TimelineItem): Timeline {
    const at = this.indexOfItem(item);
    if (at < 0) return this;
    this.data.items[at] = other;
    this.data.byId.set(other.id, other);
    return this.newHandle();
  }

  /**
   * Returns the splices (insertions and removals of items) since `earlier`, an older state of this timeline. Returns
   * null if the timeline no longer remembers all of them.
   */
  splicesSince(earlier: Timeline): Splice[] | null {
    if (earlier.data !== this.data) return null;
    const missed = this.data.changeCount - earlier.changeCount;
    const { splices } = this.data;
    return missed > splices.length ? null : splices.slice(splices.length - missed);
  }

  private newHandle(): Timeline {
    return new Timeline(this.data, this.data.changeCount);
  }

  private recordSplice(splice: Splice): void {
    const { splices } = this.data;
    this.data.changeCount++;
    splices.push(splice);
    if (splices.length > 2 * SPLICES_KEPT) splices.splice(0, SPLICES_KEPT);
  }

  private indexOfItem(item: TimelineItem): number {
    const { items } = this.data;
    let index = this.partitionPoint((other) => compareItems(other, item) < 0);
    // Several items can have the same time and origin, for example notices. They are few, so a simple loop finds the
    // right one.
    while (index < items.length && items[index]?.id !== item.id) index++;
    return index < items.length ? index : -1;
  }

  /**
   * Finds the index of the first item for which `passes` is false, by binary search. `passes` must be true for all
   * earlier items and false for all later ones.
   */
  private partitionPoint(passes: (item: TimelineItem) => boolean): number {
    let low = 0;
    let high = this.data.items.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (passes(this.data.items[middle] as TimelineItem)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

interface Position {
  ts: number;
  origin: string;
}

/**
 * Compares by time and, if the times are equal, by `origin`. Origins are ASCII, so JavaScript sorts them in the same
 * order as the server.
 */
export function comparePositions(a: Position, b: Position): number {
  if (a.ts !== b.ts) return a.ts < b.ts ? -1 : 1;
  if (a.origin !== b.origin) return a.origin < b.origin ? -1 : 1;
  return 0;
}

/** Sorts unsent messages after all others, in the order in which they were written. */
function compareItems(a: TimelineItem, b: TimelineItem): number {
  const aUnsent = isUnsent(a);
  const bUnsent = isUnsent(b);
  if (aUnsent !== bUnsent) return aUnsent ? 1 : -1;
  return comparePositions(a, b);
}

/** Returns whether an item is a message that the server has not confirmed yet. */
export function isUnsent(item: TimelineItem): boolean {
  return item.kind === "message" && item.status !== "sent";
}

export function isSentMessage(item: TimelineItem): item is Message {
  return item.kind === "message" && item.status === "sent";
}
