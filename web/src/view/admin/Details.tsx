/** The details of one row, and the changes that the user may make to it. */
import { createSignal, For, onMount, Show, type JSX } from "solid-js";
import type { Form, ListName, RowDetails } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { LoadProblem, useRequests } from "../parts/accountParts";
import { cellText } from "./cells";
import { Change } from "./Change";
import { CellView, clientZone, FormButtons, Step } from "./parts";

export function Details(props: {
  list: ListName;
  id: string;
  close: (hasChanged: boolean) => void;
}): JSX.Element {
  const { request, problem } = useRequests();
  const [item, setItem] = createSignal<RowDetails | null>();
  const [form, setForm] = createSignal<Form>();
  const ask = () =>
    request("admin_details", { type: "admin_item", list: props.list, id: props.id, zone: clientZone() });
  const load = async () => setItem(await ask());
  const reload = async ({ label }: Form) => (await ask())?.actions.find((action) => action.label === label);
  onMount(load);
  const back = () => props.close(false);
  return (
    <Show
      when={form()}
      keyed
      fallback={
        <Step title="" back={back}>
          <button class="mb-3 rounded text-accent pointer-coarse:min-h-11" onClick={back}>
            ← Back to the list
          </button>
          <Show when={item()} fallback={<LoadProblem text={problem()} retry={load} />}>
            {(shown) => (
              <>
                <h3 class="remote mb-3 text-base font-semibold">{sanitizeLine(shown().title)}</h3>
                <dl class="grid grid-cols-[auto_minmax(0,1fr)] gap-x-6 gap-y-2">
                  <For each={shown().details.filter((detail) => cellText(detail.value) !== "")}>
                    {(detail) => (
                      <>
                        <dt class="text-muted">{sanitizeLine(detail.column.title)}</dt>
                        <dd class="break-words">
                          <CellView cell={detail.value} list={props.list} />
                        </dd>
                      </>
                    )}
                  </For>
                </dl>
                <div class="mt-5 flex flex-wrap gap-2">
                  <FormButtons forms={shown().actions} open={setForm} />
                </div>
              </>
            )}
          </Show>
        </Step>
      }
    >
      {(chosen) => (
        <Change
          form={{ ...chosen, label: `${item()?.title}: ${chosen.label}` }}
          reload={() => reload(chosen)}
          close={(hasChanged) => (hasChanged ? props.close(true) : setForm())}
        />
      )}
    </Show>
  );
}
