// Shared parts of the web app's tests: a node with a web bridge, a client that writes messages over TCP, and
// selectors for elements of the web app.

import assert from "node:assert/strict";
import { connect } from "node:net";

import { lasting_address, run_chat, start, workspace } from "./programs.mjs";

/**
 * Starts a node and a web bridge. `rate` is the node's rate limit, and `node_args` are its other options. The bridge
 * listens at `web_listen` if that is given, and `web_args` are its other options.
 */
export async function stage(browser, { node_args = [], web_args = [], web_listen = "", rate = 0, is_restartable = false } = {}) {
  const space = workspace();
  const address = () => (is_restartable ? lasting_address() : "127.0.0.1:0");
  let listen = await address();
  const web_address = web_listen || (await address());
  let node;
  let web;
  /**
   * `meanwhile` runs when the node is up, but no browser can reach it yet. The second argument starts another server at the
   * same addresses: with another data folder, secret, team name or peer.
   */
  const start_node = async ({ data = "n1", secret = space.secret, team = "", join = "" } = {}) => {
    const args = ["--name", "n1", "--listen", listen, "--peer", "127.0.0.1:0", "--rate", `${rate}`, ...node_args];
    args.push("--data", `${space.folder}/${data}`, "--secret-file", secret, ...(team ? ["--team", team] : []));
    if (join) args.push("--join", join);
    node = await start("chat-node", args, space);
    listen = node.ready.nodes[0].listen;
  };
  const start_bridge = async ({ secret = space.secret } = {}) => {
    web = await start("chat-web", ["--listen", web_address, "--node", listen, "--secret-file", secret, ...web_args], space);
  };
  const start_servers = async (meanwhile, options = {}) => {
    await start_node(options);
    await meanwhile?.();
    await start_bridge(options);
  };
  const stop_servers = () => web.kill().then(() => node.kill());
  await start_servers();
  return {
    start_servers,
    stop_servers,
    start_node,
    stop_node: () => node.kill(),
    start_bridge,
    /** Returns the bridge's present process, as `start` describes it. */
    bridge: () => web,
    browser,
    url: `http://${web.ready.web}/`,
    listen,
    env: space.env,
    folder: space.folder,
    writer: (name, room, claim = { name }) => writer(listen, claim, room),
    /** Runs one of `chat`'s user management subcommands against the node's data folder, and returns its JSON output. */
    people: (...command) => JSON.parse(run_chat([...command, "--json", "--data", `${space.folder}/n1`], space.env())),
    close: async () => {
      await stop_servers();
      space.close();
    },
  };
}

/**
 * Connects a client over TCP and joins `room`. The client's method `ask` sends a request and waits for the response.
 */
async function writer(listen, claim, room) {
  const [host, port] = listen.split(":");
  const socket = connect(Number(port), host).on("error", () => {});
  const waiting = new Map();
  let text = "";
  let re = 0;
  socket.on("data", (chunk) => {
    const lines = (text + chunk).split("\n");
    text = lines.pop();
    for (const frame of lines.map((line) => JSON.parse(line))) {
      waiting.get(frame.re)?.(frame);
      waiting.delete(frame.re);
    }
  });
  const ask = (frame) =>
    new Promise((resolve) => {
      waiting.set(++re, resolve);
      socket.write(`${JSON.stringify({ ...frame, re })}\n`);
    });
  const answer = await ask({ type: "user_join", ...claim });
  assert.equal(answer.type, "session", answer.message);
  await ask({ type: "join", room });
  const send = (text, more = {}) => ask({ type: "send", room, text, ...more });
  /** Returns the texts of the room's newest messages, the oldest first. */
  const texts = async () => (await ask({ type: "history", room })).messages.map((message) => message.text);
  return { uid: answer.uid, ask, send, texts, close: () => socket.destroy() };
}

export const article = (page, text) => page.locator("article", { hasText: text });
export const composer = (page) => page.getByRole("textbox", { name: "Message", exact: true });
