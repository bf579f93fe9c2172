import { expect, test } from "vitest";
import type { Frame } from "../../protocol/frames";
import { TestClient } from "../testClient";
import { roomFrame } from "../testFrames";

/** An hour after the test client's clock starts, in microseconds. */
const IN_AN_HOUR = 4_600_000_000;

const notice = (days: number, room = "lobby"): Frame<"retention"> => ({
  type: "retention",
  room,
  days,
  ...(days > 0 ? { from: IN_AN_HOUR } : {}),
});

/** Types a command, and returns the request that it sends. */
function request(client: TestClient, line: string) {
  client.submitText(line, "n1");
  return client.takeSent().find((frame) => frame.type === "retention");
}

test("a room has the limit with which it was joined, until a notice changes it", () => {
  const client = TestClient.inLobby([], { retention: 30 });
  expect(client.lobby.retention).toBe(30);
  client.receive(notice(30));
  expect(client.toasts()).toEqual([]);
  client.receive(notice(1));
  client.receive(notice(0));
  expect(client.lobby.retention).toBe(0);
  expect(client.toasts()).toEqual([
    expect.stringMatching(
      /^Messages in #lobby are kept for 1 day\. Older ones will be deleted from .+ on\.$/,
    ),
    "Messages in #lobby are kept forever.",
  ]);
});

test("a limit that ended while the web app was offline disappears", () => {
  const client = TestClient.inLobby([], { retention: 30 });
  client.loseConnection();
  const join = client.connect("join").find((frame) => frame.type === "join");
  client.receive(roomFrame(join?.re, []));
  expect(client.lobby.retention).toBe(0);
});

test("a new limit for the whole chat changes all rooms, and shows one toast", () => {
  const client = TestClient.inLobby();
  client.listRooms([{ room: "ops" }]);
  client.submitText("/join ops", "n1");
  for (const room of ["lobby", "ops", "unknown"]) client.receive(notice(90, room));
  expect(client.state.rooms.map((room) => room.retention)).toEqual([90, 90]);
  expect(client.toasts()).toEqual([expect.stringContaining("#ops are kept for 90 days")]);
});

test("/retain without days only asks", () => {
  const client = TestClient.inLobby();
  const sent = request(client, "/retain");
  expect(sent).toEqual({ type: "retention", re: sent?.re, room: "lobby" });
  client.receive({ ...notice(0), re: sent?.re ?? 0 });
  expect(client.lobby.note?.text).toBe("Messages in #lobby are kept forever.");
});

test("a direct conversation has the limit of the whole chat", () => {
  const client = TestClient.inLobby();
  client.submitText("/msg bob", "n1");
  expect(request(client, "/retain")).toEqual({ type: "retention", re: expect.any(Number) });
  expect(request(client, "/retain 30")).toBeUndefined();
});

test("wrong arguments send nothing, and stay in the composer with the usage", () => {
  for (const argument of ["0", "-1", "1.5", "soon", "30 ops", "everywhere 30"]) {
    const client = TestClient.inLobby();
    expect(request(client, `/retain ${argument}`)).toBeUndefined();
    expect(client.lobby.note?.text).toContain("For how many days?");
    expect(client.lobby.draft.text).toBe(`/retain ${argument}`);
  }
});
