// Tests the page, over WebSocket and over polling, when it cannot reach the web bridge, when the web bridge restarts or
// hangs, and when the computer has slept.

import assert from "node:assert/strict";

import { join_as, message_rows, say, say_and_wait } from "./support/browser.mjs";
import { lasting_address, start, until, workspace } from "./support/programs.mjs";
import { proxy } from "./support/proxy.mjs";
import { article, connection, is, shows } from "./support/page-checks.mjs";
import { silentProxy } from "./support/silent-proxy.mjs";
import { expect, test } from "./support/test.mjs";

let space, node, web, url;

test.beforeAll(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  web = await bridge(await lasting_address());
  url = `http://${web.ready.web}/`;
});

test.afterAll(async () => {
  await web?.kill();
  await node?.kill();
  space?.close();
});

const bridge = (listen) =>
  start("chat-web", ["--listen", listen, "--node", node.ready.nodes[0].listen, "--secret-file", space.secret], space);

const pending = (page, text) => article(page, text).and(page.locator('[data-status="pending"]')).waitFor();

test("an idle page asks nothing, lists a new room by itself, and asks for its open room first after a restart", async ({ browser }) => {
  const page = await join_as(browser, `${url}#idle`, "al");
  const frames = { sent: [], pongs: 0 };
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => frames.sent.push(JSON.parse(payload)));
    socket.on("framereceived", ({ payload }) => (frames.pongs += Number(payload.includes('"type":"pong"'))));
  });
  await web.kill();
  web = await bridge(web.ready.web);
  const types = () => frames.sent.map(({ type }) => type);
  await until("the page has its list again", () => types().includes("browse_rooms"), 45_000);
  const first = types().lastIndexOf("user_join") + 1;
  assert.deepEqual([frames.sent[first].room, types()[first + 1]], ["idle", "unread"]);

  await join_as(browser, `${url}#brand-new`, "bea");
  const link = page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name: "brand-new" });
  await link.waitFor();
  Object.assign(frames, { sent: [], pongs: 0 });
  await until("the bridge has sent some pongs", () => frames.pongs >= 4, 30_000);
  // On a busy machine, a pong can be late, and the node can tell of the new room after the page has listed it.
  assert.deepEqual(types().filter((type) => type !== "ping" && type !== "browse_rooms"), []);
  await link.hover();
  await link.getByText("1 online").waitFor();
});

// `noticed_s` is the time within which the page must notice that the web bridge hangs. Polling takes longer, because
// several requests have to time out first.
for (const [transport, search, up, noticed_s] of [
  ["WebSocket", "", "online", 10],
  ["polling", "?transport=poll", "polling", 25],
]) {
  test(`over ${transport}, offline messages and reactions survive a reload and are sent once`, async ({ browser }) => {
    const office = await proxy(web.ready.web);
    const room = `kept-${up}`;
    const page = await join_as(browser, `http://${office.address}/${search}#${room}`, `bo-${up}`);
    const other = await join_as(browser, `${url}#${room}`, `cy-${up}`);
    await say_and_wait(page, "before");
    await shows(other, ["before"]);
    Object.assign(office, { sockets: "refuse", requests: "refuse" });
    office.cut();
    await expect(connection(page)).not.toHaveAttribute("data-state", up);
    await say(page, "meanwhile one");
    await say(page, "meanwhile two");
    await article(page, "before").hover();
    await page.getByRole("button", { name: "React with thumbs up" }).click();
    await page.getByRole("textbox", { name: "Message" }).fill("a draft");
    for (const text of ["meanwhile one", "meanwhile two"]) await pending(page, text);
    await page.reload();
    for (const text of ["meanwhile one", "meanwhile two"]) await pending(page, text);
    await expect(page.getByRole("textbox", { name: "Message" })).toHaveValue("a draft");
    Object.assign(office, { sockets: "pass", requests: "pass" });
    await is(page, up, 45_000);
    for (const one of [page, other]) {
      await shows(one, ["before", "meanwhile one", "meanwhile two"]);
      await article(one, "before").getByRole("button", { name: "👍 1" }).waitFor();
    }
    await expect(message_rows(other)).toHaveCount(3);
    office.close();
  });

  test(`over ${transport}, the page reconnects after the bridge restarts`, async ({ browser }) => {
    const room = `again-${up}`;
    const page = await join_as(browser, `${url}${search}#${room}`, `di-${up}`);
    await say(page, "before");
    await shows(page, ["before"]);
    await web.kill();
    await expect(connection(page)).not.toHaveAttribute("data-state", up);
    await say(page, "meanwhile");
    await is(page, "offline");
    web = await bridge(web.ready.web);
    await is(page, up, 45_000);
    await shows(page, ["before", "meanwhile"]);
  });

  test(`over ${transport}, the page notices a hanging bridge within ${noticed_s} s and reconnects later`, async ({ browser }) => {
    const room = `still-${up}`;
    const page = await join_as(browser, `${url}${search}#${room}`, `ed-${up}`);
    await say(page, "before");
    await shows(page, ["before"]);
    web.pause();
    try {
      await expect(connection(page)).not.toHaveAttribute("data-state", up, { timeout: noticed_s * 1000 });
      await say(page, "meanwhile");
      await pending(page, "meanwhile");
    } finally {
      process.kill(web.pid, "SIGCONT");
    }
    await is(page, up, 45_000);
    await shows(page, ["before", "meanwhile"]);
  });

  test(`over ${transport}, the page reconnects within seconds after the computer wakes from sleep`, async ({ browser, launch_browser }) => {
    const sleeper = await launch_browser();
    const road = await silentProxy(web.ready.web);
    const room = `slept-${up}`;
    const page = await join_as(sleeper, `http://${road.address}/${search}#${room}`, `flo-${up}`);
    const other = await join_as(browser, `${url}#${room}`, `gus-${up}`);
    await say(other, "before");
    await shows(page, ["before"]);
    const session = await sleeper.newBrowserCDPSession();
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const renderers = processInfo.filter((one) => one.type === "renderer").map((one) => one.id);
    assert.ok(renderers.length > 0);
    for (const pid of renderers) process.kill(pid, "SIGSTOP");
    road.silence();
    await say(other, "in its sleep");
    await new Promise((resolve) => setTimeout(resolve, 9000));
    const woken_at = Date.now();
    for (const pid of renderers) process.kill(pid, "SIGCONT");
    await shows(page, ["before", "in its sleep"], 30_000);
    const took_ms = Date.now() - woken_at;
    assert.ok(took_ms < (up === "online" ? 7000 : 20_000), `${took_ms} ms`);
    await is(page, up);
    road.close();
  });
}
