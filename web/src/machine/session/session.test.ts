import { describe, expect, test } from "vitest";
import type { ErrorCode, Frame } from "../../protocol/frames";
import { ask } from "../people/accountRequests";
import { continueWithSession } from "./codeSession";
import { changeDraft } from "../messages/composer";
import { openRoom } from "../rooms/rooms";
import { chooseAnotherName, chooseName, onSession, signOut } from "./session";
import { TestClient } from "../testClient";
import { setOverlay, toggleDrawer } from "../panels/ui";
import { MY_UID, newMessageFrame, sessionFrame, wireMessage } from "../testFrames";
import { DEFAULT_LIMITS } from "../../protocol/limits";
import { findOrAddRoom, initialState } from "../model/state";
import { toggleIgnore } from "../rooms/muting";

const memberSession = (re: number | string | undefined, overrides: Partial<Frame<"session">> = {}) =>
  ({ ...sessionFrame(re), guest: false, rank: "member", token: "new", ...overrides }) as Frame<"session">;

const refuse = (client: TestClient, code: ErrorCode, overrides: Partial<Frame<"error">> = {}) => {
  const [signIn] = client.takeSent();
  return client.receive({ type: "error", re: signIn?.re ?? 0, code, message: code, ...overrides });
};

const open = (client: TestClient) =>
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });

/** Returns a client whose user has typed the name of a member. */
function atMembersName(secure = true): TestClient {
  const client = new TestClient();
  client.start();
  client.run(chooseName, "mia");
  open(client);
  const limits = client.state.limits;
  client.receive({
    type: "connect",
    protocol: 1,
    server: "chat/0.8.0",
    node: "n1",
    time: 1,
    limits,
    ...(secure ? { secure } : {}),
  });
  refuse(client, "name_taken", { member: true, suggestion: "mia-2" });
  return client;
}

/** Returns a member's client in the lobby, with a draft and a message that is not sent yet. */
function memberWithDraft(): TestClient {
  const client = TestClient.inLobby();
  client.receive(memberSession(undefined));
  client.submitText("not sent yet", "1");
  client.run(changeDraft, "half a thought");
  client.takeSent();
  return client;
}

/**
 * Ends the session and opens the next connection. The server ends a session in this way when the user changes the
 * password on another device.
 */
function replace(client: TestClient): void {
  client.receive({ type: "disconnect", reason: "replaced", message: "you have a new password" });
  client.now += 200;
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
  client.takeSent();
  open(client);
}

describe("signing in with a password", () => {
  test("the form asks for the password if the name belongs to a member", () => {
    const client = atMembersName();
    expect(client.state.signInForm).toMatchObject({ member: "mia", suggestion: "mia-2", problem: null });
    client.run(chooseName, "mia", "");
    expect(client.state.signInForm.problem).toBe("Please type your password.");
    client.run(chooseName, "mia", "tea at four");
    const [signIn] = client.takeSent();
    expect(signIn).toMatchObject({ type: "user_join", name: "mia", password: "tea at four" });
    client.receive(memberSession(signIn?.re));
    expect([client.state.isMember, client.state.password]).toEqual([true, null]);
    expect(JSON.stringify(client.effects.filter((effect) => effect.type !== "send"))).not.toContain("tea");
  });

  test("a browser that does not know the user opens the direct conversations", () => {
    const client = atMembersName();
    client.run(chooseName, "mia", "tea at four");
    const [signIn] = client.takeSent();
    client.receive(memberSession(signIn?.re));
    client.listRooms([{ room: "@bob" }]);
    client.listRooms([{ room: "@closed" }]);
    expect(client.state.rooms.map((room) => room.name)).toEqual(["lobby", "@bob"]);
    expect(client.saved["rooms"]).toBe('["lobby","@bob"]');
  });

  test("a wrong password keeps the form as it is, and too many of them say how long to wait", () => {
    const client = atMembersName();
    client.run(chooseName, "mia", "tea at five");
    refuse(client, "bad_password");
    const form = { name: "mia", member: "mia", suggestion: "mia-2", busy: false };
    expect(client.state.signInForm).toMatchObject({ ...form, problem: "bad_password" });
    client.run(chooseName, "mia", "tea at six");
    refuse(client, "rate_limited", { retry_after_ms: 240_001 });
    expect(client.state.signInForm).toMatchObject({
      ...form,
      problem: "Too many wrong passwords. Try again in 5 minutes.",
    });
    client.advance(60_000);
    expect(client.takeSent().filter((frame) => frame.type === "user_join")).toEqual([]);
  });

  test("if the connection breaks, the client sends the password again on the next one", () => {
    const client = atMembersName();
    client.run(chooseName, "mia", "tea at four");
    client.loseConnection();
    open(client);
    expect(client.takeSent()).toMatchObject([{ type: "user_join", password: "tea at four" }]);
  });

  test("on a connection that others can read, the form asks for no password and says why", () => {
    const client = atMembersName(false);
    expect(client.state.signInForm).toMatchObject({ member: null, suggestion: "mia-2" });
    expect(client.state.signInForm.problem).toContain("https");
  });
});

