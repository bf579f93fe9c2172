/** Shows details on one line, as in "external · on call · away". Each has its own direction, and is cut at its own end. */
import { Index, type JSX } from "solid-js";
import { sanitizeLine } from "../../text/sanitize";

export function DetailsLine(props: {
  details: (string | false | null | undefined)[];
  class: string;
}): JSX.Element {
  const shown = () => props.details.flatMap((detail) => (detail ? sanitizeLine(detail) : []));
  return (
    <span class={`remote line-of-parts ${props.class}`} title={shown().join(" · ")}>
      <Index each={shown()}>
        {(detail, at) => (
          <>
            {at > 0 && " · "}
            <span>{detail()}</span>
          </>
        )}
      </Index>
    </span>
  );
}
