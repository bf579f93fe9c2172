/** Switches back to the guest account that a person used in this browser before signing in as another user. */
import { onMount, Show, type JSX } from "solid-js";
import { signInAgain } from "../../browser/httpRequests";
import { loadFormerUser, saveFormerUser } from "../../browser/formerUser";
import { endToken } from "../../browser/signOut";
import { continueWithSession } from "../../machine/session/codeSession";
import { sanitizeLine } from "../../text/sanitize";
import { AccountDialog, SignOutLosses, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";

export function FormerUserDialog(): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const { wait, problem, isBusy } = useRequests();
  const guest = loadFormerUser();
  const guestName = sanitizeLine(guest?.name ?? "");
  const name = () => sanitizeLine(state.me?.name ?? "");
  const signIn = async () => {
    if (!guest) return close();
    const session = await wait(signInAgain(guest.token));
    if (!session) return;
    if (state.isMember && state.token !== null) endToken(state.token);
    saveFormerUser(null);
    continueWithSession({ state, run }, session, true);
  };
  onMount(() => {
    if (guest) return;
    close();
    run((context) => context.showToast("This browser has no previous guest account.", "warn"));
  });
  return (
    <AccountDialog title={`Sign in as ${guestName} again?`}>
      <div class="space-y-2 text-sm">
        <p class="remote">
          You are {name()} in this browser, and will be signed out here. After that, {name()} no longer sees
          the conversations of {guestName}.
        </p>
        <SignOutLosses />
      </div>
      <Problem class="mt-3" text={problem()} />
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
