/** Tests how open code blocks are closed. The terminal client follows the same cases. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { closeFences } from "./fences";
import { isInCodeBlock } from "./pastedCode";
import { mentionsName } from "./plainText";
import { splitText } from "./splitText";

const file = new URL("../../../tests/cases/open-fences.json", import.meta.url);
const { cases } = JSON.parse(readFileSync(file, "utf8")) as {
  cases: { rule: string; typed: string; sent?: string }[];
};

test.each(cases)("$rule", ({ typed, sent = typed }) => {
  expect(closeFences(typed)).toBe(sent);
  expect(splitText(typed, 4000)).toEqual([sent]);
});

test.each(cases)("the composer and the parser find the same code: $rule", ({ typed }) => {
  for (const name of ["ben", "ann"].filter((name) => typed.includes(name))) {
    expect(isInCodeBlock(typed, typed.indexOf(name))).toBe(name === "ben");
    expect(mentionsName(closeFences(typed), name)).toBe(name === "ann");
  }
});
