import { beforeEach, describe, expect, test, vi } from "vitest";
import { sendWithFiles } from "../../machine/files/sending";
import { changeDraft } from "../../machine/messages/composer";
import { editLastMessage } from "../../machine/messages/editing";
import type { OutboxEntry } from "../../machine/model/outboxEntry";
import type { Room } from "../../machine/model/room";
import { currentRoom } from "../../machine/model/state";
import { leaveRoom, openRoom } from "../../machine/rooms/rooms";
import { chooseName, signOut } from "../../machine/session/session";
import { errorFrame, OWN, sessionFrame } from "../../machine/testFrames";
import type { ErrorCode } from "../../protocol/generated";
import { linkedFiles } from "../../text/fileLinks";
import type { Chat } from "../runtime";
import { saveOutboxEntry } from "../storage";
import { DAY_MS, TestBrowser } from "../testBrowser";
import { loadFiles, saveFiles } from "./savedFiles";
import { type Upload, uploadsOf } from "./uploads";

let browser: TestBrowser;
let chat: Chat;
let uploads: ReturnType<typeof uploadsOf>;
let lobby: Room;

beforeEach(async () => {
  browser = new TestBrowser();
  chat = await browser.open();
  uploads = uploadsOf(chat);
  lobby = currentRoom(chat.state) as Room;
});

function attach(...names: string[]): Promise<void> {
  uploads.add(
    lobby,
    names.map((name) => new File(["abc"], name, { type: name.endsWith(".png") ? "image/png" : "" })),
  );
  return browser.pass();
}

async function finish(warning?: string): Promise<string> {
  const link = browser.upload.succeed(warning);
  await browser.pass();
  return link;
}

function fail(code?: ErrorCode): Promise<void> {
  browser.upload.end(code ? 400 : 0, code && errorFrame(code));
  return browser.pass();
}

const first = () => uploads.of(lobby)[0] as Upload;
const statuses = () => uploads.of(lobby).map(({ status }) => status.is);
const posted = () => browser.node.messages.map(({ text }) => text);

test("a message waits for all its files, and keeps the tab open meanwhile", async () => {
  expect(uploadsOf(chat)).toBe(uploads);
  expect(uploads.canSend(lobby)).toBe(false);
  await attach("a.txt");
  browser.upload.upload.onprogress?.({ loaded: 2 });
  expect(first()).toMatchObject({ imageUrl: null, status: { bytes: 2 } });
  const a = await finish("is shown in the composer");
  await attach("b.txt");
  chat.run(changeDraft, "look");
  uploads.send(lobby);
  await browser.pass();
  expect([uploads.isWaiting(lobby), posted(), browser.fire("beforeunload")]).toEqual([true, [], false]);
  const b = await finish("has a location");
  expect([posted(), lobby.draft.text, statuses(), browser.fire("beforeunload")]).toEqual([
    [`look\n${a}\n${b}`],
    "",
    [],
    true,
  ]);
  expect(chat.state.toasts).toMatchObject([{ text: "b.txt has a location." }]);
});

test("a message has ten files, of which three are uploaded at a time", async () => {
  await attach("0");
  await attach(..."123456789X");
  expect([statuses().length, browser.uploads.length]).toEqual([10, 3]);
  expect(lobby.note?.text).toMatchInlineSnapshot(`"A message has 10 files at most. Not attached: X"`);
  await finish();
  expect(browser.uploads).toHaveLength(4);
});

test("a name that is cut gets a warning, which the next file ends", async () => {
  const focus = vi.fn();
  browser.elements["[data-composer]"] = { focus };
  await attach();
  expect(browser.fire("beforeunload")).toBe(true);
  await attach("x".repeat(2000));
  expect(lobby.note?.tone).toBe("warn");
  await attach("a.txt");
  expect([lobby.note, focus.mock.calls.length]).toEqual([null, 3]);
});

