/**
 * Lists the texts that the user had not sent to a room when they lost access to it. The texts stay until the user
 * discards them.
 */
import { For, type JSX } from "solid-js";
import { saveList } from "../../machine/attention/mentions";
import { signedName } from "../../machine/model/state";
import { requestCopy } from "../../machine/panels/ui";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { useChat } from "../context";

const BUTTON = "rounded px-1.5 font-semibold underline pointer-coarse:min-h-11";

export function UnsentTexts(): JSX.Element {
  const { state, run } = useChat();
  const discard = (item: string) =>
    run((context) => {
      const remaining = context.state.lists.unsent.filter((other) => other !== item);
      saveList(context, "unsent", remaining);
      context.addEffect({ type: "focus_composer" });
    });
  return (
    <ul
      aria-label="Unsent texts"
      class="order-1 mb-2 max-h-2/5 flex-none overflow-y-auto border-t border-line bg-shade px-4 text-sm empty:hidden"
    >
      <For each={state.lists.unsent}>
        {(item) => {
          const room = item.slice(0, item.indexOf(" "));
          const text = item.slice(room.length + 1);
          return (
            <li class="flex flex-wrap items-baseline gap-x-2 py-2">
              <span class="remote min-w-0 flex-1 text-muted">
                You did not send this to {sanitizeLine(signedName(room))}:
              </span>
              <button class={BUTTON} onClick={() => run(requestCopy, text)}>
                Copy
              </button>
              <button class={BUTTON} onClick={() => discard(item)}>
                Discard
              </button>
              <p class="remote max-h-40 w-full overflow-y-auto whitespace-pre-wrap">{sanitizeText(text)}</p>
            </li>
          );
        }}
      </For>
    </ul>
  );
}
