/**
 * A press acts only on a target that the user has seen. The first press often puts something else under the pointer:
 * the next page, the next row of a list, or the button that confirms a question.
 */
import { createComputed, createMemo, createSignal, on, onCleanup } from "solid-js";

/** People need about this long to notice that a control has another target. */
export const SETTLE_MS = 1000;

/** Two presses of a key within this time are one double press, as two clicks are a double click. */
const DOUBLE_PRESS_MS = 500;

const CONTROLS = "button, a, [role=option], dialog";

const COMPOSERS = "[data-composer], [data-thread-composer]";

/** These buttons are meant to be clicked several times in a row. */
const REPEATING = "[aria-expanded], [data-repeats]";

/** Drops the second click of a double click everywhere, if it hits another control or would repeat a button's action. */
export function ignoreSecondClicks(): void {
  let previous: Element | null = null;
  const onClick = (event: MouseEvent) => {
    const control = (event.target as Element).closest(CONTROLS);
    if (event.detail < 2) previous = control;
    else if (control !== previous || control?.matches(`button:not(${REPEATING})`)) {
      event.preventDefault();
      event.stopPropagation();
    }
  };
  addEventListener("click", onClick, { capture: true });
}

/**
 * Drops the second press of a double Enter if the first one has moved the focus to a composer, as it does in a picker.
 * It would send a draft that the user has not seen yet. Typing in between makes them two separate presses.
 */
export function ignoreSecondEnters(): void {
  let first: KeyboardEvent | null = null;
  let isHeld = false;
  const onKeyDown = (event: KeyboardEvent) => {
    const isEnter = event.key === "Enter";
    const isSecond =
      isEnter &&
      first !== null &&
      first.target !== event.target &&
      (event.repeat || event.timeStamp - first.timeStamp < DOUBLE_PRESS_MS);
    isHeld = isEnter;
    if (isSecond && (event.target as Element).matches(COMPOSERS)) {
      event.preventDefault();
      event.stopPropagation();
    } else first = isEnter ? event : null;
  };
  const onInput = () => {
    // The first Enter can insert text itself, such as an emoji.
    if (!isHeld) first = null;
  };
  addEventListener("keydown", onKeyDown, { capture: true });
  addEventListener("keyup", () => (isHeld = false), { capture: true });
  addEventListener("input", onInput, { capture: true });
}

/**
 * Guards a control that stays in place while its target changes, against keys and slow taps too. Returns whether
 * the control had another target less than `SETTLE_MS` ago. It then ignores presses, and is `aria-disabled`.
 */
export function createPressGuard(target: () => string | undefined): () => boolean {
  const [isSettling, setSettling] = createSignal(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  createComputed(
    on(createMemo(target), (_, previous) => {
      if (previous === undefined) return;
      setSettling(true);
      clearTimeout(timer);
      timer = setTimeout(() => setSettling(false), SETTLE_MS);
    }),
  );
  onCleanup(() => clearTimeout(timer));
  return isSettling;
}
