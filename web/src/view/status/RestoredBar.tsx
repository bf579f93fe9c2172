/** A bar below the room's header while this device has messages that a restore from a backup has lost. */
import { Show, type JSX } from "solid-js";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { formatMoment } from "../parts/displayTime";

export function RestoredBar(): JSX.Element {
  const { state, run } = useChat();
  const count = () => state.offline.lost.messages.length;
  return (
    <Show when={count() > 0}>
      <div role="status" class="banner bg-warn-soft text-warn">
        <span class="flex-1">
          The chat was restored from a backup of {formatMoment(state.offline.lost.backupAt)}.{" "}
          {count() === 1 ? "One later message was" : `${count()} later messages were`} lost.
        </span>
        <button
          class="font-semibold underline pointer-coarse:min-h-11"
          onClick={() => run(setOverlay, { kind: "lost" })}
        >
          Show lost messages
        </button>
      </div>
    </Show>
  );
}
