/** A bar below the room's header that says why the page is offline, and what the user can do. */
import { Show, type JSX } from "solid-js";
import { connectionState, retryNow } from "../../machine/session/connection";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { hasRunOut, SignOnBar } from "../signOn/SignOnBar";
import { UnfitServerBar } from "./UnfitServerBar";

export function OfflineBar(): JSX.Element {
  const { state, run } = useChat();
  return (
    <Show
      when={connectionState(state.connection) === "offline" && !hasRunOut(state)}
      fallback={
        <>
          <UnfitServerBar />
          <SignOnBar />
        </>
      }
    >
      <div class="flex flex-wrap items-center justify-center gap-x-3 bg-warn-soft px-4 py-1.5 text-center text-sm text-warn">
        <Show
          when={state.connection.phase === "ended"}
          fallback={
            <>
              <span>No connection. What you write is kept, and sent when it is back.</span>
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
