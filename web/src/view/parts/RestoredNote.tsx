/** Says that a form shows earlier input, so that nobody takes it for the saved values. */
import { Show, type JSX } from "solid-js";

export function RestoredNote(props: {
  form: { isRestored: () => boolean; discard: () => void };
}): JSX.Element {
  const discard = ({ currentTarget }: { currentTarget: HTMLButtonElement }) => {
    // The button disappears.
    currentTarget.closest("form, dialog")?.querySelector<HTMLElement>("input, textarea")?.focus();
    props.form.discard();
  };
  return (
    <Show when={props.form.isRestored()}>
      <p role="status" class="my-2 text-xs text-warn">
        You have not saved this input yet.
        <button type="button" class="text-button" onClick={discard}>
          Discard
        </button>
      </p>
    </Show>
  );
}
