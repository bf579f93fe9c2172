// Tests today's page and bridge at a released node, which knows neither `keep_alive` nor the list without counts.

import { join_as, say } from "../support/browser.mjs";
import { shows } from "../support/page-checks.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, RELEASED, TODAY } from "./cluster.mjs";

test("the page lists a released node's rooms, and finds a new one that a message names", async ({ browser, on_end }) => {
  const cluster = mixed_cluster(on_end);
  const old = await cluster.node("n1", RELEASED);
  const bridge = await cluster.bridge("web", TODAY, old);
  const bob = await cluster.client(old, { name: "bob" });

  const page = await join_as(browser, `http://${bridge.ready.web}/`, "alice");
  const rooms = page.getByRole("navigation", { name: "Rooms" });
  await rooms.getByRole("link", { name: "ops" }).waitFor();
  await bob.expect({ type: "join", room: "tea" });
  await say(page, "is there #tea");
  await shows(page, ["is there #tea"]);
  await rooms.getByRole("link", { name: "tea" }).waitFor();
});
