// Tests that a room with 200,000 messages opens as quickly as an empty one: over TCP, in the terminal and in the
// browser. Each test opens the two rooms in turn, thirty times each, and compares the medians. Alternating ensures that
// changes in the machine's load affect both rooms alike.

import assert from "node:assert/strict";
import { room_menu, type_room } from "../../tests/e2e/support/page-checks.mjs";
import { execFileSync } from "node:child_process";
import { connect } from "node:net";
import { after, before, test } from "node:test";

import { join_as, launch } from "../../tests/e2e/support/browser.mjs";
import { slowdown } from "../../tests/e2e/support/machine-speed.mjs";
import { program, root, start, until, workspace } from "../../tests/e2e/support/programs.mjs";
import { terminals } from "../../tests/e2e/support/tmux.mjs";

const MESSAGES = 200_000;
const ROUNDS = 30;
/** The maximum ratio of the large room's opening time to the empty room's. */
const RATIO_MAX = 1.5;
/**
 * The tolerance that the browser test adds to its time limit. Browsers render in frames, so their timings vary by about
 * this much from run to run.
 */
const HALF_A_FRAME_MS = 8;

/** The text of the newest message in the large room. */
const NEWEST = `message ${MESSAGES - 1}`;

let space;
let tmux;
let browser;
let node;
let web;
let address;

before(async () => {
  space = workspace();
  tmux = terminals(space);
  browser = await launch();
  const data = `${space.folder}/n1`;
  execFileSync(
    "cargo",
    ["run", "--quiet", "--locked", "--example", "fixture", "--", data, "large", String(MESSAGES)],
    { cwd: root, stdio: "inherit" },
  );
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", data, "--secret-file", space.secret], space);
  address = node.ready.nodes[0].listen;
});

after(async () => {
  await browser?.close();
  tmux?.close();
  await web?.kill();
  await node?.kill();
  space?.close();
});

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** Times `open(room)` for both rooms in turn and returns the medians, in ms. */
async function series(open) {
  const times = { large: [], empty: [] };
  for (const room of ["large", "empty"]) await open(room);
  for (let round = 0; round < ROUNDS; round++) {
    for (const room of ["large", "empty"]) times[room].push(await open(room));
  }
  return [median(times.large), median(times.empty)];
}

/**
 * Asserts that the large room opens within `RATIO_MAX` times the empty room's opening time, plus a tolerance.
 * `unnoticed` is that tolerance, in ms.
 */
async function as_fast_as_empty(what, open, unnoticed = 0) {
  const [large, empty] = await series(open);
  const figures = `${what}: large ${large.toFixed(1)} ms, empty ${empty.toFixed(1)} ms, ratio ${(large / empty).toFixed(2)}`;
  console.log(figures);
  assert.ok(large <= empty * RATIO_MAX + unnoticed, figures);
}

/**
 * Waits until `there()` returns true. Unlike `until`, it does not pause between the checks, because pauses would add to
 * the measured time.
 */
async function tightly(there, deadline_ms = 15_000) {
  const end = Date.now() + deadline_ms;
  while (!there()) {
    if (Date.now() > end) throw new Error(`not within ${deadline_ms} ms`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Connects a client over TCP. The client's method `ask` sends a frame and waits for a response of the given type. */
async function client(name) {
  const [host, port] = address.split(":");
  const socket = connect(Number(port), host);
  let text = "";
  const waiting = [];
  socket.setNoDelay(true).on("data", (chunk) => {
    text += chunk;
    const lines = text.split("\n");
    text = lines.pop();
    for (const line of lines) {
      const frame = JSON.parse(line);
      const at = waiting.findIndex((w) => w.type === frame.type);
      if (at >= 0) waiting.splice(at, 1)[0].resolve(frame);
    }
  });
  const ask = (frame, type) =>
    new Promise((resolve) => {
      waiting.push({ type, resolve });
      socket.write(`${JSON.stringify(frame)}\n`);
    });
  await ask({ type: "user_join", name }, "session");
  return { ask, close: () => socket.destroy() };
}

test("over TCP, a room with 200,000 messages opens as fast as an empty one", async () => {
  const wire = await client("wire");
  await as_fast_as_empty("wire", async (room) => {
    const begin = performance.now();
    const answer = await wire.ask({ type: "join", room, limit: 1 }, "room");
    const took = performance.now() - begin;
    assert.equal(answer.messages.length, room === "large" ? 1 : 0);
    await wire.ask({ type: "leave", room }, "ok");
    return took;
  });
  wire.close();
});

test("in the terminal, a room with 200,000 messages opens as fast as an empty one", async () => {
  const tui = tmux.open([program("chat-tui"), "--node", address, "--name", "tom", "--room", "lobby"]);
  await tui.shows("1 here");
  await as_fast_as_empty("terminal", async (room) => {
    const begin = performance.now();
    tui.say(`/join ${room}`);
    const shown = (screen) => screen.split("\n")[0].includes(`#${room}`) && screen.includes("1 here") && (room === "empty" || screen.includes(NEWEST));
    await tightly(() => shown(tui.screen()));
    const took = performance.now() - begin;
    tui.say("/leave");
    await until("the terminal is back in the lobby", () => !tui.screen().split("\n")[0].includes(`#${room}`));
    return took;
  });
});

test("in the browser, a room with 200,000 messages opens as fast as an empty one", async () => {
  web = await start("chat-web", ["--listen", "127.0.0.1:0", "--node", address, "--secret-file", space.secret], space);
  const page = await join_as(browser, `http://${web.ready.web}/`, "bea");
  await as_fast_as_empty("browser", async (room) => {
    await type_room(page, room);
    // Measures in the browser, from the moment when the form is submitted until the messages of the room are laid out.
    const took = await page.evaluate(
      ({ room, newest }) =>
        new Promise((resolve) => {
          const there = () => {
            const title = document.querySelector("h1")?.textContent ?? "";
            const people = document.querySelectorAll("[aria-label=People] li, [role=list][aria-label=People] > *");
            const articles = [...document.querySelectorAll("article[data-message-id]")];
            return title.includes(room) && people.length === 1 && (room === "empty" || articles.some((a) => a.textContent.includes(newest)));
          };
          const begin = performance.now();
          document.activeElement.form.requestSubmit();
          // Uses a `MutationObserver`, because polling once per animation frame would round the time up to the next 17
          // ms.
          const watch = new MutationObserver(() => {
            if (!there()) return;
            watch.disconnect();
            // Forces a layout, so that the measured time includes the layout.
            document.querySelector("[role=log]").getBoundingClientRect();
            resolve(performance.now() - begin);
          });
          watch.observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
        }),
      { room, newest: NEWEST },
    );
    await room_menu(page, "Leave room");
    await until("the browser is out of the room", async () => !(await page.locator("h1").innerText()).includes(room));
    return took;
  }, HALF_A_FRAME_MS * (await slowdown(browser)));
});
