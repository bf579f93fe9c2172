// Tests today's page and bridge at a released node, which knows neither `keep_alive` nor the list without counts.

import { test } from "node:test";

import { join_as, launch, say } from "../support/browser.mjs";
import { shows } from "../support/page-checks.mjs";
import { mixed_cluster, RELEASED, TODAY } from "./cluster.mjs";

test("the page lists a released node's rooms, and finds a new one that a message names", async (t) => {
  const cluster = mixed_cluster(t);
  const old = await cluster.node("n1", RELEASED);
  const bridge = await cluster.bridge("web", TODAY, old);
  const bob = await cluster.client(old, { name: "bob" });
  const browser = await launch();
  cluster.on_end(() => browser.close());

  const page = await join_as(browser, `http://${bridge.ready.web}/`, "alice");
  const rooms = page.getByRole("navigation", { name: "Rooms" });
  await rooms.getByRole("link", { name: "ops" }).waitFor();
  await bob.expect({ type: "join", room: "tea" });
  await say(page, "is there #tea");
  await shows(page, ["is there #tea"]);
  await rooms.getByRole("link", { name: "tea" }).waitFor();
});
