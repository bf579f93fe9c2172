/**
 * A button that shows the number of unseen mentions in the current room and jumps to the oldest of them. A mention
 * counts as seen when the message comes into view.
 */
import { createEffect, createMemo, on, onCleanup, Show, type Accessor, type JSX } from "solid-js";
import { jumpToMessage } from "../../machine/rooms/jump";
import { clearMentions } from "../../machine/attention/mentions";
import { recheckMentions } from "../../machine/rooms/muting";
import { isWatched, unseenMentions, type Room } from "../../machine/model/state";
import { useChat } from "../context";
import type { RenderedRows } from "./list/types";

/**
 * A row must stay in view this long to be marked as seen. Without the delay, the rows that flash by while a room opens
 * and scrolls to its end would be marked too.
 */
const SEEN_AFTER_MS = 300;

function isInView(row: HTMLElement, view: HTMLElement): boolean {
  const [{ top, bottom }, visible] = [row.getBoundingClientRect(), view.getBoundingClientRect()];
  return row.isConnected && bottom > visible.top && top < visible.bottom;
}

export function MentionsButton(props: {
  room: Room;
  view: () => HTMLElement;
  /** The rendered rows. After each change, the button checks again which mentions are in view. */
  shown: Accessor<RenderedRows>;
}): JSX.Element {
  const { state, run } = useChat();
  const ids = createMemo(() => unseenMentions(state, props.room.name));
  createEffect(
    on(
      () => props.room.phase,
      () => queueMicrotask(() => run(recheckMentions)),
    ),
  );
  createEffect(() => {
    props.shown();
    if (!isWatched(state) || ids().length === 0) return;
    const view = props.view();
    const name = props.room.name;
    const markSeen = (rows: HTMLElement[]) => {
      const seen = rows.filter((row) => isInView(row, view)).map((row) => row.dataset["messageId"] ?? "");
      if (seen.length > 0) run(clearMentions, name, seen);
    };
    const onIntersect = (entries: IntersectionObserverEntry[]) => {
      const found = entries.filter((entry) => entry.isIntersecting);
      const rows = found.map(({ target }) => target as HTMLElement);
      if (rows.length > 0) setTimeout(() => markSeen(rows), SEEN_AFTER_MS);
    };
    const observer = new IntersectionObserver(onIntersect, { root: view });
    // Waits for the next animation frame, because new rows are not in the document before then.
    const frame = requestAnimationFrame(() => {
      for (const id of ids()) {
        const row = view.querySelector(`article[data-message-id="${CSS.escape(id)}"]`);
        if (row) observer.observe(row);
      }
    });
    onCleanup(() => {
      cancelAnimationFrame(frame);
      observer.disconnect();
    });
  });
  return (
    <Show when={ids()[0]}>
      {(first) => (
        <button
          class="rounded-full bg-accent px-3.5 py-1.5 text-sm font-semibold text-accent-ink shadow-float hover:opacity-90"
          onClick={() => run(jumpToMessage, props.room.name, first())}
        >
          {ids().length === 1 ? "1 mention" : `${ids().length} mentions`} of you
        </button>
      )}
    </Show>
  );
}
