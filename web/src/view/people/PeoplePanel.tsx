/** The members of the current room, online or not, and its guests. A click opens a direct conversation. */
import { createMemo, createSignal, For, Show, type JSX } from "solid-js";
import { openRoom } from "../../machine/rooms/rooms";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import { roomPeople, type RoomPerson } from "../../machine/people/roomMembers";
import { isIgnored } from "../../machine/attention/ignoring";
import { onCallFor } from "../../machine/people/onCall";
import { isManager } from "../../machine/people/personActions";
import {
  isExternal,
  isDirect,
  isGroup,
  isPrivate,
  presenceText,
  type Overlay,
  type Room,
  type State,
} from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "../parts/Avatar";
import { useChat } from "../context";
import { DetailsLine } from "../parts/DetailsLine";
import { Close, People, Plus } from "../parts/icons";
import { PresenceDot } from "../parts/PresenceDot";
import { PersonMenu } from "./PersonMenu";
import { useOneTabStop } from "../parts/tabStop";
import { ExternalMark } from "./ExternalMark";
import { isArchived } from "../../machine/model/roomStates";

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
  const all = createMemo(() => roomPeople(state, props.room));
  const people = createMemo(
    () =>
      new Map(
        all()
          .slice(0, listedCount())
          .map((person) => [person.uid, person]),
      ),
  );
  // Rows are keyed by uid, so that a person keeps the same button when their name or status changes.
  const uids = createMemo(() => [...people().keys()]);
  const total = () => all().length + Math.max(0, props.room.total - props.room.users.length);
  const more = () => total() - people().size;
  const adding = createMemo(() => addingOf(state, props.room));
  let list: HTMLUListElement | undefined;
  useOneTabStop(() => list, uids);
  return (
    <Show when={!isDirect(props.room.name)}>
      <aside
        data-drawer="people"
        aria-label="People in this room"
        class={`z-30 flex w-56 flex-none flex-col border-l border-line bg-shade max-lg:fixed max-lg:top-(--content-top) max-lg:bottom-(--view-bottom) max-lg:right-0 max-lg:w-[17rem] max-lg:shadow-float low:overflow-y-auto ${state.drawer === "people" ? "" : "max-lg:hidden"} ${state.lists.sidebar.includes("people") ? "lg:hidden" : ""}`}
      >
        <div class="mb-2 flex h-14 flex-none items-center border-b border-line pr-2 pl-4 low:h-11">
          <h2 class="flex-1 font-semibold">
            People{" "}
            <span class="font-normal text-muted">
              {props.room.lacksMembers ? `${props.room.total} online` : total()}
            </span>
          </h2>
          <button
            class="icon-button"
            hidden={
              adding().label === "Add people" && (isExternal(state) || isArchived(state, props.room.name))
            }
            aria-label={adding().label}
            aria-haspopup="dialog"
            title={adding().label}
            onClick={() => run(setOverlay, addingOf(state, props.room).overlay)}
          >
            {adding().label === "Add people" ? <Plus /> : <People />}
          </button>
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
          ref={list}
          class="relative min-h-0 flex-1 overflow-y-auto px-2 pb-4"
          onScroll={({ currentTarget }) => {
            const below = currentTarget.scrollHeight - currentTarget.scrollTop - currentTarget.clientHeight;
            if (below < END_NEAR_PX && listedCount() < all().length)
              setListedCount(listedCount() + LISTED_STEP);
          }}
        >
          <For each={uids()}>{(uid) => <Person person={people().get(uid)} uid={uid} />}</For>
          <Show when={more() > 0 || props.room.lacksMembers}>
            <li class="px-2 py-1.5 text-sm text-muted">
              and {props.room.lacksMembers ? "many" : more()} more
            </li>
          </Show>
        </ul>
      </aside>
    </Show>
  );
}

function addingOf(state: State, room: Room): { label: string; overlay: Overlay } {
  const label = "Add people";
  if (isGroup(room))
    return { label, overlay: { kind: "conversation", names: room.people.map(({ name }) => name) } };
  if (!isPrivate(room.name)) return { label, overlay: { kind: "add_people", room: room.name } };
  return {
    label: isManager(state, room) ? label : "Everybody in this room",
    overlay: { kind: "members", room: room.name },
  };
}

function Person(props: { person: RoomPerson | undefined; uid: string }): JSX.Element {
  const { state, run } = useChat();
  // When a person leaves the room, their row keeps its last data until Solid removes the row.
  const person = createMemo<RoomPerson>((previous) => props.person ?? previous, {
    name: "",
    uid: "",
    presence: "offline",
  });
  const profile = () => state.directory.byUid(props.uid);
  const shown = () => state.directory.shownName(person().name, props.uid);
  const about = () => [isPaused() && "do not disturb", shown().handle, profile()?.status];
  const isOnline = () => person().presence === "online";
  const isPaused = createMemo(() => presenceText(state, profile()) === "do not disturb");
  const presence = () => (isPaused() ? "do not disturb" : person().presence);
  const ignored = () => isIgnored(state, person().name, props.uid);
  const rotations = () => sanitizeLine(onCallFor(state, props.uid).join(", "));
  const self = () => props.uid === state.me?.uid;
  return (
    <li class="group flex items-center rounded-lg hover:bg-hover">
      <button
        class="flex min-w-0 flex-1 items-center gap-2.5 rounded-lg px-2 py-1 text-left"
        title={self() ? "Notes to yourself" : `Write to ${sanitizeLine(person().name)}`}
        onClick={() => run(openRoom, `@${person().name}`)}
      >
        <span class="relative flex-none">
          <Avatar uid={props.uid} name={person().name} class="size-7 text-xs leading-7" />
          <PresenceDot presence={presence()} class="absolute -right-0.5 -bottom-0.5 ring-2 ring-shade" />
        </span>
        <span class="min-w-0 flex-1">
          <span class={`remote block truncate text-sm ${isOnline() ? "" : "text-muted"}`}>
            {sanitizeLine(shown().title)}
            <Show when={self()}>
              <span class="text-muted"> (you)</span>
            </Show>
          </span>
          <Show when={rotations()}>
            <span
              class="remote block truncate text-xs font-medium text-good"
              title={`On call for ${rotations()}`}
            >
              on call for {rotations()}
            </span>
          </Show>
          <DetailsLine details={about()} class="text-xs text-muted" />
        </span>
        <ExternalMark uid={props.uid} />
        <Show when={ignored() || !isOnline()}>
          <span class={ignored() || person().presence === "away" ? "text-xs text-muted" : "sr-only"}>
            {ignored() ? "ignored" : person().presence}
          </span>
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
