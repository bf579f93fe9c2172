/** A bar below the room's header that says why the web app is offline, and what the user can do. */
import { createSignal, Match, Show, Switch, type JSX } from "solid-js";
import { SERVER_PAGE } from "../../browser/errorPage";
import type { Obstacle } from "../../machine/model/state";
import { deleteCopy } from "../../machine/offline/storing";
import { connectionState, retryNow } from "../../machine/session/connection";
import { isOtherServer, signInAtOtherServer } from "../../machine/session/otherServer";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { formatMoment } from "../parts/displayTime";
import { hasRunOut } from "../signOn/SignOnBar";

const ACTION = "font-semibold underline pointer-coarse:min-h-11 pointer-coarse:content-center";

export function OfflineBar(): JSX.Element {
  const { state, run } = useChat();
  const obstacle = () => state.connection.obstacle;
  const showsCopy = () => state.offline.isShown && connectionState(state.connection) !== "not_saving";
  const isOffline = () => connectionState(state.connection) === "offline" || isOtherServer(obstacle());
  const copyAge = () =>
    state.offline.contactAt > 0 && ` Messages as of ${formatMoment(state.offline.contactAt * 1000)}.`;
  return (
    <Show when={(isOffline() || showsCopy()) && !hasRunOut(state)}>
      <div class="banner bg-warn-soft text-warn">
        <Switch>
          <Match when={state.connection.phase === "ended"}>
            {/* An administrator has removed the user, so a button to try again would not help. The node tells an
                erased person the same as a banned one. */}
            <p class="remote">
              {sanitizeLine(state.connection.endReason)}. You can still copy what you have not sent. To come
              back, ask an administrator to let you in again, and then reload the web app. If your account was
              erased, ask for a new invitation instead.
            </p>
          </Match>
          <Match when={isOtherServer(obstacle())}>
            <span class="flex-1 basis-72">
              {causeOf(obstacle())}
              {copyAge()} You stay signed in for when your chat is back.
            </span>
            <button class={ACTION} onClick={() => run(signInAtOtherServer)}>
              Sign in here
            </button>
            <Show when={state.offline.contactAt > 0}>
              <DeleteButton />
            </Show>
          </Match>
          <Match when>
            <span class="remote line-clamp-4 flex-1">
              No connection.{copyAge()} <span class="max-sm:hidden">What you write is sent later.</span>{" "}
              {causeOf(obstacle())}{" "}
              <Show when={obstacle()?.kind === "error_page"}>
                <a class="underline" href={SERVER_PAGE} target="_blank">
                  Open that website
                </a>
              </Show>
            </span>
            <button class="font-semibold underline" onClick={() => run(retryNow)}>
              Try now
            </button>
            <Show when={obstacle() && state.offline.contactAt > 0}>
              <DeleteButton />
            </Show>
          </Match>
        </Switch>
      </div>
    </Show>
  );
}

/** Takes two clicks, because nothing brings the copy back during the outage. */
function DeleteButton(): JSX.Element {
  const { run } = useChat();
  const [isAsking, setAsking] = createSignal(false);
  return (
    <button
      class={ACTION}
      onClick={() => (isAsking() ? run(deleteCopy) : setAsking(true))}
      onBlur={() => setAsking(false)}
    >
      {isAsking() ? "Really delete offline copy?" : "Delete offline copy"}
    </button>
  );
}

function causeOf(obstacle: Obstacle | null): string {
  switch (obstacle?.kind) {
    case "other_chat":
      return "This server has another chat, or a new secret.";
    case "unknown_account":
      return "This server does not know your account, and may have lost its data.";
    case "not_ready":
      return `The server says: ${sanitizeLine(obstacle.message)}`;
    case "too_old":
      return obstacle.message;
    case "error_page":
      return `The chat's address answers with another website (status ${obstacle.status}).`;
    case undefined:
      return "";
  }
}
