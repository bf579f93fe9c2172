/** The Acknowledge button behind a notification's link. It needs no sign-in, and so shows nothing of the pages. */
import { createSignal, Show, type JSX } from "solid-js";
import { acknowledgeByLink, ackResult, ackToken, forgetAckLink } from "../../browser/ackLink";
import { sanitizeLine } from "../../text/sanitize";
import { Close } from "../parts/icons";

export function AckLinkBar(): JSX.Element {
  const [isSending, setSending] = createSignal(false);
  const isDone = (): boolean => ackResult()?.outcome === "done";
  const acknowledge = async (): Promise<void> => {
    setSending(true);
    await acknowledgeByLink();
    setSending(false);
  };
  const text = (): string => {
    const result = ackResult();
    if (!result) return "Answer the notification. You need not sign in.";
    return isDone() ? result.text : `Not acknowledged. ${result.text}`;
  };
  return (
    <Show when={ackToken() !== "" || ackResult()}>
      <div
        class={`flex items-center gap-2 border-b px-3 py-1.5 text-sm ${isDone() ? "border-line bg-accent-soft" : "border-bad bg-bad-soft"}`}
      >
        <p role="alert" class="remote min-w-0 flex-1 font-semibold">
          {sanitizeLine(text())}
        </p>
        <Show when={ackToken() !== ""}>
          <button
            class="flex-none rounded-lg bg-bad px-3 py-1.5 font-semibold text-paper hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11"
            disabled={isSending()}
            onClick={() => void acknowledge()}
          >
            Acknowledge
          </button>
        </Show>
        <button class="icon-button" aria-label="Close this bar" onClick={forgetAckLink}>
          <Close />
        </button>
      </div>
    </Show>
  );
}
