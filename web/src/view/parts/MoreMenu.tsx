/** Menu buttons for the less frequent actions on a room, a person or the user's own account. */
import { createEffect, createMemo, createSignal, For, on, Show, type JSX } from "solid-js";
import { visibleArea } from "../../browser/visibleArea";
import { loadFormerUser } from "../../browser/formerUser";
import { losesBySigningOut, signOutHere } from "../../browser/signOut";
import { continueInPrivate } from "../../machine/panels/continuation";
import { decidesAbout, canClose, isAdministrator, isManager } from "../../machine/people/personActions";
import { toggleFavourite, toggleIgnore, toggleMute } from "../../machine/rooms/muting";
import { isSilenced } from "../../machine/attention/alertRules";
import { isIgnored } from "../../machine/attention/ignoring";
import { requestRoomRemoval } from "../../machine/rooms/roomRemoval";
import {
  isExternal,
  isConversation,
  isDirect,
  isGroup,
  isPrivate,
  nodeTime,
  titleOf,
  type Overlay,
  type Room,
  type State,
} from "../../machine/model/state";
import { isPaused, setPause, showAsToast } from "../../machine/panels/notifyChanges";
import { setOverlay, setPanel } from "../../machine/panels/ui";
import type { UpdateContext } from "../../machine/model/updateContext";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "./Avatar";
import { offersSchedule } from "../../machine/people/onCall";
import { useChat } from "../context";
import { Icon } from "./icons";
import { PresenceDot } from "./PresenceDot";
import { conversationPartners } from "../../machine/people/knownPeople";
import { markAsRead } from "../../machine/rooms/catchingUp";
import { leaveRoom } from "../../machine/rooms/rooms";
import { isArchived } from "../../machine/model/roomStates";

export interface MenuItem {
  label: string;
  run: (context: UpdateContext) => void;
  /** Whether a line parts the item from those above. */
  startsGroup?: boolean;
}

export function asGroup(items: MenuItem[]): MenuItem[] {
  return items.map((item, at) => ({ ...item, startsGroup: at === 0 }));
}

/** The menu for a room or a direct conversation. */
export function RoomMenu(props: { room: Room }): JSX.Element {
  const entries = useRoomMenuItems(() => props.room);
  const about = () => (isConversation(props.room) ? "this conversation" : "this room");
  return <MoreMenu label={`More for ${about()}`} entries={entries()} class="icon-button" />;
}

/** The menu for the user's account, whose button shows the user's name. */
export function UserMenu(): JSX.Element {
  const chat = useChat();
  const { state } = chat;
  const name = () => sanitizeLine(state.me?.name ?? state.name ?? "");
  const isSilent = () => isSilenced(state, nodeTime(state));
  const signOutItem: MenuItem = {
    label: "Sign out",
    startsGroup: true,
    run: (context) => {
      if (losesBySigningOut(context.state)) setOverlay(context, { kind: "sign_out" });
      else signOutHere(chat);
    },
  };

  const formerUserItems = () => {
    const guest = loadFormerUser();
    const label = `Sign in as ${sanitizeLine(guest?.name ?? "")} again`;
    return guest ? [dialogItem(label, { kind: "former_user" })] : [];
  };
  const entries = (): MenuItem[] => [
    pauseItem(isPaused(state)),
    dialogItem("Settings", { kind: "settings" }),
    ...(state.isMember ? [] : [dialogItem("Set a password", { kind: "password" })]),
    dialogItem("Sign in another device", { kind: "device" }),
    ...(isExternal(state) ? [dialogItem("Archived rooms", { kind: "archived_rooms" })] : []),
    ...(offersSchedule(state) ? [dialogItem("On call", { kind: "shifts" })] : []),
    dialogItem("Pages", { kind: "pages" }),
    ...(isAdministrator(state.rank) ? [dialogItem("Administration", { kind: "admin", list: "people" })] : []),
    ...formerUserItems(),
    signOutItem,
  ];
  return (
    <MoreMenu
      label={`${name()}: your account`}
      entries={entries()}
      class="flex w-full items-center rounded-lg p-1 text-left hover:bg-hover pointer-coarse:min-h-11"
    >
      <span class="relative flex-none">
        <Avatar uid={state.me?.uid ?? ""} name={name()} class="size-8 text-sm leading-8" />
        <Show when={isSilent()}>
          <PresenceDot presence="do not disturb" class="absolute -right-0.5 -bottom-0.5 ring-2 ring-shade" />
        </Show>
      </span>
      <span class="remote min-w-0 flex-1 truncate px-2 text-sm font-medium">
        {sanitizeLine(state.directory.shownName(name(), state.me?.uid).title)}
      </span>
      <Icon class="size-4 flex-none text-muted">
        <path d="M8 10l4-4 4 4M8 14l4 4 4-4" />
      </Icon>
    </MoreMenu>
  );
}

