/** Asks when to remind the user of a message. */
import { createSignal, For, type JSX } from "solid-js";
import { reminderRequest, reminderText } from "../../machine/messages/saving";
import { parseFutureTime } from "../../text/times";
import { useChat } from "../context";
import { AccountDialog, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";

const CHOICES = [
  ["In 30 minutes", "30m"],
  ["In 2 hours", "2h"],
  ["Tomorrow morning", "tomorrow"],
  ["In a week", "1w"],
] as const;

export function RemindDialog(props: { id: string }): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const { request, problem, isBusy } = useRequests();
  const [isPast, setPast] = createSignal(false);
  let field!: HTMLInputElement;
  const remind = async (at: number | null) => {
    if (isBusy()) return;
    if (at === null || !(at > Date.now())) return void setPast(true);
    setPast(false);
    if (!(await request("done", reminderRequest(state, props.id, at)))) return;
    run((context) => context.showToast(reminderText(at, context.now)));
    // The user may have opened another dialog meanwhile.
    if (field.isConnected) close();
  };
  return (
    <AccountDialog title="Remind me">
      <div class="grid grid-cols-2 gap-2 text-sm">
        <For each={CHOICES}>
          {([label, when], index) => (
            <button
              class={QUIET_BUTTON}
              autofocus={index() === 0}
              onClick={() => remind(parseFutureTime(when, Date.now()))}
            >
              {label}
            </button>
          )}
        </For>
      </div>
      <form
        class="mt-4"
        onSubmit={(event) => {
          event.preventDefault();
          void remind(new Date(field.value).getTime());
        }}
      >
        <label for="remind-at" class="mb-1.5 block text-sm font-medium">
          At another time
        </label>
        <div class="flex gap-2">
          <input
            ref={field}
            id="remind-at"
            type="datetime-local"
            required
            class="field min-w-0 flex-1 px-3 py-2"
          />
          <button type="submit" class={MAIN_BUTTON}>
            Set
          </button>
        </div>
        <Problem class="mt-2" text={isPast() ? "Choose a time in the future." : problem()} />
      </form>
      <p class="mt-2 text-sm text-muted">
        This also saves the message. The reminder comes as a direct message.
      </p>
    </AccountDialog>
  );
}
