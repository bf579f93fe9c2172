import { describe, expect, test } from "vitest";
import type { Effect } from "../model/actionTypes";
import { onNotifyPermission, toggleNotify } from "./notifications";
import { openRoom } from "../rooms/rooms";
import { findRoom, type State } from "../model/state";
import { TestClient } from "../testClient";
import {
  MY_UID,
  newMessageFrame,
  ORIGIN,
  sessionFrame,
  wireMessage,
  notifyFrame,
  PHONE,
} from "../testFrames";
import { initialAlerts } from "../model/alertState";

const notifyEffects = (effects: Effect[]) => effects.filter((effect) => effect.type === "notify");

/** Returns a client in the lobby that may show notifications and whose tab is hidden. */
function hiddenClient(): TestClient {
  const client = TestClient.inLobby();
  client.run(onNotifyPermission, "on");
  client.dispatch({ type: "visible", on: false });
  return client;
}

/** Returns the request number `re` of the client's newest request for messages. The server's answer must repeat it. */
function answerTo(client: TestClient): { re: number | string } {
  return { re: client.takeSent().findLast((frame) => frame.type === "history")?.re ?? 0 };
}

const directMessage = (n: number) => newMessageFrame(n, { room: "@bob", text: "between us" });

describe("notifications", () => {
  test("mentions and direct messages cause a notification, tagged with its author and room", () => {
    const client = hiddenClient();
    expect(notifyEffects(client.receive(newMessageFrame(1, { text: "hello all" })))).toEqual([]);
    expect(
      notifyEffects(client.receive(newMessageFrame(2, { text: "mail mia@example.org @miami" }))),
    ).toEqual([]);
    expect(notifyEffects(client.receive(newMessageFrame(3, { text: "see here, @Mia!" })))).toEqual([
      { type: "notify", tag: "bob lobby", room: "lobby", title: "bob in lobby", body: "see here, @Mia!" },
    ]);
    expect(notifyEffects(client.receive(directMessage(4)))).toMatchObject([
      { tag: "bob @bob", room: "@bob", title: "bob" },
    ]);
    expect(
      notifyEffects(client.receive(newMessageFrame(5, { uid: MY_UID, from: "mia", text: "@mia" }))),
    ).toEqual([]);
  });

  test("a message in the visible room causes no notification", () => {
    const client = hiddenClient();
    client.dispatch({ type: "visible", on: true });
    expect(notifyEffects(client.receive(newMessageFrame(1, { text: "@mia" })))).toEqual([]);
    expect(notifyEffects(client.receive(directMessage(2)))).toHaveLength(1);
    client.run(openRoom, "@bob");
    expect(notifyEffects(client.receive(newMessageFrame(3, { text: "@mia" })))).toHaveLength(1);
    expect(notifyEffects(client.receive(directMessage(4)))).toEqual([]);
  });

  test("a visible tab without the focus notifies, and its messages count as read when the focus returns", () => {
    const client = hiddenClient();
    client.run(openRoom, "@bob");
    client.receive({ type: "history", ...answerTo(client), room: "@bob", messages: [], more: false });
    client.dispatch({ type: "visible", on: true });
    client.dispatch({ type: "focused", on: false });
    expect(notifyEffects(client.receive(directMessage(1)))).toHaveLength(1);
    const unread = () => findRoom(client.state, "@bob")?.unread;
    expect(unread()).toBe(1);
    client.dispatch({ type: "focused", on: true });
    expect(unread()).toBe(0);
    expect(notifyEffects(client.receive(directMessage(2)))).toEqual([]);
    expect(unread()).toBe(0);
  });

  test("a message causes one notification, and missed messages one for each of three authors", () => {
    const client = hiddenClient();
    client.receive(newMessageFrame(1, { text: "@mia" }));
    expect(notifyEffects(client.receive(newMessageFrame(1, { text: "@mia" })))).toEqual([]);
    client.loseConnection();
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    client.receive(sessionFrame(client.takeSent().find((frame) => frame.type === "user_join")?.re));
    const join = client.takeSent().find((frame) => frame.type === "join");
    const messages = Array.from({ length: 20 }, (_, i) =>
      wireMessage(i + 2, { text: `@mia ${i + 1}`, uid: `uid${i % 5}` }),
    );
    const answer = client.receive({
      type: "room",
      ...(join?.re !== undefined ? { re: join.re } : {}),
      room: "lobby",
      topic: "",
      private: false,
      total: 1,
      users: [{ name: "mia", uid: MY_UID }],
      messages,
      more: false,
      since: { [ORIGIN]: 20 },
      read: {},
    });
    expect(notifyEffects(answer).map(({ tag, body }) => [tag, body])).toEqual([
      ["uid0 lobby", "@mia 16"],
      ["uid1 lobby", "@mia 17"],
      ["uid2 lobby", "@mia 18"],
    ]);
  });

  test("notifications contain no control characters and no invisible ones", () => {
    const client = hiddenClient();
    const [shown] = notifyEffects(
      client.receive(
        newMessageFrame(1, { from: "b\u202eob\u200b", text: `@mia \u2066x\u0007 ${"y".repeat(5000)}` }),
      ),
    );
    expect(shown?.title).toBe("bob in lobby");
    expect(shown?.body).toMatch(/^@mia x y+$/);
    expect(shown?.body.length).toBe(200);
  });

  test("the client asks for permission only after a click, and saves the setting", () => {
    const client = new TestClient();
    client.start();
    expect(client.effects.map((effect) => effect.type)).not.toContain("request_notify_permission");
    expect(client.run(toggleNotify)).toEqual([{ type: "request_notify_permission" }]);
    expect(client.run(onNotifyPermission, "on")).toEqual([
      { type: "save_value", key: "notify", value: "on" },
    ]);
    expect(client.run(toggleNotify)).toEqual([{ type: "save_value", key: "notify", value: null }]);
    expect(client.state.notify).toBe("off");
    client.run(onNotifyPermission, "blocked");
    expect(client.run(toggleNotify)).toEqual([]);
    expect(client.state.toasts.map((toast) => toast.tone)).toEqual(["warn"]);
  });

  test("if the browser does not support notifications, the client shows a toast", () => {
    const client = TestClient.inLobby();
    client.run(onNotifyPermission, "unavailable");
    client.run(toggleNotify);
    const toastTexts = client.state.toasts.map(({ text }) => text);
    expect(toastTexts).toContain("This browser does not allow notifications here. They may work over https.");
    expect(client.state.notify).toBe("unavailable");
  });
});

