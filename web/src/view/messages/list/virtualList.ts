/**
 * A virtual list of a room's messages. It renders only the rows around the view, leaves space for the other rows, and
 * keeps the reader's position when content changes above or below.
 *
 * A reader at the end of the list stays at the end. For any other position, the list picks an anchor: the first row
 * whose top is in view. The anchor keeps its exact position on the screen while rows above it are added, removed or
 * measured. Normally the list achieves this by setting `scrollTop`. While the reader is scrolling, setting `scrollTop`
 * would interrupt the movement, so the list instead resizes the space above the rows by `shift` pixels.
 */
import { createSignal, untrack, type Accessor } from "solid-js";
import type { TimelineItem } from "../../../machine/model/state";
import type { Timeline } from "../../../machine/model/timeline";
import { keyOf } from "../../../machine/model/mergeMessages";
import { setRows, setSpacing } from "./placeRows";
import { coversViewport, rowsToRender, type Viewport, type RowRange } from "./rowRange";
import { PrefixSums } from "./prefixSums";
import type { RowEntry, ListSource, VirtualList, RenderedRows } from "./types";

/** A reader within this many pixels of the end of the list counts as being at the end. */
const END_SLACK_PX = 48;
/** The web app loads more messages when the view is within this many viewport heights of either end of the list. */
const LOAD_AHEAD_VIEWS = 2.5;
/** The estimated height of a row before the list has measured any row. */
const ROW_PX = 44;
/** The time after the last scroll event until scrolling counts as finished. */
const SCROLL_IDLE_MS = 150;
/** How often to render in a background tab, which gets no animation frames. */
const FRAME_WAIT_MS = 250;
/**
 * If rows turn out smaller than estimated, a part of the view stays empty. The list then renders and measures more
 * rows, at most this many times in one update.
 */
const MEASURE_ROUNDS_MAX = 4;
/** The number of newest items to render in the first step of opening a room; the rest follows one frame later. */
const FIRST_ITEMS = 4;
/** The space above the first unread message of a room, for the "New" line and a little of what was read. */
const ABOVE_UNREAD_PX = 140;

interface Anchor {
  index: number;
  /** The distance of the row's message from the top of the view, in pixels. */
  y: number;
}

