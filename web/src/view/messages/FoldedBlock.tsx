/** A long block of a message: its first lines, and a button that shows the rest. */
import { createSignal, untrack, type JSX } from "solid-js";

/** The web app remembers this many unfolded blocks. */
const UNFOLDED_MAX = 100;

/** The keys of the unfolded blocks. The list renders a message anew whenever it scrolls into view. */
const unfolded = new Set<string>();

/** `key` tells the block from other blocks. */
export function FoldedBlock(props: { key: string; lines: number; children: JSX.Element }): JSX.Element {
  const [isOpen, setIsOpen] = createSignal(untrack(() => unfolded.has(props.key)));
  const setOpen = (open: boolean) => {
    unfolded[open ? "add" : "delete"](props.key);
    if (unfolded.size > UNFOLDED_MAX) unfolded.delete(unfolded.values().next().value ?? "");
    setIsOpen(open);
  };
  return (
    <div>
      <div
        class={isOpen() ? "" : "max-h-56 overflow-clip mask-b-from-80%"}
        onFocusIn={({ target, currentTarget }) => {
          // The Tab key has reached a link in the hidden part.
          if (target.getBoundingClientRect().top >= currentTarget.getBoundingClientRect().bottom)
            setOpen(true);
        }}
      >
        {props.children}
      </div>
      <button
        class="min-h-7 rounded text-xs font-medium text-accent select-none hover:underline pointer-coarse:min-h-11"
        aria-expanded={isOpen()}
        onClick={({ currentTarget }) => {
          if (!isOpen()) keepInPlace(currentTarget.previousElementSibling);
          setOpen(!isOpen());
          if (!isOpen()) currentTarget.scrollIntoView({ block: "nearest" });
        }}
      >
        {isOpen() ? "Show less" : `Show all ${props.lines} lines`}
      </button>
    </div>
  );
}

/**
 * Keeps the top of a growing block in place, so that the reader can go on. The list would hold the rows below it in
 * place. Observers are called in the order of their creation, so this one comes after the list's.
 */
function keepInPlace(block: Element | null): void {
  if (!block) return;
  const { top } = block.getBoundingClientRect();
  const observer = new ResizeObserver(() => {
    observer.disconnect();
    block.closest("[role=log]")?.scrollBy(0, block.getBoundingClientRect().top - top);
  });
  observer.observe(block);
}
