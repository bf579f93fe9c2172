/** The header of the current room: its name, its topic, its retention and the connection status. */
import { createSignal, Show, type JSX } from "solid-js";
import { leaveRoom } from "../../machine/rooms/rooms";
import { isDirect, isPrivate, titleOf, unreadCount, type Room } from "../../machine/model/state";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { ConnectionStatus } from "../status/ConnectionStatus";
import { useChat } from "../context";
import { Close, Magnifier, Menu, People, RoomSign } from "../parts/icons";
import { deferredParts } from "../loadDeferred";

export function RoomHeader(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const direct = () => isDirect(props.room.name);
  /**
   * The label of the button that leaves the room. For a private room or a direct conversation it says "Close", because
   * these open again when somebody writes there.
   */
  const leaving = () =>
    direct() ? "Close conversation" : isPrivate(props.room.name) ? "Close room" : "Leave room";
  const unread = () =>
    state.rooms.some((room) => unreadCount(state, room) > 0 && room.name !== state.current);
  return (
    <header class="flex min-h-14 flex-none items-center gap-2 border-b border-line px-2 py-0.5 sm:px-4">
      <button
        class="icon-button relative md:hidden"
        aria-label="Show rooms"
        aria-expanded={state.drawer === "rooms"}
        onClick={() => run(toggleDrawer, "rooms")}
      >
        <Menu />
        <Show when={unread()}>
          <span class="absolute top-1.5 right-1.5 size-2 rounded-full bg-accent" aria-hidden="true" />
        </Show>
      </button>
      <div class="flex min-w-0 flex-1 flex-col sm:flex-row sm:items-baseline sm:gap-3">
        <h1 class="remote min-w-0 max-w-full truncate text-[17px] leading-tight font-semibold sm:max-w-3/4">
          <span class="font-normal text-muted" aria-hidden="true">
            <RoomSign room={props.room.name} />
          </span>
          {sanitizeLine(titleOf(props.room))}
        </h1>
        <Show when={!direct()}>
          <Topic room={props.room} />
        </Show>
      </div>
      <ConnectionStatus />
      <button
        class="icon-button"
        aria-label="Search messages"
        aria-expanded={state.overlay.kind === "search"}
        title="Search (Ctrl+Shift+F)"
        onClick={() => run(setOverlay, { kind: state.overlay.kind === "search" ? "none" : "search" })}
      >
        <Magnifier />
      </button>
      <Show when={!direct()}>
        <button
          class="icon-button lg:hidden"
          aria-label={`Show people, ${props.room.total} online`}
          aria-expanded={state.drawer === "people"}
          onClick={() => run(toggleDrawer, "people")}
        >
          <People />
        </button>
      </Show>
      {/* On a phone, the menu of a room is not in the header. Its items are in the drawer with the room's people. */}
      <span class={`min-w-9 flex-none ${direct() ? "" : "max-sm:hidden"}`}>
        {deferredParts()?.RoomMenu(props)}
      </span>
      <button
        class={`icon-button ${direct() ? "" : "max-sm:hidden"}`}
        aria-label={leaving()}
        title={leaving()}
        onClick={() => run(leaveRoom, props.room.name)}
      >
        <Close class="size-4.5" />
      </button>
    </header>
  );
}

function Topic(props: { room: Room }): JSX.Element {
  const [isEditing, setEditing] = createSignal(false);
  return (
    <Show
      when={isEditing() && deferredParts()}
      keyed
      fallback={
        <div
          class={`flex items-baseline gap-x-2 max-sm:flex-wrap sm:flex-1 ${props.room.retention > 0 ? "sm:min-w-40" : "min-w-0"}`}
        >
          <button
            class="remote min-w-0 truncate rounded text-left text-sm text-muted hover:text-ink max-sm:text-xs"
            title={props.room.topic === "" ? "Set a topic" : sanitizeLine(props.room.topic)}
            onClick={() => setEditing(true)}
          >
            {props.room.topic === "" ? "Set a topic" : sanitizeLine(props.room.topic)}
          </button>
          {deferredParts()?.RetentionLabel(props)}
        </div>
      }
    >
      {({ TopicField }) => <TopicField topic={props.room.topic} close={() => setEditing(false)} />}
    </Show>
  );
}
