/** A bar below the room's header while this device has messages that a restore from a backup has lost. */
import { Show, type JSX } from "solid-js";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { formatMoment } from "../parts/displayTime";

export function RestoredBar(): JSX.Element {
  const { state, run } = useChat();
  const count = () => state.offline.lost.messages.length;
  const text = () => {
    const { isProvisional, backupAt } = state.offline.lost;
    if (isProvisional) return "This server runs from a backup. Later messages and edits may be missing.";
    const messages = count() === 1 ? "One later message was" : `${count()} later messages were`;
    return `The chat was restored from a backup of ${formatMoment(backupAt)}. ${messages} lost.`;
  };
  return (
    <div role="status" class="banner bg-warn-soft text-warn">
      <span class="flex-1">{text()}</span>
      <Show when={count() > 0}>
        <button
          class="font-semibold underline pointer-coarse:min-h-11"
          onClick={() => run(setOverlay, { kind: "lost" })}
        >
          {state.offline.lost.isProvisional ? "Show missing messages" : "Show lost messages"}
        </button>
      </Show>
    </div>
  );
}
