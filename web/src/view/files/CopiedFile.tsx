/** A file while there is no server: its text from the offline copy, or that the copy lacks it. */

import { Show, type JSX } from "solid-js";
import type { Attachment } from "../../text/fileLinks";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { useChat } from "../context";

export function CopiedFile(props: { file: Attachment }): JSX.Element {
  const { state } = useChat();
  const text = (): string | null => state.offline.copy.files[props.file.path] ?? null;
  return (
    <div class="w-full max-w-2xl overflow-hidden rounded-xl border border-line bg-shade text-xs">
      <p class="remote px-3 py-2">
        <span class="text-sm font-medium">{sanitizeLine(props.file.name)}</span>{" "}
        <span class="text-muted">
          {text() === null ? "is not in the offline copy" : "from the offline copy"}
        </span>
      </p>
      <Show when={text()}>
        {(all) => (
          <pre
            tabindex="0"
            dir="ltr"
            class="max-h-96 overflow-auto border-t border-line bg-paper px-3 py-2 font-mono whitespace-pre-wrap -outline-offset-2"
            onKeyDown={(event) => /^(Arrow|Page|Home|End)/.test(event.key) && event.stopPropagation()}
          >
            {sanitizeText(all())}
          </pre>
        )}
      </Show>
    </div>
  );
}
