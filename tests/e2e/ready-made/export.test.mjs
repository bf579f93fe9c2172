// Opens `chat export --all` with another project's reader, and compares the memory for two sizes. `./test export` runs it.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { program, start, target, workspace } from "../support/programs.mjs";
import { test } from "../support/test.mjs";

const ROOMS = ["ops", "leads", "mpdm", "D1"];
const MESSAGES_PER_DAY = 25;

function write_history(folder, days) {
  const write = (name, content) => {
    mkdirSync(dirname(`${folder}/${name}`), { recursive: true });
    writeFileSync(`${folder}/${name}`, JSON.stringify(content));
  };
  const members = ["UA", "UB", "UC"];
  write("users.json", ["ann", "bob", "cy"].map((name, at) => ({ id: members[at], name })));
  for (const [at, list] of ["channels", "groups", "mpims"].entries()) write(`${list}.json`, [{ id: `C${at}`, name: ROOMS[at], members }]);
  write("dms.json", [{ id: "D1", members: ["UA", "UB"] }]);
  write("__uploads/F1/plan.txt", "the plan");
  for (const room of ROOMS)
    for (let day = 0; day < days; day++) {
      const noon = 1_600_000_000 + day * 86_400;
      const messages = Array.from({ length: MESSAGES_PER_DAY }, (_, at) => ({ type: "message", user: members[at % 2], ts: `${noon + at}.000000`, text: `*note* ${room}-${day}-${at} for <@UB>` }));
      Object.assign(messages[1], { thread_ts: messages[0].ts, reactions: [{ name: "tada", users: ["UA"] }] });
      if (day === 0) messages[2].files = [{ id: "F1", name: "plan.txt" }];
      write(`${room}/${new Date(noon * 1000).toISOString().slice(0, 10)}.json`, messages);
    }
}

/** `peaks` has the peak memory of the command and of the node, in KiB. */
async function exported(on_end, days) {
  const space = workspace();
  const run = (file, ...words) => execFileSync(file, words, { timeout: test.info().timeout, env: space.env(), cwd: space.folder, stdio: "pipe" }).toString();
  const up = () => start("chat", ["up", "--team", "Acme", "--ports", "0", "--no-web"], space);
  let node = await up();
  on_end(() => node.kill().then(space.close));
  write_history(`${space.folder}/slack`, days);
  run(program("chat"), "import", "slack", "slack");
  await node.stop();
  node = await up();
  const count = days * ROOMS.length * MESSAGES_PER_DAY;
  assert.match(run("/usr/bin/time", "-f", "%M", "-o", "peak", program("chat"), "export", "--all", "team.zip"), new RegExp(`messages: ${count},`));
  const peaks = [run("cat", "peak"), /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, "utf8"))[1]].map(Number);
  console.log(`${count} messages: ${peaks[0]} KiB in the command, ${peaks[1]} KiB in the node`);
  return { folder: space.folder, run, count, peaks };
}

test("slack-export-viewer shows every message of an export", async ({ on_end }) => {
  const { folder, run, count } = await exported(on_end, 3);
  run(`${target}/python/bin/slack-export-viewer`, "-z", "team.zip", "--show-dms", "--no-browser", "--html-only", "--output-dir", `${folder}/html`);
  const pages = readdirSync(`${folder}/html`, { recursive: true }).filter((name) => name.endsWith(".html"));
  const html = pages.map((name) => readFileSync(`${folder}/html/${name}`, "utf8")).join("");
  assert.equal(new Set(html.match(/\w+-\d+-\d+ for/g)).size, count);
  for (const part of ["<strong>note</strong>", "@bob", "🎉", "plan.txt", 'class="reply"']) assert.ok(html.includes(part), part);
});

test("ten times the messages, on ten times the days, need at most twice the memory", async ({ on_end }) => {
  const small = await exported(on_end, 100);
  const large = await exported(on_end, 1000);
  for (const [at, peak] of large.peaks.entries()) assert.ok(peak <= 2 * small.peaks[at]);
});
