// Opens sessions of 120 × 40 in a room with 200 messages, and reads the kernel's counters. `bench/run ssh` runs it.

import { readFileSync, readdirSync } from "node:fs";

import { workspace } from "../../tests/e2e/support/programs.mjs";
import { ssh_chat } from "../../tests/e2e/support/ssh.mjs";
import { tcp_client } from "../../tests/e2e/support/tcp-client.mjs";
import { terminals } from "../../tests/e2e/support/tmux.mjs";

const SESSIONS = Number(process.env.SESSIONS ?? 20);
const MESSAGES = 200;
const WANTED_MIB = 8;
/** The unit of the processor times in /proc. */
const TICK_MS = 10;

const proc = (pid, file) => readFileSync(`/proc/${pid}/${file}`, "utf8");
const sum = (values) => values.reduce((one, other) => one + other, 0);

/** Returns the MiB that the process shares with no other. */
const private_mib = (pid) =>
  sum([...proc(pid, "smaps_rollup").matchAll(/^Private_\w+: +(\d+) kB/gm)].map(([, kib]) => kib / 1024));

const processor_ms = (pid) => TICK_MS * sum(proc(pid, "stat").split(") ")[1].split(" ").slice(11, 13).map(Number));

const children = (pid) =>
  readdirSync(`/proc/${pid}/task`).flatMap((task) => proc(pid, `task/${task}/children`).match(/\d+/g) ?? []);

async function measure(chat, tmux) {
  const writer = await tcp_client(chat.listen, { name: "writer" }, "lobby");
  const { send } = writer;
  for (let number = 1; number <= MESSAGES; number++) await send(`message ${number}: the **build** of \`main\` is green`);
  const windows = [];
  const open = async () => {
    windows.push(tmux.open(chat.person(`person${windows.length}`).command, { columns: 120, rows: 40 }));
    await windows.at(-1).shows(`message ${MESSAGES}:`);
  };
  // The first session loads the bridge's code for SSH, which all others share.
  await open();
  const { pid } = chat.bridge;
  const before = { mib: private_mib(pid), ms: processor_ms(pid) };
  while (windows.length <= SESSIONS) await open();
  await send("everybody is here");
  for (const window of windows) await window.shows("everybody is here");
  writer.close();

  const own = children(pid).map(private_mib);
  if (own.length !== windows.length) throw new Error(`${windows.length} sessions have ${own.length} processes`);
  const process_mib = sum(own) / own.length;
  const bridge_mib = (private_mib(pid) - before.mib) / SESSIONS;
  console.log(`| for each of ${SESSIONS} idle sessions | chat | wanted |\n|---|---:|---:|`);
  console.log(`| its process, MiB | ${process_mib.toFixed(2)} | |`);
  console.log(`| in the bridge, MiB | ${bridge_mib.toFixed(2)} | |`);
  console.log(`| together, MiB | ${(process_mib + bridge_mib).toFixed(2)} | ${WANTED_MIB} |`);
  console.log(`| the bridge's time to open it, ms | ${((processor_ms(pid) - before.ms) / SESSIONS).toFixed(0)} | |`);
}

const space = workspace();
const chat = await ssh_chat(space);
const tmux = terminals(space);
const interrupted = new Promise((_, reject) => {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => reject(new Error("interrupted")));
});
try {
  await Promise.race([measure(chat, tmux), interrupted]);
} catch (error) {
  console.error(`bench/run ssh: ${error.message}`);
  process.exitCode = 1;
}
tmux.close();
await chat.stop();
space.close();
process.exit();
