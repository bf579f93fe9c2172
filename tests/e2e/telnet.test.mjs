// Tests that users of telnet can write characters such as “. Until the node asks for 8-bit data, Debian's telnet
// ignores the highest bit of each typed byte when it looks for its command keys. So it mistakes the last byte of “
// (0x9C) for Ctrl+\ (0x1C), and the first such line arrives damaged.

import { start, workspace } from "./support/programs.mjs";
import { QUICK, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

let space, tmux, node;

test.beforeAll(async () => {
  space = workspace();
  tmux = terminals(space);
  node = await start("chat-node", ["0", "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
});

test.afterAll(async () => {
  tmux?.close();
  await node?.kill();
  space?.close();
});

test("the node switches telnet to 8-bit text after a damaged line", QUICK, async () => {
  const [host, port] = node.ready.nodes[0].listen.split(":");
  const telnet = tmux.open(["telnet", host, port]);
  await telnet.shows("Connected to");
  telnet.say("tess");
  await telnet.shows("welcome, tess");
  telnet.say("she said “hi");
  await telnet.shows("your telnet mistook a character for a control key");
  telnet.say("she said “hi” 日本語 Ĝ");
  await telnet.shows("tess: she said “hi” 日本語 Ĝ");
});
