/**
 * Parses inline Markdown: bold, italics, strikethrough, code, links, mentions and rooms.
 *
 * A "mark" is one of the delimiters `**`, `*`, `_` and `~~`. The parser reads the text once and never searches ahead
 * for a closing mark. For each kind of mark, it remembers only the latest opening one, and pairs the next closing one
 * with it. Earlier opening marks remain literal text. Elements cannot nest deeply, because there are only four kinds of
 * marks.
 */
import { isWordStart } from "./findMentions";
import { isLetter, isUnspaced, LETTER } from "./letters";
import { parseBareLink, parseMarkdownLink, type Link } from "./links";

export type Inline =
  | { kind: "text"; text: string }
  | { kind: "strong" | "emphasis" | "strike"; children: Inline[] }
  | { kind: "code"; text: string }
  | ({ kind: "link" } & Link)
  /**
   * `name` is `text` without the `@`. In writing systems without spaces between words, both fields may also include the
   * words that follow the mentioned name.
   */
  | { kind: "mention"; text: string; name: string }
  /** `text` includes the `#`. The parser does not know whether the room exists. */
  | { kind: "room"; text: string; name: string };

/** `__` is missing on purpose: it is more often part of a name such as `__init__` than a mark for bold. */
const MARKS = { "**": "strong", "*": "emphasis", _: "emphasis", "~~": "strike" } as const;
type Mark = keyof typeof MARKS;

