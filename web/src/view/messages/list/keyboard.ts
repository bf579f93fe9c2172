/** Keyboard navigation in the list of messages: by message, by page, and to both ends. */

export interface NavigableList {
  length(): number;
  indexOf(id: string): number;
  isMessage(index: number): boolean;
  viewHeight(): number;
  indexAtOffset(index: number, px: number): number;
  show(index: number): void;
  showNewest(): void;
}

/** The share of the view's height that stays visible after Page Up or Page Down. */
const OVERLAP_VIEWS = 0.15;

export function onListKey(event: KeyboardEvent, list: NavigableList): void {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
  const target = event.target as HTMLElement;
  if (target.closest("input, textarea, select, [contenteditable], [role=menu], [role=listbox], [role=grid]"))
    return;
  const id = target.closest<HTMLElement>("article[data-message-id]")?.dataset["messageId"];
  const from = id === undefined ? -1 : list.indexOf(id);
  if (from < 0) return;
  if (event.key === "End") {
    event.preventDefault();
    return list.showNewest();
  }
  const to = targetIndex(event.key, from, list);
  if (to === null) return;
  event.preventDefault();
  if (to >= 0 && to !== from) list.show(to);
}

/**
 * Returns the index of the message to which a key moves the focus. Returns null if the list does not handle the key,
 * and -1 if there is no message in that direction.
 */
function targetIndex(key: string, from: number, list: NavigableList): number | null {
  const page = list.viewHeight() * (1 - OVERLAP_VIEWS);
  switch (key) {
    case "ArrowUp":
      return nextMessage(list, from - 1, -1);
    case "ArrowDown":
      return nextMessage(list, from + 1, 1);
    case "PageUp":
      return nearestMessage(list, Math.min(from - 1, list.indexAtOffset(from, -page)), -1);
    case "PageDown":
      return nearestMessage(list, Math.max(from + 1, list.indexAtOffset(from, page)), 1);
    case "Home":
      return nextMessage(list, 0, 1);
    default:
      return null;
  }
}

function nextMessage(list: NavigableList, from: number, step: 1 | -1): number {
  let index = from;
  while (index >= 0 && index < list.length() && !list.isMessage(index)) index += step;
  return index >= 0 && index < list.length() ? index : -1;
}

/**
 * Returns the index of the next message in the direction `step`. If there is none, returns the index of the nearest
 * message in the other direction.
 */
function nearestMessage(list: NavigableList, from: number, step: 1 | -1): number {
  const there = nextMessage(list, Math.max(0, Math.min(from, list.length() - 1)), step);
  return there >= 0 ? there : nextMessage(list, from, step === 1 ? -1 : 1);
}

/** Moves the focus from a message to the composer at Escape. */
export function leadToComposer(event: KeyboardEvent): void {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  if ((event.target as Element).closest("[role=menu], input, textarea, video, audio")) return;
  if (event.key === "Escape" && !event.shiftKey)
    document.querySelector<HTMLElement>("[data-composer]")?.focus();
}
