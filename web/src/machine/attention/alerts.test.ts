import { readFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import type { Frame } from "../../protocol/frames";
import type { NotifyLevel } from "../../protocol/generated";
import { isWithinHours, parseQuietHours } from "../../text/quietHours";
import { localZone } from "../../text/zones";
import { presenceText } from "../model/state";
import { testTargets, type Report } from "../panels/notifyChanges";
import { toggleSound } from "../panels/settings";
import { TestClient } from "../testClient";
import { alertsAt, defaultLevel } from "./alertRules";
import { changeLocally, restoreAlertSettings } from "./alertSettings";
import { onNotifyPermission } from "./notifications";
import { BOB, newMessageFrame, notifyFrame, only, ORIGIN, PHONE } from "../testFrames";

const cases: {
  levels: { level: NotifyLevel | null; conversation: boolean; mention: boolean; alerts: boolean }[];
  quiet: { hours: string; zone: string; at: string; quiet: boolean }[];
  hours: { typed: string; hours: string | null }[];
} = JSON.parse(readFileSync(new URL("../../../../tests/cases/alerts.json", import.meta.url), "utf8"));

/** Returns a member's hidden tab with sounds and notifications, at a node that has these settings. */
function hiddenTab(settings: Partial<Frame<"notify">> = {}): TestClient {
  const client = new TestClient();
  for (const type of ["notify", "notify_target"] as const)
    client.node.override(type, () => notifyFrame(settings));
  client.startAsMember();
  turnAlertsOn(client);
  return client;
}

function turnAlertsOn(client: TestClient): void {
  client.run(onNotifyPermission, "on");
  client.run(toggleSound);
  client.dispatch({ type: "visible", on: false });
  client.takeSent();
}

function alertsFor(client: TestClient, ...message: Parameters<typeof newMessageFrame>): string[] {
  const types = client.receive(newMessageFrame(...message)).map(({ type }) => type);
  return types.filter((type) => type === "play_sound" || type === "notify");
}

describe("the cases that the terminal client shares", () => {
  test.each(cases.levels)("levels: %j", ({ level, conversation, mention, alerts }) => {
    expect(alertsAt(level ?? defaultLevel(conversation), mention)).toBe(alerts);
  });
  test.each(cases.quiet)("quiet hours: %j", ({ hours, zone, at, quiet }) => {
    expect(isWithinHours(hours, zone, Date.parse(at))).toBe(quiet);
  });
  test.each(cases.hours)("typed hours: %j", ({ typed, hours }) => expect(parseQuietHours(typed)).toBe(hours));
});

describe("the settings of the node", () => {
  test("a room's level decides what notifies", () => {
    const client = hiddenTab({ levels: { lobby: "all", "@bob": "mentions" } });
    expect(alertsFor(client, 1)).toEqual(["play_sound", "notify"]);
    expect(alertsFor(client, 2, { room: "@bob" })).toEqual([]);
    expect(alertsFor(client, 3, { room: "@bob", text: "@mia" })).toEqual(["play_sound", "notify"]);
    client.receive(notifyFrame({ levels: { lobby: "none" } }));
    expect(alertsFor(client, 4, { text: "@mia" })).toEqual([]);
    expect(client.lobby.mentions).toBe(1);
  });

  test("a pause silences the messages that were written before its end", () => {
    const client = hiddenTab({ paused_until: 2000 });
    expect(alertsFor(client, 1, { text: "@mia" })).toEqual([]);
    expect(alertsFor(client, 2, { text: "@mia" })).toEqual(["play_sound", "notify"]);
  });

  test("quiet hours count in their own time zone", () => {
    const client = hiddenTab({ quiet: "22:00-07:00", zone: "Asia/Tokyo" });
    const at = (time: string) => ({ text: "@mia", ts: Date.parse(`2026-01-10T${time}Z`) * 1000 });
    expect(alertsFor(client, 1, at("12:59"))).toEqual(["play_sound", "notify"]);
    expect(alertsFor(client, 2, at("13:00"))).toEqual([]);
  });

  test("another person's pause shows until its time has passed", () => {
    const client = hiddenTab();
    const bob = { ...BOB, dnd_until: (client.now + 1000) * 1000 };
    expect(presenceText(client.state, bob)).toBe("do not disturb");
    client.advance(1000);
    expect(presenceText(client.state, bob)).toBe("offline");
  });
});

describe("a user who is active", () => {
  test("tells the node about the alerts before a key, and about no later ones", () => {
    const client = hiddenTab({ targets: [PHONE] });
    client.receive(newMessageFrame(1, { text: "@mia" }));
    client.advance(1000);
    expect(only("seen", client.takeSent())).toEqual([]);
    client.dispatch({ type: "pressed" });
    client.receive(newMessageFrame(2, { text: "@mia" }));
    client.advance(1000);
    expect(only("seen", client.takeSent())).toMatchObject([{ room: "lobby", since: { [ORIGIN]: 1 } }]);
  });

  test("an unattended window notifies, and reads nothing until the next input", () => {
    const client = hiddenTab();
    client.dispatch({ type: "visible", on: true });
    client.dispatch({ type: "attended", on: false });
    expect(alertsFor(client, 1, { text: "@mia" })).toEqual(["play_sound", "notify"]);
    client.advance(2000);
    expect(only("read", client.takeSent())).toEqual([]);
    client.dispatch({ type: "attended", on: true });
    client.advance(2000);
    expect(only("read", client.takeSent())).toMatchObject([{ since: { [ORIGIN]: 1 } }]);
  });
});

test("two topics on one server get distinct results, each with its own tone", () => {
  const tests = [
    { id: PHONE.id, ok: true, answer: "200 OK" },
    { id: "b2", ok: false, answer: "403 Forbidden" },
  ];
  const client = hiddenTab({ targets: [PHONE, { ...PHONE, id: "b2" }], tests });
  const report = vi.fn<Report>();
  client.run(testTargets, report);
  client.answer();
  expect(report.mock.lastCall?.[0].lines).toEqual([
    { text: `1. ntfy (${PHONE.name}): sent (200 OK)`, tone: "info" },
    { text: `2. ntfy (${PHONE.name}): failed (403 Forbidden)`, tone: "warn" },
  ]);
});

describe("the commands", () => {
  test.each([
    ["/notify none", { type: "notify", room: "lobby", level: "none" }],
    ["/dnd 1h", { type: "notify", pause: 60 }],
    ["/dnd off", { type: "notify", pause: 0 }],
    ["/quiet 22-7", { type: "notify", quiet: "22:00-07:00", zone: localZone() }],
    ["/quiet off", { type: "notify", quiet: "" }],
    [
      "/notify ntfy https://ntfy.example/a,b tk",
      { kind: "ntfy", url: "https://ntfy.example/a,b", token: "tk" },
    ],
    ["/notify mail mia@example.org", { kind: "mail", to: "mia@example.org" }],
    ["/notify code 12345678", { id: "b2", code: "12345678" }],
    ["/notify text 1 none", { id: "a1", text: "none" }],
    ["/notify off 2", { id: "b2", on: false }],
    ["/notify test", { type: "notify_target", test: true }],
  ])("%s", (line, request) => {
    const client = hiddenTab({ targets: [PHONE, { ...PHONE, id: "b2", kind: "mail", unconfirmed: true }] });
    client.submitText(line, "n1");
    expect(client.answer()).toMatchObject([request]);
    expect(client.lobby.note?.tone).toBe("info");
  });

  test.each(["/notify some", "/notify all ops", "/notify off 2", "/notify code 1", "/dnd 31d", "/quiet 7"])(
    "%s stays in the composer",
    (line) => {
      const client = hiddenTab({ targets: [PHONE] });
      client.submitText(line, "n1");
      expect([client.takeSent(), client.lobby.note?.tone, client.lobby.draft.text]).toEqual([
        [],
        "warn",
        line,
      ]);
    },
  );

  test("a command that the node refuses returns to the composer", () => {
    const client = hiddenTab();
    client.node.refuse("notify_target", "forbidden", { message: "That needs https." });
    client.submitText("/notify ntfy http://ntfy.example/a", "n1");
    client.answer();
    expect(client.lobby.note).toEqual({ text: "That needs https.", tone: "warn" });
    expect(client.lobby.draft.text).toBe("/notify ntfy http://ntfy.example/a");
  });

  test("without a connection a change is refused", () => {
    const client = hiddenTab();
    client.loseConnection();
    client.submitText("/dnd 1h", "n1");
    expect(client.lobby.note).toEqual({ text: "There is no connection at the moment.", tone: "warn" });
  });
});

describe("changes that no node has stored", () => {
  function changedLocally(): TestClient {
    const client = TestClient.inLobby();
    turnAlertsOn(client);
    client.run(changeLocally, { levels: { lobby: "all" }, pausedUntil: (client.now + 3_600_000) * 1000 });
    client.submitText("/quiet 22-7", "n1");
    expect(client.lobby.note?.text).toContain("Saved only on this device.");
    return client;
  }

  test("stay in the browser for the same user", () => {
    const saved = changedLocally().effects.findLast(
      (one) => one.type === "save_value" && one.key === "alerts",
    );
    const value = JSON.parse(saved?.type === "save_value" ? (saved.value ?? "") : "");
    const client = TestClient.inLobby();
    turnAlertsOn(client);
    client.run(restoreAlertSettings, value);
    expect(alertsFor(client, 1, { text: "@mia" })).toEqual([]);
    client.run(restoreAlertSettings, { ...value, uid: "another" });
    expect(alertsFor(client, 2, { text: "@mia" })).toEqual(["play_sound", "notify"]);
  });

  test("go to the node once, except what another device has set meanwhile", () => {
    const client = changedLocally();
    client.state.isMember = true;
    client.takeSent();
    client.receive(notifyFrame({ levels: { lobby: "none" }, zone: "UTC" }));
    client.receive(notifyFrame({ levels: { lobby: "none" }, zone: "UTC" }));
    expect(only("notify", client.takeSent())).toMatchObject([{ pause: 60 }, { quiet: "22:00-07:00" }]);
  });
});

test("several alerts of a room are reported as seen in one request", () => {
  const client = hiddenTab({ targets: [PHONE] });
  for (const n of [1, 2]) client.post(n, { text: "@mia" });
  client.dispatch({ type: "pressed" });
  expect(only("seen", client.settle())).toMatchObject([{ since: { [ORIGIN]: 2 } }]);
});
