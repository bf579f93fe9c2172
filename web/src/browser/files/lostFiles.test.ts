import { expect, test } from "vitest";
import { textKeys } from "../../machine/model/drafts";
import { currentRoom, type Room } from "../../machine/model/state";
import { TestBrowser } from "../testBrowser";
import { reportLostFiles } from "./lostFiles";
import { uploadsOf } from "./uploads";

const KEY = "draft.lobby files";

test("the names of attached files are saved until the message is sent", async () => {
  const browser = new TestBrowser();
  const chat = await browser.open();
  const lobby = currentRoom(chat.state) as Room;
  uploadsOf(chat).add(lobby, [new File(["abc"], "notes.txt")]);
  await browser.pass();
  await reportLostFiles(chat, lobby);
  expect([browser.saved(KEY), lobby.note]).toEqual([`${chat.state.tab}/notes.txt`, null]);
  expect(textKeys(chat.state, "lobby")).toEqual([]);
  uploadsOf(chat).send(lobby);
  browser.upload.succeed();
  await browser.pass();
  expect(browser.saved(KEY)).toBeNull();
});

test("after a reload, the composer says once which files it has lost", async () => {
  const browser = new TestBrowser();
  const chat = await browser.open({ [KEY]: "closed-tab/a.txt/b.png" });
  const lobby = currentRoom(chat.state) as Room;
  await reportLostFiles(chat, lobby);
  expect(lobby.note?.text).toBe("Not sent, and no longer attached: a.txt, b.png. Attach them again.");
  expect(browser.saved(KEY)).toBeNull();
});

test("files that another open tab still has are not lost", async () => {
  const browser = new TestBrowser();
  const chat = await browser.open({ [KEY]: "open-tab/a.txt" });
  (await import("../openTabs")).lockTab("open-tab");
  const lobby = currentRoom(chat.state) as Room;
  await reportLostFiles(chat, lobby);
  expect([lobby.note, browser.saved(KEY)]).toEqual([null, "open-tab/a.txt"]);
});
