/** Switches back to the guest account that a person used in this browser before signing in as another user. */
import { createSignal, Show, type JSX } from "solid-js";
import { signInAgain } from "../browser/codeRequests";
import { loadFormerUser, saveFormerUser } from "../browser/formerUser";
import { endToken } from "../browser/signOut";
import { continueWithSession } from "../machine/codeSession";
import { sanitizeLine } from "../text/sanitize";
import { AccountDialog, MAIN_BUTTON, Problem, QUIET_BUTTON, SignOutLosses, useClose } from "./accountParts";
import { useChat } from "./context";

export function FormerUserDialog(): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const [problem, setProblem] = createSignal<string | null>(null);
  const [isBusy, setBusy] = createSignal(false);
  const guest = loadFormerUser();
  const guestName = sanitizeLine(guest?.name ?? "");
  const name = () => sanitizeLine(state.me?.name ?? "");
  const signIn = async () => {
    if (!guest) return close();
    setBusy(true);
    const session = await signInAgain(guest.token);
    setBusy(false);
    if (session.type === "error") return setProblem(session.message);
    if (state.isMember && state.token !== null) endToken(state.token);
    saveFormerUser(null);
    continueWithSession({ state, run }, session, true);
  };
  return (
    <AccountDialog title={`Sign in as ${guestName} again?`}>
      <div class="space-y-2 text-sm">
        <p class="remote">
          You are {name()} in this browser, and will be signed out here. After that, {name()} no longer sees
          the conversations of {guestName}.
        </p>
        <SignOutLosses />
      </div>
      <div class="mt-3">
        <Problem text={problem()} />
      </div>
      <div class="mt-4 flex flex-wrap gap-2">
        <Show when={problem() === null}>
          <button class={MAIN_BUTTON} disabled={isBusy()} onClick={() => void signIn()}>
            Sign in as {guestName}
          </button>
        </Show>
        <button class={QUIET_BUTTON} onClick={close}>
          Cancel
        </button>
      </div>
    </AccountDialog>
  );
}
