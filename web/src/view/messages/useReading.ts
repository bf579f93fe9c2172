/** Tells the state machine which messages of a room or a thread the reader has on the screen. */
import { createEffect, on, onCleanup, onMount } from "solid-js";
import { onMessagesSkipped, type Screen } from "../../machine/attention/reading";
import type { Handler } from "../../machine/model/actionTypes";
import { isWatched, type Room } from "../../machine/model/state";
import { useChat } from "../context";

/** The time between two looks at the screen. A screen that the reader leaves sooner is not reported. */
export const LOOK_AFTER_MS = 400;

/** A view that moves down by more than its height within this time lets messages flash by, and so skips them. */
const GLANCE_MS = 150;

const ROWS = "article[data-status=sent], [data-pointer-id]";

interface ReadingOptions {
  place(): Room;
  view(): HTMLElement;
  /** Reads the signals after whose change the view needs another look. */
  changes(): unknown;
  /** Returns false while a look would change nothing. */
  isNeeded(): boolean;
  onSeen: Handler<Screen>;
}

export function useReading({ place, view, changes, isNeeded, onSeen }: ReadingOptions): void {
  const { state, run } = useChat();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const look = () => {
    timer = undefined;
    if (!isNeeded()) return;
    const { top, bottom } = view().getBoundingClientRect();
    const seen = [...view().querySelectorAll<HTMLElement>(ROWS)].filter((row) => {
      const end = row.getBoundingClientRect().bottom;
      return end > top && end <= bottom + 1;
    });
    const [first, last] = [seen[0], seen.at(-1)].map(
      (row) => row?.dataset["messageId"] ?? row?.dataset["pointerId"],
    );
    if (first && last) run(onSeen, first, last);
  };
  createEffect(
    on(
      () => [changes(), place().reading.mode, place().reading.jumpTarget, isWatched(state)],
      () => (timer ??= setTimeout(look, LOOK_AFTER_MS)),
    ),
  );
  onCleanup(() => clearTimeout(timer));
  watchForSkips({ place, view, changes, isNeeded });
}

/**
 * Notices that scrolling skips messages, by whatever means. It follows the lowest row of the last glance, and not the
 * scroll position, which also changes when messages are loaded above the view.
 */
function watchForSkips({ place, view, changes, isNeeded }: Omit<ReadingOptions, "onSeen">): void {
  const { run } = useChat();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let lowestRow: Element | undefined;
  const glance = () => {
    timer = undefined;
    const { bottom } = view().getBoundingClientRect();
    const rows = isNeeded() ? [...view().querySelectorAll(ROWS)] : [];
    lowestRow = rows.findLast((row) => row.getBoundingClientRect().top < bottom);
  };
  const onScroll = () => {
    const { reading, threadId } = place();
    if (reading.mode !== "reading" || reading.following || !lowestRow?.isConnected) return;
    if (lowestRow.getBoundingClientRect().bottom < view().getBoundingClientRect().top)
      run(onMessagesSkipped, threadId !== null);
  };
  createEffect(on(changes, () => (timer ??= setTimeout(glance, GLANCE_MS))));
  // Capturing runs this before the view's own listener, which reads everything when it finds the view at its end.
  onMount(() => view().addEventListener("scroll", onScroll, { capture: true }));
  onCleanup(() => clearTimeout(timer));
}
