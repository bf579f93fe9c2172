/** Removes characters from other users' texts that would hide something or change how the text around them looks. */

/**
 * Matches control characters (except line feeds and tabs), bidirectional formatting characters, and other invisible
 * characters. Zero-width joiners, variation selectors and Unicode tag characters do not match, because emoji and some
 * writing systems need them.
 */
const INVISIBLE =
  /(?![\t\n\u180b-\u180d\u200c\u200d\ufe00-\ufe0f\u{e0020}-\u{e01ef}])[\p{Cc}\p{DI}\ufff9-\ufffb]/gu;

/**
 * Matches zero-width joiners and non-joiners where they have no effect, such as after a Latin letter. If they stayed,
 * somebody could imitate the name "alice" by putting an invisible joiner into it.
 */
const IDLE_JOINERS = /(^|[\p{Script=Latin}\p{Script=Greek}\p{Script=Cyrillic}\p{N}\p{P}\s])[\u200c\u200d]+/gu;

/**
 * Matches all combining marks after the sixth on a letter. No writing system needs more marks, and a pile of
 * marks would cover other lines.
 */
const PILED_MARKS = /(\p{M}{6})\p{M}+/gu;

/** Sanitizes a text of several lines. */
export function sanitizeText(text: string): string {
  return text
    .replace(/\r\n?|[\v\f\x85\u2028\u2029]/g, "\n")
    .replace(INVISIBLE, "")
    .replace(IDLE_JOINERS, "$1")
    .replace(PILED_MARKS, "$1");
}

/** Sanitizes a text that appears on one line, such as a name or a topic. */
export function sanitizeLine(text: string): string {
  return sanitizeText(text).replace(/[\t\n]/g, " ");
}
