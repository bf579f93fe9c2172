/**
 * A button that jumps to the "New" line above the first unread message. The button appears when that line is above the
 * visible messages, and stays until the reader has seen the line.
 */
import { createEffect, createSignal, on, onCleanup, Show, type Accessor, type JSX } from "solid-js";
import { removeSeenLine } from "../../machine/rooms/catchingUp";
import { jumpToMessage } from "../../machine/rooms/jump";
import { isWatched, type Room } from "../../machine/model/state";
import { useChat } from "../context";
import { Close, Up } from "../parts/icons";
import type { VirtualList } from "./list/types";
import { isOpening } from "../../machine/model/readState";

export function FirstUnreadButton(props: {
  room: Room;
  view: () => HTMLElement;
  list: Pick<VirtualList, "shown" | "firstVisibleId">;
}): JSX.Element {
  const { state, run } = useChat();
  const [seen, setSeen] = createSignal<string | null>(null);
  const unseen = () => (props.room.reading.firstUnread === seen() ? null : props.room.reading.firstUnread);
  watchLine(unseen, props.view, props.list.shown, setSeen);
  createEffect(
    on(
      () => isWatched(state),
      (watched) => {
        if (watched || props.room.reading.firstUnread !== seen()) return;
        run(removeSeenLine, props.room.name);
      },
      { defer: true },
    ),
  );
  const isAbove = () => {
    const { timeline, phase, reading } = props.room;
    const first = unseen();
    if (first === null || phase !== "open" || isOpening(props.room) || reading.jumpTarget !== null)
      return false;
    return timeline.indexOf(first) < timeline.indexOf(props.list.firstVisibleId() ?? "");
  };
  return (
    <Show when={isAbove()}>
      <div class="flex items-center rounded-full border border-line bg-raised text-sm font-medium shadow-float">
        <button
          class="flex items-center gap-1.5 rounded-full py-1.5 pl-2.5 hover:underline very-low:py-1"
          onClick={() => run(jumpToMessage, props.room.name, props.room.reading.firstUnread ?? "")}
        >
          <Up class="size-4" />
          <span class="very-low:sr-only">First new message</span>
        </button>
        <button
          class="px-2.5 py-2 text-muted hover:text-ink very-low:py-1"
          aria-label="Stay here"
          onClick={() => setSeen(props.room.reading.firstUnread)}
        >
          <Close class="size-4" />
        </button>
      </div>
    </Show>
  );
}

/**
 * Calls `onSeen` with the id of the first unread message when its "New" line comes into view. `unseen` returns that
 * message's id, or null if there is no line to watch.
 */
function watchLine(
  unseen: () => string | null,
  view: () => HTMLElement,
  shown: Accessor<unknown>,
  onSeen: (id: string) => void,
): void {
  createEffect(() => {
    const id = unseen();
    if (id === null) return;
    // Reading this signal reruns the effect after each rendering, which may replace the element of the "New" line.
    shown();
    const observer = new IntersectionObserver(
      (entries) => entries.some((entry) => entry.isIntersecting) && onSeen(id),
      { root: view() },
    );
    // Waits for the next animation frame, because new rows are not in the document before then.
    const frame = requestAnimationFrame(() => {
      const line = view().querySelector("[data-new-line]");
      if (line) observer.observe(line);
    });
    onCleanup(() => {
      cancelAnimationFrame(frame);
      observer.disconnect();
    });
  });
}