describe("a new password on another device", () => {
  test("the sign-in page asks for it, and the user then finds drafts and unsent messages", () => {
    const client = memberWithDraft();
    replace(client);
    const effects = refuse(client, "bad_token");
    expect(effects).toContainEqual({ type: "forget_token", token: "new" });
    // The client does not sign in by name alone, because the name needs a password.
    expect(client.takeSent()).toEqual([]);
    expect([client.state.me, client.state.token, client.state.signInForm.member]).toEqual([
      null,
      null,
      "mia",
    ]);
    expect(client.state.signInForm.notice).toContain("new password");
    client.run(chooseName, "mia", "coffee at nine");
    const [signIn] = client.takeSent();
    client.receive(memberSession(signIn?.re));
    expect(client.lobby.draft.text).toBe("half a thought");
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "1" }]);
  });

  test("a guest whose user got a password elsewhere is asked for it too", () => {
    const client = TestClient.inLobby();
    client.loseConnection();
    open(client);
    refuse(client, "bad_token");
    refuse(client, "name_taken", { member: true, suggestion: "mia-2" });
    expect([client.state.me, client.state.formerUid]).toEqual([null, MY_UID]);
    expect(client.state.signInForm).toMatchObject({ member: "mia", suggestion: "mia-2" });
  });

  test("a member who was away meanwhile is asked for it too", () => {
    const client = new TestClient();
    client.start({ name: "mia", uid: MY_UID, token: "old", member: "mia" });
    open(client);
    refuse(client, "bad_token");
    expect(client.takeSent()).toEqual([]);
    expect(client.state.signInForm.member).toBe("mia");
    expect(client.state.signInForm.notice).toContain("signed out on this device");
  });

  test("another user does not see the drafts, rooms and unsent messages", () => {
    const client = memberWithDraft();
    client.run(openRoom, "@bob");
    replace(client);
    refuse(client, "bad_token");
    client.run(chooseName, "zoe");
    const [signIn] = client.takeSent();
    const effects = client.receive({
      ...sessionFrame(signIn?.re),
      user: "zoe",
      uid: "zoe",
    } as Frame<"session">);
    expect(effects).toContainEqual({ type: "delete_outbox_entry", nonce: "1" });
    expect(effects).toContainEqual({ type: "save_draft", room: "lobby", text: "" });
    expect(client.state.rooms.map((room) => [room.name, room.draft.text])).toEqual([["lobby", ""]]);
    expect([client.state.outbox, client.state.me?.name]).toEqual([[], "zoe"]);
  });

  test("if another tab of this browser chose it, the client continues with the new token", () => {
    const client = memberWithDraft();
    replace(client);
    const [signIn] = client.takeSent();
    expect(signIn).toMatchObject({ token: "new" });
    const change = { kind: "signed_in" as const, name: "mia", uid: MY_UID, token: "newer" };
    client.dispatch({ type: "tab_changed", change });
    client.receive({ type: "error", re: signIn?.re ?? 0, code: "bad_token", message: "" });
    const [again] = client.takeSent();
    expect(again).toMatchObject({ type: "user_join", token: "newer" });
    client.receive(memberSession(again?.re, { token: "newer" }));
    expect([client.state.connection.phase, client.state.signInForm.notice]).toEqual(["up", null]);
  });

  test("if the new token arrives after the refusal, the client signs in again by itself", () => {
    const client = memberWithDraft();
    replace(client);
    refuse(client, "bad_token");
    const change = { kind: "signed_in" as const, name: "mia", uid: MY_UID, token: "newer" };
    client.dispatch({ type: "tab_changed", change });
    open(client);
    expect(client.takeSent()).toMatchObject([{ type: "user_join", token: "newer" }]);
    expect(client.lobby.draft.text).toBe("half a thought");
  });
});

