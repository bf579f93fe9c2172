/** Shows the audit log: who has removed, invited, muted or promoted whom, newest entry first. */
import { createSignal, For, onMount, Show, type JSX } from "solid-js";
import type { AuditRecord } from "../../protocol/generated";
import { toRecord } from "../../text/decisions";
import { sanitizeLine } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { AccountDialog, LoadProblem, QUIET_BUTTON, useRequests } from "../parts/accountParts";
import { formatClock, formatDay } from "../parts/displayTime";

const PAGE_ENTRIES = 50;

/** Shows the administrators' actions. If `room` is set, shows the actions of that private room's managers instead. */
export function AuditDialog(props: { room: string | undefined }): JSX.Element {
  const { request, refusal, problem, isBusy } = useRequests();
  const [entries, setEntries] = createSignal<AuditRecord[]>([]);
  const [hasOlder, setHasOlder] = createSignal(false);
  const [isLoaded, setLoaded] = createSignal(false);
  let list!: HTMLDivElement;
  const load = async () => {
    const last = entries().at(-1);
    const which = {
      limit: PAGE_ENTRIES,
      ...(last ? { before: last.ts } : {}),
      ...(props.room !== undefined ? { room: props.room } : {}),
    };
    const fromOldNode = async () => {
      const page = await request("audit", { type: "audit", ...which });
      return page && { ...page, entries: page.entries.map(toRecord) };
    };
    const answer = await request("audit_log", { type: "audit_log", ...which });
    const page = refusal()?.code === "unknown_type" ? await fromOldNode() : answer;
    if (!page) return;
    setEntries([...entries(), ...page.entries]);
    setHasOlder(page.more);
    setLoaded(true);
  };
  onMount(load);
  const loadOlder = async () => {
    await load();
    // The button was disabled during the request and has lost the focus. So the list gets the focus.
    list.focus({ preventScroll: true });
  };
  return (
    <AccountDialog
      title={props.room === undefined ? "Audit log" : `Audit log of ${sanitizeLine(props.room)}`}
    >
      <Show when={isLoaded() && entries().length === 0}>
        <p class="text-sm">There are no entries yet.</p>
      </Show>
      <div
        ref={list}
        tabindex="0"
        role="group"
        aria-label="Audit log"
        class="-m-2 max-h-[min(32rem,65vh)] overflow-y-auto p-2"
      >
        <ol>
          <For each={entries()}>{(entry) => <Decision entry={entry} />}</For>
        </ol>
        <Show when={hasOlder()}>
          <button class={`mt-3 text-sm ${QUIET_BUTTON}`} disabled={isBusy()} onClick={loadOlder}>
            Older
          </button>
        </Show>
      </div>
      <LoadProblem text={problem()} retry={load} />
    </AccountDialog>
  );
}

function Decision(props: { entry: AuditRecord }): JSX.Element {
  return (
    <li class="border-b border-line py-2.5 last:border-none">
      <p class={`remote text-sm ${props.entry.void ? "text-muted" : ""}`}>{sanitizeLine(props.entry.text)}</p>
      <time
        class="text-[13px] text-muted"
        dateTime={isoTime(props.entry.ts)}
        title={fullTime(props.entry.ts)}
      >
        {formatDay(props.entry.ts)}, {formatClock(props.entry.ts)}
      </time>
    </li>
  );
}
