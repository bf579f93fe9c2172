/** Parts of the dialogs that show a token, an address or a link for the user to copy. */
import { createSignal, type JSX } from "solid-js";
import { copyText } from "../../browser/clipboard";

/** `copy` copies a text. `copied` then returns the outcome to show, which is `failure` if the browser refuses. */
export function useCopy(failure = "The browser has blocked copying.") {
  const [copied, setCopied] = createSignal("");
  const copy = async (text: string) => setCopied((await copyText(text)) ? "Copied." : failure);
  return { copy, copied };
}

/** A read-only field that selects its text on focus. It needs a `label`, or the `id` that a label element names. */
export function CopyField(props: {
  value: string;
  label?: string;
  id?: string;
  class?: string;
}): JSX.Element {
  return (
    <input
      id={props.id}
      class={`field min-w-0 flex-1 px-3 py-2 text-sm ${props.class ?? ""}`}
      aria-label={props.label}
      readonly
      value={props.value}
      onFocus={(event) => event.currentTarget.select()}
    />
  );
}

export function CopyStatus(props: { text: string }): JSX.Element {
  return (
    <p role="status" class="mt-2 min-h-5 text-sm text-muted">
      {props.text}
    </p>
  );
}
