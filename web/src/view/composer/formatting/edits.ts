/** The changes that the formatting keys and buttons make to a text. Applied again, most take themselves back. */
import { fenceFor, isInCodeBlock } from "../../../text/pastedCode";

export interface Field {
  value: string;
  selectionStart: number;
  selectionEnd: number;
}

/** Replaces the range from `from` to `to`, and then selects `select`. */
export interface Edit {
  from: number;
  to: number;
  text: string;
  select: [number, number];
}

/** Puts `mark` around the selection. Markdown needs the marks on each line, and without spaces inside. */
export function wrap({ value, selectionStart: from, selectionEnd: to }: Field, mark: string): Edit {
  while (from < to && /\s/.test(value.charAt(from))) from++;
  while (from < to && /\s/.test(value.charAt(to - 1))) to--;
  const selected = value.slice(from, to);
  const size = mark.length;
  // Two stars are bold, and not italic twice.
  const isMark = (stars = "") => mark !== "*" || stars.length % 2 === 1;
  const closes = value.startsWith(mark, to) && isMark(/^\*+/.exec(value.slice(to))?.[0]);
  if (closes && value.slice(0, from).endsWith(mark)) {
    const text = selected.replaceAll(`${mark}\n`, "\n").replaceAll(`\n${mark}`, "\n");
    return { from: from - size, to: to + size, text, select: [from - size, from - size + text.length] };
  }
  // The user has typed between the marks, and goes on behind them.
  if (closes && from === to && /\S/.test(value.charAt(from - 1)))
    return { from, to, text: "", select: [to + size, to + size] };
  const text = selected === "" ? mark + mark : selected.replace(/\S(.*\S)?/g, `${mark}$&${mark}`);
  return { from, to, text, select: [from + size, from + text.length - size] };
}

/** Begins each selected line with `prefix`, in which a 1 counts up. */
export function prefixLines(field: Field, prefix: string): Edit {
  const { from, to, lines } = selectedLines(field);
  const pattern = new RegExp(`^${prefix.replace("1.", "\\d+\\.")}`);
  const removes = lines.every((line) => pattern.test(line));
  const bare = (line: string) => (prefix === "> " ? line : line.replace(/^([-*]|\d+\.) /, ""));
  const text = lines
    .map((line, at) => (removes ? line.replace(pattern, "") : prefix.replace("1", `${at + 1}`) + bare(line)))
    .join("\n");
  const end = from + text.length;
  return { from, to, text, select: [field.selectionStart === field.selectionEnd ? end : from, end] };
}

export function codeBlock(field: Field): Edit {
  const { from, to, lines } = selectedLines(field);
  const code = lines.join("\n");
  const fence = fenceFor(code);
  const text = `${fence}\n${code}\n${fence}`;
  const size = fence.length + 1;
  if (from >= size && field.value.startsWith(text, from - size))
    return { from: from - size, to: to + size, text: code, select: [from - size, to - size] };
  return { from, to, text, select: [from + size, to + size] };
}

/** Makes the selection a link, and selects the part that the user still has to type. */
export function link({ value, selectionStart: from, selectionEnd: to }: Field): Edit {
  const selected = value.slice(from, to);
  if (/^(https?:\/\/\S+)?$/.test(selected))
    return { from, to, text: `[text](${selected || "https://"})`, select: [from + 1, from + 5] };
  const text = `[${selected}](https://)`;
  return { from, to, text, select: [to + 3, from + text.length - 1] };
}

/** Returns the line break that continues a list, or ends it after an empty item; null outside of a list. */
export function continueList({ value, selectionStart: from, selectionEnd: to }: Field): Edit | null {
  const start = value.slice(0, from).lastIndexOf("\n") + 1;
  const [marker] = /^ *([-*]|\d{1,8}\.) (\[[ xX]\] )?/.exec(value.slice(start, from)) ?? [];
  if (marker === undefined || isInCodeBlock(value, from)) return null;
  if (value.slice(start).split("\n", 1)[0] === marker)
    return { from: start, to, text: "", select: [start, start] };
  const text = `\n${marker.replace(/\d+/, (number) => `${Number(number) + 1}`).replace(/x/i, " ")}`;
  return { from, to, text, select: [from + text.length, from + text.length] };
}

function selectedLines({ value, selectionStart, selectionEnd }: Field) {
  const from = value.slice(0, selectionStart).lastIndexOf("\n") + 1;
  const to = `${value}\n`.indexOf("\n", Math.max(selectionStart, selectionEnd - 1));
  return { from, to, lines: value.slice(from, to).split("\n") };
}