test.each<[string, () => unknown]>([
  ["typing", () => chat.run(changeDraft, "more")],
  ["another file", () => attach("c.txt")],
  ["removing a file", () => uploads.remove(lobby, first())],
  ["cancelling", () => uploads.stopWaiting(lobby)],
  ["a failure", () => fail("forbidden")],
  ["a ban", () => browser.socket.receive({ type: "disconnect", reason: "banned", message: "banned" })],
])("%s takes back an Enter", async (_, act) => {
  await attach("a.txt", "b.txt");
  uploads.send(lobby);
  await act();
  expect(uploads.isWaiting(lobby)).toBe(false);
});

test("files go with no command, no text that is too long, and no edit", async () => {
  await attach("a.txt");
  const canSend = (text: string) => (chat.run(changeDraft, text), uploads.canSend(lobby));
  expect(["/who", "x".repeat(4000), "x".repeat(4001)].map(canSend)).toEqual([false, true, false]);
  browser.post(1, OWN);
  chat.run(editLastMessage);
  await attach("b.txt");
  expect([uploads.canSend(lobby), statuses().length, lobby.note?.tone]).toEqual([false, 1, "warn"]);
});

test.each<[string, () => void]>([
  ["removing it", () => uploads.remove(lobby, first())],
  ["leaving the room", () => chat.run(leaveRoom, "lobby")],
  ["signing out", () => chat.run(signOut)],
])("%s cancels an upload", async (_, act) => {
  const revoke = vi.spyOn(URL, "revokeObjectURL");
  await attach("a.png");
  const { imageUrl } = first();
  act();
  await browser.pass();
  expect([
    browser.upload.isAborted,
    revoke.mock.calls,
    chat.state.toasts,
    browser.fire("beforeunload"),
  ]).toEqual([true, [[imageUrl]], [], true]);
});

test("after a session has ended, the next user does not get the files of the draft", async () => {
  await attach("diary.txt");
  await finish();
  browser.node.refuse("user_join", "bad_token");
  await browser.reconnect();
  expect([chat.state.me, statuses()]).toEqual([null, ["done"]]);

  browser.node.override("user_join", () => ({ ...sessionFrame(undefined), user: "otto", uid: "otto" }));
  chat.run(chooseName, "otto");
  await browser.pass(1000);
  expect([chat.state.me?.name, chat.state.current]).toEqual(["otto", "lobby"]);
  expect([uploads.of(currentRoom(chat.state) as Room), browser.uploads.length]).toEqual([[], 1]);
});

test("Enter repeats a failed upload, and a failure in another room gets a toast", async () => {
  await attach("a.txt");
  await fail("forbidden");
  expect([statuses(), chat.state.toasts]).toEqual([["failed"], []]);
  uploads.send(lobby);
  chat.run(openRoom, "ops");
  await browser.pass();
  await fail();
  expect(uploads.of(currentRoom(chat.state) as Room)).toEqual([]);
  expect(chat.state.toasts[0]?.text).toMatchInlineSnapshot(
    `"a.txt for #lobby was not sent. The upload was interrupted. Try again."`,
  );
});

test("an upload waits for the network", async () => {
  await attach("a.txt");
  browser.fire("offline");
  await fail();
  expect(statuses()).toEqual(["waiting"]);
  browser.fire("online");
  expect(statuses()).toEqual(["running"]);
});

test("a new session repeats what was cut off, and a new uid also what was uploaded", async () => {
  for (const end of [finish, () => fail("forbidden"), fail]) {
    await attach("a.txt");
    await end();
  }
  await browser.reconnect();
  expect(statuses()).toEqual(["done", "failed", "running"]);
  browser.socket.receive({ ...sessionFrame(undefined), uid: "other" });
  await finish();
  expect(statuses()).toEqual(["running", "failed", "running"]);
});

test("a text that is sent as a file replaces its earlier version, and is not sent itself", async () => {
  for (const text of ["first", "/second"]) {
    chat.run(changeDraft, text);
    uploads.sendAsFile(lobby);
    await browser.pass();
  }
  expect(await browser.upload.body?.text()).toBe("/second");
  const link = await finish();
  expect(posted()).toEqual([link]);
});

