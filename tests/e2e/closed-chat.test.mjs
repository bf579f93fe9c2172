// Tests the slash commands with which an owner bans somebody and closes the chat, and how a guest gets in again.

import assert from "node:assert/strict";

import { administer, credential, press } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { stage } from "./support/stack.mjs";
import { test } from "./support/test.mjs";

test("an owner removes somebody, closes the chat and reads the audit log with slash commands", async ({ browser, on_end }) => {
  const chat = await stage(browser);
  on_end(() => chat.close());
  for (const name of ["bob", "gus", "ulla"]) on_end((await chat.writer(name, "lobby")).close);
  const olga = await join_as(chat.browser, chat.url, "olga");
  const dialog = olga.getByRole("dialog");
  const close_dialog = async () => {
    await olga.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
  };
  await say(olga, "/ban bob");
  await olga.getByTestId("note").getByText("Only administrators can do this.").waitFor();
  await say(olga, "/password");
  await olga.getByLabel("New password").fill("tea at four");
  await olga.keyboard.press("Enter");
  await dialog.getByText("is yours").waitFor();
  await close_dialog();
  chat.people("owner", "olga");
  // The menu has this item as soon as the page knows the new rank.
  await administer(olga);
  await dialog.waitFor();
  await close_dialog();

  await say(olga, "/ban bob advertising");
  await press(olga, "Ban bob", "Done");

  await say(olga, "/access closed gus");
  await dialog.getByText("These guests may stay: gus").waitFor();
  await dialog.getByText("1 guest will be signed out: ulla").waitFor();
  await press(olga, "Make invite-only");
  await dialog.getByText("To let a guest back in with their conversations, reset their password.").waitFor();
  await press(olga, "Done");

  await say(olga, "/audit");
  await dialog.getByText("advertising").waitFor();
  await press(olga, "People", "ulla", "Reset password", "Create reset link");
  assert.match(await credential(olga, "Link"), /#code=/);
});
