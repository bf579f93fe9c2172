import { beforeEach, expect, test } from "vitest";
import { submitComposer } from "../machine/commands/slashCommands";
import { changeDraft } from "../machine/messages/composer";
import { only, SERVER } from "../machine/testFrames";
import { signOut } from "../machine/session/session";
import { currentBridge, HOME } from "../transport/bridges";
import { connectedBridge, lookForBridge } from "./connect";
import { OTHER_BRIDGE, TestBrowser } from "./testBrowser";

let browser: TestBrowser;
beforeEach(() => {
  browser = new TestBrowser();
  browser.listBridges(OTHER_BRIDGE);
});

const hosts = () => browser.sockets.map(({ url }) => new URL(url).host);

test("a lost connection returns to the same bridge, or to another if that has died", async () => {
  const { state } = await browser.open();
  await browser.reconnect();
  delete browser.routes["/bridge"];
  await browser.reconnect();
  expect(hosts()).toEqual(["localhost", "localhost", "b.example"]);
  expect([state.connection.phase, connectedBridge(), currentBridge()]).toEqual([
    "up",
    OTHER_BRIDGE,
    OTHER_BRIDGE,
  ]);
});

test("a bridge that gives no session is passed over, until another has given one", async () => {
  browser.node.refuse("user_join", "unavailable");
  await browser.open();
  browser.node.restore();
  await browser.pass(1000);
  await browser.reconnect();
  expect(hosts()).toEqual(["localhost", "b.example", "localhost"]);
});

test.each(["refusing", "silent"] as const)(
  "if the first WebSocket is %s, polling gets one try at the same bridge",
  async (network) => {
    browser.network = network;
    await browser.open();
    browser.network = "up";
    await browser.pass(2000);
    expect(browser.fetched.filter(({ method }) => method === "POST")).toMatchObject([{ url: "/send" }]);
    expect(hosts()).toEqual(["localhost", "b.example"]);
  },
);

test("a long silence counts against the bridge", async () => {
  await browser.open();
  browser.disconnect();
  browser.network = "silent";
  await browser.pass(500);
  browser.routes["/bridge"] = () => new Promise(() => undefined);
  await browser.pass(1000);
  browser.listBridges(OTHER_BRIDGE);
  browser.network = "up";
  await browser.pass(7000);
  expect(hosts()).toEqual(["localhost", "localhost", "b.example"]);
});

test.each([
  [false, 1],
  [true, 0],
])("after a slow search with a sign-out: %s, the web app opens %i WebSockets", async (signsOut, count) => {
  delete browser.routes[`${OTHER_BRIDGE}/bridge`];
  browser.routes["/bridge"] = () => new Promise((resolve) => setTimeout(resolve, 2000, Response.json({})));
  const { run } = await browser.open();
  if (signsOut) run(signOut);
  await browser.pass(2100);
  expect(hosts()).toHaveLength(count);
});

test("if no bridge answers, the web app waits", async () => {
  for (const bridge of ["", OTHER_BRIDGE]) delete browser.routes[`${bridge}/bridge`];
  const { state } = await browser.open();
  await browser.pass(300);
  expect([state.connection.phase, hosts()]).toEqual(["waiting", []]);
});

test("the web app moves from a stalled bridge to a fit one", async () => {
  await browser.open();
  browser.socket.receive({ type: "fitness", state: "stalled" });
  await browser.pass(3000);
  expect([hosts(), browser.sockets[0]?.isClosed]).toEqual([["localhost", "b.example"], true]);
});

test.each([
  ["stalled", HOME],
  ["no_node", undefined],
] as const)("a stalled tab that has to beat %s finds %s behind its own address", async (than, bridge) => {
  const chat = await browser.open();
  browser.socket.receive({ type: "fitness", state: "stalled" });
  const found = await lookForBridge(chat, {
    type: "look_for_bridge",
    serial: 0,
    than,
    only: null,
    avoid: [OTHER_BRIDGE],
  });
  expect(found?.bridge).toBe(bridge);
});

test("a bridge that is too old is passed over, and gets no unsent message", async () => {
  const { state, run } = await browser.open();
  browser.serverAt = (url) => (url.includes("localhost") ? "chat/0.6.9" : SERVER);
  browser.disconnect();
  browser.network = "up";
  run(changeDraft, "hello");
  run(submitComposer, "n1");
  await browser.pass(5000);
  expect(hosts()).toEqual(["localhost", "localhost", "b.example"]);
  expect(only("send", browser.sent)).toMatchObject([{ text: "hello" }]);
  expect([state.connection.phase, state.connection.obstacle, state.outbox]).toEqual(["up", null, []]);
});
