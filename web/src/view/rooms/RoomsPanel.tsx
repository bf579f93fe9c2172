/** The user's rooms, direct messages and other rooms, with the user's name and the settings below. */
import { createMemo, For, Show, type JSX } from "solid-js";
import { openRoom, sortedRooms } from "../../machine/rooms/rooms";
import { isConversation, titleOf, unreadCount, type Overlay, type Room } from "../../machine/model/state";
import { setOverlay, setPanel, toggleDrawer } from "../../machine/panels/ui";
import { refreshRooms } from "../../machine/model/roomListAge";
import { useChat } from "../context";
import { At, Close, Logo, Magnifier, Plus, RoomSign, Sliders } from "../parts/icons";
import { ConversationSign, RoomName } from "./RoomTitle";
import { UnreadBadge } from "./UnreadBadge";
import { CatchUpRow, DismissButton, MentionsBadge } from "../catchUp/catchUpButtons";
import { DraftMark } from "./DraftMark";
import { UserMenu } from "../parts/MoreMenu";

const ROW = "flex min-w-0 flex-1 items-center gap-2 rounded-lg px-2 py-1 pointer-coarse:min-h-11";
const QUIET = "text-muted hover:bg-hover hover:text-ink";
const SIGN = "flex w-4 flex-none justify-center";

export function RoomsPanel(): JSX.Element {
  const { state, run } = useChat();
  const sorted = createMemo(() =>
    sortedRooms(state).filter(({ name }) => !state.counts.unnamed.includes(name)),
  );
  const rooms = createMemo(() => sorted().filter((room) => !isConversation(room)));
  const conversations = createMemo(() => sorted().filter(isConversation));
  // The rows are keyed by name, so that a new list keeps the row that the user is about to click.
  const totals = createMemo(() => new Map(state.otherRooms.map(({ name, total }) => [name, total])));
  return (
    <aside
      data-drawer="rooms"
      aria-label="Rooms and settings"
      class={`z-30 flex w-64 flex-none flex-col border-r border-line bg-shade max-md:fixed max-md:inset-y-0 max-md:left-0 max-md:w-[17rem] max-md:shadow-float ${state.drawer === "rooms" ? "" : "max-md:hidden"}`}
    >
      <div class="flex h-14 flex-none items-center gap-2.5 pr-2 pl-4">
        <Logo />
        <span class="remote min-w-0 flex-1 truncate text-lg font-semibold tracking-tight">
          {state.teamName ?? "chat"}
        </span>
        <button
          class="icon-button md:hidden"
          aria-label="Close rooms"
          onClick={() => run(toggleDrawer, "none")}
        >
          <Close />
        </button>
      </div>
      <Shortcuts />
      <nav aria-label="Rooms" class="relative min-h-0 flex-1 overflow-y-auto px-2 pb-4">
        <SectionHeading title="Rooms" action="Join or create a room" overlay={{ kind: "join_room" }} />
        <ul>
          <For each={rooms()}>{(room) => <RoomLink room={room} />}</For>
        </ul>
        <SectionHeading
          title="Direct messages"
          action="New direct message"
          overlay={{ kind: "conversation", names: [] }}
        />
        <ul>
          <For each={conversations()}>{(room) => <RoomLink room={room} />}</For>
        </ul>
        <Show when={state.otherRooms.length > 0}>
          <h2 class="px-2 pt-4 pb-1 text-xs font-semibold text-muted">More rooms</h2>
          <ul
            class="group/others"
            onPointerEnter={() => run(refreshRooms)}
            onFocusIn={() => run(refreshRooms)}
          >
            <For each={[...totals().keys()]}>
              {(name) => <OtherRoomLink name={name} total={totals().get(name) ?? 0} />}
            </For>
          </ul>
        </Show>
      </nav>
      <div class="flex items-center gap-1 border-t border-line p-2">
        <div class="min-w-0 flex-1">
          <UserMenu />
        </div>
        <button
          class="flex h-10 flex-none items-center gap-1.5 rounded-lg px-2 text-sm text-muted hover:bg-hover hover:text-ink pointer-coarse:h-11"
          aria-haspopup="dialog"
          onClick={() => run(setOverlay, { kind: "settings" })}
        >
          <Sliders class="size-4.5" />
          Settings
        </button>
      </div>
    </aside>
  );
}

/** The ways to what matters in all rooms: the switcher, the mentions, and the next unread room. */
function Shortcuts(): JSX.Element {
  const { state, run } = useChat();
  return (
    <div class="flex-none px-2 text-sm">
      <button
        class="mb-2 flex w-full items-center gap-2 rounded-lg border border-line bg-paper px-2 py-1.5 text-muted hover:text-ink pointer-coarse:min-h-11"
        aria-haspopup="dialog"
        onClick={() => run(setOverlay, { kind: "switcher" })}
      >
        <Magnifier class="size-4" />
        <span class="flex-1 text-left">Jump to…</span>
        <kbd class="pointer-coarse:hidden" aria-hidden="true">
          Ctrl+K
        </kbd>
      </button>
      <button
        class={`${ROW} w-full ${state.panel === "mentions" ? "bg-hover" : QUIET}`}
        aria-expanded={state.panel === "mentions"}
        onClick={() => run(setPanel, state.panel === "mentions" ? "none" : "mentions")}
      >
        <At class="size-4" />
        Mentions and replies
        <MentionsBadge />
      </button>
      <CatchUpRow />
    </div>
  );
}

function SectionHeading(props: { title: string; action: string; overlay: Overlay }): JSX.Element {
  const { run } = useChat();
  return (
    <div class="flex items-center pt-2 pl-2">
      <h2 class="flex-1 text-xs font-semibold text-muted">{props.title}</h2>
      <button
        class="icon-button size-7"
        aria-label={props.action}
        title={props.action}
        aria-haspopup="dialog"
        onClick={() => run(setOverlay, { ...props.overlay })}
      >
        <Plus class="size-4" />
      </button>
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
          <RoomName title={titleOf(props.room)} />
        </span>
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
