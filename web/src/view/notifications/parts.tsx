/** Parts that the sections of the dialog for notifications share. */
import { createSignal, For, type JSX } from "solid-js";
import type { ComposerNote } from "../../machine/model/state";
import { SAVED_LOCALLY, type ChangeOutcome } from "../../machine/panels/notifyChanges";
import { sanitizeText } from "../../text/sanitize";

export const LINK = "rounded text-accent underline pointer-coarse:min-h-11";
export const SMALL_BUTTON =
  "flex-none rounded-lg border border-line-strong px-2.5 py-1 font-medium hover:bg-hover pointer-coarse:min-h-11";
export const FIELD = "field px-2 py-1 placeholder:text-muted pointer-coarse:min-h-11";
export const HINT = "text-xs text-muted";

export function Section(props: { title: string; children: JSX.Element }): JSX.Element {
  return (
    <section class="mt-4 border-t border-line pt-4 text-sm first:mt-0 first:border-0 first:pt-0">
      <h3 class="mb-1.5 text-xs font-semibold text-muted">{props.title}</h3>
      {props.children}
    </section>
  );
}

/**
 * Returns the `report` for a change, and the line that shows how the last change has ended. `reportBriefly` is for a
 * section that shows the new value itself.
 */
export function useOutcome() {
  const [note, setNote] = createSignal<ChangeOutcome>({ text: "", tone: "info" });
  let line: HTMLParagraphElement | undefined;
  const report = (note: ChangeOutcome) => {
    setNote(note);
    requestAnimationFrame(() => line?.scrollIntoView({ block: "nearest" }));
  };
  const reportBriefly = ({ text, tone }: ComposerNote) =>
    report({ text: tone === "warn" ? text : text.endsWith(SAVED_LOCALLY) ? SAVED_LOCALLY : "", tone });
  const lines = () => (note().lines ?? [note()]).filter(({ text }) => text !== "");
  const Outcome = () => (
    <p ref={line} role="status" class="remote text-xs whitespace-pre-line not-empty:mt-1.5">
      <For each={lines()}>
        {({ text, tone }) => (
          <span class={`block ${tone === "warn" ? "text-bad" : "text-muted"}`}>{sanitizeText(text)}</span>
        )}
      </For>
    </p>
  );
  return { report, reportBriefly, Outcome };
}

/** Returns a form's `onSubmit`, which calls `submit` with a function that reads the fields. */
export function submitting(submit: (field: (name: string) => string, form: HTMLFormElement) => void) {
  return (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    submit((name) => (fields.get(name) as string).trim(), event.currentTarget);
  };
}
