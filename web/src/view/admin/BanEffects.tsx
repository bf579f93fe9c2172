/** Says which invitations and webhooks a ban has ended, and offers a new link for the team. */
import { createSignal, For, Show, type JSX } from "solid-js";
import type { Banned } from "../../protocol/generated";
import { endedInvitations } from "../../text/invitations";
import { sanitizeLine } from "../../text/sanitize";
import { QUIET_BUTTON } from "../parts/accountParts";
import { TeamInvitation } from "../team/TeamInvitation";

export function BanEffects(props: { name: string; ban: Banned }): JSX.Element {
  const [wantsLink, setWantsLink] = createSignal(false);
  const list = (apps: string[]) => apps.map(sanitizeLine).join(", ");
  return (
    <div class="space-y-2 text-sm not-empty:mt-2">
      <Show when={props.ban.stopped_apps.length > 0}>
        <p class="remote">
          Apps and webhooks of {props.name} that have stopped: {list(props.ban.stopped_apps)}.
        </p>
      </Show>
      <Show when={props.ban.emptied_groups}>
        {(groups) => (
          <p class="remote">These groups notify nobody now: {list(groups())}. Add somebody under Groups.</p>
        )}
      </Show>
      <Show when={props.ban.apps.length > 0}>
        <p class="remote">
          Webhooks that still write: {list(props.ban.apps)}. {props.name} knows their addresses, so replace
          each: type <code>/hook</code> and its name in its room.
        </p>
      </Show>
      <For each={endedInvitations(props.ban.invitations, props.name)}>
        {(text) => <p class="remote">{text}</p>}
      </For>
      <Show when={props.ban.invitations.team_link}>
        <Show when={!wantsLink()} fallback={<TeamInvitation action="create" />}>
          <button class={QUIET_BUTTON} onClick={() => setWantsLink(true)}>
            Make a new team link
          </button>
        </Show>
      </Show>
    </div>
  );
}
