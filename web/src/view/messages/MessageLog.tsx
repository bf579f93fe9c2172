/** The list of messages in the current room. */
import {
  createEffect,
  createMemo,
  createSelector,
  createSignal,
  mapArray,
  on,
  onCleanup,
  onMount,
  Show,
  type JSX,
} from "solid-js";
import type { Run } from "../../machine/model/actionTypes";
import { goToNewest, requestNewer, requestOlder } from "../../machine/messages/history";
import { finishJump } from "../../machine/rooms/jump";
import { isIgnored } from "../../machine/attention/ignoring";
import { callsUser } from "../../machine/attention/mentions";
import type { TimelineItem, Message, PresenceNotice, Room, State } from "../../machine/model/state";
import { findMessage, lastSent } from "../../machine/model/mergeMessages";
import { onScrolled } from "../../machine/attention/unread";
import { hasPendingRequest, inCurrentRoom } from "../../machine/model/updateContext";
import { formatDay, isNewDay } from "../parts/displayTime";
import { useChat } from "../context";
import type { NavigableList } from "./list/keyboard";
import { createVirtualList } from "./list/virtualList";
import type { RowEntry, VirtualList, RenderedRows } from "./list/types";
import { MessageRow } from "./MessageRow";
import { createJumpEffect } from "./jumpToMessage";
import { createStagedRender } from "./stagedRender";
import { copyMessages } from "./copyMessages";
import { leadToComposer, onListKey } from "./list/keyboard";
import { JumpButtons } from "./JumpButtons";
import { NoticeRow } from "./NoticeRow";
import { Divider } from "./Divider";

export function MessageLog(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const isMessage = (item: TimelineItem): item is Message =>
    item.kind === "message" && !isHidden(state, props.room, item);
  const [activeId, setActiveId] = createSignal<string | null>(null);
  const [lastFocusedId, setLastFocusedId] = createSignal<string | null>(null);
  const isActive = createSelector(activeId);
  const rendersAll = createStagedRender(() => props.room);
  /** Whether a message's toolbar is visible because the user has focused the message with the keyboard. */
  let isKeyboardFocus = false;
  let view!: HTMLDivElement;
  let content!: HTMLDivElement;

  const list = createVirtualList({
    timeline: () => props.room.timeline,
    isShown: (item) => item.kind === "notice" || isMessage(item),
    rendersAll,
    following: () => props.room.following,
    setFollowing: (following) => run(onScrolled, props.room.name, following),
    onNearTop: () => props.room.hasOlder && run(inCurrentRoom, requestOlder),
    onNearEnd: () => props.room.hasNewer && run(inCurrentRoom, requestNewer),
    onRendered: (shown) => {
      setArticlePositions(props.room, shown, content, isMessage);
      queueMicrotask(followIfAtEnd);
    },
  });
  /** If all messages below the target of a jump fit into the view, the reader is at the end without any scrolling. */
  const followIfAtEnd = () => {
    const { name, following, hasNewer, jumpTarget } = props.room;
    if (following || hasNewer || jumpTarget !== null || !rendersAll() || !view.isConnected) return;
    if (list.isCurrent() && view.scrollHeight - view.scrollTop - view.clientHeight <= 1)
      run(onScrolled, name, true);
  };
  const shownIds = () =>
    [...list.shown().entries.values()]
      .map(({ item }) => item)
      .filter(isMessage)
      .map(({ id }) => id);
  // Only one message is in the tab order; the arrow keys reach the others.
  const isStop = createSelector(() =>
    tabStop(shownIds(), lastFocusedId(), list.firstVisibleId(), props.room.following),
  );
  const rows = createMemo(
    mapArray(
      () => list.shown().keys,
      (key) =>
        (<Row room={props.room} name={key} list={list} isActive={isActive} isStop={isStop} />) as HTMLElement,
    ),
  );

  onMount(() => {
    list.attach(view, content, rows);
    const observer = new ResizeObserver(list.onResize);
    observer.observe(content);
    observer.observe(view);
    onCleanup(() => {
      observer.disconnect();
      list.detach();
    });
  });
  createEffect(
    on(
      () => [
        props.room.timeline,
        props.room.following,
        props.room.firstUnread,
        props.room.jumpTarget,
        props.room.hasOlder,
        props.room.hasNewer,
        rendersAll(),
        state.connection.phase,
      ],
      () => queueMicrotask(list.update),
      { defer: true },
    ),
  );
  createEffect(
    on(
      () => [
        state.lists.ignored,
        state.foldsReplies && [Object.keys(props.room.threads.roots), props.room.revealed],
      ],
      () => queueMicrotask(list.redraw),
      { defer: true },
    ),
  );

  createJumpEffect({
    room: () => props.room,
    // Without the messages after it, the target would stay at the bottom edge.
    ready: () =>
      rendersAll() &&
      !(
        isLastLoaded(props.room) &&
        hasPendingRequest(state, (request) => "mode" in request && request.mode === "newer")
      ),
    show: (index) => list.scrollToIndex(index, props.room.isQuietJump ? "top" : "middle"),
    row: (id) => view.querySelector<HTMLElement>(`article[data-message-id="${CSS.escape(id)}"]`),
    done: () => run(finishJump, props.room.name),
  });

  return (
    <div class="relative isolate min-h-0 flex-1 overflow-clip">
      <div
        ref={view}
        role="log"
        aria-label="Messages"
        aria-live="off"
        aria-busy={props.room.phase === "loading"}
        class="relative h-full overflow-x-hidden overflow-y-auto [overflow-anchor:none]"
        onScroll={list.onScroll}
        onCopy={(event) => copyMessages(event, state, props.room)}
        onKeyDown={(event) => {
          onListKey(event, toNavigableList(props.room, list, view, run, isMessage));
          leadToComposer(event);
        }}
        onPointerOver={(event) => event.pointerType === "mouse" && setActiveId(messageIdOf(event.target))}
        onPointerLeave={(event) => event.pointerType === "mouse" && setActiveId(null)}
        onClick={(event) => {
          // A tap on a button or a link has its own effect, and does not open the message's toolbar too.
          if (!event.target.closest("button, a")) setActiveId(messageIdOf(event.target));
        }}
        onFocusIn={(event) => {
          const id = messageIdOf(event.target);
          setLastFocusedId(id);
          isKeyboardFocus = (event.target as Element).matches(":focus-visible");
          if (isKeyboardFocus) setActiveId(id);
        }}
        onFocusOut={({ relatedTarget }) => {
          if (isKeyboardFocus && relatedTarget instanceof Node && !view.contains(relatedTarget))
            setActiveId(null);
        }}
      >
        <div class="flex min-h-full flex-col justify-end">
          <HistoryStart room={props.room} rendersAll={rendersAll()} />
          {/* The virtual list puts its rows into this element; see `update` and `draw` in list/virtualList.ts. */}
          <div ref={content} class="mt-2 mb-3" />
        </div>
      </div>
      <JumpButtons
        room={props.room}
        view={() => view}
        list={list}
        focusNewest={() => list.scrollToIndex(newestIndex(props.room, isMessage), "nearest")}
      />
    </div>
  );
}

