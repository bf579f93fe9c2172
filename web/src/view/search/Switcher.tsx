/** The switcher: finds a room, conversation or person by a few letters of the name. */
import { createEffect, createMemo, createSignal, For, on, Show, type JSX } from "solid-js";
import { goToRoom } from "../../machine/rooms/typedNames";
import { setOverlay } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "../parts/Avatar";
import { useChat } from "../context";
import { Magnifier, People, RoomSign } from "../parts/icons";
import { Modal } from "../parts/Modal";
import { findSwitcherItems, type SwitcherItem } from "./switcherItems";
import { RoomName } from "../rooms/RoomTitle";
import { countText } from "../rooms/UnreadBadge";
import { takeTypedAhead } from "../shortcuts";
import { useSettledMatches } from "../parts/useSettledMatches";

const SHOWN_MAX = 50;

export function Switcher(): JSX.Element {
  const { state, run } = useChat();
  const [query, setQuery] = createSignal(takeTypedAhead());
  const found = createMemo(() => findSwitcherItems(state, query()).slice(0, SHOWN_MAX));
  // New messages reorder the list, so the choice is a room and not a position.
  const [pickedRoom, setPickedRoom] = createSignal<string>();
  const picked = createMemo(() =>
    Math.max(
      0,
      found().findIndex(({ room }) => room === pickedRoom()),
    ),
  );
  const whenSettled = useSettledMatches(query);
  let list!: HTMLUListElement;
  createEffect(on(query, () => setPickedRoom(), { defer: true }));
  createEffect(() => {
    picked();
    found();
    list.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: "nearest" });
  });
  const go = (item: SwitcherItem | undefined) => {
    if (!item) return;
    run(setOverlay, { kind: "none" });
    run(goToRoom, item.room);
  };
  const goToBest = () => go(found()[0]);
  const step = (by: number) => {
    const count = found().length;
    if (count > 0) setPickedRoom(found()[(picked() + by + count) % count]?.room);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Enter" && picked() === 0) whenSettled(goToBest);
    else if (event.key === "Enter") go(found()[picked()]);
    else if (event.key === "ArrowDown") step(1);
    else if (event.key === "ArrowUp") step(-1);
    else return;
    event.preventDefault();
  };
  return (
    <Modal
      label="Go to"
      class="mt-[12vh] max-h-[calc(var(--dialog-height-max)-12vh)] w-[34rem] flex-col open:flex low:mt-1 low:max-h-(--dialog-height-max)"
    >
      <div class="flex items-center gap-2.5 border-b border-line px-4">
        <Magnifier class="size-5 flex-none text-muted" />
        <input
          class="min-w-0 flex-1 bg-transparent py-3.5 text-base outline-none placeholder:text-muted low:py-2"
          role="combobox"
          aria-label="Room or person"
          aria-expanded="true"
          aria-controls="switcher-list"
          aria-autocomplete="list"
          aria-activedescendant={found().length > 0 ? `switcher-${picked()}` : undefined}
          placeholder="Jump to a room or a person"
          autocapitalize="none"
          autocomplete="off"
          spellcheck={false}
          autofocus
          value={query()}
          onInput={(event) => setQuery(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
      </div>
      <ul
        ref={list}
        id="switcher-list"
        role="listbox"
        aria-label="Rooms and people"
        class="max-h-104 overflow-y-auto p-2"
      >
        <For each={found()}>
          {(item, index) => (
            <li
              id={`switcher-${index()}`}
              role="option"
              aria-selected={picked() === index()}
              class={`flex min-h-10 cursor-pointer items-center gap-3 rounded-lg px-2.5 py-1.5 pointer-coarse:min-h-11 ${picked() === index() ? "bg-accent-soft" : ""}`}
              onPointerMove={() => setPickedRoom(item.room)}
              onClick={() => go(item)}
            >
              <ItemIcon item={item} />
              <span class="remote min-w-0 flex-1 truncate">
                <span class={item.unread > 0 ? "font-semibold" : ""}>
                  <RoomName title={item.name} />
                </span>{" "}
                <span class="text-xs text-muted">{sanitizeLine(item.description)}</span>
              </span>
              <Show when={item.unread > 0}>
                <span class="rounded-full bg-accent px-1.5 text-xs font-semibold text-accent-ink">
                  {countText(item.unread)}
                  <span class="sr-only"> unread</span>
                </span>
              </Show>
            </li>
          )}
        </For>
      </ul>
      <Show when={found().length === 0}>
        <p class="px-4 pb-4 text-sm text-muted" role="status">
          Nothing has that name.
        </p>
      </Show>
      <p
        class="border-t border-line px-4 py-2 text-xs text-muted max-sm:hidden low:hidden"
        aria-hidden="true"
      >
        <kbd>↑</kbd> <kbd>↓</kbd> to choose, <kbd>Enter</kbd> to go there, <kbd>Esc</kbd> closes
      </p>
    </Modal>
  );
}

function ItemIcon(props: { item: SwitcherItem }): JSX.Element {
  return (
    <Show
      when={props.item.kind === "person"}
      fallback={
        <span class="w-7 flex-none text-center text-lg text-muted" aria-hidden="true">
          {props.item.kind === "group" ? (
            <People class="inline size-5" />
          ) : (
            <RoomSign room={props.item.room} />
          )}
        </span>
      }
    >
      <Avatar
        uid={props.item.uid ?? props.item.name}
        name={props.item.name}
        class="size-7 text-xs leading-7"
      />
    </Show>
  );
}
