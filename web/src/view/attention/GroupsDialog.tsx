/** Shows a member the groups, such as `@oncall`. Administrators get the list in the Administration view. */
import { For, type JSX } from "solid-js";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog } from "../parts/accountParts";

export function GroupsDialog(): JSX.Element {
  const { state } = useChat();
  return (
    <AccountDialog title="Groups">
      <p class="text-sm text-muted">
        A group's name with @ notifies everybody in it.{" "}
        {state.attention.groups.length === 0 && "There is no group yet. "}
        Administrators set the groups.
      </p>
      <ul class="mt-2">
        <For each={state.attention.groups}>
          {(group) => (
            <li class="remote py-1.5 text-sm">
              <span class="block font-semibold">@{sanitizeLine(group.name)}</span>
              <span class="text-muted">
                {sanitizeLine(
                  group.members.map(({ name, uid }) => state.directory.markedName(name, uid)).join(", "),
                )}
              </span>
            </li>
          )}
        </For>
      </ul>
    </AccountDialog>
  );
}
