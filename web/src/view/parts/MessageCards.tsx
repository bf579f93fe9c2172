/** A list of messages or threads that the node gives in pages, the newest first. */
import { For, Show, type JSX } from "solid-js";
import { useChat } from "../context";
import { WaitingLine } from "../messages/WaitingLine";
import { LoadProblem } from "./accountParts";
import { QUIET_BUTTON } from "./buttonStyles";
import { createLiveList, type ListSource } from "./liveList";

export function MessageCards<T extends { id: string }>(
  props: ListSource<T> & { problem: string | null; empty: string; children: (entry: T) => JSX.Element },
): JSX.Element {
  const { list, entries, isLoading, reload, loadOlder } = createLiveList(useChat().state, props);
  return (
    <div class="relative min-h-24 flex-1 overflow-y-auto p-2">
      <ul class="space-y-1">
        <For each={entries()}>
          {(entry) => (
            <li>
              <For each={props.messagesOf(entry)}>
                {(message) => <WaitingLine id={message.id} class="px-2 pt-1" />}
              </For>
              {props.children(entry)}
            </li>
          )}
        </For>
      </ul>
      <div class="p-2">
        <p role="status" class="text-sm text-muted">
          {isLoading()
            ? "Loading…"
            : entries().length === 0 && list.next === undefined && props.problem === null
              ? props.empty
              : ""}
        </p>
        <LoadProblem text={props.problem} retry={reload} />
        <Show when={list.next !== undefined}>
          <button class={`text-sm ${QUIET_BUTTON}`} onClick={loadOlder}>
            Older
          </button>
        </Show>
      </div>
    </div>
  );
}
