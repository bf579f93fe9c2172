import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import type { Rank } from "../../protocol/generated";
import { requestAnswer } from "../people/accountRequests";
import { TestClient } from "../testClient";

function member(rank: Rank = "member"): TestClient {
  const client = TestClient.inLobby();
  client.state.isMember = rank !== "guest";
  client.receive({ type: "rank", rank });
  return client;
}

test.each([
  ["/2fa", { kind: "second_factor" }],
  ["/2FA on", { kind: "second_factor", turn: "on" }],
  ["/2fa off", { kind: "second_factor", turn: "off" }],
  ["/2fa who", { kind: "admin", list: "people", filter: "2fa:off" }],
  ["/signout all", { kind: "secure_account" }],
  ["/signout", { kind: "devices" }],
])("%s opens its dialog, and changes nothing yet", (line, overlay) => {
  const client = member("administrator");
  client.submitText(line, "n1");
  expect([client.state.overlay, client.takeSent()]).toEqual([overlay, []]);
});

test.each<[Rank, string]>([
  ["guest", "/2fa on"],
  ["guest", "/signout all"],
  ["member", "/signout others"],
  ["member", "/signout 7"],
  ["member", "/2fa who"],
  ["owner", "/2fa perhaps"],
])("the rank %s cannot use %s", (rank, line) => {
  const client = member(rank);
  client.submitText(line, "n1");
  expect([client.lobby.note?.tone, client.state.overlay.kind, client.takeSent()]).toEqual([
    "warn",
    "none",
    [],
  ]);
});

test("an owner who requires a second factor is asked first", () => {
  const client = member("owner");
  client.submitText("/2fa required", "n1");
  expect(client.state.overlay).toMatchObject({ change: { action: "require_two_factor", on: true } });
  expect(client.takeSent()).toEqual([]);
});

test("the pages of the credentials arrive as one list", () => {
  const client = member();
  const ways = Array.from({ length: 300 }, (_, n) => ({
    id: `app:${n}`,
    kind: "app",
    text: "",
    can_end: true,
  }));
  const answers: ServerFrame[] = [];
  client.run(requestAnswer, { type: "ways_in" }, (answer) => void answers.push(answer));
  client.receive({
    type: "ways_in",
    re: client.takeSent()[0]?.re ?? 0,
    ways: ways.slice(0, 200),
    next: "app:199",
  });
  const [request] = client.takeSent();
  expect(request).toMatchObject({ after: "app:199" });
  client.receive({ type: "ways_in", re: request?.re ?? 0, ways: ways.slice(200) });
  expect(answers).toEqual([{ type: "ways_in", ways }]);
});
