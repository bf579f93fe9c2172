/** The actions for a message, shown when it is hovered or focused. */
import { createEffect, createSignal, on, onMount, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { deleteMessage, isSentBy, startReply, toggleReaction } from "../../machine/messages/composer";
import { startEdit } from "../../machine/messages/editing";
import { addToOutbox } from "../../machine/messages/outbox";
import { keepsOrder } from "../../machine/people/personActions";
import {
  currentRoom,
  foldsRepliesIn,
  isConversation,
  type Message,
  type State,
} from "../../machine/model/state";
import { requestCopy, setOverlay } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Reply, Smile, Bubble, Pencil } from "../parts/icons";
import { usePersonItems } from "../people/PersonMenu";
import { markAsUnread } from "../../machine/rooms/catchingUp";
import { pinnedBy, setPinned } from "../../machine/threads/pins";
import { openThread } from "../../machine/threads/threads";
import { asGroup, dialogItem, type MenuItem, MoreMenu } from "../parts/MoreMenu";
import { saveMessage, forgetMessage, refreshSaved } from "../../machine/messages/saving";
import { requestWithToast } from "../../machine/people/accountRequests";
import { isArchived } from "../../machine/model/roomStates";

export function MessageActions(props: { message: Message; own: boolean; inThread: boolean }): JSX.Element {
  const { state, run } = useChat();
  const room = currentRoom(state);
  // Only the account that wrote a message may change it, so `isSentBy` checks the uid in the message's id. `props.own`
  // is not enough: it is also true for messages from the user's earlier guest account.
  const isAuthor = () => props.message.status !== "sent" || isSentBy(props.message, state.me);
  const canDelete = () => isAuthor() || (room !== undefined && keepsOrder(state, room));
  const [isConfirming, setConfirming] = createSignal(false);
  const canWrite = () => !isArchived(state, state.current);
  const id = () => props.message.id;
  const personItems = usePersonItems(() => ({ name: props.message.from, uid: props.message.uid }));
  const opensThread = () => !props.inThread && room !== undefined && foldsRepliesIn(state, room);
  const replyLabel = () => (opensThread() ? "Reply in thread" : props.inThread ? "Quote in reply" : "Reply");
  const reply = () => (opensThread() ? run(openThread, id()) : run(startReply, id(), props.inThread));
  const threadItem: MenuItem = { label: "Open thread", run: (context) => openThread(context, id()) };
  // The menu has to close first, because the question replaces its button.
  const deleteItem: MenuItem = { label: "Delete…", run: () => queueMicrotask(() => setConfirming(true)) };
  const entries = () => [
    ...(!props.inThread && !opensThread() ? [threadItem] : []),
    ...menuItems(state, props.message),
    ...asGroup(props.own ? [] : personItems()),
    ...asGroup(canDelete() ? [deleteItem] : []),
  ];
  createEffect(
    on(
      () => [state.sessionCount, state.attention.savedChanges],
      () => run(refreshSaved),
    ),
  );
  let bar!: HTMLDivElement;
  onMount(() => {
    // The toolbar normally overlaps the previous row. If it would stick out above the visible area, it moves down into
    // its own row.
    // On a touch screen it has a line of its own below the message, because no pointer moves away to hide it.
    if (matchMedia("(pointer: coarse)").matches) return bar.scrollIntoView({ block: "nearest" });
    const log = bar.closest('[role="log"], [data-messages]');
    if (log && bar.getBoundingClientRect().top < log.getBoundingClientRect().top) bar.style.top = "0.25rem";
  });
  return (
    <div
      ref={bar}
      role="toolbar"
      aria-label="Actions for this message"
      class="absolute -top-4 right-3 z-10 flex rounded-xl border border-line bg-raised p-0.5 shadow-float pointer-coarse:static pointer-coarse:my-1 pointer-coarse:scroll-mb-16 pointer-coarse:ml-[100%] pointer-coarse:w-max pointer-coarse:-translate-x-full pointer-coarse:shadow-none"
      onKeyDown={moveFocus}
    >
      <Show
        when={!isConfirming()}
        fallback={
          <ConfirmDelete
            message={props.message}
            own={props.own}
            bar={bar}
            cancel={() => setConfirming(false)}
          />
        }
      >
        <Show when={id() in state.attention.saved}>
          <span class="self-center px-2 text-xs font-semibold text-accent">Saved</span>
        </Show>
        <Show when={canWrite()}>
          <button
            class="tool emoji text-base"
            aria-label="React with thumbs up"
            title="React with thumbs up"
            onClick={() => run(toggleReaction, id(), "👍", newNonce())}
          >
            👍
          </button>
          <button
            class="tool"
            aria-label="More reactions"
            aria-haspopup="dialog"
            title="More reactions"
            onClick={() => run(setOverlay, { kind: "emoji", message: id() })}
          >
            <Smile class="size-4.5" />
          </button>
          <button class="tool" aria-label={replyLabel()} title={replyLabel()} onClick={reply}>
            {opensThread() ? <Bubble class="size-4.5" /> : <Reply class="size-4.5" />}
          </button>
        </Show>

        <Show when={isAuthor() && canWrite()}>
          <button
            class="tool"
            aria-label="Edit"
            title="Edit"
            onClick={() => run(startEdit, id(), props.inThread)}
          >
            <Pencil class="size-4.5" />
          </button>
        </Show>

        <MoreMenu label="More actions" entries={entries()} class="tool" />
      </Show>
    </div>
  );
}

