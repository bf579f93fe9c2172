/** Offers the author of a corrected urgent message to page the people whom it names now. */
import { Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { pageAgain } from "../../machine/commands/urgentCommands";
import type { Message } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

export function PageAgain(props: { message: Message }): JSX.Element {
  const { state, run } = useChat();
  return (
    <Show
      when={
        state.attention.corrected?.id === props.message.id &&
        !props.message.deleted &&
        state.attention.corrected
      }
    >
      {(corrected) => (
        <p
          role="alert"
          class="remote flex flex-wrap items-center gap-x-1 text-xs text-warn"
          title="Only you see this"
        >
          An edit pages nobody.
          <button class="text-button font-semibold" onClick={() => run(pageAgain, newNonce())}>
            Send again, and page {sanitizeLine(corrected().added.join(", "))}
          </button>
        </p>
      )}
    </Show>
  );
}
