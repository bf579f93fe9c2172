/** Tells the state machine which messages of a room or a thread the reader has on the screen. */
import { createEffect, on, onCleanup } from "solid-js";
import type { Screen } from "../../machine/attention/reading";
import type { Handler } from "../../machine/model/actionTypes";
import { isWatched, type Room } from "../../machine/model/state";
import { useChat } from "../context";

/** The time between two looks at the screen. Messages that only flash by in between are not read. */
export const LOOK_AFTER_MS = 400;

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
    const seen = [
      ...view().querySelectorAll<HTMLElement>("article[data-status=sent], [data-pointer-id]"),
    ].filter((row) => {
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
}
