import { expect, test } from "vitest";
import { wholeText } from "./room";

test("an open code block is closed before the links to files", () => {
  expect(wholeText({ text: "```\nls *.tmp", links: ["[a](b)"] })).toBe("```\nls *.tmp\n```\n[a](b)");
});
