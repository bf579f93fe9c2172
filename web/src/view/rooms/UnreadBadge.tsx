/** A room's one badge: its unread mentions if there are any, and otherwise its unread messages. */
import { Show, type JSX } from "solid-js";
import { isConversation, mentionCount, unreadCount, type Room } from "../../machine/model/state";
import { useChat } from "../context";

export function countText(count: number): string {
  return count > 999 ? "999+" : `${count}`;
}

export function UnreadBadge(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  const mentions = () => (isConversation(props.room) ? 0 : props.room.mentions);
  const count = () => unreadCount(state, props.room);
  const about = () => (mentions() === 0 ? "unread" : mentions() === 1 ? "mention of you" : "mentions of you");
  return (
    <Show when={count() > 0}>
      <span
        class={mentionCount(props.room) > 0 ? "count" : "flex-none px-1.5 text-xs font-normal text-muted"}
        title={mentions() > 0 ? `${mentions()} ${about()}, ${countText(props.room.unread)} unread` : about()}
      >
        {mentions() > 0 ? `@${countText(mentions())}` : countText(props.room.unread)}
        <span class="sr-only">
          {" "}
          {about()}
          {mentions() > 0 && count() > mentions() ? `, ${countText(count())} unread` : ""}
        </span>
      </span>
    </Show>
  );
}