function menuItems(state: State, message: Message): MenuItem[] {
  const isPinned = pinnedBy(message).length > 0;
  const pinItem: MenuItem = {
    label: isPinned ? "Unpin" : "Pin",
    run: (context) => setPinned(context, message, !isPinned, newNonce()),
  };
  return [
    { label: "Copy text", run: (context) => requestCopy(context, message.text) },
    { label: "Copy link", run: (context) => context.addEffect({ type: "copy_link", id: message.id }) },
    dialogItem("Forward…", { kind: "forward", id: message.id, to: "" }),
    ...(isArchived(state, state.current) ? [] : [pinItem]),
    { label: "Mark as unread", startsGroup: true, run: (context) => markAsUnread(context, message.id) },
    ...laterItems(state, message),
  ];
}

function laterItems(state: State, message: Message): MenuItem[] {
  const { attention, me, current } = state;
  const { id } = message;
  const broadcastItem: MenuItem = {
    label: "Also send to the room",
    run: (context) => addToOutbox(context, current, newNonce(), { kind: "broadcast_reply", id }),
  };
  const room = currentRoom(state);
  const isOnlyInThread =
    message.replyTo !== null && room && !isConversation(room) && !room.threads.broadcasts[id];
  const hasReminder = attention.saved[id];
  const saveItem: MenuItem = { label: "Save for later", run: (context) => saveMessage(context, id) };
  const forgetItem: MenuItem = {
    label: hasReminder ? "Remove from Saved, and cancel reminder" : "Remove from Saved",
    run: (context) => forgetMessage(context, id),
  };
  const urgentItem: MenuItem = {
    label: "Make urgent",
    run: (context) => requestWithToast(context, { type: "urgent", id }),
  };
  return [
    hasReminder === undefined ? saveItem : forgetItem,
    dialogItem(hasReminder ? "Change reminder…" : "Remind me…", { kind: "remind", id }),
    ...(isSentBy(message, me) && !isArchived(state, current) && !attention.urgent.byId(id)
      ? [urgentItem, ...(isOnlyInThread ? [broadcastItem] : [])]
      : []),
  ];
}

/** Asks for confirmation, because a deletion is final. The focus moves to "Keep", so that typing cannot confirm. */
function ConfirmDelete(props: {
  message: Message;
  own: boolean;
  bar: HTMLElement;
  cancel: () => void;
}): JSX.Element {
  const { run } = useChat();
  const row = () => props.bar.closest<HTMLElement>("article");
  const cancel = () => {
    props.cancel();
    queueMicrotask(() => props.bar.querySelector<HTMLElement>('[aria-haspopup="menu"]')?.focus());
  };
  return (
    <div
      data-question
      class="flex"
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.stopPropagation();
        cancel();
      }}
      // Keeps the focus where it is. Safari does not focus a button on click, so the confirmation would otherwise
      // lose the focus and close before the `click` event fires.
      onPointerDown={(event) => event.preventDefault()}
      onFocusOut={(event) => {
        if (!event.currentTarget.contains(event.relatedTarget as Node | null)) props.cancel();
      }}
    >
      <button
        class="h-8 rounded-lg bg-bad-soft px-2.5 text-sm font-semibold text-bad pointer-coarse:h-11"
        onClick={() => {
          // Deleting removes the focused button, so the focus moves to the row.
          row()?.focus();
          run(deleteMessage, props.message.id, newNonce());
        }}
      >
        {props.own ? "Delete permanently" : `Delete ${sanitizeLine(props.message.from)}'s message`}
      </button>
      <button
        class="h-8 rounded-lg px-2.5 text-sm hover:bg-hover pointer-coarse:h-11"
        ref={(element) => queueMicrotask(() => element.focus())}
        onClick={cancel}
      >
        Keep
      </button>
    </div>
  );
}

/** Moves the focus along the toolbar with the left and right arrow keys. */
function moveFocus(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  const direction = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
  if (direction === 0 || (event.target as Element).closest("[role=menu]")) return;
  const all = [...event.currentTarget.querySelectorAll("button")].filter((one) => one.offsetParent !== null);
  const next = all[all.indexOf(document.activeElement as HTMLButtonElement) + direction];
  if (!next) return;
  event.preventDefault();
  next.focus();
}
