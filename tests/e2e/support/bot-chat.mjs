// Starts two nodes with a bridge each, and the app `robot`. Every server can be restarted at its address.

import { spawn } from "node:child_process";
import { once } from "node:events";

import { lasting_address, start, until, workspace } from "./programs.mjs";
import { tcp_client } from "./tcp-client.mjs";

export async function bot_chat(on_end, { rate = 0 } = {}) {
  const space = workspace();
  const running = [];
  on_end(async () => {
    await Promise.all(running.map((each) => each.kill()));
    space.close();
  });
  const server = async (name, listen, args) => {
    const it = { listen };
    it.start = async () => {
      running.push(await start(name, ["--listen", listen, ...args, "--secret-file", space.secret], space));
      return Object.assign(it, running.at(-1));
    };
    return it.start();
  };
  const peers = [await lasting_address(), await lasting_address()];
  const nodes = [];
  const bridges = [];
  for (const [at, peer] of peers.entries()) {
    const args = ["--name", `n${at}`, "--peer", peer, "--data", `${space.folder}/n${at}`, "--rate", `${rate}`];
    nodes.push(await server("chat-node", await lasting_address(), at === 0 ? [...args, "--open"] : [...args, "--join", peers[0]]));
  }
  for (const node of nodes) {
    const irc = await lasting_address();
    bridges.push(Object.assign(await server("chat-web", await lasting_address(), ["--node", node.listen, "--irc", irc]), { irc }));
  }
  const client = async (node, claim) => {
    const it = await tcp_client(node.listen, claim, "ops");
    running.push({ kill: it.close });
    return it;
  };
  const ann = await client(nodes[1], { name: "ann" });
  await until("the nodes are linked", async () => (await ann.expect({ type: "stats" })).nodes.filter((each) => each.up).length === 2);
  await ann.expect({ type: "password", new: "tea at four" });
  const { token } = await ann.expect({ type: "app", name: "robot", rooms: ["ops"], read: true });
  const post = (bridge, path, body) =>
    fetch(`http://${bridge.listen}${path}`, { method: "POST", headers: { authorization: `Bearer ${token}` }, body: JSON.stringify(body) });

  /** Runs a program with the app's tokens. `output` collects what it prints. */
  const run = ([file, ...args], more = {}) => {
    const env = space.env({ SLACK_BOT_TOKEN: `xoxb-${token}`, SLACK_APP_TOKEN: token, ...more });
    const child = spawn(file, args, { env, cwd: space.folder, detached: true });
    const gone = once(child, "close");
    const end = (signal) => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, signal);
      return gone;
    };
    const it = { child, gone, output: "", stop: () => end("SIGTERM"), kill: () => end("SIGKILL") };
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (it.output += text));
    running.push(it);
    return it;
  };
  return { space, nodes, bridges, ann, token, server, client, post, run };
}
