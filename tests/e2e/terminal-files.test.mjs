// Files in the terminal client, in a real tmux without passthrough.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";

import { count, program, start, until, workspace } from "./support/programs.mjs";
import { test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

let space, tmux;
const nodes = [];

test.beforeAll(() => {
  space = workspace();
  tmux = terminals(space);
});

test.afterAll(async () => {
  tmux.close();
  await Promise.all(nodes.map((node) => node.kill()));
  space.close();
});

/** Starts a node with these options, and a terminal at it. */
async function terminal(name, options = []) {
  if (!options.includes("--keep-free")) options = [...options, "--keep-free", "0"];
  const args = ["--name", name, "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0", ...options];
  const node = await start("chat-node", [...args, "--data", `${space.folder}/${name}`, "--secret-file", space.secret], space);
  nodes.push(node);
  const window = tmux.open([program("chat-tui"), "--name", name, "--node", node.ready.nodes[0].listen], { columns: 110 });
  await window.shows("Welcome.");
  return window;
}

function write(name, bytes) {
  writeFileSync(`${space.folder}/${name}`, bytes);
  return `${space.folder}/${name}`;
}

/** Returns a GIF of 64 by 64 pixels with red and blue stripes. Its codes are whole bytes, so nothing is compressed. */
function stripes() {
  const colours = Buffer.alloc(3 * 128);
  colours.set([255, 0, 0, 0, 0, 255]);
  const rows = Array.from({ length: 64 }, (_, y) => Buffer.from([65, 128, ...Array(64).fill((y >> 2) & 1)]));
  const size = [64, 0, 64, 0];
  const screen = Buffer.from([...size, 0xf6, 0, 0]);
  const frame = Buffer.from([0x2c, 0, 0, 0, 0, ...size, 0, 7]);
  return Buffer.concat([Buffer.from("GIF89a"), screen, colours, frame, ...rows, Buffer.from([1, 129, 0, 0x3b])]);
}

/** Returns the number of rows in which the image's colours begin. */
const image_rows = (window) =>
  window
    .coloured()
    .split("\n")
    .filter((row) => row.includes("[48;2;")).length;

test("a dragged image is half blocks, scrolls away without debris, and no typed key is lost", async () => {
  const ann = await terminal("ann");
  ann.paste(`'${write("my plan.gif", stripes())}' `);
  await ann.shows("Ctrl+V attaches this file");
  ann.press("C-v", "Enter");
  const typed = "the quick brown fox jumps over the lazy dog";
  for (const letter of typed) ann.type(letter);
  await ann.shows(`> ${typed}`);
  await until("the image has twelve rows", () => image_rows(ann) === 12);
  assert.match(ann.screen(), /my plan\.gif · .* · 64×64/);
  assert.equal(count(ann.screen(), "files/"), 0);

  ann.press("Enter");
  for (let line = 1; line <= 30; line++) ann.say(`line ${line}.`);
  await ann.shows("line 30. ✓");
  await until("the image is gone", () => image_rows(ann) === 0 && !/[▀▄]/.test(ann.screen()));
  ann.press("PageUp");
  await until("the image is back", () => image_rows(ann) === 12);

  ann.say("/files");
  await ann.shows("1 message has files");
  ann.type("v");
  await until("the image fills the window", () => image_rows(ann) === 27);
  ann.type("s");
  await ann.shows("Downloads/my plan.gif");
  ann.type("s");
  await ann.shows("Downloads/my plan (2).gif");
});

for (const [name, options, refusal] of [
  ["large", ["--file-max", "1KiB"], "the limit is 1 KiB"],
  ["quota", ["--files-per-day", "1KiB"], "1 KiB left"],
  ["disk", ["--keep-free", "10000TiB"], "too full"],
]) {
  test(`a refused file leaves the text in the composer: ${name}`, async () => {
    const ann = await terminal(name, options);
    ann.say(`/file ${write("report.pdf", Buffer.alloc(2000))}`);
    await ann.shows("report.pdf ✗");
    ann.say("still here");
    await ann.shows("> still here");
    await until("the reason is shown", () => ann.screen().replace(/\s+/g, " ").includes(refusal));
    ann.press("C-x", "Enter");
    await ann.shows("still here ✓");
  });
}
