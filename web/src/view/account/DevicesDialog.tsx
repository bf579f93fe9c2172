/** Lists the devices on which the user is signed in, and signs them out. */
import { createSignal, For, onMount, Show, type JSX } from "solid-js";
import type { ClientFrame } from "../../protocol/frames";
import type { DeviceInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { fullTime } from "../../text/time";
import {
  AccountDialog,
  formatEnd,
  LoadProblem,
  QUIET_BUTTON,
  useRequests,
  WARNING_BUTTON,
} from "../parts/accountParts";
import { describeSeen } from "../people/PersonLine";

export function DevicesDialog(): JSX.Element {
  const { request, problem, isBusy } = useRequests();
  const [devices, setDevices] = createSignal<DeviceInfo[]>([]);
  const [undoUntil, setUndoUntil] = createSignal<number | undefined>();
  const [done, setDone] = createSignal("");
  let list!: HTMLUListElement;
  const load = async () => {
    const answer = await request("devices", { type: "devices" });
    if (!answer) return;
    setDevices(answer.devices);
    setUndoUntil(answer.undo_until);
  };
  onMount(load);
  /** Sends a request that signs out devices, and then shows the remaining ones and the text `result`. */
  const signOut = async (frame: ClientFrame, result: string) => {
    if (!(await request("ok", frame))) return;
    await load();
    setDone(result);
    // The clicked button has disappeared, so the list gets the focus.
    list.focus();
  };
  return (
    <AccountDialog title="Devices">
      <p class="text-sm">
        You are signed in on these devices. If you do not know one, sign it out and change your password.
      </p>
      <Show when={undoUntil()}>
        {(until) => (
          <div class="mt-3 rounded-xl border border-line-strong p-3 text-sm">
            <p>
              Another device has replaced your lost password. If that was not you, undo it before{" "}
              {formatEnd(until())}: your former password counts again, and that device is signed out.
            </p>
            <button
              class={`mt-2 ${WARNING_BUTTON}`}
              disabled={isBusy()}
              onClick={() => signOut({ type: "password", undo: true }, "Your former password counts again.")}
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
        class="mt-3 max-h-[min(26rem,55vh)] overflow-y-auto outline-none"
      >
        <For each={devices()}>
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
      <Show when={devices().length > 2}>
        <button
          class={`mt-3 text-sm ${QUIET_BUTTON}`}
          disabled={isBusy()}
          onClick={() => signOut({ type: "sign_out", others: true }, "All other devices are signed out.")}
        >
          Sign out all others
        </button>
      </Show>
      <p role="status" class="remote mt-3 text-sm text-muted">
        {done()}
      </p>
      <LoadProblem text={problem()} retry={load} />
    </AccountDialog>
  );
}

function DeviceLine(props: { device: DeviceInfo }): JSX.Element {
  const seen = () => (props.device.this ? "this device" : describeSeen(props.device.seen, Infinity));
  return (
    <span class="min-w-0 flex-1">
      <span class="remote block truncate text-sm font-medium">{nameOf(props.device)}</span>
      <span class="remote block text-[13px] text-muted">
        {seen()}, {sanitizeLine(props.device.address)}, signed in {fullTime(props.device.since)}
      </span>
    </span>
  );
}

/** Returns the device's name. Old clients and scripts send no name. */
function nameOf({ name }: DeviceInfo): string {
  return name === "" ? "Unknown device" : sanitizeLine(name);
}
