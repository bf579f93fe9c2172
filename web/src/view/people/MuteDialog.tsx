/** Lets a moderator mute a member of their private room. The node does not say who is muted, so unmuting is always offered. */
import { For, type JSX } from "solid-js";
import type { CurrentUser } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { QUIET_BUTTON } from "../parts/buttonStyles";

const CHOICES = [
  [10, "ten minutes"],
  [60, "an hour"],
  [24 * 60, "a day"],
  [0, ""],
] as const;

export function MuteDialog(props: { person: CurrentUser; room: string }): JSX.Element {
  const { run } = useChat();
  const { request, problem } = useRequests();
  const close = useClose();
  let reason!: HTMLInputElement;
  const mute = async (minutes: number, time: string) => {
    const { name, uid } = props.person;
    if (
      !(await request("ok", {
        type: "mute",
        user: `=${uid}`,
        room: props.room,
        minutes,
        why: reason.value.trim(),
      }))
    )
      return;
    close();
    run((context) =>
      context.showToast(minutes === 0 ? `${name} can write again.` : `${name} is silenced for ${time}.`),
    );
  };
  return (
    <AccountDialog title={`Silence ${sanitizeLine(props.person.name)}`}>
      <p class="remote text-sm">They can read, but not write in {sanitizeLine(props.room)}.</p>
      <label for="reason" class="mt-4 mb-1.5 block text-sm font-medium">
        Reason <span class="font-normal text-muted">optional</span>
      </label>
      <input
        ref={reason}
        id="reason"
        class="field w-full px-3.5 py-2.5"
        autofocus
        autocomplete="off"
        maxlength={200}
      />
      <Problem class="mt-3" text={problem()} />
      <div class="mt-3 flex flex-wrap gap-2 text-sm">
        <For each={CHOICES}>
          {([minutes, time]) => (
            <button class={QUIET_BUTTON} onClick={() => mute(minutes, time)}>
              {minutes === 0 ? "Let them write" : `Silence for ${time}`}
            </button>
          )}
        </For>
      </div>
    </AccountDialog>
  );
}
