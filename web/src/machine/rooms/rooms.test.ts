import { describe, expect, test } from "vitest";
import { changeDraft } from "../messages/composer";
import { leaveRoom, openRoom } from "./rooms";
import { chooseName, signOut } from "../session/session";
import { currentRoom, titleOf, emptyLists, findOrAddRoom, type State } from "../model/state";
import { TestClient } from "../testClient";
import { setOverlay, toggleDrawer } from "../panels/ui";
import { roomFrame, wireMessage, entry, only, MY_UID } from "../testFrames";
import { finishCreation } from "../panels/privateRooms";
import { finishJump } from "./jump";
import { goToNewest } from "../messages/history";
import type { Handler } from "../model/actionTypes";
import { inCurrentRoom } from "../model/updateContext";
import { loadThread, showInThread } from "../threads/threads";
import { markAsUnread } from "./catchingUp";
import { onRoomCovered, onScrolled, onWatchedChanged } from "../attention/unread";
import { setTopic } from "./topic";
import { addToOutbox } from "../messages/outbox";
import { followLeave } from "./roomNotices";
import { OUTCOME_UNKNOWN } from "../model/noAnswer";

test.each([
  ["switcher", (client: TestClient) => client.run(setOverlay, { kind: "switcher" })],
  ["drawer", (client: TestClient) => client.run(toggleDrawer, "rooms")],
])("the client requests the list of rooms when the user opens it in the %s", (_where, openList) => {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.settle(1500);
  openList(client);
  client.node.room("new");
  expect(only("browse_rooms", client.answer())).toHaveLength(1);
  expect(client.state.otherRooms.map((room) => room.name)).toEqual(["new"]);
  client.run(setOverlay, { kind: "none" });
  openList(client);
  expect(client.takeSent().filter((frame) => frame.type === "browse_rooms")).toEqual([]);
});

test("if somebody else has taken the other user's name, the old conversation is marked as former", () => {
  const client = TestClient.inLobby([wireMessage(1)]);
  const unread = { count: 2, mentions: 2 };
  client.node.counts = [entry("@=uidbob", unread), entry("@bob", unread)];
  client.receive({ type: "unread_changed" });
  client.listRooms([{ room: "@=uidbob", user: "bob" }, { room: "@bob" }]);
  expect(client.state.rooms.map(titleOf)).toEqual(["lobby", "bob (former)", "bob"]);
});

describe("a closed conversation", () => {
  const listed = { room: "@bob", topic: "", total: 0, private: true, joined: true, last: 1, unread: 0 };
  const names = (client: TestClient) => client.state.rooms.map((room) => room.name);

  test("the list of rooms does not open a closed conversation again", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "@bob");
    client.run(leaveRoom, "@bob");
    client.listRooms([listed]);
    expect(names(client)).toEqual(["lobby"]);
  });

  test("the client sends the read marker before it closes the conversation", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "@bob");
    const history = client.takeSent().find((frame) => frame.type === "history");
    client.receive({
      type: "history",
      re: history?.re ?? 0,
      room: "@bob",
      messages: [wireMessage(1)],
      more: false,
    });
    client.run(leaveRoom, "@bob");
    expect(client.takeSent()[0]).toMatchObject({ type: "read", room: "@bob" });
  });
});

describe("drafts of closed rooms", () => {
  const opened = (client: TestClient) => {
    client.run(openRoom, "ops");
    return currentRoom(client.state)?.draft.text;
  };

  test.each<[string, (client: TestClient) => void]>([
    ["in this tab", (client) => client.run(leaveRoom, "ops")],
    [
      "in another tab",
      (client) => client.dispatch({ type: "tab_changed", change: { kind: "room_left", room: "ops" } }),
    ],
  ])("a room that the user has left %s gets its draft back when they open it again", (_where, leave) => {
    const client = TestClient.inLobby();
    client.run(openRoom, "ops");
    client.run(changeDraft, "half a thought");
    leave(client);
    expect(client.state.current).toBe("lobby");
    expect(opened(client)).toBe("half a thought");
  });

  test("a room gets its draft back after a reload, but not for the next user of the browser", () => {
    const client = new TestClient();
    client.start({ name: "mia", token: "token", drafts: new Map([["ops", "half a thought"]]) });
    client.connect();
    expect(opened(client)).toBe("half a thought");
    const effects = client.run(signOut);
    expect(effects).toContainEqual({ type: "save_draft", room: "ops", text: "" });
    client.run(chooseName, "bob");
    client.connect();
    expect(opened(client)).toBe("");
  });

  test("the command /leave does not stay as a draft", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "ops");
    client.submitText("/leave", "n1");
    expect(opened(client)).toBe("");
  });
});

