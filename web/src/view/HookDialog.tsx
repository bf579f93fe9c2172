/** The dialog of `/hook NAME`: creates an incoming webhook for a room, and shows its address. */
import { createSignal, onMount, Show, type JSX } from "solid-js";
import { copyText } from "../browser/clipboard";
import { signedName } from "../machine/state";
import { sanitizeLine } from "../text/sanitize";
import { serverUrl } from "../transport/address";
import { AccountDialog, FocusedButton, Problem, useRequests } from "./accountParts";

export function HookDialog(props: { name: string; room: string }): JSX.Element {
  const { request, problem, isBusy } = useRequests();
  const [address, setAddress] = createSignal("");
  const [copied, setCopied] = createSignal("");
  onMount(async () => {
    const answer = await request("app", { type: "app", name: props.name, rooms: [props.room], on: true });
    if (answer) setAddress(serverUrl(`hook/${answer.token}`));
  });
  const copy = async () =>
    setCopied((await copyText(address())) ? "Copied." : "The browser does not let the page copy.");
  return (
    <AccountDialog title={`Webhook for ${sanitizeLine(signedName(props.room))}`}>
      <Problem text={problem()} />
      <Show when={address()}>
        <p class="text-sm">
          Alertmanager, Grafana, GitHub, GitLab and whatever speaks to Slack can post to this address, as{" "}
          <strong class="remote">{sanitizeLine(props.name)}</strong>. Keep it secret. It is not shown again.
        </p>
        <div class="mt-4 flex gap-2">
          <input
            class="field min-w-0 flex-1 px-3 py-2 font-mono text-sm"
            aria-label="Address"
            readonly
            value={address()}
            onFocus={(event) => event.currentTarget.select()}
          />
          <FocusedButton label="Copy" onClick={copy} />
        </div>
      </Show>
      <p role="status" class="mt-2 min-h-5 text-sm text-muted">
        {isBusy() ? "Making the address…" : copied()}
      </p>
    </AccountDialog>
  );
}
