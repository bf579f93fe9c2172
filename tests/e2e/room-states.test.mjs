// An owner renames a room, invites an outsider to it and archives it, all in the web app.

import { administer, credential, press } from "./support/administration.mjs";
import { say, say_and_wait } from "./support/browser.mjs";
import { message_action, room_menu, WHILE_TOASTS_LAST } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, PASSWORD, room_link, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

test("a room is renamed, shared with an external member, and archived", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const script = await team.member("olga", "desgin");
  team.people("user", "role", "olga", "owner");
  team.people("team", "set", "--access", "invite-only", "--yes");
  await script.ask({ type: "set_team", welcomed: true });
  const olga = await team.sign_in("olga");
  await room_link(olga, "desgin").click();
  await composer(olga).fill("half a thought");

  await room_menu(olga, "Rename…");
  await olga.getByLabel("New name").fill("design");
  await olga.keyboard.press("Enter");
  await olga.waitForURL(/#design$/);
  await script.send("by the former name");
  await article(olga, "by the former name").waitFor();
  await expect(composer(olga)).toHaveValue("half a thought");

  await administer(olga, "Invite an external member", "+ design", "Continue", "Create invitation");
  const link = await credential(olga, "Link");
  await press(olga, "Close");
  const cleo = await (await team.browser.newContext(TOUCH_PHONE)).newPage();
  let sent = "";
  cleo.on("websocket", (socket) => socket.on("framesent", ({ payload }) => (sent += payload)));
  await cleo.goto(link);
  await cleo.getByLabel("Your name").fill("cleo");
  await cleo.getByLabel("New password").fill(PASSWORD);
  await cleo.keyboard.press("Enter");
  await article(cleo, "by the former name").waitFor();
  await expect(cleo.locator("body")).not.toHaveText(/lobby/, WHILE_TOASTS_LAST);
  await olga.getByText("cleo is external and can read this").waitFor();
  await cleo.locator("[data-state=online]").waitFor({ state: "attached" });
  await say_and_wait(cleo, "my phone number");
  await say_and_wait(cleo, "the logo is ready");

  await room_menu(olga, "Archive…");
  await olga.getByRole("button", { name: /^Archive \w/ }).click();
  await olga.getByRole("button", { name: "Done" }).click();
  await cleo.getByText("You can read it, but not write").waitFor();
  await article(olga, "my phone number").hover();
  await olga.getByRole("button", { name: "More actions" }).waitFor();
  await tap(article(cleo, "my phone number"));
  await message_action(cleo, "Delete", "tap");
  await tap(cleo.getByRole("button", { name: "Delete permanently" }));
  await until("the web app sends the deletion", () => sent.includes('"type":"delete"'));
  await olga.getByRole("button", { name: "Unarchive" }).click();
  await olga.getByRole("button", { name: /^Unarchive \w/ }).click();
  await olga.getByRole("button", { name: "Done" }).click();
  await composer(cleo).waitFor();
  await article(olga, "my phone number").waitFor({ state: "detached" });
  await expect(composer(olga)).toHaveValue("half a thought");

  await say(cleo, "/msg olga goodbye");
  await room_link(olga, "cleo").waitFor();
  team.people("user", "ban", "cleo", "--yes");
  await olga.getByText("cleo is external and can read this").waitFor({ state: "detached" });
  await room_link(olga, "cleo").getByText("external").waitFor();
  await olga.getByRole("log").getByText("external", { exact: true }).first().waitFor();
  await say(olga, "/search logo");
  await olga.getByRole("complementary", { name: "Search" }).getByText("external").waitFor();
});
