/** The details of one row, and the changes that the user may make to it. */
import { createSignal, For, onMount, Show, type JSX } from "solid-js";
import { createStore, reconcile, unwrap } from "solid-js/store";
import { TRANSIENT_ERRORS } from "../../machine/model/outboxEntry";
import { ask } from "../../machine/people/accountRequests";
import { openLinkedThread } from "../../machine/threads/linkedThread";
import type { Form, ListName, RowDetails } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { clientZone } from "../../text/zones";
import { useChat } from "../context";
import { LoadProblem } from "../parts/accountParts";
import { QUIET_BUTTON } from "../parts/buttonStyles";
import { cellText } from "./cells";
import { Change } from "./Change";
import { CellView, FormButtons, Step } from "./parts";
import { useAdminRefresh } from "./useAdminRefresh";

export function Details(props: {
  list: ListName;
  id: string;
  /** Shows only the form of this action, as long as the node offers it. */
  action?: string;
  close: (hasChanged: boolean) => void;
}): JSX.Element {
  const { state, run } = useChat();
  // A reload changes the details in place, so that their buttons keep the focus.
  const [loaded, setLoaded] = createStore<{ item?: RowDetails | undefined }>({});
  const item = () => loaded.item;
  const [problem, setProblem] = createSignal<string | null>(null);
  const [form, setForm] = createSignal<Form>();
  const load = async () => {
    const answer = await ask(run, "admin_details", {
      type: "admin_item",
      list: props.list,
      id: props.id,
      zone: clientZone(),
    });
    // The open form shows the item's title, and may have removed the item.
    if (form()) return;
    setProblem(answer.type === "error" ? answer.message : null);
    if (answer.type !== "error") {
      setLoaded("item", reconcile(answer, { key: "label", merge: true }));
      if (props.action) setForm(answer.actions.find(({ change }) => change["action"] === props.action));
    } else if (!TRANSIENT_ERRORS.has(answer.code)) setLoaded("item", undefined);
  };
  onMount(load);
  useAdminRefresh(
    state,
    () => props.list,
    () => form() === undefined,
    load,
  );
  const back = () => props.close(false);
  return (
    <Show
      when={form()}
      keyed
      fallback={
        <Step title="" back={back}>
          <button
            class="mb-3 rounded text-accent pointer-coarse:min-h-11"
            hidden={props.action !== undefined}
            onClick={back}
          >
            ← Back to the list
          </button>
          <Show when={item()}>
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
                  <FormButtons forms={shown().actions} open={(action) => setForm(unwrap(action))} />
                  <Show when={shown().thread}>
                    {(id) => (
                      <button class={`text-sm ${QUIET_BUTTON}`} onClick={() => run(openLinkedThread, id())}>
                        Open thread
                      </button>
                    )}
                  </Show>
                </div>
              </>
            )}
          </Show>
          <LoadProblem text={problem()} retry={load} />
        </Step>
      }
    >
      {(chosen) => (
        <Change
          form={{ ...chosen, label: `${item()?.title}: ${chosen.label}` }}
          close={(hasChanged) => (hasChanged || props.action ? props.close(hasChanged) : setForm())}
        />
      )}
    </Show>
  );
}
