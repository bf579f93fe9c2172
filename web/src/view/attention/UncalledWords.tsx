/** Tells the author, below a message, which of its words with `@` have notified nobody. */
import { For, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { correctMention } from "../../machine/messages/correctMention";
import type { Message } from "../../machine/model/state";
import { mentionsName } from "../../text/plainText";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

export function UncalledWords(props: { message: Message }): JSX.Element {
  const { state, run } = useChat();
  const words = () =>
    state.attention.uncalled
      .find(({ id }) => id === props.message.id)
      ?.words.filter(({ word }) => mentionsName(props.message.text, `@${word}`));
  return (
    <For each={words()}>
      {({ word, likely, text }) => (
        <p
          role="alert"
          class="remote flex flex-wrap items-center gap-x-1 text-xs text-warn"
          title="Only you see this"
        >
          {sanitizeLine(text)}
          {likely && (
            <button
              class="text-button font-semibold"
              onClick={() => run(correctMention, props.message, word, likely, newNonce())}
            >
              Change to @{sanitizeLine(likely)}
            </button>
          )}
        </p>
      )}
    </For>
  );
}
