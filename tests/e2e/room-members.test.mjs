// Tests how the web app shows the members of a private room: the hint that a mentioned user cannot read the room, and
// the notices of who has come and gone.

import { join_as } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const MIA = { name: "mia", uid: "mia234567" };
const DORA = { name: "dora", uid: "dora23456" };
const OLGA = { name: "olga", uid: "olga23456" };

test("the composer says that a mentioned person cannot read the room, a manager can add them, and the room tells of it", async ({ browser, on_end }) => {
  let members = [MIA, DORA];
  const list = () => ({ type: "user_list_update", room: "&leads", total: 2, members });
  const server = await scripted({
    users: [DORA],
    respond: ({ type, room }) => (type === "who" && room === "&leads" ? list() : undefined),
  });
  on_end(server.close);
  const set_members = (changed) => {
    members = changed;
    server.say(list());
  };
  const page = await join_as(browser, server.url, "mia");
  server.say({ type: "joined", room: "&leads" });
  await room_link(page, "&leads").click();
  await page.getByPlaceholder("private: 2 people can read this").waitFor();

  server.say({ type: "user_join", room: "lobby", user: OLGA, total: 3 });
  const hint = page.getByText("olga is not in this room and cannot read this.");
  const text = page.getByRole("textbox", { name: "Message" });
  await text.pressSequentially("@dora and @olga: lunch?");
  await hint.waitFor();
  const add = page.getByRole("button", { name: "Add olga…" });
  await expect(add).toHaveCount(0);
  set_members([{ ...MIA, manager: true }, DORA]);
  await add.click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("They will see everything that was said here").waitFor();
  await dialog.getByText("olga").waitFor();
  await page.keyboard.press("Escape");
  set_members([{ ...MIA, manager: true }, DORA, OLGA]);
  await hint.waitFor({ state: "detached" });

  const notices = page.locator("[role=log] p.remote");
  server.say({ type: "user_leave", room: "&leads", user: DORA.name, uid: DORA.uid, reason: "quit", total: 1 });
  await expect(notices).toHaveText(["olga is a member now · dora went offline"], { useInnerText: true });
  await room_link(page, "lobby").click();
  await expect(notices).toHaveText(["olga joined"], { useInnerText: true });
});
