/**
 * Buttons for readers who are not at the end of a room, or have marked it as unread. They say how many messages are
 * unread, jump to the newest or from there back to the unread ones, and mark the room as read.
 */
import { createComputed, Show, type JSX } from "solid-js";
import { goToNewest } from "../../machine/messages/history";
import type { Room } from "../../machine/model/state";
import { inCurrentRoom } from "../../machine/model/updateContext";
import { useChat } from "../context";
import { markAsRead } from "../../machine/rooms/catchingUp";
import { countText } from "../rooms/UnreadBadge";
import { Down, Up } from "../parts/icons";
import { isHeld } from "../../machine/model/readState";
import { goToUnreadInRoom } from "../../machine/threads/nextUnread";

export function JumpToNewest(props: { room: Room; focusNewest: () => void }): JSX.Element {
  const { run } = useChat();
  const shown = () =>
    props.room.phase === "open" &&
    (!props.room.reading.following || props.room.history.hasNewer || staysUnread());
  const staysUnread = () =>
    (isHeld(props.room) || props.room.reading.mode === "jumped") && props.room.unread > 0;
  const leadsBack = () => props.room.reading.mode === "jumped" && props.room.reading.following;
  let bar: HTMLDivElement | undefined;
  // Moves the focus to the newest message if the button disappears while it has the focus. This uses `createComputed`,
  // because that runs before Solid removes the button.
  createComputed<boolean>((previousValue) => {
    if (previousValue && !shown() && bar?.contains(document.activeElement)) queueMicrotask(props.focusNewest);
    return shown();
  }, false);
  const markRead = () => {
    bar?.querySelector("button")?.focus();
    run(markAsRead, props.room.name);
  };
  return (
    <Show when={shown()}>
      <div
        ref={bar}
        class="absolute right-4 bottom-3 z-20 flex overflow-hidden rounded-full border border-line bg-raised text-sm font-medium shadow-float *:-outline-offset-2 *:hover:bg-hover *:pointer-coarse:min-h-11 very-low:right-1 very-low:bottom-0.5"
      >
        <button
          class="flex items-center gap-1.5 py-1.5 pr-3.5 pl-2.5 very-low:px-1.5"
          title={leadsBack() ? "Back to the unread messages (Alt+U)" : undefined}
          onClick={() => run(inCurrentRoom, leadsBack() ? goToUnreadInRoom : goToNewest)}
        >
          {leadsBack() ? <Up class="size-4" /> : <Down class="size-4" />}
          {/* In a very low window, the words would cover all messages. */}
          <span class="very-low:sr-only">
            <Show when={props.room.unread > 0} fallback="Jump to newest">
              {countText(props.room.unread)} new {props.room.unread === 1 ? "message" : "messages"}
            </Show>
          </span>
        </button>
        <Show when={props.room.unread > 0}>
          <button class="border-l border-line px-3 text-muted very-low:hidden" onClick={markRead}>
            Mark as read
          </button>
        </Show>
      </div>
    </Show>
  );
}
