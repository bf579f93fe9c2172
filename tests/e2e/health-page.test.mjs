// Tests the status view, and the alarms that reach an owner in the page.

import { administer } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { machines, owner_in } from "./support/machines.mjs";
import { article } from "./support/page-checks.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("an owner watches a machine die in the status view, and gets a message about it", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"], ["--alarm-minute", "3000"]);
  const olga = await owner_in(browser, chat);
  await administer(olga, "Status");
  const dialog = olga.getByRole("dialog");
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

test("a member is told who sees the status, and an owner that the node is too old for it", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a"]);
  const ben = await join_as(browser, chat.url, "ben");
  await say(ben, "/health");
  await ben.getByText("Only administrators can see this").waitFor();
  await ben.context().close();

  const olga = await owner_in(browser, chat);
  await olga.routeWebSocket(/\/ws\b/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => server.send(frame.replace(/"type":"health"/, '"type":"later"')));
  });
  await olga.reload();
  await olga.locator('[data-state="online"]').waitFor();
  await say(olga, "/health");
  await expect(olga.getByRole("dialog").getByText("too old")).toHaveText(/needs an upgrade/, { useInnerText: true });
});
