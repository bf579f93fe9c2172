/** Parts that several account dialogs share. */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import { getsPush } from "../../browser/signOut";
import { ask } from "../../machine/people/accountRequests";
import { CONNECTION_BACK, NO_CONNECTION } from "../../machine/model/noAnswer";
import type { Overlay } from "../../machine/model/state";
import { overlayBelow, setOverlay } from "../../machine/panels/ui";
import type { AnswerType, ClientFrame, Frame, ServerFrame } from "../../protocol/frames";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { MAIN_BUTTON, QUIET_BUTTON } from "./buttonStyles";
import { formatClock, formatDay } from "./displayTime";
import { Close } from "./icons";
import { Modal } from "./Modal";
import { Problem } from "./Problem";

/** The server refuses new passwords with fewer characters. */
export const PASSWORD_CHARS_MIN = 10;

interface AccountDialogProps {
  title: string;
  children: JSX.Element;
  /** The width, if it is not the usual one. */
  class?: string;
  /** The other dialog or panel that appears when the user closes this dialog. */
  back?: Overlay;
}

export function AccountDialog(props: AccountDialogProps): JSX.Element {
  const close = useClose(props.back);
  const { state } = useChat();
  return (
    <Modal label={props.title} class={props.class ?? "w-[26rem]"} back={props.back ?? overlayBelow(state)}>
      <div class="flex items-center border-b border-line py-2 pr-2 pl-5">
        <h2 class="remote min-w-0 flex-1 font-semibold">{props.title}</h2>
        <button class="icon-button" aria-label="Close" onClick={close}>
          <Close class="size-4.5" />
        </button>
      </div>
      <div class="p-5">{props.children}</div>
    </Modal>
  );
}

export function useClose(back?: Overlay): () => void {
  const { state, run } = useChat();
  return () => run(setOverlay, back ?? overlayBelow(state));
}

/**
 * Sends requests about accounts. If the last request has failed, `refusal` returns the error, and `problem` its text,
 * which the dialog shows.
 */
export function useRequests() {
  const { state, run } = useChat();
  const [refusal, setRefusal] = createSignal<Frame<"error"> | null>(null);
  createEffect(() => {
    const error = refusal();
    if (error?.message === NO_CONNECTION && state.connection.phase === "up")
      setRefusal({ ...error, message: CONNECTION_BACK });
  });
  const [isBusy, setBusy] = createSignal(false);
  /** Waits for the answer to a request. Returns null if the request has failed. */
  const wait = async <T extends ServerFrame>(pending: Promise<T | Frame<"error">>): Promise<T | null> => {
    setBusy(true);
    setRefusal(null);
    const answer = await pending;
    setBusy(false);
    if (answer.type !== "error") return answer;
    setRefusal(answer as Frame<"error">);
    return null;
  };
  /** Sends a request on the web app's connection, and waits for an answer of this `type`. */
  const request = <R extends ClientFrame, T extends AnswerType<R>>(type: T, frame: R) =>
    wait<Frame<T>>(ask(run, type, frame));
  const problem = () => refusal()?.message ?? null;
  return { request, wait, refusal, forgetRefusal: () => setRefusal(null), problem, isBusy };
}

/** Says why a dialog could not load its content, and lets the user try again. */
export function LoadProblem(props: { text: string | null; retry: () => void }): JSX.Element {
  return (
    <>
      <Problem text={props.text} />
      <Show when={props.text !== null}>
        <button class={`mt-4 ${QUIET_BUTTON}`} onClick={() => props.retry()}>
          Try again
        </button>
      </Show>
    </>
  );
}

/** A button that has the focus when it appears, such as the one that closes a dialog after its last step. */
export function FocusedButton(props: { label: string; onClick: () => void }): JSX.Element {
  return (
    <button
      ref={(button) => queueMicrotask(() => button.focus())}
      class={MAIN_BUTTON}
      onClick={() => props.onClick()}
    >
      {props.label}
    </button>
  );
}

/** Formats an expiry time, such as that of an invitation. Omits the day if it is today. */
export function formatEnd(ts: number): string {
  const day = formatDay(ts);
  return day === "Today" ? formatClock(ts) : `${day}, ${formatClock(ts)}`;
}

/** Returns the text that explains why passwords cannot be used on this connection. */
export function insecureText(): string {
  return location.protocol === "https:"
    ? "Passwords cannot be used at the moment: the server does not report an encrypted connection."
    : "Passwords need https: on this connection, others could read them. Open the chat with https:// to choose one. On a private network, the operator can use tailscale serve, --tls-cert or --encrypted-network.";
}

/** The rule for new passwords, or the reason why the server refused one. */
export function PasswordNotes(props: { problem: string | null }): JSX.Element {
  return (
    <div class="text-sm">
      <Show when={props.problem === null}>
        <p id="password-rule" class="text-muted">
          At least {PASSWORD_CHARS_MIN} characters. A few words in a row are good.
        </p>
      </Show>
      <Problem id="password-problem" text={props.problem} />
    </div>
  );
}

/**
 * Says what the user loses by signing out. `keepsConversations` omits the warning about direct conversations, for when
 * the user switches to another of their accounts, which takes the conversations over.
 */
export function SignOutLosses(props: { keepsConversations?: boolean }): JSX.Element {
  const { state } = useChat();
  const unsent = () => state.outbox.length + state.lists.unsent.length;
  return (
    <>
      <Show when={!state.isMember && !props.keepsConversations}>
        <p class="text-sm">
          You have no password. Unless you are signed in on another device, anybody can take the name{" "}
          <strong>{sanitizeLine(state.me?.name ?? "")}</strong> ten minutes later, and you cannot open your
          direct conversations again.
        </p>
      </Show>
      <Show when={getsPush(state)}>
        <p class="mt-2 text-sm">This browser will get no more notifications, and no pages.</p>
      </Show>
      <Show when={unsent() > 0}>
        <p class="mt-2 text-sm">
          {unsent() === 1 ? "One message is" : `${unsent()} messages are`} not sent yet, and will be lost.
        </p>
      </Show>
    </>
  );
}
