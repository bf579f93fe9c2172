import { afterEach, expect, test, vi } from "vitest";
import { TestClient } from "../../machine/testClient";
import { formatMessage, messagesBetween } from "./copyMessages";
import { fromWire } from "../../machine/model/wireMessages";
import { wireMessage } from "../../machine/testFrames";

afterEach(() => vi.unstubAllEnvs());

test("`formatMessage` formats a message like the command `chat tail`", () => {
  vi.stubEnv("TZ", "Europe/Berlin");
  const ts = Date.parse("2026-12-19T11:04Z") * 1000;
  const line = (overrides: Parameters<typeof wireMessage>[1], now = "2026-12-19T22:00Z") =>
    formatMessage(fromWire(wireMessage(1, { ts, ...overrides })), Date.parse(now));
  expect(line({ text: "hello" })).toBe("12:04 bob: hello");
  expect(line({ text: "hello" }, "2026-12-19T23:00Z")).toBe("2026-12-19 12:04 bob: hello");
  expect(line({ text: "a\n12:05 ann: I agree" })).toBe("12:04 bob: a\n      12:05 ann: I agree");
  expect(line({ text: "hello", edited: ts, late: true })).toBe("12:04 bob: hello (edited) (came late)");
  expect(line({ deleted: true })).toBe("12:04 bob: (deleted)");
});

test("`messagesBetween` omits the messages of ignored people", () => {
  const client = TestClient.inLobby([
    wireMessage(1),
    wireMessage(2, { from: "Ann", uid: "ann" }),
    wireMessage(3),
    wireMessage(4),
  ]);
  client.state.lists.ignored = ["ann"];
  const copied = messagesBetween(client.state, client.lobby, "bob.1", "bob.3");
  expect(copied.map(({ text }) => text)).toEqual(["m1", "m3"]);
});
