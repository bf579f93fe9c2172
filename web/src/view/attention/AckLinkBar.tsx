/** The buttons behind a notification's link. They need no sign-in, so the bar shows nothing of the pages. */
import { createSignal, Show, type JSX } from "solid-js";
import {
  ackResult,
  ackToken,
  answerByLink,
  forgetAckLink,
  type LinkAction,
  linkHasPages,
} from "../../browser/ackLink";
import { sanitizeLine } from "../../text/sanitize";
import { Close } from "../parts/icons";

export function AckLinkBar(): JSX.Element {
  const [isSending, setSending] = createSignal(false);
  const isDone = (): boolean => ackResult()?.outcome === "done";
  const answer = async (action: LinkAction): Promise<void> => {
    setSending(true);
    await answerByLink(action);
    setSending(false);
  };
  const request = (): string =>
    linkHasPages() ? "Acknowledge, or snooze for 30 minutes." : "Answer the notification.";
  const text = (): string => ackResult()?.text ?? `${request()} You need not sign in.`;
  return (
    <Show when={ackToken() !== "" || ackResult()}>
      <div
        class={`flex flex-wrap items-center justify-end gap-x-2 gap-y-1 border-b px-3 py-1.5 text-sm ${isDone() ? "border-line bg-accent-soft" : "border-bad bg-bad-soft"}`}
      >
        <p role="alert" class="remote min-w-36 flex-1 font-semibold">
          {sanitizeLine(text())}
        </p>
        <div class="flex flex-none items-center gap-2">
          <Show when={ackToken() !== ""}>
            <button
              class="flex-none rounded-lg bg-bad px-3 py-1.5 font-semibold text-paper hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11"
              disabled={isSending()}
              onClick={() => void answer("ack")}
            >
              Acknowledge
            </button>
          </Show>
          <Show when={linkHasPages()}>
            <button
              class="flex-none rounded-lg border border-bad px-3 py-1.5 font-semibold text-bad hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11"
              disabled={isSending()}
              aria-label="Snooze for 30 min"
              onClick={() => void answer("snooze")}
            >
              30 min
            </button>
          </Show>
          <button class="icon-button" aria-label="Close this bar" onClick={forgetAckLink}>
            <Close />
          </button>
        </div>
      </div>
    </Show>
  );
}
