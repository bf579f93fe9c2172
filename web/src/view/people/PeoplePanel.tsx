/** The people in the current room. A click opens a direct conversation. */
import { createMemo, createSignal, For, Show, type JSX } from "solid-js";
import { leaveRoom, openRoom } from "../../machine/rooms/rooms";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import type { UserRef } from "../../protocol/frames";
import { isIgnored } from "../../machine/attention/mentions";
import { isManager } from "../../machine/people/personActions";
import { isDirect, isPrivate, type Room } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "../parts/Avatar";
import { useChat } from "../context";
import { Close, People, Plus } from "../parts/icons";
import { RoomButtons } from "../parts/MoreMenu";
import { PersonMenu } from "./PersonMenu";

/**
 * How many people to list at first, and how many to add when the reader scrolls near the end of the list. Few readers
 * scroll through a long list, so the panel does not render it as a whole.
 */
const LISTED_STEP = 60;
/** The panel lists more people when the reader scrolls to within this many pixels of the end. */
const END_NEAR_PX = 600;

export function PeoplePanel(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const [listedCount, setListedCount] = createSignal(LISTED_STEP);
  const people = createMemo(() => props.room.users.sortedByName().slice(0, listedCount()));
  // Rows are keyed by uid, so that a person keeps the same button when their name or status changes.
  const uids = createMemo(() => people().map((person) => person.uid));
  const more = () => props.room.total - people().length;
  return (
    <Show when={!isDirect(props.room.name)}>
      <aside
        data-drawer="people"
        aria-label="People in this room"
        class={`z-30 flex w-56 flex-none flex-col border-l border-line bg-shade max-lg:fixed max-lg:inset-y-0 max-lg:right-0 max-lg:w-[17rem] max-lg:shadow-float ${state.drawer === "people" ? "" : "max-lg:hidden"}`}
      >
        <div class="flex h-14 flex-none items-center px-4">
          <h2 class="flex-1 font-semibold">
            People <span class="font-normal text-muted">{props.room.total}</span>
          </h2>
          <Show when={isPrivate(props.room.name)}>
            <button
              class="icon-button"
              aria-label={isManager(state, props.room) ? "Add people" : "Everybody in this room"}
              aria-haspopup="dialog"
              title={isManager(state, props.room) ? "Add people" : "Everybody in this room"}
              onClick={() => run(setOverlay, { kind: "members", room: props.room.name })}
            >
              {isManager(state, props.room) ? <Plus /> : <People />}
            </button>
          </Show>
          <button
            class="icon-button lg:hidden"
            aria-label="Close people"
            onClick={() => run(toggleDrawer, "none")}
          >
            <Close />
          </button>
        </div>
        <ul
          aria-label="People"
          class="min-h-0 flex-1 overflow-y-auto px-2 pb-4"
          onScroll={({ currentTarget: list }) => {
            const below = list.scrollHeight - list.scrollTop - list.clientHeight;
            if (below < END_NEAR_PX && listedCount() < props.room.users.length)
              setListedCount(listedCount() + LISTED_STEP);
          }}
        >
          <For each={uids()}>{(uid) => <Person room={props.room} uid={uid} />}</For>
          <Show when={more() > 0}>
            <li class="px-2 py-1.5 text-sm text-muted">and {more()} more</li>
          </Show>
        </ul>
        <div class="border-t border-line p-2 sm:hidden">
          <RoomButtons room={props.room} />
          <button
            class="w-full rounded-lg px-2 py-1.5 text-left text-sm hover:bg-hover pointer-coarse:min-h-11"
            onClick={() => run(leaveRoom, props.room.name)}
          >
            {isPrivate(props.room.name) ? "Close this room" : "Leave this room"}
          </button>
        </div>
      </aside>
    </Show>
  );
}

function Person(props: { room: Room; uid: string }): JSX.Element {
  const { state, run } = useChat();
  // When a person leaves the room, their row keeps its last data until Solid removes the row.
  const person = createMemo<UserRef>((previous) => props.room.users.byUid(props.uid) ?? previous, {
    name: "",
    uid: props.uid,
  });
  const ignored = () => isIgnored(state, person().name);
  const self = () => props.uid === state.me?.uid;
  return (
    <li class="group flex items-center rounded-lg hover:bg-hover">
      <button
        disabled={self()}
        class="flex min-w-0 flex-1 items-center gap-2.5 rounded-lg px-2 py-1 text-left"
        title={self() ? undefined : `Write to ${sanitizeLine(person().name)}`}
        onClick={() => run(openRoom, `@${person().name}`)}
      >
        <Avatar
          uid={props.uid}
          name={person().name}
          class={`size-7 text-xs leading-7 ${person().away ? "opacity-50" : ""}`}
        />
        <span class={`remote min-w-0 flex-1 truncate text-sm ${person().away ? "text-muted" : ""}`}>
          {sanitizeLine(person().name)}
          <Show when={self()}>
            <span class="text-muted"> (you)</span>
          </Show>
        </span>
        <Show when={ignored() || person().away}>
          <span class="text-xs text-muted">{ignored() ? "ignored" : "away"}</span>
        </Show>
      </button>
      <Show when={!self()}>
        <PersonMenu
          person={{ name: person().name, uid: props.uid }}
          class="icon-button size-7 opacity-0 group-hover:opacity-100 focus-visible:opacity-100 aria-expanded:opacity-100 pointer-coarse:opacity-100"
        />
      </Show>
    </li>
  );
}
