/** The checkbox below a thread's composer that also sends the next reply to the room. Conversations show all replies anyway. */

import { Show, type JSX } from "solid-js";
import { setBroadcast } from "../../machine/messages/composer";
import { currentRoom, isConversation, placeName, type Room } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

export function BroadcastBox(props: { thread: Room }): JSX.Element {
  const { state, run } = useChat();
  return (
    <span class="flex min-w-0 flex-1">
      <Show when={!isConversation(currentRoom(state) ?? props.thread) && props.thread.draft.editing === null}>
        <label class="flex min-h-8 min-w-0 items-center gap-2">
          <input
            type="checkbox"
            class="size-4 flex-none accent-accent"
            checked={props.thread.draft.isBroadcast === true}
            onChange={(event) => run(setBroadcast, event.currentTarget.checked)}
          />
          <span class="remote truncate">
            Also send to {sanitizeLine(placeName(state, props.thread.name))}
          </span>
        </label>
      </Show>
    </span>
  );
}
