/** Shortens search results to excerpts, and highlights the matching words. */

export interface Segment {
  text: string;
  isMatch: boolean;
}

/** Matches filters such as `from:alice`. They restrict a search, and are not words to highlight. */
const FILTER = /^(?:from|room|in|before|after|on|has):/i;
const EXCERPT_CHARS_MAX = 280;
/** How many characters an excerpt of a message keeps before the first match. */
const LEAD_CHARS = 60;

/** Returns the search terms of a query. A quoted phrase is one term, and a trailing `*` is removed. Excluded words are none. */
export function searchTerms(query: string): string[] {
  const words: string[] = [];
  for (const match of query.replace(/[“”„]/g, '"').matchAll(/"([^"]*)"|((?:-|-?\w+:)"[^"]*"|\S+)/g)) {
    const word = match[1] ?? match[2] ?? "";
    if (match[2] !== undefined && (FILTER.test(word) || /^-[^-]/.test(word))) continue;
    const plain = word.replace(/^[-"]+|["*]+$/g, "").trim();
    if (plain !== "") words.push(plain);
  }
  return words;
}

/**
 * Matches letters of writing systems without spaces between words. In these, a search term can also match in the middle
 * of a word.
 */
const UNSPACED = /[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Thai}\p{scx=Laoo}\p{scx=Khmr}\p{scx=Mymr}]/u;

/** Matches the last consonant of a Korean syllable, so that a highlight does not end within one. */
const HANGUL_FINAL = "[\\u11a8-\\u11ff]";

/** Matches an accent, a vowel mark, or the stroke that lengthens an Arabic letter. Searches ignore these. */
const MARK = "[\\p{M}\\u0640]";

/** Returns the text on one line, cut to an excerpt around the first match. */
export function highlightMatches(message: string, query: string): Segment[] {
  // Separates letters from their accents, so that a query without accents also matches words with accents.
  const text = message.normalize("NFD").replace(/\s+/g, " ");
  const words = searchTerms(query).map(termPattern);
  if (words.length === 0) return [{ text: excerptFrom(text, 0).normalize(), isMatch: false }];
  const pattern = new RegExp(`(?:${words.join("|")})${HANGUL_FINAL}?`, "giu");
  const first = text.search(pattern);
  const from = first > EXCERPT_CHARS_MAX - LEAD_CHARS ? first - LEAD_CHARS : 0;
  const excerpt = excerptFrom(text, from);
  const segments: Segment[] = [];
  let at = 0;
  for (const match of excerpt.matchAll(pattern)) {
    if (match.index > at) segments.push({ text: excerpt.slice(at, match.index), isMatch: false });
    segments.push({ text: match[0], isMatch: true });
    at = match.index + match[0].length;
  }
  if (at < excerpt.length) segments.push({ text: excerpt.slice(at), isMatch: false });
  // Some fonts show the separated letters of a Korean syllable side by side.
  return segments.map((segment) => ({ ...segment, text: segment.text.normalize() }));
}

function excerptFrom(whole: string, from: number): string {
  const begin = from > 0 ? "…" : "";
  const end = whole.length > from + EXCERPT_CHARS_MAX ? "…" : "";
  return begin + whole.slice(from, from + EXCERPT_CHARS_MAX) + end;
}

/** Returns a pattern that matches the term at the start of a word, with any accents. */
function termPattern(word: string): string {
  const bare = word.normalize("NFD").replace(new RegExp(MARK, "gu"), "");
  const letters = [...bare]
    .map((char) => (/\s/.test(char) ? "\\s+" : `${escapeRegExp(char)}${MARK}*`))
    .join("");
  return UNSPACED.test(bare) ? letters : `(?<![\\p{L}\\p{N}\\p{M}])${letters}`;
}

function escapeRegExp(word: string): string {
  return word.replace(/[.*+?^${}()|[\]\\/]/g, "\\$&");
}
