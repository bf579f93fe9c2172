/** The messages that the user has saved for later, with their reminders. */
import type { JSX } from "solid-js";
import { forgetMessage } from "../../machine/messages/saving";
import { waitingReminders } from "../../machine/messages/waitingAdditions";
import { hasNode } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { openRoom } from "../../machine/rooms/rooms";
import type { SavedMessage } from "../../protocol/generated";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { formatMoment } from "../parts/displayTime";
import { MessageCard } from "../parts/MessageCard";
import type { CardPage } from "../parts/liveList";
import { MessageCards } from "../parts/MessageCards";
import { SidePanel } from "../parts/SidePanel";

export function SavedPanel(): JSX.Element {
  const { state, run } = useChat();
  // The difference of the clocks is measured anew at each connection, so 9:00 may come back a moment earlier.
  const byOwnClock = (ts: number) =>
    Math.round((ts / 1000 + state.connection.clockAhead) / 10_000) * 10_000_000;
  const { request, problem } = useRequests();
  // The offline copy has no reminders, so its entries keep those that the node has reported.
  const reminders = new Map<string, Pick<SavedMessage, "remind_at">>();
  const withReminder = (entry: SavedMessage) => ({ ...entry, ...reminders.get(entry.message.id) });
  const load = async (
    before: number | undefined,
  ): Promise<CardPage<SavedMessage & { id: string }> | null> => {
    const { copy, contactAt } = state.offline;
    const copied = () =>
      before === undefined && contactAt > 0
        ? { entries: copy.saved().map(withReminder), next: undefined }
        : null;
    const frame = { type: "saved", ...(before === undefined ? {} : { before }) } as const;
    const page = (!hasNode(state) && copied()) || (await request("saved", frame)) || copied();
    for (const { message, remind_at } of page?.entries ?? [])
      reminders.set(message.id, remind_at === undefined ? {} : { remind_at });
    return (
      page && { messages: page.entries.map((entry) => ({ ...entry, id: entry.message.id })), next: page.next }
    );
  };
  return (
    <SidePanel
      title="Saved"
      action={
        <button class="text-button text-sm text-accent" onClick={() => run(openRoom, `@${state.me?.name}`)}>
          Notes to yourself
        </button>
      }
    >
      <MessageCards
        load={load}
        messagesOf={(entry) => [entry.message]}
        membership={() => [state.attention.savedChanges]}
        waiting={() =>
          waitingReminders(state).map(({ message, remindAt }) => ({
            id: message.id,
            message,
            saved_at: message.ts,
            remind_at: remindAt,
          }))
        }
        problem={state.offline.isShown ? null : problem()}
        empty="Choose “Save for later” or “Remind me…” in the menu of a message. Only you see this list."
      >
        {(entry) => (
          <>
            <MessageCard message={entry.message} showsRoom isWhole />
            <p class="flex flex-wrap items-center gap-x-2 border-b border-line px-1 pb-2 text-xs text-muted">
              <button
                class={`text-button ${entry.remind_at ? "font-semibold text-accent" : ""}`}
                onClick={() => run(setOverlay, { kind: "remind", id: entry.id })}
              >
                {entry.remind_at ? `Reminder: ${formatMoment(byOwnClock(entry.remind_at))}` : "Remind me…"}
              </button>
              <button
                class="text-button"
                onClick={(event) => {
                  // The button disappears with the message.
                  event.currentTarget.closest("aside")?.focus();
                  run(forgetMessage, entry.id);
                }}
              >
                Remove
              </button>
            </p>
          </>
        )}
      </MessageCards>
    </SidePanel>
  );
}
