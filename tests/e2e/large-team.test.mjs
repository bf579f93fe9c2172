// Measures how long the page takes to start in a small and in a large team, and tests that it asks for little more.

import assert from "node:assert/strict";

import { join_as, stop_clock_while_connecting } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { test } from "./support/test.mjs";

const ROUNDS = 5;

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
      rooms: { type, rooms },
    })[type];
}

/** Runs in the page: records when it has the room's messages, the badges of the other rooms, and the members. */
function record_start() {
  const parts = ["article", "nav [title=unread]", "[aria-label=People] [data-presence=offline]"];
  new MutationObserver((_, observer) => {
    if (!parts.every((part) => document.querySelector(part))) return;
    observer.disconnect();
    requestAnimationFrame(() => (globalThis.started_ms = performance.now()));
  }).observe(document, { subtree: true, childList: true });
}

test("with 1,000 members and 200 rooms, the page shows its first room before it joins the others", async ({ browser, on_end }) => {
  const teams = [];
  for (const [members, rooms] of [
    [10, 5],
    [1000, 200],
  ]) {
    const server = await scripted({ messages: 100, respond: team_of(members, rooms) });
    on_end(() => server.close());
    const page = await join_as(browser, server.url, "mia");
    await page.addInitScript(record_start);
    await page.addInitScript(stop_clock_while_connecting);
    teams.push({ label: `${members} members, ${rooms} rooms`, server, page, times: [] });
  }
  for (let round = 0; round < ROUNDS; round++)
    for (const { server, page, times } of teams) {
      await page.goto("about:blank");
      server.said.length = 0;
      await page.goto(server.url);
      times.push(await (await page.waitForFunction(() => globalThis.started_ms)).jsonValue());
      await page.goto("about:blank");
    }
  for (const { label, times } of teams)
    console.log(`${label}: ${Math.round(times.sort((a, b) => a - b)[ROUNDS >> 1])} ms (median of ${ROUNDS})`);
  const { said } = teams[1].server;
  const [first, ...others] = said.filter(({ type }) => type === "join");
  assert.deepEqual([first.room, others.filter(({ limit }) => limit > 1)], ["lobby", []]);
  for (const wanted of ["unread", "directory", "room_members"])
    assert.equal(said.filter(({ type }) => type === wanted).length, 1, wanted);
});
