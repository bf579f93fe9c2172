// Tests how an owner readmits a guest who was signed out when the chat was closed: the "Who gets in" dialog leads to a
// link for that guest.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { join_as, launch } from "./support/browser.mjs";
import { account } from "./support/page-checks.mjs";
import { scripted } from "./support/scripted-server.mjs";

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

test("an owner who has closed the chat finds how a former guest gets in again", async (t) => {
  const ulla = { name: "ulla", uid: "ulla23456789", rank: "guest", seen: Date.now() * 1000 };
  const responses = {
    access: ({ access = "open" }) => ({ type: "access", access, keep: access === "open" ? [ulla] : [], nodes: [] }),
    people: () => ({ type: "people", people: [ulla] }),
    ticket: () => ({ type: "ticket", ticket: "K7QF-2M4Z", for: "password", expires: Date.now() * 1000 + 86_400e6 }),
  };
  const server = await scripted({ respond: (frame) => responses[frame.type]?.(frame) });
  const page = await join_as(browser, server.url, "mia");
  t.after(async () => {
    await page.context().close();
    server.close();
  });
  server.say({ type: "rank", rank: "owner" });
  await account(page, "Who gets in");
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "Close the chat" }).waitFor();
  assert.equal(await dialog.getByText("had to leave").count(), 0);
  await dialog.getByRole("button", { name: "Close the chat" }).click();
  await dialog.getByText("To let somebody who had to leave in again, as the same person").waitFor();
  await dialog.getByRole("button", { name: "People", exact: true }).click();
  await dialog.getByRole("button", { name: "More for ulla" }).click();
  await page.getByRole("menuitem", { name: "New password" }).click();
  await dialog.getByText("Send this link to ulla").waitFor();
  assert.deepEqual(
    server.said.filter(({ type }) => type === "ticket").map((frame) => [frame.for, frame.user]),
    [["password", "=ulla23456789"]],
  );
});