test("/remove closes a room when the server has removed it, or shows why the server refuses", () => {
  const client = TestClient.inLobby();
  client.submitText("/remove", "n1");
  const [request] = client.takeSent();
  expect(request).toMatchObject({ type: "remove_room", room: "lobby" });
  client.receive({ type: "error", re: request?.re ?? 0, code: "forbidden", message: "bob is in lobby" });
  expect([client.state.current, client.lobby.note?.text]).toEqual(["lobby", "bob is in lobby"]);
  client.submitText("/remove #Lobby", "n2");
  client.receive({ type: "ok", re: client.takeSent()[0]?.re ?? 0 });
  expect(client.state.rooms).toEqual([]);
});

describe("the outcome of /remove", () => {
  const request = () => {
    const client = TestClient.inLobby();
    client.submitText("/remove ops", "n1");
    return { client, re: client.takeSent()[0]?.re ?? 0 };
  };

  test("the toast confirms the removal of a room that the user has not joined", () => {
    const { client, re } = request();
    client.receive({ type: "ok", re });
    expect([client.toasts(), client.state.current]).toEqual([["#ops is removed."], "lobby"]);
  });

  test.each<[string, (client: TestClient) => void]>([
    ["the connection was lost", (client) => client.loseConnection()],
    ["the server did not answer", (client) => client.waitForResponse()],
  ])("the composer says that the room may be removed if %s", (_why, wait) => {
    const { client } = request();
    wait(client);
    expect(client.room().note?.text).toBe(OUTCOME_UNKNOWN);
  });
});

test("a note tells the user that /join has created a room", () => {
  const client = TestClient.inLobby([], { created: true });
  expect(client.lobby.note).toBeNull();
  client.listRooms([{ room: "opps" }]);
  client.submitText("/join opps", "n1");
  const join = client.takeSent().find((frame) => frame.type === "join");
  client.receive(roomFrame(join?.re, [], { room: "opps", created: true }));
  expect(currentRoom(client.state)?.note?.text).toContain("#opps is a new room. Type /remove");
  client.listRooms([{ room: "ops" }]);
  client.submitText("/join ops", "n2");
  const other = client.takeSent().find((frame) => frame.type === "join");
  client.receive(roomFrame(other?.re, [], { room: "ops" }));
  expect(currentRoom(client.state)?.note).toBeNull();
});

test("the list of rooms is read in pages, updates the user's rooms, and is asked for again after silence", () => {
  const client = TestClient.member();
  const listed = { topic: "tea", total: 3, private: false, joined: true, last: 7, unread: 9 };
  client.node.override("browse_rooms", ({ after }) => ({
    type: "rooms_page",
    rooms: [{ ...listed, room: after ?? "lobby" }],
    ...(!after && { next: "ops" }),
  }));
  client.receive({ type: "rooms_changed" });
  client.takeSent();
  expect(client.settle(10_000)).toMatchObject([{ bounded: true }, { bounded: true, after: "ops" }]);
  expect(client.state).toMatchObject({
    rooms: [{ topic: "tea", total: 3, unread: 0, history: { newestTs: 7 } }],
    otherRooms: [{ name: "ops" }],
  });
});

test("a new account gets its 20 newest conversations, except those with ignored people", () => {
  const client = TestClient.member([], { lists: { ...emptyLists(), ignored: ["p0"] } });
  client.state.needsConversations = true;
  client.listRooms(Array.from({ length: 30 }, (_, n) => ({ room: `@p${n}`, private: true, last: 1 })));
  client.receive({ type: "joined", room: "@p0" });
  expect([client.roomNames().length, client.roomNames()[1]]).toEqual([21, "@p1"]);
});

test("a room that is announced twice is joined once, and saved", () => {
  const client = TestClient.member();
  for (const room of ["ops", "ops"]) client.receive({ type: "joined", room });
  expect([client.takeSent(), client.saved["rooms"]]).toMatchObject([
    [{ type: "join" }, { type: "unread" }],
    '["lobby","ops"]',
  ]);
});

