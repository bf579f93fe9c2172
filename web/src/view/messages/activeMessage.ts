/** Decides which message of a list shows its toolbar: the last one that the user has pointed at, tapped or focused. */
import { createSelector, createSignal } from "solid-js";

/** For this long after a turn of the wheel, the rows move because the user scrolls. */
const SCROLLING_MS = 500;

export interface ActiveMessage {
  /** Takes a message's `keyOf`, because its id changes when the node confirms it. */
  isActive: (key: string) => boolean;
  attach: (list: HTMLElement) => void;
}

/**
 * Browsers also send `pointerover` and `pointerleave` when a row or a menu moves under a resting mouse. The toolbar
 * ignores those: it would take the keyboard's focus away, or put another message's button under the next click.
 */
export function createActiveMessage(): ActiveMessage {
  const [activeKey, setActiveKey] = createSignal<string | null>(null);
  const isActive = createSelector(activeKey);
  let lastInput: "mouse" | "touch" | "keyboard" = "mouse";
  let scrollsUntil = 0;
  const activate = (input: typeof lastInput, event: Event) => {
    lastInput = input;
    setActiveKey(targetOf(event).closest("article")?.dataset["messageKey"] ?? null);
  };
  const followMouse = (event: PointerEvent) => {
    const focused = document.activeElement;
    // A toolbar stays while it asks a question: its menu has left the mouse over another message.
    if (event.pointerType !== "mouse" || focused?.closest("[data-question]")) return;
    // The keyboard keeps its place when its toolbar goes.
    const row = focused?.matches('[role="toolbar"] :focus-visible') ? focused.closest("article") : null;
    if (row && !row.contains(targetOf(event))) row.focus({ preventScroll: true });
    activate("mouse", event);
  };

  const attach = (list: HTMLElement) => {
    list.addEventListener("pointermove", followMouse);
    list.addEventListener("wheel", (event) => (scrollsUntil = event.timeStamp + SCROLLING_MS), {
      passive: true,
    });
    list.addEventListener("pointerover", (event) => event.timeStamp < scrollsUntil && followMouse(event));
    list.addEventListener("pointerleave", (event) => lastInput === "mouse" && followMouse(event));
    list.addEventListener("pointerdown", (event) => {
      lastInput = event.pointerType === "mouse" ? "mouse" : "touch";
    });
    list.addEventListener("click", (event) => {
      // A tap on a button or a link has its own effect, and does not open the message's toolbar too.
      if (!targetOf(event).closest("button, a")) activate(lastInput, event);
    });
    list.addEventListener("focusin", (event) => {
      if (targetOf(event).matches(":focus-visible")) activate("keyboard", event);
    });
    list.addEventListener("focusout", ({ relatedTarget }) => {
      if (lastInput === "keyboard" && relatedTarget instanceof Node && !list.contains(relatedTarget))
        setActiveKey(null);
    });
  };
  return { isActive, attach };
}

function targetOf(event: Event): Element {
  return event.target as Element;
}
