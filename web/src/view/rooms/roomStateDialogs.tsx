/** The dialogs that rename a room, archive it, and list the archived rooms. */
import { createSignal, For, onMount, Show, untrack, type JSX } from "solid-js";
import { findOrAddRoom, isPrivate, signedName } from "../../machine/model/state";
import { onRoomState } from "../../machine/rooms/roomStates";
import { openRoom } from "../../machine/rooms/rooms";
import type { RoomInfo } from "../../protocol/frames";
import { bestMatches } from "../../text/fuzzy";
import { sanitizeLine } from "../../text/sanitize";
import { NameProposal } from "../account/NameProposal";
import { useChat } from "../context";
import {
  AccountDialog,
  LoadProblem,
  MAIN_BUTTON,
  Problem,
  QUIET_BUTTON,
  useClose,
  useRequests,
  WARNING_BUTTON,
} from "../parts/accountParts";

/** Nobody would scroll through a longer list instead of using the filter. */
const SHOWN_MAX = 100;

const shown = (room: string) => sanitizeLine(signedName(room));

export function RenameRoomDialog(props: { room: string; name: string }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, forgetRefusal, isBusy } = useRequests();
  const close = useClose();
  const [typed, setTyped] = createSignal(untrack(() => props.name || props.room.replace(/^&/, "")));
  const name = () => typed().replace(isPrivate(props.room) ? /^\s*[#&]/ : /^\s*#/, "");
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const answer = await request("room_state", {
      type: "rename_room",
      room: props.room,
      name: name().trim(),
    });
    if (!answer) return;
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
          onFocus={(event) => props.name || event.currentTarget.select()}
          onInput={(event) => {
            setTyped(event.currentTarget.value);
            forgetRefusal();
          }}
        />
        <NameProposal typed={name().replace(/^&/, "")} isRoom accept={setTyped} />
        <p id="rename-effect" class="remote mt-3 text-sm text-muted">
          Messages, people and settings stay. Links and webhooks with {shown(props.room)} keep working.
        </p>
        <Problem id="rename-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy()}>
          Rename
        </button>
      </form>
    </AccountDialog>
  );
}

export function ArchiveRoomDialog(props: { room: string }): JSX.Element {
  const { run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const close = useClose();
  const [webhooks, setWebhooks] = createSignal<string[]>([]);
  let cancel!: HTMLButtonElement;
  // Neither a double click nor a second Enter may confirm a list that the user has not read.
  const archive = async (event: MouseEvent) => {
    if (isBusy() || event.detail > 1) return;
    const room = untrack(() => props.room);
    const answer = await request("room_archived", {
      type: "archive_room",
      room,
      confirm: webhooks().length > 0,
    });
    if (!answer) return;
    setWebhooks(answer.webhooks);
    cancel.focus();
    if (!answer.archived) return;
    close();
    run((context) => context.showToast(`${signedName(room)} is archived.`));
  };
  return (
    <AccountDialog title={`Archive ${shown(props.room)}?`}>
      <p class="text-sm">
        It leaves everybody's list of rooms, and nobody can write there. It can still be read and searched,
        and you can unarchive it later.
      </p>
      <div role="alert" class="remote text-sm">
        <Show when={webhooks().length > 0}>
          <p class="mt-3 font-semibold text-warn">These apps and webhooks would stop there:</p>
          <ul class="max-h-[30vh] list-disc overflow-y-auto pl-5 low:max-h-none">
            <For each={webhooks()}>{(name) => <li>{sanitizeLine(name)}</li>}</For>
          </ul>
        </Show>
      </div>
      <Problem class="mt-3" text={problem()} />
      <div class="mt-3 flex gap-2">
        <button class={WARNING_BUTTON} onClick={archive}>
          {webhooks().length > 0 ? "Archive anyway" : "Archive"}
        </button>
        <button ref={cancel} class={QUIET_BUTTON} autofocus onClick={close}>
          Cancel
        </button>
      </div>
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
