// Tests a crowded room: 500 users, and 1,000 messages in ten seconds. No animation frame may take long, and the tab's
// memory must not grow.

import assert from "node:assert/strict";
import { connect } from "node:net";
import { after, before, test } from "node:test";

import { join_as, launch } from "../../tests/e2e/support/browser.mjs";
import { slowdown } from "../../tests/e2e/support/machine-speed.mjs";
import { start, until, workspace } from "../../tests/e2e/support/programs.mjs";

const PEOPLE = 500;
const WRITERS = 10;
const MESSAGES = 1000;
const SECONDS = 10;
/** The maximum CPU time of one task on the tab's main thread. */
const FRAME_MS_MAX = 50;
/**
 * The test measures up to this many times. If the host pauses a virtual machine, the pause counts as CPU time of the
 * running task. A task that is really slow is slow each time.
 */
const TRIES = 3;
/** How much the tab's memory may grow while the messages arrive, measured after garbage collection. */
const GROWTH_MIB_MAX = 2;

let space;
let browser;
let node;
let web;

before(async () => {
  space = workspace();
  browser = await launch();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start(
    "chat-node",
    [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret],
    space,
  );
  const bridge = [
    "--listen",
    "127.0.0.1:0",
    "--node",
    node.ready.nodes[0].listen,
    "--secret-file",
    space.secret,
  ];
  web = await start("chat-web", bridge, space);
});

after(async () => {
  await browser?.close();
  await web?.kill();
  await node?.kill();
  space?.close();
});

/** The number of messages that the node has acknowledged. */
let stored = 0;

/**
 * Connects a user to the lobby. If `writes` is false, the client stops reading its socket after the join, because the
 * test does not need this client's incoming frames.
 */
function person(name, { writes = false } = {}) {
  const [host, port] = node.ready.nodes[0].listen.split(":");
  const socket = connect(Number(port), host);
  const say = (frame) => socket.write(`${JSON.stringify(frame)}\n`);
  return new Promise((resolve, reject) => {
    let text = "";
    socket.on("error", reject).on("data", (chunk) => {
      text += chunk;
      if (!text.includes('"type":"room"')) return;
      socket.removeAllListeners("data");
      if (writes) count_stored(socket);
      else socket.pause();
      resolve({ say, close: () => socket.destroy() });
    });
    say({ type: "user_join", name });
    say({ type: "join", room: "lobby", limit: 1 });
  });
}

function count_stored(socket) {
  let rest = "";
  socket.on("data", (chunk) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop();
    stored += lines.filter((line) => line.startsWith('{"type":"sent"')).length;
  });
}

/** Makes the tab record the duration of its tasks and the time between frames from here on. */
const watch = (page) =>
  page.evaluate(() => {
    const noted = { tasks: [], frames: [], done: false };
    new PerformanceObserver((list) =>
      noted.tasks.push(...list.getEntries().map((one) => one.duration)),
    ).observe({
      type: "longtask",
    });
    let last = performance.now();
    const frame = (now) => {
      noted.frames.push(now - last);
      last = now;
      if (!noted.done) requestAnimationFrame(frame);
    };
    requestAnimationFrame((now) => {
      last = now;
      requestAnimationFrame(frame);
    });
    window.noted = noted;
  });

/** Returns the tab's memory use in MiB after garbage collection. */
async function held(devtools) {
  for (let i = 0; i < 3; i++) await devtools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await devtools.send("Runtime.getHeapUsage");
  const counters = await devtools.send("Memory.getDOMCounters");
  return { mib: usedSize / 2 ** 20, nodes: counters.nodes };
}

/**
 * Returns the CPU time of each main-thread task in a trace of the tab, in ms, longest first. Wall-clock time is
 * unsuitable, because it grows when other programs use the CPU.
 */
function tasks_of(trace) {
  const thread = ({ pid, tid }) => `${pid} ${tid}`;
  const frames = new Map();
  for (const one of trace)
    if (one.name === "FireAnimationFrame") frames.set(thread(one), (frames.get(thread(one)) ?? 0) + 1);
  const [own] = [...frames].sort((a, b) => b[1] - a[1])[0] ?? [];
  const tasks = trace.filter((one) => one.name === "RunTask" && one.ph === "X" && thread(one) === own);
  assert.ok(tasks.every((one) => one.tdur !== undefined), "the trace tells of processor time");
  return tasks.map((one) => one.tdur / 1000).sort((a, b) => b - a);
}

