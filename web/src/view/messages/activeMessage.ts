/** Decides which message of a list shows its toolbar: the last one that the user has pointed at, tapped or focused. */
import { createSelector, createSignal } from "solid-js";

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
  let lastInput: "mouse" | "wheel" | "touch" | "keyboard" = "mouse";
  const activate = (input: typeof lastInput, event: Event) => {
    lastInput = input;
    setActiveKey(targetOf(event).closest("article")?.dataset["messageKey"] ?? null);
  };

  const attach = (list: HTMLElement) => {
    list.addEventListener("pointermove", (event) => movesToolbar(event) && activate("mouse", event));
    list.addEventListener("wheel", () => (lastInput = "wheel"), { passive: true });
    list.addEventListener("pointerover", (event) => {
      if (lastInput === "wheel" && movesToolbar(event)) activate("wheel", event);
    });
    list.addEventListener("pointerleave", (event) => {
      if ((lastInput === "mouse" || lastInput === "wheel") && movesToolbar(event)) setActiveKey(null);
    });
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

/** The toolbar follows the mouse, except while it asks a question: the menu has left the mouse over another message. */
function movesToolbar(event: PointerEvent): boolean {
  return event.pointerType === "mouse" && !document.activeElement?.closest("[data-question]");
}

function targetOf(event: Event): Element {
  return event.target as Element;
}
