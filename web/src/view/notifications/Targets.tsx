/** The addresses to which nodes send what the user has not seen: browsers, ntfy topics and e-mail. */
import { createMemo, For, Show, type JSX } from "solid-js";
import type { ComposerNote, State } from "../../machine/model/state";
import * as changes from "../../machine/panels/notifyChanges";
import type { TargetInfo, TargetText } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { formatDay } from "../parts/displayTime";
import { FIELD, HINT, LINK, Section, SMALL_BUTTON, submitting, useOutcome } from "./parts";
import { NO_CONNECTION } from "../../machine/model/noAnswer";

type Report = (note: ComposerNote) => void;

export function Targets(): JSX.Element {
  const { state, run } = useChat();
  const { report, Outcome } = useOutcome();
  const test = () => {
    report({ text: "Testing…", tone: "info" });
    run(changes.testTargets, report);
  };
  /** Empties and folds a form after a success. */
  const closing = (form: HTMLFormElement) => (note: ComposerNote) => {
    report(note);
    if (note.tone === "warn") return;
    form.reset();
    const details = form.closest("details");
    details?.querySelector("summary")?.focus();
    details?.removeAttribute("open");
  };
  return (
    <Section title="When you are away">
      <p class={HINT}>{obstacle(state) ?? "What you have not seen goes to these addresses."}</p>
      <ol aria-label="Addresses" tabindex="-1" class="outline-none">
        <For each={state.alerts.targets.map(({ id }) => id)}>
          {(id, index) => <Target id={id} number={index() + 1} report={report} />}
        </For>
      </ol>
      <Show when={obstacle(state) === null}>
        <Show when={state.alerts.targets.some((target) => !target.unconfirmed)}>
          <button class={`my-1.5 ${SMALL_BUTTON}`} onClick={test}>
            Send a test
          </button>
        </Show>
        <Show when={state.alerts.kinds.includes("ntfy")}>
          <AddForm
            title="Add an ntfy topic"
            hint="For the ntfy app. Anybody who guesses the name of an open topic can read it."
            submit={(field, form) => run(changes.addNtfy, field("url"), field("token"), closing(form))}
          >
            <Field name="url" type="url" label="Address of the topic" example="https://ntfy.sh/…" required />
            <Field name="token" type="text" label="Access token" example="If the topic needs one" />
          </AddForm>
        </Show>
        <Show when={state.alerts.kinds.includes("mail")}>
          <AddForm
            title="Add an e-mail address"
            hint="One mail lists the mentions and direct messages that stay unseen for 15 minutes."
            submit={(field, form) => run(changes.addMail, field("to"), closing(form))}
          >
            <Field name="to" type="email" label="E-mail address" example="you@example.org" required />
          </AddForm>
        </Show>
      </Show>
      <Outcome />
    </Section>
  );
}

/** Returns why the user cannot add a target, or null. */
function obstacle(state: State): string | null {
  if (state.connection.phase !== "up") return NO_CONNECTION;
  if (!state.isMember) return "Set a password to be notified while the web app is closed.";
  if (!state.connection.isSecure) return "Adding a phone needs https. The terminal client can do it too.";
  return state.alerts.kinds.length === 0 ? "This server sends no notifications." : null;
}

