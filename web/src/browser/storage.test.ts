import { beforeEach, describe, expect, test, vi } from "vitest";
import type { OutboxEntry } from "../machine/model/outboxEntry";
import { emptyLists } from "../machine/model/state";
import type { TabChange } from "../machine/session/tabSync";
import { TestClient } from "../machine/testClient";
import { MY_UID } from "../machine/testFrames";
import { loadFormerUser } from "./formerUser";
import { loadCode, saveCode } from "./savedCode";
import {
  deleteOutboxEntry,
  forgetToken,
  loadSavedState,
  saveDraft,
  saveOutboxEntry,
  saveValue,
  watchOtherTabs,
} from "./storage";
import { TestBrowser } from "./testBrowser";
import { addNotifications } from "./testNotifications";

const ENTRY: OutboxEntry = {
  nonce: "n1",
  uid: MY_UID,
  tab: "A",
  room: "lobby",
  made: 1,
  body: { kind: "send", text: "hi", replyTo: null },
  problem: null,
  sentAt: null,
  notBefore: 0,
};
const EMPTY = { ...TestClient.emptySavedState(), notify: "unavailable" };

let browser: TestBrowser;
beforeEach(() => void (browser = new TestBrowser()));

test("the next visit finds the values under the keys that earlier versions use too", () => {
  addNotifications(browser);
  const same = {
    name: "mia",
    uid: MY_UID,
    token: "t",
    member: "mia",
    current: "ops",
    theme: "dark",
    notify: "on",
  };
  const others = {
    team: "Acme",
    rooms: '["ops"]',
    sound: "on",
    fold: "off",
    offline: "off",
    used: "A",
    muted: '["ci"]',
    "draft.ops": "half",
    "deed.n1": JSON.stringify(ENTRY),
    mentions: "[]",
  };
  for (const [key, value] of Object.entries({ ...same, ...others }))
    localStorage.setItem(`chat.${key}`, value);
  expect(loadSavedState()).toEqual({
    ...same,
    teamName: "Acme",
    rooms: ["ops"],
    sound: true,
    foldsReplies: false,
    storesCopy: false,
    activeTab: "A",
    lists: { ...emptyLists(), muted: ["ci"] },
    outbox: [ENTRY],
    drafts: new Map([["ops", "half"]]),
  });
  expect(browser.saved("mentions")).toBeNull();
});

test.each([
  ["theme", "pink"],
  ["rooms", "["],
  ["rooms", '["ops", 1]'],
  ["muted", "{}"],
  ["deed.n1", "null"],
  ...["nonce", "uid", "room", "made", "body"].map((field) => [
    "deed.n1",
    JSON.stringify({ ...ENTRY, [field]: null }),
  ]),
])("a damaged %s is left out (%#)", (key, value) => {
  saveValue(key, value);
  expect(loadSavedState()).toEqual(EMPTY);
});

test("the web app works without storage", () => {
  for (const name of ["localStorage", "sessionStorage"]) vi.stubGlobal(name, undefined);
  saveDraft("ops", "half");
  saveCode("K7QF2M4Z");
  expect([loadSavedState(), loadCode(), loadFormerUser()]).toEqual([EMPTY, "", null]);
});

test("unsent messages come back by age and then by nonce, and one of an old version belongs to no tab", () => {
  for (const [nonce, made] of [
    ["c", 1],
    ["a", 2],
    ["b", 1],
    ["sent", 1],
  ] as const)
    saveOutboxEntry({ ...ENTRY, nonce, made });
  deleteOutboxEntry("sent");
  saveValue("deed.old", JSON.stringify({ ...ENTRY, nonce: "old", made: 3, tab: undefined }));
  expect(loadSavedState().outbox.map(({ nonce, tab }) => nonce + tab)).toEqual(["bA", "cA", "aA", "old"]);
});

test("an emptied draft leaves nothing behind", () => {
  for (const text of ["half", ""]) saveDraft("ops", text);
  expect(Object.keys(localStorage)).toEqual([]);
});

test("a refused token is deleted, but not one that another tab has saved since", () => {
  saveValue("token", "new");
  forgetToken("old");
  expect(browser.saved("token")).toBe("new");
  forgetToken("new");
  expect(browser.saved("token")).toBeNull();
});

describe("other tabs", () => {
  let changes: TabChange[];
  beforeEach(() => {
    changes = [];
    watchOtherTabs((change) => changes.push(change));
  });

  test.each<[string, string | null, TabChange?]>([
    ["theme", "light", { kind: "theme", theme: "light" }],
    ["theme", null, { kind: "theme", theme: "system" }],
    ["sound", "on", { kind: "sound", on: true }],
    ["fold", "off", { kind: "fold", on: false }],
    ["offline", null, { kind: "offline", on: true }],
    ["notify", "on", { kind: "notify", notify: "on" }],
    ["used", "B", { kind: "active_tab", tab: "B" }],
    ["name", null, { kind: "signed_out" }],
    ["name", "mia"],
    ["rooms", '["ops"]', { kind: "rooms", rooms: ["ops"] }],
    ["rooms", "["],
    ["muted", '["ops"]', { kind: "list", key: "muted", names: ["ops"] }],
    ["held", '["ops"]'],
    ["left", "17 ops", { kind: "room_left", room: "ops" }],
    ["left", null],
    ["draft.ops", null, { kind: "draft", room: "ops", text: "" }],
    ["deed.n1", "{}"],
  ])("save %s as %s", (key, value, change) => {
    addNotifications(browser);
    browser.saveInOtherTab(key, value);
    expect(changes).toEqual(change ? [change] : []);
  });

  test.each([null, "refused"])("add and remove an unsent message whose problem is %s", (problem) => {
    const entry = { ...ENTRY, problem };
    for (const value of [JSON.stringify(entry), null]) browser.saveInOtherTab("deed.n1", value);
    expect(changes).toEqual([
      { kind: "outbox_entry", entry },
      { kind: "outbox_entry_removed", nonce: "n1", failed: problem !== null },
    ]);
  });

  test("have signed in only when name, uid and token are saved", () => {
    saveValue("name", "mia");
    browser.saveInOtherTab("token", "early");
    saveValue("uid", MY_UID);
    for (const token of ["t", null]) browser.saveInOtherTab("token", token);
    expect(changes).toEqual([{ kind: "signed_in", name: "mia", uid: MY_UID, token: "t" }]);
  });

  test("of another app, and other storages, change nothing", () => {
    browser.fire("storage", { key: "mail.sound", newValue: "on", storageArea: localStorage });
    browser.fire("storage", { key: "chat.sound", newValue: "on", storageArea: sessionStorage });
    expect(changes).toEqual([]);
  });
});
