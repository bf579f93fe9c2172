/** A bar below the room's header that says why the page is offline, and what the user can do. */
import { Show, type JSX } from "solid-js";
import { connectionState, retryNow } from "../../machine/session/connection";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { formatMoment } from "../parts/displayTime";
import { hasRunOut } from "../signOn/SignOnBar";

export function OfflineBar(): JSX.Element {
  const { state, run } = useChat();
  const showsCopy = () => state.offline.isShown && connectionState(state.connection) !== "not_saving";
  return (
    <Show when={(connectionState(state.connection) === "offline" || showsCopy()) && !hasRunOut(state)}>
      <div class="banner bg-warn-soft text-warn">
        <Show
          when={state.connection.phase === "ended"}
          fallback={
            <>
              <span class="flex-1">
                No connection.
                {state.offline.contactAt > 0 &&
                  ` Messages as of ${formatMoment(state.offline.contactAt * 1000)}.`}{" "}
                <span class="max-sm:hidden">What you write is sent later.</span>
              </span>
              <button class="font-semibold underline" onClick={() => run(retryNow)}>
                Try now
              </button>
            </>
          }
        >
          {/* An administrator has removed the user, so a button to try again would not help. */}
          <p class="remote first-letter:uppercase">
            {sanitizeLine(state.connection.endReason)}. You can still read and copy what is on this page. To
            come back, ask an administrator to let you in again, and then reload the page.
          </p>
        </Show>
      </div>
    </Show>
  );
}
