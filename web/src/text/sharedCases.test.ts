/** Test cases that the terminal client shares, so that both clients parse texts and names alike. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { findMentions, mentionedName } from "./findMentions";
import type { Inline } from "./inlineMarkdown";
import { parseMarkdown, type Block } from "./markdown";
import { addressesName, mentionsName } from "./plainText";
import { findTrigger } from "./trigger";
import { notifiesUser } from "../machine/attention/mentions";
import { initialState } from "../machine/model/state";

function loadCases<T>(name: string): T {
  return JSON.parse(readFileSync(new URL(`../../../tests/cases/${name}.json`, import.meta.url), "utf8")) as T;
}

/** Returns the tree in the short notation of the test cases. */
function treeToShort(blocks: Block[]): string {
  return blocks.map(blockToShort).join(" ¶ ");
}

function blockToShort(one: Block): string {
  switch (one.kind) {
    case "paragraph":
      return one.children.map(inlineToShort).join("");
    case "code":
      return `code:${one.language}{${one.text}}`;
    case "heading":
      return `h${one.level}{${one.children.map(inlineToShort).join("")}}`;
    case "table": {
      const rows = one.rows.map((row) => row.map((cell) => cell.map(inlineToShort).join("")).join(" ¦ "));
      return `table:${one.alignments.map((side) => side[0]).join("")}{${rows.join("; ")}}`;
    }
    case "quote":
      return `quote{${treeToShort(one.children)}}`;
    case "list":
      return `list{${one.items.map((item) => `${one.ordered ? item.number : "-"} ${item.done === null ? "" : item.done ? "☑ " : "☐ "}${treeToShort(item.children)}`).join(", ")}}`;
  }
}

function inlineToShort(one: Inline): string {
  switch (one.kind) {
    case "text":
      return one.text;
    case "code":
      return `code{${one.text}}`;
    case "link":
      return `link{${one.children.map(inlineToShort).join("")}→${one.href}${one.host === null ? "" : `!${one.host}`}}`;
    case "mention":
    case "room":
      return `${one.kind}{${one.name}}`;
    default:
      return `${one.kind}{${one.children.map(inlineToShort).join("")}}`;
  }
}

function linkUrls(nodes: (Block | Inline)[]): string[] {
  return nodes.flatMap((node) => {
    if (node.kind === "link") return [node.href];
    if (node.kind === "list") return node.items.flatMap((item) => linkUrls(item.children));
    if (node.kind === "table") return linkUrls(node.rows.flat(2));
    return "children" in node ? linkUrls(node.children) : [];
  });
}

describe("Markdown", () => {
  test.each(loadCases<[string, string][]>("markdown"))("%j", (text, expected) =>
    expect(treeToShort(parseMarkdown(text))).toBe(expected),
  );
});

describe("links in a text", () => {
  test.each(loadCases<[string, string[]][]>("links"))("%j", (text, found) =>
    expect(linkUrls(parseMarkdown(text))).toEqual(found.map((address) => new URL(address).href)),
  );
});

describe("mentions", () => {
  type Table = "groups" | "calls" | "not" | "addresses" | "not_addresses" | "names";
  const { calls, not, addresses, not_addresses, names, groups } =
    loadCases<Record<Table, [string, string][]>>("mentions");
  test.each(calls)("%s is mentioned in %j", (name, text) => expect(mentionsName(text, name)).toBe(true));
  test.each(not)("%s is not mentioned in %j", (name, text) => expect(mentionsName(text, name)).toBe(false));
  test.each(addresses)("%s is addressed in %j", (name, text) => expect(addressesName(text, name)).toBe(true));
  test.each(not_addresses)("%s is not addressed in %j", (name, text) =>
    expect(addressesName(text, name)).toBe(false),
  );
  test.each(groups)("%j mentions %s", (text, mentioned) =>
    expect(notifiesUser(initialState(), text)).toBe(mentioned !== "nobody"),
  );
  test.each(names)("%j mentions %s", (run, name) => expect(mentionedName(run)).toBe(name));
});

test("Markdown, mentions and completion recognize every valid name", () => {
  for (const [, name] of loadCases<{ users: [string, string | null][] }>("names").users) {
    if (name === null) continue;
    expect(treeToShort(parseMarkdown(`hi @${name}!`))).toBe(`hi mention{${name}}!`);
    expect(findMentions(`hi @${name}!`, name)).toEqual([{ from: 3, to: 4 + name.length }]);
    expect(findTrigger(`hi @${name}`, 4 + name.length)).toMatchObject({ kind: "mention", query: name });
  }
});

test("a name is completed after a Hebrew or Arabic prefix, but not in a mail address", () => {
  expect(findTrigger("תודה ל-@an", 10)).toEqual({ kind: "mention", query: "an", from: 7 });
  expect(findTrigger("و@an", 4)).toEqual({ kind: "mention", query: "an", from: 1 });
  expect(findTrigger("דואר@an", 7)).toBeNull();
});