function isLastLoaded({ timeline, jumpTarget }: Room): boolean {
  return jumpTarget !== null && lastSent(timeline)?.id === jumpTarget;
}

/** Returns whether a message is from an ignored person, or a folded reply. A reply that calls the user is never folded. */
function isHidden(state: State, room: Room, { id, from, uid, text, replyTo }: Message): boolean {
  if (isIgnored(state, from, uid)) return true;
  if (!state.foldsReplies || room.revealed === id) return false;
  // Only the first message leads to a folded reply.
  const root = findMessage(room, room.threads.roots[id] ?? "");
  if (!root || isIgnored(state, root.from, root.uid)) return false;
  return uid === state.me?.uid || !callsUser(state, text, replyTo);
}

/** Returns whether an item is a message that is not hidden. */
type IsMessage = (item: TimelineItem) => item is Message;

/**
 * Returns the id of the one message that is in the tab order: the last focused message, if it is still rendered.
 * Otherwise returns the newest message if the reader is at the bottom, or else the first visible message.
 */
function tabStop(
  ids: string[],
  lastFocusedId: string | null,
  firstVisibleId: string | null,
  following: boolean,
): string | null {
  if (lastFocusedId !== null && ids.includes(lastFocusedId)) return lastFocusedId;
  if (!following && firstVisibleId !== null && ids.includes(firstVisibleId)) return firstVisibleId;
  return ids.at(-1) ?? null;
}

function toNavigableList(
  room: Room,
  list: VirtualList,
  view: HTMLElement,
  run: Run,
  isMessage: IsMessage,
): NavigableList {
  return {
    length: () => room.timeline.length,
    indexOf: (id) => room.timeline.indexOf(id),
    isMessage: (index) => isMessage(room.timeline.at(index) as TimelineItem),
    viewHeight: () => view.clientHeight,
    indexAtOffset: list.indexAtOffset,
    show: (index) => list.scrollToIndex(index, "nearest"),
    showNewest: () => {
      list.scrollToIndex(newestIndex(room, isMessage), "nearest");
      if (room.hasNewer || !room.following) run(inCurrentRoom, goToNewest);
    },
  };
}