function pauseItem(isPausing: boolean): MenuItem {
  const [label, minutes] = isPausing ? ["Resume notifications", 0] : ["Do not disturb for an hour", 60];
  return { label, run: (context) => setPause(context, minutes, showAsToast) };
}

function useRoomMenuItems(room: () => Room): () => MenuItem[] {
  const { state } = useChat();
  return () => {
    const { name, unread } = room();
    const leaving = isConversation(room())
      ? "Close conversation"
      : isPrivate(name) || isArchived(state, name)
        ? "Close room"
        : "Leave room";
    return [
      {
        label: state.lists.favourites.includes(name) ? "Remove from favourites" : "Add to favourites",
        run: (context) => void toggleFavourite(context, room()),
      },
      ...(isConversation(room()) ? conversationItems(state, room()) : roomItems(state, room())),
      dialogItem("Notifications…", { kind: "notifications" }),
      { label: "Pinned messages", startsGroup: true, run: (context) => setPanel(context, "pins") },
      { label: "Files", run: (context) => setPanel(context, "files") },
      ...(unread > 0
        ? [{ label: "Mark as read", run: (context: UpdateContext) => markAsRead(context, name) }]
        : []),
      // A conversation and a private room open again when somebody notifies the user there, so they are only closed.
      { label: leaving, startsGroup: true, run: (context) => leaveRoom(context, name) },
    ];
  };
}

function conversationItems(state: State, room: Room): MenuItem[] {
  if (room.name === `@${state.me?.name}`) return [];
  const name = titleOf(room);
  const names = isGroup(room) ? room.people.map((person) => person.name) : conversationPartners(state, room);
  const adding = dialogItem("Add people, in a new conversation…", { kind: "conversation", names });
  if (!isDirect(room.name)) return [adding];
  const uid = room.people[0]?.uid;
  return [
    ...(isExternal(state) ? [] : [continuingItem(room)]),
    adding,
    ignoreItem(isIgnored(state, name, uid), name, uid),
  ];
}

function roomItems(state: State, room: Room): MenuItem[] {
  const label = state.lists.muted.includes(room.name) ? "Unmute" : "Mute (count only mentions)";
  const muting: MenuItem = { label, run: (context) => context.showToast(toggleMute(context, room)) };
  if (isArchived(state, room.name)) return [];
  const changes = decidesAbout(state, room)
    ? [
        dialogItem("Rename…", { kind: "rename_room", room: room.name }),
        dialogItem("Archive…", {
          kind: "change",
          title: "Room",
          change: { action: "archive_room", room: room.name },
        }),
      ]
    : [];
  if (isAdministrator(state.rank))
    changes.push(dialogItem("Retention and access…", { kind: "admin", list: "rooms", row: room.name }));
  if (isPrivate(room.name)) return privateRoomItems(state, room, [muting, ...changes]);
  if (isExternal(state)) return [muting];
  return [
    muting,
    dialogItem("Add people…", { kind: "add_people", room: room.name }),
    continuingItem(room),
    ...(canClose(state, room)
      ? [dialogItem("Make this room private…", { kind: "close_room", room: room.name })]
      : []),
    ...changes,
    ...(isRemovable(state, room) ? [removeRoomItem(room.name)] : []),
  ];
}

function continuingItem(room: Room): MenuItem {
  return {
    label: "Continue in a private room…",
    run: (context) => setOverlay(context, continueInPrivate(context.state, room)),
  };
}

function privateRoomItems(state: State, room: Room, common: MenuItem[]): MenuItem[] {
  return [
    dialogItem("People in this room", { kind: "members", room: room.name }),
    ...common,
    ...(isManager(state, room) ? [dialogItem("Audit log", { kind: "audit", room: room.name })] : []),
    dialogItem("Leave permanently…", { kind: "members", room: room.name, action: { kind: "leave" } }),
  ];
}

/** Returns whether the room looks empty. The server checks again before it removes the room. */
function isRemovable({ connection }: State, { phase, total, history, timeline }: Room): boolean {
  const hasMessages = timeline.some((item) => item.kind === "message" && !item.deleted);
  return connection.phase === "up" && phase === "open" && total <= 1 && !history.hasOlder && !hasMessages;
}

function removeRoomItem(room: string): MenuItem {
  const run = (context: UpdateContext) => {
    const problem = requestRoomRemoval(context, room);
    if (problem !== null) context.showToast(problem);
  };
  return { label: "Remove this room", run };
}

export function ignoreItem(isIgnored: boolean, name: string, uid?: string): MenuItem {
  const label = isIgnored ? `Show ${sanitizeLine(name)} again` : `Ignore ${sanitizeLine(name)}`;
  return { label, run: (context) => context.showToast(toggleIgnore(context, name, uid)) };
}

export function dialogItem(label: string, overlay: Overlay): MenuItem {
  return { label, run: (context) => setOverlay(context, overlay) };
}

