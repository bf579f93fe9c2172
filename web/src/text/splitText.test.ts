/**
 * Tests how a long text is split into messages. The terminal client has the same tests, for its function `messages` in
 * `src/protocol/texts/outgoing_text.rs`.
 */
import { describe, expect, test } from "vitest";
import { parseMarkdown } from "./markdown";
import { splitText } from "./splitText";

const split = (text: string) => splitText(text, 4000);
const numbered = (count: number, text: string) => Array.from({ length: count }, (_, n) => `${n} ${text}`);

describe("a long text", () => {
  test("stays one message up to the limit, whose unit is the Unicode character", () => {
    expect(split("one\n  two\n\nthree\n")).toEqual(["one\n  two\n\nthree"]);
    expect(split(" \n\n")).toEqual([]);
    expect(split("👍".repeat(4000))).toHaveLength(1);
    expect(split("👍".repeat(4001))).toEqual(["👍".repeat(4000), "👍"]);
    const lines = `${"x".repeat(1999)}\n${"y".repeat(2000)}`;
    expect(split(lines)).toEqual([lines]);
  });

  test("is cut at line ends, and nothing of it is lost", () => {
    const text = numbered(900, "is the number of this line").join("\n");
    const parts = split(text);
    expect(parts.length).toBeGreaterThan(1);
    expect(parts.every((part) => part.length <= 4000)).toBe(true);
    expect(parts.join("\n")).toBe(text);
  });

  test.each([
    ["", "```", "rust"],
    ["> ", "````", ""],
    ["  ", "```", "c++"],
  ])("keeps the fence and the language of a code block in each part: %j", (before, fence, language) => {
    const code = numbered(300, "*stars* in a _log_");
    const block = [fence + language, ...code, fence].map((line) => before + line).join("\n");
    const parts = split(`see:\n${block}\nthat is all`);
    expect(parts.length).toBeGreaterThan(1);
    const blocks = parts
      .flatMap(parseMarkdown)
      .flatMap((one) => (one.kind === "quote" ? one.children : one))
      .filter((one) => one.kind === "code");
    expect(blocks).toHaveLength(parts.length);
    expect(blocks.every((one) => one.language === language)).toBe(true);
    expect(blocks.map((one) => one.text).join("\n")).toBe(code.join("\n"));
    expect(parts.at(-1)).toMatch(/\nthat is all$/);
  });

  test("may contain a line of code that is too long by itself, or a code block without an end", () => {
    const parts = split(`\`\`\`\n${"x".repeat(9000)}\`\`\``);
    expect(parts).toHaveLength(3);
    expect(parts.every((part) => /^```\nx+\n```$/.test(part))).toBe(true);
    const open = `\`\`\`\n${"open\n".repeat(1000)}`;
    expect(split(open).join("\n")).toBe(open.trimEnd());
  });

  test("keeps every letter, and no part is over the limit, whatever it contains", () => {
    const pieces = ["```", "`````", "> ", "\n", "\n", "a", "word ", "x".repeat(150), "  "];
    let seed = 7;
    const random = (end: number) => (seed = (seed * 48271) % 2147483647) % end;
    for (let round = 0; round < 3000; round++) {
      const text = Array.from({ length: random(60) }, () => pieces[random(pieces.length)]).join("");
      const letters = (part: string) => part.replace(/[^a-z]/g, "").length;
      const parts = splitText(text, 200);
      expect(parts.every((part) => part.length <= 200)).toBe(true);
      expect(parts.reduce((sum, part) => sum + letters(part), 0)).toBeGreaterThanOrEqual(letters(text));
    }
  });
});
