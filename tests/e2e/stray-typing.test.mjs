// Sentences that are typed while the composer has no focus write text, and do nothing else.

import assert from "node:assert/strict";

import { say } from "./support/browser.mjs";
import { room_menu } from "./support/page-checks.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("typing outside the composer", async ({ browser, on_end }) => {
  let sent = [];
  const record = (socket) => socket.on("framesent", ({ payload }) => sent.push(JSON.parse(payload)));
  const team = await empty_team(browser, on_end, { prepare: (context) => context.on("page", (page) => page.on("websocket", record)) });
  const olga = await team.member("olga", "ops");
  const bo = await team.member("bo", "ops");
  team.people("user", "role", "olga", "owner");
  await bo.send("the runbook");
  const page = await team.sign_in("olga");
  await room_link(page, "ops").click();
  await page.locator("[data-state=online]").waitFor();
  const step = (title, body) => {
    sent = [];
    return test.step(title, body);
  };
  const sent_of = (...types) => sent.filter(({ type }) => types.includes(type));
  const click = (name) => page.getByRole("button", { name, exact: true }).click();
  const use_tool = async (name) => {
    await article(page, "the runbook").first().hover();
    await click(name);
  };
  const write = async (text, before = "") => {
    await page.keyboard.type(`${before}${text}\n`);
    await page.locator("article[data-status=sent]", { hasText: text }).first().waitFor();
  };

  await step("presses no button after a click", async () => {
    for (const name of ["React with thumbs up", "Delete", "More actions"]) {
      await use_tool(name === "Delete" ? "More actions" : name);
      if (name === "Delete") await page.getByRole("menuitem", { name }).click();
      await write(`typed after ${name}`, " \n ");
    }
    await click("Pinned messages");
    await click("Close pinned messages");
    await write("typed after a panel", " ");
    for (const text of ["@olga one", "@olga two"]) await bo.ask({ type: "urgent", id: (await bo.send(text)).id });
    await page.getByText("1 of 2").waitFor();
    await click("Acknowledge");
    await write("I am on it", "\n");
    assert.deepEqual(
      sent_of("react", "delete", "acknowledge").map(({ type }) => type),
      ["react", "acknowledge"],
    );
  });

  await step("keeps the slash of a command", async () => {
    const openers = [() => page.keyboard.press("Control+/"), () => click("Keys and formats"), () => say(page, "/help")];
    for (const [n, open] of [...openers, () => click("More for this room")].entries()) {
      await open();
      // The first command begins before the help has loaded.
      if (n > 0) await page.locator("dialog, [role=menu]").waitFor();
      await write(`secret ${n}`, "/msg bo ");
      await room_link(page, "ops").click();
    }
    assert.deepEqual(
      sent_of("send").map(({ room }) => room),
      Array(4).fill("@bo"),
    );
  });

  await step("confirms no dialog, and posts no part of the text", async () => {
    await olga.ask({ type: "app", name: "ci", rooms: ["ops"] });
    for (const open of [() => room_menu(page, "Archive…"), () => say(page, "/ban bo"), () => say(page, "/app ci off")]) {
      await open();
      await page.getByRole("dialog").waitFor();
      await page.keyboard.type("/msg bo a secret\nyes do it\n");
      await click("Close");
      await expect(composer(page)).toHaveValue("");
    }
    assert.equal(sent_of("send", "archive_room", "ban", "app").length, 0);
    assert.ok(sent_of("admin_change").every(({ confirm }) => !confirm));
  });

  await step("stays in a thread", async () => {
    await use_tool("Reply in thread");
    const thread = page.getByRole("complementary", { name: "Thread" });
    await thread.getByText("the runbook").click({ position: { x: 5, y: 5 } });
    await write("an answer");
    assert.ok(sent_of("send")[0].reply_to);
    await click("Close thread");
  });

  await step("leaves the keyboard a way to confirm", async () => {
    await room_menu(page, "Archive…");
    await page.getByRole("button", { name: /^Archive \w/ }).waitFor();
    for (const key of ["x", "Tab", "Space"]) await page.keyboard.press(key);
    await page.getByRole("dialog").getByText(/^Archived /).waitFor();
  });
});
