/** Takes a new password, and then ends all that acts as the member, except this device. */
import { createSignal, For, Match, onMount, Show, Switch, type JSX } from "solid-js";
import { repairPush } from "../../browser/push";
import { isAdministrator } from "../../machine/people/personActions";
import type { FactorStatus, UnconfirmedNode, WayIn } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import {
  AccountDialog,
  FocusedButton,
  insecureText,
  LoadProblem,
  useClose,
  useRequests,
} from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { WARNING_BUTTON } from "../parts/buttonStyles";
import { UnconfirmedNodes } from "../parts/UnconfirmedNodes";
import { PasswordForm } from "./PasswordDialog";

export function SecureAccountDialog(): JSX.Element {
  const chat = useChat();
  const { request, problem, isBusy } = useRequests();
  const [status, setStatus] = createSignal<FactorStatus | null>(null);
  const [credentials, setCredentials] = createSignal<WayIn[]>([]);
  const [hasNewPassword, setHasNewPassword] = createSignal(false);
  const [ended, setEnded] = createSignal<string[]>();
  const [nodes, setNodes] = createSignal<UnconfirmedNode[]>([]);
  const texts = () => credentials().map(({ text }) => text);
  const load = async () => {
    const listed = await request("ways_in", { type: "ways_in" });
    if (!listed) return;
    setCredentials(listed.ways.filter((credential) => credential.can_end));
    setStatus(await request("second_factor", { type: "second_factor" }));
  };
  onMount(load);
  const endAll = async () => {
    const answer = await request("access_ended", { type: "end_access" });
    setNodes(answer?.nodes ?? []);
    // The answer lacks what the new password has ended a moment before.
    if (answer) setEnded([...texts(), ...answer.ended.filter((text) => !texts().includes(text))]);
    // This browser's target has ended with the others.
    void repairPush(chat, true);
  };
  const onAccepted = () => {
    setHasNewPassword(true);
    void endAll();
  };
  return (
    <AccountDialog title="Secure my account">
      <Switch fallback={<LoadProblem text={problem()} retry={load} />}>
        <Match when={ended()}>
          {(all) => (
            <Result
              ended={all()}
              nodes={nodes()}
              hasApps={credentials().some(({ kind }) => kind === "app")}
              hasFactor={status()?.on === true}
            />
          )}
        </Match>
        <Match when={hasNewPassword()}>
          <p role="status" class="mb-2 text-sm">
            Your password is changed.{" "}
            {isBusy()
              ? "Revoking your sessions, keys and tokens…"
              : "Your sessions, keys and tokens are not revoked yet."}
          </p>
          <LoadProblem text={problem()} retry={endAll} />
        </Match>
        <Match when={status()?.has_password && !chat.state.connection.isSecure}>
          <p class="text-sm">{insecureText()}</p>
        </Match>
        <Match when={status()}>
          {(now) => (
            <>
              <p class="text-sm">
                This {now().has_password && "replaces your password, and "}revokes all your sessions, keys and
                tokens, except on this device:
              </p>
              <Endings label="What will be revoked" texts={texts()} />
              <Show
                when={!now().has_password}
                fallback={<PasswordForm hasPassword label="Secure my account" onAccepted={onAccepted} />}
              >
                <Problem class="not-empty:mt-3" text={problem()} />
                <button class={`mt-4 ${WARNING_BUTTON}`} disabled={isBusy()} onClick={endAll}>
                  Secure my account
                </button>
              </Show>
            </>
          )}
        </Match>
      </Switch>
    </AccountDialog>
  );
}

function Result(props: {
  ended: string[];
  nodes: UnconfirmedNode[];
  hasApps: boolean;
  hasFactor: boolean;
}): JSX.Element {
  const { state } = useChat();
  const close = useClose();
  return (
    <div class="space-y-3 text-sm">
      <p role="status">Done: only this device is signed in. These were revoked:</p>
      <Endings label="What was revoked" texts={props.ended} />
      <UnconfirmedNodes
        nodes={props.nodes}
        effect="Some servers do not know it yet, and others can still use your account there:"
      />
      <Show when={props.hasFactor}>
        <p class="remote">
          Two-factor authentication stays on. If you did not set it up, the operator removes it with{" "}
          <code class="font-mono text-[0.9em]">chat user reset-2fa {sanitizeLine(state.me?.name ?? "")}</code>
          .
        </p>
      </Show>
      <Show when={props.hasApps}>
        <p>Create the apps and webhooks that you still need again, under Settings → Your apps.</p>
      </Show>
      <Show when={isAdministrator(state.rank)}>
        <p>Read the audit log for what was done in your name, and replace the team's link.</p>
      </Show>
      <div class="text-base">
        <FocusedButton label="Close" onClick={close} />
      </div>
    </div>
  );
}

function Endings(props: { label: string; texts: string[] }): JSX.Element {
  return (
    <ul
      aria-label={props.label}
      tabindex="0"
      class="mt-2 max-h-44 list-disc overflow-y-auto pl-5 text-sm low:max-h-none"
    >
      <li>the sign-ins of all your other devices, with their SSH keys</li>
      <For each={props.texts}>{(text) => <li class="remote">{sanitizeLine(text)}</li>}</For>
    </ul>
  );
}
