/** Says beside a room's topic how long the room keeps its messages. Shows nothing if there is no limit. */
import { Show, type JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { keptFor } from "../../text/retention";

export function RetentionLabel(props: { room: Room }): JSX.Element {
  return (
    <Show when={props.room.retention > 0}>
      <span
        class="max-w-full flex-none truncate rounded bg-shade px-1.5 text-xs text-muted"
        title="Older messages are deleted"
      >
        {keptFor(props.room.retention)}
      </span>
    </Show>
  );
}