test.each<[string, Handler<[]>]>([
  ["opening a bare sign", (context) => openRoom(context, "&")],
  ["scrolling", (context) => onScrolled(context, "lobby", true)],
  ["ending a jump", (context) => finishJump(context, "lobby")],
  ["closing a panel", (context) => onRoomCovered(context, false)],
  ["a change of focus", (context) => onWatchedChanged(context, "focused", true)],
  ["marking as unread", (context) => markAsUnread(context, "bob.1")],
  ["opening a thread", (context) => showInThread(context, "bob.1")],
  ["loading a thread", loadThread],
  ["setting a topic", (context) => setTopic(context, "tea")],
  ["going to the end", (context) => inCurrentRoom(context, goToNewest)],
])("without a room, %s does nothing", (_, handler) => {
  const client = TestClient.member();
  client.run(leaveRoom, "lobby");
  expect([client.run(handler), client.state.overlay.kind]).toEqual([[], "none"]);
});

test("the dialog that has created a room leaves the focus to the composer", () => {
  const client = TestClient.member([], { current: "&leads" });
  client.run(setOverlay, { kind: "create_room", name: "&leads", people: [] });
  expect([client.run(finishCreation, "&leads"), client.state.overlay.kind]).toMatchObject([
    [{ type: "focus_composer" }, { frame: { type: "who" } }],
    "none",
  ]);
});

test("among many rooms, one that is opened or has an unsent message does not wait for its turn", () => {
  const client = TestClient.member([], {
    current: "lobby",
    rooms: Array.from({ length: 30 }, (_, n) => `room${n}`),
  });
  client.loseConnection();
  client.run(addToOutbox, "room7", "n1", { kind: "send", text: "hi", replyTo: null });
  expect(only("join", client.signIn())).toMatchObject([{ room: "lobby" }, { room: "room7" }]);
  client.run(openRoom, "room9");
  expect(only("join", client.takeSent())).toMatchObject([{ room: "room9" }]);
});

test("a user with only conversations joins the lobby, but no room that has only mentioned them", () => {
  const client = new TestClient();
  findOrAddRoom(client.state, "far");
  expect(only("join", client.startAsMember({ rooms: ["@bob"] }))).toMatchObject([{ room: "lobby" }]);
});

test("a conversation can be closed without a connection", () => {
  const client = TestClient.member([], { current: "@bob" });
  client.post(1, { room: "@bob" });
  client.loseConnection();
  client.run(leaveRoom, "@bob");
  expect([client.roomNames(), client.takeSent()]).toEqual([["lobby"], []]);
});

test("a room with a draft stays when the user leaves it elsewhere", () => {
  const client = TestClient.member();
  client.run(changeDraft, "half");
  expect(client.run(followLeave, "lobby")).toEqual([]);
});

test("an external member is not offered to create a room, and hears nothing of private ones", () => {
  const client = TestClient.member([], { current: "ops" });
  client.receive({
    type: "directory",
    people: [{ name: "mia", uid: MY_UID, presence: "online", external: true }],
    apps: [],
  });
  client.receive({ type: "expelled", room: "ops" });
  client.node.refuse("join", "no_such_room");
  client.run(openRoom, "&leads");
  client.answer();
  expect([client.state.overlay.kind, client.state.current]).toEqual(["none", ""]);
  expect(client.toasts()).toMatchInlineSnapshot(`
    [
      "You are not in #ops any more.",
      "You are not in &leads.",
    ]
  `);
});

test.each<Partial<State>>([{ hasRoomList: false }, { needsConversations: true }])(
  "a hidden tab with %j asks for the list of rooms at once",
  (fields) => {
    const client = TestClient.member();
    Object.assign(client.state, fields, { visible: false });
    client.random = 0.5;
    client.loseConnection();
    expect(only("browse_rooms", client.connect())).toHaveLength(1);
  },
);

test("a topic is set without a toast, and only with a connection", () => {
  const client = TestClient.member();
  client.run(setTopic, " tea ");
  client.answer();
  client.loseConnection();
  expect([client.lobby.topic, client.toasts(), client.run(setTopic, "coffee")]).toEqual(["tea", [], []]);
});
