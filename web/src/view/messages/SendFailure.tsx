/** Says below a message why it could not be sent, and offers to send it again. */
import type { JSX } from "solid-js";
import { discardEntry, retryEntry } from "../../machine/messages/outbox";
import type { Message } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Warning } from "../parts/icons";

export function SendFailure(props: { message: Message }): JSX.Element {
  const { run } = useChat();
  return (
    <p class="remote mt-0.5 flex flex-wrap items-center gap-x-1 rounded-lg bg-bad-soft px-2 py-0.5 text-xs text-bad">
      <Warning class="size-4 flex-none" />
      <span class="mr-2 ml-0.5">Not sent. {sanitizeLine(props.message.problem ?? "")}</span>
      <button
        class="min-h-7 rounded px-1.5 font-semibold underline pointer-coarse:min-h-11"
        onClick={() => run(retryEntry, props.message.nonce)}
      >
        Retry
      </button>
      <button
        class="min-h-7 rounded px-1.5 underline pointer-coarse:min-h-11"
        onClick={() => run(discardEntry, props.message.nonce)}
      >
        Discard
      </button>
    </p>
  );
}
