/**
 * The sidebar: the ways to catch up, the list of rooms, and below it the user's name and the settings. All between the
 * team's name and the user's scrolls as one list. In a low window, these two scroll with it.
 */
import { Show, type JSX } from "solid-js";
import { unreadReplies } from "../../machine/attention/mentions";
import { toggleSidebar } from "../../machine/panels/settings";
import { setOverlay, setPanel, toggleDrawer } from "../../machine/panels/ui";
import { CatchUpRow, MentionsBadge } from "../catchUp/catchUpButtons";
import { useChat } from "../context";
import { At, Bookmark, Bubble, Close, Filter, Logo, Magnifier, Sliders } from "../parts/icons";
import { UserMenu } from "../parts/MoreMenu";
import { QUIET, RoomList, ROW } from "./RoomList";
import { countText } from "./UnreadBadge";

const ICON = "size-4 flex-none max-md:hidden";

export function RoomsPanel(): JSX.Element {
  const { state, run } = useChat();
  const isFiltered = () => state.lists.sidebar.includes("unread");
  return (
    <aside
      data-drawer="rooms"
      aria-label="Rooms and settings"
      class={`z-30 flex w-64 flex-none flex-col border-r border-line bg-shade max-md:fixed max-md:top-(--content-top) max-md:bottom-(--view-bottom) max-md:left-0 max-md:w-[min(85vw,22rem)] max-md:shadow-float low:scroll-py-12 low:overflow-y-auto ${state.drawer === "rooms" ? "" : "max-md:hidden"}`}
    >
      <div class="flex h-14 flex-none items-center gap-1 pr-2 pl-4 low:h-11">
        <Logo />
        <span class="remote min-w-0 flex-1 truncate pl-1.5 text-lg font-semibold tracking-tight">
          {state.teamName ?? "chat"}
        </span>
        <button
          class="icon-button aria-pressed:bg-accent-soft aria-pressed:text-accent"
          aria-label="Unread only"
          title="Unread only"
          aria-pressed={isFiltered()}
          onClick={() => run(toggleSidebar, "unread")}
        >
          <Filter />
        </button>
        <button
          class="icon-button md:hidden"
          aria-label="Close rooms"
          onClick={() => run(toggleDrawer, "none")}
        >
          <Close />
        </button>
      </div>
      <div class="relative flex-1 scroll-py-12 overflow-y-auto [scrollbar-width:thin] low:flex-[1_0_auto] low:overflow-visible">
        <Shortcuts />
        <RoomList />
      </div>
      <div class="flex items-center gap-1 border-t border-line p-2">
        <div class="min-w-0 flex-1">
          <UserMenu />
        </div>
        <button
          class="icon-button"
          aria-label="Settings"
          title="Settings"
          aria-haspopup="dialog"
          onClick={() => run(setOverlay, { kind: "settings" })}
        >
          <Sliders class="size-4.5" />
        </button>
      </div>
    </aside>
  );
}

/** The ways to what matters in all rooms: the switcher, the mentions, threads, saved messages and the next unread room. */
function Shortcuts(): JSX.Element {
  const { state, run } = useChat();
  return (
    <div class="px-2 pt-1 text-sm">
      <button
        class="mb-2 flex w-full items-center gap-2 rounded-lg border border-line bg-paper px-2 py-1.5 text-muted hover:text-ink pointer-coarse:min-h-11"
        aria-haspopup="dialog"
        onClick={() => run(setOverlay, { kind: "switcher" })}
      >
        <Magnifier class="size-4" />
        <span class="flex-1 text-left">Jump to…</span>
        <kbd class="pointer-coarse:hidden" aria-hidden="true">
          Ctrl+K
        </kbd>
      </button>
      <div class="flex flex-col max-md:flex-row">
        <PanelButton panel="mentions">
          <At class={ICON} />
          <span>
            Mentions<span class="max-md:sr-only"> and replies</span>
          </span>{" "}
          <MentionsBadge />
        </PanelButton>
        <PanelButton panel="threads">
          <Bubble class={ICON} />
          Threads
          <Show when={state.attention.unreadThreads.all.length > 0}>
            <span class="count md:ml-auto">
              {countText(unreadReplies(state))}
              <span class="sr-only"> unread</span>
            </span>
          </Show>
        </PanelButton>
        <PanelButton panel="saved">
          <Bookmark class={ICON} />
          Saved
        </PanelButton>
      </div>
      <CatchUpRow />
    </div>
  );
}

function PanelButton(props: {
  panel: "mentions" | "threads" | "saved";

  children: JSX.Element;
}): JSX.Element {
  const { state, run } = useChat();
  const isOpen = () => state.panel === props.panel;
  return (
    <button
      class={`${ROW} max-md:flex-auto ${isOpen() ? "bg-hover" : QUIET}`}
      aria-expanded={isOpen()}
      onClick={() => run(setPanel, isOpen() ? "none" : props.panel)}
    >
      {props.children}
    </button>
  );
}
