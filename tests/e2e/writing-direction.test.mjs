// Tests that a Hebrew sentence with a Latin word in it begins on the right, wherever the web app shows it.

import assert from "node:assert/strict";

import { article } from "./support/stack.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const SENTENCE = "השרת db7 נפל";

/** Returns the visible elements in which the sentence's first word is left of its last one. */
function backward_places(sentence) {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const backward = [];
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const start = node.data.indexOf(sentence);
    if (start < 0 || node.parentElement.closest(".sr-only")) continue;
    const [first, last] = [start, start + sentence.length - 1].map((at) => {
      const range = new Range();
      range.setStart(node, at);
      range.setEnd(node, at + 1);
      return range.getBoundingClientRect().x;
    });
    if (first < last) backward.push(node.parentElement.outerHTML);
  }
  return backward;
}

test("pages, topics, statuses, quotations and formatted text have their own direction", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("ann");
  const bob = await team.member("bob");
  await bob.ask({ type: "profile", full_name: SENTENCE, status: SENTENCE });
  await bob.ask({ type: "topic", room: "lobby", topic: `${SENTENCE} https://example.org/runbook` });
  const page = await team.sign_in("ann");
  const { id } = await bob.send(`${SENTENCE} @ann`);
  await bob.ask({ type: "urgent", id });
  await bob.ask({ type: "react", room: "lobby", id, emoji: "📌", on: true });
  await bob.send(`critical: **${SENTENCE}** and [${SENTENCE}](https://example.org/)`);
  await bob.send(`| state |\n|---|\n| ${SENTENCE} |\n\n> ${SENTENCE}\n\n- ${SENTENCE}`);
  await article(page, "critical").waitFor();
  await page.getByRole("table").waitFor();
  await page.getByRole("alert").getByText(SENTENCE).first().waitFor();
  assert.deepEqual(await page.evaluate(backward_places, SENTENCE), []);

  await page.getByRole("button", { name: "example.org/runbook" }).click();
  await expect(page.getByRole("region", { name: "About this room" }).getByRole("link")).toHaveAttribute("href", "https://example.org/runbook");
  await page.getByRole("button", { name: "Pinned messages" }).click();
  await page.getByRole("complementary", { name: "Pinned messages" }).getByText("Unpin").waitFor();
  assert.deepEqual(await page.evaluate(backward_places, SENTENCE), []);

  await page.getByRole("region", { name: "Pages" }).getByRole("button", { name: "Acknowledge" }).click();
  await page.getByText(`Acknowledged: ${SENTENCE}`).waitFor();
  assert.deepEqual(await page.evaluate(backward_places, SENTENCE), []);
});
