import { describe, expect, test } from "vitest";
import { cancelReplyOrEdit, changeDraft } from "../messages/composer";
import { startEdit } from "../messages/editing";
import { retryEntry } from "../messages/outbox";
import { leaveRoom, openRoom } from "../rooms/rooms";
import type { TabChange } from "./tabSync";
import type { OutboxEntry } from "../model/state";
import { TestClient } from "../testClient";
import { MY_UID, newMessageFrame, ORIGIN, roomFrame, wireMessage, sessionFrame } from "../testFrames";

const receiveTabChange = (client: TestClient, change: TabChange) =>
  client.dispatch({ type: "tab_changed", change });

/** Returns a client in the lobby whose tab has the id `A`. */
function inLobby(): TestClient {
  const client = new TestClient();
  client.start({ name: "mia", uid: MY_UID, token: "token" }, "A");
  client.node.messages = [wireMessage(1)];
  client.connect();
  return client;
}

function outboxEntry(nonce: string, tab: string, overrides: Partial<OutboxEntry> = {}): OutboxEntry {
  const body = { kind: "send" as const, text: nonce, replyTo: null };
  return {
    nonce,
    tab,
    uid: MY_UID,
    room: "lobby",
    made: 1,
    body,
    problem: null,
    sentAt: null,
    notBefore: 0,
    ...overrides,
  };
}

const savedValues = (client: TestClient) =>
  client.effects.flatMap((effect) => (effect.type === "save_value" ? [`${effect.key}=${effect.value}`] : []));

describe("outbox entries of other tabs", () => {
  test("the client shows another tab's message, but does not send it", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B") });
    expect(client.messages().map(({ text, status }) => [text, status])).toEqual([
      ["m1", "sent"],
      ["b1", "pending"],
    ]);
    client.advance(1500);
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
    client.receive(newMessageFrame(2, { nonce: "b1", uid: MY_UID, from: "mia", text: "b1" }));
    receiveTabChange(client, { kind: "outbox_entry_removed", nonce: "b1", failed: false });
    expect(client.messages().map(({ text, status }) => [text, status])).toEqual([
      ["m1", "sent"],
      ["b1", "sent"],
    ]);
    expect(client.outbox()).toEqual([]);
  });

  test("the client shows a message once, even if it arrives before the other tab's outbox entry", () => {
    const client = inLobby();
    client.receive(newMessageFrame(2, { nonce: "b1", uid: MY_UID, from: "mia", text: "b1" }));
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B") });
    receiveTabChange(client, { kind: "outbox_entry_removed", nonce: "b1", failed: false });
    expect(client.messages().map(({ text, status }) => [text, status])).toEqual([
      ["m1", "sent"],
      ["b1", "sent"],
    ]);
  });

  test("the client sends the messages of a closed tab", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B") });
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("c1", "C", { room: "lobby" }) });
    client.dispatch({ type: "open_tabs_listed", tabs: ["A", "C"] });
    expect(client.effects).toContainEqual({ type: "save_outbox_entry", entry: outboxEntry("b1", "A") });
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([
      { nonce: "b1", text: "b1" },
    ]);
  });

  test("after a reload, the client sends a saved message only when it knows that the message's tab is closed", () => {
    const client = new TestClient();
    client.start({ name: "mia", uid: MY_UID, token: "token", outbox: [outboxEntry("old", "GONE")] }, "A");
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, []));
    expect(client.texts()).toEqual(["old"]);
    client.advance(500);
    expect(client.effects).toContainEqual({ type: "list_tabs" });
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
    client.dispatch({ type: "open_tabs_listed", tabs: ["A"] });
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "old" }]);
  });

  test("if the browser cannot list its tabs, the client sends another tab's message after ten seconds", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B", { made: client.now }) });
    client.dispatch({ type: "open_tabs_listed", tabs: null });
    expect(client.takeSent()).toEqual([]);
    client.now += 10_000;
    client.dispatch({ type: "open_tabs_listed", tabs: null });
    expect(client.takeSent()).toMatchObject([{ type: "send", nonce: "b1" }]);
  });

  test("if the user retries another tab's failed message, this tab takes it over", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B") });
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B", { problem: "no" }) });
    expect(client.messages().at(-1)).toMatchObject({ status: "failed", problem: "no" });
    client.run(retryEntry, "b1");
    expect(client.takeSent()).toMatchObject([{ type: "send", nonce: "b1" }]);
    expect(client.messages().at(-1)).toMatchObject({ status: "pending", problem: null });
    receiveTabChange(client, {
      kind: "outbox_entry",
      entry: outboxEntry("b1", "A", { problem: "judged elsewhere" }),
    });
    expect(client.messages().at(-1)).toMatchObject({ status: "pending" });
  });

  test("the client removes a message that another tab discards, and ignores the messages of other users", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("b1", "B", { problem: "no" }) });
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("x1", "B", { uid: "bob" }) });
    receiveTabChange(client, { kind: "outbox_entry_removed", nonce: "b1", failed: true });
    expect([client.texts(), client.outbox()]).toEqual([["m1"], []]);
  });
});

