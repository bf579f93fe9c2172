/**
 * Handles pasted text. Links, lists and tables become Markdown, and a button above the composer takes that back. For lines
 * of a log or of code, the button makes a code block, so that their `*` and `_` are not parsed.
 */
import { createMemo, createSignal, type JSX, onCleanup, onMount, Show } from "solid-js";
import { messageTextOf } from "../../../machine/messages/composer";
import type { Room } from "../../../machine/model/state";
import { fenceFor, isInCodeBlock, looksLikeCode } from "../../../text/pastedCode";
import { replaceText } from "../insertText";
import { htmlToMarkdown } from "./htmlToMarkdown";

export function PasteBar(props: { room: Room; area: () => HTMLTextAreaElement }): JSX.Element {
  /** `plain` is what `text` was converted from. */
  const [pasted, setPasted] = createSignal<{ text: string; plain?: string }>({ text: "" });
  const onPaste = (event: ClipboardEvent) => {
    const area = props.area();
    if (event.target !== area || event.defaultPrevented || area.readOnly) return;
    const plain = (event.clipboardData?.getData("text/plain") ?? "").replace(/\r\n?/g, "\n").trimEnd();
    const text = converted(area, event.clipboardData?.getData("text/html") ?? "", plain);
    if (text === null || text === plain) return void setPasted({ text: looksLikeCode(plain) ? plain : "" });
    event.preventDefault();
    replaceText(area, area.selectionStart, area.selectionEnd, text);
    setPasted({ text, plain });
  };
  // The window gets the event after the handler for pasted files.
  onMount(() => window.addEventListener("paste", onPaste));
  onCleanup(() => removeEventListener("paste", onPaste));
  /** The position of the pasted text in the draft, or -1 if that text is gone or is already inside a code block. */
  const place = createMemo(() => {
    const { text } = props.room.draft;
    const at = pasted().text === "" ? -1 : text.indexOf(pasted().text);
    return isInCodeBlock(text, at) ? -1 : at;
  });
  const restore = () => {
    replaceText(props.area(), place(), place() + pasted().text.length, pasted().plain ?? "");
    setPasted({ text: "" });
  };
  const wrap = () => {
    const area = props.area();
    const from = place();
    const to = from + pasted().text.length;
    const fence = fenceFor(pasted().text);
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
          class="text-button text-xs text-muted hover:text-ink"
          onClick={() => (pasted().plain === undefined ? wrap() : restore())}
        >
          {pasted().plain === undefined ? "Make it a code block" : "Paste as plain text"}
        </button>
      </div>
    </Show>
  );
}

function converted(
  { value, selectionStart, selectionEnd }: HTMLTextAreaElement,
  html: string,
  plain: string,
): string | null {
  const before = value.slice(0, selectionStart);
  const after = value.slice(selectionEnd);
  if (isInCodeBlock(value, selectionStart) || messageTextOf(before) === null || before.endsWith("]("))
    return null;
  const markdown = htmlToMarkdown(html, plain);
  if (!markdown?.includes("\n")) return markdown;
  // A list or a table needs lines of its own.
  return `${/.$/.test(before) ? "\n" : ""}${markdown}${/^./.test(after) ? "\n" : ""}`;
}
