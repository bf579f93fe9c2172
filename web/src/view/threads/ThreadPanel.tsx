/** A thread alone: its first message, the replies, and a composer of its own. */
import {
  createEffect,
  createMemo,
  createSignal,
  For,
  on,
  onCleanup,
  onMount,
  Show,
  untrack,
  type JSX,
} from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { unsentMessages } from "../../machine/messages/outbox";
import { findKnown, findMessage, keyOf } from "../../machine/model/mergeMessages";
import { findRoom, hasNode, type Message, placeName, type Room } from "../../machine/model/state";
import { isSentMessage } from "../../machine/model/timeline";
import { loadThread } from "../../machine/threads/threads";
import { sanitizeLine } from "../../text/sanitize";
import { Composer } from "../composer/Composer";
import { useChat } from "../context";
import { createActiveMessage } from "../messages/activeMessage";
import { MessageRow } from "../messages/MessageRow";
import { formatDay, isNewDay } from "../parts/displayTime";
import { SidePanel } from "../parts/SidePanel";
import { PageEventRows } from "./PageEventRows";
import { repliesText } from "./ThreadSummaryLine";
import { followThread, requestThreadState } from "../../machine/threads/following";
import { Divider } from "../messages/Divider";
import type { TopMessage } from "../../machine/model/readState";
import { finishThreadJump, onRepliesSeen, onThreadScrolled } from "../../machine/threads/threadReading";
import { LOOK_AFTER_MS, useReading } from "../messages/useReading";
import { Up } from "../parts/icons";
import { goToFirstUnread } from "../../machine/threads/nextUnread";

/** A reader within this many pixels of the end stays at the end when a reply arrives. */
const END_SLACK_PX = 48;

export function ThreadPanel(props: { thread: Room }): JSX.Element {
  const { state, run } = useChat();
  const isConnected = createMemo(() => hasNode(state));
  createEffect(on([() => state.sessionCount, isConnected], () => run(loadThread)));
  createEffect(
    on(
      () => [state.sessionCount, state.attention.threadChanges],
      () => run(requestThreadState),
    ),
  );
  const messages = createMemo(() => {
    const thread = props.thread;
    const unsent = unsentMessages(state, thread.name).filter(
      (message) =>
        (message.replyTo === thread.threadId || findMessage(thread, message.replyTo ?? "")) &&
        !findKnown(thread.timeline, message),
    );
    const sent = thread.timeline
      .filter(isSentMessage)
      .filter(({ from, uid }) => !isIgnored(state, from, uid));
    return [...sent, ...unsent];
  });
  const byKey = createMemo(() => new Map(messages().map((message) => [keyOf(message), message])));
  // The events of a page go with its message, if that is deleted, has expired or is ignored.
  const pageEvents = createMemo(() =>
    props.thread.pageEvents.filter(({ page }) =>
      messages().some(({ id, deleted }) => id === page && !deleted),
    ),
  );
  const eventsAfter = (index: number) => {
    const start = index === 0 ? -Infinity : (messages()[index]?.ts ?? Infinity);
    const end = messages()[index + 1]?.ts ?? Infinity;
    return pageEvents().filter(({ at }) => start <= at && at < end);
  };
  const activeMessage = createActiveMessage();
  const replies = () =>
    messages().filter(({ id, deleted }) => id !== props.thread.threadId && !deleted).length;
  const leftOut = () => {
    const { name, isCopy } = props.thread;
    const id = props.thread.threadId ?? "";
    const counted = findRoom(state, name)?.threads.summaries[id]?.replies ?? 0;
    return isCopy ? Math.max(counted, state.offline.copy.thread(name, id).replies) - replies() : 0;
  };

  let view!: HTMLDivElement;
  let content!: HTMLDivElement;
  const rowOf = (id: string) => view.querySelector(`article[data-message-id="${CSS.escape(id)}"]`);
  let restored: TopMessage | null = null;
  const isAtEnd = () => props.thread.reading.following;
  const firstUnread = () => state.attention.openThread?.first_unread;
  const jumpedTo = createMemo(() => props.thread.timeline.byId(props.thread.reading.jumpedTo ?? "")?.id);
  const isLoaded = createMemo(() => props.thread.phase === "open" && state.attention.openThread !== null);
  const returnsTo = createMemo(() => {
    const top = props.thread.reading.returnsTo;
    return top && props.thread.timeline.byId(top.id) ? top : null;
  });
  createEffect(() => {
    const top = returnsTo();
    if (!isLoaded() && !(top && props.thread.isCopy)) return;
    const row = top && rowOf(top.id);
    if (row) {
      // A reconnect runs this again, when the user may have read on.
      if (top === restored) return;
      restored = top;
      view.scrollBy(0, row.getBoundingClientRect().top - view.getBoundingClientRect().top - top.offset);
      return void noteEnd();
    }
    // A thread with more than a screenful of unread replies opens at the first of them.
    view.scrollTo(0, view.scrollHeight);
    view
      .querySelector(jumpedTo() ? "[aria-current]" : "[data-new-line]")
      ?.scrollIntoView({ block: "nearest" });
    noteEnd();
  });
  const [scrolledTo, setScrolledTo] = createSignal(0);
  const noteEnd = () => {
    setScrolledTo(view.scrollTop);
    const following = view.scrollHeight - view.scrollTop - view.clientHeight <= END_SLACK_PX;
    if (following !== untrack(isAtEnd)) run(onThreadScrolled, following);
  };
  createEffect(() => {
    const id = props.thread.reading.jumpTarget;
    if (id === null) return;
    rowOf(id)?.scrollIntoView({ block: "start" });
    run(finishThreadJump);
    noteEnd();
  });
  const unread = createMemo(
    () => state.attention.unreadThreads.byId(props.thread.threadId ?? "")?.unread ?? 0,
  );
  useReading({
    place: () => props.thread,
    view: () => view,
    changes: () => [messages(), scrolledTo(), isLoaded(), unread(), props.thread.isCopy],
    isNeeded: isLoaded,
    onSeen: onRepliesSeen,
  });
  onMount(() => {
    activeMessage.attach(view);
    const observer = new ResizeObserver(() => isAtEnd() && view.scrollTo(0, view.scrollHeight));
    for (const element of [view, content]) observer.observe(element);
    onCleanup(() => observer.disconnect());
  });
  return (
    <SidePanel
      title="Thread"
      detail={sanitizeLine(placeName(state, props.thread.name))}
      action={<FollowButton />}
    >
      <div
        ref={view}
        role="group"
        aria-label="Messages of the thread"
        aria-busy={props.thread.phase !== "open"}
        data-messages
        data-scrolled-thread={isAtEnd() ? undefined : ""}
        class="relative min-h-12 flex-1 overflow-x-hidden overflow-y-auto"
        onScroll={noteEnd}
        onKeyDown={moveFocus}
      >
        <div ref={content} class="pt-3 pb-3">
          <Show when={props.thread.isCopy && messages()[0]?.id !== props.thread.threadId}>
            <p class="px-4 pb-2 text-xs text-muted">The thread's earlier messages need a connection.</p>
          </Show>
          <For each={[...byKey().keys()]}>
            {(key, index) => {
              // A row that is being removed keeps its last message.
              const message = createMemo<Message>(
                (last) => byKey().get(key) ?? last,
                untrack(byKey).get(key) as Message,
              );
              const previous = () => messages()[index() - 1];
              const eventAbove = () => (index() > 0 ? eventsAfter(index() - 1).at(-1) : undefined);
              const timeAbove = () => eventAbove()?.at ?? previous()?.ts ?? Date.now() * 1000;
              const day = () => (isNewDay(timeAbove(), message().ts) ? formatDay(message().ts) : "");
              const isBelowLine = () =>
                index() <= 1 || day() !== "" || firstUnread() === message().id || eventAbove() !== undefined;
              const events = createMemo(() => eventsAfter(index()));
              return (
                <>
                  <p class="px-4 pt-1 text-xs font-medium text-muted empty:hidden">{day() || undefined}</p>
                  {firstUnread() === message().id && <Divider text="New" accent />}
                  <MessageRow
                    room={props.thread}
                    message={message()}
                    previous={isBelowLine() ? undefined : previous()}
                    active={activeMessage.isActive(key)}
                    isTabStop={index() === messages().length - 1}
                  />
                  <Show when={message().id === props.thread.threadId}>
                    <p class="flex items-center gap-3 px-4 py-2 text-xs text-muted">
                      {props.thread.phase === "open" ? repliesText(replies()) : "Loading…"}
                      {props.thread.isCopy && " on this device"}
                      {leftOut() > 0 && `; ${leftOut()} more need a connection`}
                      <span class="h-px flex-1 bg-line" />
                    </p>
                  </Show>
                  {events().length > 0 && <PageEventRows events={events()} since={message().ts} />}
                </>
              );
            }}
          </For>
        </div>
      </div>
      <Show when={props.thread.reading.mode === "jumped" && unread() > 0}>
        <BackToUnread count={unread()} />
      </Show>
      <Composer room={props.thread} />
    </SidePanel>
  );
}

