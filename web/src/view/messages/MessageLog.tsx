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
import type { TimelineItem, Message, PresenceNotice, Room, State } from "../../machine/model/state";
import { findMessage, keyOf, lastSent } from "../../machine/model/mergeMessages";
import { onMessagesSkipped } from "../../machine/attention/reading";
import { onScrolled } from "../../machine/attention/unread";
import { hasPendingRequest, inCurrentRoom } from "../../machine/model/updateContext";
import { type Folding, foldThreads } from "../../machine/threads/folding";
import { showInThread } from "../../machine/threads/threads";
import { formatDay, isNewDay } from "../parts/displayTime";
import { useChat } from "../context";
import { ThreadPointer } from "../threads/ThreadPointer";
import { HistoryStart } from "./HistoryStart";
import type { NavigableList } from "./list/keyboard";
import { createVirtualList } from "./list/virtualList";
import type { RowEntry, VirtualList, RenderedRows } from "./list/types";
import { createActiveMessage } from "./activeMessage";
import { MessageRow } from "./MessageRow";
import { createJumpEffect } from "./jumpToMessage";
import { createStagedRender } from "./stagedRender";
import { copyMessages } from "./copyMessages";
import { leadToComposer, onListKey } from "./list/keyboard";
import { JumpButtons } from "./JumpButtons";
import { NoticeRow } from "./NoticeRow";
import { Divider } from "./Divider";
import { isFolded } from "../../machine/attention/foldedReplies";

