/** Says what the user loses by signing out. A guest can choose a password instead. */
import { Show, type JSX } from "solid-js";
import { signOutHere } from "../../browser/signOut";
import { setOverlay } from "../../machine/panels/ui";
import { AccountDialog, SignOutLosses } from "../parts/accountParts";
import { MAIN_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";

export function SignOutDialog(): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  return (
    <AccountDialog title="Sign out?">
      <p class="mb-2 text-sm">This deletes your drafts and your offline copy from this browser.</p>
      <Show when={state.alerts.targets.some(({ kind }) => kind !== "web")}>
        <p class="mb-2 text-sm">Your ntfy topics and mail addresses still get notifications.</p>
      </Show>
      <SignOutLosses />
      <div class="mt-5 flex flex-wrap gap-2">
        <Show when={!state.isMember && state.connection.isSecure}>
          <button class={MAIN_BUTTON} onClick={() => run(setOverlay, { kind: "password" })}>
            Set a password instead
          </button>
        </Show>
        <button class={WARNING_BUTTON} onClick={() => signOutHere(chat)}>
          Sign out
        </button>
      </div>
    </AccountDialog>
  );
}
