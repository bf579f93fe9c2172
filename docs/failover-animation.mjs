// Records the README's animation from the real programs, at their true speed: node docs/failover-animation.mjs
// (after `cargo build --bins`; needs tmux). Two people talk while the node of one of them is killed and started again.
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { lasting_address, program, root, start, workspace } from "../tests/e2e/support/programs.mjs";
import { animated_svg } from "../tests/e2e/support/svg.mjs";
import { tcp_client } from "../tests/e2e/support/tcp-client.mjs";
import { terminals } from "../tests/e2e/support/tmux.mjs";

const SIZE = { columns: 68, rows: 12 };
const FRAME_MS = 250;
const space = workspace();
const tmux = terminals(space);
const running = [];

async function node(name, listen, ...more) {
  const args = ["--name", name, "--listen", listen, "--peer", "127.0.0.1:0", "--data", `${space.folder}/${name}`];
  running.push(await start("chat-node", [...args, "--secret-file", space.secret, ...more], space));
  return { ...running.at(-1), ...running.at(-1).ready.nodes[0] };
}

async function record() {
  const n2 = await node("n2", "127.0.0.1:0");
  const n1 = await node("n1", await lasting_address(), "--join", n2.peer);
  await node("n3", "127.0.0.1:0", "--join", n2.peer);
  const ivo = await tcp_client(n2.listen, { name: "ivo" }, "lobby");
  await ivo.send("Rack 1 is losing power, with n1");
  const maya = tmux.open([program("chat-tui"), n1.listen, "--name", "maya"], SIZE);
  await maya.shows("losing power");
  // Lets the first hints disappear.
  await sleep(8000);

  const frames = [];
  let caption = "maya is connected to node n1, and ivo to n2.";
  const recording = setInterval(() => {
    const screen = `\x1b[1;33m${caption}\x1b[0m\n\n${maya.coloured()}`;
    if (frames.at(-1)?.screen === screen) frames.at(-1).ms += FRAME_MS;
    else frames.push({ screen, ms: FRAME_MS });
  }, FRAME_MS).unref();
  const type = async (...parts) => {
    for (const part of parts) {
      maya.type(part);
      await sleep(600);
    }
  };
  await sleep(2000);
  await type("Then we", " move the");
  await n1.kill();
  caption = "n1 is killed while she types. Her client moves on.";
  await type(" shop", " to rack 2");
  maya.press("Enter");
  await sleep(2000);
  await ivo.send("Agreed. I am on it");
  await maya.shows("Agreed");
  await sleep(2500);
  await node("n1", n1.listen, "--join", n2.peer);
  caption = "n1 is back, and fetches what it has missed.";
  await sleep(3000);
  clearInterval(recording);
  ivo.close();
  return frames;
}

try {
  const title = "A node is killed while somebody types, and the conversation goes on";
  writeFileSync(`${root}/docs/images/failover.svg`, animated_svg(await record(), { ...SIZE, rows: SIZE.rows + 2, title }));
} finally {
  tmux.close();
  await Promise.all(running.map((started) => started.kill()));
  space.close();
}