describe("drafts", () => {
  const draft = (client: TestClient) => client.lobby.draft.text;

  test("a draft from another tab replaces this tab's draft, unless the user is typing here", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "draft", room: "lobby", text: "from there" });
    expect(draft(client)).toBe("from there");
    client.run(changeDraft, "from there and here");
    client.now += 500;
    receiveTabChange(client, { kind: "draft", room: "lobby", text: "late" });
    expect(draft(client)).toBe("from there and here");
    client.now += 2000;
    receiveTabChange(client, { kind: "draft", room: "lobby", text: "later" });
    expect(draft(client)).toBe("later");
  });

  test("when another tab sends the text of a draft, this tab clears its draft", () => {
    const client = inLobby();
    client.run(changeDraft, "typed just now");
    // The draft stays when another tab clears its draft or sends another text. It is cleared when another tab sends the
    // same text.
    receiveTabChange(client, { kind: "draft", room: "lobby", text: "" });
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("something else", "B") });
    expect(draft(client)).toBe("typed just now");
    receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("typed just now", "B") });
    expect(draft(client)).toBe("");
  });

  test("a draft that another tab changes during an edit appears after the edit", () => {
    const client = inLobby();
    client.receive(newMessageFrame(2, { uid: MY_UID, from: "mia", nonce: "own" }));
    client.run(changeDraft, "half a thou");
    client.now += 5000;
    client.run(startEdit, `${MY_UID}.2`);
    receiveTabChange(client, { kind: "draft", room: "lobby", text: "half a thought" });
    expect(draft(client)).toBe("m2");
    client.run(cancelReplyOrEdit);
    expect(draft(client)).toBe("half a thought");
  });
});

describe("rooms", () => {
  test("when another tab joins a room, this tab joins it too, but does not open it", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "rooms", rooms: ["lobby", "ops"] });
    expect(client.takeSent()).toMatchObject([{ type: "join", room: "ops" }]);
    expect([client.state.current, client.state.rooms.map((room) => room.name)]).toEqual([
      "lobby",
      ["lobby", "ops"],
    ]);
    expect(savedValues(client)).toEqual([]);
  });

  test("when another tab leaves a room, this tab closes it and only asks for the list of rooms", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "rooms", rooms: ["lobby", "ops"] });
    client.takeSent();
    receiveTabChange(client, { kind: "room_left", room: "ops" });
    expect(client.takeSent()).toMatchObject([{ type: "browse_rooms" }]);
    expect(client.state.rooms.map((room) => room.name)).toEqual(["lobby"]);
    client.run(leaveRoom, "lobby");
    expect(savedValues(client)).toContain(`left=${client.now} lobby`);
  });

  test("if two tabs join different rooms at the same moment, the client saves both rooms", () => {
    const client = inLobby();
    client.run(openRoom, "mine");
    client.effects.length = 0;
    receiveTabChange(client, { kind: "rooms", rooms: ["lobby", "theirs"] });
    expect(savedValues(client)).toEqual(['rooms=["lobby","mine","theirs"]']);
  });

  test("when the user reads a room in another tab, it counts as read here", () => {
    const client = inLobby();
    client.dispatch({ type: "visible", on: false });
    client.post(2);
    expect(client.lobby.unread).toBe(1);
    client.node.room("lobby").readSeq = 2;
    client.receive({ type: "read", room: "lobby", since: { [ORIGIN]: 2 } });
    client.answer();
    expect(client.lobby.unread).toBe(0);
  });
});

describe("the user", () => {
  test("when the user signs in in another tab, this tab signs in too", () => {
    const client = new TestClient();
    client.start({}, "A");
    receiveTabChange(client, { kind: "signed_in", name: "mia", uid: MY_UID, token: "token" });
    expect(client.state.me).toEqual({ name: "mia", uid: MY_UID });
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    expect(client.takeSent()).toMatchObject([{ type: "user_join", token: "token" }]);
  });

  test("when somebody else signs in in another tab, this tab keeps its user", () => {
    const client = inLobby();
    client.submitText("mine", "n1");
    receiveTabChange(client, { kind: "signed_in", name: "bob", uid: "bob", token: "his" });
    expect([client.state.me?.name, client.state.token, client.outbox().length]).toEqual(["mia", "token", 1]);
  });

  test("the client does not save the failure of another user's message, because their tab may still send it", () => {
    const client = new TestClient();
    client.start(
      { name: "mia", uid: MY_UID, token: "token", outbox: [outboxEntry("bobs", "B", { uid: "bob" })] },
      "A",
    );
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    client.receive(sessionFrame(client.takeSent()[0]?.re));
    expect(client.outbox().map(({ problem }) => problem)).toMatchInlineSnapshot(`
      [
        "Not sent: you were here under another name.",
      ]
    `);
    expect(client.effects.filter((effect) => effect.type === "save_outbox_entry")).toEqual([]);
  });

  test("when the user signs out in another tab, this tab signs out and saves nothing", () => {
    const client = inLobby();
    const effects = receiveTabChange(client, { kind: "signed_out" });
    expect(effects.map((effect) => effect.type)).toEqual(["send", "close", "store_copy"]);
    expect([client.state.me, client.state.token, client.state.rooms, client.state.signInForm.name]).toEqual([
      null,
      null,
      [],
      "mia",
    ]);
  });
});

