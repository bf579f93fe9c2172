/** Lets users change their own name. */
import { createEffect, type JSX } from "solid-js";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { NameProposal } from "./NameProposal";

export function NameDialog(): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const close = useClose();

  const form = createForm(state, "name", () => ({ name: state.me?.name ?? "" }));
  const typed = () => form.values().name;
  const setTyped = (name: string) => form.set("name", name);
  let input!: HTMLInputElement;
  createEffect(() => problem() !== null && input.focus());

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const name = typed().trim();
    if (name !== state.me?.name && !(await request("ok", { type: "nick", name }))) return;
    form.discard();
    close();
  };
  return (
    <AccountDialog title="Change your name">
      <form onSubmit={submit}>
        <p id="new-name-effect" class="remote text-sm">
          Everybody sees your new name at once, and what you wrote stays yours.
          {state.isMember && " Next time, sign in with the new name."}
        </p>
        <label for="new-name" class="mt-4 mb-1.5 block text-sm font-medium">
          New name
        </label>
        <input
          ref={input}
          id="new-name"
          class="field w-full px-3.5 py-2.5"
          // When the dialog opens, it focuses the field that has `autofocus`.
          autofocus
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          maxlength={state.limits.name * 2}
          value={typed()}
          onInput={(event) => setTyped(event.currentTarget.value)}
          onFocus={() => input.select()}
          aria-invalid={problem() !== null}
          aria-describedby="new-name-effect new-name-problem"
        />
        <NameProposal typed={typed()} accept={setTyped} />
        <RestoredNote form={form} />
        <Problem id="new-name-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy()}>
          Change name
        </button>
      </form>
    </AccountDialog>
  );
}
