/** Tests how a long text is split into messages. The terminal client follows the same cases. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { splitText } from "./splitText";

type Pieces = (string | [text: string, times: number])[];

const file = new URL("../../../tests/cases/long-texts.json", import.meta.url);
const { cases } = JSON.parse(readFileSync(file, "utf8")) as {
  cases: { rule: string; text: Pieces; messages: Pieces[] }[];
};

function joined(pieces: Pieces): string {
  return pieces.map((piece) => (typeof piece === "string" ? piece : piece[0].repeat(piece[1]))).join("");
}

test.each(cases)("$rule", ({ text, messages }) => {
  expect(splitText(joined(text), 4000)).toEqual(messages.map(joined));
});

describe("a long text", () => {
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