/** Floats over the last replies, so that it does not move them. */
function BackToUnread(props: { count: number }): JSX.Element {
  const { run } = useChat();
  // After most jumps, the next look at the screen finds the first unread reply there.
  const [isDue, setDue] = createSignal(false);
  const timer = setTimeout(() => setDue(true), 2 * LOOK_AFTER_MS);
  onCleanup(() => clearTimeout(timer));
  return (
    <div class="relative" hidden={!isDue()}>
      <button
        class="absolute right-4 bottom-3 z-20 flex items-center gap-1.5 rounded-full border border-line bg-raised py-1.5 pr-3.5 pl-2.5 text-sm font-medium shadow-float hover:bg-hover pointer-coarse:min-h-11"
        title="Back to the unread replies (Alt+U)"
        onClick={() => run(goToFirstUnread)}
      >
        <Up class="size-4" />
        {props.count} new {props.count === 1 ? "reply" : "replies"}
      </button>
    </div>
  );
}

function FollowButton(): JSX.Element {
  const { state, run } = useChat();
  return (
    <Show when={state.attention.openThread}>
      {(thread) => (
        <button
          class="flex-none rounded-lg px-2.5 py-1 text-sm text-muted hover:bg-hover pointer-coarse:min-h-11"
          title="Each reply in a thread that you follow notifies you"
          onClick={() => run(followThread, thread().id, !thread().following)}
        >
          {thread().following ? "Unfollow" : "Follow"}
        </button>
      )}
    </Show>
  );
}

/** Moves the focus from message to message with the arrow keys, and to the last one with End. */
function moveFocus(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  const rows = [...event.currentTarget.querySelectorAll("article")];
  const at = rows.indexOf(event.target as HTMLElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, End: rows.length - 1 }[event.key];
  if (to === undefined || at < 0 || event.altKey) return;
  event.preventDefault();
  rows[to]?.focus();
}
