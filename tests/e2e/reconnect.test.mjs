// Tests the web app, over WebSocket and over polling, when it cannot reach the web bridge, when the web bridge restarts
// or hangs, and when the computer has slept.

import assert from "node:assert/strict";

import { join_as, message_rows, say, say_and_wait } from "./support/browser.mjs";
import { until } from "./support/programs.mjs";
import { proxy } from "./support/proxy.mjs";
import { article, connection, is, shows } from "./support/page-checks.mjs";
import { silentProxy } from "./support/silent-proxy.mjs";
import { stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser, { is_restartable: true })));
test.afterAll(() => chat?.close());

const pending = (page, text) => article(page, text).and(page.locator('[data-status="pending"]')).waitFor();

test("an idle web app asks nothing, lists a new room by itself, and asks for its open room first after a restart", async ({ browser, on_end }) => {
  const page = await join_as(browser, `${chat.url}#idle`, "al");
  const frames = { sent: [], pongs: 0 };
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => frames.sent.push(JSON.parse(payload)));
    socket.on("framereceived", ({ payload }) => (frames.pongs += Number(payload.includes('"type":"pong"'))));
  });
  await chat.bridge().kill();
  await chat.start_bridge();
  const types = () => frames.sent.map(({ type }) => type);
  await until("the web app has its list again", () => types().includes("browse_rooms"), 45_000);
  const first = types().lastIndexOf("user_join") + 1;
  assert.deepEqual([frames.sent[first].room, types()[first + 1]], ["idle", "unread"]);
  // This request follows a sign-in by up to four seconds.
  await until("the web app checks its offline copy", () => types().includes("offline_copy"), 45_000);

  const bea = await chat.writer("bea", "brand-new");
  on_end(bea.close);
  const link = page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name: "brand-new" });
  await link.waitFor();
  Object.assign(frames, { sent: [], pongs: 0 });
  await until("the bridge has sent some pongs", () => frames.pongs >= 4, 30_000);
  // On a busy machine, a pong can be late, and the node can tell of the new room after the web app has listed it.
  assert.deepEqual(types().filter((type) => type !== "ping" && type !== "browse_rooms"), []);
  await link.hover();
  await link.getByText("1 online").waitFor();
});

// `noticed_s` is the time within which the web app must notice that the web bridge hangs. Polling takes longer, because
// several requests have to time out first.
for (const [transport, search, up, noticed_s] of [
  ["WebSocket", "", "online", 10],
  ["polling", "?transport=poll", "polling", 25],
]) {
  test(`over ${transport}, offline messages and reactions survive a reload and are sent once`, async ({ browser }) => {
    const office = await proxy(chat.bridge().ready.web);
    const room = `kept-${up}`;
    const page = await join_as(browser, `http://${office.address}/${search}#${room}`, `bo-${up}`);
    const other = await join_as(browser, `${chat.url}#${room}`, `cy-${up}`);
    await say_and_wait(page, "before");
    await shows(other, ["before"]);
    Object.assign(office, { sockets: "refuse", requests: "refuse" });
    office.cut();
    await expect(connection(page)).not.toHaveAttribute("data-state", up);
    await page.getByRole("button", { name: "Try now" }).click();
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
    if (up === "polling") {
      await expect(page).toHaveURL(/transport=poll/);
      assert.equal(office.tried, 0);
    }
    office.close();
  });

  test(`over ${transport}, the web app notices a hanging bridge within ${noticed_s} s, and reconnects after a hang and after a restart`, async ({ browser }) => {
    const page = await join_as(browser, `${chat.url}${search}#again-${up}`, `di-${up}`);
    await say(page, "before");
    await shows(page, ["before"]);

    chat.bridge().pause();
    try {
      await expect(connection(page)).not.toHaveAttribute("data-state", up, { timeout: noticed_s * 1000 });
      await say(page, "during the hang");
      await pending(page, "during the hang");
    } finally {
      process.kill(chat.bridge().pid, "SIGCONT");
    }
    await is(page, up, 45_000);
    await shows(page, ["before", "during the hang"]);

    await chat.bridge().kill();
    await expect(connection(page)).not.toHaveAttribute("data-state", up);
    await say(page, "during the restart");
    await is(page, "offline");
    await chat.start_bridge();
    await is(page, up, 45_000);
    await shows(page, ["before", "during the hang", "during the restart"]);
  });

  test(`over ${transport}, the web app reconnects within seconds after the computer wakes from sleep`, async ({ launch_browser, on_end }) => {
    const sleeper = await launch_browser();
    const road = await silentProxy(chat.bridge().ready.web);
    const room = `slept-${up}`;
    const page = await join_as(sleeper, `http://${road.address}/${search}#${room}`, `flo-${up}`);
    const gus = await chat.writer(`gus-${up}`, room);
    on_end(gus.close);
    await gus.send("before");
    await shows(page, ["before"]);
    const session = await sleeper.newBrowserCDPSession();
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const renderers = processInfo.filter((one) => one.type === "renderer").map((one) => one.id);
    assert.ok(renderers.length > 0);
    for (const pid of renderers) process.kill(pid, "SIGSTOP");
    road.silence();
    await gus.send("in its sleep");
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
