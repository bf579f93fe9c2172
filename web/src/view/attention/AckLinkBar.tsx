/** The Acknowledge button behind a notification's link. It needs no sign-in, and so shows nothing of the pages. */
import { createSignal, Show, type JSX } from "solid-js";
import { ackToken, forgetAckLink, sendAckToken, type AckResult } from "../../browser/ackLink";
import { sanitizeLine } from "../../text/sanitize";
import { Close } from "../parts/icons";

export function AckLinkBar(): JSX.Element {
  const [isSending, setSending] = createSignal(false);
  const [last, setLast] = createSignal<AckResult & { token: string }>();
  // The user may have opened the next notification meanwhile.
  const result = (): AckResult | undefined => (["", last()?.token].includes(ackToken()) ? last() : undefined);
  const isDone = (): boolean => result()?.outcome === "done";
  const acknowledge = async (): Promise<void> => {
    const token = ackToken();
    setSending(true);
    const answer = await sendAckToken(token);
    setSending(false);
    setLast({ ...answer, token });
    if (answer.outcome !== "failed" && ackToken() === token) forgetAckLink();
  };
  const text = (): string => {
    const shown = result();
    if (!shown) return "Answer the notification. You need not sign in.";
    return isDone() ? shown.text : `Not acknowledged. ${shown.text}`;
  };
  const close = (): void => {
    setLast(undefined);
    forgetAckLink();
  };
  return (
    <Show when={ackToken() !== "" || (last() && last()?.outcome !== "failed")}>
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
        <button class="icon-button" aria-label="Close this bar" onClick={close}>
          <Close />
        </button>
      </div>
    </Show>
  );
}