test("files whose links do not fit into a message stay in the composer", async () => {
  chat.run(({ state }) => (state.limits.text = 20));
  await attach("a.txt");
  uploads.send(lobby);
  await finish();
  expect([posted(), statuses(), uploads.isWaiting(lobby), lobby.note?.tone]).toEqual([
    [],
    ["done"],
    false,
    "warn",
  ]);
});

test("files for a name that has passed to another person need a second Enter", async () => {
  browser.post(1, { room: "@bob" });
  browser.post(2, { room: "@bob", uid: "newbob" });
  chat.run(openRoom, "@bob");
  await browser.pass();
  const room = currentRoom(chat.state) as Room;
  uploads.add(room, [{ name: "a.txt", path: "files/bob.1/f00-3/a.txt", size: 3, pixels: null }]);
  const enter = () => (uploads.send(room), [uploads.isWaiting(room), room.note?.tone]);
  expect([enter(), enter()]).toEqual([
    [false, "warn"],
    [true, undefined],
  ]);
});

test("the sender sees their own copy of an image for a minute", async () => {
  const revoke = vi.spyOn(URL, "revokeObjectURL");
  await attach("a.png");
  const { imageUrl } = first();
  uploads.send(lobby);
  const path = linkedFiles(await finish())[0]?.path ?? "";
  await browser.pass(59_999);
  expect(uploads.ownCopy(path)).toBe(imageUrl);
  await browser.pass(1);
  expect([uploads.ownCopy(path), revoke.mock.calls]).toEqual([undefined, [[imageUrl]]]);
});

describe("a message whose connection is lost", () => {
  let oldLink = "";
  let nonce = "";

  beforeEach(async () => {
    await attach("a.txt");
    oldLink = await finish();
    browser.disconnect();
    uploads.send(lobby);
    nonce = chat.state.outbox[0]?.nonce ?? "";
    await browser.pass(1);
  });

  async function returnAfterTwoDays(): Promise<void> {
    vi.setSystemTime(Date.now() + 2 * DAY_MS);
    await browser.pass(500);
    expect(browser.uploads).toHaveLength(1);
    await browser.reconnect();
  }

  test("keeps its files in the browser until it is sent, beside those of other tabs", async () => {
    expect(await (await loadFiles(nonce))?.[0]?.blob.text()).toBe("abc");
    saveOutboxEntry({ ...(chat.state.outbox[0] as OutboxEntry), nonce: "other" });
    await saveFiles("other", []);
    await browser.reconnect();
    expect([posted(), await loadFiles(nonce), await loadFiles("other")]).toEqual([[oldLink], undefined, []]);
    expect(browser.uploads).toHaveLength(1);
  });

  test.each([true, false])("uploads them again after two days, with IndexedDB: %s", async (hasDatabase) => {
    if (!hasDatabase) vi.stubGlobal("indexedDB", undefined);
    await returnAfterTwoDays();
    await fail();
    await browser.pass(4999);
    expect(browser.uploads).toHaveLength(2);
    await browser.pass(1);
    const link = await finish();
    expect([posted(), browser.uploads.length]).toEqual([[link], 3]);
  });

  test("is sent as it is if the node has it already", async () => {
    await returnAfterTwoDays();
    await fail("bad_nonce");
    expect(posted()).toEqual([oldLink]);
  });

  test("fails if the node refuses a file", async () => {
    await returnAfterTwoDays();
    await fail("forbidden");
    expect([posted(), browser.uploads.length]).toEqual([[], 2]);
    expect(chat.state.outbox[0]?.problem).toMatchInlineSnapshot(`"a.txt: forbidden."`);
  });

  test("fails if nobody has its files any more", async () => {
    await browser.reconnect();
    chat.run(sendWithFiles, lobby, { nonce, text: "look", links: [oldLink], uploadedAt: 0 });
    await browser.pass();
    expect(chat.state.outbox[0]?.problem).toMatchInlineSnapshot(
      `"This browser no longer has a.txt. Retry sends only the text."`,
    );
  });
});
