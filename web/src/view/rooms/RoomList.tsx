/** The user's direct messages, and below them the rooms. No section and no edge hides a mention. */
import {
  createEffect,
  createMemo,
  createSignal,
  For,
  on,
  onCleanup,
  onMount,
  Show,
  type JSX,
} from "solid-js";
import { refreshRooms } from "../../machine/model/roomListAge";
import {
  isExternal,
  isConversation,
  mentionCount,
  placeName,
  unreadCount,
  type Overlay,
  type Room,
} from "../../machine/model/state";
import { toggleSidebar } from "../../machine/panels/settings";
import { setOverlay } from "../../machine/panels/ui";
import { openRoom, sortedRooms } from "../../machine/rooms/rooms";
import { sanitizeLine } from "../../text/sanitize";
import { DismissButton } from "../catchUp/catchUpButtons";
import { useChat } from "../context";
import { Chevron, Down, Plus, RoomSign, Up } from "../parts/icons";
import { useOneTabStop } from "../parts/tabStop";
import { DraftMark } from "./DraftMark";
import { ConversationSign, RoomName, shownTitle } from "./RoomTitle";
import { UnreadBadge } from "./UnreadBadge";
import { externalLabel } from "../../machine/people/knownPeople";

export const ROW = "flex min-w-0 flex-1 items-center gap-2 rounded-lg px-2 py-1 pointer-coarse:min-h-11";
export const QUIET = "text-muted hover:bg-hover hover:text-ink";
const SIGN = "flex w-4 flex-none justify-center";

/** The list has this many conversations besides the unread ones, until the user asks for all. */
const RECENT_CONVERSATIONS = 4;

export function RoomList(): JSX.Element {
  const { state, run } = useChat();
  const has = (key: string) => state.lists.sidebar.includes(key);
  const sectionOf = (room: Room) =>
    state.lists.favourites.includes(room.name)
      ? "favourites"
      : isConversation(room)
        ? "conversations"
        : "rooms";
  const isListed = (room: Room) =>
    room.name === state.current ||
    mentionCount(room) > 0 ||
    (!has(sectionOf(room)) &&
      (showsOlder() || !older().has(room)) &&
      (!has("unread") || unreadCount(state, room) > 0));
  const sorted = createMemo(() =>
    sortedRooms(state).filter(({ name }) => !state.counts.unnamed.includes(name)),
  );
  const [showsOlder, setShowsOlder] = createSignal(false);
  const older = createMemo(() => {
    const conversations = sorted().filter((room) => sectionOf(room) === "conversations");
    return new Set(
      conversations.sort((a, b) => b.history.newestTs - a.history.newestTs).slice(RECENT_CONVERSATIONS),
    );
  });
  const listed = createMemo(() => sorted().filter(isListed));
  const links = (section: string) => (
    <ul>
      <For each={listed().filter((room) => sectionOf(room) === section)}>
        {(room) => <RoomLink room={room} />}
      </For>
    </ul>
  );
  // The rows are keyed by name, so that a new list keeps the row that the user is about to click.
  const totals = createMemo(() => new Map(state.otherRooms.map(({ name, total }) => [name, total])));
  let nav!: HTMLElement;
  const edges = useNotificationsOutOfSight(
    () => nav,
    () => [listed().map(mentionCount), state.lists.sidebar.length, state.current],
  );
  useOneTabStop(
    () => nav,
    () => [listed(), totals(), state.lists.sidebar.join(), state.current],
  );
  const currentAt = createMemo(() => listed().findIndex(({ name }) => name === state.current));
  createEffect(
    on(
      () => [state.current, state.drawer, state.counts.hasAnswer, currentAt() < 0],
      () => nav.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest" }),
    ),
  );
  return (
    <nav ref={nav} aria-label="Rooms" class="mt-1 border-t border-line text-sm">
      <EdgeButton rows={edges.above()} isAbove />
      <div class="px-2 pb-4">
        <SectionHeading
          section="conversations"
          title="Direct messages"
          action="New direct message"
          overlay={{ kind: "conversation", names: [] }}
        />
        {links("conversations")}
        <Show when={older().size > 0 && !has("conversations") && !has("unread")}>
          <button class={`${ROW} ${QUIET} w-full pl-8 text-xs`} onClick={() => setShowsOlder(!showsOlder())}>
            {showsOlder() ? "Show fewer" : "Show older"}
          </button>
        </Show>
        <Show when={sorted().some((room) => sectionOf(room) === "favourites")}>
          <SectionHeading section="favourites" title="Favourites" />
          {links("favourites")}
        </Show>
        <SectionHeading
          section="rooms"
          title="Rooms"
          action="Join or create a room"
          overlay={isExternal(state) ? undefined : { kind: "join_room" }}
        />
        {links("rooms")}

        <Show when={state.otherRooms.length > 0 && !has("unread")}>
          <SectionHeading section="others" title="More rooms" />
          <ul
            class="group/others"
            onPointerEnter={() => run(refreshRooms)}
            onFocusIn={() => run(refreshRooms)}
          >
            <For each={has("others") ? [] : [...totals().keys()]}>
              {(name) => <OtherRoomLink name={name} total={totals().get(name) ?? 0} />}
            </For>
          </ul>
          <Show when={state.onDemand.lacksRooms && !has("others")}>
            <button
              class="text-button mt-1 ml-1 text-sm text-muted"
              onClick={() => run(setOverlay, { kind: "join_room" })}
            >
              Find more rooms
            </button>
          </Show>
        </Show>
        <Show when={has("unread")}>
          <button
            class="text-button mt-3 ml-1 text-sm text-muted"
            onClick={() => run(toggleSidebar, "unread")}
          >
            Show all rooms
          </button>
        </Show>
      </div>
      <EdgeButton rows={edges.below()} />
    </nav>
  );
}

