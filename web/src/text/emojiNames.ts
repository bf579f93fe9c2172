/**
 * Replaces names such as `:tada:` by their emoji. The terminal client and webhooks follow the same rules
 * (`slack_markup/emoji.rs`), from which `emojiNames.json` is generated. This module is loaded on first use.
 */
import table from "./emojiNames.json";
import { splitSkinTones, withSkinTones } from "./emojiSkinTones";

export const EMOJI_BY_NAME: ReadonlyMap<string, string> = new Map(Object.entries(table));

const NAME = /:([\w+-]{1,100}):/y;
/** A name of at most this length may be a part of an address, as `ab` in a MAC address or `100` in one of IPv6. */
const ADDRESS_PART_CHARS_MAX = 4;
const OPENING_FENCE = /^[ \t>*-]*(?:(`{3,})[^`]*|(~{3,})[^~]*)$/;
/** Matches the rest of a URL, inline code, or else backticks that nothing closes. */
const CODE_OR_URL = /:\/\/[^\s<>`]*|(`+)(?!`)(?:[^]*?[^`]\1(?!`))?/y;

/** Converts the names outside code and URLs. Unknown names stay. */
export function withEmoji(text: string): string {
  const lines: string[] = [];
  let fence = "";
  for (const line of text.split("\n")) {
    if (fence === "") {
      const opening = OPENING_FENCE.exec(line);
      fence = opening?.[1] ?? opening?.[2] ?? "";
      lines.push(opening ? line : convertLine(line));
    } else {
      if (line.trimEnd().endsWith(fence)) fence = "";
      lines.push(line);
    }
  }
  return lines.join("\n");
}

function convertLine(line: string): string {
  let result = "";
  let emojiEnd = -1;
  let at = 0;
  while (at < line.length) {
    const found = readShortcode(line, at, at === emojiEnd);
    if (found) {
      result += found.text;
      at = found.end;
      emojiEnd = found.end;
    } else {
      const unchanged = matchAt(CODE_OR_URL, line, at)?.[0] ?? line.charAt(at);
      result += unchanged;
      at += unchanged.length;
    }
  }
  return result;
}

/**
 * Reads `:name:` with the skin tone after it. Returns the emoji, or an unknown name as it was typed. Colons inside a
 * word, a path or an address enclose no emoji.
 */
function readShortcode(
  line: string,
  at: number,
  followsEmoji: boolean,
): { text: string; end: number } | null {
  const base = matchAt(NAME, line, at)?.[1];
  if (base === undefined) return null;
  const before = line[at - 1] ?? " ";
  if (!followsEmoji && (isWordCharacter(before) || ":/\\=".includes(before))) return null;

  const tone = matchAt(NAME, line, at + base.length + 2)?.[1];
  const name = tone?.startsWith("skin-tone-") ? `${base}::${tone}` : base;
  const end = at + name.length + 2;
  const next = line[end] ?? " ";
  const goesOn = next === ":" ? matchAt(NAME, line, end) === null : isWordCharacter(next);
  if (goesOn && base.length <= ADDRESS_PART_CHARS_MAX) return null;

  const emoji = emojiNamed(name);
  if (emoji !== undefined) return { text: emoji, end };
  return isWordCharacter(next) ? null : { text: `:${name}:`, end };
}

function emojiNamed(name: string): string | undefined {
  const { base, tones } = splitSkinTones(name);
  const emoji = EMOJI_BY_NAME.get(base) ?? EMOJI_BY_NAME.get(base.replaceAll("-", "_"));
  return emoji && withSkinTones(emoji, tones);
}

/** Scripts from U+0E00 on, such as Japanese, have no spaces between words. */
function isWordCharacter(char: string): boolean {
  return char < "\u0e00" && /[\p{Alphabetic}\p{N}]/u.test(char);
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}
