// Tests that the web app starts with few requests in a large team.

import assert from "node:assert/strict";

import { join_as, prevent_polling } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { test } from "./support/test.mjs";

/** Returns the answers of a node with this many members, all of whom are in this many rooms. */
function team_of(member_count, room_count) {
  const people = Array.from({ length: member_count }, (_, n) => ({
    name: `member${n}`,
    uid: `uid${n}`,
    presence: "offline",
    full_name: `Member Number ${n}`,
  }));
  const names = Array.from({ length: room_count }, (_, n) => (n === 0 ? "lobby" : `room${n}`));
  const counts = names.map((room, n) => ({ room, membership: "member", count: n % 3, mentions: 0, last: 1 }));
  const rooms = names.map((room) => ({ room, topic: "", total: 1, private: false, joined: true, last: 1, unread: 0 }));
  return ({ type, room }) =>
    ({
      unread: { type, rooms: counts, since: { "n1-aaaa2222": 100 } },
      directory: { type, people, apps: [] },
      room_members: { type, room, members: people.map(({ name, uid }) => ({ name, uid })) },
      browse_rooms: { type: "rooms_page", rooms },
    })[type];
}

test("with 1,000 members and 200 rooms, the web app shows its first room before it joins the others", async ({ browser, on_end }) => {
  const server = await scripted({ messages: 100, respond: team_of(1000, 200) });
  on_end(() => server.close());
  const page = await join_as(browser, server.url, "mia");
  const has_started = async () => {
    for (const part of ["article", "nav [title=unread]", "[aria-label=People] [data-presence=offline]"])
      await page.locator(part).first().waitFor({ state: "attached" });
  };
  await has_started();

  // The second visit begins with the rooms that the browser has saved.
  await page.addInitScript(prevent_polling);
  await page.goto("about:blank");
  const { said } = server;
  said.length = 0;
  await page.goto(server.url);
  await has_started();
  const [first, ...others] = said.filter(({ type }) => type === "join");
  assert.deepEqual([first.room, others.filter(({ limit }) => limit > 1)], ["lobby", []]);
  for (const wanted of ["unread", "directory", "room_members"])
    assert.equal(said.filter(({ type }) => type === wanted).length, 1, wanted);
});
