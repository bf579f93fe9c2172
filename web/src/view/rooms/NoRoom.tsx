/**
 * The placeholder that appears when no room is open: the user has left all rooms, or was removed from the current one.
 */
import type { JSX } from "solid-js";
import { openRoom } from "../../machine/rooms/rooms";
import { useChat } from "../context";
import { DEFAULT_ROOM } from "../../machine/model/state";

export function NoRoom(): JSX.Element {
  const { run } = useChat();
  return (
    <div class="m-auto p-6 text-center text-muted">
      <p>No room is open.</p>
      <button
        class="mt-3 rounded-xl bg-accent px-4 py-2 font-semibold text-accent-ink"
        onClick={() => run(openRoom, DEFAULT_ROOM)}
      >
        Go to the lobby
      </button>
    </div>
  );
}
