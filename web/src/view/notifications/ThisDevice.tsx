/** Turns notifications on in this browser, and says whether they also come while the web app is closed. */
import { Match, Show, Switch, type JSX } from "solid-js";
import { needsHomeScreen } from "../../browser/push";
import { toggleNotify, turnNotifyOn } from "../../machine/attention/notifications";
import type { State } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Option } from "../parts/Option";
import { canPush } from "./NotifyOffer";
import { LINK } from "./parts";

export function ThisDevice(): JSX.Element {
  const { state, run } = useChat();
  const problem = () => state.alerts.push?.problem;
  const isSubscribing = () => state.alerts.push !== undefined && !state.alerts.push.id && !problem();
  return (
    <Show when={!needsHomeScreen() || !isSecureContext} fallback={<HomeScreenSteps />}>
      <Option
        id="notify"
        label="Notifications"
        hint={hint(state)}
        isOn={state.notify === "on"}
        toggle={() => run(toggleNotify)}
      />
      <div role="status" class="text-xs">
        <Show when={state.notify === "on" && canPush(state) && !isPushing(state)}>
          <Switch
            fallback={
              <button class={LINK} onClick={() => run(turnNotifyOn)}>
                Also while it is closed
              </button>
            }
          >
            <Match when={isSubscribing()}>
              <span class="text-muted">Asking the browser's push service…</span>
            </Match>
            <Match when={problem()}>
              <span class="remote text-bad">Push failed: {sanitizeLine(problem() ?? "")}</span>{" "}
              <button class={LINK} onClick={() => run(turnNotifyOn)}>
                Try again
              </button>
            </Match>
          </Switch>
        </Show>
      </div>
    </Show>
  );
}

function isPushing({ alerts }: State): boolean {
  return alerts.kinds.includes("web") && alerts.targets.some(({ id }) => id === alerts.push?.id);
}

function hint(state: State): string {
  const whileOpen = "Only while the web app is open";
  if (state.notify === "blocked") return "Blocked. The browser's settings for this site can allow them.";
  if (state.notify === "unavailable")
    return "This browser does not offer them here. They may work over https.";
  if (state.notify === "off") return "For mentions, replies and direct messages";
  if (isPushing(state)) return "Also while the web app is closed";
  return state.isMember ? whileOpen : `${whileOpen}, until you set a password`;
}

/** The web app on the Home Screen has its own storage, so the user has to sign in there again. */
function HomeScreenSteps(): JSX.Element {
  const { run } = useChat();
  return (
    <div class="py-1.5 text-sm">
      <p class="font-medium">Notifications on an iPhone or iPad</p>
      <ol class="mt-1 list-decimal pl-5">
        <li>Tap Share, then "Add to Home Screen". That needs iOS 16.4 or later.</li>
        <li>
          Open the chat from the Home Screen, and sign in with your password or{" "}
          <button class="rounded text-accent underline" onClick={() => run(setOverlay, { kind: "device" })}>
            a code
          </button>
          .
        </li>
        <li>Tap "Turn on notifications" there.</li>
      </ol>
    </div>
  );
}