describe("choosing a password", () => {
  const choose = (client: TestClient) => ask(client.run, "session", { type: "password", new: "tea at four" });

  test("the answer makes the guest a member and brings the new token", async () => {
    const client = TestClient.inLobby();
    const answer = choose(client);
    const [request] = client.takeSent();
    expect(request).toEqual({ type: "password", new: "tea at four", re: request?.re });
    const effects = client.receive(memberSession(request?.re));
    expect(effects).toContainEqual({ type: "save_value", key: "token", value: "new" });
    expect(effects).toContainEqual({ type: "save_value", key: "member", value: "mia" });
    expect([client.state.isMember, (await answer).type]).toEqual([true, "session"]);
    expect(client.answer().map(({ type }) => type)).toEqual([
      "urgent_messages",
      "directory",
      "preferences",
      "notify",
      "team",
      // The new account gets its time zone.
      "notify",
      "groups",
      "followed_threads",
      "unread",
      "browse_rooms",
    ]);
  });

  test("a refusal, a lost connection and a late answer are problems that the user sees", async () => {
    const client = TestClient.inLobby();
    const refused = choose(client);
    refuse(client, "bad_password");
    expect(await refused).toMatchObject({ code: "bad_password", message: "bad_password" });
    const unanswered = choose(client);
    client.advance(60_000);
    expect(await unanswered).toMatchObject({ message: expect.stringContaining("try again") });
    const lost = TestClient.inLobby();
    const interrupted = choose(lost);
    lost.loseConnection();
    expect(await interrupted).toMatchObject({ message: expect.stringContaining("try again") });
    expect(await choose(lost)).toMatchObject({ message: expect.stringContaining("no connection") });
  });
});

test("the user learns once that another device has replaced a lost password", () => {
  const client = TestClient.inLobby();
  const replaced = { type: "password_replaced", until: 2_000_000 } as const;
  client.receive(replaced);
  expect(client.state.toasts.at(-1)?.text).toContain("/devices");
  client.state.toasts = [];
  client.receive(replaced);
  expect(client.state.toasts).toEqual([]);
});

describe("a new name", () => {
  const rename = (client: TestClient, to: string) =>
    client.receive({ type: "renamed", uid: MY_UID, from: "mia", to });

  test("a member signs in with it at the next visit", () => {
    const client = memberWithDraft();
    expect(rename(client, "maria")).toContainEqual({ type: "save_value", key: "member", value: "maria" });
    expect(client.state.toasts.at(-1)?.text).toBe("You are maria now.");
  });

  test("the web app gives the reason if the server has chosen it", () => {
    const client = TestClient.inLobby();
    rename(client, "mia-2");
    expect(client.state.toasts.at(-1)?.text).toContain("somebody else had the name mia first");
  });
});

