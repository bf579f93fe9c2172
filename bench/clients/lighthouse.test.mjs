// Checks the web app's Lighthouse scores. Lighthouse loads it as an emulated phone.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, before, test } from "node:test";

import { FULL_CHROMIUM, launch } from "../../tests/e2e/support/browser.mjs";
import { slowdown } from "../../tests/e2e/support/machine-speed.mjs";
import { lasting_address, root, start, workspace } from "../../tests/e2e/support/programs.mjs";

const { default: lighthouse } = createRequire(`${root}/web/package.json`)("lighthouse");

/**
 * The test loads the web app up to this many times, because the performance score depends on the machine's load. The
 * best score counts.
 */
const TRIES = 3;
const PERFORMANCE_MIN = 95;
/** Lighthouse's default: a phone is this many times slower than a desktop computer. */
const PHONE_SLOWDOWN = 4;

let space;
let browser;
let node;
let web;
let port;

before(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  const to = ["--listen", "127.0.0.1:0", "--node", node.ready.nodes[0].listen, "--secret-file", space.secret];
  web = await start("chat-web", to, space);
  port = Number((await lasting_address()).split(":")[1]);
  browser = await launch(FULL_CHROMIUM, [`--remote-debugging-port=${port}`]);
});

after(async () => {
  await browser?.close();
  await web?.kill();
  await node?.kill();
  space?.close();
});

test("the web app gets high Lighthouse scores", { timeout: 240_000 }, async () => {
  let best = 0;
  for (let tried = 0; tried < TRIES && best < PERFORMANCE_MIN; tried++) {
    const options = { port, output: "json", logLevel: "error", onlyCategories: ["accessibility", "best-practices", "performance"] };
    // Lighthouse imitates a phone by multiplying the CPU times. A slow machine is that much nearer to a phone already.
    options.throttling = { cpuSlowdownMultiplier: PHONE_SLOWDOWN / (await slowdown(browser)) };
    const { lhr } = await lighthouse(`http://${web.ready.web}/`, options);
    // Lighthouse sometimes misses the start of the page load. Its error then says to run it again.
    if (lhr.runtimeError?.code === "NO_NAVSTART") continue;
    assert.equal(lhr.runtimeError, undefined);
    const score = (name) => Math.round(lhr.categories[name].score * 100);
    const missed = (name) =>
      lhr.categories[name].auditRefs
        .map(({ id, weight }) => ({ weight, ...lhr.audits[id] }))
        .filter(({ weight, score }) => weight > 0 && score !== null && score < 1)
        .map(({ id, displayValue, details }) => `${id} ${displayValue ?? ""} ${JSON.stringify(details?.items ?? "").slice(0, 500)}`);
    // These two scores do not depend on the machine's load, so every attempt must reach 100.
    for (const name of ["accessibility", "best-practices"]) assert.equal(score(name), 100, `${name}:\n${missed(name).join("\n")}`);
    best = Math.max(best, score("performance"));
    console.log(`performance: ${score("performance")}${score("performance") < 100 ? `; ${missed("performance").join("; ").slice(0, 600)}` : ""}`);
  }
  assert.ok(best >= PERFORMANCE_MIN, `performance: ${best}`);
});