/** A name after `@` or `#`. A name cannot begin or end with a dot or a dash. */
const NAME = new RegExp(`(?:${LETTER}|_)+(?:[.-]+(?:${LETTER}|_)+)*`, "uy");
/** Matches everything that can begin inline Markdown. A text without a match is plain text. */
const SPECIAL = /[*_~`[@#\\]|https?:/i;
const NEXT_SPECIAL = /[*_~`[@#\\\n]|!\[|https?:/gi;
const HTTP = /https?:/iy;

export function parseInline(text: string): Inline[] {
  if (text === "") return [];
  if (!SPECIAL.test(text)) return [{ kind: "text", text }];
  return new InlineParser(text, true).parse();
}

class InlineParser {
  private at = 0;
  private output: Inline[] = [];
  /** For each opening mark that can still be closed, the index in `output` of the text node that holds the mark. */
  private readonly open = new Map<Mark, number>();
  /** For each opening mark that can still be closed, the position in `text` after the mark. */
  private readonly markStarts = new Map<Mark, number>();
  /**
   * The characters (`*`, `_` or `~`) that have occurred as an escaped opening mark. A backslash escapes a closing mark
   * only if an opening mark came before, as in `\*a\*`. In `logs\*` there is none, so the backslash is plain text.
   */
  private readonly escapedMarks = new Set<string>();
  private readonly ticks: BacktickRuns;
  private brackets: Map<number, number> | undefined;

  constructor(
    private readonly text: string,
    /** False inside the text of a link, which may contain neither links nor mentions. */
    private readonly links: boolean,
  ) {
    this.ticks = new BacktickRuns(text);
  }

  parse(): Inline[] {
    const { text } = this;
    while (this.at < text.length) {
      NEXT_SPECIAL.lastIndex = this.at;
      const next = NEXT_SPECIAL.exec(text)?.index ?? text.length;
      if (next > this.at) this.addText(text.slice(this.at, next));
      this.at = next;
      if (next < text.length && !this.parseSpecial()) this.addText(text[this.at++] ?? "");
    }
    return this.output;
  }

  /** Parses the element that begins at `at`. Returns false if no element begins there. */
  private parseSpecial(): boolean {
    const { text, at } = this;
    switch (text[at]) {
      case "\n":
        // A blank line ends the paragraph. Bold, italic and struck text cannot continue in the next paragraph.
        if (text[at + 1] === "\n") this.open.clear();
        return false;
      case "\\":
        return this.parseEscape();
      case "`":
        return this.parseCode();
      case "[":
        return this.links && this.parseLink();
      case "!":
        return this.links && this.parseImage();
      case "@":
        return this.links && this.parseName("mention");
      case "#":
        return this.links && this.parseName("room");
      case "*":
      case "_":
      case "~":
        return this.parseMark();
      default:
        return this.links && this.parseBareLink();
    }
  }

  private addText(text: string): void {
    const last = this.output.at(-1);
    // An opening mark must stay alone in its text node, because the closing mark replaces that node with an element.
    if (last?.kind === "text" && ![...this.open.values()].includes(this.output.length - 1)) last.text += text;
    else this.output.push({ kind: "text", text });
  }

  /**
   * Removes a backslash only if it escapes Markdown syntax, as in `\*a\*`. Other backslashes stay, as in Windows paths
   * and in `¯\_(ツ)_/¯`.
   */
  private parseEscape(): boolean {
    const { text, at } = this;
    const char = text[at + 1] ?? "";
    if (!"*_~`[".includes(char) || char === "") return false;
    const run = lengthOfRun(text, at + 1);
    const flanks = this.flanks(at + 1, at + 1 + run, this.charBefore(at));
    const marks = marksOf(char, run);
    const closes =
      flanks.closes && (this.escapedMarks.has(char) || marks.some((mark) => this.open.has(mark)));
    const isEscape = char === "`" || char === "[" || (marks.length > 0 && (flanks.opens || closes));
    if (!isEscape) return false;
    if (flanks.opens) this.escapedMarks.add(char);
    const length = char === "[" ? 1 : run;
    this.addText(text.slice(at + 1, at + 1 + length));
    this.at += 1 + length;
    return true;
  }

  private parseCode(): boolean {
    const length = lengthOfRun(this.text, this.at);
    const from = this.at + length;
    const to = this.ticks.next(from, length);
    const inner = to === undefined ? "" : this.text.slice(from, to);
    if (to === undefined || inner.trim() === "" || inner.includes("\n")) {
      this.addText(this.text.slice(this.at, from));
      this.at = from;
      return true;
    }
    // Inline code that begins or ends with a backtick needs a space to separate that backtick from the delimiters. This
    // padding is not part of the code.
    const isPadded = inner.startsWith(" `") || inner.endsWith("` ");
    this.output.push({ kind: "code", text: isPadded ? inner.trim() : inner });
    this.at = to + length;
    return true;
  }

  private parseLink(): boolean {
    this.brackets ??= matchBrackets(this.text);
    const close = this.brackets.get(this.at);
    if (close === undefined) return false;
    const found = parseMarkdownLink(this.text, this.at, close);
    if (!found) return false;
    const children = new InlineParser(found.label, false).parse();
    this.output.push({ kind: "link", href: found.href, host: found.host, children });
    this.at = found.end;
    return true;
  }

  /** Parses `![label](address)` as a link, because the web app loads no images. The `!` in `Done![log](…)` is text. */
  private parseImage(): boolean {
    const { text, at } = this;
    if (!/[\s(*_~]/.test(this.charBefore(at))) return false;
    this.at++;
    const bare = text.startsWith("[](h", this.at) ? parseBareLink(text, at + 4, false) : null;
    if (bare && text[bare.end] === ")") {
      this.at = at + 4;
      this.parseBareLink();
      this.at = bare.end + 1;
    } else if (!this.parseLink()) this.addText("!");
    return true;
  }

  private parseBareLink(): boolean {
    HTTP.lastIndex = this.at;
    if (!HTTP.test(this.text) || isSpaced(this.charBefore(this.at))) return false;
    // If an underscore has begun italics before the URL, an underscore at the end of the URL ends the italics.
    const found = parseBareLink(this.text, this.at, this.open.has("_"));
    if (!found) return false;
    this.output.push({
      kind: "link",
      href: found.href,
      host: found.host,
      children: [{ kind: "text", text: found.label }],
    });
    this.at = found.end;
    return true;
  }

  private parseName(kind: "mention" | "room"): boolean {
    const { text, at } = this;
    NAME.lastIndex = at + 1;
    const run = NAME.exec(text)?.[0];
    if (run === undefined || !isWordStart(text, at, true, run)) return false;
    // If an underscore has begun italics before the name, underscores at the end of the name end the italics.
    const name = this.open.has("_") ? run.replace(/_+$/, "") : run;
    if (name === "") return false;
    this.output.push({ kind, text: text.slice(at, at + 1 + name.length), name });
    this.at += 1 + name.length;
    return true;
  }

  /**
   * Parses a run of equal mark characters, such as `**`. The run closes open elements or opens new ones. Runs that are
   * too long to be marks, such as `****`, are plain text.
   */
  private parseMark(): boolean {
    const { text, at } = this;
    const char = text[at] ?? "";
    const length = lengthOfRun(text, at);
    const marks = marksOf(char, length);
    const flanks = this.flanks(at, at + length, this.charBefore(at));
    this.at += length;
    const closes = flanks.closes || (flanks.within && marks.every((mark) => this.isPartOfWord(mark, at)));
    if (marks.length === 0 || !(flanks.opens || closes)) {
      this.addText(text.slice(at, at + length));
      return true;
    }
    // If the run closes two elements, closes the inner one first.
    const inOrder = closes
      ? [...marks].sort((a, b) => (this.open.get(b) ?? -1) - (this.open.get(a) ?? -1))
      : marks;
    for (const mark of inOrder) {
      if (closes && this.closeMark(mark)) continue;
      this.addText(mark);
      if (flanks.opens) this.openMark(mark);
    }
    return true;
  }

  private openMark(mark: Mark): void {
    const last = this.output.at(-1);
    if (last?.kind === "text" && last.text !== mark) {
      last.text = last.text.slice(0, -mark.length);
      this.output.push({ kind: "text", text: mark });
    }
    this.open.set(mark, this.output.length - 1);
    this.markStarts.set(mark, this.at);
  }

  /**
   * Returns whether a mark may close an element inside a word, as in `**Server**s`. A single `*` may do so only if the
   * enclosed text is two or more letters, so that `2*3*4` stays a multiplication.
   */
  private isPartOfWord(mark: Mark, at: number): boolean {
    if (!this.open.has(mark) || mark === "_") return false;
    return mark !== "*" || /^[\p{Alpha}\p{M}]{2,}$/u.test(this.text.slice(this.markStarts.get(mark), at));
  }

  private closeMark(mark: Mark): boolean {
    const from = this.open.get(mark);
    if (from === undefined || from === this.output.length - 1) return false;
    const children = this.output.splice(from + 1);
    this.output[from] = { kind: MARKS[mark], children };
    // Any unclosed opening marks inside the element remain literal text.
    for (const [other, place] of this.open) if (place >= from) this.open.delete(other);
    return true;
  }

  /**
   * Returns whether a run of marks such as `**` can open an element, close one, or close one in the middle of a word.
   * The answer depends on the characters before and after the run.
   */
  private flanks(from: number, to: number, before: string): Record<"opens" | "closes" | "within", boolean> {
    const after = String.fromCodePoint(this.text.codePointAt(to) ?? 32);
    const char = this.text[from];
    // The `_(` in the emoticon `¯\_(ツ)_/¯` must not start italics.
    const isEmoticonArm = char === "_" && after === "(";
    // A star is literal in wildcards such as `**/cache`, `*.log`, `logs/*` and `*test*.js`, and in the shell variable
    // `$*`.
    const isStar = char === "*";
    const single = isStar && to === from + 1;
    const startsWildcard = isStar && (after === "/" || (after === "." && single));
    const endsWildcard =
      isStar &&
      (before === "/" || before === "$" || (single && /^\.[a-z0-9]/.test(this.text.slice(to, to + 2))));
    const ends = !/\s/.test(before) && !endsWildcard;
    return {
      opens: !/\s/.test(after) && !isWord(before) && before !== "$" && !isEmoticonArm && !startsWildcard,
      closes: ends && !isWord(after),
      within: ends && isSpaced(before) && isSpaced(after),
    };
  }

  /** Returns the character before this position, or a space at the start. */
  private charBefore(at: number): string {
    if (at === 0) return " ";
    const unit = this.text.charCodeAt(at - 1);
    const low = unit >= 0xdc00 && unit <= 0xdfff;
    return String.fromCodePoint(this.text.codePointAt(low && at > 1 ? at - 2 : at - 1) ?? 32);
  }
}

/**
 * Holds the positions of all runs of backticks, grouped by length. So the parser finds the end of inline code without
 * searching the text.
 */
class BacktickRuns {
  private positions: Map<number, number[]> | undefined;

  constructor(private readonly text: string) {}

  /**
   * Returns the position of the next run of this length at or after `from`. From call to call, `from` must not
   * decrease.
   */
  next(from: number, length: number): number | undefined {
    this.positions ??= this.collect();
    const places = this.positions.get(length) ?? [];
    // The positions are in descending order. So `pop` removes those before `from`.
    while ((places.at(-1) ?? Infinity) < from) places.pop();
    return places.at(-1);
  }

  private collect(): Map<number, number[]> {
    const found = new Map<number, number[]>();
    for (const run of this.text.matchAll(/`+/g)) {
      const length = run[0].length;
      const places = found.get(length);
      if (places) places.push(run.index);
      else found.set(length, [run.index]);
    }
    for (const places of found.values()) places.reverse();
    return found;
  }
}

/** Maps each `[` to its `]`. Brackets do not match across lines. */
function matchBrackets(text: string): Map<number, number> {
  const match = new Map<number, number>();
  let open: number[] = [];
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === "[") open.push(at);
    else if (char === "\n") open = [];
    else if (char === "]") {
      const from = open.pop();
      if (from !== undefined) match.set(from, at);
    }
  }
  return match;
}

function lengthOfRun(text: string, at: number): number {
  let end = at;
  while (end < text.length && text[end] === text[at]) end++;
  return end - at;
}

function marksOf(char: string, length: number): Mark[] {
  if (char === "~") return length === 2 ? ["~~"] : [];
  if (char === "_") return length === 1 ? ["_"] : [];
  if (char !== "*") return [];
  return length === 1 ? ["*"] : length === 2 ? ["**"] : length === 3 ? ["**", "*"] : [];
}

/**
 * Returns whether a character is a letter of a writing system that separates words by spaces. Neither emphasis nor a
 * URL can begin directly after such a letter.
 */
function isSpaced(char: string): boolean {
  return isLetter(char) && !isUnspaced(char);
}

function isWord(char: string): boolean {
  return char === "_" || isSpaced(char);
}