test("a member who has signed out is asked for the password only", () => {
  const client = TestClient.inLobby();
  client.receive(memberSession(undefined));
  client.run(signOut);
  expect(client.state).toMatchObject({ me: null, signInForm: { name: "mia", member: "mia" } });
  const reloaded = new TestClient();
  reloaded.start({ member: "mia" });
  expect(reloaded.state.signInForm).toMatchObject({ name: "mia", member: "mia", notice: null });
});

test("the next user finds nothing of the user who has signed out", () => {
  const client = TestClient.inLobby();
  client.receive(memberSession(undefined, { rank: "owner" }));
  client.receive(newMessageFrame(1, { text: "a secret" }));
  client.receive({ type: "password_replaced", until: 5 });
  expect(client.state.announcement).toContain("a secret");
  client.run(signOut);
  expect(client.state).toMatchObject({ announcement: "", rank: undefined, undoShown: null, toasts: [] });
});

test.each([
  ["the same member", {}, { muted: ["lobby"], ignored: ["=bob"] }],
  ["somebody else", { user: "ann", uid: "ann" }, { muted: [], ignored: [] }],
])("muted rooms and ignored people wait after a sign-out, and then %s signs in", (_, next, lists) => {
  const client = TestClient.inLobby();
  client.submitText("/mute", "n1");
  client.submitText("/ignore bob", "n2");
  client.run(signOut);
  client.run(onSession, memberSession(undefined, next), true);
  expect(client.state.lists).toMatchObject(lists);
});

test.each([
  [true, { muted: ["lobby"], ignored: ["=bob"] }],
  [false, { muted: [], ignored: [] }],
])(
  "another account gets the muted rooms and ignored people only if it is the same person's: %s",
  (isSamePerson, lists) => {
    const client = TestClient.inLobby();
    client.submitText("/mute", "n1");
    client.submitText("/ignore bob", "n2");
    const session = { ...sessionFrame(undefined), user: "ann", uid: "ann" };
    continueWithSession(client, session, isSamePerson);
    client.run(onSession, session, true);
    expect(client.state.lists).toMatchObject(lists);
  },
);

describe("a closed chat", () => {
  const MESSAGE = "this chat is closed";

  test("the sign-in page knows it before the user has typed a name, and still after another one", () => {
    const client = new TestClient();
    client.start();
    expect(client.effects).toContainEqual({ type: "probe_socket" });
    const { limits } = client.state;
    const greeting = {
      type: "connect",
      protocol: 1,
      server: "chat/0.8.0",
      node: "n1",
      time: 1,
      limits,
    } as const;
    client.dispatch({ type: "socket_probe_succeeded", greeting: { ...greeting, access: "closed" } });
    expect(client.state.connection).toMatchObject({ isChatClosed: true, phase: "idle" });
    client.run(chooseAnotherName);
    expect(client.state.connection.isChatClosed).toBe(true);
    client.dispatch({ type: "socket_probe_succeeded", greeting });
    expect(client.state.connection.isChatClosed).toBe(false);
  });

  test("a mere name makes the form ask for a password or an invitation", () => {
    const client = new TestClient();
    client.start();
    client.run(chooseName, "mia");
    open(client);
    refuse(client, "bad_password", { message: MESSAGE });
    const form = { name: "mia", member: "mia", notice: MESSAGE, busy: false, problem: null };
    expect(client.state).toMatchObject({ signInForm: form, connection: { isChatClosed: true } });
    client.run(chooseName, "mia", "tea at four");
    expect(client.takeSent()).toMatchObject([{ type: "user_join", name: "mia", password: "tea at four" }]);
  });

  test("a guest who has to leave is told why, and does not join again", () => {
    const client = TestClient.inLobby();
    const effects = client.receive({ type: "disconnect", reason: "kicked", message: MESSAGE });
    expect(effects).not.toContainEqual(expect.objectContaining({ type: "forget_token" }));
    expect(client.state).toMatchObject({
      me: null,
      token: null,
      signInForm: { name: "mia", notice: MESSAGE },
    });
    client.advance(60_000);
    expect(client.effects.filter((effect) => effect.type === "open")).toEqual([]);
  });

  test("the browser keeps a guest's token until the chat is open again", () => {
    const client = new TestClient();
    client.start({ name: "mia", uid: MY_UID, token: "old" });
    open(client);
    refuse(client, "bad_token", { message: MESSAGE });
    refuse(client, "bad_password", { message: MESSAGE });
    expect(client.state).toMatchObject({
      signInForm: { notice: MESSAGE },
      connection: { isChatClosed: true },
    });
    expect(client.effects).not.toContainEqual(expect.objectContaining({ type: "forget_token" }));
  });

  test("a removed user who reloads the web app is told why, and does not join again", () => {
    const client = new TestClient();
    client.start({ name: "mia", uid: MY_UID, token: "old" });
    open(client);
    refuse(client, "forbidden", { message: "removed" });
    expect(client.state.connection).toMatchObject({ phase: "ended", endReason: "removed" });
  });
});