export function MessageLog(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const isMessage = (item: TimelineItem): item is Message =>
    item.kind === "message" && !isHidden(state, props.room, item);
  const folding = createMemo(() => foldThreads(state, props.room));
  const isShown = (item: TimelineItem) =>
    folding().pointers.has(item.id) || item.kind === "notice" || isMessage(item);
  /** The "New" line stands above the first unread item that has a row. */
  const firstNew = createMemo(() => {
    const { timeline, reading } = props.room;
    const at = timeline.indexOf(reading.firstUnread ?? "");
    return at < 0 ? undefined : timeline.slice(at, timeline.length).find(isShown)?.id;
  });
  const [lastFocusedId, setLastFocusedId] = createSignal<string | null>(null);
  const activeMessage = createActiveMessage();
  const rendersAll = createStagedRender(() => props.room);
  let view!: HTMLDivElement;
  let content!: HTMLDivElement;

  const list = createVirtualList({
    timeline: () => props.room.timeline,
    isShown,
    rendersAll,
    following: () => props.room.reading.following,
    setFollowing: (following) => run(onScrolled, props.room.name, following),
    onNearTop: () => props.room.history.hasOlder && run(inCurrentRoom, requestOlder),
    onNearEnd: () => props.room.history.hasNewer && run(inCurrentRoom, requestNewer),
    onRendered: (shown) => {
      setArticlePositions(props.room, shown, content, isMessage);
      queueMicrotask(followIfAtEnd);
    },
  });
  /** If all messages below the target of a jump fit into the view, the reader is at the end without any scrolling. */
  const followIfAtEnd = () => {
    const { name, reading, history } = props.room;
    if (
      reading.following ||
      history.hasNewer ||
      reading.jumpTarget !== null ||
      !rendersAll() ||
      !view.isConnected
    )
      return;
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
    tabStop(shownIds(), lastFocusedId(), list.firstVisibleId(), props.room.reading.following),
  );
  const rows = createMemo(
    mapArray(
      () => list.shown().keys,
      (key) =>
        (
          <Row
            room={props.room}
            name={key}
            list={list}
            folding={folding()}
            firstNew={firstNew()}
            isActive={activeMessage.isActive}
            isStop={isStop}
          />
        ) as HTMLElement,
    ),
  );

  onMount(() => {
    list.attach(view, content, rows);
    activeMessage.attach(view);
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
        props.room.reading.following,
        props.room.reading.firstUnread,
        props.room.reading.jumpTarget,
        props.room.history.hasOlder,
        props.room.history.hasNewer,
        rendersAll(),
        state.connection.phase,
      ],
      () => queueMicrotask(list.update),
      { defer: true },
    ),
  );
  createEffect(
    on(
      () => [state.lists.ignored, folding()],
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
    show: (index) =>
      list.scrollToIndex(
        index,
        props.room.reading.isQuietJump ? "top" : "middle",
        props.room.reading.jumpOffset,
      ),
    row: (id) => view.querySelector<HTMLElement>(`article[data-message-id="${CSS.escape(id)}"]`),
    done: () => {
      const target = findMessage(props.room, props.room.reading.jumpedTo ?? "");
      run(finishJump, props.room.name);
      if (target && isFolded(state, props.room, target)) run(showInThread, target.id);
    },
  });

  return (
    <div class="relative isolate min-h-12 flex-1 overflow-clip">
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
        onFocusIn={(event) => setLastFocusedId(messageIdOf(event.target))}
        // Shift+Tab in the composer leads to the message that the reader sees, and not to one that has scrolled away.
        onFocusOut={(event) => view.contains(event.relatedTarget as Node | null) || setLastFocusedId(null)}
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

function isLastLoaded({ timeline, reading: { jumpTarget } }: Room): boolean {
  return jumpTarget !== null && lastSent(timeline)?.id === jumpTarget;
}

/** Returns whether a message is from an ignored person, or a folded reply. */
function isHidden(state: State, room: Room, message: Message): boolean {
  return isIgnored(state, message.from, message.uid) || isFolded(state, room, message);
}

/** Returns whether an item is a message that is not hidden. */
type IsMessage = (item: TimelineItem) => item is Message;

/**
 * Returns the id of the one message that is in the tab order: the focused message, if it is still rendered.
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
      run(onMessagesSkipped, false);
      list.scrollToIndex(newestIndex(room, isMessage), "nearest");
      if (room.history.hasNewer || !room.reading.following) run(inCurrentRoom, goToNewest);
    },
  };
}

/** Returns the index of the newest loaded message, or -1. */
function newestIndex({ timeline }: Room, isMessage: IsMessage): number {
  const last = timeline.findLast(isMessage);
  return last ? timeline.indexOf(last.id) : -1;
}

/**
 * Tells screen readers the position of each message and the total number of messages. The web app knows these numbers
 * only if the room's whole history is loaded.
 */
function setArticlePositions(
  room: Room,
  { entries }: RenderedRows,
  content: HTMLElement,
  isMessage: IsMessage,
): void {
  const known = !room.history.hasOlder && !room.history.hasNewer && room.phase === "open";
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
  folding: Folding;
  firstNew: string | undefined;
  isActive: (key: string) => boolean;
  isStop: (id: string) => boolean;
}): JSX.Element {
  const { state } = useChat();
  // A row that is being removed keeps its last content.
  const entry = createMemo<RowEntry | undefined>(
    (previousValue) => props.list.shown().entries.get(props.name) ?? previousValue,
  );
  const item = createMemo(() => entry()?.item as TimelineItem);
  const previous = createMemo(() => entry()?.previous);
  const pointer = () => props.folding.pointers.get(item().id);
  const hidden = () => item().kind === "message" && isHidden(state, props.room, message());
  const message = () => item() as Message;
  const newDay = createMemo(() => {
    const previousItem = previous();
    return item().ts > 0 && (!previousItem || isNewDay(previousItem.ts, item().ts));
  });
  const firstUnread = () => props.firstNew === item().id;
  return (
    <div class="flow-root">
      {newDay() && <Divider text={formatDay(item().ts)} />}
      {firstUnread() && <Divider text="New" accent />}
      {hidden() ? (
        <Show when={pointer()}>
          {(thread) => (
            <ThreadPointer
              room={props.room}
              thread={thread()}
              isBelowFirst={previous()?.id === thread().id}
            />
          )}
        </Show>
      ) : item().kind === "message" ? (
        <MessageRow
          room={props.room}
          message={message()}
          previous={previous()}
          isBelowLine={newDay() || firstUnread() || props.folding.pointers.has(previous()?.id ?? "")}
          loadedReplies={props.folding.threads.get(item().id)?.replies ?? 0}
          active={props.isActive(keyOf(item()))}
          isTabStop={props.isStop(item().id)}
        />
      ) : (
        <NoticeRow notice={item() as PresenceNotice} />
      )}
    </div>
  );
}

function messageIdOf(target: EventTarget | null): string | null {
  return (target as Element | null)?.closest<HTMLElement>("[data-message-id]")?.dataset["messageId"] ?? null;
}
