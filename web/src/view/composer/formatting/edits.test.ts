import { expect, test } from "vitest";
import { codeBlock, continueList, type Edit, type Field, link, prefixLines, wrap } from "./edits";

/** The selection stands between ‹ and ›. */
function apply(marked: string, change: (field: Field) => Edit | null): string {
  const value = marked.replace(/[‹›]/g, "");
  const edit = change({ value, selectionStart: marked.indexOf("‹"), selectionEnd: marked.indexOf("›") - 1 });
  if (!edit) return marked;
  const text = value.slice(0, edit.from) + edit.text + value.slice(edit.to);
  return `${text.slice(0, edit.select[0])}‹${text.slice(...edit.select)}›${text.slice(edit.select[1])}`;
}

const bold = (field: Field) => wrap(field, "**");

test.each([
  ["a ‹b› c", "a **‹b›** c", bold],
  ["‹a\nb›", "**‹a**\n**b›**", bold],
  ["**‹b›**", "***‹b›***", (field: Field) => wrap(field, "*")],
  ["‹a\nb›", "‹1. a\n2. b›", (field: Field) => prefixLines(field, "1. ")],
  ["‹ls›", "```\n‹ls›\n```", codeBlock],
])("%j becomes %j, and back", (before, after, change) => {
  expect([apply(before, change), apply(after, change)]).toEqual([after, before]);
});

test.each([
  ["‹word ›next", "**‹word›** next", bold],
  ["**typed‹›**", "**typed**‹›", bold],
  ["‹wiki›", "[wiki](‹https://›)", link],
  ["9. nine‹›", "9. nine\n10. ‹›", continueList],
  ["- [x] done‹›", "- [x] done\n- [ ] ‹›", continueList],
  ["- a\n- ‹›", "- a\n‹›", continueList],
  ["```diff\n- a‹›", "```diff\n- a‹›", continueList],
])("%j becomes %j", (before, after, change) => expect(apply(before, change)).toBe(after));