test("screen readers hear of the shown room, and of mentions elsewhere", () => {
  const client = TestClient.member([], { rooms: ["lobby", "ops"] });
  const messages = [
    {},
    { reply_to: "bob.1" },
    { room: "ops" },
    { room: "ops", text: "@mia" },
    { room: "@bob" },
  ];
  expect(messages.map((fields, at) => (client.post(at + 1, fields), client.state.announcement)))
    .toMatchInlineSnapshot(`
    [
      "bob: m1",
      "bob in a thread: m2",
      "bob in a thread: m2",
      "bob in #ops: @mia",
      "bob in a direct message: m5",
    ]
  `);
  expect([client.state.alerts.wasNotified, client.saved["rooms"]]).toEqual([true, '["lobby","ops","@bob"]']);
});

test.each([
  ["lobby", {}, []],
  ["lobby", { reply_to: "bob.0" }, []],
  ["lobby", { reply_to: "bob.0", text: "@mia" }, ["play_sound", "notify"]],
  ["@bob", {}, ["play_sound"]],
])("while the user looks at %s, the message %j causes %j", (room, fields, effects) => {
  const client = TestClient.member([], { current: room, notify: "on", sound: true });
  client.receive(notifyFrame({ targets: [PHONE] }));
  expect(client.post(1, { room, ...fields }).map(({ type }) => type)).toEqual(effects);
  expect(client.state.alerts.shown).toEqual([]);
});

test.each<Partial<State>>([
  { visible: true },
  { notify: "off" },
  { activeTab: "B" },
  { alerts: { ...initialAlerts(), local: { pausedUntil: Infinity } } },
])("an invitation notifies only when a message would (%#)", (fields) => {
  const client = hiddenClient();
  Object.assign(client.state, fields);
  expect(notifyEffects(client.receive({ type: "invited", room: "&leads", by: "bob" }))).toEqual([]);
});
