/** The button that shows or hides the formatting bar. The browser remembers the choice. */
import { createSignal, type JSX } from "solid-js";
import { loadObject, saveValue } from "../../../browser/storage";
import * as check from "../../../protocol/checks";

const SAVED_KEY = "formatting";

const [isShown, setShown] = createSignal(loadObject(SAVED_KEY, check.boolean) === true);

export const isFormattingShown = isShown;

export function FormattingToggle(): JSX.Element {
  return (
    <button
      type="button"
      class="icon-button text-sm font-semibold aria-expanded:bg-hover"
      aria-label="Formatting (Aa)"
      title="Formatting and preview"
      aria-expanded={isShown()}
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => saveValue(SAVED_KEY, `${setShown(!isShown())}`)}
    >
      Aa
    </button>
  );
}
