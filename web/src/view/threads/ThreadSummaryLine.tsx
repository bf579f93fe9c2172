/** The line below the first message of a thread: how many replies it has, and from whom. It opens the thread. */
import { For, type JSX, Show } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { openThread } from "../../machine/threads/threads";
import type { Message, Room } from "../../machine/model/state";
import { useChat } from "../context";
import { Avatar } from "../parts/Avatar";
import { formatMoment } from "../parts/displayTime";
import { joinNames } from "../parts/noticeText";
import { countText } from "../rooms/UnreadBadge";

export function repliesText(count: number): string {
  return count === 0 ? "No replies yet" : count === 1 ? "1 reply" : `${countText(count)} replies`;
}

export function ThreadSummaryLine(props: { room: Room; message: Message; replies: number }): JSX.Element {
  const { state, run } = useChat();
  const summary = () => props.room.threads.summaries[props.message.id];
  const unread = () => state.attention.unreadThreads.byId(props.message.id)?.unread ?? 0;
  const leftOut = () =>
    props.room.isCopy ? state.offline.copy.thread(props.room.name, props.message.id).leftOut : 0;
  const people = () =>
    (summary()?.people ?? [])
      .filter(({ name, uid }) => !isIgnored(state, name, uid))
      .map((person) => state.directory.byUid(person.uid) ?? person);
  return (
    <button
      class="group -ml-1 flex min-h-7 max-w-full items-center gap-2 rounded-lg px-1 text-xs hover:bg-hover pointer-coarse:min-h-9"
      title="Open the thread"
      onClick={() => run(openThread, props.message.id)}
    >
      <span class="flex gap-0.5 empty:hidden">
        <For each={people()}>
          {({ name, uid }) => <Avatar uid={uid} name={name} class="size-5 text-2xs leading-5" />}
        </For>
      </span>
      <span class="flex-none font-semibold text-accent group-hover:underline">
        {repliesText(props.replies)}
      </span>
      {unread() > 0 && <span class="count">{countText(unread())} new</span>}
      {leftOut() > 0 && <span class="flex-none text-muted">{leftOut()} not in the offline copy</span>}
      <Show when={leftOut() === 0 && summary()?.last}>
        {(last) => <span class="truncate text-muted">Last reply {formatMoment(last())}</span>}
      </Show>
      <span class="sr-only">
        {joinNames(people().map(({ name, uid }) => state.directory.markedName(name, uid)))}
      </span>
    </button>
  );
}
