import { Show, type JSX } from "solid-js";
import { sanitizeText } from "../../text/sanitize";

/**
 * Shows why a request has failed. The outer element is rendered even when there is no error, because screen readers
 * announce only changes inside an element that already exists.
 */
export function Problem(props: { text: string | null; id?: string; class?: string }): JSX.Element {
  return (
    <div id={props.id} role="alert" class={`text-sm text-bad ${props.class ?? ""}`}>
      <Show when={props.text}>{(text) => <p class="remote">{sanitizeText(text())}</p>}</Show>
    </div>
  );
}
