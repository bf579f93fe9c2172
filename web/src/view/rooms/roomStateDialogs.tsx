/** The dialogs that rename a room, and list the archived rooms. */
import { createSignal, For, onMount, untrack, type JSX } from "solid-js";
import { findOrAddRoom, isPrivate, signedName } from "../../machine/model/state";
import { onRoomState } from "../../machine/rooms/roomStates";
import { openRoom } from "../../machine/rooms/rooms";
import type { RoomInfo } from "../../protocol/frames";
import { bestMatches } from "../../text/fuzzy";
import { sanitizeLine } from "../../text/sanitize";
import { NameProposal } from "../account/NameProposal";
import { useChat } from "../context";
import { AccountDialog, LoadProblem, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";

/** Nobody would scroll through a longer list instead of using the filter. */
const SHOWN_MAX = 100;

const shown = (room: string) => sanitizeLine(signedName(room));

export function RenameRoomDialog(props: { room: string }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, forgetRefusal, isBusy } = useRequests();
  const close = useClose();
  const form = createForm(
    state,
    untrack(() => `rename ${props.room}`),
    () => ({ name: props.room.replace(/^&/, "") }),
  );
  const typed = () => form.values().name;
  const setTyped = (name: string) => form.set("name", name);
  const name = () => typed().replace(isPrivate(props.room) ? /^\s*[#&]/ : /^\s*#/, "");
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const answer = await request("room_state", {
      type: "rename_room",
      room: props.room,
      name: name().trim(),
    });
    if (!answer) return;
    form.discard();
    close();
    run(onRoomState, answer);
  };
  return (
    <AccountDialog title={`Rename ${shown(props.room)}`}>
      <form onSubmit={submit}>
        <label for="room-name" class="mb-1.5 block text-sm font-medium">
          New name
        </label>
        <input
          id="room-name"
          class="field w-full px-3.5 py-2"
          required
          autofocus
          autocapitalize="none"
          autocomplete="off"
          spellcheck={false}
          maxlength={state.limits.room + 1}
          aria-describedby="rename-effect rename-problem"
          value={typed()}
          onFocus={(event) => event.currentTarget.select()}
          onInput={(event) => {
            setTyped(event.currentTarget.value);
            forgetRefusal();
          }}
        />
        <NameProposal typed={name().replace(/^&/, "")} isRoom accept={setTyped} />
        <p id="rename-effect" class="remote mt-3 text-sm text-muted">
          Messages, people and settings stay. Links and webhooks with {shown(props.room)} keep working.
        </p>
        <RestoredNote form={form} />
        <Problem id="rename-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy()}>
          Rename
        </button>
      </form>
    </AccountDialog>
  );
}

export function ArchivedRoomsDialog(): JSX.Element {
  const { run } = useChat();
  const { request, problem } = useRequests();
  const close = useClose();
  const [rooms, setRooms] = createSignal<RoomInfo[]>();
  const [filter, setFilter] = createSignal("");
  const load = async (soFar: RoomInfo[] = [], after?: string): Promise<void> => {
    const page = await request("rooms_page", { type: "archived_rooms", ...(after ? { after } : {}) });
    if (page?.next !== undefined) return load([...soFar, ...page.rooms], page.next);
    if (page) setRooms([...soFar, ...page.rooms]);
  };
  onMount(() => load());
  const found = () => bestMatches(filter().trim().replace(/^#/, ""), rooms() ?? [], ({ room }) => room);
  const open = (name: string) => {
    close();
    run((context) => openRoom(context, findOrAddRoom(context.state, name).name));
  };
  return (
    <AccountDialog title="Archived rooms">
      <input
        class="field mb-3 w-full px-3 py-2 text-sm"
        aria-label="Find an archived room"
        placeholder="Find a room"
        autofocus={matchMedia("(hover: hover)").matches}
        autocomplete="off"
        spellcheck={false}
        onInput={(event) => setFilter(event.currentTarget.value)}
      />
      <LoadProblem text={problem()} retry={() => load()} />
      <ul aria-label="Archived rooms" class="-mx-2 max-h-[45vh] overflow-y-auto empty:hidden low:max-h-none">
        <For each={found().slice(0, SHOWN_MAX)}>
          {({ room, topic }) => (
            <li>
              <button
                class="remote w-full truncate rounded-lg px-2 py-1.5 text-left hover:bg-hover pointer-coarse:min-h-11"
                onClick={() => open(room)}
              >
                {shown(room)} <span class="text-sm text-muted">{sanitizeLine(topic)}</span>
              </button>
            </li>
          )}
        </For>
      </ul>
      <p role="status" class="text-sm text-muted">
        {rooms()?.length === 0
          ? "No room is archived."
          : rooms() && found().length === 0 && "None has that name."}
        {found().length > SHOWN_MAX &&
          `The first ${SHOWN_MAX} of ${found().length}. Type a name to find others.`}
      </p>
    </AccountDialog>
  );
}
