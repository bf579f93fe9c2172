/** Each open dialog has an empty element, a slot, for what has to stay usable while the dialog makes the rest inert. */
import { createSignal } from "solid-js";

/** The topmost is the last. */
const [slots, setSlots] = createSignal<HTMLElement[]>([]);

/** Returns the slot of the topmost dialog, or undefined if no dialog is open. */
export const topDialog = (): HTMLElement | undefined => slots().at(-1);

export function addSlot(slot: HTMLElement): void {
  setSlots((open) => [...open, slot]);
}

export function removeSlot(slot: HTMLElement): void {
  setSlots((open) => open.filter((other) => other !== slot));
}
