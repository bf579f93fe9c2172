/** Creates a private room and adds people to it. */
import { createEffect, Show, type JSX } from "solid-js";
import { finishCreation, openCreatedRoom } from "../../machine/panels/privateRooms";
import { userRef } from "../../machine/people/knownPeople";
import { setOverlay } from "../../machine/panels/ui";
import type { ClientFrame } from "../../protocol/frames";
import { sanitizeText } from "../../text/sanitize";
import { AccountDialog, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { createPeopleChoice, PeopleField } from "../people/PeopleField";

export function CreateRoomDialog(props: {
  name: string;
  people: string[];
  draft?: string | undefined;
}): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const choice = createPeopleChoice(state, `new room ${props.name}`, props.people);
  const typedName = withoutSign(props.name);
  const form = createForm(state, `name of new room ${props.name}`, () => ({ name: typedName }));
  const nameAndPeople = {
    isRestored: () => form.isRestored() || choice.form.isRestored(),
    discard: () => {
      form.discard();
      choice.form.discard();
    },
  };
  let input!: HTMLInputElement;
  createEffect(() => problem() !== null && input.focus());
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const people = choice.all();
    const created = await request("room", { type: "create", room: `&${form.values().name.trim()}` });
    if (!created) return;
    nameAndPeople.discard();
    const { room } = created;
    run(openCreatedRoom, created, props.draft);
    for (const [at, person] of people.entries()) {
      const frame: ClientFrame = { type: "member", room, user: userRef(person), on: true };
      if (await request("ok", frame)) continue;
      // The room exists now, but this person could not be added. So the dialog with the room's members opens, where the
      // user can try again.
      const names = people.slice(at).map((one) => one.name);
      const action = { kind: "add", names } as const;
      return run(setOverlay, { kind: "members", room, action, problem: problem() ?? "" });
    }
    run(finishCreation, room);
  };
  return (
    <AccountDialog title="New private room">
      <form onSubmit={submit}>
        <p id="private-room" class="text-sm">
          Only the people whom you add see this room and what is said there. To get into one that exists
          already, ask somebody who is in it.
        </p>
        <label for="room-name" class="mt-4 mb-1.5 block text-sm font-medium">
          Name
        </label>
        <div class="field flex items-center pl-3.5">
          <span class="text-muted" aria-hidden="true">
            &amp;
          </span>
          <input
            ref={input}
            id="room-name"
            class="min-w-0 flex-1 rounded-xl bg-transparent py-2.5 pr-3.5 pl-0.5 outline-none"
            placeholder="leads"
            required
            // When the dialog opens, it focuses the field that has `autofocus`.
            autofocus={typedName === ""}
            autocapitalize="none"
            autocomplete="off"
            spellcheck={false}
            maxlength={state.limits.room + 1}
            value={form.values().name}
            // Removes a typed `&`, because the dialog already shows one before the field.
            onInput={() => {
              if (withoutSign(input.value) !== input.value) input.value = withoutSign(input.value);
              form.set("name", input.value);
            }}
            aria-invalid={problem() !== null}
            aria-describedby="private-room create-problem"
          />
        </div>
        <div class="mt-4">
          <PeopleField
            id="first-people"
            label="Add people"
            choice={choice}
            hasFocus={typedName !== ""}
            describedBy="create-problem"
          />
        </div>
        <Show when={props.draft}>
          {(draft) => (
            <div class="mt-4 text-sm">
              <p>
                The text field of the new room begins with this quote. You can change it before you send it.
              </p>
              <p class="remote mt-1.5 line-clamp-4 border-l-2 border-line pl-2.5 whitespace-pre-line text-muted">
                {sanitizeText(draft().replace(/^> /gm, "").trim())}
              </p>
            </div>
          )}
        </Show>
        <RestoredNote form={nameAndPeople} />
        <Problem id="create-problem" class="mt-3" text={problem()} />
        <button type="submit" class={`mt-3 ${MAIN_BUTTON}`} disabled={isBusy()}>
          Create room
        </button>
      </form>
    </AccountDialog>
  );
}

/** Returns a room's name without the `&` or `#` that people type before it. */
function withoutSign(name: string): string {
  return name.replace(/^\s*[&#]+/, "");
}