test("1,000 messages in ten seconds cause no slow frames and no memory leak", async () => {
  const people = [];
  while (people.length < PEOPLE - 1) {
    const some = Array.from(
      { length: Math.min(50, PEOPLE - 1 - people.length) },
      (_, i) => people.length + i,
    );
    people.push(...(await Promise.all(some.map((i) => person(`p${i}`, { writes: i < WRITERS })))));
  }
  const page = await join_as(browser, `http://${web.ready.web}/`, "mia");
  await until(
    "all are here",
    async () => (await page.getByRole("heading", { name: "People" }).innerText()).includes(`${PEOPLE}`),
    30_000,
  );
  const devtools = await page.context().newCDPSession(page);

  let n = 0;
  const post = (count) => {
    for (let i = 0; i < count; i++, n++)
      people[n % WRITERS].say({
        type: "send",
        room: "lobby",
        text: `message ${n} in a crowd, ${"with some words ".repeat(n % 5)}`,
        nonce: `${n}`,
      });
  };
  // Waits until the web app has received all messages. Ten connections send at the same time, so it is unknown which
  // message comes last. The function therefore waits until the node has stored them all, sends one more message, and
  // waits until the web app shows that message.
  const last = async () => {
    await until("all is stored", () => stored === n);
    const text = `that was number ${n++}`;
    people[0].say({ type: "send", room: "lobby", text });
    await page.locator("article", { hasText: text }).waitFor();
  };
  // Warms up with 1,000 messages, so that the tab's memory use has reached its maximum before the measurement: it
  // keeps only the newest 600 messages.
  for (let i = 0; i < 20; i++) {
    post(50);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  await last();
  let guests = 0;
  /** Sends the messages, checks the memory, and returns the duration of the longest task. */
  const measure = async () => {
    const before = await held(devtools);

    await browser.startTracing(page, {
      categories: ["devtools.timeline", "disabled-by-default-devtools.timeline"],
    });
    await watch(page);
    const begin = performance.now();
    const guests_before = guests;
    for (let sent = 0; sent < MESSAGES;) {
      const due = Math.min(MESSAGES, Math.floor(((performance.now() - begin) / 1000 / SECONDS) * MESSAGES));
      post(due - sent);
      sent = due;
      // Users join and leave while the messages arrive.
      if (sent > 20 * (guests - guests_before)) {
        const guest = await person(`guest-${guests++}`);
        setTimeout(guest.close, 1500);
      }
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    const took = performance.now() - begin;
    await last();
    const noted = await page.evaluate(() => ((noted.done = true), noted));
    const trace = JSON.parse(await browser.stopTracing()).traceEvents;
    const after = await held(devtools);

    const tasks = tasks_of(trace);
    const frames = noted.frames.sort((a, b) => a - b);
    const growth = after.mib - before.mib;
    console.log(
      `${MESSAGES} messages in ${(took / 1000).toFixed(1)} s: longest task ${tasks[0]?.toFixed(1)} ms of ${tasks.length}, ` +
        `${noted.tasks.length} over 50 ms by the clock; ${frames.length} frames, median ${frames[frames.length >> 1].toFixed(1)}, ` +
        `p99 ${frames[Math.floor(frames.length * 0.99)].toFixed(1)}, longest ${frames.at(-1).toFixed(1)} ms apart; ` +
        `heap ${before.mib.toFixed(2)} to ${after.mib.toFixed(2)} MiB, ${before.nodes} to ${after.nodes} nodes`,
    );
    assert.ok(tasks.length > 100, `${tasks.length} tasks`);
    assert.ok(growth < GROWTH_MIB_MAX, `grown by ${growth.toFixed(2)} MiB`);
    return tasks[0];
  };
  let longest = Infinity;
  for (let tried = 0; tried < TRIES && longest >= FRAME_MS_MAX; tried++)
    longest = (await measure()) / (await slowdown(browser));
  assert.ok(longest < FRAME_MS_MAX, `longest task ${longest} ms, on a machine of the reference's speed`);
  const shown = await page.locator("[role=log] article").count();
  assert.ok(shown < 200, `${shown} rows`);
  for (const one of people) one.close();
});
