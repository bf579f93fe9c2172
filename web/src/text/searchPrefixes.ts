/**
 * Widens a search that has found nothing to the beginnings of words. The terminal client has the same rule, and
 * `tests/cases/search-prefixes.json` has the cases.
 */
import { isUnspaced } from "./letters";

/** The server refuses a longer query. */
const QUERY_CHARS_MAX = 1000;

const FILTER = /^(?:from|room|in|before|after|on|has):/i;
/** The server refuses a `*` behind fewer than two letters. */
const LAST_LETTERS = /[\p{Alphabetic}\p{N}]{2}$/u;

/**
 * Returns the query with `*` behind each word that may have one, or null if there is no such word. Phrases and filters
 * stay as they are.
 */
export function asPrefixes(query: string): string | null {
  let isQuoted = false;
  const widened = query.replace(/\S+/g, (word) => {
    if (word.split(/["“”„]/).length % 2 === 0) isQuoted = !isQuoted;
    const letters = LAST_LETTERS.exec(word)?.[0];
    const isWord = letters !== undefined && !Array.from(letters).some(isUnspaced) && !FILTER.test(word);
    return isWord && !isQuoted ? `${word}*` : word;
  });
  return widened !== query && Array.from(widened).length <= QUERY_CHARS_MAX ? widened : null;
}
