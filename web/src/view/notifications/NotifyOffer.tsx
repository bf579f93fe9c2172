/**
 * Offers notifications until the user answers: to a member on a phone or in the installed app at once, and to others
 * after their first mention or direct message. Also says when Web Push has stopped and the web app cannot repair it.
 */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import { hasPushApi, isInstalled, needsHomeScreen } from "../../browser/push";
import { loadObject, saveValue } from "../../browser/storage";
import { unseenCount } from "../../machine/attention/mentions";
import { turnNotifyOn } from "../../machine/attention/notifications";
import { isWatched, type State } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import * as check from "../../protocol/checks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

const BUTTON = "rounded font-semibold underline pointer-coarse:min-h-11";

/** The offer stays until the user answers it, also in other rooms. */
const [offer, setOffer] = createSignal<"not_yet" | "shown" | "answered">("not_yet");

/**
 * The browser saves false for an offer that is shown, and true for one that is answered. An installed app asks again,
 * although on Android it shares the browser's storage.
 */
const savedKey = () => (isInstalled() ? "offered-in-app" : "offered");

export function NotifyOffer(): JSX.Element {
  const { state, run } = useChat();
  createEffect(() => {
    if (offer() !== "not_yet" || state.me === null || !isWorthOffering(state)) return;
    const isAnswered = loadObject<boolean>(savedKey(), check.boolean);
    if (isAnswered === null && !isTimeToOffer(state)) return;
    setOffer(isAnswered ? "answered" : "shown");
    if (isAnswered === null) saveValue(savedKey(), "false");
  });
  const problem = () => state.alerts.push?.problem;
  const answer = (act: () => void) => () => {
    setOffer("answered");
    saveValue(savedKey(), "true");
    // On a phone, the focus would open the keyboard over the browser's question.
    if (!state.isPhone)
      document.querySelector<HTMLElement>("[data-composer]")?.focus({ preventScroll: true });
    act();
  };
  const accept = () => (needsHomeScreen() ? run(setOverlay, { kind: "notifications" }) : run(turnNotifyOn));
  const decline = () =>
    run((context) => {
      if (problem() !== undefined) context.addEffect({ type: "stop_push" });
      context.showToast("Settings can turn them on later.");
    });
  const acceptLabel = () =>
    problem() !== undefined ? "Try again" : needsHomeScreen() ? "Show how" : "Turn on notifications";
  return (
    <Show when={problem() !== undefined || (offer() === "shown" && isWorthOffering(state))}>
      <section
        aria-label="Offer of notifications"
        class={`banner ${problem() === undefined ? "bg-accent-soft" : "bg-warn-soft"}`}
      >
        <span class="remote">{offerText(state)}</span>
        <span class="flex gap-4">
          <button class={`${BUTTON} text-accent`} onClick={answer(accept)}>
            {acceptLabel()}
          </button>
          <button class={BUTTON} onClick={answer(decline)}>
            No, thanks
          </button>
        </span>
      </section>
    </Show>
  );
}

/** Returns whether nodes could reach this browser while the web app is closed. */
export function canPush({ isMember, connection, alerts }: State): boolean {
  return isMember && connection.isSecure && alerts.kinds.includes("web") && hasPushApi();
}

function isTimeToOffer(state: State): boolean {
  if (state.isMember && (state.isPhone || isInstalled())) return true;
  return isWatched(state) && (state.alerts.wasNotified === true || unseenCount(state) > 0);
}

function isWorthOffering(state: State): boolean {
  if (needsHomeScreen()) return isSecureContext;
  return state.notify === "off" || (state.notify === "on" && canPush(state) && !state.alerts.push);
}

function offerText(state: State): string {
  const problem = state.alerts.push?.problem;
  if (problem !== undefined)
    return `You get no notifications while the web app is closed. ${sanitizeLine(problem)}`;
  if (needsHomeScreen()) return "For notifications on an iPhone or iPad, add this chat to the Home Screen.";
  const when = canPush(state) ? ", even when the app is closed" : "";
  return `Get notified of mentions and direct messages${when}?`;
}
