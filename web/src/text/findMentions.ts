/**
 * Finds mentions of a name in a text: whole words, with or without an `@`. The terminal client follows the same rule
 * (`mention_match.rs`).
 */
import { firstChar, isLetter, isSameScript, isUnspaced, lastChar, LETTER } from "./letters";

/**
 * How many characters before and after a name to examine. This limit keeps the running time linear in the text's
 * length.
 */
const CONTEXT_CHARS = 64;

/** Matches the part of a path or URL that precedes a name. */
const PATH_START = /[^\s()[\]{}<>"'`,;!?*|=]*$/;

/**
 * Hebrew and Arabic attach words such as "and", "that", "to" and "the" to the next word. Matches such a prefix, without its
 * vowel marks.
 */
const PREFIX = /^(?:ו?(?:כ?ש)?[בלכמ]?ה?|[وف]?(?:لل|[بكل])?(?:ال)?)$/;

/** Matches the last word of a text, as far as it is not ASCII, and a hyphen behind it. */
const LAST_WORD = new RegExp(`((?:(?!\\w)${LETTER})+)-?$`, "u");

/**
 * Returns the ranges that mention the name, including the `@`. Names inside code spans, code blocks and links are not
 * mentions, but this function cannot detect those, so callers must remove them first.
 */
export function findMentions(text: string, name: string): { from: number; to: number }[] {
  const found: { from: number; to: number }[] = [];
  if (name === "") return found;
  for (const { 0: matched, index } of text.matchAll(namePattern(name))) {
    const to = index + matched.length;
    const hasAtSign = text[index - 1] === "@";
    const from = hasAtSign ? index - 1 : index;
    if (isWordStart(text, from, hasAtSign, matched) && isWordEnd(text, to, hasAtSign, matched))
      found.push({ from, to });
  }
  return found;
}

/** Returns the ranges that mention any of the names, in the order of the text and without overlaps. */
export function findMentionsOf(names: string[], text: string): { from: number; to: number }[] {
  const found = names.flatMap((name) => findMentions(text, name));
  // If two ranges begin at the same index, the longer one is kept.
  found.sort((a, b) => a.from - b.from || b.to - a.to);
  let end = 0;
  return found.filter(({ from, to }) => {
    if (from < end) return false;
    end = to;
    return true;
  });
}

/** Returns whether a name at this position begins a word, or follows a Hebrew or Arabic prefix that does. */
export function isWordStart(text: string, from: number, hasAtSign: boolean, name: string): boolean {
  const head = text.slice(Math.max(0, from - CONTEXT_CHARS), from);
  return (
    endsAtWordStart(head, hasAtSign, name) || ((hasAtSign || name.startsWith("@")) && endsWithPrefix(head))
  );
}

/** Returns whether the text ends with a Hebrew or Arabic prefix, after which an `@` can begin a mention. */
export function endsWithPrefix(text: string): boolean {
  const word = LAST_WORD.exec(text);
  // U+0640 is a stroke that lengthens an Arabic letter, as writers do with a prefix before a foreign word.
  const letters = word?.[1]?.replace(/[\p{M}\u0640]/gu, "");
  return !!letters && PREFIX.test(letters) && endsAtWordStart(text.slice(0, word?.index), true, "");
}

function endsAtWordStart(text: string, hasAtSign: boolean, name: string): boolean {
  // Skips underscores before the name, because they may be Markdown marks for italics, as in `_ann_`.
  const head = text.replace(/_+$/, "");
  const before = lastChar(head);
  if (before === "") return true;
  if (/[#@\\.-]/.test(before)) return false;
  // `ann/bob` names two people, but `/home/ann` and `example.com/ann` name none.
  if (before === "/") return !/^\/|[.:~\\]/.test(PATH_START.exec(head)?.[0] ?? "");
  if (!isLetter(before)) return true;
  return isUnspaced(before) && (hasAtSign || !isSameScript(before, firstChar(name)));
}

function isWordEnd(text: string, to: number, hasAtSign: boolean, name: string): boolean {
  const rest = text.slice(to, to + CONTEXT_CHARS).replace(/^_+/, "");
  const next = firstChar(rest);
  // In `ann.smith`, `ann@example.com` or `ann-marie`, a letter follows the `.`, `@` or `-`, so `ann` is only part of a
  // longer word. Without such a letter, the character is punctuation, such as a full stop.
  if (/^[.@-]/.test(next)) return !isLetter(firstChar(rest.slice(1)));
  if (!isLetter(next)) return true;
  return isUnspaced(next) && !/\p{M}/u.test(next) && (hasAtSign || !isSameScript(lastChar(name), next));
}

/** Matches the name case-insensitively, and treats the dotted and dotless Turkish i as the same letter. */
function namePattern(name: string): RegExp {
  const escaped = name.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  return new RegExp(escaped.replace(/[iıİ]/gi, "[iıİ]"), "giu");
}

/**
 * Returns the leading `@name` of `run`, a string in which other words may follow the name without a space. The name
 * ends where a writing system without spaces begins: `@annさん` gives `@ann`.
 */
export function mentionedName(run: string): string {
  const chars = Array.from(run);
  const end = chars.findIndex(
    (char, at) => at > 1 && isUnspaced(char) && !isSameScript(chars[at - 1] ?? "", char),
  );
  return end < 0 ? run : chars.slice(0, end).join("");
}

/** Returns whether the name in this range begins a line, and a colon or a comma of any keyboard follows it. */
export function isAddress(text: string, { from, to }: { from: number; to: number }): boolean {
  return (from === 0 || text[from - 1] === "\n") && /[:,：，、،]/.test(text[to] ?? "");
}
