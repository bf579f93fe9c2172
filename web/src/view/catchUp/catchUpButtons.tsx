/** The buttons for catching up in the list of rooms. */
import { createMemo, Show, type JSX } from "solid-js";
import { unseenCount } from "../../machine/attention/mentions";
import { isConversation, titleOf, unreadCount, type Room } from "../../machine/model/state";
import { markAsRead } from "../../machine/rooms/catchingUp";
import { openNextUnread } from "../../machine/threads/nextUnread";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Close, Down } from "../parts/icons";
import { countText } from "../rooms/UnreadBadge";

const BUTTON =
  "flex items-center gap-2 rounded-lg px-2 py-1 whitespace-nowrap text-muted hover:bg-hover hover:text-ink pointer-coarse:min-h-11";

export function CatchUpRow(): JSX.Element {
  const { state, run } = useChat();
  const hasUnread = () =>
    state.rooms.some((room) => unreadCount(state, room) > 0) || state.attention.unreadThreads.all.length > 0;
  return (
    <div class="flex justify-between">
      <button class={BUTTON} title="Mentions first (Alt+Shift+N)" onClick={() => run(openNextUnread)}>
        <Down class="size-4" />
        Next unread
      </button>
      {hasUnread() && (
        <button class={`${BUTTON} text-xs`} title="Shift+Esc" onClick={() => run(markAsRead)}>
          Mark all read
        </button>
      )}
    </div>
  );
}

/** The number of unread mentions and replies in all rooms. */
export function MentionsBadge(): JSX.Element {
  const { state } = useChat();
  const count = createMemo(() => unseenCount(state, (room) => !isConversation(room)));
  return (
    <Show when={count() > 0}>
      <span class="count md:ml-auto">
        {countText(count())}
        <span class="sr-only"> unread</span>
      </span>
    </Show>
  );
}

/** Takes a room that the user is not in off the list, without joining it. */
export function DismissButton(props: { room: Room }): JSX.Element {
  const { run } = useChat();
  return (
    <button
      class="icon-button size-7"
      aria-label={`Dismiss ${sanitizeLine(titleOf(props.room))}`}
      title="You are not in this room. Dismiss"
      onClick={() => run(markAsRead, props.room.name)}
    >
      <Close class="size-3.5" />
    </button>
  );
}