describe("settings and sounds", () => {
  test("when another tab changes the theme or the sound, this tab follows", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "theme", theme: "dark" });
    receiveTabChange(client, { kind: "sound", on: true });
    expect([client.state.theme, client.state.sound, client.effects]).toEqual(["dark", true, []]);
  });

  test("only the last used tab plays sounds", () => {
    const client = inLobby();
    receiveTabChange(client, { kind: "sound", on: true });
    const soundCount = (n: number) => {
      client.dispatch({ type: "visible", on: false });
      return client.receive(newMessageFrame(n)).filter((effect) => effect.type === "play_sound").length;
    };
    expect(soundCount(2)).toBe(1);
    receiveTabChange(client, { kind: "active_tab", tab: "B" });
    expect(soundCount(3)).toBe(0);
    client.dispatch({ type: "tab_used" });
    expect([soundCount(4), savedValues(client)]).toEqual([1, ["used=A"]]);
    receiveTabChange(client, { kind: "active_tab", tab: "B" });
    client.dispatch({ type: "open_tabs_listed", tabs: ["A", "C"] });
    expect(soundCount(5)).toBe(1);
  });
});

test.each<[TabChange, object]>([
  [{ kind: "fold", on: false }, { foldsReplies: false }],
  [{ kind: "offline", on: false }, { offline: { isWanted: false } }],
  [{ kind: "notify", notify: "on" }, { notify: "on" }],
  [
    { kind: "list", key: "muted", names: ["ops"] },
    { lists: { muted: ["ops"] }, counts: { isAsking: false } },
  ],
  [{ kind: "list", key: "keywords", names: ["tea"] }, { counts: { isAsking: true } }],
  [{ kind: "draft", room: "closed", text: "half" }, { drafts: new Map([["closed", "half"]]) }],
])("this tab follows %j", (change, state) => {
  const client = inLobby();
  receiveTabChange(client, change);
  expect(client.state).toMatchObject(state);
});

test.each([
  [null, 0],
  ["A", 0],
  ["B", 2],
])("if the active tab is %s, the open tabs are listed %i times in four seconds", (tab, count) => {
  const client = inLobby();
  receiveTabChange(client, { kind: "active_tab", tab });
  client.advance(4000);
  expect(client.effects.filter(({ type }) => type === "list_tabs")).toHaveLength(count);
});

test("a signed-out tab ignores other tabs, and drops the former user's drafts when somebody else signs in", () => {
  const client = new TestClient();
  client.start({ member: "mia", uid: MY_UID, drafts: new Map([["lobby", "half"]]) });
  receiveTabChange(client, { kind: "rooms", rooms: ["ops"] });
  receiveTabChange(client, { kind: "signed_out" });
  expect([client.roomNames(), client.state.drafts.size]).toEqual([[], 1]);
  receiveTabChange(client, { kind: "signed_in", name: "bob", uid: "bob", token: "his" });
  expect(client.state).toMatchObject({
    name: "bob",
    drafts: new Map(),
    signInForm: { name: "bob", member: null },
  });
});

test("a waiting deletion is not shown as a message", () => {
  const client = new TestClient();
  const deletion = (nonce: string) => outboxEntry(nonce, "B", { body: { kind: "delete", id: "bob.1" } });
  client.start({ name: "mia", uid: MY_UID, token: "token", current: "lobby", outbox: [deletion("n1")] });
  receiveTabChange(client, { kind: "outbox_entry", entry: deletion("n2") });
  expect([client.texts(), client.outbox().length]).toEqual([[], 2]);
});

test("a message that another tab has taken over, and the role of an open tab, stay with it", () => {
  const client = inLobby();
  client.submitText("hi", "n1");
  receiveTabChange(client, { kind: "outbox_entry", entry: outboxEntry("n1", "B", { uid: "other" }) });
  receiveTabChange(client, { kind: "active_tab", tab: "B" });
  expect(client.dispatch({ type: "open_tabs_listed", tabs: ["A", "B"] })).toEqual([]);
  client.receive({ type: "disconnect", reason: "banned", message: "banned" });
  expect(client.outbox()).toMatchObject([{ tab: "B", uid: "other", problem: null }]);
});
