// Tests SSH keys in a cluster that still has a node or a bridge of the previous version.

import assert from "node:assert/strict";

import { join_as } from "../support/browser.mjs";
import { ssh_people } from "../support/ssh.mjs";
import { PASSWORD } from "../support/team.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

/** Starts a bridge at the node, and returns alice's `ssh` to it. */
async function alice_at(cluster, name, node) {
  const bridge = await cluster.bridge(name, TODAY, node, ["--ssh", "127.0.0.1:0"]);
  return { bridge, ...(await ssh_people(cluster.space, bridge))("alice") };
}

async function remember_key({ tmux }, { command, fingerprint }) {
  const terminal = tmux.open(command);
  await terminal.shows("belongs to somebody with a password");
  terminal.say(PASSWORD);
  await terminal.shows(fingerprint);
  terminal.press("y");
  await terminal.shows("remembered");
  terminal.press("C-q");
  await terminal.shows("[ended 0]");
}

test("a key outlasts a restart of both nodes, and with only the old one its own bridge still knows it", async ({ on_end }) => {
  const cluster = mixed_cluster(on_end);
  const upgraded = await cluster.node("new", TODAY);
  const old = await cluster.node("old", PREVIOUS, upgraded);
  await cluster.client(old, { token: (await cluster.member(upgraded, "alice")).token });
  const first = await alice_at(cluster, "first", upgraded);
  await remember_key(cluster, first);
  await first.bridge.stop();

  await Promise.all([upgraded.stop(), old.stop()]);
  await Promise.all([upgraded.start(), old.start()]);
  const second = await alice_at(cluster, "second", upgraded);
  await cluster.tmux.open(second.command).shows("● alice · connected to new");

  await upgraded.stop();
  const again = await alice_at(cluster, "first", old);
  await cluster.tmux.open(again.command).shows("● alice · connected to old");
});

test("a browser that asks about a key through an old bridge gets no token", async ({ browser, on_end }) => {
  const cluster = mixed_cluster(on_end);
  const node = await cluster.node("new", TODAY);
  await cluster.member(node, "alice");
  const alice = await alice_at(cluster, "first", node);
  await remember_key(cluster, alice);
  const old = await cluster.bridge("old", PREVIOUS, node);
  const page = await join_as(browser, `http://${old.ready.web}/`, "bob");

  const question = JSON.stringify({ type: "ssh_key", ask: "ssh_key", key: alice.fingerprint });
  const answers = await page.evaluate(send_frames, [question, `k1 ${question}`]);
  assert.deepEqual(answers.map(({ type }) => type), ["error", "error"]);
  assert.ok(answers.every((answer) => !("token" in answer)));
});

/** Runs in the page: sends the texts over a new WebSocket, and returns as many frames after the greeting. */
function send_frames(texts) {
  const socket = new WebSocket(`ws://${location.host}/ws`);
  const frames = [];
  socket.addEventListener("open", () => texts.forEach((text) => socket.send(text)));
  return new Promise((resolve) => {
    socket.addEventListener("message", ({ data }) => {
      frames.push(...data.trim().split("\n").map(JSON.parse));
      if (frames.length > texts.length) resolve(frames.slice(1));
    });
  });
}
