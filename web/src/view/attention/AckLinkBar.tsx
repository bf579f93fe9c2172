/** The Acknowledge button behind a notification's link. It needs no sign-in, and so shows nothing of the pages. */
import { createSignal, Show, type JSX } from "solid-js";
import { ackToken, forgetAckLink, sendAckToken } from "../../browser/ackLink";
import { sanitizeLine } from "../../text/sanitize";
import { Close } from "../parts/icons";

export function AckLinkBar(): JSX.Element {
  const [isSending, setSending] = createSignal(false);
  const [success, setSuccess] = createSignal("");
  const [failure, setFailure] = createSignal({ token: "", text: "" });
  const acknowledge = async (): Promise<void> => {
    const token = ackToken();
    setSending(true);
    const { isDone, text } = await sendAckToken(token);
    setSending(false);
    if (!isDone) return void setFailure({ token, text: `Not acknowledged. ${text}` });
    setSuccess(text);
    // The user may have opened the next notification meanwhile.
    if (ackToken() === token) forgetAckLink();
  };
  const text = (): string => {
    if (ackToken() === "") return success();
    return failure().token === ackToken() ? failure().text : "The notification waits for your answer.";
  };
  const close = (): void => {
    setSuccess("");
    forgetAckLink();
  };
  return (
    <Show when={text() !== ""}>
      <div
        class={`flex items-center gap-2 border-b px-3 py-1.5 text-sm ${ackToken() === "" ? "border-line bg-accent-soft" : "border-bad bg-bad-soft"}`}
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
