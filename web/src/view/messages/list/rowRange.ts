/**
 * Decides which rows to render: the rows in view, and some rows above and below. The extra rows keep a scrolling reader
 * from seeing empty space until the next render.
 */
import type { PrefixSums } from "./prefixSums";

/** The rows from `first` (inclusive) to `end` (exclusive). */
export interface RowRange {
  first: number;
  end: number;
}

/** The visible part of the list, in pixels from the top of the first row. */
export interface Viewport {
  top: number;
  height: number;
}

/**
 * The list renders `AHEAD_VIEWS` viewport heights beyond the view on each side. It renders again when less than
 * `AHEAD_VIEWS_MIN` viewport heights remain on one side.
 */
const AHEAD_VIEWS = 1;
const AHEAD_VIEWS_MIN = 0.4;

export function rowsToRender(heights: PrefixSums, viewport: Viewport): RowRange {
  return rowsAround(heights, viewport, AHEAD_VIEWS);
}

/**
 * Returns whether the rendered rows still extend far enough beyond the view. The required margin is smaller than the
 * one that `rowsToRender` adds, so that not every scroll event renders new rows.
 */
export function coversViewport(range: RowRange, heights: PrefixSums, viewport: Viewport): boolean {
  const needed = rowsAround(heights, viewport, AHEAD_VIEWS_MIN);
  return range.first <= needed.first && range.end >= needed.end;
}

function rowsAround(heights: PrefixSums, { top, height }: Viewport, views: number): RowRange {
  if (heights.length === 0) return { first: 0, end: 0 };
  const ahead = height * views;
  return { first: heights.indexAt(top - ahead), end: heights.indexAt(top + height + ahead) + 1 };
}
