/**
 * Splits a text that is too long for one message into several messages, each of which is valid Markdown by itself. The
 * terminal client follows the same rules, in the function `messages` in `src/protocol/texts/outgoing_text.rs`.
 */
import { countScalars } from "./countScalars";
import { closeFences, codeBlockAt, type CodeBlock } from "./fences";

/**
 * Splits a text at line ends into messages of at most `charsMax` Unicode characters. If a code block does not fit into
 * one message, it is closed at the end of that message and reopened in the next. Open code blocks are closed first.
 */
export function splitText(text: string, charsMax: number): string[] {
  const trimmed = closeFences(text).trimEnd();
  if (countScalars(trimmed) <= charsMax) return trimmed === "" ? [] : [trimmed];
  const lines = trimmed.split("\n");
  const splitter = new MessageSplitter(charsMax);
  for (let at = 0; at < lines.length;) {
    const block = codeBlockAt(lines, at);
    const end = block?.end ?? at + 1;
    if (block?.isClosed) splitter.addCode(block, lines.slice(at, end));
    else for (const line of lines.slice(at, end)) splitter.addLine(line);
    at = end;
  }
  return splitter.finish();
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
  addCode({ quotes, language, closing }: CodeBlock, block: string[]): void {
    const opening = closing + (language ?? "");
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
