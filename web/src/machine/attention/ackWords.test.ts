import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseAckWords } from "./ackWords";

const file: { cases: { typed: string; outcome: object | "refused" }[] } = JSON.parse(
  readFileSync(new URL("../../../../tests/cases/ack-words.json", import.meta.url), "utf8"),
);

function outcomeOf(typed: string): object | "refused" {
  const words = parseAckWords(typed);
  if (typeof words === "string") return "refused";
  const { page, deferral } = words;
  if (!deferral) return { page };
  return deferral.type === "snooze" ? { page, snooze: deferral.until } : { page, hand_over: deferral.to };
}

test.each(file.cases)("/ack $typed means what it means in the other clients", ({ typed, outcome }) => {
  expect(outcomeOf(typed)).toEqual(outcome);
});
