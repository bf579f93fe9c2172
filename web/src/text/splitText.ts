/**
 * Splits a text that is too long for one message into several messages, each of which is valid Markdown by itself. The
 * terminal client follows the same rules, in the function `messages` in `src/protocol/texts/outgoing_text.rs`.
 */
import { countScalars } from "./countScalars";

/** Fewest backticks that begin and end a code block. */
const TICKS_MIN = 3;

/** Greatest indentation of a fence (the backticks that begin or end a code block), in spaces. */
const FENCE_INDENT_MAX = 8;

/** The name of a language after the backticks of a code block. Any other text there is the first line of code. */
const LANGUAGE = /^[\w+#.-]{0,24}$/;

/**
 * Splits a text at line ends into messages of at most `charsMax` Unicode characters. If a code block does not fit into
 * one message, it is closed at the end of that message and reopened in the next.
 */
export function splitText(text: string, charsMax: number): string[] {
  const trimmed = text.trimEnd();
  if (countScalars(trimmed) <= charsMax) return trimmed === "" ? [] : [trimmed];
  const lines = trimmed.split("\n");
  const splitter = new MessageSplitter(charsMax);
  // The length of the shortest opening fence that turned out to have no closing fence. A later fence with at least as
  // many backticks cannot have one either, so the loop does not search for it.
  let unclosed = Infinity;
  for (let at = 0; at < lines.length; at++) {
    const fence = parseFence(lines[at] ?? "");
    if (fence && fence.ticks < unclosed) {
      const end = findEnd(fence, lines, at + 1);
      if (end !== null) {
        splitter.addCode(fence, lines.slice(at, end + 1));
        at = end;
        continue;
      }
      unclosed = fence.ticks;
    }
    splitter.addLine(lines[at] ?? "");
  }
  return splitter.finish();
}

/** The line that begins a code block, parsed by the same rules as in `markdown.ts`. */
interface Fence {
  /** The `>` prefix of the block's lines, if the block is inside a Markdown quote. */
  quotes: string;
  ticks: number;
  /** The opening and closing fence lines, which are repeated in each message when the block is split. */
  opening: string;
  closing: string;
}

function parseFence(line: string): Fence | null {
  const [, quotes = "", indent = "", marks = "", info = ""] = /^((?: *> )*)( *)(`*)([^]*)$/.exec(line) ?? [];
  if (indent.length > FENCE_INDENT_MAX || marks.length < TICKS_MIN || info.includes("`")) return null;
  const closing = quotes + indent + marks;
  const language = info.trim();
  return {
    quotes,
    ticks: marks.length,
    closing,
    opening: closing + (LANGUAGE.test(language) ? language : ""),
  };
}

/**
 * Returns the index of the line that ends the code block, or null if the block has no end. The backticks at the end may
 * stand on the last line of code.
 */
function findEnd({ quotes, ticks }: Fence, lines: string[], from: number): number | null {
  for (let at = from; lines[at]?.startsWith(quotes.trimEnd()); at++)
    if (trailingTicks(lines[at] ?? "") >= ticks) return at;
  return null;
}

function trailingTicks(line: string): number {
  return /`*$/.exec(line.trimEnd())?.[0].length ?? 0;
}

/** Collects lines into messages. */
class MessageSplitter {
  private readonly done: string[] = [];
  /** The lines of the message in progress. */
  private lines: string[] = [];
  /** The number of characters in these lines, with their line ends. */
  private chars = 0;

  constructor(private readonly charsMax: number) {}

  addLine(line: string): void {
    for (const piece of cut(line, this.charsMax)) {
      if (!this.fits(countScalars(piece))) this.finishMessage();
      this.push(piece);
    }
  }

  /** Adds a code block. `block` contains all its lines, with the fences. */
  addCode({ quotes, opening, closing }: Fence, block: string[]): void {
    const first = block[0] ?? "";
    const frame = countScalars(opening) + countScalars(closing) + 2;
    // Treats the block as ordinary text if its fence lines would take more than half of a message.
    if (frame + countScalars(first) > this.charsMax / 2) return block.forEach((line) => this.addLine(line));
    const end = (block.at(-1) ?? "").trimEnd().replace(/`+$/, "");
    const code = block.slice(1, -1);
    if (end.length > quotes.length && end.trim() !== "") code.push(end);
    const pieces = code.flatMap((line) => cut(line, this.charsMax - frame - countScalars(first)));
    const withEnd = (piece: string) => countScalars(piece) + 1 + countScalars(closing);
    if (!this.fits(countScalars(first) + 1 + withEnd(pieces[0] ?? ""))) this.finishMessage();
    this.push(first);
    for (const piece of pieces) {
      if (!this.fits(withEnd(piece))) {
        this.push(closing);
        this.finishMessage();
        this.push(opening);
      }
      this.push(piece);
    }
    this.push(closing);
  }

  /** Returns the messages. Those without visible characters are left out, because the server refuses them. */
  finish(): string[] {
    this.finishMessage();
    return this.done.filter((text) => text.trim() !== "");
  }

  private fits(chars: number): boolean {
    return this.lines.length === 0 || this.chars + chars <= this.charsMax;
  }

  private push(line: string): void {
    this.chars += countScalars(line) + 1;
    this.lines.push(line);
  }

  private finishMessage(): void {
    this.done.push(this.lines.join("\n"));
    this.lines = [];
    this.chars = 0;
  }
}

/** Cuts a line into pieces if it is too long for a message by itself. */
function cut(line: string, charsMax: number): string[] {
  if (line.length <= charsMax) return [line];
  const chars = [...line];
  const pieces: string[] = [];
  for (let at = 0; at < chars.length; at += charsMax) pieces.push(chars.slice(at, at + charsMax).join(""));
  return pieces;
}
