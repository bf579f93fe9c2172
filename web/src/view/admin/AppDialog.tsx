/** The dialog that creates a token with which a script can send messages to a room. */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import { isDirect, isPrivate, type Overlay } from "../../machine/model/state";
import { serverUrl } from "../../transport/address";
import { NameProposal } from "../account/NameProposal";
import { AccountDialog, MAIN_BUTTON, Problem, QUIET_BUTTON, useRequests } from "../parts/accountParts";
import { useChat } from "../context";
import { CopyField, CopyStatus, useCopy } from "../parts/copyParts";

export function AppDialog(props: { overlay: Extract<Overlay, { kind: "app" }> }): JSX.Element {
  const { state } = useChat();
  const { name: typedName = "", rooms: typedRooms = [], revokes = false } = props.overlay;
  const openRoom = isDirect(state.current) || isPrivate(state.current) ? "" : state.current;
  const { request, problem, isBusy } = useRequests();
  const [token, setToken] = createSignal("");
  const [ended, setEnded] = createSignal("");
  const [appName, setAppName] = createSignal(typedName);
  let name!: HTMLInputElement;
  let room!: HTMLInputElement;
  let reads!: HTMLInputElement;
  createEffect(() => problem() !== null && name.focus());
  const make = async (event: SubmitEvent) => {
    event.preventDefault();
    setEnded("");
    const rooms = room.value.split(/[\s,]+/).flatMap((typed) => typed.replace(/^#/, "") || []);
    const answer = await request("app", {
      type: "app",
      name: name.value.trim(),
      rooms,
      read: reads.checked,
      on: true,
    });
    if (answer) setToken(answer.token);
  };
  const end = async () => {
    const app = name.value.trim();
    if (await request("ok", { type: "app", name: app, rooms: [], on: false }))
      setEnded(`The token of ${app} is not valid any more.`);
  };
  return (
    <AccountDialog title="Apps and webhooks">
      <Show when={token()} fallback={form()}>
        {(token) => (
          <NewToken token={token()} room={room.value.split(/[\s,]+/)[0]?.replace(/^#/, "") ?? ""} />
        )}
      </Show>
    </AccountDialog>
  );

  function form(): JSX.Element {
    return (
      <form onSubmit={make}>
        <p class="text-sm">
          An app or a script signs in with a token. The token opens the rooms below, and nothing else. A new
          token for the same name ends the former one. For an incoming webhook, type /hook NAME in its room.
        </p>
        <label for="app-name" class="mt-4 mb-1.5 block text-sm font-medium">
          Name of the app
        </label>
        <input
          ref={name}
          id="app-name"
          class="field w-full px-3.5 py-2.5"
          placeholder="backup"
          required
          value={appName()}
          onInput={(event) => setAppName(event.currentTarget.value)}
          autofocus={!revokes}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          maxlength={state.limits.name * 2}
          aria-describedby="app-problem"
        />
        <NameProposal typed={appName()} accept={setAppName} />
        <label for="app-room" class="mt-4 mb-1.5 block text-sm font-medium">
          Rooms
        </label>
        <input
          ref={room}
          id="app-room"
          class="field w-full px-3.5 py-2.5"
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          value={typedRooms.join(" ") || openRoom}
        />
        <label class="mt-4 flex items-center gap-2 text-sm">
          <input ref={reads} type="checkbox" class="size-4" checked={props.overlay.reads} />A bot: it may also
          read these rooms, and gets direct messages
        </label>
        <div class="mt-3">
          <Problem id="app-problem" text={problem()} />
          <p role="status" class="remote text-sm text-muted">
            {ended()}
          </p>
        </div>
        <div class="mt-3 flex flex-wrap gap-2">
          <button type="submit" class={MAIN_BUTTON} disabled={isBusy()}>
            Make a token
          </button>
          <button type="button" class={QUIET_BUTTON} disabled={isBusy()} onClick={end}>
            Only end its token
          </button>
        </div>
      </form>
    );
  }
}

/**
 * Shows the new token, and a shell command that uses it. The user must save the token now, because the server never
 * shows it again.
 */
function NewToken(props: { token: string; room: string }): JSX.Element {
  const { copy, copied } = useCopy();
  const command = () =>
    `curl -H 'Authorization: Bearer ${props.token}' \\\n  -d '${JSON.stringify({ room: props.room, text: "hello" })}' \\\n  ${serverUrl("send")}`;
  const hook = () => serverUrl(`hook/${props.token}`);
  return (
    <>
      <p class="text-sm">Keep this token in a file that only the app can read. It is not shown again.</p>
      <div class="mt-4 flex gap-2">
        <CopyField label="Token" class="font-mono" value={props.token} />
        <button class={MAIN_BUTTON} onClick={() => copy(props.token)}>
          Copy
        </button>
      </div>
      <p class="mt-4 text-sm">Try it in a shell:</p>
      <pre class="mt-2 overflow-x-auto rounded-lg bg-shade p-3 text-[13px]">{command()}</pre>
      <button class={`mt-3 text-sm ${QUIET_BUTTON}`} onClick={() => copy(command())}>
        Copy the command
      </button>
      <p class="mt-4 text-sm">
        Alertmanager, Grafana, GitHub, GitLab and Slack-compatible tools can post to this address:
      </p>
      <pre class="mt-2 overflow-x-auto rounded-lg bg-shade p-3 text-[13px]">{hook()}</pre>
      <button class={`mt-3 text-sm ${QUIET_BUTTON}`} onClick={() => copy(hook())}>
        Copy the address
      </button>
      <CopyStatus text={copied()} />
    </>
  );
}
