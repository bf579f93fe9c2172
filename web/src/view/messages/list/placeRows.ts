/**
 * Puts the rendered rows into the document, with empty space in place of the rows that are not rendered.
 *
 * Elements that stay are never moved, because moving an element removes its focus.
 */
import type { PrefixSums } from "./prefixSums";

/** Makes `rows` the children of `content`. */
export function setRows(content: HTMLElement, rows: readonly HTMLElement[]): void {
  const wanted = new Set<Element>(rows);
  for (const child of [...content.children]) if (!wanted.has(child)) child.remove();
  let cursor = content.firstElementChild;
  for (const row of rows) {
    if (row === cursor) cursor = cursor.nextElementSibling;
    else content.insertBefore(row, cursor);
  }
}

/** Positions the rendered rows. `indexes` are their indexes in the list, and `shift` moves them all down, in pixels. */
export function setSpacing(
  content: HTMLElement,
  rows: readonly HTMLElement[],
  indexes: readonly number[],
  heights: PrefixSums,
  shift: number,
): void {
  let end = 0;
  rows.forEach((row, i) => {
    const index = indexes[i] ?? 0;
    const top = heights.sumBefore(index);
    if (i === 0) setPixels(content, "paddingTop", top + shift);
    setPixels(row, "marginTop", i === 0 || top - end < 0.01 ? 0 : top - end);
    end = top + heights.at(index);
  });
  if (rows.length === 0) setPixels(content, "paddingTop", 0);
  setPixels(content, "paddingBottom", heights.total - end);
}

function setPixels(
  element: HTMLElement,
  name: "paddingTop" | "paddingBottom" | "marginTop",
  px: number,
): void {
  const text = px < 0.01 ? "" : `${px.toFixed(3)}px`;
  if (element.style[name] !== text) element.style[name] = text;
}
