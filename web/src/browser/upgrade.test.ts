import { beforeEach, expect, test, vi } from "vitest";
import { onScrolled } from "../machine/attention/unread";
import { changeDraft, startReply, submitDraft } from "../machine/messages/composer";
import { onPartLoadFailed, setOverlay } from "../machine/panels/ui";
import { reconnect } from "../machine/session/connection";
import { currentBridge, HOME, setCurrentBridge } from "../transport/bridges";
import type { Chat } from "./runtime";
import { deleteOutboxEntry, saveValue } from "./storage";
import { OTHER_BRIDGE, TestBrowser } from "./testBrowser";
import { reloadAfterUpgrades } from "./upgrade";

let browser: TestBrowser;
let chat: Chat;

beforeEach(async () => {
  browser = new TestBrowser();
  browser.elements["script[type=module]"] = { getAttribute: () => "old.js" };
  vi.stubGlobal(
    "DOMParser",
    class {
      parseFromString = () => document;
    },
  );
  serve('<div id="app"> new.js');
  chat = await browser.open();
  reloadAfterUpgrades(chat);
});

function serve(page: string, init: ResponseInit = {}): void {
  browser.routes["/"] = () => new Response(page, init);
}

const reloads = () => browser.location.reload.mock.calls.length;

test("a new version is loaded after a reconnect, but only once", async () => {
  await browser.pass();
  expect(reloads()).toBe(0);
  await browser.reconnect();
  await browser.reconnect();
  expect([reloads(), chat.state.toasts[0]?.tone]).toEqual([1, "warn"]);
});

test("a copy that the worker has served checks at once", async () => {
  browser.navigator["serviceWorker"] = { controller: {} };
  reloadAfterUpgrades(chat);
  await browser.pass();
  expect(reloads()).toBe(1);
});

test.each<[string, () => unknown]>([
  ["the version is the same", () => serve('<div id="app"> old.js')],
  ["a proxy answers", () => serve("Sign in")],
  ["the bridge fails", () => serve('<div id="app">', { status: 500 })],
  ["nothing answers", () => delete browser.routes["/"]],
  ["there is no connection", () => browser.disconnect()],
  ["a dialog is open", () => chat.run(setOverlay, { kind: "settings" })],
  ["files are attached", () => addEventListener("beforeunload", (event) => event.preventDefault())],
  ["the token is not saved", () => saveValue("token", null)],
  ["a field has text", () => (browser.document.querySelectorAll = () => [{ value: "half" }])],
  ["a draft is not saved", () => chat.run(changeDraft, "/password tea")],
  ["a reply is begun", () => (browser.post(1), chat.run(startReply, "bob.1"))],
  [
    "a message is not saved",
    () => {
      browser.node.refuse("send", "rate_limited");
      chat.run(changeDraft, "hi");
      chat.run(submitDraft, "n1");
      deleteOutboxEntry("n1");
    },
  ],
  ["it could reload without end", () => vi.stubGlobal("sessionStorage", undefined)],
])("even a broken tab is not reloaded if %s", async (_, arrange) => {
  arrange();
  browser.fire("vite:preloadError");
  await browser.pass(1000);
  expect(reloads()).toBe(0);
});

test("a broken tab is reloaded under the user's hands if their texts are saved", async () => {
  browser.node.refuse("send", "rate_limited");
  chat.run(changeDraft, "hi");
  chat.run(submitDraft, "n1");
  chat.run(changeDraft, "half");
  for (const type of ["keydown", "vite:preloadError"]) browser.fire(type);
  await browser.pass();
  expect(reloads()).toBe(1);
});

test("a missing part reloads the web app only once, and then the user is asked to", async () => {
  browser.fire("vite:preloadError");
  await browser.pass();
  expect([reloads(), chat.state.toasts]).toEqual([1, []]);
  browser.fire("vite:preloadError");
  await browser.pass();
  expect(reloads()).toBe(1);
  expect(chat.state.toasts).toMatchObject([{ text: "The web app is out of date. Reload it." }]);
});

test("a missing part does not reload the web app until a draft that the storage refuses is gone", async () => {
  vi.spyOn(Object.getPrototypeOf(localStorage), "setItem").mockImplementation(() => {
    throw new Error("the storage is full");
  });
  chat.run(changeDraft, "only here");
  browser.fire("vite:preloadError");
  chat.run(onPartLoadFailed);
  expect(chat.state.toasts[0]?.text).toContain("The web app may be out of date");
  await browser.pass(10_000);
  expect(reloads()).toBe(0);
  chat.run(changeDraft, "");
  await browser.pass(1000);
  expect(reloads()).toBe(1);
});

test("a reload waits for five seconds without input", async () => {
  browser.fire("wheel");
  chat.run(reconnect);
  await browser.pass(5000);
  expect(reloads()).toBe(0);
  await browser.pass(1000);
  expect(reloads()).toBe(1);
});

test("a reader who has scrolled up is left alone until the tab is hidden", async () => {
  chat.run(onScrolled, "lobby", false);
  await browser.reconnect();
  await browser.reconnect();
  expect(reloads()).toBe(0);
  browser.show(false);
  await browser.pass(1000);
  expect([reloads(), chat.state.toasts]).toEqual([1, []]);
});

test.each([
  [{}, 1],
  [{ "chat-no-node": "1" }, 0],
])("a new bridge in a document with the headers %j causes %i reloads", async (headers, count) => {
  serve('<div id="app"> old.js', { headers });
  browser.elements["meta[name=bridges]"] = { getAttribute: () => `key ${OTHER_BRIDGE}` };
  await browser.reconnect();
  expect(reloads()).toBe(count);
});

test("files return to the web app's own address after five minutes", async () => {
  serve('<div id="app"> old.js');
  browser.listBridges();
  setCurrentBridge(OTHER_BRIDGE);
  await browser.pass(299_000);
  expect(currentBridge()).toBe(OTHER_BRIDGE);
  await browser.pass(1000);
  expect(currentBridge()).toBe(HOME);
});

test("the web app follows the chat to a new address when nothing is unsent, and leaves no token behind", async () => {
  browser.routes["/"] = () => ({ type: "opaqueredirect" }) as Response;
  browser.routes["/bridge"] = () => Response.json({ moved_to: "https://new.example/" });
  browser.location.hash = "#lobby";
  chat.run(changeDraft, "half");
  await browser.reconnect();
  expect(browser.location.replace).not.toHaveBeenCalled();
  chat.run(changeDraft, "");
  await browser.pass(1000);
  expect(browser.location.replace).toHaveBeenCalledWith("https://new.example/#lobby");
  expect([browser.saved("token"), browser.revokedTokens()]).toEqual([null, ["token"]]);
});
