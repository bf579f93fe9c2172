// Tests that a room with folded replies hides nothing that the user has to see, and the previews of linked messages.

import assert from "node:assert/strict";

import { assert_accessible } from "./support/axe.mjs";
import { article } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("threads and links", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "ops");
  const bob = await team.member("bob", "ops", "lobby");
  const first = await bob.send("The incident");
  await Promise.all(Array.from({ length: 1000 }, (_, n) => bob.send(`step ${n}`, { reply_to: first.id })));
  await ann.ask({ type: "mark_read" });
  const question = await bob.send("@ann may I restart it?", { reply_to: first.id });
  const page = await team.sign_in("ann");
  const room = page.getByRole("log");
  const thread = page.getByRole("complementary", { name: "Thread" });

  await test.step("a mention in a thread of 1,000 replies stays unread until the thread is opened", async () => {
    await room_link(page, "ops").click();
    await article(room, "The incident").waitFor();
    await until("the room is read", async () => (await ann.ask({ type: "unread", room: "ops" })).rooms[0].count === 0);
    await expect(room.locator("article")).toHaveCount(1);
    await page.getByRole("button", { name: "Threads 1 unread" }).waitFor();
    await assert_accessible(page, "a line that leads to a thread");
    await room.getByRole("button", { name: /mentioned/i }).click();
    await thread.locator("[aria-current]", { hasText: "may I restart" }).waitFor();
    await until("the thread is read", async () => (await ann.ask({ type: "thread_state", id: first.id })).unread === 0);
  });

  await test.step("a reply quotes only the message that its writer chose", async () => {
    const field = page.locator("[data-thread-composer]");
    await field.pressSequentially("hm\n");
    await thread.locator("[aria-current]").hover();
    await thread.getByTitle("Quote in reply").click();
    await field.pressSequentially("yes\n");
    const newest = async () => (await bob.ask({ type: "history", room: "ops", limit: 2 })).messages;
    await until("both are stored", async () => (await newest())[1].text === "yes");
    assert.deepEqual((await newest()).map(({ reply_to }) => reply_to), [first.id, question.id]);
    await page.keyboard.press("Escape");
  });

  await test.step("an urgent reply is shown in the room", async () => {
    await bob.ask({ type: "urgent", id: (await bob.send("@ann it burns", { reply_to: first.id })).id });
    await article(room, "it burns").waitFor();
  });

  await test.step("a link shows its message until that is deleted, and never one of a private room", async () => {
    await bob.ask({ type: "create", room: "&leads" });
    const linked = [await bob.send("salaries", { room: "&leads" }), await bob.send("renew the domain", { room: "lobby" })];
    await bob.send(linked.map(({ id }) => `${team.url}#message=${id}`).join(" "));
    const preview = page.getByRole("group", { name: "Linked message" });
    await preview.getByText("renew the domain").waitFor();
    await expect(preview).toHaveCount(1);
    await assert_accessible(page, "a preview");
    await bob.ask({ type: "delete", room: "lobby", id: linked[1].id });
    await preview.waitFor({ state: "detached" });
  });
});
