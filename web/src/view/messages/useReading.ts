/** Tells the state machine which messages the reader has on the screen. */
import { createEffect, on, onCleanup } from "solid-js";
import { onMessagesSeen } from "../../machine/attention/reading";
import { isWatched, type Room } from "../../machine/model/state";
import { useChat } from "../context";
import type { VirtualList } from "./list/types";

/** The time between two looks at the screen. Messages that only flash by in between are not read. */
const LOOK_AFTER_MS = 400;

export function useReading(room: () => Room, list: () => VirtualList, view: () => HTMLElement): void {
  const { state, run } = useChat();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const look = () => {
    timer = undefined;
    if (room().unread === 0 && room().reading.mode !== "jumped") return;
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
    if (first && last) run(onMessagesSeen, first, last);
  };
  createEffect(
    on(
      () => [
        list().shown(),
        list().firstVisibleId(),
        room().reading.jumpTarget,
        room().unread,
        isWatched(state),
        state.isRoomCovered,
      ],
      () => (timer ??= setTimeout(look, LOOK_AFTER_MS)),
    ),
  );
  onCleanup(() => clearTimeout(timer));
}
