/** Lists the devices on which the user is signed in, and all else that acts as the user, and ends them. */
import { createSignal, For, Show, type JSX } from "solid-js";
import { stopPush } from "../../browser/push";
import { setOverlay } from "../../machine/panels/ui";
import { ask } from "../../machine/people/accountRequests";
import type { ClientFrame } from "../../protocol/frames";
import type { DeviceInfo, WayIn } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { fullTime } from "../../text/time";
import { formatEnd, LoadProblem, useRequests } from "../parts/accountParts";
import { QUIET_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { HINT, Section } from "../notifications/parts";
import { describeSeen } from "../people/PersonLine";
import { useAccountList } from "./useAccountList";

export function Devices(): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, forgetRefusal, isBusy } = useRequests();
  const [undoUntil, setUndoUntil] = createSignal<number | undefined>();
  const devices = useAccountList(state, "device", async () => {
    const answer = await ask(run, "devices", { type: "devices" });
    if (answer.type === "error") return answer;
    setUndoUntil(answer.undo_until);
    return answer.devices;
  });
  const [done, setDone] = createSignal("");
  let list!: HTMLUListElement;
  const reload = () => {
    forgetRefusal();
    void devices.load();
  };
  /** Sends a request that signs out devices, and then shows the remaining ones and the text `result`. */
  const signOut = async (frame: ClientFrame, result: string) => {
    if (!(await request("ok", frame))) return;
    await devices.load();
    setDone(result);
    // The clicked button has disappeared, so the list gets the focus.
    list.focus();
  };
  return (
    <>
      <p class="text-sm">
        You are signed in on these devices. If you do not know one, secure your account: that sets a new
        password, and revokes all other sessions, keys and tokens.
      </p>
      <button
        class={`mt-3 text-sm ${WARNING_BUTTON}`}
        onClick={() => run(setOverlay, { kind: "secure_account" })}
      >
        Secure my account
      </button>
      <Show when={undoUntil()}>
        {(until) => (
          <div class="mt-3 rounded-xl border border-line-strong p-3 text-sm">
            <p>
              Another device has replaced your lost password. If that was not you, undo it before{" "}
              {formatEnd(until())}: your old password works again, and that device is signed out.
            </p>
            <button
              class={`mt-2 ${WARNING_BUTTON}`}
              disabled={isBusy()}
              onClick={() => signOut({ type: "password", undo: true }, "Your old password works again.")}
            >
              Undo the new password
            </button>
          </div>
        )}
      </Show>
      <ul
        ref={list}
        tabindex="-1"
        aria-label="Devices"
        class="mt-3 max-h-[min(20rem,40vh)] overflow-y-auto outline-none low:max-h-none"
      >
        <For each={devices.rows}>
          {(device) => (
            <li class="flex items-center gap-3 border-b border-line py-2 last:border-none">
              <DeviceLine device={device} />
              <Show when={!device.this}>
                <button
                  class={`text-sm ${QUIET_BUTTON}`}
                  aria-label={`Sign out ${nameOf(device)}`}
                  disabled={isBusy()}
                  onClick={() =>
                    signOut({ type: "sign_out", device: device.device }, `${nameOf(device)} is signed out.`)
                  }
                >
                  Sign out
                </button>
              </Show>
            </li>
          )}
        </For>
      </ul>
      <Show when={devices.rows.length > 2}>
        <button
          class={`mt-3 text-sm ${QUIET_BUTTON}`}
          disabled={isBusy()}
          onClick={() =>
            signOut(
              { type: "sign_out", others: true },
              "All other devices are signed out. Your invitations, sign-in codes and reset links are revoked.",
            )
          }
        >
          Sign out all others
        </button>
        <p class={`mt-1.5 ${HINT}`}>
          This also revokes your invitations, sign-in codes and reset links, and removes the notification
          devices and addresses that you added on other devices.
        </p>
      </Show>
      <p role="status" class="remote text-sm text-muted not-empty:mt-3">
        {done()}
      </p>
      <LoadProblem text={problem() ?? devices.problem()} retry={reload} />
      {/* A sign-out also revokes other credentials, so their list is loaded anew after each one. */}
      <Show when={devices.rows.length > 0 && `${devices.rows.length} ${done()}`} keyed>
        <OtherCredentials />
      </Show>
    </>
  );
}

function OtherCredentials(): JSX.Element {
  const chat = useChat();
  const { request, problem, forgetRefusal, isBusy } = useRequests();
  const credentials = useAccountList(chat.state, "id", async () => {
    const answer = await ask(chat.run, "ways_in", { type: "ways_in" });
    return answer.type === "error" ? answer : answer.ways;
  });
  const [done, setDone] = createSignal("");
  let list!: HTMLUListElement;
  const reload = () => {
    forgetRefusal();
    void credentials.load();
  };
  const end = async (credential: WayIn) => {
    if (!(await request("access_ended", { type: "end_access", id: credential.id }))) return;
    // The web app would otherwise restore this browser's target.
    if (credential.id === `target:${chat.state.alerts.push?.id}`) void stopPush(chat);
    await credentials.load();
    setDone(`Ended: ${sanitizeLine(credential.text)}.`);
    // The clicked button has disappeared, so the list gets the focus.
    list.focus();
  };
  return (
    <Section title="Your apps, keys and links">
      <ul
        ref={list}
        tabindex="-1"
        aria-label="Your apps, keys and links"
        class="max-h-[min(20rem,40vh)] overflow-y-auto outline-none low:max-h-none"
      >
        <For each={credentials.rows}>
          {(credential) => (
            <li class="flex items-center gap-3 border-b border-line py-2 last:border-none">
              <span class="min-w-0 flex-1">
                <span class="remote block first-letter:uppercase">{sanitizeLine(credential.text)}</span>
                <Show when={credential.until}>
                  {(until) => <span class={`block ${HINT}`}>valid until {formatEnd(until())}</span>}
                </Show>
              </span>
              <Show when={credential.can_end}>
                <button
                  class={QUIET_BUTTON}
                  aria-label={`Revoke: ${sanitizeLine(credential.text)}`}
                  disabled={isBusy()}
                  onClick={() => end(credential)}
                >
                  Revoke
                </button>
              </Show>
            </li>
          )}
        </For>
      </ul>
      <p role="status" class="remote text-muted not-empty:mt-2">
        {done()}
      </p>
      <LoadProblem text={problem() ?? credentials.problem()} retry={reload} />
    </Section>
  );
}

function DeviceLine(props: { device: DeviceInfo }): JSX.Element {
  const seen = () => (props.device.this ? "this device" : describeSeen(props.device.seen, Infinity));
  return (
    <span class="min-w-0 flex-1">
      <span class="remote block truncate text-sm font-medium">{nameOf(props.device)}</span>
      <span class="remote block text-xs text-muted">
        {seen()}, {sanitizeLine(props.device.address)}, signed in {fullTime(props.device.since)}
      </span>
      <Show when={!props.device.this && props.device.targets}>
        {(targets) => (
          <span class="remote block text-xs font-medium">
            Signing it out stops notifications and pages to {sanitizeLine(targets().join(" and "))}.
          </span>
        )}
      </Show>
    </span>
  );
}

/** Returns the device's name. A client need not send one. */
function nameOf({ name }: DeviceInfo): string {
  return name === "" ? "Unknown device" : sanitizeLine(name);
}
