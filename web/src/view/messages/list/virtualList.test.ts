// Tests the list in a simulated document: rows have fixed heights, the view scrolls by whole pixels, and nothing is
// rendered.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Timeline } from "../../../machine/model/timeline";
import { createVirtualList } from "./virtualList";
import type { VirtualList } from "./types";
import { fromWire } from "../../../machine/model/wireMessages";
import { wireMessage } from "../../../machine/testFrames";

/** The heights of the content above the rows (`HEAD_PX`) and below them (`FOOT_PX`). */
const HEAD_PX = 44.5;
const FOOT_PX = 12;
const VIEW_PX = 600;

class FakeRow {
  style = { marginTop: "" };
  parent: FakeContent | null = null;
  constructor(
    readonly id: string,
    readonly page: FakeDocument,
  ) {}
  get isConnected(): boolean {
    return this.parent !== null;
  }
  remove(): void {
    this.parent?.removeRow(this);
  }
  get nextElementSibling(): FakeRow | null {
    const all = this.parent?.children ?? [];
    return all[all.indexOf(this) + 1] ?? null;
  }
  contains(): boolean {
    return false;
  }
  querySelector(): null {
    return null;
  }
  getBoundingClientRect(): { top: number; height: number } {
    return { top: this.page.topOf(this), height: this.page.heightOf(this.id) };
  }
}

class FakeContent {
  children: FakeRow[] = [];
  style = { paddingTop: "", paddingBottom: "" };
  constructor(readonly page: FakeDocument) {}
  get firstElementChild(): FakeRow | null {
    return this.children[0] ?? null;
  }
  removeRow(row: FakeRow): void {
    this.children = this.children.filter((other) => other !== row);
    row.parent = null;
  }
  insertBefore(row: FakeRow, next: FakeRow | null): void {
    if (row.parent) this.removeRow(row);
    this.children.splice(next ? this.children.indexOf(next) : this.children.length, 0, row);
    row.parent = this;
  }
  contains(): boolean {
    return false;
  }
  getBoundingClientRect(): { top: number } {
    return { top: HEAD_PX - this.page.top };
  }
}

const px = (text: string): number => Number.parseFloat(text || "0");

/** A simulated document with a room, its list and the positions of all rows. */
class FakeDocument {
  readonly content = new FakeContent(this);
  readonly heights = new Map<string, number>();
  readonly rows = new Map<string, FakeRow>();
  readonly list: VirtualList;
  timeline = Timeline.of();
  following = true;
  top = 0;
  rowsMax = 0;

  constructor(messages: number[]) {
    this.timeline = Timeline.of(messages.map((n) => fromWire(wireMessage(n))));
    this.list = createVirtualList({
      timeline: () => this.timeline,
      isShown: () => true,
      rendersAll: () => true,
      following: () => this.following,
      setFollowing: (on) => (this.following = on),
      onNearTop: () => undefined,
      onNearEnd: () => undefined,
      onRendered: () => (this.rowsMax = Math.max(this.rowsMax, this.content.children.length)),
    });
    const page = this;
    const view = {
      clientHeight: VIEW_PX,
      getBoundingClientRect: () => ({ top: 0 }),
      get scrollHeight() {
        return Math.round(page.height());
      },
      get scrollTop() {
        return page.top;
      },
      set scrollTop(top: number) {
        page.top = Math.max(0, Math.min(Math.trunc(top), this.scrollHeight - VIEW_PX));
      },
    };
    const rows = () => this.list.shown().keys.map((key) => this.row(key));
    this.list.attach(view as never, this.content as never, rows as never);
  }

  private row(key: string): FakeRow {
    const id = this.list.shown().entries.get(key)?.item.id ?? "";
    const row = this.rows.get(key) ?? new FakeRow(id, this);
    this.rows.set(key, row);
    return row;
  }

  /** Returns a height that differs from the list's estimate and is not a whole number of pixels. */
  heightOf(id: string): number {
    return this.heights.get(id) ?? 20.25 + ((Number(id.slice(4)) * 7919) % 97) * 0.5;
  }

  topOf(row: FakeRow): number {
    let top = HEAD_PX - this.top + px(this.content.style.paddingTop);
    for (const other of this.content.children) {
      top += px(other.style.marginTop);
      if (other === row) return top;
      top += this.heightOf(other.id);
    }
    throw new Error(`${row.id} is not in the document`);
  }