describe("codes", () => {
  const enter = (client: TestClient, session: Frame<"session">) => continueWithSession(client, session);

  test("a dialog gets the code that it has requested", async () => {
    const client = TestClient.inLobby();
    const answer = ask(client.run, "ticket", { type: "ticket", for: "device" });
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "ticket", for: "device" });
    client.receive({ type: "ticket", re: request?.re ?? 0, for: "device", ticket: "K7QF2M4Z", expires: 1 });
    expect(await answer).toMatchObject({ ticket: "K7QF2M4Z" });
  });

  test("the user of another device replaces the one who was signed in, whose drafts are deleted", () => {
    const client = memberWithDraft();
    client.run(setOverlay, { kind: "code", code: "K7QF2M4Z" });
    enter(client, memberSession(undefined, { user: "zoe", uid: "zoe" }));
    expect(client.effects).toContainEqual({ type: "save_draft", room: "lobby", text: "" });
    expect(client.state).toMatchObject({ me: { name: "zoe" }, outbox: [], overlay: { kind: "none" } });
    client.takeSent();
    open(client);
    expect(client.takeSent()).toMatchObject([{ type: "user_join", token: "new" }]);
  });

  test("a user who says that both users are the same person stays in the rooms", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "ops");
    const session = memberSession(undefined, { user: "zoe", uid: "zoe" });
    continueWithSession(client, session, true);
    client.takeSent();
    const joined = client.connect("join").filter((frame) => frame.type === "join");
    expect(joined.map((frame) => frame.room).sort()).toEqual(["lobby", "ops"]);
  });

  test("a user who signs in again with a code finds drafts and unsent messages", () => {
    const client = memberWithDraft();
    replace(client);
    refuse(client, "bad_token");
    enter(client, memberSession(undefined, { token: "newer" }));
    open(client);
    expect(client.takeSent()).toMatchObject([{ type: "user_join", token: "newer" }]);
    expect(client.lobby.draft.text).toBe("half a thought");
  });

  test("a session that ends meanwhile leaves the form for the code open", () => {
    const client = memberWithDraft();
    client.run(setOverlay, { kind: "code", code: "K7QF2M4Z" });
    replace(client);
    refuse(client, "bad_token");
    expect(client.state.overlay.kind).toBe("code");
  });
});

test.each([" ", "K7QF2M4Z"])("%j is not taken as a name", (name) => {
  const { state, run } = new TestClient();
  expect([run(chooseName, name), state.signInForm]).toMatchObject([
    [],
    { busy: false, problem: expect.any(String) },
  ]);
});

