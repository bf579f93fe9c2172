/** Keeps a long list from adding a tab stop for each row: Tab visits one row, and the arrow keys the others. */
import { createEffect, on, onMount } from "solid-js";

/** `changes` reads what makes rows come and go. */
export function useOneTabStop(list: () => HTMLElement | undefined, changes: () => unknown): void {
  const rows = () => [...(list()?.querySelectorAll("li") ?? [])].filter((row) => controlsOf(row).length > 0);
  const update = () => {
    const all = rows();
    const stop =
      all.find((row) => row.contains(document.activeElement)) ??
      all.find((row) => row.querySelector("[aria-current]")) ??
      all[0];
    for (const row of all) for (const control of controlsOf(row)) control.tabIndex = row === stop ? 0 : -1;
  };
  const moveFocus = (event: KeyboardEvent) => {
    const all = rows();
    const at = all.findIndex((row) => controlsOf(row).includes(event.target as HTMLElement));
    const next = all[{ ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: all.length - 1 }[event.key] ?? -1];
    if (at < 0 || !next || event.altKey) return;
    event.preventDefault();
    controlsOf(next)[0]?.focus();
  };
  createEffect(on(changes, update));
  onMount(() => {
    list()?.addEventListener("focusin", update);
    list()?.addEventListener("keydown", moveFocus);
  });
}

function controlsOf(row: Element): HTMLElement[] {
  return [...row.querySelectorAll<HTMLElement>(":scope > a, :scope > button:enabled")];
}