/** A button with a menu. Without `children`, the button shows three dots. */
export function MoreMenu(props: {
  label: string;
  entries: MenuItem[];
  class: string;

  children?: JSX.Element;
}): JSX.Element {
  const { run } = useChat();
  /** The button's place on the screen while the menu is open. */
  const [anchor, setAnchor] = createSignal<DOMRect | null>(null);
  let button!: HTMLButtonElement;
  const open = () => {
    setAnchor(button.getBoundingClientRect());
  };
  const close = () => {
    setAnchor(null);
    // The action may have removed the button. Then the composer gets the focus.
    const back = button.isConnected ? button : document.querySelector<HTMLElement>("[data-composer]");
    // The action may also have opened a panel, which keeps the focus.
    if (!document.activeElement?.closest("aside[tabindex]")) back?.focus();
  };
  return (
    <>
      <button
        ref={button}
        class={props.class}
        aria-label={props.label}
        aria-haspopup="menu"
        aria-expanded={anchor() !== null}
        title={props.label}
        onClick={open}
      >
        {props.children ?? (
          <svg viewBox="0 0 24 24" fill="currentColor" aria-hidden="true" class="size-5">
            <circle cx="5" cy="12" r="1.8" />
            <circle cx="12" cy="12" r="1.8" />
            <circle cx="19" cy="12" r="1.8" />
          </svg>
        )}
      </button>
      <Show when={anchor()}>
        {(at) => (
          <div
            ref={(popover) =>
              queueMicrotask(() => {
                // A popover appears above everything else, wherever the button is.
                if ("popover" in popover) popover.showPopover();
                popover.querySelector("button")?.focus();
              })
            }
            popover="manual"
            class="fixed inset-0 z-40 h-full w-full bg-transparent"
            onClick={close}
          >
            <div
              role="menu"
              tabindex="-1"
              aria-label={props.label}
              class="absolute overflow-y-auto text-ink max-w-[calc(100vw-1rem)] rounded-xl border border-line bg-raised p-1.5 shadow-float"
              style={menuPosition(at(), props.entries.length)}
              onKeyDown={(event) => onMenuKey(event, close)}
            >
              <MenuItems
                entries={props.entries}
                choose={(entry) => {
                  // A panel that the entry opens later returns the focus to this button.
                  button.focus();
                  run(entry.run);
                }}
              />
            </div>
          </div>
        )}
      </Show>
    </>
  );
}

/** A button stays as long as its label does, so that it keeps the focus when the other entries change. */
function MenuItems(props: { entries: MenuItem[]; choose: (entry: MenuItem) => void }): JSX.Element {
  const entries = createMemo(() => props.entries);
  let items!: HTMLDivElement;
  // If the focused entry itself goes, the keys still have to reach the menu, but Enter must not run another entry.
  const keepFocus = () => document.activeElement === document.body && items.parentElement?.focus();
  createEffect(on(entries, keepFocus, { defer: true }));
  return (
    <div ref={items}>
      <For each={entries().map(({ label }) => label)}>
        {(label, index) => (
          <div>
            {entries()[index()]?.startsGroup && <hr class="my-1 border-line" />}
            <button
              role="menuitem"
              class="remote block min-h-8 w-full rounded-lg px-3 py-1.5 text-left text-sm hover:bg-hover focus-visible:bg-hover pointer-coarse:min-h-11"
              onClick={() => props.choose(entries()[index()] as MenuItem)}
            >
              {label}
            </button>
          </div>
        )}
      </For>
    </div>
  );
}

/** A menu that would get less height beside its button covers the button instead. This is the height of three entries. */
const MENU_PX_MIN = 150;

/**
 * Returns the CSS properties that position the menu. The menu opens below the button if it fits there, or if there is
 * more space below the button than above it.
 */
function menuPosition({ top, bottom, left, right }: DOMRect, entryCount: number): Record<string, string> {
  const area = visibleArea();
  const above = top - area.top;
  const below = area.top + area.height - bottom;
  const needed = 48 * entryCount + 16;
  const side =
    left < innerWidth / 4 ? { left: `${left}px` } : { right: `${Math.max(8, innerWidth - right)}px` };
  if (Math.max(above, below) < Math.min(needed, MENU_PX_MIN))
    return { ...side, top: `${area.top + 4}px`, "max-height": `${area.height - 8}px` };
  if (below > Math.min(needed, above))
    return { ...side, top: `${bottom + 4}px`, "max-height": `${below - 12}px` };
  return { ...side, bottom: `calc(100% - ${top - 4}px)`, "max-height": `${above - 12}px` };
}

function onMenuKey(event: KeyboardEvent & { currentTarget: HTMLElement }, close: () => void): void {
  const all = [...event.currentTarget.querySelectorAll("button")];
  const at = all.indexOf(document.activeElement as HTMLButtonElement);
  if (event.key === "ArrowDown") all[(at + 1) % all.length]?.focus();
  else if (event.key === "ArrowUp") all.at(Math.max(at, 0) - 1)?.focus();
  else if (event.key === "Escape" || event.key === "Tab") close();
  else return;
  event.preventDefault();
  event.stopPropagation();
}
