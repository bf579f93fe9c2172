/** A line between messages, with a day or with "New". */
import type { JSX } from "solid-js";

export function Divider(props: { text: string; accent?: boolean }): JSX.Element {
  return (
    <div
      role="separator"
      data-new-line={props.accent ? "" : undefined}
      class={`flex items-center gap-3 px-4 py-3 text-xs font-medium ${props.accent ? "text-accent" : "text-muted"}`}
    >
      <span class={`h-px flex-1 ${props.accent ? "bg-accent" : "bg-line"}`} />
      {props.text}
      <span class={`h-px flex-1 ${props.accent ? "bg-accent" : "bg-line"}`} />
    </div>
  );
}
