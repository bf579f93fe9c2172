/**
 * Shows all emoji with a search field. The user picks one as a reaction to a message, or for the text in the composer.
 */
import { createMemo, createSignal, For, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { recentEmoji, rememberEmoji } from "../../browser/recentEmoji";
import { findShownMessage, toggleReaction } from "../../machine/messages/composer";
import { setOverlay } from "../../machine/panels/ui";
import { findEmoji, emojiGroups, type Emoji } from "../../text/emoji";
import { insertIntoComposer } from "./insertText";
import { useChat } from "../context";
import { reactionEffect } from "../../machine/messages/reactionEffect";
import { Magnifier } from "../parts/icons";
import { Modal } from "../parts/Modal";

const FOUND_MAX = 120;

/** A small group is laid out at once. The height that is assumed for a large one would push the others out of view. */
const SMALL_GROUP_MAX = 32;

export function EmojiPicker(): JSX.Element {
  const { state, run } = useChat();
  const inThread = state.overlay.kind === "emoji" && state.overlay.inThread === true;
  const overlay = state.overlay;
  const message = overlay.kind === "emoji" ? overlay.message : null;
  const [query, setQuery] = createSignal((overlay.kind === "emoji" && overlay.query) || "");
  const [shown, setShown] = createSignal<Emoji | null>(null);
  const found = createMemo(() => (query().trim() === "" ? null : findEmoji(query(), FOUND_MAX)));
  const allGroups = emojiGroups(recentEmoji());
  const groups = () => {
    const emoji = found();
    if (emoji === null) return allGroups;
    return emoji.length > 0 ? [{ name: "Found", emoji }] : [];
  };
  let grid!: HTMLDivElement;
  const pick = (emoji: string) => {
    rememberEmoji(emoji);
    run(setOverlay, { kind: "none" });
    if (message !== null) run(toggleReaction, message, emoji, newNonce());
    else insertIntoComposer(emoji, inThread);
  };
  const effectOf = (emoji: string) => {
    const target = message === null ? undefined : findShownMessage(state, message);
    return target && reactionEffect(state, target, emoji)?.offer;
  };
  const pickFirst = () => {
    const first = found()?.[0];
    if (first) pick(first.emoji);
  };
  return (
    <Modal
      isAnchored
      label={message === null ? "Emoji" : "React with"}
      class="w-[22.5rem] flex-col open:flex"
    >
      <div class="flex items-center gap-2.5 border-b border-line px-4">
        <Magnifier class="size-4.5 flex-none text-muted" />
        <input
          class="min-w-0 flex-1 bg-transparent py-3 outline-none placeholder:text-muted low:py-2"
          type="text"
          aria-label="Search emoji"
          placeholder="Search"
          autocapitalize="none"
          autocomplete="off"
          spellcheck={false}
          autofocus
          value={query()}
          onInput={(event) => setQuery(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key === "Enter") pickFirst();
            else if (event.key === "ArrowDown") grid.querySelector("button")?.focus();
            else return;
            event.preventDefault();
          }}
        />
      </div>
      <div ref={grid} class="h-72 overflow-y-auto px-2 pb-2" onKeyDown={(event) => moveInGrid(event, grid)}>
        <For each={groups()} fallback={<NoneFound />}>
          {(group) => (
            <EmojiSection
              name={group.name}
              emoji={group.emoji}
              effectOf={effectOf}
              onPoint={setShown}
              onPick={pick}
            />
          )}
        </For>
      </div>
      <p
        class="flex h-10 flex-none items-center gap-2 border-t border-line px-4 text-sm text-muted low:hidden"
        aria-hidden="true"
      >
        <Show when={shown()} fallback="Point at an emoji to see its name">
          {(entry) => (
            <>
              <span class="emoji text-xl">{entry().emoji}</span>
              <span class="truncate">
                {entry().description} <span class="text-xs">:{entry().names[0]}:</span>
              </span>
            </>
          )}
        </Show>
      </p>
    </Modal>
  );
}

