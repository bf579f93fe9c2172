/** Names the user's changes of a message that wait in the outbox, wherever the message is shown. */
import { Show, type JSX } from "solid-js";
import { overdueChanges } from "../../machine/messages/waiting";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Clock } from "../parts/icons";

export function WaitingLine(props: { id: string; class?: string }): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={overdueChanges(state, props.id).join(", ")}>
      {(changes) => (
        <p role="status" class={`remote text-xs text-warn ${props.class ?? ""}`}>
          <Clock class="inline size-3.5 align-[-0.15em]" /> Waiting to be sent: {sanitizeLine(changes())}
        </p>
      )}
    </Show>
  );
}
