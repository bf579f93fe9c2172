// A monitor that pages olga in #ops of a cluster, and a colleague who looks at the pages.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { COMMAND_TIMEOUT, program, until } from "./programs.mjs";
import { push_service } from "./push-service.mjs";

/** The nodes need these options to reach olga's phone. */
export const NOTIFYING = ["--push-allow", "127.0.0.1"];

/** Returns an event of PagerDuty's API. Its link leads to `runbook.example`. */
export function event(event_action, name) {
  const links = [{ href: "https://runbook.example/", text: "runbook" }];
  const content = event_action === "trigger" ? { payload: { summary: name, severity: "critical" }, links } : {};
  return { event_action, dedup_key: name, ...content };
}

/** Waits until all nodes are up and have all data. */
export function wait_until_complete(cluster, { listen }) {
  const options = { ...COMMAND_TIMEOUT, env: cluster.space.env() };
  return promisify(execFile)(program("chat"), ["status", "--wait", "--node", listen], options);
}

/** Creates the people and the monitor's app at this node. */
export async function monitored_team(cluster, node) {
  const phone = await push_service();
  cluster.on_end(phone.close);
  const olga = await cluster.member(node, "olga");
  await olga.expect({ type: "notify_target", kind: "ntfy", url: `${phone.origin}/olga` });
  const app = await olga.expect({ type: "app", name: "monitor", rooms: ["ops"] });
  const bob = await cluster.member(node, "bob");
  olga.close();
  bob.close();
  await wait_until_complete(cluster, node);

  const as = async ({ token }, at, act) => {
    const client = await cluster.client(at, { token });
    return act(client).finally(client.close);
  };
  const url = (bridge) => `http://${bridge.ready.web}/hook/${app.token}?urgent=olga`;
  const post = (bridge, body) => fetch(url(bridge), { method: "POST", body: JSON.stringify(body) });
  /** Returns the pages at a node: all unresolved ones, and the newest resolved ones. */
  const pages = (at) => as(bob, at, list_pages);
  return {
    url,
    post,
    pages,
    /** Posts like a sender that never retries. */
    async post_once(bridge, body) {
      const response = await post(bridge, body);
      assert.ok(response.ok, `${response.status} ${await response.text()}`);
    },
    /** Waits until the pages of the alert with this name have these states at a node, the oldest first. */
    has_pages: (at, name, states, deadline_ms = 30_000) =>
      until(
        `the pages of ${name} are ${states}`,
        async () => {
          const own = (await pages(at)).filter(({ text }) => text.includes(name));
          assert.deepEqual(own.map(({ state }) => state), states);
          return true;
        },
        deadline_ms,
      ),
    /** Returns the monitor's messages at a node, without replies. */
    async messages(at) {
      const { messages } = await as(bob, at, (client) => client.expect({ type: "history", room: "ops", limit: 200 }));
      return messages.filter(({ from, reply_to }) => from === "monitor" && !reply_to);
    },
    acknowledge: (at) => as(olga, at, (client) => client.expect({ type: "acknowledge" })),
    /** Waits until olga's phone gets a page about the alert with this name. */
    async rings(name) {
      for (;;) {
        const { text } = await phone.next();
        if (text.includes("firing") && text.includes(name)) return;
      }
    },
  };
}

async function list_pages(client) {
  const pages = new Map();
  let after;
  do {
    const { messages, next } = await client.expect({ type: "urgent_messages", after });
    for (const page of messages) pages.set(page.id, page);
    after = next;
  } while (after);
  return [...pages.values()].sort((one, other) => one.since - other.since);
}
