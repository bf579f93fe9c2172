/**
 * Handles text that the user types while no text field has the focus. The text goes to the composer from its first
 * character on, or is dropped as a whole if a dialog covers the composer. Its spaces and Enter never press a button.
 */
import { onCleanup } from "solid-js";
import { setOverlay } from "../machine/panels/ui";
import type { ViewContext } from "./context";

const TEXT_FIELD = "textarea, select, input:not([type=checkbox], [type=radio])";
const CONTROL = "button, a, input";
const NAVIGATION_KEY = /^(Tab|Arrow\w+|Home|End|PageUp|PageDown)$/;

/** Returns the handler for key presses that are not shortcuts. */
export function useStrayTyping({ state, run }: ViewContext): (event: KeyboardEvent) => void {
  /** The controls that the user has clicked since they last moved the focus with the keyboard. */
  let clicked = new WeakSet<Element>();
  /** Whether the user is typing a text that no field receives. */
  let isDropping = false;
  /** Stays true when the focused element disappears from the thread, as a message's toolbar does. */
  let isInThread = false;

  listen("pointerdown", (target) => {
    isDropping = false;
    clicked.add(target.closest(CONTROL) ?? target);
  });
  listen("focusin", (target) => {
    isInThread = Boolean(target.closest("aside")?.querySelector("[data-thread-composer]"));
  });

  const hasFocusByClick = (target: Element) => {
    const control = target.closest("[role=menu]")
      ? document.querySelector("[aria-haspopup=menu][aria-expanded=true]")
      : target.closest(CONTROL);
    return control !== null && clicked.has(control);
  };
  const isUnderDialog = () => state.overlay.kind !== "none" && state.overlay.kind !== "search";
  const focusComposer = () => {
    if (isUnderDialog()) return;
    // A click beside the items closes a menu.
    document.querySelector<HTMLElement>("[role=menu]")?.click();
    const inThread = isInThread ? document.querySelector<HTMLElement>("[data-thread-composer]") : null;
    (inThread ?? document.querySelector<HTMLElement>("[data-composer]"))?.focus();
  };

  return (event) => {
    const { key } = event;
    if (NAVIGATION_KEY.test(key)) clicked = new WeakSet();
    if (NAVIGATION_KEY.test(key) || key === "Escape") isDropping = false;
    if (isCharacter(event)) {
      if (state.overlay.kind === "keys" || state.overlay.kind === "commands")
        run(setOverlay, { kind: "none" });
      if (!focusedField()) focusComposer();
      // The composer still has the focus while the code of a dialog loads.
      isDropping = !focusedField() || (isUnderDialog() && !document.querySelector("dialog"));
    } else if (key === " " || key === "Enter") {
      if (focusedField()) isDropping &&= !document.querySelector("dialog");
      else if (isDropping || hasFocusByClick(event.target as Element)) {
        event.preventDefault();
        event.stopPropagation();
        if (!isDropping) focusComposer();
      }
    }
  };
}

function isCharacter({ key, ctrlKey, altKey, metaKey }: KeyboardEvent): boolean {
  // Windows reports AltGr as Ctrl+Alt. On a Mac, Option types characters other than plain letters and digits.
  const isShortcut = metaKey || (ctrlKey ? !altKey : altKey && /^\w$/.test(key));
  return !isShortcut && /^(\S|Dead)$/u.test(key);
}

function focusedField(): Element | null | undefined {
  return document.activeElement?.closest(TEXT_FIELD);
}

function listen(type: "pointerdown" | "focusin", handle: (target: Element) => void): void {
  const listener = (event: Event) => handle(event.target as Element);
  document.addEventListener(type, listener, true);
  onCleanup(() => document.removeEventListener(type, listener, true));
}
