/** The composer: the text field, the length counter and the typing indicator. */
import { createEffect, createSignal, on, onCleanup, onMount, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { cancelReplyOrEdit, changeDraft, closeNote, messageTextOf } from "../../machine/messages/composer";
import {
  currentRoom,
  isDirect,
  isGroup,
  isPrivate,
  titleOf,
  wholeText,
  type Room,
} from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { countScalars } from "../../text/countScalars";
import { isInCodeBlock } from "../../text/pastedCode";
import { sanitizeLine } from "../../text/sanitize";
import { findTrigger, type Trigger } from "../../text/trigger";
import { useChat } from "../context";
import { Send, Smile } from "../parts/icons";
import { createPressGuard } from "../parts/presses";
import { submitComposer } from "../../machine/commands/slashCommands";
import { editLastMessage } from "../../machine/messages/editing";
import { uploadsOf } from "../../browser/files/uploads";
import { AttachButton } from "../files/AttachButton";
import { DraftFiles } from "../files/DraftFiles";
import { BroadcastBox } from "../threads/BroadcastBox";
import { ComposerBars } from "./ComposerBars";
import { continueList } from "./formatting/edits";
import { applyEdit, COMMAND_KEY, formatOfKey } from "./formatting/formats";
import { FormattingToggle, isFormattingShown } from "./formatting/FormattingToggle";
import { PasteBar } from "./formatting/PasteBar";
import { TypingIndicator } from "./TypingIndicator";
import { Completion } from "./Completion";
import { isArchived } from "../../machine/model/roomStates";
import { lazyView } from "../lazyView";
import { ExternalReadersBar } from "./ExternalReadersBar";

const ArchivedBar = lazyView(() => import("./ArchivedBar").then((part) => part.ArchivedBar));
const FormattingBar = lazyView(() => import("./formatting/FormattingBar").then((part) => part.FormattingBar));

/** The length counter shows a warning once the text reaches this fraction of the limit. */
const WARN_FROM = 0.9;

/** Whether this is a touch device. A keyboard may still be attached to it. */
const IS_TOUCH_DEVICE = matchMedia("(hover: none) and (pointer: coarse)").matches;

/** An on-screen keyboard takes at least so many pixels of the window's height. */
const KEYBOARD_PX_MIN = 150;

/** A touch screen whose shorter side has fewer pixels is a phone's. */
const TABLET_PX_MIN = 600;

/**
 * Returns whether this press of Enter sends the text. On an on-screen keyboard, Enter inserts a line break instead,
 * because there is no Shift+Enter and the Send button is near. Android's keys have an empty `event.code`, but an
 * iPhone's do not. A command has only one line, so Enter runs it everywhere.
 */
function isSendKey(event: KeyboardEvent, { value: text, selectionStart }: HTMLTextAreaElement): boolean {
  if (event.ctrlKey || event.metaKey) return true;
  if (event.shiftKey || event.altKey || isInCodeBlock(text, selectionStart)) return false;
  if (!IS_TOUCH_DEVICE || messageTextOf(text) === null) return true;
  const isPhone = Math.min(screen.width, screen.height) < TABLET_PX_MIN;
  const showsKeyboard = innerHeight - (visualViewport?.height ?? innerHeight) >= KEYBOARD_PX_MIN;
  return event.code.endsWith("Enter") && !isPhone && !showsKeyboard;
}

export function Composer(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={!isArchived(state, props.room.name)} fallback={<ArchivedBar room={props.room} />}>
      <ComposerField room={props.room} />
    </Show>
  );
}

