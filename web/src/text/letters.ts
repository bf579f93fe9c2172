/**
 * Classifies letters of all writing systems, for finding names and parsing Markdown. The terminal client follows the
 * same rules.
 */

/**
 * Matches a letter, a digit, a combining mark, a zero-width joiner or non-joiner, or the Tibetan syllable separator.
 * Variation selectors and the combining marks that change an emoji's look do not match.
 */
export const LETTER = "(?![\\ufe00-\\ufe0f\\u20d0-\\u20ff])[\\p{Alpha}\\p{N}\\p{M}\\u200c\\u200d\\u0f0b]";

/**
 * Writing systems that have no spaces between words, or that attach grammatical particles to a word, as Korean does.
 */
const UNSPACED = ["Han", "Hira", "Kana", "Hang", "Thai", "Laoo", "Khmr", "Mymr"].map(
  (script) => new RegExp(`\\p{scx=${script}}`, "u"),
);
const IS_LETTER = new RegExp(`^${LETTER}`, "u");

export function isLetter(char: string): boolean {
  return IS_LETTER.test(char);
}

/** Returns whether a character is a letter of a script in `UNSPACED`. */
export function isUnspaced(char: string): boolean {
  return char >= "\u0e00" && isLetter(char) && UNSPACED.some((script) => script.test(char));
}

/** Returns whether two neighbouring letters can belong to the same word in a text without spaces between words. */
export function isSameScript(one: string, other: string): boolean {
  return /\p{M}/u.test(other) || UNSPACED.some((script) => script.test(one) && script.test(other));
}

/** Returns the last character of a text, or an empty string. */
export function lastChar(text: string): string {
  return Array.from(text.slice(-2)).at(-1) ?? "";
}

/** Returns the first character of a text, or an empty string. */
export function firstChar(text: string): string {
  return Array.from(text.slice(0, 2))[0] ?? "";
}
