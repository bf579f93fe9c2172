/** The formats, each with its key and the path of its icon. */
import { replaceText } from "../insertText";
import { codeBlock, type Edit, type Field, link, prefixLines, wrap } from "./edits";

interface Format {
  name: string;
  key: string;
  icon: string;
  edit: (field: Field) => Edit;
}

/** On a Mac, Ctrl+B and Ctrl+E move the caret. */
export const COMMAND_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "Cmd" : "Ctrl";

export const FORMATS: Format[] = [
  {
    name: "Bold",
    key: "B",
    icon: "M7 5h6a3.5 3.5 0 0 1 0 7H7zM7 12h7a3.5 3.5 0 0 1 0 7H7z",
    edit: (field) => wrap(field, "**"),
  },
  { name: "Italic", key: "I", icon: "M10 5h8M6 19h8M14 5l-4 14", edit: (field) => wrap(field, "*") },
  { name: "Code", key: "E", icon: "M9 7l-5 5 5 5M15 7l5 5-5 5", edit: (field) => wrap(field, "`") },
  { name: "Code block", key: "Shift+E", icon: "M3 5h18v14H3zM7 10l2 2-2 2M12 15h4", edit: codeBlock },
  {
    name: "Strikethrough",
    key: "Shift+X",
    icon: "M4 12h16M16.5 7C15 4 7.5 4 7.5 8.5M7.5 17c1.5 3 9 3 9-1.5",
    edit: (field) => wrap(field, "~~"),
  },
  {
    name: "Link",
    key: "Shift+U",
    icon: "M10 8H7a4 4 0 0 0 0 8h3M14 8h3a4 4 0 0 1 0 8h-3M9 12h6",
    edit: link,
  },
  {
    name: "Bulleted list",
    key: "Shift+8",
    icon: "M9 6h11M9 12h11M9 18h11M4 6h.5M4 12h.5M4 18h.5",
    edit: (field) => prefixLines(field, "- "),
  },
  {
    name: "Numbered list",
    key: "Shift+7",
    icon: "M11 7h9M11 17h9M4 5l2-1v6M4 15c1-2 4-1 2.5 1.5L4 20h3.5",
    edit: (field) => prefixLines(field, "1. "),
  },
  {
    name: "Quote",
    key: "Shift+9",
    icon: "M5 5v14M10 8h10M10 12h10M10 16h6",
    edit: (field) => prefixLines(field, "> "),
  },
];

export function formatOfKey(event: KeyboardEvent): Format | undefined {
  if (!(COMMAND_KEY === "Cmd" ? event.metaKey : event.ctrlKey) || event.altKey) return undefined;
  // Shift and non-Latin layouts change a key's character.
  const key = /^[a-z]$/i.test(event.key) ? event.key.toUpperCase() : event.code.replace(/^(Key|Digit)/, "");
  return FORMATS.find((format) => format.key === (event.shiftKey ? `Shift+${key}` : key));
}

export function applyEdit(area: HTMLTextAreaElement, { from, to, text, select }: Edit): void {
  if (area.readOnly) return;
  area.focus();
  if (from < to || text !== "") replaceText(area, from, to, text);
  area.setSelectionRange(...select);
}
