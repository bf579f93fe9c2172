/**
 * The bars above the composer. Two of them show a command's output and the message being replied to or edited. Others
 * offer to split a long text, or warn that a mentioned person cannot read the room.
 */
import { For, Show, type JSX } from "solid-js";
import { commandTarget } from "../../machine/commands/targets";
import { cancelReplyOrEdit, chooseDraft, closeNote } from "../../machine/messages/composer";
import { findMessage } from "../../machine/model/mergeMessages";
import type { Room } from "../../machine/model/state";
import { toPreview } from "../../text/oneLine";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { useChat } from "../context";
import { lazyView } from "../lazyView";
import { Close, Reply, Pencil } from "../parts/icons";
import { NonMembersBar } from "./NonMembersBar";

const LongTextBar = lazyView(() => import("./LongTextBar").then((part) => part.LongTextBar));

export function ComposerBars(props: {
  room: Room;
  isTooLong: boolean;
  /** How often the user has tried to send the text as it is now, although it is too long. */
  refusedSends: number;
}): JSX.Element {
  const { state } = useChat();
  return (
    <>
      <CommandOutput room={props.room} />
      <ReplyOrEditBar room={props.room} />

      <CommandTargetBar room={props.room} />
      <Show when={props.isTooLong && state.connection.phase !== "ended"}>
        <LongTextBar room={props.room} refusedSends={props.refusedSends} />
      </Show>
      <NonMembersBar room={props.room} />
    </>
  );
}

/** The output of a slash command, or the reason why the command failed. */
function CommandOutput(props: { room: Room }): JSX.Element {
  const { run } = useChat();
  return (
    <Show when={props.room.note}>
      {(note) => (
        <div class="flex items-start gap-2 px-2 py-1 text-xs">
          <p
            role={note().tone === "warn" ? "alert" : "status"}
            data-testid="note"
            class={`remote max-h-48 min-w-0 flex-1 overflow-y-auto whitespace-pre-line ${note().tone === "warn" ? "text-warn" : "text-muted"}`}
          >
            {sanitizeText(note().text)}
            <For each={note().choices}>
              {({ label, draft }) => (
                <button
                  class="text-button ml-1 font-semibold underline"
                  onClick={() => run(chooseDraft, draft, props.room.threadId !== null)}
                >
                  {sanitizeLine(label)}
                </button>
              )}
            </For>
          </p>
          <button
            class="icon-button size-7"
            aria-label="Close this answer"
            onClick={() => run(closeNote, props.room.threadId !== null)}
          >
            <Close class="size-4" />
          </button>
        </div>
      )}
    </Show>
  );
}

/** The bar that shows which message the user is answering or editing. */
function ReplyOrEditBar(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const messageId = () => props.room.draft.editing ?? props.room.draft.replyTo;
  const message = () => findMessage(props.room, messageId() ?? "");
  return (
    <Show when={messageId() !== null}>
      <div class="flex items-center gap-2 px-2 py-1 text-xs text-muted">
        <Show when={props.room.draft.editing !== null} fallback={<Reply class="size-4 flex-none" />}>
          <Pencil class="size-4 flex-none" />
        </Show>
        <span class="remote line-of-parts flex-1">
          <Show
            when={props.room.draft.editing === null}
            fallback={
              <>
                <span>
                  Editing your message<span class="max-sm:hidden">. Esc cancels</span>
                </span>
              </>
            }
          >
            Replying to{" "}
            <strong class="font-semibold">
              {sanitizeLine(state.directory.markedName(message()?.from ?? "a message", message()?.uid))}
            </strong>{" "}
            <span>{toPreview(sanitizeText(message()?.text ?? ""))}</span>
          </Show>
        </span>
        <button
          class="icon-button size-7"
          aria-label="Cancel"
          onClick={() => run(cancelReplyOrEdit, props.room.threadId !== null)}
        >
          <Close class="size-4" />
        </button>
      </div>
    </Show>
  );
}

/** The bar that shows which message the typed command will act on. */
function CommandTargetBar(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  return (
    <Show
      when={
        (props.room.draft.editing ?? props.room.draft.replyTo) === null && commandTarget(state, props.room)
      }
    >
      {(message) => (
        <p
          role="status"
          data-testid="command-target"
          class="remote line-of-parts px-2 py-1 text-xs text-muted"
        >
          Applies to{" "}
          <strong class="font-semibold">
            {sanitizeLine(state.directory.markedName(message().from, message().uid))}:
          </strong>{" "}
          <span>{message().deleted ? "a deleted message" : toPreview(sanitizeText(message().text))}</span>
        </p>
      )}
    </Show>
  );
}
