// Tests the status view, and the alarms that reach an owner in the web app.

import { administer } from "./support/administration.mjs";
import { machines, owner_in } from "./support/machines.mjs";
import { article } from "./support/page-checks.mjs";
import { room_link } from "./support/team.mjs";
import { test } from "./support/test.mjs";

test("the status view tells an owner that a machine has died", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"], ["--alarm-minute", "3000"]);
  const olga = await owner_in(browser, chat);
  const dialog = olga.getByRole("dialog");

  await administer(olga, "Status");
  const row = (list, text) => dialog.getByRole("list", { name: list }).getByRole("listitem").filter({ hasText: text });
  await row("Nodes", /^b up since .* free/).waitFor();
  await row("Bridges", /^b\.localhost.* up since/).waitFor();

  await Promise.all([chat.all[1].node.kill(), chat.all[1].bridge.kill()]);
  await dialog.getByRole("status").filter({ hasText: /\d alarms?/ }).waitFor();
  await row("Nodes", /^b down since/).waitFor();
  await row("Alarms", "chat machine forget").first().waitFor();
  await row("Recent events", "Began").first().waitFor();
  await olga.keyboard.press("Escape");
  await room_link(olga, "alarms").click();
  await article(olga, "chat machine forget").first().waitFor();
});
