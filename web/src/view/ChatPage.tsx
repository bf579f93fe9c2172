/**
 * The chat page: the list of rooms, the current room and its people. On narrow screens, the two lists are drawers
 * over the room.
 */
import { createEffect, createMemo, createSignal, onCleanup, onMount, Show, type JSX } from "solid-js";
import { currentRoom } from "../machine/model/state";
import { toggleDrawer } from "../machine/panels/ui";
import { Composer } from "./composer/Composer";
import { useChat } from "./context";
import { MessageLog } from "./messages/MessageLog";
import { Overlays } from "./Overlays";
import { RoomHeader } from "./rooms/RoomHeader";
import { RoomsPanel } from "./rooms/RoomsPanel";
import { SoughtRoom } from "./rooms/SoughtRoom";
import { listenForKeys } from "./shortcuts";
import { Toasts } from "./parts/Toasts";
import { onRoomCovered } from "../machine/attention/unread";
import { openMessageLink } from "../machine/rooms/jump";
import { linkedMessage } from "../text/messageLink";
import { watchAlerts } from "../browser/alerts";
import { NoRoom } from "./rooms/NoRoom";
import { Banner } from "./status/Banner";
import { PeoplePanel } from "./people/PeoplePanel";
import { Panels } from "./Panels";
import { lazyView } from "./lazyView";

const UnsentTexts = lazyView(() => import("./rooms/UnsentTexts").then((part) => part.UnsentTexts));

export function ChatPage(): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  listenForKeys(chat);
  onMount(() => watchAlerts(chat));
  const room = createMemo(() => currentRoom(state));
  let opener: Element | null = null;
  createEffect<string>((previous) => {
    // When a drawer opens, the focus moves into the drawer. When the drawer closes, the focus returns to the element
    // that had it before.
    if (state.drawer !== "none") {
      if (previous === "none") opener = document.activeElement;
      focusDrawer(state.drawer);
    } else if (previous !== "none" && opener instanceof HTMLElement) {
      const back = opener;
      // A panel that the user has opened from the drawer keeps the focus.
      queueMicrotask(() => document.activeElement?.closest("aside[tabindex]") || back.focus());
    }
    return state.drawer;
  }, "none");
  const small = matchMedia("(max-width: 40rem)");
  const [isSmall, setSmall] = createSignal(small.matches);
  small.onchange = () => setSmall(small.matches);
  onCleanup(() => (small.onchange = null));
  const hasPanel = () => state.overlay.kind === "search" || state.panel !== "none";
  /** Whether a panel covers the whole room, as it does on phones. */
  const isCovered = createMemo(() => hasPanel() && isSmall());
  createEffect(() => run(onRoomCovered, isCovered()));
  /** Follows a link to a message of this chat in this tab, and not in a new one. */
  const openOwnLink = (event: MouseEvent) => {
    const href = (event.target as Element).closest("a")?.href ?? "";
    const id = href.startsWith(`${location.origin}${location.pathname}#`) ? linkedMessage(href) : null;
    if (id === null || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    run(openMessageLink, id);
  };
  // On wide screens both lists are always visible, so an open drawer closes when the window becomes wide.
  const wide = matchMedia("(min-width: 64rem)");
  const closeDrawer = () => state.drawer !== "none" && run(toggleDrawer, "none");
  wide.addEventListener("change", closeDrawer);
  onCleanup(() => wide.removeEventListener("change", closeDrawer));
  return (
    <div
      class="flex h-full"
      onClick={openOwnLink}
      onKeyDown={(event) => {
        if (event.key === "Escape") closeDrawer();
      }}
    >
      <Show when={state.drawer !== "none"}>
        <div
          class={`fixed inset-0 z-20 bg-scrim ${state.drawer === "rooms" ? "md:hidden" : "lg:hidden"}`}
          aria-hidden="true"
          onClick={closeDrawer}
        />
      </Show>
      <button
        class="fixed top-2 left-2 z-60 rounded-lg bg-accent px-3 py-2 font-semibold text-accent-ink not-focus:sr-only"
        onClick={() => run((context) => context.addEffect({ type: "focus_composer", evenOnPhones: true }))}
      >
        Skip to the composer
      </button>
      <RoomsPanel />
      {/* In a low window, the bars may need more than the whole height. */}
      <div class="flex min-w-0 flex-1 flex-col low:overflow-y-auto">
        <main class="contents" inert={state.drawer !== "none" || isCovered()}>
          <Show when={room()} keyed>
            {(open) => <RoomHeader room={open} />}
          </Show>
          <Show when={!isCovered()}>
            <Banner />
          </Show>
          <Show
            when={room()}
            keyed
            fallback={
              <Show when={state.roomStates.sought} fallback={<NoRoom />}>
                {(sought) => <SoughtRoom {...sought()} />}
              </Show>
            }
          >
            {(open) => (
              <>
                <MessageLog room={open} />
                <Composer room={open} />
              </>
            )}
          </Show>
          {/* The unsent texts and the toasts have the class `order-1`, and the composer has `order-2`. So they appear
              between the messages and the composer, and cover neither. */}
          <Show when={state.lists.unsent.length > 0}>
            <UnsentTexts />
          </Show>
        </main>
        <Toasts />
      </div>
      <Show when={state.panel !== "none" && state.overlay.kind !== "search"}>
        <Panels />
      </Show>
      <Show when={!hasPanel() && !room()?.isCopy && room()} keyed>
        {(open) => <PeoplePanel room={open} />}
      </Show>
      <Overlays />
    </div>
  );
}

/** In a low window, the drawer's first button scrolls out of sight with the list, so the open room gets the focus. */
function focusDrawer(name: string): void {
  const find = (selector: string) =>
    document.querySelector<HTMLElement>(`[data-drawer="${name}"] ${selector}`);
  const openRoom = document.documentElement.hasAttribute("data-low") ? find("[aria-current]") : null;
  (openRoom ?? find("button:not([aria-pressed])"))?.focus();
}