/** Finds the rows with notifications above and below the visible part of the list, the nearest first. */
function useNotificationsOutOfSight(nav: () => HTMLElement, changes: () => unknown) {
  const [above, setAbove] = createSignal<HTMLElement[]>([]);
  const [below, setBelow] = createSignal<HTMLElement[]>([]);
  const sidebar = () => nav().closest("aside") as HTMLElement;
  const update = () => {
    // The list's parent scrolls, or in a low window the whole sidebar.
    const boxes = [nav().parentElement as HTMLElement, sidebar()].map((box) => box.getBoundingClientRect());
    const top = Math.max(...boxes.map((box) => box.top));
    const bottom = Math.min(...boxes.map((box) => box.bottom));
    const rows = [...nav().querySelectorAll<HTMLElement>("[data-notified]")];
    const middle = (row: HTMLElement) => row.getBoundingClientRect().top + row.offsetHeight / 2;
    setAbove(rows.filter((row) => middle(row) < top).reverse());
    setBelow(rows.filter((row) => middle(row) > bottom));
  };
  createEffect(on(changes, update));
  onMount(() => {
    sidebar().addEventListener("scroll", update, { capture: true, passive: true });
    const observer = new ResizeObserver(update);
    observer.observe(nav());
    observer.observe(sidebar());
    onCleanup(() => observer.disconnect());
  });
  return { above, below };
}

