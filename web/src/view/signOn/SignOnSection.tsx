/** The part of the sign-in page for single sign-on: the link and its failures, or the questions for a new person. */
import { createEffect, onMount, Show, type JSX } from "solid-js";
import { loadProvider, provider, step } from "../../browser/signOn";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { lazyView } from "../lazyView";
import { SignOnLink } from "./SignOnLink";

const NewPersonForm = lazyView(() => import("./NewPersonForm").then((part) => part.NewPersonForm));

export function SignOnSection(): JSX.Element {
  const { state, run } = useChat();
  const proposal = () => {
    const now = step();
    return now.kind === "new" ? now : null;
  };
  const failure = () => {
    const now = step();
    return now.kind === "failed" ? now.message : null;
  };
  onMount(() => void loadProvider());
  // The overlay hides the form for names. A node that refuses an old token closes all overlays, also this one.
  createEffect(() => {
    const isAsking = proposal() !== null;
    if (isAsking !== (state.overlay.kind === "sign_on") && state.overlay.kind !== "code")
      run(setOverlay, { kind: isAsking ? "sign_on" : "none" });
  });
  return (
    <Show
      when={proposal()}
      fallback={
        <Show when={provider() || failure() !== null}>
          <div class="mt-5 mb-4">
            <Show
              when={step().kind !== "finishing"}
              fallback={
                <p role="status" class="py-2.5 text-center text-muted">
                  Signing in…
                </p>
              }
            >
              <SignOnLink class={`block py-2.5 text-center ${MAIN_BUTTON}`} />
            </Show>
            <Problem class="not-empty:mt-3" text={failure()} />
            <p class="mt-4 flex items-center gap-3 text-sm text-muted before:h-px before:flex-1 before:bg-line after:h-px after:flex-1 after:bg-line">
              or
            </p>
          </div>
        </Show>
      }
    >
      {(found) => <NewPersonForm name={found().name} isTaken={found().isTaken} />}
    </Show>
  );
}
