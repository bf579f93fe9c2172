/**
 * Handles pasted text. Links, lists and tables become Markdown, and a button above the composer takes that back. For lines
 * of a log or of code, the button makes a code block, so that their `*` and `_` are not parsed.
 */
import { createMemo, createSignal, type JSX, onCleanup, onMount, Show } from "solid-js";
import { messageTextOf } from "../../../machine/messages/composer";
import type { Room } from "../../../machine/model/state";
import { fenceFor, isInCodeBlock, looksLikeCode } from "../../../text/pastedCode";
import { replaceText } from "../insertText";
import type { htmlToMarkdown } from "./htmlToMarkdown";

/** The first paste of formatted text loads the converter. */
let convert: typeof htmlToMarkdown | undefined;

/** The composer's text before and after the place of a paste. */
interface Surroundings {
  before: string;
  after: string;
}

export function PasteBar(props: { room: Room; area: () => HTMLTextAreaElement }): JSX.Element {
  /** `plain` is what `text` was converted from. */
  const [pasted, setPasted] = createSignal<{ text: string; plain?: string }>({ text: "" });
  const onPaste = (event: ClipboardEvent) => {
    const area = props.area();
    if (event.target !== area || event.defaultPrevented || area.readOnly) return;
    const whole = (event.clipboardData?.getData("text/plain") ?? "").replace(/\r\n?/g, "\n");
    const plain = whole.trimEnd();
    const html = event.clipboardData?.getData("text/html") ?? "";
    const before = area.value.slice(0, area.selectionStart);
    const after = area.value.slice(area.selectionEnd);
    /** Puts the Markdown between `before` and `after`. Returns false if the plain text is as good. */
    const insertMarkdown = (): boolean => {
      const text = converted({ before, after }, html, plain);
      if (text === null || text === plain) return false;
      replaceText(area, before.length, area.value.length - after.length, text);
      setPasted({ text, plain });
      return true;
    };
    if (insertMarkdown()) return event.preventDefault();
    setPasted({ text: looksLikeCode(plain) ? plain : "" });
    if (html === "" || convert) return;
    // Meanwhile the browser pastes the plain text. That stays if the user goes on before the converter has loaded.
    import("./htmlToMarkdown").then(
      (part) => {
        convert = part.htmlToMarkdown;
        if (document.activeElement === area && area.value === before + whole + after) insertMarkdown();
      },
      () => undefined,
    );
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

function converted({ before, after }: Surroundings, html: string, plain: string): string | null {
  if (isInCodeBlock(before + after, before.length) || messageTextOf(before) === null || before.endsWith("]("))
    return null;
  const markdown = convert?.(html, plain) ?? null;
  if (!markdown?.includes("\n")) return markdown;
  // A list or a table needs lines of its own.
  return `${/.$/.test(before) ? "\n" : ""}${markdown}${/^./.test(after) ? "\n" : ""}`;
}