/** Returns the index of the newest loaded message, or -1. */
function newestIndex({ timeline }: Room, isMessage: IsMessage): number {
  const last = timeline.findLast(isMessage);
  return last ? timeline.indexOf(last.id) : -1;
}

/**
 * Tells screen readers the position of each message and the total number of messages. The page knows these numbers only
 * if the room's whole history is loaded.
 */
function setArticlePositions(
  room: Room,
  { entries }: RenderedRows,
  content: HTMLElement,
  isMessage: IsMessage,
): void {
  const known = !room.hasOlder && !room.hasNewer && room.phase === "open";
  const messages = known ? room.timeline.filter(isMessage) : [];
  const shown = [...entries.values()].map(({ item }) => item).filter(isMessage);
  let position = -1;
  content.querySelectorAll("article").forEach((article, i) => {
    // The rendered messages are consecutive in the timeline, so the position usually grows by one. The exception is the
    // focused message, which stays rendered even when it is far out of view.
    position++;
    if (known && messages[position] !== shown[i]) position = messages.indexOf(shown[i] as Message);
    if (known) {
      article.setAttribute("aria-posinset", `${position + 1}`);
      article.setAttribute("aria-setsize", `${messages.length}`);
    } else {
      article.removeAttribute("aria-posinset");
      article.removeAttribute("aria-setsize");
    }
  });
}

function Row(props: {
  room: Room;
  name: string;
  list: VirtualList;
  isActive: (id: string) => boolean;
  isStop: (id: string) => boolean;
}): JSX.Element {
  const { state } = useChat();
  // A row that is being removed keeps its last content.
  const entry = createMemo<RowEntry | undefined>(
    (previousValue) => props.list.shown().entries.get(props.name) ?? previousValue,
  );
  const item = createMemo(() => entry()?.item as TimelineItem);
  const previous = createMemo(() => entry()?.previous);
  const hidden = () => item().kind === "message" && isHidden(state, props.room, message());
  const message = () => item() as Message;
  const newDay = createMemo(() => {
    const previousItem = previous();
    return item().ts > 0 && !hidden() && (!previousItem || isNewDay(previousItem.ts, item().ts));
  });
  const firstUnread = () => props.room.firstUnread === item().id;
  return (
    <div class="flow-root">
      {newDay() && <Divider text={formatDay(item().ts)} />}
      {firstUnread() && <Divider text="New" accent />}
      {hidden() ? null : item().kind === "message" ? (
        <MessageRow
          room={props.room}
          message={message()}
          previous={previous()}
          isBelowLine={newDay() || firstUnread()}
          active={props.isActive(item().id)}
          isTabStop={props.isStop(item().id)}
        />
      ) : (
        <NoticeRow notice={item() as PresenceNotice} />
      )}
    </div>
  );
}

/**
 * The line above the first message. It says either that older messages are loading or that the room begins here.
 * Neither text appears while `rendersAll` is false, that is, while a just-opened room shows only its newest messages.
 */
function HistoryStart(props: { room: Room; rendersAll: boolean }): JSX.Element {
  const { state } = useChat();
  const isLoading = () => props.room.phase !== "open";
  const empty = () => props.room.timeline.length === 0;
  return (
    <div class="px-4 pt-6 text-center text-sm text-muted">
      <Show when={isLoading() && state.connection.phase !== "ended"}>
        <p class="pulse pb-6">
          {state.connection.phase === "up" ? "Opening the room…" : "Waiting for the connection…"}
        </p>
      </Show>
      <Show when={!isLoading() && empty() && !props.room.hasOlder}>
        <p class="pb-6">Nothing has been said here yet. You could be the first.</p>
      </Show>
      <Show when={!isLoading() && props.rendersAll && props.room.hasOlder}>
        <p class="pulse">Fetching older messages…</p>
      </Show>
      <Show when={!isLoading() && props.rendersAll && !empty() && !props.room.hasOlder}>
        <p>This is where it begins.</p>
      </Show>
    </div>
  );
}

function messageIdOf(target: EventTarget | null): string | null {
  return (target as Element | null)?.closest<HTMLElement>("[data-message-id]")?.dataset["messageId"] ?? null;
}