  height(): number {
    const { children, style } = this.content;
    const rows = children.reduce((sum, row) => sum + px(row.style.marginTop) + this.heightOf(row.id), 0);
    return HEAD_PX + px(style.paddingTop) + rows + px(style.paddingBottom) + FOOT_PX;
  }

  /** Scrolls like a reader. As in a browser, the list is notified afterwards. */
  scroll(by: number): void {
    this.top = Math.max(0, Math.min(this.top + Math.trunc(by), Math.round(this.height()) - VIEW_PX));
    this.list.onScroll();
  }

  topOfMessage(id: string): number | undefined {
    const row = this.content.children.find((one) => one.id === id);
    return row && this.topOf(row);
  }

  /** Returns the id of the first row that begins in view. */
  firstInView(): string {
    return this.content.children.find((row) => this.topOf(row) >= 0)?.id ?? "";
  }

  /** Checks that rows fill the view and are in the room's order. */
  checkRows(): void {
    const { children } = this.content;
    const order = children.map((row) => this.timeline.indexOf(row.id));
    expect(order).toEqual([...order].sort((a, b) => a - b));
    const first = children[0] as FakeRow;
    const last = children.at(-1) as FakeRow;
    if (order[0] !== 0) expect(this.topOf(first)).toBeLessThanOrEqual(0);
    if (order.at(-1) !== this.timeline.length - 1)
      expect(this.topOf(last) + this.heightOf(last.id)).toBeGreaterThanOrEqual(VIEW_PX);
  }
}

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