function ComposerField(props: { room: Room }): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  let area!: HTMLTextAreaElement;
  let form!: HTMLFormElement;
  const inThread = () => props.room.threadId !== null;
  const countId = () => (inThread() ? "thread-char-count" : "char-count");
  const draft = () => props.room.draft;
  const count = () => countScalars(wholeText(draft()));
  const tooLong = () => count() > state.limits.text;
  const nearLimit = () => count() >= state.limits.text * WARN_FROM;
  /** Whether the server has removed the user from the chat. The field is then read-only, so the draft can be copied. */
  const isClosed = () => state.connection.phase === "ended";
  const uploads = uploadsOf(chat);
  const cannotSend = () =>
    isClosed() || (!uploads.canSend(props.room) && (wholeText(draft()).trim() === "" || tooLong()));
  const [refusedSends, setRefusedSends] = createSignal(0);
  // The first press may have brought the question whether to overwrite an edit from elsewhere.
  const isSettling = createPressGuard(() => draft().original);
  const submit = () => {
    area.focus();
    if (isSettling() && draft().editing !== null && props.room.note !== null) return;
    if (uploads.canSend(props.room)) return uploads.send(props.room);
    if (tooLong()) setRefusedSends(refusedSends() + 1);
    if (cannotSend()) return;
    run(submitComposer, newNonce(), inThread());
  };
  const [trigger, setTrigger] = createSignal<Trigger | null>(null);
  let dismissed: number | null = null;
  let completionKeyHandler: ((event: KeyboardEvent) => boolean) | null = null;
  const lookForTrigger = (inputType = "") => {
    const found =
      area.selectionStart === area.selectionEnd ? findTrigger(area.value, area.selectionStart) : null;
    // If the user has undone a completion, the list of completions does not open again at this place.
    if (inputType.startsWith("history")) dismissed = found?.from ?? null;
    // After the user has closed the list of completions, it stays closed until they type another `@`, `#`, `&` or `:`.
    if (found?.from !== dismissed) dismissed = null;
    setTrigger(found !== null && dismissed === null ? found : null);
  };
  const dismiss = () => {
    dismissed = trigger()?.from ?? null;
    setTrigger(null);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (completionKeyHandler?.(event)) return;
    const edit = event.key === "Enter" ? continueList(area) : formatOfKey(event)?.edit(area);
    if (event.key === "Enter" && isSendKey(event, area)) {
      event.preventDefault();
      submit();
    } else if (edit) {
      event.preventDefault();
      applyEdit(area, edit);
    } else if (event.key === "Escape" && props.room.note !== null) {
      event.stopPropagation();
      run(closeNote, inThread());
    } else if (event.key === "Escape" && (draft().editing ?? draft().replyTo) !== null) {
      event.stopPropagation();
      run(cancelReplyOrEdit, inThread());
    } else if (event.key === "ArrowUp" && draft().text === "" && !event.altKey && !event.shiftKey) {
      event.preventDefault();
      run(editLastMessage, inThread());
    }
  };
  /**
   * Puts a changed draft into the text field. The draft may come from another tab, so the caret keeps its position. If
   * the caret was at the end of the text, it stays at the end.
   */
  const showText = (text: string) => {
    const { selectionStart, selectionEnd, value } = area;
    area.value = text;
    if (draft().editing === null && selectionEnd < value.length)
      area.setSelectionRange(selectionStart, selectionEnd);
  };
  const fitHeight = () => {
    // Keeps the form from shrinking while the field is measured. If it shrank for a moment, the browser would scroll
    // the message list, and a reader at the bottom would no longer see the newest message.
    form.style.minHeight = `${form.offsetHeight}px`;
    area.style.height = "auto";
    area.style.height = `${area.scrollHeight}px`;
    form.style.minHeight = "";
  };
  createEffect(
    on(
      () => draft().text,
      () => {
        setRefusedSends(0);
        if (area.value !== draft().text) {
          showText(draft().text);
          setTrigger(null);
        }
        fitHeight();
      },
    ),
  );
  onMount(() => {
    if (matchMedia("(hover: hover)").matches) area.focus();
    addEventListener("resize", fitHeight);
    onCleanup(() => removeEventListener("resize", fitHeight));
  });
  const recipient = () => {
    const { name, members } = props.room;
    if (isGroup(props.room)) return titleOf(props.room);
    if (!isPrivate(name)) return `${isDirect(name) ? "@" : "#"}${titleOf(props.room)}`;
    const readers = members.length > 1 ? `${members.length} people` : "only you";
    return `${name}, private${members.length > 0 ? `: ${readers} can read this` : ""}`;
  };
  const placeholder = () =>
    isClosed()
      ? "You cannot write here now"
      : inThread()
        ? "Reply…"
        : `Write to ${sanitizeLine(recipient())}`;
  // Adjusts the field's height when the placeholder changes, because a long one needs a second line on a phone.
  createEffect(on(placeholder, fitHeight, { defer: true }));
  return (
    <div class="relative order-2 flex-none px-2 pb-1 sm:px-4">
      <Show when={trigger()}>
        {(found) => (
          <Completion
            room={currentRoom(state) ?? props.room}
            trigger={found()}
            area={area}
            setKeyHandler={(handler) => (completionKeyHandler = handler)}
            close={dismiss}
          />
        )}
      </Show>
      <ExternalReadersBar />
      <ComposerBars room={props.room} isTooLong={tooLong()} refusedSends={refusedSends()} />
      <PasteBar room={props.room} area={() => area} />
      <DraftFiles room={props.room} />
      <form
        ref={form}
        class="field flex flex-wrap items-end justify-end gap-y-1 p-1 focus-within:shadow-none has-[textarea:read-only]:bg-shade"
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <textarea
          ref={area}
          data-composer={inThread() ? undefined : ""}
          data-thread-composer={inThread() ? "" : undefined}
          rows={1}
          readOnly={isClosed()}
          dir="auto"
          aria-label={inThread() ? "Reply in the thread" : "Message"}
          aria-invalid={tooLong()}
          placeholder={placeholder()}
          aria-autocomplete="list"
          enterkeyhint={IS_TOUCH_DEVICE ? "enter" : "send"}
          class="max-h-[min(220px,var(--below-top-bars)/3)] min-h-9 min-w-0 flex-1 resize-none bg-transparent px-2.5 py-1.5 outline-none max-sm:not-placeholder-shown:basis-full pointer-coarse:py-2.5 placeholder:text-muted read-only:text-muted very-low:basis-0!"
          onInput={(event) => {
            run(changeDraft, event.currentTarget.value, inThread());
            lookForTrigger(event.inputType);
          }}
          onKeyDown={onKeyDown}
          onClick={() => trigger() !== null && lookForTrigger()}
          onBlur={() => setTrigger(null)}
        />
        <FormattingToggle />
        <AttachButton room={props.room} />
        <button
          type="button"
          class="icon-button"
          classList={{ "max-sm:hidden": draft().text === "" }}
          aria-label="Emoji"
          aria-haspopup="dialog"
          title="Emoji"
          onClick={() => run(setOverlay, { kind: "emoji", message: null, inThread: inThread() })}
        >
          <Smile />
        </button>
        <button
          type="submit"
          disabled={cannotSend()}
          class="icon-button ml-1 bg-accent text-accent-ink hover:opacity-90 disabled:bg-transparent disabled:text-muted"
          title="Send"
        >
          <span class="sr-only">{inThread() ? "Send reply" : "Send"}</span>
          <Send class="size-4.5" />
        </button>
        <Show when={isFormattingShown()}>
          <FormattingBar area={() => area} text={draft().text} />
        </Show>
      </form>
      <div
        class={`flex items-center gap-3 px-1.5 text-xs text-muted ${inThread() ? "h-8" : "h-6 pointer-coarse:h-4 very-low:h-4"}`}
      >
        {inThread() ? <BroadcastBox thread={props.room} /> : <TypingIndicator room={props.room} />}
        <span class="pointer-coarse:hidden" hidden={!/^\s*```/m.test(draft().text)}>
          {COMMAND_KEY}+Enter sends
        </span>
        <span
          title="Characters"
          data-testid={countId()}
          class={`flex-none ${tooLong() ? "font-semibold text-bad" : nearLimit() ? "font-semibold text-warn" : "text-2xs"}`}
        >
          {" "}
          {/* This must stay a single text node. If each key press added or removed nodes, Ctrl+Z would undo only
              one letter at a time. */}
          {nearLimit() ? `${count()}/${state.limits.text}` : `${count() || ""}`}
        </span>
        <button
          type="button"
          hidden={inThread()}
          class="size-6 flex-none rounded-lg font-semibold hover:bg-hover hover:text-ink pointer-coarse:hidden very-low:hidden"
          aria-label="Keys and formats"
          aria-haspopup="dialog"
          title="Keys and formats (Ctrl+/)"
          onClick={() => run(setOverlay, { kind: "keys" })}
        >
          ?
        </button>
        {/* The count does not describe the field, because a screen reader would speak it after each key. */}
        <span class="sr-only" role="status">
          {nearLimit() && !tooLong() ? "Close to the length limit" : ""}
        </span>
      </div>
    </div>
  );
}
