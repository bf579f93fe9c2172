/** Lets users change their own name, and lets administrators rename somebody else. */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import type { CurrentUser, Overlay } from "../../machine/model/state";
import { renameMember } from "../../machine/people/renaming";
import type { ServerFrame } from "../../protocol/frames";
import { sanitizeLine } from "../../text/sanitize";
import { AccountDialog, MAIN_BUTTON, Problem, useClose, useRequests } from "../parts/accountParts";
import { useChat } from "../context";
import { NameProposal } from "./NameProposal";

/** Without `person`, the user changes their own name. `back` is the dialog or panel that appears afterwards. */
export function NameDialog(props: { person?: CurrentUser; back?: Overlay }): JSX.Element {
  const { person, back = { kind: "none" } } = props;
  const { state, run } = useChat();
  const { request, wait, problem, isBusy } = useRequests();
  const close = useClose(back);
  const [keepsFormer, setKeepsFormer] = createSignal(false);
  const formerName = person ? person.name : state.me?.name;
  const [typed, setTyped] = createSignal(formerName ?? "");
  let input!: HTMLInputElement;
  createEffect(() => problem() !== null && input.focus());
  const change = (name: string) => {
    if (!person) return request("ok", { type: "nick", name });
    const renaming = { user: `=${person.uid}`, name, keepsFormer: keepsFormer() };
    return wait(new Promise<ServerFrame>((resolve) => run(renameMember, renaming, resolve)));
  };
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const name = typed().trim();
    if (name === formerName || (await change(name))) close();
  };
  return (
    <AccountDialog title={person ? `Rename ${sanitizeLine(person.name)}` : "Change your name"} back={back}>
      <form onSubmit={submit}>
        <p id="new-name-effect" class="remote text-sm">
          {person
            ? `Everybody sees the new name at once. Next time, ${sanitizeLine(person.name)} signs in with the new name.`
            : "Everybody sees your new name at once, and what you wrote stays yours."}
          {!person && state.isMember && " Next time, sign in with the new name."}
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
        <Show when={person}>
          <fieldset class="mt-4 min-w-0 space-y-1.5 text-sm">
            <legend class="remote font-medium">
              Does the name {sanitizeLine(formerName ?? "")} stay theirs?
            </legend>
            <FormerChoice choose={() => setKeepsFormer(true)}>
              Keep it reserved: for 90 days, it still reaches them and signs in
            </FormerChoice>
            <FormerChoice choose={() => setKeepsFormer(false)}>
              Free it: anybody can take it at once
            </FormerChoice>
          </fieldset>
        </Show>
        <Problem id="new-name-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy()}>
          Change name
        </button>
      </form>
    </AccountDialog>
  );
}

function FormerChoice(props: { choose: () => void; children: JSX.Element }): JSX.Element {
  return (
    <label class="flex items-start gap-2 pointer-coarse:min-h-11">
      <input type="radio" name="former" class="mt-1" required onChange={() => props.choose()} />
      <span>{props.children}</span>
    </label>
  );
}
