// A cluster of real processes, each of which may have another version.

import { lasting_address, start, until, workspace } from "./programs.mjs";
import { tcp_client } from "./tcp-client.mjs";
import { PASSWORD } from "./team.mjs";
import { terminals } from "./tmux.mjs";

export const TODAY = {};

/** Returns functions that start nodes, bridges and clients. All of them end with the test. */
export function mixed_cluster(on_end) {
  const space = workspace();
  const tmux = terminals(space);
  const closers = [tmux.close];
  on_end(async () => {
    for (const close of closers) await close();
    space.close();
  });
  const run = async (version, args, env) => {
    const running = await start("chat", [...args, "--secret-file", space.secret], space, { ...version, env });
    closers.push(running.kill);
    return running;
  };

  /** Starts a node that joins `other`, or uses NATS. Its `start` starts it again after `stop` or `kill`, also in another version. */
  async function node(name, version, other, more_args = []) {
    const listen = await lasting_address();
    const peer = await lasting_address();
    const data = `${space.folder}/${name}`;
    const mesh = more_args.includes("--nats") ? [] : ["--peer", peer, ...(other ? ["--join", other.peer] : [])];
    const rate = more_args.includes("--rate") ? [] : ["--rate", "0"];
    const args = ["node", "--name", name, "--listen", listen, "--data", data, ...rate, ...mesh, ...more_args];
    const started = { listen, peer, data, start: async (next = version) => Object.assign(started, await run(next, args)) };
    return started.start();
  }

  /** Starts a bridge with a state folder of its own. It starts again like a node. */
  async function bridge(name, version, { listen }, more_args = []) {
    const args = ["web", "--listen", await lasting_address(), "--node", listen, ...more_args];
    const env = { XDG_STATE_HOME: `${space.folder}/${name}` };
    const started = { start: async (next = version) => Object.assign(started, await run(next, args, env)) };
    return started.start();
  }

  /** Signs in at a node and joins #ops, as soon as that node lets the user in. `notices` has what it got unasked. */
  async function client({ listen }, claim) {
    const notices = [];
    const signed_in = await until("the node lets the user in", () => tcp_client(listen, claim, "ops", (frame) => notices.push(frame)));
    closers.unshift(signed_in.close);
    return { ...signed_in, notices };
  }

  async function member(at, name) {
    const guest = await client(at, { name });
    return { ...guest, token: (await guest.expect({ type: "password", new: PASSWORD })).token };
  }

  return { space, tmux, node, bridge, client, member, on_end: (close) => closers.unshift(close) };
}
