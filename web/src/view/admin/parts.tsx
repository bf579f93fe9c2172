/** Parts that the tables, the details and the forms share. */
import { For, type JSX } from "solid-js";
import type { Cell, Form, ListName } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { QUIET_BUTTON } from "../parts/buttonStyles";
import { cellText } from "./cells";

export function CellView(props: { cell: Cell | undefined; list: ListName }): JSX.Element {
  const has = (key: string) => typeof props.cell === "object" && props.cell !== null && key in props.cell;
  return (
    <bdi
      class={
        has("warning")
          ? "rounded bg-warn-soft box-decoration-clone px-1.5 py-0.5 text-warn"
          : has("time")
            ? "whitespace-nowrap"
            : ""
      }
    >
      {cellText(props.cell, props.list)}
    </bdi>
  );
}

export function FormButtons(props: { forms: Form[]; open: (form: Form) => void }): JSX.Element {
  return (
    <For each={props.forms}>
      {(form) => (
        <button type="button" class={`remote text-sm ${QUIET_BUTTON}`} onClick={() => props.open(form)}>
          {sanitizeLine(form.label)}
        </button>
      )}
    </For>
  );
}

/**
 * A step over a list. It takes the focus itself, so that no stray key presses one of its buttons. Escape goes back one
 * step, and does not close the whole view.
 */
export function Step(props: { title: string; back: () => void; children: JSX.Element }): JSX.Element {
  return (
    <div
      ref={(step) =>
        queueMicrotask(() =>
          (step.querySelector<HTMLElement>("input:not([readonly]), select") ?? step).focus(),
        )
      }
      tabindex="-1"
      class="max-w-2xl text-sm outline-none"
      on:keydown={(event) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        event.stopPropagation();
        props.back();
      }}
    >
      {props.title && <h3 class="remote mb-3 text-base font-semibold">{sanitizeLine(props.title)}</h3>}
      {props.children}
    </div>
  );
}
