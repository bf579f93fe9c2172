/**
 * A button that says how many mentions below the "New" line the reader has not had in view yet, and jumps to the oldest
 * of them.
 */
import { createEffect, createSignal, on, onCleanup, Show, type JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { notifiesUser } from "../../machine/attention/mentions";
import { isConversation, isWatched, type Room, type State } from "../../machine/model/state";
import { isSentMessage } from "../../machine/model/timeline";
import { setPanel } from "../../machine/panels/ui";
import { jumpToMessage } from "../../machine/rooms/jump";
import { UNREAD_MAX } from "../../protocol/limits";
import { useChat } from "../context";
import type { VirtualList } from "./list/types";
import { isFolded } from "../../machine/attention/foldedReplies";

/** How often the button looks at what is in view. Rows that only flash by in between do not count as seen. */
const CHECK_AFTER_MS = 300;

export function MentionsButton(props: {
  room: Room;
  view: () => HTMLElement;
  list: VirtualList;
}): JSX.Element {
  const { state, run } = useChat();
  const seen = new Set<string>();
  const [unseen, setUnseen] = createSignal<string[]>([]);
  /** The mentions that the node has counted beyond the loaded messages. */
  const [unloaded, setUnloaded] = createSignal(0);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const check = () => {
    timer = undefined;
    const ids = newMentions(state, props.room);
    if (isWatched(state)) for (const id of ids) if (isInView(id, props.view())) seen.add(id);
    setUnseen(ids.filter((id) => !seen.has(id) && !isInView(id, props.view())));
    // The node may count replies that the web app cannot tell from others.
    const hasMore =
      props.room.history.hasNewer || props.room.timeline.indexOf(props.room.reading.firstUnread ?? "") < 0;
    setUnloaded(hasMore ? Math.max(0, props.room.mentions - ids.length) : 0);
  };
  createEffect(
    on(
      () => [
        props.list.shown(),
        props.list.firstVisibleId(),
        props.room.reading.firstUnread,
        props.room.mentions,
        isWatched(state),
      ],
      () => (timer ??= setTimeout(check, CHECK_AFTER_MS)),
    ),
  );
  onCleanup(() => clearTimeout(timer));
  const count = () => (isConversation(props.room) ? 0 : unseen().length + unloaded());
  const jump = () => {
    const [first] = unseen();
    if (first === undefined) run(setPanel, "mentions");
    else run(jumpToMessage, props.room.name, first);
  };
  return (
    <Show when={count() > 0}>
      <button
        class="rounded-full bg-accent px-3.5 py-1.5 text-sm font-semibold text-accent-ink shadow-float hover:opacity-90 very-low:px-2 very-low:py-1 very-low:text-xs"
        onClick={jump}
      >
        {count() === 1 ? "1 mention" : `${count()} mentions`} of you
      </button>
    </Show>
  );
}

/** Returns the ids of the loaded mentions from the "New" line on. */
function newMentions(state: State, room: Room): string[] {
  const { timeline } = room;
  const { firstUnread } = room.reading;
  const first = firstUnread === null ? -1 : timeline.indexOf(firstUnread);
  if (first < 0) return [];
  return timeline
    .slice(first, first + UNREAD_MAX)
    .filter(isSentMessage)
    .filter((message) => !isFolded(state, room, message))
    .filter(({ uid, from, deleted }) => uid !== state.me?.uid && !deleted && !isIgnored(state, from, uid))
    .filter(
      ({ id, text, replyTo }) => notifiesUser(state, text, replyTo) || state.attention.replies.includes(id),
    )
    .map(({ id }) => id);
}

function isInView(id: string, view: HTMLElement): boolean {
  const row = view.querySelector(`article[data-message-id="${CSS.escape(id)}"]`)?.getBoundingClientRect();
  const visible = view.getBoundingClientRect();
  return row !== undefined && row.bottom > visible.top && row.top < visible.bottom;
}