/** Names the nearest room with a notification beyond an edge of the list, and scrolls to it. */
function EdgeButton(props: { rows: HTMLElement[]; isAbove?: boolean }): JSX.Element {
  return (
    <Show when={props.rows[0]}>
      {(row) => (
        <div class={`sticky z-10 ${props.isAbove ? "top-0" : "bottom-0"}`}>
          <button
            class={`absolute inset-x-0 flex items-center gap-2 border-line bg-raised px-4 py-1.5 text-xs font-semibold text-accent outline-offset-[-2px] hover:bg-hover pointer-coarse:min-h-11 ${props.isAbove ? "top-0 border-y" : "bottom-0 border-t"}`}
            onClick={() => {
              const link = row();
              link.scrollIntoView({ block: "center" });
              link.focus();
            }}
          >
            {props.isAbove ? <Up class="size-4 flex-none" /> : <Down class="size-4 flex-none" />}
            <span class="sr-only">Unread {props.isAbove ? "above" : "below"}: </span>
            <span class="flex-none font-normal" aria-hidden="true">
              Mention in
            </span>
            <span class="remote truncate">{row().dataset["notified"]}</span>
            {props.rows.length > 1 && (
              <span class="flex-none">
                +{props.rows.length - 1}
                <span class="sr-only"> more</span>
              </span>
            )}
          </button>
        </div>
      )}
    </Show>
  );
}

function SectionHeading(props: {
  section: string;
  title: string;
  action?: string;
  overlay?: Overlay | undefined;
}): JSX.Element {
  const { state, run } = useChat();
  const isFolded = () => state.lists.sidebar.includes(props.section);
  return (
    <div class="flex items-center pt-1">
      <h2 class="flex-1 text-xs font-semibold text-muted">
        <button
          class="flex min-h-7 w-full items-center gap-2 rounded-lg px-2 hover:text-ink pointer-coarse:min-h-11"
          aria-expanded={!isFolded()}
          onClick={() => run(toggleSidebar, props.section)}
        >
          <Chevron class={`size-4 ${isFolded() ? "-rotate-90" : ""}`} />
          {props.title}
        </button>
      </h2>
      <Show when={props.overlay}>
        {(overlay) => (
          <button
            class="icon-button size-7"
            aria-label={props.action}
            title={props.action}
            aria-haspopup="dialog"
            onClick={() => run(setOverlay, { ...overlay() })}
          >
            <Plus class="size-4" />
          </button>
        )}
      </Show>
    </div>
  );
}

function RoomLink(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const open = () => state.current === props.room.name;
  const unread = () => unreadCount(state, props.room);
  return (
    <li class="flex items-center">
      <a
        href={`#${encodeURIComponent(props.room.name)}`}
        aria-current={open() ? "page" : undefined}
        data-notified={
          mentionCount(props.room) > 0 && !open()
            ? sanitizeLine(placeName(state, props.room.name))
            : undefined
        }
        class={`${ROW} ${open() ? "bg-accent-soft font-medium text-accent" : unread() > 0 ? "font-semibold hover:bg-hover" : QUIET}`}
        onClick={(event) => {
          event.preventDefault();
          run(openRoom, props.room.name);
        }}
      >
        <span aria-hidden="true" class={`${SIGN} font-normal`}>
          <ConversationSign room={props.room} />
        </span>
        <span class="remote min-w-0 flex-1 truncate">
          <RoomName title={shownTitle(state, props.room)} />
        </span>
        <Show when={externalLabel(state, props.room)}>
          {(label) => <span class="app-mark">{label()}</span>}
        </Show>
        <DraftMark room={props.room} />
        <UnreadBadge room={props.room} />
      </a>
      {!props.room.joined && <DismissButton room={props.room} />}
    </li>
  );
}

function OtherRoomLink(props: { name: string; total: number }): JSX.Element {
  const { run } = useChat();
  return (
    <li class="flex">
      <a
        href={`#${encodeURIComponent(props.name)}`}
        class={`${ROW} ${QUIET}`}
        onClick={(event) => {
          event.preventDefault();
          run(openRoom, props.name);
        }}
      >
        <span aria-hidden="true" class={SIGN}>
          <RoomSign room={props.name} />
        </span>
        <span class="remote min-w-0 flex-1 truncate">
          <RoomName title={props.name} />
        </span>
        {/* The number is current only when the user has just opened the list or come to it. */}
        <span class="shrink-0 text-xs md:hidden md:group-focus-within/others:inline md:group-hover/others:inline">
          {props.total} online
        </span>
      </a>
    </li>
  );
}
