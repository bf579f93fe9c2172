/** Joins a room from the list or by its name. A new name creates the room. */
import { createSignal, For, type JSX } from "solid-js";
import { findRoom, signedName } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { openRoom } from "../../machine/rooms/rooms";
import { goToRoom, nearestPlace } from "../../machine/rooms/typedNames";
import { bestMatches } from "../../text/fuzzy";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, useClose } from "../parts/accountParts";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { RoomSign } from "../parts/icons";
import { NameProposal } from "../account/NameProposal";
import { useMatches } from "../parts/useOnDemand";

const SHOWN_MAX = 50;

export function JoinRoomDialog(): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const [typed, setTyped] = createSignal("");
  const name = () => typed().trim().replace(/^#/, "").toLowerCase();
  useMatches(() => `#${name()}`);
  const isNew = () =>
    name() !== "" && !findRoom(state, name()) && !state.otherRooms.some((room) => room.name === name());
  const open = (room: string) => {
    close();
    // The button says "Create", so only a likely typo needs another question.
    run(nearestPlace(state, room) === undefined ? openRoom : goToRoom, room);
  };
  return (
    <AccountDialog title="Join or create a room">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          open(typed());
        }}
      >
        <label for="join-room" class="mb-1.5 block text-sm font-medium">
          Room to join or create
        </label>
        <div class="flex gap-2">
          <input
            id="join-room"
            class="field min-w-0 flex-1 px-3.5 py-2"
            required
            autofocus
            autocapitalize="none"
            autocomplete="off"
            spellcheck={false}
            maxlength={state.limits.room + 1}
            value={typed()}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
          <button type="submit" class={MAIN_BUTTON}>
            {isNew() ? "Create" : "Join"}
          </button>
        </div>
        <NameProposal
          typed={typed().replace(/^\s*[#&@]/, "")}
          isRoom
          accept={(name) => open(typed().startsWith("&") ? `&${name}` : name)}
        />
      </form>
      <ul
        aria-label="Rooms that you are not in"
        class="-mx-2 mt-3 max-h-[35vh] overflow-y-auto empty:hidden low:max-h-none"
      >
        <For each={bestMatches(name(), state.otherRooms, (room) => room.name).slice(0, SHOWN_MAX)}>
          {(room) => (
            <li>
              <button
                class="remote w-full truncate rounded-lg px-2 py-1.5 text-left hover:bg-hover pointer-coarse:min-h-11"
                onClick={() => open(room.name)}
              >
                {sanitizeLine(signedName(room.name))}{" "}
                <span class="text-sm text-muted">{sanitizeLine(room.topic)}</span>
              </button>
            </li>
          )}
        </For>
      </ul>
      <p class="mt-4 text-sm text-muted">
        Everybody in the chat can join a room and read it, unless it is private.
      </p>
      <button
        class={`mt-2 text-sm ${QUIET_BUTTON}`}
        onClick={() => run(setOverlay, { kind: "create_room", name: typed(), people: [] })}
      >
        <RoomSign room="&" /> New private room
      </button>
      <button
        class={`mt-2 ml-2 text-sm ${QUIET_BUTTON}`}
        onClick={() => run(setOverlay, { kind: "archived_rooms" })}
      >
        Archived rooms
      </button>
    </AccountDialog>
  );
}
