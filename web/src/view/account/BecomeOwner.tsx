/** The owner's link, opened by somebody who is in the chat already. They keep their name and their messages. */

import { Show, type JSX } from "solid-js";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { insecureText, PasswordNotes, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { PasswordField } from "./PasswordField";

export function BecomeOwner(props: { code: string }): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const close = useClose();
  const submit = async (event: SubmitEvent & { currentTarget: HTMLFormElement }): Promise<void> => {
    event.preventDefault();
    const password = new FormData(event.currentTarget).get("new-password") as string;
    if (!state.isMember && !(await request("session", { type: "password", new: password }))) return;
    if (await request("done", { type: "become_owner", ticket: props.code })) close();
  };
  return (
    <Show when={state.connection.isSecure} fallback={<p class="mt-1 text-sm">{insecureText()}</p>}>
      <form method="post" class="mt-1 space-y-4" onSubmit={submit}>
        <p role="status" class="remote">
          This link makes you, <strong>{sanitizeLine(state.me?.name ?? "")}</strong>, the owner of{" "}
          {state.teamName ?? "this chat"}.
        </p>
        <Show when={!state.isMember} fallback={<Problem text={problem()} />}>
          <input hidden name="username" autocomplete="username" value={state.me?.name} />
          <PasswordField
            name="new-password"
            label="New password"
            hasFocus
            autocomplete="new-password"
            isInvalid={problem() !== null}
            describedBy="password-rule password-problem"
          />
          <PasswordNotes problem={problem()} />
        </Show>
        <div class="flex flex-wrap gap-2">
          <button type="submit" class={MAIN_BUTTON} disabled={isBusy()}>
            Become the owner
          </button>
          <button type="button" class={QUIET_BUTTON} onClick={close}>
            Cancel
          </button>
        </div>
      </form>
    </Show>
  );
}
