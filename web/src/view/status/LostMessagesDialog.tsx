/** Lists the messages that a restore from a backup has lost, and offers to send the user's own again. */
import { createEffect, For, Show, type JSX } from "solid-js";
import type { LostMessage } from "../../machine/model/lostMessages";
import { placeName } from "../../machine/model/state";
import {
  canResend,
  dismissLost,
  resendable,
  resendLost,
  withoutFiles,
} from "../../machine/offline/lostMessages";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { MessageText } from "../messages/MessageText";
import { AccountDialog, useClose } from "../parts/accountParts";
import { MAIN_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { formatMoment } from "../parts/displayTime";
import { PersonName } from "../people/PersonName";

export function LostMessagesDialog(): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  createEffect(() => state.offline.lost.messages.length === 0 && close());
  return (
    <AccountDialog
      title={state.offline.lost.isProvisional ? "Missing messages" : "Lost messages"}
      class="w-[36rem]"
    >
      <p class="text-sm text-muted">
        {state.offline.lost.isProvisional
          ? "The server does not have these messages, but another machine may still bring them."
          : `The backup of ${formatMoment(state.offline.lost.backupAt)} does not have these messages, and this device may have their last copy.`}{" "}
        Their authors can send them again, without files and pins. Later edits and deletions were undone too.
      </p>
      <ul class="my-3 max-h-[50vh] overflow-y-auto low:max-h-none" tabindex="0" aria-label="Lost messages">
        <For each={state.offline.lost.messages}>{(message) => <Entry message={message} />}</For>
      </ul>
      <div class="flex flex-wrap justify-end gap-2 text-sm">
        <Show when={resendable(state).length > 1}>
          <button
            class={MAIN_BUTTON}
            onClick={() => run((context) => resendLost(context, resendable(context.state)))}
          >
            Send all of mine again
          </button>
        </Show>
        <button class={WARNING_BUTTON} onClick={() => run(dismissLost)}>
          Delete from this device
        </button>
      </div>
    </AccountDialog>
  );
}

function Entry(props: { message: LostMessage }): JSX.Element {
  const { state, run } = useChat();
  return (
    <li class="border-b border-line py-2">
      <p class="flex flex-wrap items-baseline gap-x-2 text-xs text-muted">
        <PersonName name={props.message.from} uid={props.message.uid} class="text-sm" />
        <span class="remote min-w-0 flex-1 truncate">
          in {sanitizeLine(placeName(state, props.message.room))}, {formatMoment(props.message.ts)}
        </span>
        <Show
          when={canResend(state, props.message)}
          fallback={props.message.uid === state.me?.uid && "Open or create its room to send it again"}
        >
          <button
            class="text-button font-semibold text-accent"
            onClick={(event) => {
              // The button disappears with the message.
              event.currentTarget.closest("ul")?.focus();
              run(resendLost, [props.message]);
            }}
          >
            Send again
          </button>
        </Show>
      </p>
      <MessageText text={withoutFiles(props.message)} edited={null} isUnfolded />
    </li>
  );
}
