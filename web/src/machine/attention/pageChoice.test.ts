import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { UrgentMessage } from "../../protocol/generated";
import { choosePage, refusalText } from "./pageChoice";

const file: {
  cases: {
    command?: "resolve";
    typed: string;
    own: string[];
    taken?: string[];
    others?: string[];
    worked_on?: string[];
    ended?: string[];
    outcome: object;
  }[];
} = JSON.parse(readFileSync(new URL("../../../../tests/cases/page-words.json", import.meta.url), "utf8"));

function pages(group: string, texts: string[] = [], state: UrgentMessage["state"] = "open"): UrgentMessage[] {
  return texts.map((text, number) => ({
    room: "alerts",
    id: `k7q2m4zt5a3c.${group}${number}`,
    from: "prometheus",
    text,
    people: [],
    since: 1,
    state,
    round: 0,
  }));
}

test.each(file.cases)("$typed among $own chooses as the other clients do", (example) => {
  const own = [...pages("own", example.own), ...pages("taken", example.taken, "acknowledged")];
  const known = [
    ...own,
    ...pages("others", example.others),
    ...pages("worked_on", example.worked_on, "acknowledged"),
    ...pages("ended", example.ended, "resolved"),
  ];
  const choice = choosePage(example.command ?? "ack", example.typed, own, known);
  expect("page" in choice ? { takes: choice.page.text } : { refuses: choice.reason }).toEqual(
    example.outcome,
  );
});

test("a refusal lists ten pages, and tells equal ones apart by their ids", () => {
  const hosts = Array.from({ length: 9 }, (_, number) => `DiskFull db${number}`);
  const listed = pages("own", ["DiskFull", "DiskFull", ...hosts]);
  const lines = refusalText({ reason: "several", listed }).split("\n");
  expect([lines[0], lines[2], lines[3], lines.slice(11)]).toEqual([
    "Nothing changed, because these words fit 11 pages.",
    "Waiting: DiskFull (prometheus in alerts), id k7q2m4zt5a3c.own1",
    "Waiting: DiskFull db0 (prometheus in alerts)",
    ["and 1 more"],
  ]);
});
