/** The text of a message. It is never inserted as HTML. */
import { createMemo, type JSX } from "solid-js";
import { sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { MarkdownBlocks } from "./Markdown";
import { parseMarkdown } from "../../text/markdown";

/** Matches one to three emoji without other text; these are shown large. */
const FEW_EMOJI =
  /^(?:\p{Extended_Pictographic}(?:\ufe0f|\u200d\p{Extended_Pictographic}|[\u{1f3fb}-\u{1f3ff}])*\s*){1,3}$/u;

export function MessageText(props: {
  text: string;
  edited: number | null;
  isUnfolded?: boolean;
}): JSX.Element {
  const text = createMemo(() => sanitizeText(props.text));
  const large = () => text().length < 50 && FEW_EMOJI.test(text());
  return (
    <div class={`remote message-text ${large() ? "text-3xl leading-snug" : ""}`} dir="auto">
      {renderMarkdown(text(), props.isUnfolded)}
      {props.edited !== null && (
        <time
          class="ml-1.5 text-xs text-muted"
          datetime={isoTime(props.edited)}
          title={`Edited ${fullTime(props.edited)}`}
        >
          (edited)
        </time>
      )}
    </div>
  );
}

/** `MarkdownBlocks` reads its blocks only once, so each new text needs a new instance. */
function renderMarkdown(text: string, isUnfolded = false): JSX.Element {
  return <MarkdownBlocks blocks={parseMarkdown(text)} nested={isUnfolded} />;
}
