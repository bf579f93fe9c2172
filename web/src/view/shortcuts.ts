/** The web app's keyboard shortcuts, which work wherever the focus is. */
import { onCleanup, onMount } from "solid-js";
import { stepRoom } from "../machine/rooms/rooms";
import type { Overlay } from "../machine/model/state";
import { setOverlay, setPanel } from "../machine/panels/ui";
import { openNextUnread, goToFirstUnread } from "../machine/threads/nextUnread";
import type { ViewContext } from "./context";
import { markAsRead } from "../machine/rooms/catchingUp";
import { useStrayTyping } from "./strayTyping";

/** The letters that the user has typed while an overlay was loading. The switcher begins with them. */
let typedAhead = "";

export function takeTypedAhead(): string {
  const typed = typedAhead;
  typedAhead = "";
  return typed;
}

export function listenForKeys(chat: ViewContext): void {
  const { state, run } = chat;
  const onStrayKey = useStrayTyping(chat);
  const toggle = (kind: "switcher" | "keys" | "search" | "settings") => {
    const overlay: Overlay = state.overlay.kind === kind ? { kind: "none" } : { kind };
    typedAhead = "";
    run(setOverlay, overlay);
  };
  /** Whether a dialog covers the chat. Shortcuts must not change the room behind it. */
  const isUnderDialog = () => state.overlay.kind !== "none" && state.overlay.kind !== "search";
  /** Returns whether an overlay is open but its code is still loading. */
  const isOverlayLoading = () =>
    state.overlay.kind !== "none" && !document.querySelector("dialog,aside[aria-label=Search]");
  const onKeyDown = (event: KeyboardEvent) => {
    // Ignores keys while an input method (IME) is composing text, for example in Japanese. In Safari, `isComposing` is
    // already false for the key that ends the composition, but that key's `keyCode` is 229.
    if (event.isComposing || event.keyCode === 229) return event.stopPropagation();
    const isCommandKey = (event.ctrlKey || event.metaKey) && !event.altKey;
    // On a non-Latin keyboard layout, shortcuts match the physical key (`event.code`) instead of its character.
    const key = /^[^\0-\x7f]$/.test(event.key)
      ? event.code.replace("Key", "").toLowerCase()
      : event.key.toLowerCase();
    const direction = key === "arrowup" ? -1 : key === "arrowdown" ? 1 : 0;
    if (isCommandKey && !event.shiftKey && key === "k") toggle("switcher");
    else if (isCommandKey && event.shiftKey && key === "f") toggle("search");
    else if (isCommandKey && key === "/") toggle("keys");
    else if (isCommandKey && key === ",") toggle("settings");
    else if (!isUnderDialog() && event.altKey && event.shiftKey && event.code === "KeyM")
      run(setPanel, state.panel === "mentions" ? "none" : "mentions");
    else if (!isUnderDialog() && event.altKey && event.shiftKey && event.code === "KeyT")
      run(setPanel, state.panel === "threads" ? "none" : "threads");
    else if (!isUnderDialog() && event.altKey && event.shiftKey && event.code === "KeyN") run(openNextUnread);
    else if (!isUnderDialog() && isAltU(event)) run(goToFirstUnread);
    else if (!isUnderDialog() && event.shiftKey && key === "escape") run(markAsRead);
    else if (direction !== 0 && event.altKey && !event.ctrlKey && !event.metaKey && !isUnderDialog())
      run(stepRoom, direction, event.shiftKey);
    else {
      onStrayKey(event);
      // While an overlay is still loading, the typed keys are meant for the overlay and must not reach the composer.
      if (isCommandKey || !/^(.|Enter|Backspace)$/u.test(event.key) || !isOverlayLoading()) return;
      if (key === "backspace") typedAhead = typedAhead.slice(0, -1);
      else if (key !== "enter") typedAhead += event.key;
    }
    event.preventDefault();
    event.stopPropagation();
  };
  onMount(() => {
    // Captures keys before the focused element handles them.
    document.addEventListener("keydown", onKeyDown, true);
    onCleanup(() => document.removeEventListener("keydown", onKeyDown, true));
  });
}

/** On a Mac, Option+U begins an umlaut, so there the shortcut needs Shift too. AltGr comes with Ctrl on Windows. */
function isAltU({ altKey, ctrlKey, code, key }: KeyboardEvent): boolean {
  return altKey && !ctrlKey && code === "KeyU" && key !== "Dead";
}
