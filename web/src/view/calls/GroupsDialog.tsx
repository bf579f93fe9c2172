/** The groups, such as `@oncall`. Everybody sees who is in them, and administrators change that. */
import { createSignal, For, Show, untrack, type JSX } from "solid-js";
import { userRef } from "../../machine/people/knownPeople";
import { isAdministrator } from "../../machine/people/personActions";
import type { Group } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import {
  AccountDialog,
  MAIN_BUTTON,
  Problem,
  QUIET_BUTTON,
  useRequests,
  WARNING_BUTTON,
} from "../parts/accountParts";
import { createPeopleChoice, PeopleField } from "../people/PeopleField";

export function GroupsDialog(): JSX.Element {
  const { state } = useChat();
  const [edited, setEdited] = createSignal<Group | null>(null);
  return (
    <AccountDialog title="Groups">
      <Show
        when={edited()}
        keyed
        fallback={
          <>
            <p class="text-sm text-muted">
              A group's name with @ calls everybody in it.{" "}
              {state.calls.groups.length === 0 && "There is no group yet. "}
              {!isAdministrator(state.rank) && "Administrators set the groups."}
            </p>
            <ul class="mt-2">
              <For each={state.calls.groups}>
                {(group) => (
                  <li class="flex items-center gap-3 py-1.5 text-sm">
                    <span class="remote min-w-0 flex-1">
                      <span class="block font-semibold">@{sanitizeLine(group.name)}</span>
                      <span class="text-muted">
                        {sanitizeLine(
                          group.members
                            .map(({ name, uid }) => state.directory.markedName(name, uid))
                            .join(", "),
                        )}
                      </span>
                    </span>
                    <Show when={isAdministrator(state.rank)}>
                      <button
                        class="text-button text-accent"
                        aria-label={`Change @${sanitizeLine(group.name)}`}
                        onClick={() => setEdited(group)}
                      >
                        Change
                      </button>
                    </Show>
                  </li>
                )}
              </For>
            </ul>
            <Show when={isAdministrator(state.rank)}>
              <button
                ref={(button) => queueMicrotask(() => button.focus())}
                class={`mt-3 ${MAIN_BUTTON}`}
                onClick={() => setEdited({ name: "", members: [] })}
              >
                New group
              </button>
            </Show>
          </>
        }
      >
        {(group) => <GroupForm group={group} close={() => setEdited(null)} />}
      </Show>
    </AccountDialog>
  );
}

function GroupForm(props: { group: Group; close: () => void }): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const group = untrack(() => props.group);
  const isNew = group.name === "";
  const [typed, setTyped] = createSignal(group.name);
  const name = () => typed().trim().replace(/^@/, "");
  const isTaken = () =>
    isNew && state.calls.groups.some((other) => other.name.toLowerCase() === name().toLowerCase());
  const choice = createPeopleChoice(
    state,
    group.members.map((member) => member.name),
    undefined,
    true,
    true,
  );
  const save = async (users: string[]) => {
    if (await request("groups", { type: "set_group", name: name(), users })) props.close();
  };
  return (
    <form
      ref={(form) => queueMicrotask(() => form.querySelector<HTMLElement>("input:not([readonly])")?.focus())}
      onSubmit={(event) => {
        event.preventDefault();
        void save(choice.all().map(userRef));
      }}
    >
      <label for="group-name" class="mb-1.5 block text-sm font-medium">
        Name
      </label>
      <input
        id="group-name"
        class="field mb-3 w-full px-3.5 py-2 placeholder:text-muted"
        placeholder="oncall"
        required
        readOnly={!isNew}
        autocapitalize="none"
        autocomplete="off"
        spellcheck={false}
        value={typed()}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <PeopleField
        id="group-people"
        label="People"
        choice={choice}
        hasFocus={false}
        describedBy="group-problem"
      />
      <Problem
        id="group-problem"
        class="mt-3"
        text={isTaken() ? "There is a group of this name already." : problem()}
      />
      <div class="mt-3 flex flex-wrap gap-2">
        <button
          type="submit"
          class={MAIN_BUTTON}
          disabled={isBusy() || isTaken() || choice.all().length === 0}
        >
          Save
        </button>
        <button type="button" class={QUIET_BUTTON} onClick={() => props.close()}>
          Cancel
        </button>
        <Show when={!isNew}>
          <button type="button" class={`ml-auto ${WARNING_BUTTON}`} onClick={() => void save([])}>
            Remove group
          </button>
        </Show>
      </div>
    </form>
  );
}
