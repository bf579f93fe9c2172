/** A modal dialog. The browser's `<dialog>` keeps the focus inside and handles Escape. */
import { onCleanup, onMount, type JSX } from "solid-js";
import type { Overlay } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { addSlot, removeSlot } from "./dialogSlots";

interface ModalProps {
  label: string;
  class: string;
  children: JSX.Element;
  /** The dialog or panel that appears when the user closes this one. */
  back?: Overlay | undefined;
  /** Whether the dialog opens beside the button that has opened it, and leaves the chat undimmed. */
  isAnchored?: boolean;
}

export function Modal(props: ModalProps): JSX.Element {
  const { run } = useChat();
  let dialog!: HTMLDialogElement;
  let slot!: HTMLDivElement;
  let isRemoved = false;
  let isOnBackdrop = false;
  const close = () => {
    // The browser fires the `close` event asynchronously. By then, another overlay may have replaced this dialog, and
    // that overlay must stay open.
    if (!isRemoved) run(setOverlay, props.back ?? { kind: "none" });
  };
  onMount(() => {
    const before = document.activeElement;
    // Also remembers which message contains the focused element, as a fallback for restoring the focus. A button in a
    // message's toolbar may be gone by the time the dialog closes.
    const row = before?.closest<HTMLElement>("[data-message-id]");
    const anchor = props.isAnchored && before !== document.body ? before?.getBoundingClientRect() : undefined;
    dialog.showModal();
    if (anchor) placeBeside(dialog, anchor);
    addSlot(slot);
    onCleanup(() => {
      isRemoved = true;
      removeSlot(slot);
      dialog.close();
      restoreFocus(before, row);
    });
  });
  return (
    <dialog
      ref={dialog}
      aria-label={props.label}
      class={`m-auto max-w-[calc(100vw-1rem)] rounded-xl border border-line bg-raised p-0 text-ink shadow-float ${props.isAnchored ? "backdrop:bg-transparent" : "backdrop:bg-scrim"} ${props.class}`}
      onClose={close}
      onCancel={(event) => {
        event.preventDefault();
        close();
      }}
      // Events on the backdrop have the dialog itself as their target. So has the click that ends a drag between the
      // content and the backdrop, as when the user selects text.
      onPointerDown={(event) => (isOnBackdrop = event.target === dialog)}
      onPointerUp={(event) => (isOnBackdrop &&= event.target === dialog)}
      onClick={(event) => isOnBackdrop && event.target === dialog && close()}
    >
      {props.children}
      <div ref={slot} class="contents" />
    </dialog>
  );
}

/**
 * Moves the focus back to the element that had it before the dialog opened. If that element is gone, focuses the
 * message that contained it, or else the composer.
 */
function restoreFocus(before: Element | null, row: HTMLElement | null | undefined): void {
  queueMicrotask(() => {
    if (before instanceof HTMLElement && before === document.activeElement) {
      // Chromium has already restored the focus to this element, but without a caret, so typing into a text field would
      // have no effect. Blurring and focusing again brings the caret back.
      before.blur();
      return before.focus({ preventScroll: true });
    }
    if (document.activeElement !== document.body && document.activeElement !== null) return;
    const isThere = before instanceof HTMLElement && before.isConnected && before !== document.body;
    const back = isThere ? before : row?.isConnected ? row : null;
    (back ?? document.querySelector<HTMLElement>("[data-composer]"))?.focus({ preventScroll: true });
  });
}

function placeBeside(dialog: HTMLElement, anchor: DOMRect): void {
  const width = dialog.offsetWidth;
  const height = dialog.offsetHeight;
  const gap = 8;
  const top = anchor.top > height + 2 * gap ? anchor.top - height - gap : anchor.bottom + gap;
  // The limits are in CSS, because a phone's keyboard makes the visible area smaller.
  const within = (px: number, size: number, space: string) =>
    `clamp(min(${gap}px, var(--dialog-gap)), ${px}px, ${space} - ${size + gap}px)`;
  // The margin begins at the dialog's `top`, which lies below the top bars.
  const start = parseFloat(getComputedStyle(dialog).top);
  dialog.style.marginTop = within(top - start, height, "var(--below-top-bars)");
  dialog.style.marginLeft = within(anchor.right - width, width, "100vw");
}
