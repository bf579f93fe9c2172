/** A button for readers who have scrolled up. It shows the number of new messages below, and jumps to them. */
import { createComputed, Show, type JSX } from "solid-js";
import { goToNewest } from "../../machine/messages/history";
import type { Room } from "../../machine/model/state";
import { inCurrentRoom } from "../../machine/model/updateContext";
import { useChat } from "../context";
import { Down } from "../parts/deferredIcons";

export function JumpToNewest(props: { room: Room; focusNewest: () => void }): JSX.Element {
  const { run } = useChat();
  const shown = () => props.room.phase === "open" && (!props.room.following || props.room.hasNewer);
  let button: HTMLButtonElement | undefined;
  // Moves the focus to the newest message if the button disappears while it has the focus. This uses `createComputed`,
  // because that runs before Solid removes the button.
  createComputed<boolean>((previousValue) => {
    if (previousValue && !shown() && document.activeElement === button) queueMicrotask(props.focusNewest);
    return shown();
  }, false);
  return (
    <Show when={shown()}>
      <button
        ref={button}
        class="absolute right-4 bottom-3 z-20 flex items-center gap-1.5 rounded-full border border-line bg-raised py-1.5 pr-3.5 pl-2.5 text-sm font-medium shadow-float hover:bg-hover"
        onClick={() => run(inCurrentRoom, goToNewest)}
      >
        <Down class="size-4" />
        <Show when={props.room.newMessagesBelow > 0} fallback="Jump to newest">
          {props.room.newMessagesBelow} new {props.room.newMessagesBelow === 1 ? "message" : "messages"}
        </Show>
      </button>
    </Show>
  );
}
