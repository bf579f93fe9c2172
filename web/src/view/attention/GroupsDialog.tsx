/** Shows the groups, such as `@oncall`, or one of them. Administrators change them in the Administration view. */
import { For, Show, type JSX } from "solid-js";
import { setOverlay } from "../../machine/panels/ui";
import { offersSchedule, onCallText } from "../../machine/people/onCall";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog } from "../parts/accountParts";
import { QUIET_BUTTON } from "../parts/buttonStyles";

export function GroupsDialog(props: { name: string | undefined }): JSX.Element {
  const { state, run } = useChat();
  const groups = () => state.attention.groups.filter(({ name }) => !props.name || name === props.name);
  return (
    <AccountDialog title={props.name ? `@${sanitizeLine(props.name)}` : "Groups"}>
      <Show when={!props.name}>
        <p class="mb-2 text-sm text-muted">
          A group's name with @ notifies everybody in it. {groups().length === 0 && "There is no group yet. "}
          Administrators set the groups.
        </p>
      </Show>
      <ul>
        <For each={groups()}>
          {(group) => (
            <li class="remote py-1.5 text-sm">
              <Show when={!props.name}>
                <span class="block font-semibold">@{sanitizeLine(group.name)}</span>
              </Show>
              <span class={props.name ? "" : "text-muted"}>
                {sanitizeLine(
                  group.rotates
                    ? onCallText(state, group)
                    : group.members.map(({ name, uid }) => state.directory.markedName(name, uid)).join(", "),
                )}
              </span>
            </li>
          )}
        </For>
      </ul>
      <Show when={offersSchedule(state) && groups().some(({ rotates }) => rotates)}>
        <button class={`mt-3 text-sm ${QUIET_BUTTON}`} onClick={() => run(setOverlay, { kind: "shifts" })}>
          Show the schedule
        </button>
      </Show>
    </AccountDialog>
  );
}
