/** A bar above the composer that offers to send a text as several messages, or as a file, if it is too long for one. */
import { createEffect, createMemo, Show, type JSX } from "solid-js";
import { uploadsOf } from "../../browser/files/uploads";
import { newNonce } from "../../browser/nonce";
import { focusComposer, messageTextOf, sendTexts } from "../../machine/messages/composer";
import { takeReusedNameWarning } from "../../machine/commands/reusedNames";
import { composerRoom, type Room } from "../../machine/model/state";
import { fullNameQuestion } from "../../machine/people/fullNames";
import { splitText } from "../../text/splitText";
import { useChat } from "../context";

/** The maximum number of messages into which the web app splits a text. The terminal client has the same limit. */
const PARTS_MAX = 10;

const BUTTON =
  "rounded px-1 font-semibold text-accent underline focus:outline-2 focus:outline-accent pointer-coarse:min-h-11";

export function LongTextBar(props: { room: Room; refusedSends: number }): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  const limit = () => state.limits.text;
  /** The draft split into messages. Empty if the draft cannot be split. */
  const parts = createMemo(() => {
    const text = messageTextOf(props.room.draft.text);
    if (text === null || props.room.draft.editing !== null) return [];
    // Skips a text that is far too long even for `PARTS_MAX` messages, because splitting it at every key press would be
    // slow.
    const found = text.length > 4 * PARTS_MAX * limit() ? [] : splitText(text, limit());
    return found.length > PARTS_MAX ? [] : found;
  });
  const problem = () => {
    const { editing, text } = props.room.draft;
    if (editing !== null) return `An edited message stays one message, with ${limit()} characters at most.`;
    if (messageTextOf(text) === null)
      return "A text that begins with a slash is a command. Type a second slash to send it as a text.";
    return `Even ${PARTS_MAX} messages cannot hold this text. Shorten it, or send it as a file.`;
  };
  const isOne = () => parts().length === 1;
  const send = () => {
    const texts = parts();
    // Sorts the nonces, so that the parts stay in order if the tab is reloaded before all are sent. After a reload,
    // the web app orders the remaining parts by nonce.
    const nonces = texts.map(newNonce).sort();
    const isInThread = props.room.threadId !== null;
    run((context) => {
      const room = composerRoom(context.state, isInThread);
      if (!room) return;
      room.note =
        fullNameQuestion(context.state, room.draft.text) ?? takeReusedNameWarning(context.state, room.name);
      if (!room.note) sendTexts(context, room, texts, nonces);
      focusComposer(context, room, false);
    });
  };
  // Enter does not send a text that is too long. It leads to the button instead, also if it was pressed while this code
  // was loading.
  let sendButton: HTMLButtonElement | undefined;
  createEffect(() => props.refusedSends > 0 && sendButton?.focus());
  return (
    <div class="flex flex-wrap items-center gap-x-3 px-2 py-1 text-xs">
      <Show when={parts().length > 0} fallback={<p role="status">{problem()}</p>}>
        <p role="status" class="min-w-0">
          {isOne()
            ? "Too long only because of the empty lines at its end."
            : `Too long for one message. It can go as ${parts().length}, split at line ends.`}
        </p>
        <button ref={sendButton} type="button" class={BUTTON} onClick={send}>
          {isOne() ? "Send without them" : `Send as ${parts().length} messages`}
        </button>
      </Show>
      <Show when={props.room.draft.editing === null && !isOne()}>
        <button type="button" class={BUTTON} onClick={() => uploadsOf(chat).sendAsFile(props.room)}>
          Send as a file
        </button>
      </Show>
    </div>
  );
}
