/** A person's one name, with the marks for apps and external members. Only the full name shrinks, so it hides no mark. */
import { createMemo, type JSX } from "solid-js";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { ExternalMark } from "./ExternalMark";

export function PersonName(props: {
  name: string;
  uid: string;
  class?: string;
  onClick?: () => void;
}): JSX.Element {
  const { state } = useChat();
  const shown = createMemo(() => state.directory.shownName(props.name, props.uid));
  return (
    <>
      <span
        class={`remote min-w-0 truncate font-semibold ${props.class ?? ""}`}
        title={`@${sanitizeLine(props.name)}`}
        onClick={() => props.onClick?.()}
      >
        {sanitizeLine(shown().title)}
      </span>
      {shown().handle && (
        <span class="remote max-w-1/2 flex-none truncate text-xs text-muted">
          {sanitizeLine(shown().handle ?? "")}
        </span>
      )}
      {state.directory.isApp(props.uid) && <span class="app-mark">app</span>}
      <ExternalMark uid={props.uid} />
    </>
  );
}
