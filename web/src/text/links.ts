/**
 * Parses links. Only http, https and mailto URLs become links. If a link's text does not show the target's host, the
 * web app shows that host after the link.
 */
import type { Inline } from "./inlineMarkdown";
import { firstChar, isUnspaced } from "./letters";

export interface Link {
  href: string;
  /** The host that the web app shows after the link. Null if the text of the link already shows the host. */
  host: string | null;
  children: Inline[];
}

interface FoundLink {
  label: string;
  href: string;
  host: string | null;
  /** The index of the first character after the link. */
  end: number;
}

/**
 * Matches a URL. The URL ends at whitespace, a quotation mark, or non-Latin punctuation such as `。`, which may follow a
 * link without a space. An apostrophe inside a word belongs to the URL, as in `Duff's_device`.
 */
const BARE_URL =
  /https?:\/\/(?:[^\s<>"`'’“”„‘«»‹›،؛؟।\u3001-\u3003\u3008-\u301f\uff01-\uff0f\uff1a-\uff20\uff3b-\uff3d\uff5b-\uff65]|['’](?=[\p{L}\p{N}_%(]))+/iuy;
/** Punctuation that often follows a link without belonging to it. */
const TRAILING = ".,;:!?…*~";
/**
 * Matches the scheme and the host of a URL. `trimWords` uses it to find where the host ends, because in Chinese or
 * Japanese the next word can follow without a space.
 */
const HOST = /^https?:\/\/(?:[^/?#]*\.)?[a-z0-9-]+(?::\d+)?/i;
const OPENING: Record<string, string> = { ")": "(", "]": "[", "}": "{" };
/** The maximum depth of nested parentheses in a URL; Wikipedia's URLs contain one level. */
const PARENS_MAX = 4;

/** Parses a URL that appears as plain text. */
export function parseBareLink(text: string, at: number, withinUnderscores: boolean): FoundLink | null {
  BARE_URL.lastIndex = at;
  const whole = BARE_URL.exec(text)?.[0];
  if (whole === undefined) return null;
  const label = trimPunctuation(trimWords(whole), withinUnderscores ? `${TRAILING}_` : TRAILING);
  const target = parseSafeUrl(label);
  if (!target || target.protocol === "mailto:") return null;
  return { label, href: target.href, host: hiddenHost(label, target), end: at + label.length };
}

/** Parses `[text](url)`. `open` and `close` are the indexes of the square brackets. */
export function parseMarkdownLink(text: string, open: number, close: number): FoundLink | null {
  const label = text.slice(open + 1, close);
  if (text[close + 1] !== "(" || label.trim() === "") return null;
  const end = endOfAddress(text, close + 2);
  if (end === null) return null;
  const target = parseSafeUrl(text.slice(close + 2, end));
  return target && { label, href: target.href, host: hiddenHost(label, target), end: end + 1 };
}

/**
 * Removes the words that follow a URL without a space, as is usual in Chinese and Japanese. The URL ends at a Chinese
 * or Japanese letter that directly follows the host. It also ends at Hiragana that follows a Latin letter or a digit,
 * because that is a Japanese grammatical particle.
 */
function trimWords(link: string): string {
  const host = HOST.exec(link)?.[0] ?? "";
  if (isUnspaced(firstChar(link.slice(host.length)))) return host;
  const particleStart = link.search(/(?<=[a-z0-9])\p{sc=Hira}/iu);
  return particleStart > 0 ? link.slice(0, particleStart) : link;
}

/** Returns the index of the `)` that ends the URL in `[text](url)`, or null. */
function endOfAddress(text: string, from: number): number | null {
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    const char = text[at] ?? "";
    if (/[\s<>"`]/.test(char)) return null;
    if (char === "(" && ++depth > PARENS_MAX) return null;
    if (char === ")" && depth-- === 0) return at;
  }
  return null;
}

/** Trims the end of a URL: removes the punctuation of the surrounding sentence, and unmatched closing brackets. */
function trimPunctuation(link: string, trailing: string): string {
  const count = new Map<string, number>();
  for (const char of link) count.set(char, (count.get(char) ?? 0) + 1);
  let end = link.length;
  for (; end > 0; end--) {
    const char = link.charAt(end - 1);
    const opening = OPENING[char];
    const excess = (count.get(char) ?? 0) - (count.get(opening ?? "") ?? 0);
    if (opening !== undefined && excess > 0) count.set(char, (count.get(char) ?? 0) - 1);
    else if (!trailing.includes(char)) break;
  }
  return link.slice(0, end);
}

function parseSafeUrl(address: string): URL | null {
  try {
    const url = new URL(address);
    return ["http:", "https:", "mailto:"].includes(url.protocol) ? url : null;
  } catch {
    return null;
  }
}

/**
 * Returns the link's real host, or null if the link's text already begins with that host. The web app shows the host
 * after the link, to expose deceptive link texts such as `https://bank.test@evil.test` or a host name with lookalike
 * letters.
 */
function hiddenHost(label: string, target: URL): string | null {
  const visibleText = label.trim().toLowerCase();
  if (target.protocol === "mailto:") {
    const address = target.pathname.toLowerCase();
    return visibleText === address || visibleText === `mailto:${address}` ? null : shortenHost(address);
  }
  const host = /^(?:https?:\/\/)?([^/?#\s]*)/.exec(visibleText)?.[1] ?? "";
  const port = target.protocol === "https:" ? ":443" : ":80";
  const plain = host.endsWith(port) ? host.slice(0, -port.length) : host;
  return plain === target.host && !/\s/.test(visibleText) ? null : shortenHost(target.host);
}

/** Shortens a long host. It keeps the end, which tells who owns the host. */
function shortenHost(host: string): string {
  return host.length > 60 ? `…${host.slice(-59)}` : host;
}
