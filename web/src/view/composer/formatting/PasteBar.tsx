/**
 * A small button that appears above the composer after the user has pasted several lines of a log or of code. It wraps
 * these lines in a code block, so that their `*` and `_` are not parsed as Markdown.
 */
import { createMemo, createSignal, onCleanup, onMount, Show, type JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { fenceFor, isInCodeBlock, looksLikeCode } from "../../text/pastedCode";
import { replaceText } from "./insertText";

export function PastedCodeBar(props: { room: Room }): JSX.Element {
  const [pasted, setPasted] = createSignal("");
  onMount(() => {
    const onPaste = (event: ClipboardEvent) => {
      if (!(event.target as Element).matches("[data-composer]")) return;
      const text = (event.clipboardData?.getData("text/plain") ?? "").replace(/\r\n?/g, "\n").trimEnd();
      setPasted(looksLikeCode(text) ? text : "");
    };
    document.addEventListener("paste", onPaste);
    onCleanup(() => document.removeEventListener("paste", onPaste));
  });
  /** The position of the pasted text in the draft, or -1 if that text is gone or is already inside a code block. */
  const place = createMemo(() => {
    const { text } = props.room.draft;
    const at = pasted() === "" ? -1 : text.indexOf(pasted());
    return isInCodeBlock(text, at) ? -1 : at;
  });
  const wrap = () => {
    const area = document.querySelector<HTMLTextAreaElement>("[data-composer]");
    if (!area) return;
    const from = place();
    const to = from + pasted().length;
    const fence = fenceFor(pasted());
    const isLineEnd = (char: string | undefined) => char === undefined || char === "\n";
    const { value } = area;
    // Inserts just the two fences instead of replacing the pasted text with a fenced copy. Chromium would need seconds
    // to insert thousands of lines as one undo step.
    replaceText(area, to, to, `\n${fence}${isLineEnd(value[to]) ? "" : "\n"}`);
    replaceText(area, from, from, `${isLineEnd(value[from - 1]) ? "" : "\n"}${fence}\n`);
    area.setSelectionRange(area.value.length, area.value.length);
  };
  return (
    <Show when={place() >= 0}>
      <div class="flex justify-end px-2 py-1">
        <button
          type="button"
          class="rounded px-1 text-[13px] text-muted underline hover:text-ink pointer-coarse:min-h-11"
          onClick={wrap}
        >
          Make it a code block
        </button>
      </div>
    </Show>
  );
}
