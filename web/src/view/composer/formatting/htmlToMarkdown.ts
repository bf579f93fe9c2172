/**
 * Turns copied HTML into this chat's Markdown. A library would escape signs as CommonMark does, and here those backslashes
 * would be shown. `DOMParser` runs no script and loads nothing.
 */
import { fenceFor } from "../../../text/pastedCode";

/** Longer HTML is far too long for a message, and is pasted as plain text. */
const HTML_CHARS_MAX = 1_000_000;

const BLOCK = /^(P|DIV|H[1-6]|LI|TR|D[TD]|SECTION|ARTICLE|HEADER|FOOTER|CAPTION|FIGCAPTION)$/;
const MARKS: Record<string, string> = { B: "**", STRONG: "**", I: "*", EM: "*", S: "~~", DEL: "~~" };

/** Returns null if the plain text is as good, because there is no link, list or table, or if it has more words. */
export function htmlToMarkdown(html: string, plain: string): string | null {
  // Some browsers copy an address as a link with the title of its web page.
  if (html.length > HTML_CHARS_MAX || !/<(a|li|table)\b/i.test(html) || /^https?:\S+$/.test(plain.trim()))
    return null;
  const { body } = new DOMParser().parseFromString(html, "text/html");
  for (const unseen of body.querySelectorAll("script, style, title, template, [hidden]")) unseen.remove();
  const hasLink = [...body.querySelectorAll("a")].some(
    (link) => addressOf(link) && link.textContent.trim() !== "" && !link.closest("pre"),
  );
  if (!hasLink && !body.querySelector("li") && ![...body.querySelectorAll("table")].some(cellsOf))
    return null;
  if ([...body.querySelectorAll("[style*=white-space]")].some(hasLayoutInSpaces)) return null;
  for (const line of body.querySelectorAll(":is(pre, code) :is(br, div, p, li)"))
    if (line.tagName === "BR") line.replaceWith("\n");
    else if (!line.textContent.endsWith("\n") && !line.querySelector("br, div, p, li")) line.append("\n");
  const markdown = convertChildren(body).trim();
  // Styles can change the case of letters, and marks can stand within a word.
  const kept = markdown.toLowerCase().replace(/[*~`[]|\]\(http[^\s)]*\)/g, "");
  const words = new Set(
    plain
      .toLowerCase()
      .replace(/^\s*\w{1,3}[.)]\s/gm, "")
      .match(/[\p{L}\p{N}]+/gu),
  );
  return [...words].every((word) => kept.includes(word)) ? markdown : null;
}

/** Logs and diffs keep their lines and indentation by a style, which Markdown would lose. */
function hasLayoutInSpaces(element: Element): boolean {
  const keepsSpaces = /white-space[a-z-]*:\s*(pre|break)/.test(element.getAttribute("style") ?? "");
  return keepsSpaces && !element.closest("pre") && /\S\s*\n\s*\S|^(\t| {2})/.test(element.textContent);
}

/** A block has a line break at each end, which it shares with its neighbours. */
function convertChildren(parent: Node): string {
  let text = "";
  for (const child of parent.childNodes) {
    const next = convert(child);
    text += text.endsWith("\n") && child.nodeName !== "BR" ? next.replace(/^[ \n]/, "") : next;
  }
  return text;
}

function convert(node: Node): string {
  if (node instanceof Text) return node.data.replace(/\s+/g, " ");
  if (!(node instanceof HTMLElement)) return "";
  const cells = node instanceof HTMLTableElement && cellsOf(node);
  if (cells) return table(node, cells);
  const inner = () => convertChildren(node);
  switch (node.tagName === "CODE" && node.textContent.includes("\n") ? "PRE" : node.tagName) {
    case "BR":
      return "\n";
    case "IMG":
      return node.getAttribute("alt") ?? "";
    case "A":
      return aroundWords(inner(), (label) => markdownLink(label, addressOf(node)));
    case "CODE":
      return node.querySelector("a")
        ? inner()
        : aroundWords(node.textContent, (code) => (code.includes("`") ? `\`\` ${code} \`\`` : `\`${code}\``));
    case "PRE":
      return [
        "",
        fenceFor(node.textContent),
        node.textContent.trimEnd(),
        fenceFor(node.textContent),
        "",
      ].join("\n");
    case "UL":
    case "OL":
      return list(node);
    case "BLOCKQUOTE":
      return `\n${inner().trim().replace(/^/gm, "> ")}\n`;
    case "TD":
    case "TH":
      return `${inner()} `;
  }
  // Google Docs puts all that it copies into a `b` that is not bold.
  const isPlain = /font-weight:\s*normal/.test(node.getAttribute("style") ?? "");
  const mark = isPlain ? "" : /^H\d$/.test(node.tagName) ? "**" : (MARKS[node.tagName] ?? "");
  const text = aroundWords(inner(), (words) =>
    words.includes("\n") || words.startsWith(mark) ? words : mark + words + mark,
  );
  return BLOCK.test(node.tagName) ? `\n${text.trim()}\n` : text;
}

/** Changes a text without the spaces at its ends. */
function aroundWords(text: string, change: (words: string) => string): string {
  return text.replace(/\S([^]*\S)?/, (words) => change(words));
}

function addressOf(link: Element): string {
  const address = link.getAttribute("href")?.trim() ?? "";
  return /^(https?:\/\/|mailto:)/i.test(address) ? address : "";
}

function markdownLink(label: string, address: string): string {
  if (address === "" || [label, `${label}/`, `mailto:${label}`].includes(address)) return label;
  if (address.startsWith("mailto:")) return `${label} (${address.slice(7)})`;
  const encoded = address.replace(/[ ()|]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  return `[${label.replace(/\s+/g, " ")}](${encoded})`;
}

function list(element: HTMLElement): string {
  let number = element instanceof HTMLOListElement ? element.start : null;
  const items = [...element.children].map((child) => {
    // Office programs put a nested list beside its item.
    const marker = child.tagName !== "LI" ? "   " : number === null ? "- " : `${number++}. `;
    return (
      marker +
      convert(child)
        .trim()
        .replaceAll("\n", `\n${" ".repeat(marker.length)}`)
    );
  });
  return `\n${items.join("\n")}\n`;
}

type Cells = (Element | null)[][];

/** Returns the cells by row and column, with null where a merged cell continues. Returns null for a table that is only a layout. */
function cellsOf(element: HTMLTableElement): Cells | null {
  const cells: Cells = Array.from(element.rows, () => []);
  const filled = new Set<number>();
  cells.forEach((row, top) => {
    let column = 0;
    for (const cell of element.rows[top]?.cells ?? []) {
      while (row[column] !== undefined) column++;
      for (const covered of cells.slice(top, top + (cell.rowSpan || cells.length)))
        for (let at = 0; at < cell.colSpan; at++) covered[column + at] = null;
      row[column] = cell;
      if (cell.textContent.trim() !== "") filled.add(column);
    }
  });
  return filled.size > 1 && cells.length > 1 && !element.querySelector("table, pre") ? cells : null;
}

function table({ caption }: HTMLTableElement, cells: Cells): string {
  const length = cells.reduce((widest, row) => Math.max(widest, row.length), 0);
  const content = (cell?: Element | null) =>
    cell ? convertChildren(cell).trim().replace(/\s+/g, " ").replaceAll("|", "\\|") : "";
  const lines = cells.map((row) => `| ${Array.from({ length }, (_, at) => content(row[at])).join(" | ")} |`);
  lines.splice(1, 0, `|${"---|".repeat(length)}`);
  return `${caption ? convert(caption) : "\n"}${lines.join("\n")}\n\n`;
}
