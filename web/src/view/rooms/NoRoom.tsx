/**
 * The placeholder that appears when no room is open: the user has left all rooms, or was removed from the current one.
 */
import { Show, type JSX } from "solid-js";
import { openRoom } from "../../machine/rooms/rooms";
import { useChat } from "../context";
import { placeName, DEFAULT_ROOM, isExternal } from "../../machine/model/state";
import { toggleDrawer } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";

export function NoRoom(): JSX.Element {
  const { state, run } = useChat();
  const first = () => (isExternal(state) ? (state.rooms[0] ?? state.otherRooms[0])?.name : DEFAULT_ROOM);
  // Until the node has said which rooms an external member has, the web app has nothing to say.
  const isKnown = () => !state.roomStates.needsFirst || state.directory.size > 0;
  return (
    <div class="m-auto p-6 text-center text-muted" hidden={!isKnown()}>
      <p>{first() ? "No room is open." : "You are in no room yet. Ask a member of the team to add you."}</p>
      <Show when={first()}>
        {(name) => (
          <button
            class="remote mt-3 rounded-lg bg-accent px-4 py-2 font-semibold text-accent-ink"
            onClick={() => run(openRoom, name())}
          >
            Go to {name() === DEFAULT_ROOM ? "the lobby" : sanitizeLine(placeName(state, name()))}
          </button>
        )}
      </Show>
      <button class="text-button mx-auto mt-3 block md:hidden" onClick={() => run(toggleDrawer, "rooms")}>
        Show rooms and settings
      </button>
    </div>
  );
}