export function createVirtualList(source: ListSource): VirtualList {
  const [shown, setShown] = createSignal<RenderedRows>({ keys: [], entries: new Map() });
  const [firstVisibleId, setFirstVisibleId] = createSignal<string | null>(null);
  const heights = new PrefixSums();
  let view: HTMLElement | undefined;
  let content!: HTMLElement;
  let rows!: Accessor<HTMLElement[]>;
  let syncedTimeline: Timeline | null = null;
  let renderedRange: RowRange = { first: 0, end: 0 };
  let indexes: number[] = [];
  let anchor: Anchor | null = null;
  let shift = 0;
  let viewHeight = 0;
  let lastScrolledAt = -Infinity;
  let ownScroll = { top: NaN, at: 0 };
  /** The position that the list has last set or heard of. */
  let known = { top: 0, following: true };
  let lastDraw: { timeline: Timeline; first: number; end: number } | null = null;
  let scrollEndTimer: ReturnType<typeof setTimeout> | undefined;
  let frame = 0;
  let frameTimer: ReturnType<typeof setTimeout> | undefined;
  let isUpdatePending = false;
  let isSyncing = false;

  const isScrollIdle = () => performance.now() - lastScrolledAt >= SCROLL_IDLE_MS;

  /** Updates the row heights and the scroll anchor after items have been added to or removed from the timeline. */
  const applySplices = (timeline: Timeline): void => {
    if (timeline === syncedTimeline) return;
    const splices = syncedTimeline && timeline.splicesSince(syncedTimeline);
    syncedTimeline = timeline;
    const mean = meanHeight();
    const estimates = (from: number, length: number) =>
      Array.from({ length }, (_, i) => {
        const item = timeline.at(from + i);
        return !item || source.isShown(item) ? mean : 0;
      });
    if (!splices) {
      heights.splice(0, heights.length, estimates(0, timeline.length));
      anchor = null;
      shift = 0;
      return;
    }
    for (const { at, removed, added } of splices) {
      heights.splice(at, removed, estimates(at, added));
      if (!anchor || at > anchor.index) continue;
      anchor.index = at + removed <= anchor.index ? anchor.index + added - removed : at + added;
    }
    if (anchor) anchor.index = Math.max(0, Math.min(anchor.index, heights.length - 1));
  };

  const meanHeight = (): number => {
    const { length } = indexes;
    if (length < FIRST_ITEMS || renderedRange.end > heights.length) return ROW_PX;
    return (heights.sumBefore(renderedRange.end) - heights.sumBefore(renderedRange.first)) / length;
  };

  const viewport = (): Viewport => {
    const end = Math.max(0, heights.total - viewHeight);
    const top = source.following() || !anchor ? end : heights.sumBefore(anchor.index) - anchor.y;
    return { top, height: viewHeight };
  };

  /** Returns the row that has the focus. It stays rendered even when it is far out of view. */
  const focusedRow = (): HTMLElement | undefined => {
    const active = document.activeElement;
    if (!active || !content.contains(active)) return undefined;
    return rows().find((row) => row.contains(active));
  };

  const draw = (timeline: Timeline): void => {
    if (
      lastDraw?.timeline === timeline &&
      lastDraw.first === renderedRange.first &&
      lastDraw.end === renderedRange.end
    )
      return;
    lastDraw = { timeline, ...renderedRange };
    const before = rows();
    const focused = focusedRow();
    const focusedAt = focused ? before.indexOf(focused) : -1;
    const focusedItem = shown().entries.get(shown().keys[focusedAt] ?? "")?.item;
    const pinned = focusedItem ? timeline.indexOf(focusedItem.id) : -1;
    const entries = new Map<string, RowEntry>();
    indexes = [];
    for (const { index, ...entry } of collectRows(timeline, renderedRange, pinned, source.isShown)) {
      if (!source.isShown(entry.item)) {
        heights.set(index, 0);
        continue;
      }
      if (entries.has(keyOf(entry.item))) continue;
      entries.set(keyOf(entry.item), entry);
      indexes.push(index);
    }
    // `MessageLog` derives `rows()`, the elements of the rows, from `shown`. Solid updates these elements before
    // `setShown` returns.
    setShown({ keys: [...entries.keys()], entries });
    setRows(content, rows());
    // If the focused message was removed, the one in its place gets the focus.
    if (focused && !focused.isConnected) focusArticle(rows()[Math.min(focusedAt, rows().length - 1)]);
  };

  /** Measures the rendered rows. */
  const measure = (): void => {
    // While the list is hidden, the browser reports a height of 0 for all rows.
    if (view?.clientHeight === 0) return;
    rows().forEach((row, i) => {
      const index = indexes[i] ?? 0;
      const height = row.getBoundingClientRect().height;
      if (Math.abs(height - heights.at(index)) >= 0.01) heights.set(index, height);
    });
  };

  const contentTop = (): number =>
    content.getBoundingClientRect().top - (view?.getBoundingClientRect().top ?? 0) + (view?.scrollTop ?? 0);

  const updateSpacing = () => setSpacing(content, rows(), indexes, heights, shift);

  /**
   * Returns the height of the part of a row above its message, such as a date line. This height can change, so the list
   * keeps the top of the message in place, and not the top of the row.
   */
  const heightAboveMessage = (index: number): number => {
    const row = rows()[indexes.indexOf(index)];
    const article = row?.querySelector("article");
    return row && article ? article.getBoundingClientRect().top - row.getBoundingClientRect().top : 0;
  };

  const setTop = (top: number): void => {
    if (!view || Math.abs(view.scrollTop - top) < 0.5) return;
    view.scrollTop = top;
    ownScroll = { top: view.scrollTop, at: performance.now() };
  };

  /** Sets the scroll position so that the reader sees the same messages as before. */
  const restorePosition = (): void => {
    if (!view) return;
    if (source.following() || !anchor) {
      shift = 0;
      updateSpacing();
      setTop(view.scrollHeight - view.clientHeight);
      return;
    }
    const wanted =
      contentTop() + heights.sumBefore(anchor.index) + heightAboveMessage(anchor.index) - anchor.y;
    const above = heights.sumBefore(indexes[0] ?? 0);
    shift = view.scrollTop - wanted;
    if (isScrollIdle() || above + shift < 0) {
      // Browsers scroll by whole pixels, so the remaining fraction of a pixel goes into the space above the rows.
      const top = Math.max(0, Math.ceil(wanted - 0.01));
      shift = Math.max(-above, Math.min(1, top - wanted));
      updateSpacing();
      setTop(top);
    } else updateSpacing();
  };

  const sync = (): void => {
    if (!view) return;
    if (isSyncing) {
      isUpdatePending = true;
      return;
    }
    isSyncing = true;
    isUpdatePending = false;
    untrack(() => {
      const timeline = source.timeline();
      applySplices(timeline);
      if (viewHeight === 0) viewHeight = view?.clientHeight ?? 0;
      if (source.rendersAll()) {
        for (let round = 0; round < MEASURE_ROUNDS_MAX; round++) {
          renderedRange = rowsToRender(heights, viewport());
          draw(timeline);
          updateSpacing();
          measure();
          if (coversViewport(renderedRange, heights, viewport())) break;
        }
        restorePosition();
      } else {
        renderedRange = { first: Math.max(0, timeline.length - FIRST_ITEMS), end: timeline.length };
        draw(timeline);
        setTop(view?.scrollHeight ?? 0);
      }
      notePosition();
      updateFirstVisible();
      source.onRendered(shown());
    });
    isSyncing = false;
    loadAhead();
    if (isUpdatePending && frame === 0) update();
  };

  const notePosition = (): void => {
    known = { top: view?.scrollTop ?? 0, following: source.following() };
  };

  /**
   * Renders without undoing the reader's last movement. Browsers report a scroll only with the next frame, and a change
   * of the state can come before it.
   */
  const syncAfterScroll = (): void => {
    if (untrack(hasUnreportedScroll)) onScroll();
    sync();
  };

  const hasUnreportedScroll = (): boolean => {
    if (!view || viewHeight === 0 || view.clientHeight === 0) return false;
    // A jump, such as the one to the newest message, wins over the reader's movement.
    if (source.following() !== known.following) return false;
    // If the content has shrunk, the browser itself has moved the view to the end.
    const isAtEnd = view.scrollHeight - view.scrollTop - view.clientHeight <= 1;
    return view.scrollTop !== known.top && !isAtEnd;
  };

  const updateFirstVisible = (): void => {
    if (heights.length === 0) return void setFirstVisibleId(null);
    const { top } = viewport();
    const first = heights.indexAt(top);
    setFirstVisibleId(
      syncedTimeline?.slice(first, first + 8).find((item) => item.kind === "message")?.id ?? null,
    );
  };

  const loadAhead = (): void => {
    // Loads nothing if the timeline has changed since the last render, because the messages that it has gained may be
    // enough. The next render checks again.
    if (!source.rendersAll() || viewHeight === 0 || source.timeline() !== syncedTimeline) return;
    const { top, height } = viewport();
    const ahead = height * LOAD_AHEAD_VIEWS;
    if (top < ahead) source.onNearTop();
    if (heights.total - top - height < ahead) source.onNearEnd();
  };

  const update = (): void => {
    if (frame !== 0) {
      isUpdatePending = true;
      return;
    }
    syncAfterScroll();
    const next = () => {
      cancelAnimationFrame(frame);
      clearTimeout(frameTimer);
      frame = 0;
      if (isUpdatePending) update();
    };
    frame = requestAnimationFrame(next);
    frameTimer = setTimeout(next, FRAME_WAIT_MS);
  };

  const onScroll = (): void => {
    if (!view || heights.length === 0) return;
    const top = view.scrollTop;
    // A busy tab gets the event late. If a bar has appeared meanwhile, the end is out of view, but nobody has left it.
    const isRecent = performance.now() - ownScroll.at < SCROLL_IDLE_MS;
    const isOwnScroll = top === ownScroll.top && (isRecent || source.following());
    ownScroll = { top: NaN, at: 0 };
    if (isOwnScroll) return;
    lastScrolledAt = performance.now();
    clearTimeout(scrollEndTimer);
    scrollEndTimer = setTimeout(() => !source.following() && syncAfterScroll(), SCROLL_IDLE_MS + 10);
    // Updates the anchor first, because `setFollowing` can render the list, and rendering scrolls back to the anchor.
    const position = top - contentTop() - shift;
    anchor = anchorAt(position);
    // Until the resize is reported, `viewHeight` is the height from before a bar appeared.
    const following = view.scrollHeight - top - Math.max(view.clientHeight, viewHeight) <= END_SLACK_PX;
    known = { top, following };
    if (following !== source.following()) source.setFollowing(following);
    const current = { top: position, height: viewHeight };
    if (!coversViewport(renderedRange, heights, current)) sync();
    else {
      updateFirstVisible();
      loadAhead();
    }
  };

  /**
   * Returns the anchor for the scroll position `position`: the first row whose top is in view, or else the row that
   * fills the view. The anchor must keep its place on the screen. So row 0 is avoided if possible, because its date
   * line or author line can change when the web app loads older messages.
   */
  const anchorAt = (position: number): Anchor => {
    let index = heights.indexAt(position);
    const isCutOff = index === 0 || heights.sumBefore(index) < position;
    if (isCutOff && index + 1 < heights.length && heights.sumBefore(index + 1) < position + viewHeight)
      index++;
    return { index, y: heights.sumBefore(index) + heightAboveMessage(index) - position };
  };

  const scrollToIndex = (
    index: number,
    where: "nearest" | "middle" | "top",
    offset?: number | null,
  ): void => {
    // `index` refers to the current timeline, which may have changed since the last render.
    applySplices(source.timeline());
    if (!view || index < 0 || index >= heights.length) return;
    const current = viewport();
    const height = heights.at(index);
    const middle = (viewHeight - height) / 2;
    let y = heights.sumBefore(index) - current.top;
    if (where === "top") y = offset ?? Math.min(ABOVE_UNREAD_PX, viewHeight / 3);
    else if (where === "middle" || y < -viewHeight || y > 2 * viewHeight) y = middle;
    else if (y < 0 || height > viewHeight) y = 0;
    else y = Math.min(y, viewHeight - height);
    lastScrolledAt = -Infinity;
    // The heights below may still be estimates, which must not mark a room as read.
    const isAtEnd =
      where !== "top" && heights.total - heights.sumBefore(index) + y <= viewHeight + END_SLACK_PX;
    anchor = { index, y };
    if (isAtEnd !== source.following()) source.setFollowing(isAtEnd);
    sync();
    if (where !== "top") focusArticle(rows()[indexes.indexOf(index)]);
  };

  return {
    shown,
    firstVisibleId,
    update,
    onScroll,
    scrollToIndex,
    isCurrent: () => source.timeline() === syncedTimeline,
    attach: (newView, newContent, newRows) => {
      [view, content, rows] = [newView, newContent, newRows];
      sync();
    },
    redraw: () => {
      lastDraw = null;
      update();
    },
    onResize: () => {
      viewHeight = view?.clientHeight ?? 0;
      sync();
    },
    indexAtOffset: (index, px) => {
      applySplices(source.timeline());
      return heights.indexAt(heights.sumBefore(index) + px);
    },
    detach: () => {
      cancelAnimationFrame(frame);
      clearTimeout(frameTimer);
      clearTimeout(scrollEndTimer);
      view = undefined;
    },
  };
}

function focusArticle(row: HTMLElement | undefined): void {
  row?.querySelector<HTMLElement>("article")?.focus({ preventScroll: true });
}

/**
 * Returns the rows of a range, each with the last shown item above it. `pinned` is the index of a row to include
 * even if it is outside the range, or -1.
 */
function collectRows(
  timeline: Timeline,
  range: RowRange,
  pinned: number,
  isShown: (item: TimelineItem) => boolean,
): (RowEntry & { index: number })[] {
  const shownBefore = (index: number): TimelineItem | undefined => {
    let at = index - 1;
    while (at >= 0 && !isShown(timeline.at(at) as TimelineItem)) at--;
    return at < 0 ? undefined : timeline.at(at);
  };
  let previous = shownBefore(range.first);
  const rows = timeline.slice(range.first, range.end).map((item, i) => {
    const row = { index: range.first + i, item, previous };
    if (isShown(item)) previous = item;
    return row;
  });
  const item = pinned < 0 ? undefined : timeline.at(pinned);
  const outside = item && { index: pinned, item, previous: shownBefore(pinned) };
  if (outside && pinned < range.first) rows.unshift(outside);
  if (outside && pinned >= range.end) rows.push(outside);
  return rows;
}
