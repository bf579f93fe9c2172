/** Stands in place of the composer in an archived room. */
import { Show, type JSX } from "solid-js";
import { beginChange } from "../../machine/commands/administrationCommands";
import { signedName, type Room } from "../../machine/model/state";
import { decidesAbout } from "../../machine/people/personActions";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

export function ArchivedBar(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  return (
    <div class="order-2 m-2 flex flex-none flex-wrap items-center gap-x-3 gap-y-2 rounded-xl border border-line bg-shade px-3 py-2 text-sm sm:m-4">
      <p role="status" class="remote min-w-0 flex-1">
        <strong>{sanitizeLine(signedName(props.room.name))}</strong> is archived. You can read it, but not
        write.
      </p>
      <Show when={props.room.threadId === null && decidesAbout(state, props.room)}>
        <button
          class="rounded-lg bg-accent px-3 py-1.5 font-semibold text-accent-ink pointer-coarse:min-h-11"
          onClick={() => run(beginChange, "Room", { action: "unarchive_room", room: props.room.name })}
        >
          Unarchive
        </button>
      </Show>
      <Show when={props.room.draft.text.trim() !== ""}>
        <label class="w-full text-muted">
          Your draft is kept:
          <textarea readOnly class="field mt-1 block w-full px-3 py-2" value={props.room.draft.text} />
        </label>
      </Show>
    </div>
  );
}
