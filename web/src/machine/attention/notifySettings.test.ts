import { expect, test } from "vitest";
import { isPaused, removeTarget, showAsToast } from "../panels/notifyChanges";
import { setAlarmsWhenQuiet } from "../panels/settings";
import { TestClient } from "../testClient";
import { LENA, MY_UID, notifyFrame, only, PHONE } from "../testFrames";
import { levelOf, silences } from "./alertRules";
import { changeLocally } from "./alertSettings";
import { toggleNotify } from "./notifications";
import { changeNotifySetting } from "./notifySettings";

test.each([
  [true, ["stored"], ["=lena", "stranger"]],
  [false, ["stored", "local"], ["=lena", "=bob", "stranger"]],
])(
  "the node's keywords and ignored people replace the browser's only over a secure connection: %s",
  (isSecure, keywords, ignored) => {
    const client = TestClient.member();
    client.state.connection.isSecure = isSecure;
    Object.assign(client.state.lists, { keywords: ["local"], ignored: ["=bob", "stranger"] });
    const announce = () => (
      client.receive(notifyFrame({ stored: true, words: ["stored"], ignore: [LENA] })),
      client.answer()
    );
    expect([announce(), announce()]).toMatchObject([
      [{ type: "unread", words: keywords, ignore: ignored }],
      [],
    ]);
  },
);

test("keywords that were changed in an outage outlast a reload, and join those of another device", () => {
  const client = TestClient.member();
  client.run(changeNotifySetting, "keywords", ["tea", "coffee"]);
  client.answer();
  client.loseConnection();
  client.run(changeNotifySetting, "keywords", ["tea", "on call"]);

  const reloaded = new TestClient();
  Object.assign(reloaded.node.notify, { stored: true, words: ["tea", "coffee", "cocoa"] });
  reloaded.startAsMember({ lists: client.state.lists });
  reloaded.settle();
  const { keywords, changes } = reloaded.state.lists;
  expect([keywords, changes]).toEqual([["tea", "cocoa", "on call"], []]);
  expect(reloaded.node.notify.words).toEqual(keywords);
});

test("a refused change holds on this device, and says so", () => {
  const client = TestClient.member();
  client.run(changeNotifySetting, "keywords", ["tea"]);
  client.answer();
  expect([client.node.notify.words, client.toasts()]).toEqual([["tea"], []]);
  client.node.refuse("notify", "forbidden");
  client.run(changeNotifySetting, "keywords", ["coffee"]);
  expect(only("unread", client.answer())).toMatchObject([{ words: ["coffee"] }]);
  expect(client.toasts()).toMatchInlineSnapshot(`
    [
      "Saved only on this device. forbidden",
    ]
  `);
});

test.each([
  ["rate_limited", "all"],
  ["forbidden", "mentions"],
] as const)("a local level that the node answers with %s ends as %s", (code, level) => {
  const client = TestClient.member();
  client.run(changeLocally, { levels: { lobby: "all" } });
  client.node.refuse("notify", code);
  client.receive(notifyFrame({ levels: { ops: "none" } }));
  client.answer();
  expect([levelOf(client.state, "lobby"), JSON.parse(client.saved["alerts"] ?? "").stored]).toEqual([
    level,
    { levels: { ops: "none" } },
  ]);
});

test("only alarms pass a pause, and only if the user wants that", () => {
  const client = TestClient.member();
  const silenced = () => ["alarms.alarm-1", "bob.1"].map((id) => silences(client.state, { id, ts: 1 }));
  client.receive(notifyFrame({ paused_until: (client.now + 1000) * 1000 }));
  expect([isPaused(client.state), silenced()]).toEqual([true, [true, true]]);
  client.run(setAlarmsWhenQuiet, true);
  client.settle(1000);
  expect([isPaused(client.state), silenced()]).toEqual([false, [false, true]]);
});

test("Web Push ends with its own target, or with all notifications", () => {
  const client = TestClient.member([], { notify: "on" });
  client.state.alerts.push = { uid: MY_UID, id: "own" };
  const stopsAfterRemoving = (id: string) => {
    client.run(removeTarget, { ...PHONE, id }, showAsToast);
    return client
      .receive(notifyFrame({ re: client.takeSent()[0]?.re ?? 0 }))
      .some(({ type }) => type === "stop_push");
  };
  expect(["other", "own"].map(stopsAfterRemoving)).toEqual([false, true]);
  expect(client.run(toggleNotify)).toContainEqual({ type: "stop_push" });
});

test.each([
  [{ paused_until: 5, quiet: "01:00-02:00" }, true, {}],
  [{}, false, { quiet: { hours: "22:00-07:00", zone: "UTC" } }],
])(
  "local settings are not sent after another device's change, or if the node cannot keep them (%#)",
  (stored, isSecure, local) => {
    const client = TestClient.member();
    client.state.connection.isSecure = isSecure;
    client.run(changeLocally, { pausedUntil: 1, quiet: { hours: "22:00-07:00", zone: "UTC" } });
    client.receive(notifyFrame(stored));
    expect([client.takeSent(), client.state.alerts.local]).toEqual([[], local]);
  },
);
