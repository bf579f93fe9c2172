/** One change from start to end: its form, the node's question if it has one, and the result. */
import { createSignal, For, Match, onMount, Show, Switch, untrack, type JSX } from "solid-js";
import type { ChangeReport, Credential, Form, FormValues } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { clientZone } from "../../text/zones";
import { serverUrl } from "../../transport/address";
import { isLocalLink, QrPicture } from "../account/codeDialogs";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { CopyField, CopyStatus, useCopy } from "../parts/copyParts";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { Field } from "./Field";
import { FormButtons, Step } from "./parts";

const BUTTONS = "mt-4 flex flex-wrap gap-2";

/** With `isConfirmed`, the user has answered the question in advance. */
export function Change(props: {
  form: Form;
  isConfirmed?: true | undefined;
  close: (hasChanged: boolean) => void;
  /** Learns of each request whether it has failed. */
  onOutcome?: (hasFailed: boolean) => void;
}): JSX.Element {
  const { state } = useChat();
  const { request, refusal, problem, forgetRefusal, isBusy } = useRequests();
  const model = createForm(
    state,
    untrack(() => formId(props.form)),
    () => props.form.change,
  );
  const [report, setReport] = createSignal<ChangeReport>();
  const hasFields = () => props.form.fields.length > 0;
  const send = async (change: FormValues, confirm: boolean) => {
    if (isBusy()) return;
    const answer = await request("admin_report", {
      type: "admin_change",
      change,
      confirm,
      zone: clientZone(),
    });
    props.onOutcome?.(!answer);
    if (!answer) return;
    setReport(answer);
    if (!answer.question) model.discard();
  };
  const sendAsGiven = () => void send(props.form.change, props.isConfirmed ?? false);
  onMount(() => hasFields() || sendAsGiven());
  // A change that is under way cannot be cancelled, and its answer may have a token.
  const back = () => {
    if (isBusy()) return;
    if (!report() || !hasFields()) return props.close(false);
    forgetRefusal();
    setReport();
  };
  /** Unlike Escape, Cancel in the form discards the input. */
  const cancel = () => {
    if (!isBusy() && !report()) model.discard();
    back();
  };
  const cancelButton = () => (
    <button type="button" class={QUIET_BUTTON} onClick={cancel}>
      Cancel
    </button>
  );
  return (
    <Switch
      fallback={
        <Step title={props.form.label} back={back}>
          <form
            class="max-w-md"
            onSubmit={(event) => {
              event.preventDefault();
              void send(model.values(), false);
            }}
          >
            <For each={props.form.fields}>
              {(field) => (
                <Field
                  field={field}
                  change={props.form.change}
                  value={model.values()[field.key]}
                  set={(value) => model.set(field.key, value)}
                />
              )}
            </For>
            <RestoredNote form={{ isRestored: model.isRestored, discard: cancel }} />
            <Problem text={problem()} />
            <div class={BUTTONS}>
              <Show when={hasFields()}>
                <button class={MAIN_BUTTON} aria-disabled={isBusy()}>
                  Continue
                </button>
              </Show>
              <Show when={!hasFields() && refusal()?.code === "unavailable"}>
                <button type="button" class={QUIET_BUTTON} onClick={sendAsGiven}>
                  Try again
                </button>
              </Show>
              {cancelButton()}
            </div>
          </form>
        </Step>
      }
    >
      <Match when={report()?.question}>
        {(question) => (
          <Step title={`${question().button}?`} back={back}>
            <Lines lines={report()?.lines ?? []} />
            <Problem class="not-empty:mt-3" text={problem()} />
            <div class={BUTTONS}>
              <button
                class={`remote ${question().severe ? WARNING_BUTTON : MAIN_BUTTON}`}
                aria-disabled={isBusy()}
                onClick={() => void send(question().change, true)}
              >
                {sanitizeLine(question().button)}
              </button>
              {cancelButton()}
            </div>
          </Step>
        )}
      </Match>
      <Match when={report()}>
        {(result) => <Result report={result()} close={() => props.close(true)} />}
      </Match>
    </Switch>
  );
}

/** The values without a field name the action and what it is about. Only `form` changes with the shown values. */
function formId({ label, change, fields }: Form): string {
  const changing = ["form", ...fields.map((field) => field.key)];
  const fixed = Object.entries(change).filter(([key]) => !changing.includes(key));
  return JSON.stringify([label, fixed]);
}

function Result(props: { report: ChangeReport; close: () => void }): JSX.Element {
  const [left, setLeft] = createSignal(untrack(() => props.report.actions));
  const [next, setNext] = createSignal<Form>();
  const finish = (hasChanged: boolean) => {
    if (hasChanged && setLeft(left().filter((form) => form !== next())).length === 0) props.close();
    else setNext();
  };
  return (
    <Show
      when={next()}
      keyed
      fallback={
        <Step title="" back={props.close}>
          <Lines lines={props.report.lines} />
          <For each={props.report.credentials}>
            {(credential) => <CredentialField credential={credential} />}
          </For>
          <div class={BUTTONS}>
            <FormButtons forms={left()} open={setNext} />
            <button class={MAIN_BUTTON} onClick={() => props.close()}>
              Done
            </button>
          </div>
        </Step>
      }
    >
      {(form) => <Change form={form} close={finish} />}
    </Show>
  );
}

function Lines(props: { lines: string[] }): JSX.Element {
  return (
    <div role="status" class="space-y-2">
      <For each={props.lines}>{(line) => <p class="remote">{sanitizeLine(line)}</p>}</For>
    </div>
  );
}

function CredentialField(props: { credential: Credential }): JSX.Element {
  const { copy, copied } = useCopy();
  // The web app's own address is known to work, but the user may have opened it on the server or through a tunnel.
  const text = () => {
    const { value, path, url } = props.credential;
    const own = path === undefined ? value : serverUrl(path);
    return sanitizeLine(isLocalLink(own) && url && !isLocalLink(url) ? url : own);
  };
  const label = () => sanitizeLine(props.credential.label);
  return (
    <div class="mt-3">
      <p class="mb-1 font-medium">{label()}</p>
      <div class="flex gap-2">
        <CopyField label={label()} class="font-mono" value={text()} />
        <button class={QUIET_BUTTON} onClick={() => copy(text())}>
          Copy
        </button>
      </div>
      <CopyStatus text={copied()} />
      <Show when={props.credential.path?.startsWith("#") && !isLocalLink(text())}>
        <QrPicture text={text()} class="size-36" />
      </Show>
    </div>
  );
}
