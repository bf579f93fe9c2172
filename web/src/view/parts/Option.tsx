/** A setting that is on or off, with a line that explains it. */
import type { JSX } from "solid-js";

export function Option(props: {
  id: string;
  label: string;
  hint: string;
  isOn: boolean;
  toggle: () => void;
}): JSX.Element {
  return (
    <label class="flex items-center justify-between gap-3 py-2 text-sm">
      <span>
        <span id={`${props.id}-label`} class="block font-medium">
          {props.label}
        </span>
        <span id={`${props.id}-hint`} class="block text-xs text-muted">
          {props.hint}
        </span>
      </span>
      <input
        type="checkbox"
        class="size-5 flex-none accent-accent"
        aria-labelledby={`${props.id}-label`}
        aria-describedby={`${props.id}-hint`}
        checked={props.isOn}
        onChange={(event) => {
          // The box shows the setting and not the click, because the browser may refuse notifications.
          event.currentTarget.checked = props.isOn;
          props.toggle();
        }}
      />
    </label>
  );
}
