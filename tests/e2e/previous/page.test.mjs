// Tests today's page and bridge at a node of the previous version.

import { join_as, say } from "../support/browser.mjs";
import { shows } from "../support/page-checks.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

test("the page lists an old node's rooms, also a new one", async ({ browser, on_end }) => {
  const cluster = mixed_cluster(on_end);
  const old = await cluster.node("n1", PREVIOUS);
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