test.each(["unavailable", "rate_limited"] as const)(
  "after %s, the web app signs in again by itself",
  (code) => {
    const client = new TestClient();
    client.node.refuse("user_join", code);
    client.run(chooseName, "mia");
    client.connect();
    expect(client.state).toMatchObject({
      connection: { phase: "waiting" },
      signInForm: { name: "mia", busy: true, problem: code },
    });
  },
);

test.each<[string, (client: TestClient) => unknown]>([
  ["a refusal", (client) => refuse(client, "bad_password")],
  ["choosing another name", (client) => client.run(chooseAnotherName)],
])("%s ends all attempts with the typed password", (_, act) => {
  const client = atMembersName();
  client.run(chooseName, "mia", "tea at four");
  act(client);
  client.loseConnection();
  expect(client.state).toMatchObject({
    name: null,
    password: null,
    connection: { phase: "idle" },
    signInForm: { busy: false },
  });
});

test("a member is asked for the password once the server says that plain http is encrypted", () => {
  const client = new TestClient();
  client.dispatch({
    type: "started",
    tab: "",
    savedState: { ...TestClient.emptySavedState(), member: "mia" },
    pollOnly: false,
    room: null,
    isSecure: false,
  });
  for (const secure of [false, true]) {
    client.dispatch({
      type: "socket_probe_succeeded",
      greeting: {
        type: "connect",
        protocol: 1,
        server: "chat/0.8.0",
        node: "n1",
        time: 1,
        limits: DEFAULT_LIMITS,
        secure,
      },
    });
    expect(client.state).toMatchObject({
      connection: { isSecure: secure },
      signInForm: { member: secure ? "mia" : null },
    });
  }
});

test("a name that has changed since the last visit is announced", () => {
  expect(TestClient.member([], { name: "maria" }).toasts()).toMatchInlineSnapshot(`
    [
      "You are mia now.",
    ]
  `);
});

test("signing out ends the session, and returns the web app to its first state", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.run(signOut);
  const { counts, attention, roomStates, directory } = initialState();
  expect(client.takeSent()).toEqual([{ type: "quit" }]);
  expect(client.state).toMatchObject({
    counts,
    attention,
    roomStates,
    directory,
    isMember: false,
    isRoomUnchosen: true,
    hasRoomList: false,
  });
  expect(client.saved).toMatchObject({ name: null, uid: null, current: null, rooms: "[]" });
});

test.each([
  [true, ["lobby", "ops"]],
  [false, []],
])("another account of the same person: %s, keeps the rooms %j", (isSamePerson, rooms) => {
  const client = TestClient.member([], { rooms: ["lobby", "ops", "@bob"] });
  findOrAddRoom(client.state, "far");
  continueWithSession(client, memberSession(undefined, { user: "zoe", uid: "zoe" }), isSamePerson);
  expect([client.roomNames(), client.state.needsConversations]).toEqual([rooms, true]);
});

test("a guest who returns under the same name keeps the ignored people", () => {
  const client = TestClient.inLobby();
  client.run(toggleIgnore, "bob");
  client.receive({ ...sessionFrame(undefined), uid: "other" });
  expect(client.state.lists.ignored).toEqual(["=bob"]);
});

test.each(["forbidden", "bad_token"] as const)("%s for a typed name is shown in the form", (code) => {
  const client = new TestClient();
  client.node.refuse("user_join", code);
  client.run(chooseName, "mia");
  expect([client.run(chooseName, "mia"), client.connect(), client.state.signInForm.problem]).toEqual([
    [],
    [],
    code,
  ]);
});

test("a guest whose session is replaced is asked for the new password, with nothing open over the form", () => {
  const client = TestClient.inLobby();
  client.run(setOverlay, { kind: "settings" });
  client.run(toggleDrawer, "rooms");
  replace(client);
  refuse(client, "bad_token");
  expect([client.state, client.saved["member"]]).toMatchObject([
    { name: null, drawer: "none", overlay: { kind: "none" }, signInForm: { member: "mia" } },
    "mia",
  ]);
});
