import { IDBObjectStore } from "fake-indexeddb";
import { beforeEach, expect, test, vi } from "vitest";
import { changeDraft, submitDraft } from "../machine/messages/composer";
import { Directory } from "../machine/model/directory";
import type { StoredCopy } from "../machine/model/offlineCopy";
import { currentRoom } from "../machine/model/state";
import { BOB, MY_UID, ORIGIN, wireMessage, wireMessages } from "../machine/testFrames";
import { loadCopy, storeCopy } from "./offlineStore";
import { saveValue } from "./storage";
import { DAY_MS, TestBrowser } from "./testBrowser";

let browser: TestBrowser;
beforeEach(() => {
  browser = new TestBrowser();
  saveValue("uid", MY_UID);
  saveValue("token", "token");
});

function copyOf(names: string[], ageMs = 0): StoredCopy {
  const rooms = names.map((room) => ({
    room,
    reset: { key: room, from: 0, saved: [] },
    messages: [wireMessage(1, { room })],
  }));
  return {
    uid: MY_UID,
    since: { [ORIGIN]: 1 },
    contactAt: Date.now() - ageMs,
    directory: Directory.empty().updated([BOB], ["deploy"]),
    rooms,
  };
}

const store = (copy: StoredCopy | null) => new Promise((resolve) => storeCopy(copy, resolve));
const storedRooms = async () => (await loadCopy())?.rooms.map(({ room }) => room);
const storedTexts = async () =>
  (await loadCopy())?.rooms.flatMap(({ messages }) => messages.map(({ text }) => text));

async function writeInOtherTab(key: string, value: object): Promise<void> {
  const opening = indexedDB.open("chat.offline");
  await browser.pass();
  opening.result.transaction("records", "readwrite").objectStore("records").put(JSON.stringify(value), key);
  opening.result.close();
  await browser.pass();
}

test("a copy comes back as it was stored, until it is replaced or deleted", async () => {
  expect(await loadCopy()).toBeUndefined();
  const copy = copyOf(["lobby", "ops"]);
  expect(await store(copy)).toBe(true);
  expect(await loadCopy()).toMatchObject(copy);
  await store(copyOf(["ops", "tea"]));
  expect(await storedRooms()).toEqual(["ops", "tea"]);
  await store(null);
  expect(await indexedDB.databases()).toEqual([]);
});

test("of several copies that wait, only the last is written", async () => {
  const onDone = vi.fn();
  for (const room of ["a", "b", "c"]) storeCopy(copyOf([room]), onDone);
  expect([await storedRooms(), onDone.mock.calls]).toEqual([["c"], [[true]]]);
});

test.each([
  ["uid", "other"],
  ["token", null],
  ["offline", "off"],
])("nothing is stored after another tab has set %s to %s", async (key, value) => {
  saveValue(key, value);
  await store(copyOf(["lobby"]));
  expect(await loadCopy()).toBeUndefined();
});

test("a copy from before a deletion is not stored, unless the clock has gone back", async () => {
  await store(null);
  await store(copyOf(["old"], 1));
  expect(await loadCopy()).toBeUndefined();
  vi.setSystemTime(Date.now() - DAY_MS);
  await store(copyOf(["new"]));
  expect(await storedRooms()).toEqual(["new"]);
});

test.each([
  [10_000, ["lobby"]],
  [10_001, ["lobby", "theirs"]],
])("a tab that is %i ms behind another leaves the rooms %j", async (ageMs, rooms) => {
  const copy = copyOf(["lobby"], ageMs);
  await store(copy);
  await writeInOtherTab(" head", { uid: MY_UID, since: {}, contactAt: Date.now(), writer: "other" });
  await writeInOtherTab("theirs", { ...copy.rooms[0], room: "theirs" });
  await store(copy);
  expect(await storedRooms()).toEqual(rooms);
});

test.each([" head", " people", "lobby"])("a copy with the damaged record %j is deleted", async (key) => {
  await store(copyOf(["lobby"]));
  await writeInOtherTab(key, { room: "lobby", messages: [] });
  expect([await loadCopy(), await indexedDB.databases()]).toEqual([undefined, []]);
});

test("a database that cannot be opened is reported, and replaced", async () => {
  const newer = indexedDB.open("chat.offline");
  await browser.pass();
  newer.result.close();
  expect([await store(copyOf(["a"])), await store(copyOf(["a"]))]).toEqual([false, true]);
});

test("the web app stores its copy, and shows it at a start without a connection", async () => {
  browser.node.messages = wireMessages(1, 2);
  await browser.open();
  await browser.pass(2000);
  browser.disconnect();
  const { state } = await browser.open();
  await browser.pass(2000);
  expect([currentRoom(state)?.isCopy, currentRoom(state)?.timeline.length]).toEqual([true, 2]);
});

test("the web app learns that the browser has no IndexedDB", async () => {
  vi.stubGlobal("indexedDB", undefined);
  const { state } = await browser.open();
  await browser.pass(2000);
  expect(state.offline.hasFailed).toBe(true);
});

test("the web app replaces a damaged copy at its start", async () => {
  await store(copyOf(["lobby"]));
  await writeInOtherTab("lobby", { messages: 7 });
  browser.node.messages = [wireMessage(1, { text: "runbook" })];
  await browser.open();
  await browser.pass(2000);
  expect(await storedTexts()).toEqual(["runbook"]);
});

test("a full storage keeps no outdated copy, and the user can still write", async () => {
  browser.node.messages = [wireMessage(1, { text: "runbook" })];
  const { state, run } = await browser.open();
  await browser.pass(2000);
  expect(await storedTexts()).toEqual(["runbook"]);

  vi.spyOn(IDBObjectStore.prototype, "put").mockImplementation(() => {
    throw new DOMException("full", "QuotaExceededError");
  });
  run(changeDraft, "still writing");
  run(submitDraft, "n1");
  await browser.pass(6000);
  expect(browser.node.messages.at(-1)?.text).toBe("still writing");
  expect(await storedTexts()).toBeUndefined();
  expect(state.offline.hasFailed).toBe(true);
});
