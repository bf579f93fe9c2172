/** The user's rooms, direct conversations and other rooms, with the user's name and the settings below. */
import { createMemo, createSignal, For, Show, type JSX } from "solid-js";
import { openRoom, sortedRooms } from "../../machine/rooms/rooms";
import { isDirect, unseenMentions, titleOf, unreadCount, type Room } from "../../machine/model/state";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Close, Logo, Plus, RoomSign, Signpost } from "../parts/icons";
import { lazyView } from "../lazyView";
import { deferredParts } from "../loadDeferred";

const SettingsButtons = lazyView(() =>
  import("../account/SettingsButtons").then((part) => part.SettingsButtons),
);

export function RoomsPanel(): JSX.Element {
  const { state, run } = useChat();
  const rooms = createMemo(() => sortedRooms(state).filter((room) => !isDirect(room.name)));
  const directs = createMemo(() => sortedRooms(state).filter((room) => isDirect(room.name)));
  return (
    <aside
      data-drawer="rooms"
      aria-label="Rooms and settings"
      class={`z-30 flex w-64 flex-none flex-col border-r border-line bg-shade max-md:fixed max-md:inset-y-0 max-md:left-0 max-md:w-[17rem] max-md:shadow-float ${state.drawer === "rooms" ? "" : "max-md:hidden"}`}
    >
      <div class="flex h-14 flex-none items-center gap-2.5 px-4">
        <Logo />
        <span class="flex-1 text-lg font-semibold tracking-tight">chat</span>
        <button
          class="icon-button -mr-2 max-md:mr-0"
          aria-label="Go to a room or a person"
          aria-haspopup="dialog"
          title="Go to a room or a person (Ctrl+K)"
          onClick={() => run(setOverlay, { kind: "switcher" })}
        >
          <Signpost />
        </button>
        <button
          class="icon-button md:hidden"
          aria-label="Close rooms"
          onClick={() => run(toggleDrawer, "none")}
        >
          <Close />
        </button>
      </div>
      <nav aria-label="Rooms" class="min-h-0 flex-1 overflow-y-auto px-2 pb-4">
        <h2 class="px-2 pt-2 pb-1 text-xs font-semibold text-muted">Rooms</h2>
        <ul>
          <For each={rooms()}>{(room) => <RoomLink room={room} />}</For>
        </ul>
        <JoinRoomForm />
        <button
          class="mt-1 flex w-full items-center gap-2 rounded-lg px-2 py-1.5 text-left text-sm text-muted hover:bg-hover hover:text-ink pointer-coarse:min-h-11"
          onClick={() => run(setOverlay, { kind: "create_room", name: "", people: [] })}
        >
          <span class="w-3 text-center">
            <RoomSign room="&" />
          </span>
          New private room
        </button>
        <Show when={directs().length > 0}>
          <h2 class="px-2 pt-4 pb-1 text-xs font-semibold text-muted">Direct messages</h2>
          <ul>
            <For each={directs()}>{(room) => <RoomLink room={room} />}</For>
          </ul>
        </Show>
        <Show when={state.otherRooms.length > 0}>
          <h2 class="px-2 pt-4 pb-1 text-xs font-semibold text-muted">More rooms</h2>
          <ul>
            <For each={state.otherRooms}>
              {(other) => (
                <li>
                  <a
                    href={`#${encodeURIComponent(other.name)}`}
                    class="flex items-center gap-2 rounded-lg px-2 py-1.5 text-muted hover:bg-hover hover:text-ink"
                    onClick={(event) => {
                      event.preventDefault();
                      run(openRoom, other.name);
                    }}
                  >
                    <span aria-hidden="true">
                      <RoomSign room={other.name} />
                    </span>
                    <span class="remote min-w-0 flex-1 truncate">{sanitizeLine(other.name)}</span>
                    <Badges room={other.name} unread={0} />
                    <span class="shrink-0 text-xs">{other.total} online</span>
                  </a>
                </li>
              )}
            </For>
          </ul>
        </Show>
      </nav>
      <UserFooter />
    </aside>
  );
}

function RoomLink(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const open = () => state.current === props.room.name;
  const unread = () => unreadCount(state, props.room);
  return (
    <li>
      <a
        href={`#${encodeURIComponent(props.room.name)}`}
        aria-current={open() ? "page" : undefined}
        class={`flex items-center gap-2 rounded-lg px-2 py-1.5 ${open() ? "bg-accent-soft font-medium text-accent" : unread() > 0 ? "font-semibold hover:bg-hover" : "text-muted hover:bg-hover hover:text-ink"}`}
        onClick={(event) => {
          event.preventDefault();
          run(openRoom, props.room.name);
        }}
      >
        <span aria-hidden="true" class="w-3 text-center opacity-70">
          <RoomSign room={props.room.name} />
        </span>
        <span class="remote min-w-0 flex-1 truncate">{sanitizeLine(titleOf(props.room))}</span>
        {deferredParts()?.DraftMark(props)}
        <Badges room={props.room.name} unread={unread()} />
      </a>
    </li>
  );
}

/**
 * Shows how many unseen mentions and unread messages a room has. Unread direct messages get the same strong colour as
 * mentions, because they are also meant for the user.
 */
function Badges(props: { room: string; unread: number }): JSX.Element {
  const { state } = useChat();
  const mentions = () => unseenMentions(state, props.room).length;
  const badge = (text: string, about: string, strong: boolean) => (
    <span
      class={`rounded-full px-1.5 py-px text-xs font-semibold ${strong ? "bg-accent text-accent-ink" : "bg-accent-soft text-accent"}`}
      title={about}
    >
      {text}
      <span class="sr-only"> {about}</span>
    </span>
  );
  return (
    <>
      {mentions() > 0 && badge(`@${mentions()}`, mentions() > 1 ? "mentions of you" : "mention of you", true)}
      {props.unread > 0 &&
        badge(props.unread > 999 ? "999+" : `${props.unread}`, "unread", isDirect(props.room))}
    </>
  );
}

function JoinRoomForm(): JSX.Element {
  const { state, run } = useChat();
  const [name, setName] = createSignal("");
  return (
    <form
      class="mt-1 flex items-center gap-1 px-1"
      onSubmit={(event) => {
        event.preventDefault();
        if (name().trim() === "") return;
        run(openRoom, name());
        setName("");
      }}
    >
      <input
        class="field min-w-0 flex-1 px-2.5 py-1 text-sm"
        aria-label="Room to join or create"
        placeholder="Join or create a room"
        autocapitalize="none"
        autocomplete="off"
        spellcheck={false}
        maxlength={state.limits.room + 1}
        value={name()}
        onInput={(event) => setName(event.currentTarget.value)}
      />
      <button type="submit" class="icon-button" aria-label="Open room">
        <Plus />
      </button>
    </form>
  );
}

function UserFooter(): JSX.Element {
  return (
    <div class="border-t border-line p-2">
      <div class="min-h-10 pointer-coarse:min-h-11">{deferredParts()?.UserMenu()}</div>
      <div class="flex min-h-10 gap-1 pt-1 pointer-coarse:min-h-12">
        <SettingsButtons />
      </div>
    </div>
  );
}