function seededRandom(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 1_103_515_245 + 12_345) & 0x7fffffff;
    return (state >> 8) % below;
  };
}

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("document", { activeElement: null });
  vi.stubGlobal("requestAnimationFrame", (call: () => void) => setTimeout(call, 16));
  vi.stubGlobal("cancelAnimationFrame", (id: number) => clearTimeout(id));
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("the reader's position", () => {
  test("a reader at the end stays there while messages come and go", () => {
    const page = new FakeDocument(range(1000, 1400));
    for (let n = 1401; n < 1500; n++) {
      page.timeline = page.timeline.inserted([fromWire(wireMessage(n))]);
      if (n % 25 === 0) page.timeline = page.timeline.removed(0, 20);
      page.list.update();
      vi.advanceTimersByTime(20);
      expect(page.topOfMessage(`bob.${n}`)).toBeCloseTo(VIEW_PX - FOOT_PX - page.heightOf(`bob.${n}`), -0.5);
      page.checkRows();
    }
  });

  test("for a reader further up, the first visible message does not move while others change", () => {
    for (let seed = 1; seed <= 8; seed++) {
      const random = seededRandom(seed);
      const page = new FakeDocument(range(20_000, 20_400).map((n) => n * 2));
      let oldest = 40_000;
      let newest = 40_800;
      page.scroll(-3000);
      for (let step = 0; step < 200; step++) {
        const watchedId = page.firstInView();
        const index = page.timeline.indexOf(watchedId);
        const before = page.topOfMessage(watchedId) as number;
        const operation = random(8);
        if (operation <= 1) {
          const older = range(oldest / 2 - 50, oldest / 2 - 1).map((n) => fromWire(wireMessage(n * 2)));
          oldest -= 100;
          page.timeline = page.timeline.inserted(older);
        } else if (operation === 2) {
          page.timeline = page.timeline.inserted([fromWire(wireMessage((newest += 2)))]);
        } else if (operation === 3) {
          const n = oldest + 2 * random((newest - oldest) / 2) + 1;
          const id = `bob.${n}`;
          if (!page.timeline.byId(id)) page.timeline = page.timeline.inserted([fromWire(wireMessage(n))]);
        } else if (operation === 4 && index > 3) {
          const other = page.timeline.at(index - 1 - random(3));
          if (other) page.timeline = page.timeline.removed(page.timeline.indexOf(other.id), 1);
        } else if (operation === 5 && index > 0) {
          const other = page.timeline.at(Math.max(0, index - 1 - random(12)));
          if (other) page.heights.set(other.id, 10 + random(400) / 4);
          page.list.onResize();
        } else if (operation === 6) {
          vi.advanceTimersByTime(400);
        } else {
          page.scroll((random(3) - 1.5) * random(900));
          if (random(2) === 0) vi.advanceTimersByTime(16);
          continue;
        }
        page.list.update();
        vi.advanceTimersByTime(random(2) === 0 ? 16 : 34);
        if (page.following) page.scroll(-3000);
        else if (page.top > 0)
          expect(page.topOfMessage(watchedId), `seed ${seed}, step ${step}, ${operation}`).toBeCloseTo(
            before,
            1,
          );
        page.checkRows();
      }
      expect(page.rowsMax).toBeLessThan(100);
    }
  });

  test("the first visible message does not move when the list corrects the scroll position after a pause", () => {
    const page = new FakeDocument(range(1, 2000));
    for (let i = 0; i < 40; i++) {
      page.scroll(-700);
      const watchedId = page.firstInView();
      const before = page.topOfMessage(watchedId) as number;
      vi.advanceTimersByTime(i % 3 === 0 ? 400 : 16);
      expect(page.topOfMessage(watchedId)).toBeCloseTo(before, 1);
      page.checkRows();
    }
  });

  test("a reader who keeps scrolling up reaches the messages that load meanwhile", () => {
    const page = new FakeDocument(range(10_000, 10_200));
    for (let oldest = 10_000; oldest > 8000; oldest -= 100) {
      page.scroll(-1e6);
      vi.advanceTimersByTime(16);
      expect(page.content.children[0]?.id).toBe(`bob.${oldest}`);
      page.timeline = page.timeline.inserted(
        range(oldest - 100, oldest - 1).map((n) => fromWire(wireMessage(n))),
      );
      page.list.update();
      vi.advanceTimersByTime(16);
    }
  });

  test("after a long jump, rows fill the view", () => {
    const page = new FakeDocument(range(1, 5000));
    for (const by of [-1e9, 40_000, -10_000, 1e9, -77_777]) {
      page.scroll(by);
      vi.advanceTimersByTime(400);
      page.checkRows();
    }
    page.scroll(-1e9);
    vi.advanceTimersByTime(400);
    page.scroll(-1e9);
    vi.advanceTimersByTime(400);
    expect(page.topOfMessage("bob.1")).toBeCloseTo(HEAD_PX, -0.5);
  });

  test("`scrollToIndex` brings any message into view", () => {
    const page = new FakeDocument(range(1, 5000));
    for (const index of [10, 4000, 4003, 2500, 4999, 0]) {
      page.list.scrollToIndex(index, "nearest");
      vi.advanceTimersByTime(20);
      const place = page.topOfMessage(`bob.${index + 1}`) as number;
      expect(place).toBeGreaterThanOrEqual(-1);
      expect(place).toBeLessThan(VIEW_PX - 10);
    }
  });

  test("`scrollToIndex` finds its message when older ones have arrived since the last render", () => {
    const page = new FakeDocument(range(1000, 1400));
    page.timeline = page.timeline.inserted(range(900, 999).map((n) => fromWire(wireMessage(n))));
    page.list.scrollToIndex(page.timeline.indexOf("bob.1100"), "nearest");
    const place = page.topOfMessage("bob.1100");
    expect(place).toBeGreaterThanOrEqual(0);
    expect(place).toBeLessThan(VIEW_PX);
  });

  test("`indexAtOffset` counts the older messages that have arrived since the last render", () => {
    const page = new FakeDocument(range(1000, 1400));
    const onePageUp = () => page.timeline.at(page.list.indexAtOffset(page.timeline.length - 1, -VIEW_PX))?.id;
    const before = onePageUp();
    page.timeline = page.timeline.inserted(range(900, 999).map((n) => fromWire(wireMessage(n))));
    expect(onePageUp()).toBe(before);
  });
});

test("a reader stays at the end if the layout changes before a busy tab hears of its own scrolling", () => {
  const page = new FakeDocument(range(1, 100));
  vi.advanceTimersByTime(1000);
  page.heights.set("bob.100", 300);
  page.list.onScroll();
  expect(page.following).toBe(true);
});

describe("a scroll that the browser has not reported yet", () => {
  test("is not undone by a message that arrives meanwhile", () => {
    const page = new FakeDocument(range(1, 100));
    vi.advanceTimersByTime(1000);
    page.top -= 400;
    const first = page.firstInView();
    const top = page.topOfMessage(first);

    page.timeline = page.timeline.inserted([fromWire(wireMessage(101))]);
    page.list.update();
    page.list.onScroll();

    expect(page.following).toBe(false);
    expect(page.topOfMessage(first)).toBe(top);
  });

  test("does not cancel a jump to the end", () => {
    const page = new FakeDocument(range(1, 100));
    page.scroll(-400);
    vi.advanceTimersByTime(1000);
    page.top -= 100;

    page.following = true;
    page.list.update();

    expect(page.following).toBe(true);
    expect(page.top).toBe(Math.round(page.height()) - VIEW_PX);
  });
});