function Target(props: { id: string; number: number; report: Report }): JSX.Element {
  const { state, run } = useChat();
  // A row that is being removed keeps its last content.
  const target = createMemo<TargetInfo>(
    (previous) => state.alerts.targets.find(({ id }) => id === props.id) ?? previous,
    { id: "", kind: "web", name: "", text: "all" },
  );
  const name = () => sanitizeLine(changes.targetName(target()));
  const setText = (field: HTMLSelectElement) => {
    const report = props.report;
    const before = target();
    run(changes.setTargetText, before, field.value as TargetText, (note) => {
      if (note.tone === "warn") field.value = before.text;
      report(note);
    });
  };
  const setOnlyUrgent = (box: HTMLInputElement) => {
    const report = props.report;
    const { id } = target();
    run(changes.setOnlyUrgent, target(), box.checked, (note, context) => {
      box.checked = context.state.alerts.targets.some((saved) => saved.id === id && saved.only_urgent);
      report(note);
    });
  };
  const focusList = (inside: Element) => inside.closest("ol")?.focus();
  const confirm = (field: (name: string) => string, form: HTMLFormElement) => {
    const report = props.report;
    run(changes.confirmMail, props.id, field("code"), (note) => {
      if (note.tone === "info") focusList(form);
      report(note);
    });
  };
  return (
    <li class="py-1.5">
      <div class="flex items-center justify-between gap-3">
        <span class="remote min-w-0 font-medium">
          {props.number}. {name()}
          <Show when={props.id === state.alerts.push?.id}>
            <span class="font-normal text-muted">, this one</span>
          </Show>
        </span>
        <button
          class={`flex-none ${LINK}`}
          aria-label={`Remove ${name()}`}
          onClick={(event) => {
            focusList(event.currentTarget);
            run(changes.removeTarget, target(), props.report);
          }}
        >
          Remove
        </button>
      </div>
      <Show when={!target().unconfirmed}>
        <p class="text-xs text-muted">{confirmationText(target())}</p>
      </Show>
      <Show when={target().problem}>
        {(problem) => <p class="remote text-xs text-bad">Last attempt: {sanitizeLine(problem())}</p>}
      </Show>
      <Show
        when={target().unconfirmed}
        fallback={
          <select
            class={`mt-1 max-w-full text-xs ${FIELD}`}
            aria-label={`What ${name()} shows`}
            value={target().text}
            onChange={(event) => setText(event.currentTarget)}
          >
            <option value="all">Shows the text of all messages</option>
            <option value="open">Shows the text of public rooms only</option>
            <option value="none">Shows only "New message"</option>
          </select>
        }
      >
        <form class="mt-1 flex gap-2" onSubmit={(event) => submitting(confirm)(event)}>
          <input
            name="code"
            class={`min-w-0 ${FIELD}`}
            aria-label="Code from the mail"
            placeholder="Code from the mail"
            inputmode="numeric"
            autocomplete="one-time-code"
            required
          />
          <button class={SMALL_BUTTON}>Confirm</button>
        </form>
      </Show>
      <label class="mt-1 flex items-center gap-2 text-xs pointer-coarse:min-h-11">
        <input
          type="checkbox"
          checked={target().only_urgent === true}
          onChange={(event) => setOnlyUrgent(event.currentTarget)}
        />
        Only pages
      </label>
    </li>
  );
}

function confirmationText({ confirmed_at }: TargetInfo): string {
  return confirmed_at === undefined ? "Never confirmed" : `Confirmed: ${formatDay(confirmed_at)}`;
}

function AddForm(props: {
  title: string;
  hint: string;
  submit: Parameters<typeof submitting>[0];
  children: JSX.Element;
}): JSX.Element {
  return (
    <details>
      <summary class="cursor-pointer rounded py-1 text-accent pointer-coarse:py-3">{props.title}</summary>
      <form class="mb-2" onSubmit={(event) => submitting(props.submit)(event)}>
        <p class={HINT}>{props.hint}</p>
        {props.children}
        <button class={`mt-2 ${SMALL_BUTTON}`}>Add</button>
      </form>
    </details>
  );
}

function Field(props: {
  name: string;
  type: string;
  label: string;
  example: string;
  required?: boolean;
}): JSX.Element {
  return (
    <label class="mt-2 block font-medium">
      {props.label}
      <input
        name={props.name}
        type={props.type}
        class={`mt-1 w-full font-normal ${FIELD}`}
        placeholder={props.example}
        required={props.required}
        autocapitalize="none"
        autocomplete="off"
        spellcheck={false}
      />
    </label>
  );
}