function EmojiSection(props: {
  name: string;
  emoji: Emoji[];
  /** An emoji with an effect gets a whole row, which names the effect. */
  effectOf: (emoji: string) => string | undefined;
  /** Called when an emoji gets the focus or the pointer. */
  onPoint: (entry: Emoji) => void;
  onPick: (emoji: string) => void;
}): JSX.Element {
  return (
    <section classList={{ "emoji-group": props.emoji.length > SMALL_GROUP_MAX }} aria-label={props.name}>
      <h3 class="sticky top-0 z-10 bg-raised px-1 py-1.5 text-xs font-semibold text-muted low:static">
        {props.name}
      </h3>
      <div class="grid grid-cols-[repeat(auto-fill,minmax(2.5rem,1fr))]">
        <For each={props.emoji}>
          {(entry, index) => (
            <button
              class={`emoji flex h-10 items-center rounded-lg text-2xl hover:bg-hover focus-visible:bg-hover ${props.effectOf(entry.emoji) ? "col-span-full gap-2 px-1.5" : "justify-center"}`}
              aria-label={props.effectOf(entry.emoji) ?? entry.description}
              tabindex={index() === 0 ? 0 : -1}
              onFocusIn={() => props.onPoint(entry)}
              onPointerOver={() => props.onPoint(entry)}
              onClick={() => props.onPick(entry.emoji)}
            >
              {entry.emoji}
              {props.effectOf(entry.emoji) && (
                <span class="font-sans text-sm">{props.effectOf(entry.emoji)}</span>
              )}
            </button>
          )}
        </For>
      </div>
    </section>
  );
}

function NoneFound(): JSX.Element {
  return (
    <p class="px-2 py-6 text-center text-sm text-muted" role="status">
      No emoji has that name.
    </p>
  );
}

/** Moves the focus in the grid with the arrow keys; Tab moves between groups. */
function moveInGrid(event: KeyboardEvent, grid: HTMLElement): void {
  const from = event.target as HTMLElement;
  const all = [...grid.querySelectorAll<HTMLElement>("button")];
  const at = all.indexOf(from);
  if (at < 0) return;
  const to = gridTarget(event.key, all, at);
  if (to === undefined) return;
  event.preventDefault();
  if (to === null) grid.closest("dialog")?.querySelector("input")?.focus();
  else to.focus();
}

/**
 * Returns the button to which a key moves the focus. Returns null if the focus moves to the search field, and undefined
 * if the key does nothing.
 */
function gridTarget(key: string, all: HTMLElement[], at: number): HTMLElement | null | undefined {
  switch (key) {
    case "ArrowLeft":
      return all[at - 1];
    case "ArrowRight":
      return all[at + 1];
    case "ArrowDown":
      return nearestBelow(all.slice(at + 1), all[at] as HTMLElement);
    case "ArrowUp":
      return nearestBelow(all.slice(0, at).reverse(), all[at] as HTMLElement) ?? null;
    default:
      return undefined;
  }
}

/**
 * Returns the button in the next row that is horizontally nearest to `from`. For the Up key, `others` is in reverse
 * order, so the next row is the one above. Buttons with the same vertical position form a row.
 */
function nearestBelow(others: HTMLElement[], from: HTMLElement): HTMLElement | undefined {
  const here = from.getBoundingClientRect();
  let best: HTMLElement | undefined;
  let distance = Infinity;
  let row: number | null = null;
  for (const other of others) {
    const box = other.getBoundingClientRect();
    if (Math.abs(box.top - here.top) < 2) continue;
    row ??= box.top;
    if (Math.abs(box.top - row) > 2) break;
    if (Math.abs(box.left - here.left) < distance) {
      best = other;
      distance = Math.abs(box.left - here.left);
    }
  }
  return best;
}
