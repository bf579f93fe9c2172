// Tests how the page shows the members of a private room: their online status, changes of membership, and the hint that
// a mentioned user cannot read the room.

import { join_as } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { expect, test } from "./support/test.mjs";

const MIA = { name: "mia", uid: "mia234567" };
const DORA = { name: "dora", uid: "dora23456" };
const OLGA = { name: "olga", uid: "olga23456" };

/** Opens the page in the private room `&leads`, in which dora is online. */
async function open_leads(browser, on_end, members = [MIA, DORA, OLGA]) {
  const list = () => ({ type: "user_list_update", room: "&leads", total: 2, members });
  const server = await scripted({
    users: [DORA],
    respond: ({ type, room }) => (type === "who" && room === "&leads" ? list() : undefined),
  });
  const page = await join_as(browser, server.url, "mia");
  on_end(server.close);
  server.say({ type: "joined", room: "&leads" });
  await page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name: "&leads" }).click();
  await page.getByPlaceholder(`private: ${members.length} people can read this`).waitFor();
  return {
    page,
    set_members: (changed) => {
      members = changed;
      server.say(list());
    },
    come: (user, room = "&leads") => server.say({ type: "user_join", room, user, total: 3 }),
    go: ({ name, uid }, room = "&leads") =>
      server.say({ type: "user_leave", room, user: name, uid, reason: "quit", total: 1 }),
  };
}

/** Waits until the room shows this notice, and nothing else. */
const shows_notice = (page, expected) =>
  expect(page.locator("[role=log] p.remote")).toHaveText([expected], { useInnerText: true });

test("guests come online and go offline, in private and in open rooms", async ({ browser, on_end }) => {
  const { page, come, go } = await open_leads(browser, on_end);
  for (const room of ["&leads", "lobby"]) {
    go(DORA, room);
    come(OLGA, room);
  }
  await shows_notice(page, "dora went offline · olga came online");
  await page.getByRole("link", { name: "lobby" }).click();
  await shows_notice(page, "dora went offline · olga came online");
});

test("a private room shows who is a member now, and who is none any more", async ({ browser, on_end }) => {
  const { page, set_members, go } = await open_leads(browser, on_end);
  set_members([MIA, OLGA]);
  go(DORA);
  await shows_notice(page, "dora is not a member any more");
  set_members([MIA, OLGA, { name: "emil", uid: "emil23456" }, { name: "finn", uid: "finn23456" }]);
  await shows_notice(page, "dora is not a member any more · emil and finn are members now");
});

test("the composer says that a mentioned person cannot read the room, and a manager can add them", async ({ browser, on_end }) => {
  const { page, set_members, come } = await open_leads(browser, on_end, [MIA, DORA]);
  come(OLGA, "lobby");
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
});
